/** Access to a shared disk through a helper process, which may hang as long as the disk does. */

import { selfCommand } from "../../runtime/command-line.ts";
import { BlockDevice } from "./block-device.ts";
import { Helper, serveRequests } from "./helper.ts";
import type { SharedDisk } from "./slot-disk.ts";
import { becomeUrgent } from "./urgent.ts";

/** The command of the tool sbd that runs a helper. */
export const DISK_HELPER = "serve-disk";

/** On a busy machine, a new process takes a while to start. */
const START_MS = 10_000;

/** How a disk is opened. */
interface OpenRequest {
  readonly op: "open";
  readonly path: string;
  /** Refuse a disk that the kernel is using, for example for a file system. */
  readonly isUnused: boolean;
  /** Run before all ordinary processes and stay in memory, so that a busy machine does not look like a lost disk. */
  readonly isUrgent: boolean;
}

type DiskRequest =
  | OpenRequest
  | { readonly op: "read"; readonly first: number; readonly count: number }
  | { readonly op: "write"; readonly first: number; readonly data: Uint8Array };

/** `data` contains the sectors that were read; `sectorBytes` answers all requests. */
interface DiskAnswer {
  readonly sectorBytes: number;
  readonly data?: Uint8Array;
}

/** Serves one disk to the process that has started this one. */
export async function serveDisk(): Promise<void> {
  let disk: BlockDevice | undefined;
  await serveRequests<DiskRequest, DiskAnswer>((request) => {
    if (request.op === "open") {
      if (request.isUrgent) becomeUrgent();
      disk = BlockDevice.open(request.path, request.isUnused);
    }
    const sectorBytes = disk?.sectorBytes ?? 0;
    if (request.op === "read") {
      return { sectorBytes, data: disk?.read(request.first, request.count) ?? new Uint8Array() };
    }
    if (request.op === "write") disk?.write(request.first, request.data);
    return { sectorBytes };
  });
}

export class DiskProcess implements SharedDisk {
  sectorBytes = 0;
  /** How long each request may take. Callers set it once they know the timeouts of the disk. */
  limitMs = START_MS;
  private readonly helper: Helper<DiskRequest, DiskAnswer>;

  /** Starts the helper; `open` must follow. */
  constructor(path: string) {
    // The path is only there for people who look at the list of processes.
    this.helper = new Helper([...selfCommand(), "sbd", DISK_HELPER, path]);
  }

  /** Opens the disk. Rejects with CrmError. */
  async open(request: Omit<OpenRequest, "op">): Promise<void> {
    this.sectorBytes = (
      await this.helper.ask({ op: "open", ...request }, this.limitMs)
    ).sectorBytes;
  }

  async read(first: number, count: number): Promise<Uint8Array> {
    const answer = await this.helper.ask({ op: "read", first, count }, this.limitMs);
    return answer.data ?? new Uint8Array();
  }

  async write(first: number, data: Uint8Array): Promise<void> {
    await this.helper.ask({ op: "write", first, data }, this.limitMs);
  }

  /** False once the helper has ended; until then, another one would only hang as well. */
  get isRunning(): boolean {
    return this.helper.isRunning;
  }

  close(): void {
    this.helper.close();
  }
}
