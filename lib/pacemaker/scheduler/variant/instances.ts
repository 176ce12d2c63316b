/**
 * Assigns the instances of a clone or the containers of a bundle: sorts them, keeps them where they are if possible, and
 * places the rest (assign/RULES.md "Instances").
 */

import { INFINITY } from "../../../base/score.ts";
import { mergeSort } from "../../../base/sorting.ts";
import { NodeTable } from "../../status/node-table.ts";
import { anyPart, currentNode } from "../../status/tree.ts";
import type { Cause } from "../api.ts";
import { colocationsAsDependent, colocationsAsPrimary, influences } from "../assign/colocations.ts";
import { unassign } from "../assign/commit.ts";
import { factorOf, mergeScores } from "../assign/merge.ts";
import { routeFrom } from "../assign/routes.ts";
import { addScore, isUsable } from "../assign/tables.ts";
import { forgetChanges, traceChanges } from "../causes.ts";
import type { Node, Rsc } from "../model.ts";
import type { Plan } from "../plan.ts";

/** Returns the number at the end of an instance's or container's id. */
function numberOf(rsc: Rsc): number {
  const match = /[:-](\d+)$/.exec(rsc.id);
  return match === null ? 0 : Number(match[1]);
}

/** Returns the score that everything colocated with an instance gives the node where it is. */
function colocationScore(plan: Plan, instance: Rsc, node: Node): number {
  let table = new NodeTable(plan.nodesByIndex.length);
  table.set(node.index, node.baseScore);
  const asDependent = colocationsAsDependent(plan, instance);
  const route = routeFrom(plan, asDependent, "dependent", "primary");
  const flags = { nonNegative: false, active: false, route };
  for (const c of asDependent) {
    table = mergeScores(plan, c.primary, instance, table, c, factorOf(c), flags);
  }
  const asPrimary = colocationsAsPrimary(plan, instance);
  const kept = { ...flags, nonNegative: true, route: routeFrom(plan, asPrimary, "dependent") };
  for (const c of asPrimary) {
    if (!influences(c, instance)) continue;
    table = mergeScores(plan, c.dependent, instance, table, c, factorOf(c), kept);
  }
  return table.score(node.index);
}

/** Returns the current node if the instance is allowed there; otherwise sets `refused`. */
function allowedCurrent(instance: Rsc): {
  readonly node: Node | undefined;
  readonly refused: boolean;
} {
  const node = currentNode<Node>(instance);
  if (node === undefined) return { node, refused: false };
  const { allowed } = instance;
  if (allowed.has(node.index) && allowed.score(node.index) >= 0) return { node, refused: false };
  return { node: undefined, refused: true };
}

/** Compares two conditions: true comes first. */
function preferTrue(a: boolean, b: boolean): number {
  if (a === b) return 0;
  return a ? -1 : 1;
}

/**
 * Returns a comparator for the sequence in which instances are assigned. It is not transitive, so it only works with
 * `mergeSort`.
 */
export function instanceComparator(plan: Plan, collective: Rsc): (a: Rsc, b: Rsc) => number {
  const scores = new Map<Rsc, number>();
  const scoreOf = (instance: Rsc, node: Node): number => {
    let known = scores.get(instance);
    if (known === undefined) {
      known = colocationScore(plan, instance, node);
      scores.set(instance, known);
    }
    return known;
  };
  return (a, b) => {
    if (a.active.length > 0 && b.active.length > 0) {
      const fewer = a.active.length - b.active.length;
      if (fewer !== 0) return fewer;
    }
    const left = allowedCurrent(a);
    const right = allowedCurrent(b);
    const refused = preferTrue(!left.refused, !right.refused);
    if (refused !== 0) return refused;
    if (a.priority !== b.priority) return b.priority - a.priority;
    const x = left.node;
    const y = right.node;
    if (x === undefined || y === undefined) return preferTrue(x !== undefined, y !== undefined);
    const usable = preferTrue(isUsable(x), isUsable(y));
    if (usable !== 0) return usable;
    const table = collective.allowed;
    const known = preferTrue(table.has(x.index), table.has(y.index));
    if (known !== 0 || !table.has(x.index)) return known;
    const count = table.count(x.index) - table.count(y.index);
    if (count !== 0) return count;
    const isFailed = (rsc: Rsc): boolean => anyPart(rsc, (part) => part.failed);
    const failed = preferTrue(!isFailed(a), !isFailed(b));
    if (failed !== 0) return failed;
    const score = scoreOf(b, y) - scoreOf(a, x);
    return score !== 0 ? score : numberOf(a) - numberOf(b);
  };
}

export function sortInstances(plan: Plan, collective: Rsc, instances: readonly Rsc[]): Rsc[] {
  return mergeSort(instances, instanceComparator(plan, collective));
}

