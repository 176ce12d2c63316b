/**
 * Connects to libqb services (lib/wire/ipc/PROTOCOL.md). Implements the IpcTransport of lib/wire/ipc/transport.ts for
 * both connection types; the server chooses the type.
 *
 * Responses in shared memory come without a wake-up, so the client has to check for them. With "blocking" it waits
 * on the semaphore for short periods and lets the event loop run in between, which is right for a tool. With
 * "polling" it never blocks: it checks immediately, then after timeouts of 0 to 2 ms, which is right for a daemon.
 * Events wake both up through the stream socket.
 */
import { isRejection } from "../../base/error.ts";
import { limits } from "../../base/limits.ts";
import {
  decodeSetupResponse,
  encodeSetupRequest,
  encodeSocketAddress,
  SETUP_RESPONSE_BYTES,
  type SetupResponse,
} from "../../wire/ipc/setup.ts";
import {
  type IpcConnection,
  IpcError,
  type IpcPeer,
  type IpcTransport,
} from "../../wire/ipc/transport.ts";
import { diskErrorCode } from "../disk-error.ts";
import { fileExists } from "../ffi/file.ts";
import { closeFd, connectStream, peerCredentials, sendMessage } from "../ffi/socket.ts";
import type { ClientChannel } from "./client-channel.ts";
import { openClientRings } from "./client-shm.ts";
import { openClientDatagrams } from "./client-socket.ts";
import {
  adoptStream,
  answerTimeoutMs,
  connectError,
  FORCE_FILE_SOCKETS,
  type IpcWaiting,
  refusalError,
  type StreamSocket,
  serviceError,
  whileBusy,
} from "./connect.ts";
import { WakeupBytes } from "./wakeups.ts";

export interface IpcClientOptions {
  /** Default "blocking". */
  readonly waiting?: IpcWaiting;
}

/** Message size requested by corosync's client libraries. */
const DEFAULT_MESSAGE_BYTES = 1024 * 1024;
const SETUP_TIMEOUT_MS = 10_000;
/**
 * How long a tool keeps trying to send while the request channel is full or flow control prevents
 * it; then `send` rejects with "again".
 */
const SEND_TIMEOUT_MS = 10_000;
/** Responses that are kept when the peer is gone; there should never be more than one. */
const MAX_FINAL_RESPONSES = 16;
const SPINS = 200;
const BLOCK_SLICE_MS = 20;
/** Turns of the event loop before a polling client starts to sleep; most answers arrive by then. */
const IMMEDIATE_ROUNDS = 20;
const MAX_POLL_MS = 2;
/** Datagrams wake up the client themselves, so checking the time now and then is enough. */
const MAX_WAKE_WAIT_MS = 1000;

class Connection implements IpcConnection {
  onEvent: ((message: Uint8Array) => void) | undefined;
  onClose: (() => void) | undefined;
  private readonly waiting: IpcWaiting;
  private readonly service: string;
  private socket: StreamSocket | undefined;
  server: IpcPeer = { pid: 0, uid: -1, gid: -1 };
  maxMessageBytes = 0;
  private channel: ClientChannel | undefined;
  private closed = false;
  /** What has arrived of the setup answer; undefined once it is complete. */
  private setup: Uint8Array[] | undefined = [];
  private setupDone: ((answer: SetupResponse | IpcError) => void) | undefined;
  private wakes: WakeupBytes | undefined;
  /** Requests are sent one at a time, as responses do not identify the request they belong to. */
  private previous: Promise<unknown> = Promise.resolve();
  private wakeUp: (() => void) | undefined;
  /** Responses that were waiting when the peer went away: a daemon may answer just before it ends. */
  private readonly finalResponses: Uint8Array[] = [];

  constructor(service: string, waiting: IpcWaiting) {
    this.service = service;
    this.waiting = waiting;
  }

