/**
 * A disk that several machines share. Every access goes directly to the disk, past this machine's cache, so it waits as long as the
 * disk does, and nothing can interrupt it: only the helper process of lib/sbd/system/disk-process.ts may do this.
 */
import { closeSync, constants, openSync, readSync, writeSync } from "node:fs";
import { CrmError } from "../../base/error.ts";
import { alignedMemory, sectorSize } from "../../runtime/ffi/block-size.ts";

/** O_EXCL fails for a disk that the kernel uses, for example for a mounted file system. */
const MODE = constants.O_RDWR | constants.O_DIRECT | constants.O_SYNC;

export class BlockDevice {
  private constructor(
    readonly sectorBytes: number,
    private readonly fd: number,
  ) {}

  /**
   * Opens a disk. Throws CrmError if it is a file, and an error of the system.
   * @param isUnused refuses a disk that the kernel is using.
   */
  static open(path: string, isUnused: boolean): BlockDevice {
    const fd = openSync(path, isUnused ? MODE | constants.O_EXCL : MODE);
    const size = sectorSize(fd);
    if (size !== undefined) return new BlockDevice(size, fd);
    closeSync(fd);
    throw new CrmError("it is not a disk; `losetup --find --show FILE` makes one of a file");
  }

  /** Returns `count` sectors; fewer at the end of the disk. */
  read(first: number, count: number): Uint8Array {
    const memory = alignedMemory(count * this.sectorBytes);
    const length = readSync(this.fd, memory, 0, memory.length, first * this.sectorBytes);
    return memory.subarray(0, length);
  }

  /** Writes whole sectors. Returns when the disk has stored them. */
  write(first: number, data: Uint8Array): void {
    const memory = alignedMemory(data.length);
    memory.set(data);
    const length = writeSync(this.fd, memory, 0, memory.length, first * this.sectorBytes);
    if (length !== data.length) throw new CrmError("it is too small");
  }
}
