/** What all members record has the same id and the same contents everywhere (lib/pacemaker/history/HISTORY.md). */
import type { HistoryEntry } from "../../../lib/pacemaker/history/record.ts";
import type { SimNode } from "../../../lib/simulator/sim-node.ts";
import { Violation } from "./violation.ts";

export class CommonHistory {
  private readonly facts = new Map<string, string>();

  /**
   * Takes an entry that a node has recorded. Only the time may differ, who was present before a merge, and whether a member that was
   * away knows how a fencing operation ended.
   */
  check(sim: SimNode, { at: _, ...entry }: HistoryEntry): void {
    if (entry.kind === "members" || entry.kind === "fencing") return;
    const text = JSON.stringify(entry);
    const known = this.facts.get(entry.id);
    if (known === undefined) this.facts.set(entry.id, text);
    else if (known !== text) {
      throw new Violation(`${sim.name} recorded ${text}, but another member ${known}`);
    }
  }
}
