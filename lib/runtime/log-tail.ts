/** Reads the end of a log file, without reading all of it. */
import { closeSync, fstatSync, openSync, readSync } from "node:fs";

const NEWLINE = 10;

/** Returns the whole lines among the last `most` bytes. Throws the error of the system if the file cannot be read. */
export function readLogTail(path: string, most: number): string {
  const fd = openSync(path, "r");
  try {
    const { size } = fstatSync(fd);
    const start = Math.max(0, size - most);
    const bytes = Buffer.alloc(size - start);
    const length = readSync(fd, bytes, 0, bytes.length, start);
    const first = start > 0 ? bytes.indexOf(NEWLINE) + 1 : 0;
    const last = bytes.lastIndexOf(NEWLINE, length - 1) + 1;
    return bytes.toString("utf8", first, Math.max(first, last));
  } finally {
    closeSync(fd);
  }
}
