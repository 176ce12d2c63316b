/**
 * The server's end of a connection over datagrams: two sockets and a control file with counters
 * (lib/wire/ipc/PROTOCOL.md "Datagrams").
 */
import { Errno } from "../../base/errno.ts";
import type { FlowLevel } from "../../wire/ipc/flow-control.ts";
import { encodeSocketAddress } from "../../wire/ipc/setup.ts";
import { MappedFile } from "../ffi/memory.ts";
import { closeFd, connectDatagram, datagramSocket, sendMessage } from "../ffi/socket.ts";
import type { ChannelRequest, ChannelResult, FileChannel } from "./channel.ts";
import { CONTROL_FILE_BYTES, controlWords } from "./control.ts";
import { adoptDatagram, type DatagramHandle } from "./datagram.ts";

class DatagramChannel implements FileChannel {
  readonly paths: readonly [string, string, string];
  readonly wakesByStream = false;
  private readonly control: MappedFile;
  private readonly base: string;
  private readonly maxMessageBytes: number;
  private requests: DatagramHandle | undefined;
  /**
   * Requests that have been received but not taken. When they reach the size of the largest
   * message, further ones stay in the socket.
   */
  private readonly arrived: Uint8Array[] = [];
  private arrivedBytes = 0;
  private eventFd = -1;
  private responseConnected = false;
  private eventConnected = false;

  constructor(request: ChannelRequest, onArrival: () => void) {
    const controlPath = `${request.folder}/qb-control-${request.service}`;
    this.base = `${request.folder}/qb-${request.service}`;
    this.paths = [controlPath, this.base, ""];
    this.maxMessageBytes = request.maxMessageBytes;
    this.control = MappedFile.create(controlPath, CONTROL_FILE_BYTES);
    try {
      this.control.giveTo(request.access);
      const bytes = request.maxMessageBytes;
      const requestFd = datagramSocket(this.address("-request"), undefined, bytes);
      this.requests = adoptDatagram(requestFd, (message) => {
        this.arrived.push(message);
        this.arrivedBytes += message.length;
        if (this.arrivedBytes >= bytes) this.requests?.pause();
        onArrival();
      });
      this.eventFd = datagramSocket(this.address("-event-tx"), undefined, bytes);
    } catch (error) {
      this.close();
      throw error;
    }
  }

  take(): Uint8Array | "empty" {
    const message = this.arrived.shift();
    if (message === undefined) return "empty";
    const wasFull = this.arrivedBytes >= this.maxMessageBytes;
    this.arrivedBytes -= message.length;
    if (wasFull && this.arrivedBytes < this.maxMessageBytes) this.requests?.resume();
    this.count(controlWords.requestSent, -1);
    return message;
  }

  /** The client binds its ends after it has read the setup answer, so we connect ours with the first message. */
  respond(message: Uint8Array): ChannelResult {
    const fd = this.requests!.fd;
    this.responseConnected ||= connectDatagram(fd, this.address("-response"));
    return this.responseConnected ? this.send(fd, message, controlWords.responseSent) : "again";
  }

  sendEvent(message: Uint8Array): ChannelResult {
    this.eventConnected ||= connectDatagram(this.eventFd, this.address("-event"));
    return this.eventConnected ? this.send(this.eventFd, message, controlWords.eventSent) : "again";
  }

  setFlow(level: FlowLevel): void {
    if (!this.control.intact()) return;
    Atomics.store(this.control.words(), controlWords.requestFlow, level);
  }

  close(): void {
    this.requests?.close();
    this.requests = undefined;
    if (this.eventFd >= 0) closeFd(this.eventFd);
    this.eventFd = -1;
    this.control.close();
  }

  private send(fd: number, message: Uint8Array, counter: number): ChannelResult {
    const failed = sendMessage(fd, message);
    if (failed === 0) {
      this.count(counter, 1);
      return "written";
    }
    return failed === Errno.EAGAIN ? "again" : "broken";
  }

  private count(word: number, step: number): void {
    if (this.control.intact()) Atomics.add(this.control.words(), word, step);
  }

  private address(suffix: string): Uint8Array {
    const address = encodeSocketAddress(`${this.base}${suffix}`, "abstract");
    if (address === undefined) throw new Error(`socket name too long: ${this.base}${suffix}`);
    return address;
  }
}

/**
 * Creates the sockets and the control file. `onArrival` is called when there is a request to take. Throws SystemError.
 */
export function openDatagramChannel(request: ChannelRequest, onArrival: () => void): FileChannel {
  return new DatagramChannel(request, onArrival);
}