  /** Connects, carries out the setup exchange and opens the channels. */
  async open(requestedBytes: number): Promise<void> {
    const fd = this.connect();
    // Sent before anything else, so that the daemon creates the channels in the meantime.
    if (sendMessage(fd, encodeSetupRequest(requestedBytes)) !== 0) {
      closeFd(fd);
      throw this.error("closed", "closed the connection");
    }
    this.server = peerCredentials(fd);
    const answered = new Promise<SetupResponse | IpcError>((resolve) => {
      this.setupDone = resolve;
    });
    this.wakes = new WakeupBytes(fd);
    this.socket = await adoptStream(fd, {
      data: (data) => this.onData(data),
      close: () => this.onPeerGone(),
    });
    const timer = setTimeout(
      () => this.setupDone?.(this.error("timeout", "did not answer")),
      SETUP_TIMEOUT_MS,
    );
    const answer = await answered;
    clearTimeout(timer);
    this.setupDone = undefined;
    if (answer instanceof IpcError) throw answer;
    this.openChannel(answer);
  }

  async send(message: Uint8Array): Promise<void> {
    // A daemon waits as long as its peer is alive: a ring in trouble is busy, not gone.
    const timeoutMs = this.waiting === "blocking" ? SEND_TIMEOUT_MS : Number.POSITIVE_INFINITY;
    const deadline = performance.now() + timeoutMs;
    for (let delay = 0; ; delay = Math.min(delay + 1, MAX_POLL_MS)) {
      if (this.closed) throw this.error("closed", "connection is closed");
      const result = this.channel!.send(message);
      if (result === "written") break;
      if (result === "broken") throw this.fail("protocol", "damaged the request channel");
      if (result === "too-large") {
        throw this.error(
          "protocol",
          `accepts ${this.maxMessageBytes} bytes, but the request has ${message.length}`,
        );
      }
      if (performance.now() > deadline) throw this.error("again", "remains busy");
      await Bun.sleep(delay);
    }
    if (this.channel!.wakesByStream) this.wakes!.add(1);
  }

  request(message: Uint8Array, timeoutMs = answerTimeoutMs(this.waiting)): Promise<Uint8Array> {
    return this.afterPrevious(async () => {
      await this.send(message);
      return this.response(timeoutMs);
    });
  }

  receive(timeoutMs = answerTimeoutMs(this.waiting)): Promise<Uint8Array> {
    return this.afterPrevious(() => this.response(timeoutMs));
  }

  private afterPrevious(action: () => Promise<Uint8Array>): Promise<Uint8Array> {
    const answer = this.previous.then(action);
    this.previous = answer.catch(() => {});
    return answer;
  }

  close(): void {
    if (this.closed) return;
    this.closed = true;
    this.wakes?.close();
    this.channel?.close();
    this.channel = undefined;
    this.socket?.terminate();
    this.wakeUp?.();
  }

  private connect(): number {
    const asFile = fileExists(FORCE_FILE_SOCKETS);
    const address = asFile
      ? encodeSocketAddress(`/tmp/${this.service}`, "file")
      : encodeSocketAddress(this.service, "abstract");
    if (address === undefined) throw this.error("refused", "has a name that is too long");
    try {
      return connectStream(address);
    } catch (error) {
      throw connectError(this.service, error);
    }
  }

  private onData(data: Uint8Array): void {
    if (this.setup === undefined) {
      this.drainEvents();
      return;
    }
    this.setup.push(new Uint8Array(data));
    const whole = Buffer.concat(this.setup);
    if (whole.length < SETUP_RESPONSE_BYTES) return;
    this.setup = undefined;
    const answer = decodeSetupResponse(new Uint8Array(whole.subarray(0, SETUP_RESPONSE_BYTES)));
    this.setupDone?.(isRejection(answer) ? this.error("protocol", answer.text) : answer);
    // Wake-up bytes of the first events, which came with the same read.
    if (whole.length > SETUP_RESPONSE_BYTES) setTimeout(() => this.drainEvents(), 0);
  }