interface Limits {
  readonly max: number;
  readonly nodeMax: number;
}

/** Returns whether the clone or bundle itself may run on a node. */
function mayRun({ allowed }: Rsc, { index }: Node): boolean {
  return allowed.has(index) && allowed.score(index) >= 0;
}

/** Bans an instance from the nodes where it cannot run right now. */
function banUnavailable(plan: Plan, collective: Rsc, instance: Rsc, nodeMax: number): void {
  const ban = (): void => {
    for (const node of plan.nodesByIndex) {
      const { index } = node;
      if (!instance.allowed.has(index)) continue;
      const available =
        !instance.removed &&
        isUsable(node) &&
        mayRun(collective, node) &&
        collective.allowed.count(index) < nodeMax;
      if (available) continue;
      instance.allowed.setScore(index, -INFINITY);
      for (const c of instance.children) {
        if (c.allowed.has(index)) c.allowed.setScore(index, -INFINITY);
      }
    }
  };
  const cause = (node: Node): Cause => {
    if (!isUsable(node)) return { kind: "unusable" };
    if (!mayRun(collective, node)) return { kind: "collective", of: collective.id };
    return { kind: "instances", of: collective.id, limit: "node" };
  };
  traceChanges(plan, instance, cause, ban);
}

/** Bans an instance everywhere, because enough others have a node. */
function banSurplus(plan: Plan, collective: Rsc, instance: Rsc): void {
  const ban = (): void => {
    for (const node of plan.nodes) addScore(instance, node, -INFINITY);
  };
  const cause: Cause = { kind: "instances", of: collective.id, limit: "cluster" };
  traceChanges(plan, instance, () => cause, ban);
}

type Saved = Map<Rsc, NodeTable>;

function saveTables(rsc: Rsc, into: Saved = new Map()): Saved {
  into.set(rsc, rsc.allowed.copy());
  for (const c of rsc.children) saveTables(c, into);
  return into;
}

function restoreTables(saved: Saved): void {
  for (const [rsc, table] of saved) rsc.allowed = table.copy();
}

/** Returns the node that an instance should keep, if it is worth trying early. */
function preferredNode(collective: Rsc, instance: Rsc, optimal: number): Node | undefined {
  if (instance.active.length === 0 || instance.failed) return undefined;
  const node = currentNode<Node>(instance);
  if (node === undefined || !isUsable(node)) return undefined;
  return collective.allowed.count(node.index) < optimal ? node : undefined;
}

/** Tries to keep an instance where it is, while better nodes are reserved for others. */
function tryToKeep(
  plan: Plan,
  collective: Rsc,
  instance: Rsc,
  node: Node,
  nodeMax: number,
  available: number,
): boolean {
  const { allowed } = instance;
  if (!allowed.has(node.index) || allowed.score(node.index) < 0 || !isUsable(node)) return false;
  const saved = saveTables(instance);
  const recorded = plan.contributions.length;
  const table = collective.allowed;
  collective.allowed = table.copy();
  let kept = false;
  for (let reserved = 0; reserved < available; reserved++) {
    banUnavailable(plan, collective, instance, nodeMax);
    const chosen = plan.kind(instance).assign(plan, instance, node, false);
    if (chosen !== undefined) collective.allowed.addCount(chosen.index, 1);
    if (chosen === node) {
      kept = true;
      break;
    }
    restoreTables(saved);
    forgetChanges(plan, instance, recorded);
    if (chosen === undefined) {
      instance.unassigned = true;
      break;
    }
    unassign(instance);
  }
  collective.allowed = table;
  if (kept) table.addCount(node.index, 1);
  return kept;
}

/** Assigns sorted instances within the limits. */
export function assignInstances(
  plan: Plan,
  collective: Rsc,
  instances: readonly Rsc[],
  { max, nodeMax }: Limits,
): void {
  const table = collective.allowed;
  table.clearCounts();
  const usable = plan.nodesByIndex.filter((n) => table.has(n.index) && isUsable(n)).length;
  const optimal = usable > 0 ? Math.max(1, Math.floor(max / usable)) : 1;
  let assigned = 0;
  for (const instance of instances) {
    if (assigned >= max) break;
    if (!instance.unassigned) continue;
    const node = preferredNode(collective, instance, optimal);
    if (node === undefined) continue;
    if (tryToKeep(plan, collective, instance, node, nodeMax, max - assigned)) assigned++;
  }
  for (const instance of instances) {
    if (!instance.unassigned) continue;
    if (assigned >= max) {
      banSurplus(plan, collective, instance);
      continue;
    }
    banUnavailable(plan, collective, instance, nodeMax);
    const chosen = plan.kind(instance).assign(plan, instance, undefined, true);
    if (chosen === undefined) continue;
    collective.allowed.addCount(chosen.index, 1);
    assigned++;
  }
}
