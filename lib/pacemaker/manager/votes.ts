/** Adds up the votes of nodes. */
import type { Votes } from "./api.ts";

/** A node whose votes corosync has not reported has one. */
export function votesOf(nodeIds: readonly number[], votes: Votes | undefined): number {
  const known = new Map(votes);
  return nodeIds.reduce((sum, id) => sum + (known.get(id) ?? 1), 0);
}
