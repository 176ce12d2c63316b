/**
 * Serves a folder with a few files from this process, using the kernel's FUSE protocol (linux/fuse.h, version 7.31).
 * Every open, write, ioctl and close is passed to the file's owner here, so a file can stand in for a device. Reading,
 * creating and removing files is not supported.
 */
import { read, writeSync } from "node:fs";

/** A file in the folder. Each call must return immediately, as the process that uses the file is blocked until then. */
export interface ServedFile {
  /** Returns false if the file is busy. */
  readonly open: () => boolean;
  readonly write: (bytes: Uint8Array) => void;
  /** Handles an ioctl. Returns undefined if it is not supported. */
  readonly control: (command: number, input: Uint8Array) => Uint8Array | undefined;
  /** The process that had opened the file has closed it or ended. */
  readonly close: () => void;
}

const operation = {
  lookup: 1,
  forget: 2,
  getAttributes: 3,
  setAttributes: 4,
  open: 14,
  write: 16,
  statistics: 17,
  release: 18,
  flush: 25,
  init: 26,
  interrupt: 36,
  control: 39,
  forgetMany: 42,
} as const;

const errno = { noEntry: 2, busy: 16, invalid: 22, noFunction: 38 } as const;

const REQUEST_HEADER = 40;
const ANSWER_HEADER = 16;
const MAX_WRITE = 4096;
/** The kernel requires room for a write with its header, and at least 8 KiB. */
const BUFFER = 16384;
const ROOT = 1;
const DIRECTORY = 0o40755;
const FILE = 0o100600;
/** FOPEN_DIRECT_IO: writes bypass the page cache. */
const DIRECT = 1;

/** struct fuse_attr */
function attributes(node: number): Buffer {
  const bytes = Buffer.alloc(88);
  bytes.writeBigUInt64LE(BigInt(node), 0);
  bytes.writeUInt32LE(node === ROOT ? DIRECTORY : FILE, 60);
  bytes.writeUInt32LE(1, 64);
  return bytes;
}

function answerInit(): Buffer {
  const bytes = Buffer.alloc(64);
  bytes.writeUInt32LE(7, 0);
  bytes.writeUInt32LE(31, 4);
  bytes.writeUInt16LE(4, 16);
  bytes.writeUInt16LE(3, 18);
  bytes.writeUInt32LE(MAX_WRITE, 20);
  bytes.writeUInt32LE(1, 24);
  return bytes;
}

/** The body of an answer, an errno, or undefined if the kernel expects no answer. */
type Answer = Uint8Array | number | undefined;

function answerLookup(names: readonly string[], name: string): Answer {
  const at = names.indexOf(name);
  if (at < 0) return errno.noEntry;
  const node = ROOT + 1 + at;
  const entry = Buffer.alloc(40);
  entry.writeBigUInt64LE(BigInt(node), 0);
  return Buffer.concat([entry, attributes(node)]);
}

function answerOpen(file: ServedFile): Answer {
  if (!file.open()) return errno.busy;
  const bytes = Buffer.alloc(16);
  bytes.writeUInt32LE(DIRECT, 8);
  return bytes;
}

function answerWrite(file: ServedFile, body: Buffer): Answer {
  const size = body.readUInt32LE(16);
  file.write(body.subarray(40, 40 + size));
  const bytes = Buffer.alloc(8);
  bytes.writeUInt32LE(size, 0);
  return bytes;
}

function answerControl(file: ServedFile, body: Buffer): Answer {
  const input = body.subarray(32, 32 + body.readUInt32LE(24));
  const output = file.control(body.readUInt32LE(12), input);
  if (output === undefined || output.length > body.readUInt32LE(28)) return errno.invalid;
  return Buffer.concat([Buffer.alloc(16), output]);
}

function answer(files: ReadonlyMap<string, ServedFile>, request: Buffer): Answer {
  const node = Number(request.readBigUInt64LE(16));
  const body = request.subarray(REQUEST_HEADER);
  const file = [...files.values()][node - ROOT - 1];
  switch (request.readUInt32LE(4)) {
    case operation.init:
      return answerInit();
    case operation.lookup:
      return answerLookup([...files.keys()], body.subarray(0, body.indexOf(0)).toString());
    case operation.getAttributes:
    case operation.setAttributes:
      return Buffer.concat([Buffer.alloc(16), attributes(node)]);
    case operation.statistics:
      return Buffer.alloc(80);
    case operation.open:
      return file === undefined ? errno.noEntry : answerOpen(file);
    case operation.write:
      return file === undefined ? errno.noEntry : answerWrite(file, body);
    case operation.control:
      return file === undefined ? errno.noEntry : answerControl(file, body);
    case operation.release:
      file?.close();
      return Buffer.alloc(0);
    case operation.flush:
      return Buffer.alloc(0);
    case operation.forget:
    case operation.forgetMany:
    case operation.interrupt:
      return undefined;
    default:
      return errno.noFunction;
  }
}

function send(connection: number, request: Buffer, given: Uint8Array | number): void {
  const body = typeof given === "number" ? Buffer.alloc(0) : given;
  const header = Buffer.alloc(ANSWER_HEADER);
  header.writeUInt32LE(ANSWER_HEADER + body.length, 0);
  header.writeInt32LE(typeof given === "number" ? -given : 0, 4);
  request.copy(header, 8, 8, 16);
  try {
    writeSync(connection, Buffer.concat([header, body]));
  } catch (error) {
    // The process that made the request has been killed.
    if ((error as { code?: string }).code !== "ENOENT") throw error;
  }
}

/**
 * Serves these files, by name, on an open /dev/fuse with which a folder is mounted. Resolves
 * when the folder is unmounted.
 */
export function serveFiles(
  connection: number,
  files: ReadonlyMap<string, ServedFile>,
): Promise<void> {
  const buffer = Buffer.alloc(BUFFER);
  return new Promise((resolve, reject) => {
    const next = () => {
      read(connection, buffer, 0, buffer.length, null, (error, length) => {
        // ENOENT: the request was cancelled. ENODEV: the folder was unmounted.
        if (error?.code === "ENODEV") return resolve();
        if (error !== null && !/^(ENOENT|EINTR|EAGAIN)$/.test(error.code ?? "")) {
          return reject(error);
        }
        if (error === null) {
          const request = buffer.subarray(0, length);
          const given = answer(files, request);
          if (given !== undefined) send(connection, request, given);
        }
        next();
      });
    };
    next();
  });
}
