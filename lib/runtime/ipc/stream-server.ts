/**
 * Serves our own tools over a single stream socket each (lib/wire/ipc/PROTOCOL.md "Streams"). Opening libqb's channels takes a daemon longer
 * than most of their requests.
 */
import { limits } from "../../base/limits.ts";
import { encodeSocketAddress } from "../../wire/ipc/setup.ts";
import {
  encodeAdmission,
  encodeStreamFrame,
  FrameKind,
  StreamReader,
  streamName,
} from "../../wire/ipc/stream.ts";
import { diskErrorCode } from "../disk-error.ts";
import { listenStream, type PeerCredentials } from "../ffi/socket.ts";
import type { ChannelResult, ServerChannel } from "./channel.ts";
import type { IpcClients, ServedClient } from "./clients.ts";
import { adoptListener, peerOf } from "./listener.ts";
import { UnfinishedSetups } from "./setups.ts";

const LISTEN_BACKLOG = 1024;
/** Requests that have arrived but are not read: with more, the rest stays in the socket. */
const ARRIVED_BYTES = 1024 * 1024;
const FRAME_OVERHEAD_BYTES = 256;

type Socket = Bun.Socket<Connection | undefined>;

/** One stream socket. */
interface Connection {
  readonly service: string;
  readonly socket: Socket;
  readonly peer: PeerCredentials;
  readonly channel: StreamChannel;
  /** While the user's permission is looked up. */
  setupTimer: NodeJS.Timeout | undefined;
  /** Set once the client has been admitted. */
  client: ServedClient | undefined;
  isClosed: boolean;
}

class StreamChannel implements ServerChannel {
  private readonly socket: Socket;
  private readonly reader = new StreamReader();
  private readonly arrived: Uint8Array[] = [];
  private arrivedBytes = 0;
  private unsent: Uint8Array = new Uint8Array(0);

  constructor(socket: Socket) {
    this.socket = socket;
  }

  /** Takes what the socket has received. Returns false if it is no request. */
  receive(data: Uint8Array): boolean {
    if (!this.reader.push(data)) return false;
    for (let frame = this.reader.next(); frame !== undefined; frame = this.reader.next()) {
      if (frame.kind !== FrameKind.request) return false;
      this.arrived.push(frame.message);
      this.arrivedBytes += frame.message.length + FRAME_OVERHEAD_BYTES;
    }
    if (this.arrivedBytes >= ARRIVED_BYTES) this.socket.pause();
    return this.reader.admission === undefined;
  }

  take(): Uint8Array | "empty" {
    const message = this.arrived.shift();
    if (message === undefined) return "empty";
    const wasFull = this.arrivedBytes >= ARRIVED_BYTES;
    this.arrivedBytes -= message.length + FRAME_OVERHEAD_BYTES;
    if (wasFull && this.arrivedBytes < ARRIVED_BYTES) this.socket.resume();
    return message;
  }

  respond(message: Uint8Array): ChannelResult {
    return this.write(encodeStreamFrame(FrameKind.response, message));
  }

  sendEvent(message: Uint8Array): ChannelResult {
    return this.write(encodeStreamFrame(FrameKind.event, message));
  }

  /** The client is not told: what it sends waits here until it is read. */
  setFlow(): void {}

  /** Answers the connection: 0, or a negative errno. */
  admit(error: number): void {
    this.write(encodeAdmission(error));
  }

  /** Sends the rest of the last message. Returns whether the socket has taken all of it. */
  flush(): boolean {
    if (this.unsent.length > 0) this.send(this.unsent);
    return this.unsent.length === 0;
  }

  close(): void {
    this.arrived.length = 0;
  }

  private write(bytes: Uint8Array): ChannelResult {
    if (!this.flush()) return "again";
    this.send(bytes);
    return "written";
  }

  private send(bytes: Uint8Array): void {
    const written = Math.max(0, this.socket.write(bytes));
    this.socket.flush();
    this.unsent = bytes.subarray(written);
  }
}

export interface StreamServerOptions {
  /** As in IpcServerOptions. */
  readonly authorize: (service: string, client: PeerCredentials) => number | Promise<number>;
  readonly log: (text: string, isAdmitted?: boolean) => void;
}

