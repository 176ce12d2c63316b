/**
 * Connects to our own daemons over a single stream socket (lib/wire/ipc/PROTOCOL.md "Streams"). With "polling" the event loop receives
 * everything, which is right for a daemon. With "blocking" it only does so while no answer is expected: a tool waits for answers in short
 * system calls, and lets the event loop run in between, so that it can be interrupted.
 */
import { encodeSocketAddress } from "../../wire/ipc/setup.ts";
import { encodeStreamFrame, FrameKind, StreamReader, streamName } from "../../wire/ipc/stream.ts";
import type { IpcConnection, IpcError, IpcPeer } from "../../wire/ipc/transport.ts";
import { MAX_TIMEOUT_MS, sleepMs } from "../clock.ts";
import { fileExists } from "../ffi/file.ts";
import {
  closeFd,
  connectStream,
  peerCredentials,
  receiveSome,
  sendSome,
  waitForSocket,
} from "../ffi/socket.ts";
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

/** What libqb's clients can send if they do not ask for more. */
const DEFAULT_MESSAGE_BYTES = 1024 * 1024;
const ADMISSION_TIMEOUT_MS = 10_000;
const SEND_TIMEOUT_MS = 10_000;
const BLOCK_SLICE_MS = 20;
/** How often a daemon checks whether it can send again. */
const RETRY_MS = 1;
const RECEIVE_BYTES = 64 * 1024;
/** A batch of this size is sent without waiting for more. */
const BATCH_BYTES = 64 * 1024;

const eventLoopTurn = () => new Promise<void>((resolve) => setImmediate(resolve));

class StreamConnection implements IpcConnection {
  readonly maxMessageBytes: number;
  readonly server: IpcPeer;
  onEvent: ((message: Uint8Array) => void) | undefined;
  onClose: (() => void) | undefined;
  private readonly service: string;
  private readonly fd: number;
  private readonly waiting: IpcWaiting;
  private readonly buffer = new Uint8Array(RECEIVE_BYTES);
  private readonly reader = new StreamReader();
  private readonly responses: Uint8Array[] = [];
  /** Requests are sent one at a time, as responses do not identify the request they belong to. */
  private previous: Promise<unknown> = Promise.resolve();
  /** Frames that the socket has not taken yet. One loop writes them all, so that no frame gets into the middle of another. */
  private unsent: Uint8Array[] = [];
  private unsentBytes = 0;
  private isWriting = false;
  private writing = Promise.resolve();
  private socket: StreamSocket | undefined;
  private isAdopted = false;
  private isClosed = false;
  /** Ends a wait for the event loop. */
  private wake: (() => void) | undefined;

  constructor(service: string, fd: number, waiting: IpcWaiting, maxMessageBytes: number) {
    this.service = service;
    this.fd = fd;
    this.waiting = waiting;
    this.maxMessageBytes = maxMessageBytes;
    this.server = peerCredentials(fd);
  }

  /** Waits for the server's admission. Rejects with its refusal. */
  async open(): Promise<void> {
    if (this.waiting === "polling") await this.adopt();
    await this.until(() => this.reader.admission !== undefined, ADMISSION_TIMEOUT_MS);
    const refusal = this.reader.admission ?? 0;
    if (refusal !== 0) throw refusalError(this.service, refusal);
    // Most tools are finished before the event loop turns.
    if (this.waiting === "blocking") setImmediate(() => void this.adopt());
  }

  async send(message: Uint8Array): Promise<void> {
    this.enqueue(message);
    await this.flush();
  }

  async sendBatched(message: Uint8Array): Promise<void> {
    this.enqueue(message);
    if (this.unsentBytes >= BATCH_BYTES) await this.flush();
    // A failure closes the connection, which `onClose` reports.
    else if (this.unsent.length === 1) setImmediate(() => void this.flush().catch(() => {}));
  }

  request(message: Uint8Array, timeoutMs = answerTimeoutMs(this.waiting)): Promise<Uint8Array> {
    return this.afterPrevious(async () => {
      await this.send(message);
      return await this.response(timeoutMs);
    });
  }

  receive(timeoutMs = answerTimeoutMs(this.waiting)): Promise<Uint8Array> {
    return this.afterPrevious(() => this.response(timeoutMs));
  }

  close(): void {
    if (this.isClosed) return;
    // The last batch counts as sent.
    if (!this.isWriting && this.unsent.length > 0) this.writeSome();
    this.isClosed = true;
    this.wake?.();
    if (!this.isAdopted) closeFd(this.fd);
    this.socket?.terminate();
  }

  private enqueue(message: Uint8Array): void {
    if (message.length > this.maxMessageBytes) {
      const text = `accepts ${this.maxMessageBytes} bytes, but the request has ${message.length}`;
      throw this.error("protocol", text);
    }
    if (this.isClosed) throw this.error("closed", "connection is closed");
    const frame = encodeStreamFrame(FrameKind.request, message);
    this.unsent.push(frame);
    this.unsentBytes += frame.length;
  }

  /** Resolves when the socket has taken all frames. */
  private flush(): Promise<void> {
    if (!this.isWriting) this.writing = this.writeAll();
    return this.writing;
  }

