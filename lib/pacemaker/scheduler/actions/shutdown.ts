/** Fences and shuts down nodes, and orders everything else around that (RULES.md "Fencing" and "Shutdown"). */
import { canFence } from "../../status/fencing.ts";
import { isLost } from "../../status/stateless.ts";
import { isAnonymousClone, isBundled, leavesOf, topOf } from "../../status/tree.ts";
import { type Action, Flag, type Node, type Rsc } from "../model.ts";
import { Rel, relate } from "../ordering/relation.ts";
import type { Plan } from "../plan.ts";
import { fenceOperation } from "./fence.ts";
import { notifyFencedStop } from "./notify.ts";
import { actionsOfTask, newestAction, requestAction } from "./table.ts";
import { Task } from "./task.ts";

function anyManaged(plan: Plan): boolean {
  return plan.resources.some(anyManagedPart);
}

function anyManagedPart(rsc: Rsc): boolean {
  return rsc.managed || rsc.children.some(anyManagedPart);
}

export function fenceAndShutdown(plan: Plan): void {
  const mayFence = anyManaged(plan);
  const fencings: Action[] = [];
  const shutdowns: Action[] = [];
  let dcDown: Action | undefined;
  for (const node of plan.nodes) {
    if (node.isGuest) {
      if (node.remoteReset && mayFence && canFence(plan, node)) fenceGuest(plan, node);
      continue;
    }
    let down: Action | undefined;
    if (node.unclean && mayFence && canFence(plan, node)) {
      down = fenceOperation(plan, node, undefined, false, "node is unclean", false);
      orderAroundFencing(plan, node, down);
      if (!node.isDc) fencings.push(down);
    } else if (!node.isRemote && node.online && node.shutdown) {
      down = shutDown(plan, node);
      if (!node.isDc) shutdowns.push(down);
    }
    if (node.isDc && down !== undefined) dcDown = down;
  }
  orderDcLast(plan, dcDown, fencings, shutdowns);
}

/** The controller goes last, because it directs the others. */
function orderDcLast(
  plan: Plan,
  dcDown: Action | undefined,
  fencings: readonly Action[],
  shutdowns: readonly Action[],
): void {
  if (!plan.options.concurrentFencing) {
    for (let i = 1; i < fencings.length; i++) relate(fencings[i - 1]!, fencings[i]!, Rel.plain);
  }
  if (dcDown === undefined) return;
  if (dcDown.task === Task.shutdown) {
    for (const shutdown of shutdowns) relate(shutdown, dcDown, Rel.plain);
  }
  const last = plan.options.concurrentFencing ? fencings : fencings.slice(-1);
  for (const fencing of last) relate(fencing, dcDown, Rel.plain);
}

function shutDown(plan: Plan, node: Node): Action {
  const key = `${Task.shutdown}-${node.name}`;
  const action = requestAction(plan, undefined, key, Task.shutdown, node, false);
  action.setMeta("op_no_wait", "true");
  for (const stop of plan.actions) {
    const { rsc } = stop;
    if (rsc === undefined || stop.task !== Task.stop || stop.node !== node) continue;
    if (rsc.maintenance || node.maintenance) continue;
    if (!rsc.managed && !rsc.blocked) continue;
    stop.optional = false;
    relate(stop, action, Rel.plain | Rel.unrunnableBlocks);
  }
  return action;
}

/** Fences a guest, which happens through its launcher. */
function fenceGuest(plan: Plan, node: Node): void {
  const connection = node.connection;
  const launcher = connection?.launcher;
  let operation = "off";
  let stop: Action | undefined;
  if (launcher !== undefined) {
    stop = newestAction(launcher, Task.stop);
    if (newestAction(launcher, Task.start) !== undefined) operation = "reboot";
  }
  const fence = fenceOperation(plan, node, operation, false, "guest is unclean", false);
  fence.flags |= Flag.pseudo | Flag.runnable;
  const strong = Rel.firstImpliesThen | Rel.unrunnableBlocks;
  if (stop?.pseudo === true && stop.node !== undefined) {
    const host = fenceOperation(plan, stop.node, undefined, false, undefined, false);
    relate(host, fence, strong);
  } else if (stop !== undefined) {
    relate(stop, fence, strong);
  } else if (connection !== undefined) {
    const own = newestAction(connection, Task.stop);
    if (own !== undefined) relate(own, fence, Rel.plain);
  }
  orderAroundFencing(plan, node, fence);
}

function orderAroundFencing(plan: Plan, node: Node, fence: Action): void {
  for (const top of plan.resources) {
    for (const rsc of leavesOf(top)) {
      if (!rsc.managed) continue;
      // A node off the ring gives up a stateless service by itself.
      const isAway = !node.isRemote && (!node.online || isLost(node));
      if (!rsc.stateless || !isAway) orderStartsAfter(rsc, fence, node);
      if (!stopsDespiteFencing(plan, rsc, node)) implyStops(plan, rsc, node, fence);
      implyDemotes(rsc, node, fence);
    }
  }
}

/** Fencing may fail, and a member that is cut off has to give up a stateless service anyway. */
function stopsDespiteFencing({ status }: Plan, rsc: Rsc, node: Node): boolean {
  if (!rsc.stateless || !node.online || node.isRemote || node.lacksManager !== "no") return false;
  return !status.failures.some(
    (one) => one.resource.id === rsc.id && one.node.id === node.id && one.operation.task === "stop",
  );
}

function isKnownOn(rsc: Rsc, node: Node): boolean {
  if (rsc.known.has(node.index)) return true;
  const { parent } = rsc;
  return parent !== undefined && isAnonymousClone(parent) && parent.known.has(node.index);
}

function orderStartsAfter(rsc: Rsc, fence: Action, node: Node): void {
  for (let i = rsc.actions.length - 1; i >= 0; i--) {
    const action = rsc.actions[i]!;
    if (action.needs === "fencing") relate(fence, action, Rel.plain);
    else if (action.needs === "quorum" && action.task === Task.start) {
      if (rsc.allowed.has(node.index) && !isKnownOn(rsc, node)) {
        relate(fence, action, Rel.plain | Rel.unrunnableBlocks);
      }
    }
  }
}

/** Turns the stops on a fenced node into pseudo-actions. */
function implyStops(plan: Plan, rsc: Rsc, node: Node, fence: Action): void {
  const stops = actionsOfTask(rsc, Task.stop, node);
  if (stops.length === 0) return;
  const ordered = rsc.countsUnclean || node.isGuest;
  const top = topOf(rsc);
  const topStop = newestAction(top, Task.stop);
  for (const stop of stops) {
    stop.flags |= Flag.pseudo | Flag.runnable;
    if (ordered) {
      // Inside a bundle the clone's stop stands in for those of its instances; otherwise the graph would have a cycle.
      if (!isBundled(rsc)) relate(fence, stop, Rel.guestAllowed);
      if (topStop !== undefined) relate(fence, topStop, Rel.guestAllowed);
    }
    if (rsc.notify) notifyFencedStop(plan, rsc, top, fence, node);
  }
}

function implyDemotes(rsc: Rsc, node: Node, fence: Action): void {
  for (const demote of actionsOfTask(rsc, Task.demote, node)) {
    if (!(demote.node?.online === false || demote.node?.unclean === true || rsc.failed)) continue;
    demote.flags |= Flag.pseudo | Flag.runnable;
    if (isBundled(rsc)) continue;
    if (rsc.needsFencing || node.isGuest) relate(fence, demote, Rel.plain);
  }
}
