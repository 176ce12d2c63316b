/**
 * Sends the wake-up bytes on a connection's stream socket: one for each message in shared memory. libqb's
 * server reads exactly as many bytes as it has taken messages, and blocks, together with its ring, until
 * they arrive. So we bypass the event loop, which has been seen to miss that a full socket accepts data
 * again, and retry until all bytes are sent.
 */
import { sendSome } from "../ffi/socket.ts";

const RETRY_MS = 1;
const MAX_RETRY_MS = 100;
const zeros = new Uint8Array(4096);

export class WakeupBytes {
  private readonly fd: number;
  private owed = 0;
  private timer: NodeJS.Timeout | undefined;
  private pauseMs = RETRY_MS;
  private isClosed = false;

  /** @param fd a connected stream socket; call `close` before closing it. */
  constructor(fd: number) {
    this.fd = fd;
  }

  add(count: number): void {
    this.owed += count;
    this.flush();
  }

  close(): void {
    this.isClosed = true;
    clearTimeout(this.timer);
  }

  private flush(): void {
    if (this.isClosed || this.owed === 0) return;
    const sent = sendSome(this.fd, zeros.subarray(0, Math.min(this.owed, zeros.length)));
    this.owed -= sent;
    if (this.owed === 0) return;
    this.pauseMs = sent > 0 ? RETRY_MS : Math.min(this.pauseMs * 2, MAX_RETRY_MS);
    this.timer ??= setTimeout(() => {
      this.timer = undefined;
      this.flush();
    }, this.pauseMs);
  }
}
