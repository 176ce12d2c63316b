/** Creates a plan and turns what reading the status implied into actions, in the order found. */
import type { ClusterStatus, Intent } from "../status/state.ts";
import { clearFailCount } from "./actions/cleanup.ts";
import { fenceNode, fenceOperation } from "./actions/fence.ts";
import { actionsOfTask, requestAction } from "./actions/table.ts";
import { Task } from "./actions/task.ts";
import type { ScheduleOptions } from "./api.ts";
import { addOrdering } from "./constraints/ordering.ts";
import { clearLock } from "./criteria/criteria.ts";
import type { Rsc } from "./model.ts";
import { Rel, relate } from "./ordering/relation.ts";
import { Plan, type Variants } from "./plan.ts";

function applyIntent(plan: Plan, intent: Intent): void {
  const node = plan.nodeCopy(intent.node);
  if (intent.kind === "fence") {
    fenceOperation(plan, node, undefined, true, intent.reason, intent.priorityDelay);
    return;
  }
  const rsc = plan.copyOf(intent.resource);
  if (rsc === undefined) return;
  switch (intent.kind) {
    case "recurring":
      requestAction(plan, rsc, intent.key, intent.task, node, true);
      return;
    case "stop":
      requestAction(plan, rsc, rsc.keyOf(Task.stop), Task.stop, node, false);
      return;
    case "demote":
      requestAction(plan, rsc, rsc.keyOf(Task.demote), Task.demote, node, false);
      return;
    case "stop-optional":
      for (const stop of actionsOfTask(rsc, Task.stop, node)) stop.optional = true;
      return;
    case "lock-expired":
      clearLock(plan, rsc, node);
      return;
    case "clear-failcount":
      clearAfterFencing(plan, rsc, intent);
  }
}

function clearAfterFencing(
  plan: Plan,
  rsc: Rsc,
  intent: Extract<Intent, { kind: "clear-failcount" }>,
): void {
  const clear = clearFailCount(plan, rsc, plan.nodeCopy(intent.node), intent.reason);
  if (!intent.afterFencing) return;
  const remote = plan.nodes.find((node) => node.name === rsc.id);
  if (remote === undefined) return;
  // Until the connection is stopped, only its failure keeps the node offline.
  if (remote.remoteFenced && rsc.failed)
    addOrdering(plan, rsc.side(Task.stop), clear.side, Rel.plain);
  const fence = fenceOperation(plan, remote, undefined, true, undefined, false);
  relate(fence, clear, Rel.firstImpliesThen);
}

export function openPlan(
  status: ClusterStatus,
  settings: ScheduleOptions,
  variants: Variants,
): Plan {
  const plan = new Plan(status, settings, variants);
  plan.fence = (node, reason) => fenceNode(plan, node, reason, false);
  for (const intent of status.intents) applyIntent(plan, intent);
  return plan;
}
