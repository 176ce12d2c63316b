/**
 * corosync-keygen: generates the ring's key, from the kernel's non-blocking source, so that it never waits for entropy.
 * Differs: the key has 1024 bits, as older versions made it; corosync 3 makes 2048. Both accept keys of 128 to 4096 bytes.
 */

import { limits } from "../../base/limits.ts";
import { table } from "../../base/table.ts";
import type { ParsedOptions, ToolResult } from "../../cli/tool.ts";
import { diskErrorCode, writeNamedFile } from "../../runtime/disk.ts";
import { entropyBytes, readRandomSource } from "../../runtime/entropy.ts";

export const DEFAULT_FILE = "/etc/corosync/authkey";
export const DEFAULT_SOURCE = "/dev/urandom";
export const DEFAULT_BYTES = 128;
export const MINIMUM_BYTES = limits.ringKeyMinimumBytes;
export const MAXIMUM_BYTES = limits.ringKeyMaximumBytes;

/** Also replaces the mode of an existing file: only the owner may read the key. */
const SECRET_MODE = 0o400;

/** Exit codes of the original: for wrong arguments, and for errors of the system. */
const EXIT_USAGE = 1;
const EXIT_SYSTEM = 2;

const errnoTexts = table<string>({
  ENOENT: "No such file or directory",
  EACCES: "Permission denied",
  EPERM: "Operation not permitted",
  EISDIR: "Is a directory",
  ENOTDIR: "Not a directory",
  EROFS: "Read-only file system",
  ENOSPC: "No space left on device",
});

function errnoText(code: string): string {
  return errnoTexts[code] ?? code;
}

export async function generateKey(options: ParsedOptions): Promise<ToolResult> {
  const file = options.value("file") ?? DEFAULT_FILE;
  const source = options.value("source") ?? DEFAULT_SOURCE;
  const size = options.value("size") ?? String(DEFAULT_BYTES);
  const bytes = /^\d+$/.test(size) ? Number(size) : 0;
  if (bytes < MINIMUM_BYTES || bytes > MAXIMUM_BYTES) {
    const range = `<${MINIMUM_BYTES},${MAXIMUM_BYTES}>`;
    return {
      exit: EXIT_USAGE,
      err: `corosync-keygen: Unsupported key size (supported ${range})\n`,
    };
  }
  const start =
    "Corosync Cluster Engine Authentication key generator.\n" +
    `Gathering ${bytes * 8} bits for key from ${source}.\n`;
  const stop = (exit: number, text: string): ToolResult => ({
    exit,
    out: start,
    err: `corosync-keygen: ${text}\n`,
  });
  let key: Uint8Array;
  try {
    key = source === DEFAULT_SOURCE ? entropyBytes(bytes) : readRandomSource(source, bytes);
  } catch (error) {
    if (error instanceof Error && !("code" in error)) {
      return stop(EXIT_SYSTEM, `Could not read ${source}: ${error.message}`);
    }
    return stop(EXIT_USAGE, `Failed to open random source: ${errnoText(diskErrorCode(error))}`);
  }
  const failed = writeNamedFile(file, key, SECRET_MODE);
  if (failed) return stop(EXIT_SYSTEM, `Could not create ${file}: ${errnoText(failed.code)}`);
  return { exit: 0, out: `${start}Writing corosync key to ${file}.\n` };
}
