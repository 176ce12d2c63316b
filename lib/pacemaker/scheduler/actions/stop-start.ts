/** The individual actions that change the role of a primitive. */
import { Role } from "../../status/roles.ts";
import { Flag, type Node, type Rsc } from "../model.ts";
import { Rel, relate } from "../ordering/relation.ts";
import type { Plan } from "../plan.ts";
import { fenceOperation } from "./fence.ts";
import { actionsOfTask, requestAction } from "./table.ts";
import { Task } from "./task.ts";
import { orderAfterUnfencing } from "./unfencing.ts";

/** Returns whether the node is where a multiply active resource belongs, so that it is not stopped there. */
function isExpectedNode(rsc: Rsc, node: Node | undefined): boolean {
  return (
    node !== undefined &&
    node === rsc.assigned &&
    rsc.restarting &&
    rsc.stopUnexpected &&
    rsc.nextRole > Role.stopped
  );
}

export function makeStop(plan: Plan, rsc: Rsc, optional: boolean): void {
  for (const node of rsc.active) {
    if (isExpectedNode(rsc, node)) continue;
    let asOptional = optional;
    if (rsc.partialTarget !== undefined) {
      if (node === rsc.partialTarget && node === rsc.assigned) continue;
      asOptional = false;
    }
    const stop = requestAction(plan, rsc, rsc.keyOf(Task.stop), Task.stop, node, asOptional);
    if (rsc.assigned === undefined) stop.reason = "node availability";
    else if (rsc.restarting && rsc.stopUnexpected) stop.explain("being multiply active");
    if (!rsc.managed) stop.runnable = false;
    if (rsc.needsUnfencing) {
      const unfence = fenceOperation(plan, node, "on", true, undefined, false);
      relate(stop, unfence, Rel.thenImpliesFirst);
      if (!unfence.optional && rsc.managed) stop.optional = false;
    }
  }
}

export function makeStart(plan: Plan, rsc: Rsc, node: Node | undefined, optional: boolean): void {
  if (node === undefined) return;
  const start = requestAction(plan, rsc, rsc.keyOf(Task.start), Task.start, node, true);
  orderAfterUnfencing(plan, rsc, node, start, Rel.firstImpliesThen);
  // An unmanaged resource never starts, so what is ordered after it would restart in every plan.
  if (start.runnable && !optional && rsc.managed) start.optional = false;
  if (isExpectedNode(rsc, node)) start.flags |= Flag.pseudo;
}

export function makePromote(plan: Plan, rsc: Rsc, node: Node | undefined, optional: boolean): void {
  if (node === undefined) return;
  const starts = actionsOfTask(rsc, Task.start, node);
  if (starts.some((start) => !start.runnable)) {
    for (const promote of actionsOfTask(rsc, Task.promote, node)) promote.runnable = false;
    return;
  }
  const promote = requestAction(plan, rsc, rsc.keyOf(Task.promote), Task.promote, node, optional);
  if (isExpectedNode(rsc, node)) promote.flags |= Flag.pseudo;
}

export function makeDemote(plan: Plan, rsc: Rsc, optional: boolean): void {
  for (const node of rsc.active) {
    if (isExpectedNode(rsc, node)) continue;
    requestAction(plan, rsc, rsc.keyOf(Task.demote), Task.demote, node, optional);
  }
}
