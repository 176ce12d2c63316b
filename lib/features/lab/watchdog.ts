/**
 * The watchdog device of a host, as documented for Linux: once it is open, it must be fed with writes or requests, or the host is
 * reset. Writing "V" before closing it disarms it. This class has no clock: the caller compares `deadline` with the time.
 */

const DEFAULT_SECONDS = 60;
const MAX_SECONDS = 65535;

/** The last write must contain this character for a close to disarm the watchdog. */
const MAGIC = "V".charCodeAt(0);

/** The request numbers (linux/watchdog.h), which are the lower half of an ioctl command: 'W' and a number. */
const request = {
  support: 0x5700,
  status: 0x5701,
  bootStatus: 0x5702,
  keepAlive: 0x5705,
  setTimeout: 0x5706,
  getTimeout: 0x5707,
  timeLeft: 0x570a,
} as const;

/** set-timeout, magic close, keep-alive */
const ABILITIES = 0x0080 | 0x0100 | 0x8000;

function number32(value: number): Uint8Array {
  const bytes = new Uint8Array(4);
  new DataView(bytes.buffer).setInt32(0, value, true);
  return bytes;
}

/** struct watchdog_info */
function support(): Uint8Array {
  const bytes = new Uint8Array(40);
  bytes.set(number32(ABILITIES));
  bytes.set(new TextEncoder().encode("Quorate lab"), 8);
  return bytes;
}

export class LabWatchdog {
  private seconds = DEFAULT_SECONDS;
  private fedAt: number | undefined;
  private isOpen = false;
  private closeDisarms = false;

  /** When the host must be reset, in milliseconds on the same clock as `now`; undefined while the watchdog is disarmed. */
  get deadline(): number | undefined {
    return this.fedAt === undefined ? undefined : this.fedAt + this.seconds * 1000;
  }

  /** Opens the device. Returns false if it is already open. */
  open(now: number): boolean {
    if (this.isOpen) return false;
    this.isOpen = true;
    this.closeDisarms = false;
    this.fedAt = now;
    return true;
  }

  write(now: number, bytes: Uint8Array): void {
    this.fedAt = now;
    this.closeDisarms = bytes.includes(MAGIC);
  }

  close(): void {
    this.isOpen = false;
    if (this.closeDisarms) this.fedAt = undefined;
  }

  /** Answers an ioctl. Returns undefined for unknown requests and invalid timeouts. */
  control(now: number, command: number, input: Uint8Array): Uint8Array | undefined {
    switch (command & 0xffff) {
      case request.support:
        return support();
      case request.status:
      case request.bootStatus:
        return number32(0);
      case request.keepAlive:
        this.fedAt = now;
        return new Uint8Array();
      case request.setTimeout: {
        if (input.length < 4) return undefined;
        const seconds = new DataView(input.buffer, input.byteOffset).getInt32(0, true);
        if (seconds < 1 || seconds > MAX_SECONDS) return undefined;
        this.seconds = seconds;
        this.fedAt = now;
        return number32(seconds);
      }
      case request.getTimeout:
        return number32(this.seconds);
      case request.timeLeft:
        return number32(Math.max(0, Math.floor(((this.deadline ?? now) - now) / 1000)));
      default:
        return undefined;
    }
  }
}
