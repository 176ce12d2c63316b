/**
 * Constraints that a primitive implies (RULES.md "Orders that resources imply"): its own life cycle, unfencing, utilization,
 * its launcher. Groups and clones add theirs in variant/.
 */
import { INFINITY } from "../../../base/score.ts";
import { Role } from "../../status/roles.ts";
import { leavesOf, topOf } from "../../status/tree.ts";
import { fenceOperation } from "../actions/fence.ts";
import { isUnfencingDevice } from "../actions/fence-devices.ts";
import { requestAction } from "../actions/table.ts";
import { Task } from "../actions/task.ts";
import { colocationsAsDependent } from "../assign/colocations.ts";
import { traceAdditions } from "../causes.ts";
import { type Action, Flag, type Node, type Rsc } from "../model.ts";
import { Rel } from "../ordering/relation.ts";
import type { Plan } from "../plan.ts";
import { colocate } from "./colocation.ts";
import { addOrdering, order, orderActionBefore, orderTaskBefore } from "./ordering.ts";

/** Returns the nodes for which the resource has an entry, in name order. */
function allowedNodes(plan: Plan, rsc: Rsc): Node[] {
  return plan.nodes.filter((node) => rsc.allowed.has(node.index));
}

function addUnfencingOrderings(plan: Plan, rsc: Rsc): void {
  if (!rsc.needsUnfencing || isUnfencingDevice(rsc)) return;
  for (const node of allowedNodes(plan, rsc)) {
    const unfence = fenceOperation(plan, node, "on", true, undefined, false);
    orderTaskBefore(plan, rsc, Task.stop, unfence, Rel.plain | Rel.sameNode);
    orderActionBefore(plan, unfence, rsc, Task.start, Rel.firstImpliesThenSameNode | Rel.sameNode);
  }
}

function loadStopped(plan: Plan, node: Node): Action {
  const name = `load_stopped_${node.name}`;
  const action = requestAction(plan, undefined, name, name, node, false);
  action.flags |= Flag.pseudo;
  return action;
}

/** Makes load leave a node before new load arrives. */
function addUtilizationOrderings(plan: Plan, rsc: Rsc): void {
  if (plan.options.placementStrategy === "default" || rsc.utilization.size === 0) return;
  for (const node of rsc.active) {
    orderTaskBefore(plan, rsc, Task.stop, loadStopped(plan, node), Rel.sameNodeOrTarget);
  }
  for (const node of allowedNodes(plan, rsc)) {
    const stopped = loadStopped(plan, node);
    orderActionBefore(plan, stopped, rsc, Task.start, Rel.sameNodeOrTarget);
    orderActionBefore(plan, stopped, rsc, Task.migrateTo, Rel.sameNodeOrTarget);
  }
}

/** Returns the connection that a launcher is or contains, if what it launches runs on that remote node. */
function containedConnection(launcher: Rsc): Rsc | undefined {
  if (launcher.remoteConnection) return launcher;
  const parts = launcher.launched.filter((part) => part.remoteConnection);
  return parts[0];
}

function banFromRemoteNodes(plan: Plan, rsc: Rsc): void {
  const ban = (): void => {
    for (const node of allowedNodes(plan, rsc)) {
      if (node.connection !== undefined) rsc.allowed.setScore(node.index, -INFINITY);
    }
  };
  traceAdditions(plan, rsc, () => ({ kind: "remote-node" }), ban);
}

/** Returns whether guests could take all of a resource. Larger clones have instances on both. */
function mayLeaveHosts(plan: Plan, { variant, clone }: Rsc, role: Role): boolean {
  if (clone === undefined) return variant !== "bundle" && role === Role.unknown;
  const guests = plan.nodes.filter(({ isGuest }) => isGuest);
  return clone.max <= clone.nodeMax * guests.length;
}

/**
 * Bans whatever a launcher must run with from the launcher's own guest: the launcher would have to follow it there, and would
 * take the guest along. Difference: the originals alternately start and stop such resources.
 */
function banFromOwnGuest(plan: Plan, launcher: Rsc, guest: Node, seen: Set<Rsc>): void {
  seen.add(launcher);
  for (const { primary, score, primaryRole, explicit } of colocationsAsDependent(plan, launcher)) {
    if (!explicit || score < INFINITY || seen.has(primary)) continue;
    if (!mayLeaveHosts(plan, primary, primaryRole)) continue;
    const ban = (): void => {
      for (const part of new Set([primary, ...primary.children, ...leavesOf(primary)])) {
        if (part.allowed.has(guest.index)) part.allowed.setScore(guest.index, -INFINITY);
      }
    };
    traceAdditions(plan, primary, () => ({ kind: "own-guest", launcher: launcher.id }), ban);
    banFromOwnGuest(plan, primary, guest, seen);
  }
}

function addLauncherConstraints(plan: Plan, rsc: Rsc): void {
  const { launcher } = rsc;
  if (launcher === undefined) return;
  if (rsc.remoteConnection) {
    if (!rsc.nestingAllowed) banFromRemoteNodes(plan, launcher);
    const guest = plan.nodes.find((node) => node.connection === rsc);
    if (guest !== undefined) banFromOwnGuest(plan, launcher, guest, new Set());
    // A probe may find that the launcher is running after all.
    order(plan, launcher, Task.monitor, rsc, Task.stop, Rel.plain);
  }
  const connection = containedConnection(launcher);
  if (connection !== undefined && connection !== rsc && !rsc.remoteConnection) {
    const ban = (): void => {
      for (const node of allowedNodes(plan, rsc)) {
        if (node.connection !== connection) rsc.allowed.setScore(node.index, -INFINITY);
      }
    };
    traceAdditions(plan, rsc, () => ({ kind: "launched", launcher: launcher.id }), ban);
    return;
  }
  order(plan, launcher, Task.start, rsc, Task.start, Rel.firstImpliesThen | Rel.unrunnableBlocks);
  order(plan, rsc, Task.stop, launcher, Task.stop, Rel.thenImpliesFirst);
  colocate(plan, {
    id: "#resource-with-container",
    dependent: rsc,
    primary: launcher,
    score: rsc.nestingAllowed ? 10_000 : INFINITY,
    influence: true,
  });
}

export function addPrimitiveConstraints(plan: Plan, rsc: Rsc): void {
  if (!rsc.managed) return;
  const own = (first: string, then: string, flags: number): void =>
    order(plan, rsc, first, rsc, then, flags);
  own(Task.stop, Task.start, Rel.plain | Rel.firstImpliesThen | Rel.restart);
  if (topOf(rsc).promotable || rsc.role > Role.unpromoted) {
    own(Task.demote, Task.stop, Rel.promotedImpliesFirst);
    own(Task.start, Task.promote, Rel.unrunnableBlocks);
  }
  addOrdering(
    plan,
    rsc.side(Task.lrmDelete),
    rsc.side(Task.monitor),
    Rel.sameNode | Rel.thenCancelsFirst,
  );
  addUnfencingOrderings(plan, rsc);
  addUtilizationOrderings(plan, rsc);
  addLauncherConstraints(plan, rsc);
  if (rsc.remoteConnection || rsc.fenceDevice) banFromRemoteNodes(plan, rsc);
}
