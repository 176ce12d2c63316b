/**
 * Messages between two hosts that share a secret, over TLS 1.3 with that secret as the pre-shared key and an ephemeral exchange
 * (psk_dhe_ke). A listener learns nothing, even one who has the secret. A channel has no socket: bytes go in and out as arrays.
 */
import { TlsSession } from "./ffi/gnutls.ts";

const IDENTITY = "quorate";
const LENGTH_BYTES = 4;

type Side = "caller" | "called";

/** What has been received: messages, or an error after which the connection must be closed. */
export type Received =
  | { readonly messages: readonly Uint8Array[] }
  | { readonly broken: "stranger" | "wrong-secret" | "too-long" };

export class TlsChannel {
  private readonly tls: TlsSession;
  private buffered = Buffer.alloc(0);

  /** @param mostBytes of one message. @throws Error if GnuTLS is not installed */
  constructor(
    secret: Uint8Array,
    side: Side,
    private readonly mostBytes: number,
  ) {
    const role = side === "caller" ? "client" : "server";
    this.tls = new TlsSession({ side: role, identity: IDENTITY, proof: secret, isEphemeral: true });
    if (side === "caller") this.tls.receive(new Uint8Array(0));
  }

  /** True once messages can be sent. */
  get isOpen(): boolean {
    return this.tls.isOpen;
  }

  /** Takes bytes from the other side, in portions of any size. */
  receive(data: Uint8Array): Received {
    this.buffered = Buffer.concat([this.buffered, ...this.tls.receive(data)]);
    const { failure } = this.tls;
    if (failure !== undefined) return { broken: failure.isWrongKey ? "wrong-secret" : "stranger" };
    const messages: Uint8Array[] = [];
    while (this.buffered.length >= LENGTH_BYTES) {
      const length = this.buffered.readUInt32BE(0);
      if (length > this.mostBytes) return { broken: "too-long" };
      if (this.buffered.length < LENGTH_BYTES + length) break;
      messages.push(this.buffered.subarray(LENGTH_BYTES, LENGTH_BYTES + length));
      this.buffered = this.buffered.subarray(LENGTH_BYTES + length);
    }
    return { messages };
  }

  send(message: Uint8Array): void {
    const length = Buffer.alloc(LENGTH_BYTES);
    length.writeUInt32BE(message.length);
    this.tls.send(Buffer.concat([length, message]));
  }

  /** Returns the bytes for the other side since the last call. */
  takeOutgoing(): readonly Uint8Array[] {
    return this.tls.takeOutgoing();
  }

  close(): void {
    this.tls.close();
  }
}
