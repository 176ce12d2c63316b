/**
 * The buffers of cpg_zcb_alloc: files in /dev/shm from which clients send messages (lib/corosync/SERVICES.md "cpg"). They are read here, so the core
 * gets such a message as part of its request.
 */
import { closeSync, constants, fstatSync, openSync, readSync, writeSync } from "node:fs";
import { limits } from "../../base/limits.ts";
import { removeFile } from "../../runtime/disk.ts";
import { FieldReader, FieldWriter, readHeader, request } from "../../wire/fields.ts";
import type { FrontDoorEvent } from "../../wire/ipc/front-door.ts";
import { decodeCpgRequest, encodeCpgRequest } from "../../wire/ipc/services-cpg.ts";

/** The daemon runs as root, so it opens nothing but what libcpg creates. */
const BUFFER_PATH = /^\/dev\/shm\/corosync_zerocopy-[A-Za-z0-9]{6}$/;
/** Where a buffer has its number, the length of its message, and the message. */
const NUMBER_AT = 8;
const LENGTH_AT = 48;
const DATA_AT = 56;

interface Client {
  readonly uid: number;
  /** The descriptors of its buffers. They also serve as their numbers. */
  readonly buffers: Set<number>;
}

/** Opens a new buffer, and writes its number into it. Returns undefined unless it is a plain file of this user. */
function openBuffer(path: string, uid: number): number | undefined {
  if (!BUFFER_PATH.test(path)) return undefined;
  let fd: number | undefined;
  try {
    fd = openSync(path, constants.O_RDWR | constants.O_NOFOLLOW | constants.O_NONBLOCK);
    const file = fstatSync(fd);
    if (file.isFile() && file.uid === uid && file.nlink === 1) {
      writeSync(fd, new FieldWriter(8).u64(0, fd).bytes, 0, 8, NUMBER_AT);
      removeFile(path);
      return fd;
    }
  } catch {
    // libcpg ignores the result of an allocation: the client learns of the failure when it sends.
  }
  if (fd !== undefined) closeSync(fd);
  return undefined;
}

/** Returns undefined if the buffer is shorter than its message. */
function readMessage(fd: number): Uint8Array | undefined {
  const header = new Uint8Array(DATA_AT);
  readSync(fd, header, 0, DATA_AT, 0);
  const length = new FieldReader(header).u32(LENGTH_AT);
  if (length > limits.ringMessageBytes) return undefined;
  const data = new Uint8Array(length);
  return readSync(fd, data, 0, length, DATA_AT) === length ? data : undefined;
}

export class SharedBuffers {
  private readonly clients = new Map<number, Client>();
  private count = 0;

  /** Returns the event as the core is to get it. */
  pass(event: FrontDoorEvent): FrontDoorEvent {
    if (event.kind === "client-connected" && event.service === "cpg") {
      this.clients.set(event.client, { uid: event.uid, buffers: new Set() });
    }
    const client = this.clients.get(event.client);
    if (client === undefined) return event;
    if (event.kind === "client-gone") {
      for (const fd of client.buffers) this.free(client, fd);
      this.clients.delete(event.client);
    }
    if (event.kind !== "client-request") return event;
    const message = this.onRequest(client, event.message);
    return message === undefined ? event : { ...event, message };
  }

  /** Returns the request that replaces this one, if any. */
  private onRequest(client: Client, message: Uint8Array): Uint8Array | undefined {
    const asked = decodeCpgRequest(message);
    if (asked?.op === "allocate-buffer") this.allocate(client, asked.path);
    if (asked?.op === "free-buffer") this.free(client, Number(asked.buffer));
    if (asked?.op !== "multicast-buffer") return undefined;
    const fd = Number(asked.buffer);
    const data = client.buffers.has(fd) ? readMessage(fd) : undefined;
    // The core rejects a request without fields as invalid.
    if (data === undefined) return request(readHeader(message).id, 16).bytes;
    return encodeCpgRequest({ ...asked, data });
  }

  private allocate(client: Client, path: string): void {
    const fd = this.count < limits.cpgBuffers ? openBuffer(path, client.uid) : undefined;
    if (fd === undefined) return;
    client.buffers.add(fd);
    this.count++;
  }

  private free(client: Client, fd: number): void {
    if (!client.buffers.delete(fd)) return;
    closeSync(fd);
    this.count--;
  }
}
