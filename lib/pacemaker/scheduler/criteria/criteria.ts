/**
 * Applies what determines node scores before assignment, in this order: shutdown locks, locations, stickiness, then for each
 * node bans after failures and for exclusive discovery (assign/RULES.md "Sequence of decisions").
 */
import { INFINITY } from "../../../base/score.ts";
import { newestFirst } from "../../status/active.ts";
import {
  failCountWithLaunched,
  hasFailures,
  isAtThreshold,
  secondsOf,
} from "../../status/failcounts.ts";
import { Discovery } from "../../status/node-table.ts";
import { toInteger } from "../../status/nodes.ts";
import { topOf, uniqueOrTop } from "../../status/tree.ts";
import { actionsOfTask, requestAction } from "../actions/table.ts";
import { Task } from "../actions/task.ts";
import { addScore, baseMode } from "../assign/tables.ts";
import { traceAdditions } from "../causes.ts";
import type { Node, Rsc } from "../model.ts";
import type { Plan } from "../plan.ts";

export function applyNodeCriteria(plan: Plan): void {
  if (plan.options.shutdownLock) for (const rsc of plan.resources) lock(plan, rsc);
  for (let i = plan.locations.length - 1; i >= 0; i--) {
    const location = plan.locations[i]!;
    const { id, rsc } = location;
    traceAdditions(
      plan,
      rsc,
      () =>
        id === plan.options.healthStrategy
          ? { kind: "health", strategy: id }
          : { kind: "location", constraint: id },
      () => plan.kind(rsc).applyLocation(plan, rsc, location),
    );
  }
  for (const rsc of plan.resources) addStickiness(plan, rsc);
  for (const node of plan.nodes) {
    const failures = hasFailures(node);
    for (const rsc of plan.resources) {
      if (failures) banAfterFailures(plan, rsc, node);
      if (!rsc.exclusiveDiscovery) continue;
      traceAdditions(
        plan,
        rsc,
        () => ({ kind: "discovery", constraint: exclusiveLocation(rsc) }),
        () => banUndiscovered(rsc, node),
      );
    }
  }
}

/** Adds a location's scores to one table and raises discovery modes. */
export function addLocationScores(
  rsc: Rsc,
  location: {
    readonly nodes: readonly { readonly node: Node; readonly score: number }[];
    readonly discovery: Discovery;
  },
  score?: number,
): void {
  const table = rsc.allowed;
  for (const entry of location.nodes) {
    const { node } = entry;
    const { index } = node;
    const given = score ?? entry.score;
    if (table.has(index)) table.add(index, given);
    else table.set(index, given, baseMode(node));
    if (table.mode(index) < location.discovery) {
      table.raiseMode(index, location.discovery);
      if (location.discovery === Discovery.exclusive) rsc.exclusiveDiscovery = true;
    }
  }
}

/** Locks a resource to its node if it only stops because that node shuts down. */
function lock(plan: Plan, rsc: Rsc): void {
  if (rsc.variant === "group") for (const member of rsc.children) lock(plan, member);
  if (rsc.variant !== "primitive" || rsc.fenceDevice) return;
  if (rsc.remoteConnection && rsc.launcher === undefined) return;
  if (rsc.lockNode !== undefined && rsc.active.length > 0) {
    clearLock(plan, rsc, rsc.lockNode);
    rsc.lockNode = undefined;
    rsc.lockTime = 0;
  } else if (rsc.lockNode === undefined && rsc.active.length === 1) {
    const node = rsc.active[0]!;
    if (!node.shutdown || node.unclean) return;
    rsc.lockNode = node;
    const time = toInteger(node.attributes.get("shutdown"));
    rsc.lockTime = time > 0 ? time : plan.now;
  }
  if (rsc.lockNode === undefined) return;
  const limit = secondsOf(plan.options.shutdownLockLimitMs);
  if (limit > 0) plan.recheckAt(rsc.lockTime + limit + 1);
  const lockedTo = rsc.lockNode;
  traceAdditions(
    plan,
    rsc,
    () => ({ kind: "shutdown-lock", lockedTo: lockedTo.name }),
    () => {
      for (const node of plan.nodes) if (node !== lockedTo) addScore(rsc, node, -INFINITY);
    },
  );
}

/** Deletes the history that holds a shutdown lock. */
export function clearLock(plan: Plan, rsc: Rsc, node: Node): void {
  const key = rsc.keyOf(Task.lrmDelete);
  requestAction(plan, rsc, key, Task.lrmDelete, node, false);
}

/** Of several copies of a stateless resource, clients use the one that was started last. A paused host brings an older one back. */
function newestCopy(plan: Plan, rsc: Rsc): Node | undefined {
  if (!rsc.stateless || rsc.multipleActive !== "stop_unexpected") return undefined;
  return newestFirst(plan.status, rsc.id, rsc.active)[0];
}

function addStickiness(plan: Plan, rsc: Rsc): void {
  if (rsc.children.length > 0) {
    for (const c of rsc.children) addStickiness(plan, c);
    return;
  }
  if (!rsc.managed || rsc.stickiness < 1) return;
  const node = rsc.active.length === 1 ? rsc.active[0] : newestCopy(plan, rsc);
  if (node === undefined) return;
  if (!plan.options.symmetric && !rsc.allowed.has(node.index)) return;
  traceAdditions(
    plan,
    rsc,
    () => ({ kind: "stickiness" }),
    () => addScore(rsc, node, rsc.stickiness),
  );
}

/** Returns whether a leaf has failed too often on a node to run there. */
export function reachedThreshold(plan: Plan, rsc: Rsc, node: Node): boolean {
  if (actionsOfTask(rsc, Task.clearFailCount, node).length > 0) return false;
  return isAtThreshold(rsc, failCountWithLaunched(plan, node, rsc));
}

function banAfterFailures(plan: Plan, rsc: Rsc, node: Node): void {
  if (rsc.children.length > 0) {
    for (const c of rsc.children) banAfterFailures(plan, c, node);
    return;
  }
  if (!reachedThreshold(plan, rsc, node)) return;
  const banned = uniqueOrTop(rsc);
  traceAdditions(
    plan,
    banned,
    () => ({
      kind: "failures",
      failCount: failCountWithLaunched(plan, node, rsc),
      threshold: rsc.migrationThreshold,
    }),
    () => addScore(banned, node, -INFINITY),
  );
}

/** Returns the constraint that limits a resource to certain nodes. */
function exclusiveLocation(rsc: Rsc): string | undefined {
  return rsc.locations.find(({ discovery }) => discovery === Discovery.exclusive)?.id;
}

function banUndiscovered(rsc: Rsc, node: Node): void {
  if (!rsc.exclusiveDiscovery && !topOf(rsc).exclusiveDiscovery) return;
  for (const c of rsc.children) banUndiscovered(c, node);
  const { allowed } = rsc;
  if (allowed.has(node.index) && allowed.mode(node.index) !== Discovery.exclusive) {
    allowed.setScore(node.index, -INFINITY);
  }
}