export class StreamServer {
  private readonly clients: IpcClients;
  private readonly options: StreamServerOptions;
  private readonly listeners: { stop(close: boolean): void }[] = [];
  private readonly unfinished = new UnfinishedSetups<Connection>();

  constructor(clients: IpcClients, options: StreamServerOptions) {
    this.clients = clients;
    this.options = options;
  }

  /** Does without a socket that cannot be opened, as clients can also connect in libqb's way. */
  listen(service: string): void {
    const address = encodeSocketAddress(streamName(service), "abstract");
    if (address === undefined) return;
    let fd: number;
    try {
      fd = listenStream(address, LISTEN_BACKLOG);
    } catch (error) {
      this.options.log(`${service}: cannot serve streams: ${diskErrorCode(error)}`);
      return;
    }
    const listener = adoptListener<Connection | undefined>(fd, {
      open: (socket) => void this.accept(service, socket),
      data: (socket, data) => this.onData(socket.data, data),
      drain: (socket) => void socket.data?.channel.flush(),
      close: (socket) => this.disconnect(socket.data, undefined),
      error: (socket) => this.disconnect(socket.data, undefined),
    });
    this.listeners.push(listener);
  }

  /** Takes no more connections, and ends those without a client. */
  close(): void {
    for (const listener of this.listeners) listener.stop(false);
    for (const connection of this.unfinished.all) this.disconnect(connection, undefined);
  }

  /** Never rejects. */
  private async accept(service: string, socket: Socket): Promise<void> {
    const peer = peerOf(socket);
    if (peer === undefined) return;
    const connection: Connection = {
      service,
      socket,
      peer,
      channel: new StreamChannel(socket),
      setupTimer: undefined,
      client: undefined,
      isClosed: false,
    };
    socket.data = connection;
    const surplus = this.unfinished.add(peer.uid, connection);
    this.disconnect(surplus, `too many unfinished connections of uid ${surplus?.peer.uid}`);
    const verdict = this.options.authorize(service, peer);
    if (typeof verdict !== "number") {
      const late = () => this.disconnect(connection, "permission not known in time");
      connection.setupTimer = setTimeout(late, limits.ipcSetupMs);
    }
    const error =
      (typeof verdict === "number" ? verdict : await verdict) ||
      this.clients.placeFor(service, peer);
    if (connection.isClosed) return;
    connection.channel.admit(error);
    if (error === 0) this.register(connection);
    else this.disconnect(connection, `refused pid ${peer.pid} uid ${peer.uid}: errno ${-error}`);
  }

  private register(connection: Connection): void {
    const { service, peer, channel } = connection;
    clearTimeout(connection.setupTimer);
    this.unfinished.delete(peer.uid, connection);
    connection.client = this.clients.add({
      service,
      peer,
      channel,
      maxMessageBytes: limits.ipcMessageBytes,
      onEventWritten: () => {},
      disconnect: (reason) => this.disconnect(connection, reason),
    });
    this.clients.announce(connection.client);
  }

  private onData(connection: Connection | undefined, data: Uint8Array): void {
    if (connection === undefined || connection.isClosed) return;
    const { client, channel } = connection;
    if (client === undefined) this.disconnect(connection, "a request before the admission");
    else if (channel.receive(data)) this.clients.wake(client);
    else this.disconnect(connection, "not a request");
  }

  /** Closes a connection, whatever state it is in, and logs `reason`. Can be called twice. */
  private disconnect(connection: Connection | undefined, reason: string | undefined): void {
    if (connection === undefined || connection.isClosed) return;
    connection.isClosed = true;
    clearTimeout(connection.setupTimer);
    this.unfinished.delete(connection.peer.uid, connection);
    if (reason !== undefined)
      this.options.log(
        `${connection.service}: dropped: ${reason}`,
        connection.client !== undefined,
      );
    if (connection.client !== undefined) this.clients.remove(connection.client);
    connection.channel.close();
    // What the socket has taken still arrives.
    connection.socket.terminate();
  }
}