  private openChannel(answer: SetupResponse): void {
    if (answer.error !== 0) throw refusalError(this.service, answer.error);
    if (answer.maxMessageBytes > limits.ipcMessageBytes) {
      throw this.error(
        "protocol",
        `requires messages of ${answer.maxMessageBytes} bytes, which is above our limit`,
      );
    }
    this.maxMessageBytes = answer.maxMessageBytes;
    try {
      this.channel =
        answer.type === "shm"
          ? openClientRings(answer, this.service)
          : openClientDatagrams(answer, this.service, {
              onEvent: (message) => this.onEvent?.(message),
              onResponse: () => this.wakeUp?.(),
            });
    } catch (error) {
      const code = diskErrorCode(error);
      throw this.error(
        code === "EACCES" ? "denied" : "protocol",
        `has channels that cannot be opened: ${code}`,
      );
    }
    if (this.closed) {
      this.channel.close();
      throw this.error("closed", "closed the connection");
    }
  }

  private drainEvents(): void {
    for (;;) {
      if (this.closed || this.channel === undefined) return;
      const message = this.channel.takeEvent();
      if (message === "empty") return;
      if (message === "broken") {
        this.fail("protocol", "damaged the event channel");
        return;
      }
      this.onEvent?.(message);
    }
  }

  private async response(timeoutMs: number): Promise<Uint8Array> {
    const deadline = performance.now() + timeoutMs;
    for (let round = 0; ; round++) {
      const last = this.finalResponses.shift();
      if (last !== undefined) return last;
      if (this.closed) throw this.error("closed", "closed the connection");
      const channel = this.channel!;
      const message =
        this.waiting === "blocking"
          ? channel.takeResponse(1, BLOCK_SLICE_MS)
          : channel.takeResponse(round === 0 ? SPINS : 1, 0);
      if (message === "broken") throw this.fail("protocol", "damaged the response channel");
      if (message !== "empty") return message;
      const left = deadline - performance.now();
      // A late answer would be mistaken for that to the next request, so the connection cannot be used any more.
      if (left <= 0) throw this.fail("timeout", `did not answer within ${timeoutMs} ms`);
      await this.pause(channel, round, left);
    }
  }

  /** Lets the event loop run, so that events are received and the loss of the peer is noticed. */
  private pause(channel: ClientChannel, round: number, leftMs: number): Promise<void> {
    if (channel.wakesByStream && (this.waiting === "blocking" || round < IMMEDIATE_ROUNDS)) {
      return new Promise((resolve) => setImmediate(resolve));
    }
    const delay = channel.wakesByStream
      ? Math.min((round - IMMEDIATE_ROUNDS) >> 3, MAX_POLL_MS)
      : Math.min(leftMs, MAX_WAKE_WAIT_MS);
    return new Promise((resolve) => {
      const timer = setTimeout(done, delay);
      this.wakeUp = done;
      function done(): void {
        clearTimeout(timer);
        resolve();
      }
    });
  }

  private onPeerGone(): void {
    this.setupDone?.(this.error("closed", "closed the connection"));
    if (this.closed) return;
    // Messages that the peer sent before it ended are still in the rings.
    this.drainEvents();
    for (let left = MAX_FINAL_RESPONSES; left > 0; left--) {
      const message = this.channel?.takeResponse(1, 0) ?? "empty";
      if (typeof message === "string") break;
      this.finalResponses.push(message);
    }
    this.close();
    this.onClose?.();
  }

  private fail(code: IpcError["code"], text: string): IpcError {
    const wasOpen = !this.closed;
    this.close();
    if (wasOpen) this.onClose?.();
    return this.error(code, text);
  }

  private error(code: IpcError["code"], text: string): IpcError {
    return serviceError(this.service, code, text);
  }
}

/** Returns the transport for all services on this machine that use libqb, the originals' and ours. */
export function ipcTransport(options: IpcClientOptions = {}): IpcTransport {
  return {
    async connect(service, wanted = {}) {
      const requestedBytes = Math.max(
        wanted.maxMessageBytes ?? DEFAULT_MESSAGE_BYTES,
        SETUP_RESPONSE_BYTES,
      );
      return await whileBusy(async () => {
        const connection = new Connection(service, options.waiting ?? "blocking");
        try {
          await connection.open(requestedBytes);
          return connection;
        } catch (error) {
          connection.close();
          throw error;
        }
      });
    },
  };
}
