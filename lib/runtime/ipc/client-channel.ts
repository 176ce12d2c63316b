/** The client's end of a connection's channels, either in shared memory or over datagrams. */
export interface ClientChannel {
  /** True if each request needs a byte on the stream socket and each event comes with one. */
  readonly wakesByStream: boolean;
  /** "again": the channel is full, or the server's flow control does not allow sending. */
  send(message: Uint8Array): "written" | "again" | "too-large" | "broken";
  /** Checks `spins` times without waiting, then blocks the thread for up to `blockMs` (0: not at all). */
  takeResponse(spins: number, blockMs: number): Uint8Array | "empty" | "broken";
  takeEvent(): Uint8Array | "empty" | "broken";
  close(): void;
}
