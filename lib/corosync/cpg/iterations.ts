/** The iterations over process groups that clients have open. Each shows the groups as they were at its beginning. */
import { limits } from "../../base/limits.ts";
import { CsError } from "../../wire/ipc/cs-error.ts";
import {
  type CpgRequest,
  encodeCpgIterated,
  encodeCpgIterator,
  encodeCpgStatus,
} from "../../wire/ipc/services-cpg.ts";

export interface Process {
  readonly group: string;
  readonly nodeId: number;
  readonly pid: number;
}

interface Iteration {
  readonly client: number;
  readonly entries: readonly Process[];
  next: number;
}

/** Each method that takes a request returns its response. */
export class GroupIterations {
  private readonly open = new Map<bigint, Iteration>();
  private nextHandle = 1n;

  begin(
    client: number,
    request: Extract<CpgRequest, { op: "iterate" }>,
    processes: readonly Process[],
  ): Uint8Array {
    const own = [...this.open.values()].filter((i) => i.client === client).length;
    if (own >= limits.ipcHandlesPerClient) return encodeCpgIterator(CsError.noResources, 0n);
    const entries =
      request.what === 1
        ? [...new Set(processes.map((p) => p.group))].map((group) => ({ group, nodeId: 0, pid: 0 }))
        : processes.filter((p) => request.what === 3 || p.group === request.group);
    const handle = this.nextHandle++;
    const sorted = entries.toSorted((a, b) => (a.group < b.group ? -1 : a.group > b.group ? 1 : 0));
    this.open.set(handle, { client, entries: sorted, next: 0 });
    return encodeCpgIterator(CsError.ok, handle);
  }

  next(client: number, handle: bigint): Uint8Array {
    const iteration = this.open.get(handle);
    if (iteration?.client !== client) return encodeCpgIterated(CsError.badHandle, undefined);
    const entry = iteration.entries[iteration.next++];
    return encodeCpgIterated(entry === undefined ? CsError.noSections : CsError.ok, entry);
  }

  end(client: number, handle: bigint): Uint8Array {
    const isKnown = this.open.get(handle)?.client === client;
    if (isKnown) this.open.delete(handle);
    return encodeCpgStatus("iterate-end", isKnown ? CsError.ok : CsError.badHandle);
  }

  dropClient(client: number): void {
    for (const [handle, iteration] of this.open) {
      if (iteration.client === client) this.open.delete(handle);
    }
  }
}
