/**
 * Sends a server's messages to one client: writes them immediately while there is room, and queues them within
 * limits while there is none. If a client reads more slowly than others send, it is reported as behind long before
 * the limit, so that the others can be slowed down. A client that has stopped reading is not: nobody waits for it,
 * and at the limit it is disconnected.
 */
import { limits } from "../../base/limits.ts";
import { monotonicMs } from "../clock.ts";
import type { ServerChannel } from "./channel.ts";

/**
 * We are not notified when a client has read, so we check for room at this interval; the interval
 * grows if the client has stopped reading.
 */
const FLUSH_MS = 1;
const MAX_FLUSH_MS = 100;
/** Memory that a waiting message needs in addition to its bytes. */
const MESSAGE_OVERHEAD_BYTES = 256;

type Direction = "response" | "event";

export interface OutgoingOwner {
  /** An event has been written to the channel. */
  onEventWritten(): void;
  onBehind(isBehind: boolean): void;
  /** The client must be disconnected. */
  onBroken(reason: string): void;
}

export class Outgoing {
  private readonly channel: ServerChannel;
  private readonly owner: OutgoingOwner;
  /** Separate queues, so that a full response channel does not hold back events, and vice versa. */
  private readonly waiting: Readonly<Record<Direction, Uint8Array[]>> = { response: [], event: [] };
  private bytes = 0;
  private timer: NodeJS.Timeout | undefined;
  private pauseMs = FLUSH_MS;
  private isClosed = false;
  private isBehind = false;
  private progressAt = Number.NEGATIVE_INFINITY;

  constructor(channel: ServerChannel, owner: OutgoingOwner) {
    this.channel = channel;
    this.owner = owner;
  }

  send(direction: Direction, message: Uint8Array): void {
    if (this.waiting[direction].length === 0 && this.write(direction, message)) return;
    if (this.isClosed) return;
    this.waiting[direction].push(message);
    this.bytes += message.length + MESSAGE_OVERHEAD_BYTES;
    if (this.bytes > limits.ipcBacklogBytes) {
      this.owner.onBroken(`does not read: ${this.bytes >> 20} MiB are waiting`);
      return;
    }
    this.flushLater();
    this.updateBehind();
  }

  close(): void {
    this.isClosed = true;
    clearTimeout(this.timer);
    for (const queue of Object.values(this.waiting)) queue.length = 0;
  }

  /** True if a message that had to wait was sent recently. */
  private get isReading(): boolean {
    return monotonicMs() - this.progressAt < limits.ipcStuckMs;
  }

  private updateBehind(): void {
    const most = this.isBehind ? limits.ipcBehindBytes / 2 : limits.ipcBehindBytes;
    const isBehind = this.isReading && this.bytes > most;
    if (isBehind === this.isBehind) return;
    this.isBehind = isBehind;
    this.owner.onBehind(isBehind);
  }

  /** Returns false if there is no room. */
  private write(direction: Direction, message: Uint8Array): boolean {
    const isEvent = direction === "event";
    const result = isEvent ? this.channel.sendEvent(message) : this.channel.respond(message);
    if (result === "broken") this.owner.onBroken(`${direction} channel damaged`);
    if (result === "written" && isEvent) this.owner.onEventWritten();
    return result === "written";
  }

  private flushLater(): void {
    this.timer ??= setTimeout(() => {
      this.timer = undefined;
      this.flush();
    }, this.pauseMs);
  }

  private flush(): void {
    let written = 0;
    for (const direction of ["response", "event"] as const) {
      const queue = this.waiting[direction];
      let done = 0;
      while (done < queue.length && this.write(direction, queue[done]!)) {
        this.bytes -= queue[done]!.length + MESSAGE_OVERHEAD_BYTES;
        done++;
      }
      queue.splice(0, done);
      written += done;
    }
    if (this.isClosed) return;
    if (written > 0) this.progressAt = monotonicMs();
    this.updateBehind();
    this.pauseMs = this.isReading ? FLUSH_MS : Math.min(this.pauseMs * 2, MAX_FLUSH_MS);
    if (this.bytes > 0) this.flushLater();
  }
}