  private async writeAll(): Promise<void> {
    // A daemon waits as long as its peer is alive: a ring in trouble is busy, not gone.
    const patienceMs = this.waiting === "blocking" ? SEND_TIMEOUT_MS : Number.POSITIVE_INFINITY;
    const deadline = performance.now() + patienceMs;
    this.isWriting = true;
    try {
      while (this.unsent.length > 0) {
        if (this.isClosed) throw this.error("closed", "connection is closed");
        if (this.writeSome()) continue;
        if (performance.now() > deadline) throw this.fail("again", "remains busy");
        await this.pause();
      }
    } finally {
      this.isWriting = false;
    }
  }

  /** Returns whether the socket has taken anything. */
  private writeSome(): boolean {
    const bytes = this.unsent.length === 1 ? this.unsent[0]! : Buffer.concat(this.unsent);
    const sent = sendSome(this.fd, bytes);
    this.unsent = sent === bytes.length ? [] : [bytes.subarray(sent)];
    this.unsentBytes -= sent;
    return sent > 0;
  }

  /** Gives the server time to read. */
  private async pause(): Promise<void> {
    if (this.waiting === "polling") return await sleepMs(RETRY_MS);
    waitForSocket(this.fd, "write", BLOCK_SLICE_MS);
    // Reading shows whether the server is gone.
    this.read();
    await eventLoopTurn();
  }

  private afterPrevious(action: () => Promise<Uint8Array>): Promise<Uint8Array> {
    const answer = this.previous.then(action);
    this.previous = answer.catch(() => {});
    return answer;
  }

  private async response(timeoutMs: number): Promise<Uint8Array> {
    await this.until(() => this.responses.length > 0, timeoutMs);
    return this.responses.shift()!;
  }

  /** Reads until `isDone`. Rejects if the server goes away before that, or does not answer in time. */
  private async until(isDone: () => boolean, timeoutMs: number): Promise<void> {
    const deadline = performance.now() + timeoutMs;
    while (!isDone()) {
      if (this.isClosed) throw this.error("closed", "closed the connection");
      // A late answer would be mistaken for that to the next request, so the connection cannot be used any more.
      if (performance.now() > deadline)
        throw this.fail("timeout", `did not answer within ${timeoutMs} ms`);
      if (this.waiting === "polling") await this.arrival(deadline - performance.now());
      else if (!this.read()) {
        waitForSocket(this.fd, "read", BLOCK_SLICE_MS);
        if (!this.read()) await eventLoopTurn();
      }
    }
  }

  /** Resolves when the event loop has received something, or the connection is closed, or the time is up. */
  private async arrival(leftMs: number): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = leftMs < MAX_TIMEOUT_MS ? setTimeout(resolve, leftMs) : undefined;
    this.wake = resolve;
    await promise;
    this.wake = undefined;
    clearTimeout(timer);
  }

  /** Takes what has arrived. Returns whether there was anything. */
  private read(): boolean {
    if (this.isClosed) return false;
    const bytes = receiveSome(this.fd, this.buffer);
    if (bytes === undefined) this.lost();
    else if (bytes.length > 0) this.take(bytes);
    return bytes !== undefined && bytes.length > 0;
  }

  private take(bytes: Uint8Array): void {
    if (!this.reader.push(bytes)) {
      this.lost();
      return;
    }
    for (let frame = this.reader.next(); frame !== undefined; frame = this.reader.next()) {
      if (frame.kind === FrameKind.response) this.responses.push(frame.message);
      else if (frame.kind === FrameKind.event) this.onEvent?.(frame.message);
      else {
        this.lost();
        return;
      }
    }
    this.wake?.();
  }

  /** Lets the event loop receive what arrives from now on. */
  private async adopt(): Promise<void> {
    if (this.isClosed) return;
    this.isAdopted = true;
    try {
      this.socket = await adoptStream(this.fd, {
        data: (bytes) => {
          if (!this.isClosed) this.take(bytes);
        },
        close: () => this.lost(),
      });
      if (this.isClosed) this.socket.terminate();
    } catch {
      this.lost();
    }
  }

  private lost(): void {
    if (this.isClosed) return;
    this.close();
    this.onClose?.();
  }

  private fail(code: IpcError["code"], text: string): IpcError {
    this.lost();
    return this.error(code, text);
  }

  private error(code: IpcError["code"], text: string): IpcError {
    return serviceError(this.service, code, text);
  }
}

/**
 * Connects to a service of our own daemons; undefined if none of them serves it. Rejects with IpcError. While the originals run, the name is
 * free for anybody, so only a server of root or of our own user counts.
 */
export async function connectOwnService(
  service: string,
  waiting: IpcWaiting,
  maxMessageBytes = DEFAULT_MESSAGE_BYTES,
): Promise<IpcConnection | undefined> {
  const address = encodeSocketAddress(streamName(service), "abstract");
  if (address === undefined || fileExists(FORCE_FILE_SOCKETS)) return undefined;
  return await whileBusy(async () => {
    const fd = connectTo(service, address);
    if (fd === undefined) return undefined;
    const connection = new StreamConnection(service, fd, waiting, maxMessageBytes);
    try {
      const { uid } = connection.server;
      if (uid === 0 || uid === process.geteuid!()) {
        await connection.open();
        return connection;
      }
    } catch (error) {
      connection.close();
      throw error;
    }
    connection.close();
    return undefined;
  });
}

/** Returns a connected socket; undefined if nobody is listening. */
function connectTo(service: string, address: Uint8Array): number | undefined {
  try {
    return connectStream(address);
  } catch (error) {
    const reason = connectError(service, error);
    if (reason.code === "refused") return undefined;
    throw reason;
  }
}
