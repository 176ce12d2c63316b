/** What all members record has the same id and the same contents everywhere (lib/pacemaker/history/HISTORY.md). */
import type { HistoryEntry } from "../../../lib/pacemaker/history/record.ts";
import { Pacemakerd } from "../../../lib/pacemaker/manager/pacemakerd.ts";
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
    // The manager of 0.6.0 does not know a plan's `copies`. All others must agree on them too.
    const facts = entry.kind === "plan" && entry.facts && { ...entry.facts, copies: undefined };
    this.compare(sim.name, entry.id, facts ? { ...entry, facts } : entry);
    const isOfRelease = sim.node.manager && !(sim.node.manager instanceof Pacemakerd);
    if (facts && !isOfRelease) this.compare(sim.name, `whole ${entry.id}`, entry);
  }

  private compare(node: string, key: string, entry: object): void {
    const text = JSON.stringify(entry);
    const known = this.facts.get(key);
    if (known === undefined) this.facts.set(key, text);
    else if (known !== text) {
      throw new Violation(`${node} recorded ${text}, but another member ${known}`);
    }
  }
}
