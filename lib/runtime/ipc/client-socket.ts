/** The client's end of a connection over datagrams (lib/wire/ipc/PROTOCOL.md "Datagrams"). */
import { Errno } from "../../base/errno.ts";
import { isHeldBack } from "../../wire/ipc/flow-control.ts";
import { encodeSocketAddress, type SetupResponse } from "../../wire/ipc/setup.ts";
import { MappedFile } from "../ffi/memory.ts";
import { datagramSocket, sendMessage } from "../ffi/socket.ts";
import type { ClientChannel } from "./client-channel.ts";
import { CONTROL_FILE_BYTES, controlWords } from "./control.ts";
import { adoptDatagram, type DatagramHandle } from "./datagram.ts";

export interface DatagramListener {
  onEvent(message: Uint8Array): void;
  /** A response can be taken. */
  onResponse(): void;
}

class DatagramChannel implements ClientChannel {
  readonly wakesByStream = false;
  private readonly control: MappedFile;
  private readonly maxMessageBytes: number;
  private readonly service: string;
  private readonly responses: Uint8Array[] = [];
  private requests: DatagramHandle | undefined;
  private events: DatagramHandle | undefined;

  constructor(answer: SetupResponse, service: string, listener: DatagramListener) {
    const [control, base] = answer.paths;
    const bytes = answer.maxMessageBytes;
    this.maxMessageBytes = bytes;
    this.service = service;
    this.control = MappedFile.open(control, CONTROL_FILE_BYTES, 64 * 1024);
    try {
      const requests = open(base, "-response", "-request", bytes);
      this.requests = adoptDatagram(requests, (message) => {
        this.count(controlWords.responseSent, -1);
        this.responses.push(message);
        listener.onResponse();
      });
      const events = open(base, "-event", "-event-tx", bytes);
      this.events = adoptDatagram(events, (message) => {
        this.count(controlWords.eventSent, -1);
        listener.onEvent(message);
      });
    } catch (error) {
      this.close();
      throw error;
    }
  }

  send(message: Uint8Array): "written" | "again" | "too-large" | "broken" {
    if (message.length > this.maxMessageBytes) return "too-large";
    const level = Atomics.load(this.control.words(), controlWords.requestFlow);
    if (isHeldBack(level, this.service, message)) return "again";
    const failed = sendMessage(this.requests!.fd, message);
    if (failed === Errno.EAGAIN) return "again";
    if (failed !== 0) return "broken";
    this.count(controlWords.requestSent, 1);
    return "written";
  }

  takeResponse(): Uint8Array | "empty" {
    return this.responses.shift() ?? "empty";
  }

  takeEvent(): "empty" {
    return "empty";
  }

  close(): void {
    this.requests?.close();
    this.events?.close();
    this.control.close();
  }

  private count(word: number, step: number): void {
    if (this.control.intact()) Atomics.add(this.control.words(), word, step);
  }
}

function open(base: string, local: string, remote: string, bytes: number): number {
  const here = encodeSocketAddress(`${base}${local}`, "abstract");
  const there = encodeSocketAddress(`${base}${remote}`, "abstract");
  if (here === undefined || there === undefined) throw new Error(`socket name too long: ${base}`);
  return datagramSocket(here, there, bytes);
}

/** Opens the control file and the sockets listed in the setup answer. */
export function openClientDatagrams(
  answer: SetupResponse,
  service: string,
  listener: DatagramListener,
): ClientChannel {
  return new DatagramChannel(answer, service, listener);
}
