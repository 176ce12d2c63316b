/** Random bytes from the operating system. Cores get theirs as a seed. */

import { randomBytes } from "node:crypto";
import { closeSync, openSync, readSync } from "node:fs";

export function entropyBytes(count: number): Uint8Array {
  return new Uint8Array(randomBytes(count));
}

/** Reads exactly `count` bytes from a device or file; throws if there are fewer. */
export function readRandomSource(path: string, count: number): Uint8Array {
  const fd = openSync(path, "r");
  try {
    const bytes = new Uint8Array(count);
    let have = 0;
    while (have < count) {
      const read = readSync(fd, bytes, have, count - have, null);
      if (read === 0) throw new Error(`it has only ${have} bytes`);
      have += read;
    }
    return bytes;
  } finally {
    closeSync(fd);
  }
}
