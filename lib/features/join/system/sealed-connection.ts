/** TCP connections between two hosts that share a short secret (runtime/tls-channel.ts), with limits on time, size and number. */
import { connect, createServer, type Socket } from "node:net";
import { monotonicMs } from "../../../runtime/clock.ts";
import { anyAddress } from "../../../runtime/ffi/socket.ts";
import { TlsChannel } from "../../../runtime/tls-channel.ts";

/** How long the other side can take for its greeting and its first message. */
const PROOF_MS = 10_000;
/** A timer can fire a little early, and the clocks of two hosts differ in speed. */
const TIMER_SLACK_MS = 100;
const MOST_STRANGERS = 16;
/** Larger than any configuration with its secrets. */
const MOST_BYTES = 4 * 1024 * 1024;
/** Nobody needs more to introduce himself. Until then, the other side could be anyone. */
const MOST_FIRST_BYTES = 64 * 1024;

/** Why there is no connection, or no message. */
export class ConnectionLost extends Error {
  override readonly name = "ConnectionLost";
  constructor(
    readonly reason:
      | "no-answer"
      | "no-listener"
      | "not-quorate"
      | "wrong-secret"
      | "closed"
      | "timeout",
    message: string,
  ) {
    super(message);
  }
}

export class SealedConnection {
  private readonly received: Uint8Array[] = [];
  private lost: ConnectionLost | undefined;
  private wake: (() => void) | undefined;
  private proven = false;
  /** The other host's address. */
  readonly remoteAddress: string;

  constructor(
    private readonly socket: Socket,
    private readonly channel: TlsChannel,
    private readonly opened: (error?: ConnectionLost) => void,
    calledAtMs = monotonicMs(),
  ) {
    this.remoteAddress = socket.remoteAddress ?? "";
    socket.on("data", (data: Buffer) => this.onData(data));
    // The side that gives up on a slow handshake just closes the connection, so only the time tells that from a refusal.
    const reason = (): ConnectionLost["reason"] =>
      !this.proven && monotonicMs() - calledAtMs >= PROOF_MS - TIMER_SLACK_MS
        ? "timeout"
        : "closed";
    socket.on("error", (error) => this.end(reason(), error.message));
    socket.on("close", () => this.end(reason(), "the other side closed the connection"));
  }

  private onData(data: Uint8Array): void {
    const wasOpen = this.channel.isOpen;
    const result = this.channel.receive(data);
    this.flush();
    if ("broken" in result) {
      const isStranger = result.broken === "stranger";
      const reason = isStranger ? "not-quorate" : "wrong-secret";
      this.end(reason, isStranger ? "something else answers there" : "its secret is another one");
      return;
    }
    if (!wasOpen && this.channel.isOpen) this.opened();
    if (result.messages.length === 0) return;
    this.proven = true;
    this.received.push(...result.messages);
    this.wake?.();
  }

  /** Sends what the channel has for the other side. */
  flush(): void {
    for (const bytes of this.channel.takeOutgoing()) this.socket.write(bytes);
  }

  private end(reason: ConnectionLost["reason"], text: string): void {
    if (this.lost !== undefined) return;
    this.lost = new ConnectionLost(reason, text);
    this.channel.close();
    this.socket.destroySoon();
    this.opened(this.lost);
    this.wake?.();
  }

  /** True once the other side has sent a message, and so has proven that it knows the secret. */
  get isProven(): boolean {
    return this.proven;
  }

  send(message: Uint8Array): void {
    if (this.lost !== undefined) return;
    this.channel.send(message);
    this.flush();
  }

  /** Returns the next message. Rejects with ConnectionLost. */
  async receive(timeoutMs: number): Promise<Uint8Array> {
    const timer = setTimeout(
      () => this.end("timeout", "the other side does not answer"),
      timeoutMs,
    );
    try {
      for (;;) {
        const message = this.received.shift();
        if (message !== undefined) return message;
        if (this.lost !== undefined) throw this.lost;
        await new Promise<void>((resolve) => {
          this.wake = resolve;
        });
      }
    } finally {
      clearTimeout(timer);
    }
  }

  /** Closes the connection once everything has been sent. */
  close(): void {
    this.socket.end();
  }
}

/** Calls a host. Rejects with ConnectionLost, or with an Error if GnuTLS is not installed. */
export async function callSealed(
  host: string,
  port: number,
  secret: Uint8Array,
): Promise<SealedConnection> {
  const channel = new TlsChannel(secret, "caller", MOST_BYTES);
  const calledAtMs = monotonicMs();
  const socket = connect({ host, port, timeout: PROOF_MS });
  await new Promise<void>((resolve, reject) => {
    const fail = (reason: ConnectionLost["reason"], text: string) => {
      socket.destroy();
      channel.close();
      reject(new ConnectionLost(reason, text));
    };
    socket.once("connect", resolve);
    socket.once("error", (error: NodeJS.ErrnoException) =>
      fail(error.code === "ECONNREFUSED" ? "no-listener" : "no-answer", error.message),
    );
    socket.once("timeout", () => fail("no-answer", "time is up"));
  });
  socket.setTimeout(0);
  return await new Promise((resolve, reject) => {
    const timer = setTimeout(() => socket.destroy(), PROOF_MS);
    const opened = (error?: ConnectionLost): void => {
      clearTimeout(timer);
      if (error === undefined) resolve(connection);
      else reject(error);
    };
    const connection = new SealedConnection(socket, channel, opened, calledAtMs);
    connection.flush();
  });
}

export interface SealedCalls {
  /** Gets a connection whose caller knows one of the secrets. */
  readonly answer: (connection: SealedConnection, secret: Uint8Array) => void;
  /** Gets the address of a caller with another secret. */
  readonly refused: (address: string) => void;
}

/**
 * Accepts calls until it is closed.
 * @throws an error of the system if the port cannot be used
 */
export async function serveSealed(
  port: number,
  secretsNow: () => readonly Uint8Array[],
  { answer, refused }: SealedCalls,
): Promise<{ readonly close: () => void }> {
  let strangers = 0;
  const server = createServer((socket) => {
    const secrets = secretsNow();
    if (strangers >= MOST_STRANGERS || secrets.length === 0) {
      socket.destroy();
      return;
    }
    strangers++;
    let isStranger = true;
    const known = () => {
      if (isStranger) strangers--;
      isStranger = false;
    };
    const channel = new TlsChannel(secrets, "called", MOST_FIRST_BYTES);
    const timer = setTimeout(() => socket.destroy(), PROOF_MS);
    socket.once("close", known);
    const connection: SealedConnection = new SealedConnection(socket, channel, (error) => {
      if (error?.reason === "wrong-secret") refused(connection.remoteAddress);
    });
    socket.on("data", () => {
      if (!isStranger || !connection.isProven) return;
      known();
      clearTimeout(timer);
      answer(connection, channel.secret);
    });
  });
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.listen({ port, host: anyAddress() }, resolve);
  });
  return { close: () => server.close() };
}
