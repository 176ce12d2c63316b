/**
 * How tools read and write files that a user names. The C library does it, because node:fs takes long to load; that is only needed to find
 * out why something has failed.
 */

import { CrmError, isRejection, type Rejection } from "../base/error.ts";
import { Exit } from "../base/exit.ts";
import { type InputKind, inputs, packingOf } from "../base/input-kinds.ts";
import { encodeText } from "../base/text-bytes.ts";
import { XmlError } from "../base/xml/error.ts";
import type { Session } from "../cli/tool.ts";
import { readBounded, readOpenFile } from "./bounded-read.ts";
import { diskErrorText } from "./disk-error.ts";
import { nodeFs } from "./engine/builtin.ts";
import { fileExists, writeFileBytes, writeFilePieces } from "./ffi/file.ts";

const OTHERS_READ = 0o004;

function fileError(path: string, error: unknown): CrmError {
  const { text, exit } = diskErrorText(path, error);
  return new CrmError(text, exit);
}

/** A mode applies only to a new file. One that exists and that everybody can read would show what the mode is meant to hide. @throws CrmError */
function closeToOthers(path: string, mode: number | undefined): void {
  if (mode === undefined || (mode & OTHERS_READ) !== 0 || !fileExists(path)) return;
  try {
    const old = nodeFs().statSync(path);
    if (old.isFile() && (old.mode & OTHERS_READ) !== 0) nodeFs().chmodSync(path, old.mode & mode);
  } catch (error) {
    const { text, exit } = diskErrorText(path, error);
    throw new CrmError(`${text}; everybody can read this file, so write to another one`, exit);
  }
}

async function read(
  name: string,
  kind: InputKind,
  bytesOf: () => Uint8Array | Rejection,
): Promise<Uint8Array> {
  let data: Uint8Array | Rejection;
  try {
    data = bytesOf();
  } catch (error) {
    throw fileError(name, error);
  }
  if (kind.form === "xml" && !isRejection(data)) {
    const packing = packingOf(data);
    if (packing !== undefined) data = await (await import("./unpack.ts")).unpackXml(data, packing);
  }
  if (!isRejection(data)) return data;
  // Each tool has its own words and exit code for XML that it cannot use.
  if (kind.form === "xml" && data.code !== "bz2") throw new XmlError(name, data.text);
  throw new CrmError(`${name}: ${data.text}`, Exit.dataError);
}

/** The part of a `Session` for files. */
export const namedFiles: Pick<
  Session,
  | "readStdin"
  | "readFile"
  | "writeFile"
  | "writePieces"
  | "makeFolder"
  | "exists"
  | "listFolder"
  | "removeFile"
> = {
  readStdin: (kind = inputs.text) => read("standard input", kind, () => readOpenFile(0, kind)),
  readFile: (path, kind = inputs.other) => read(path, kind, () => readBounded(path, kind)),
  async writeFile(path, data, mode) {
    const bytes = typeof data === "string" ? encodeText(data) : data;
    closeToOthers(path, mode);
    if (writeFileBytes(path, bytes, mode)) return;
    try {
      nodeFs().writeFileSync(path, bytes, mode === undefined ? {} : { mode });
    } catch (error) {
      throw fileError(path, error);
    }
  },
  async writePieces(path, pieces, mode) {
    closeToOthers(path, mode);
    try {
      if (writeFilePieces(path, pieces, mode)) return;
      nodeFs().writeFileSync(path, "", mode === undefined ? {} : { mode });
      for (const piece of pieces) nodeFs().appendFileSync(path, piece);
    } catch (error) {
      throw fileError(path, error);
    }
  },
  makeFolder: (path) => void nodeFs().mkdirSync(path, { recursive: true }),
  exists: fileExists,
  async listFolder(path) {
    try {
      return nodeFs().readdirSync(path).sort();
    } catch (error) {
      throw fileError(path, error);
    }
  },
  async removeFile(path) {
    try {
      nodeFs().unlinkSync(path);
    } catch (error) {
      throw fileError(path, error);
    }
  },
};
