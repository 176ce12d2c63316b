/** A shared disk in memory, which can fail. */
import { CrmError } from "../../../lib/base/error.ts";
import type { SharedDisk } from "../../../lib/sbd/system/slot-disk.ts";

export class MemoryDisk implements SharedDisk {
  readonly bytes: Uint8Array;
  /** Why every access fails; undefined if the disk works. */
  trouble: string | undefined;
  limitMs = 0;

  constructor(
    readonly sectorBytes = 512,
    sectors = 600,
  ) {
    this.bytes = new Uint8Array(sectors * sectorBytes);
  }

  async read(first: number, count: number): Promise<Uint8Array> {
    if (this.trouble !== undefined) throw new CrmError(this.trouble);
    return this.bytes.slice(first * this.sectorBytes, (first + count) * this.sectorBytes);
  }

  async write(first: number, data: Uint8Array): Promise<void> {
    if (this.trouble !== undefined) throw new CrmError(this.trouble);
    this.bytes.set(data, first * this.sectorBytes);
  }

  close(): void {}
}
