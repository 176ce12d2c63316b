/**
 * Of two nodes that lose each other, the delays choose the survivor only if both ask for fencing at the same time (fencer/FENCING.md "Two
 * nodes"). So there, fencing does not wait for operations in progress: it gets a plan of its own, and all else follows in the next one.
 */
import type { GraphAction, TransitionGraph } from "../../scheduler/graph/model.ts";
import type { VotesKnown } from "../api.ts";
import type { Membership } from "../membership.ts";

export class FirstFencing {
  private readonly membership: Membership;
  /** The last membership that has had a plan. */
  private plannedIn = "";

  constructor(membership: Membership) {
    this.membership = membership;
  }

  isDue({ expectedVotes }: VotesKnown): boolean {
    const { label, ringMembers } = this.membership;
    return expectedVotes === 2 && ringMembers.length === 1 && this.plannedIn !== label;
  }

  planned(): void {
    this.plannedIn = this.membership.label;
  }

  /** Returns the part of a plan that fences the lost node. */
  choose({ attributes, synapses }: TransitionGraph): TransitionGraph {
    const fencesPeer = ({ operation, node }: GraphAction): boolean => {
      const nodeId = this.membership.nodeIdOf(node?.name ?? "");
      return (
        operation === "stonith" && nodeId !== undefined && nodeId !== this.membership.self.nodeId
      );
    };
    return {
      attributes,
      synapses: synapses.filter(
        ({ inputs, actions }) => inputs.length === 0 && actions.every(fencesPeer),
      ),
    };
  }
}
