/** One direction of a path that is slow, long or lossy. All packets that take it share its bandwidth and its bursts of loss. */
import type { Millis } from "../base/core.ts";
import type { Prng } from "../base/prng.ts";

export interface LinkFlaws {
  readonly bytesPerSecond?: number;
  /** How much can wait for that bandwidth. The rest is dropped. */
  readonly bufferBytes?: number;
  /** Nothing waits: the buffer is how much may pass at once, as with a rate limit in a firewall. */
  readonly isPoliced?: boolean;
  /** Larger IP packets are dropped without notice. */
  readonly largestBytes?: number;
  readonly lossRate?: number;
  /** The loss comes in bursts of this mean length, which drop every packet. */
  readonly burstMs?: Millis;
  readonly delayMs?: Millis;
}

/** What IP and UDP add to a datagram. */
const HEADER_BYTES = 28;
const USUAL_BUFFER_BYTES = 1_000_000;

export class BadLink {
  /** When everything that has been accepted will have been sent. */
  private idleAt: Millis = 0;
  private isInBurst = false;
  private changesAt: Millis | undefined;

  constructor(
    private readonly flaws: LinkFlaws,
    private readonly prng: Prng,
  ) {}

  /** Returns how long a datagram of this size needs; undefined if it is lost. */
  delayMs(now: Millis, datagramBytes: number): Millis | undefined {
    const { largestBytes = Infinity, delayMs = 0 } = this.flaws;
    const bytes = datagramBytes + HEADER_BYTES;
    if (bytes > largestBytes || this.loses(now)) return undefined;
    const waitMs = this.waitMs(now, bytes);
    return waitMs === undefined ? undefined : delayMs + waitMs;
  }

  private loses(now: Millis): boolean {
    const { lossRate = 0, burstMs } = this.flaws;
    if (lossRate === 0) return false;
    if (burstMs === undefined) return this.prng.chance(lossRate);
    const lengthMs = (): Millis =>
      2 * this.prng.fraction() * (this.isInBurst ? burstMs : burstMs / lossRate - burstMs);
    this.changesAt ??= now + lengthMs();
    while (this.changesAt <= now) {
      this.isInBurst = !this.isInBurst;
      this.changesAt += lengthMs();
    }
    return this.isInBurst;
  }

  private waitMs(now: Millis, bytes: number): Millis | undefined {
    const { bytesPerSecond, bufferBytes = USUAL_BUFFER_BYTES, isPoliced } = this.flaws;
    if (bytesPerSecond === undefined) return 0;
    const sentAt = Math.max(now, this.idleAt) + (1000 * bytes) / bytesPerSecond;
    if (sentAt - now > (1000 * bufferBytes) / bytesPerSecond) return undefined;
    this.idleAt = sentAt;
    return isPoliced === true ? 0 : sentAt - now;
  }
}
