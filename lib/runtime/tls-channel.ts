/**
 * Messages between two hosts that share a secret, over TLS 1.3 with that secret as the pre-shared key and an ephemeral exchange
 * (psk_dhe_ke). A listener learns nothing, even one who has the secret. A channel has no socket: bytes go in and out as arrays.
 */
import { TlsSession } from "./ffi/gnutls.ts";
import { type Received, SealedChannel } from "./sealed-channel.ts";

const IDENTITY = "quorate";
const LENGTH_BYTES = 4;
/** The first byte that a TLS client sends. */
const TLS_HANDSHAKE = 22;

type Side = "caller" | "called";

export interface Channel {
  /** True once messages can be sent. */
  readonly isOpen: boolean;
  /** Takes bytes from the other side, in portions of any size. */
  receive(data: Uint8Array): Received;
  send(message: Uint8Array): void;
  /** Returns the bytes for the other side since the last call. */
  takeOutgoing(): readonly Uint8Array[];
  close(): void;
}

export class TlsChannel implements Channel {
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

  get isOpen(): boolean {
    return this.tls.isOpen;
  }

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

  takeOutgoing(): readonly Uint8Array[] {
    return this.tls.takeOutgoing();
  }

  close(): void {
    this.tls.close();
  }
}

/** The channel for a host with 0.1.0, which has no TLS for this. */
export class ReleaseChannel implements Channel {
  private readonly sealed: SealedChannel;
  private outgoing: Uint8Array[];

  constructor(
    secret: Uint8Array,
    private readonly side: Side,
    mostBytes: number,
  ) {
    this.sealed = new SealedChannel(secret, side, mostBytes);
    this.outgoing = side === "caller" ? [this.sealed.hello] : [];
  }

  get isOpen(): boolean {
    return this.sealed.isOpen;
  }

  receive(data: Uint8Array): Received {
    const wasOpen = this.isOpen;
    const received = this.sealed.receive(data);
    if (this.side === "called" && !wasOpen && this.isOpen) this.outgoing.push(this.sealed.hello);
    return received;
  }

  send(message: Uint8Array): void {
    this.outgoing.push(this.sealed.seal(message));
  }

  takeOutgoing(): readonly Uint8Array[] {
    return this.outgoing.splice(0);
  }

  close(): void {
    this.outgoing = [];
  }
}

/** Answers with the channel that the caller's first byte stands for. */
export class AnsweringChannel implements Channel {
  private chosen: Channel | undefined;

  constructor(
    private readonly secret: Uint8Array,
    private readonly mostBytes: number,
  ) {}

  get isOpen(): boolean {
    return this.chosen?.isOpen === true;
  }

  receive(data: Uint8Array): Received {
    const Kind = data[0] === TLS_HANDSHAKE ? TlsChannel : ReleaseChannel;
    this.chosen ??= new Kind(this.secret, "called", this.mostBytes);
    return this.chosen.receive(data);
  }

  send(message: Uint8Array): void {
    this.chosen?.send(message);
  }

  takeOutgoing(): readonly Uint8Array[] {
    return this.chosen?.takeOutgoing() ?? [];
  }

  close(): void {
    this.chosen?.close();
  }
}
