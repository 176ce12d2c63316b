/** Keeps further services off nodes that nothing can fence (assign/RULES.md "Unguarded nodes"). */
import { INFINITY } from "../../../base/score.ts";
import { failCountWithLaunched } from "../../status/failcounts.ts";
import { leavesOf } from "../../status/tree.ts";
import { colocationsAsDependent } from "../assign/colocations.ts";
import { activeNodes } from "../assign/tables.ts";
import { traceChanges } from "../causes.ts";
import type { Node, Rsc } from "../model.ts";
import type { Plan } from "../plan.ts";

/** A service also has its place on a node while it is recovered there, or a part of it is down. */
function isAtHome(plan: Plan, rsc: Rsc, node: Node): boolean {
  const service = rsc.parent?.variant === "group" ? rsc.parent : rsc;
  const active = activeNodes(service);
  if (active.length > 0) return active.includes(node);
  return leavesOf(service).some((leaf) => failCountWithLaunched(plan, node, leaf) > 0);
}

/** Returns whether a resource wants to be with one that runs on the node, directly or not. */
function follows(plan: Plan, rsc: Rsc, node: Node, seen = new Set<Rsc>()): boolean {
  if (seen.has(rsc)) return false;
  seen.add(rsc);
  return colocationsAsDependent(plan, rsc).some(
    ({ score, primary }) =>
      score > 0 && (activeNodes(primary).includes(node) || follows(plan, primary, node, seen)),
  );
}

/** Bans a primitive from these nodes, if it needs fencing and is not at home there. */
export function banFromUnguarded(plan: Plan, rsc: Rsc, nodes: readonly Node[]): void {
  if (!rsc.needsFencing) return;
  for (const node of nodes) {
    if (!rsc.allowed.has(node.index) || isAtHome(plan, rsc, node)) continue;
    const ban = (): void => rsc.allowed.setScore(node.index, -INFINITY);
    traceChanges(plan, rsc, () => ({ kind: "unguarded" }), ban);
  }
}

/**
 * Applies the bans before assignment, so that primaries make way for their dependents. Those that
 * would pull a running primary away are left until their resource is assigned.
 */
export function applyUnguarded(plan: Plan): void {
  for (const node of plan.unguarded) {
    for (const leaf of plan.resources.flatMap((top) => leavesOf(top))) {
      if (!follows(plan, leaf, node)) banFromUnguarded(plan, leaf, [node]);
    }
  }
}
