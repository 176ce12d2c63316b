/** The sequence in which resources are assigned (RULES.md "Sequence of decisions"). */

import { INFINITY } from "../../../base/score.ts";
import { mergeSort } from "../../../base/sorting.ts";
import type { NodeTable } from "../../status/node-table.ts";
import { currentNode, rootOf } from "../../status/tree.ts";
import type { Colocation, Node, Rsc } from "../model.ts";
import type { Plan } from "../plan.ts";
import { sortNodes } from "./compare-nodes.ts";
import { previewScores } from "./merge.ts";
import { noteCapacities } from "./utilization.ts";

function scoreOn(table: NodeTable, node: Node | undefined): number {
  if (node === undefined || !table.has(node.index)) return -INFINITY;
  return table.score(node.index);
}

/** Returns a table with the base score of every node. */
function baseTable(plan: Plan, like: NodeTable): NodeTable {
  const table = like.copy();
  for (const node of plan.nodesByIndex) table.set(node.index, node.baseScore);
  return table;
}

/** Puts more demanding resources first, if the placement strategy is not the default. */
function sortForPlacement(plan: Plan): void {
  const previews = new Map<Rsc, NodeTable>();
  const preview = (rsc: Rsc): NodeTable => {
    let known = previews.get(rsc);
    if (known === undefined) {
      known = previewScores(plan, rsc);
      previews.set(rsc, known);
    }
    return known;
  };
  const first = plan.resources[0];
  if (first === undefined) return;
  const nodes = sortNodes(plan, baseTable(plan, first.allowed), undefined);
  plan.resources = mergeSort(plan.resources, (a, b) => {
    if (a.priority !== b.priority) return b.priority - a.priority;
    if (nodes.length === 0) return 0;
    const left = preview(a);
    const right = preview(b);
    const own = scoreOn(right, currentNode<Node>(b)) - scoreOn(left, currentNode<Node>(a));
    if (own !== 0) return own;
    for (const node of nodes) {
      const difference = scoreOn(right, node) - scoreOn(left, node);
      if (difference !== 0) return difference;
    }
    return 0;
  });
}

/** Returns the colocations of a resource and its parts with other resources. */
function dependenciesOf(rsc: Rsc): readonly Colocation[] {
  const all = [...rsc.asDependent, ...rsc.children.flatMap(dependenciesOf)];
  return all.filter(({ primary }) => rootOf(primary) !== rootOf(rsc));
}

/** Returns a resource and all that it depends on, directly or not, with at least this score. */
function reachedFrom(rsc: Rsc, least: number): ReadonlySet<Rsc> {
  const found = new Set([rsc]);
  for (const one of found) {
    for (const c of dependenciesOf(one)) if (c.score >= least) found.add(rootOf(c.primary));
  }
  return found;
}

/** Returns whether a resource depends on one that wants to be with it, directly or not. */
function closesCycle(rsc: Rsc): boolean {
  return dependenciesOf(rsc).some(({ primary }) => reachedFrom(rootOf(primary), 1).has(rsc));
}

export function assignResources(plan: Plan): void {
  const isSorted = plan.options.placementStrategy !== "default";
  // Where a cycle is entered decides what runs, so that must not depend on what is running.
  const entries = isSorted ? plan.resources.filter(closesCycle) : [];
  if (isSorted) sortForPlacement(plan);
  noteCapacities(plan, "Original");
  if (plan.hasRemoteNodes) {
    for (const rsc of plan.resources) {
      if (rsc.remoteConnection) plan.kind(rsc).assign(plan, rsc, rsc.partialTarget, true);
    }
  }
  for (const rsc of plan.resources.filter(({ remoteConnection }) => !remoteConnection)) {
    const reached = entries.length > 0 ? reachedFrom(rsc, -INFINITY) : undefined;
    for (const next of [...entries.filter((entry) => reached?.has(entry)), rsc]) {
      plan.kind(next).assign(plan, next, undefined, true);
    }
  }
  noteCapacities(plan, "Remaining");
}
