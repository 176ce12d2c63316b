/** Unfencing: devices must be switched on for a node before resources that need them start (RULES.md "Unfencing"). */

import type { Action, Node, Rsc } from "../model.ts";
import { Rel, relate } from "../ordering/relation.ts";
import type { Plan } from "../plan.ts";
import { fenceOperation } from "./fence.ts";
import { isUnfencingDevice } from "./fence-devices.ts";
import { actionsOfTask } from "./table.ts";
import { Task } from "./task.ts";

export function isUnfenced(node: Node): boolean {
  const value = node.attributes.get("#node-unfenced");
  return value !== undefined && value !== "0";
}

function canUnfence(node: Node): boolean {
  return node.online && !node.unclean && !node.shutdown;
}

/** Requires unfencing after a change: of the given node if possible, otherwise of all nodes where the device may run. */
export function triggerUnfencing(
  plan: Plan,
  rsc: Rsc | undefined,
  node: Node | undefined,
  reason: string,
  dependency: Action | undefined,
): void {
  if (!plan.unfencingInUse) return;
  if (rsc !== undefined && !isUnfencingDevice(rsc)) return;
  if (node !== undefined && canUnfence(node)) {
    const unfence = fenceOperation(plan, node, "on", false, reason, false);
    if (dependency !== undefined) relate(unfence, dependency, Rel.plain);
    return;
  }
  if (rsc === undefined) return;
  for (const each of plan.nodes) {
    if (rsc.allowed.has(each.index) && canUnfence(each)) {
      triggerUnfencing(plan, rsc, each, reason, dependency);
    }
  }
}

/** Leaves out the unfencing of remote nodes that cannot come up: every plan would repeat it. */
export function dropVainUnfencing(plan: Plan): void {
  if (!plan.unfencingInUse) return;
  for (const node of plan.nodes) {
    const { connection } = node;
    if (connection === undefined || connection.active.length > 0) continue;
    if (actionsOfTask(connection, Task.start).some(({ runnable }) => runnable)) continue;
    const key = `stonith-${node.name}-on`.toLowerCase();
    if (plan.actionsByKey.has(key))
      fenceOperation(plan, node, "on", true, undefined, false).optional = true;
  }
}

/** Orders an action after the unfencing of its node. */
export function orderAfterUnfencing(
  plan: Plan,
  rsc: Rsc,
  node: Node,
  action: Action,
  flags: number,
): void {
  const applies = rsc.needsUnfencing || (rsc.fenceDevice && plan.unfencingInUse);
  if (!applies) return;
  const unfence = fenceOperation(plan, node, "on", true, undefined, false);
  relate(unfence, action, flags);
  if (!isUnfenced(node)) {
    const reason = `required by ${rsc.id} ${action.task}`;
    triggerUnfencing(plan, undefined, node, reason, undefined);
  }
}
