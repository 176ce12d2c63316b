/** Starts, keeps and cancels recurring operations (RULES.md "Recurring operations"). */

import { attr, idOf, type XmlElement } from "../../../base/xml/node.ts";
import { AgentRc } from "../../status/history.ts";
import { intervalOf, isEnabled, operationsOf } from "../../status/operations.ts";
import { parseRole, Role, type Role as RoleValue } from "../../status/roles.ts";
import { addOrdering } from "../constraints/ordering.ts";
import type { Action, Node, Rsc } from "../model.ts";
import { Rel } from "../ordering/relation.ts";
import type { Plan } from "../plan.ts";
import { actionsOfTask, findActions, requestAction } from "./table.ts";
import { opKey, Task } from "./task.ts";

const NEVER_RECUR: ReadonlySet<string> = new Set([
  Task.start,
  Task.stop,
  Task.promote,
  Task.demote,
  Task.reload,
  Task.migrateTo,
  Task.migrateFrom,
]);

interface Recurring {
  readonly name: string;
  readonly intervalMs: number;
  readonly key: string;
  /** undefined if the operation has no role. */
  readonly role: RoleValue | undefined;
}

/** Returns the operations that recur. Two with the same name and interval are both ignored. */
function recurringOf(rsc: Rsc): Recurring[] {
  const counts = new Map<string, number>();
  const named = (op: XmlElement): string => `${attr(op, "name")} ${intervalOf(op)}`;
  for (const op of operationsOf(rsc)) counts.set(named(op), (counts.get(named(op)) ?? 0) + 1);
  const found: Recurring[] = [];
  for (const op of operationsOf(rsc)) {
    const name = attr(op, "name");
    const intervalMs = intervalOf(op);
    if (intervalMs === 0 || idOf(op) === "" || name === undefined) continue;
    if (NEVER_RECUR.has(name) || counts.get(named(op))! > 1 || !isEnabled(op)) continue;
    const text = attr(op, "role");
    const role = text === undefined ? undefined : parseRole(text);
    if (text !== undefined && role === undefined) continue;
    found.push({ name, intervalMs, key: opKey(rsc.id, name, intervalMs), role });
  }
  return found;
}

/** Turns a recurring action into its cancellation. */
export function cancelAction(
  plan: Plan,
  rsc: Rsc,
  name: string,
  intervalMs: number,
  node: Node,
): Action {
  const cancel = requestAction(plan, rsc, opKey(rsc.id, name, intervalMs), name, node, false);
  cancel.cancelledTask = name;
  cancel.task = Task.cancel;
  cancel.setMeta("operation", name);
  cancel.setMeta("interval", String(intervalMs));
  // Carried out even for an unmanaged resource.
  cancel.optional = false;
  return cancel;
}

function orderCancelBefore(plan: Plan, cancel: Action, rsc: Rsc, task: string): void {
  addOrdering(plan, cancel.side, rsc.side(task), Rel.unrunnableBlocks);
}

function cancelForRoleChange(plan: Plan, rsc: Rsc, op: Recurring, node: Node): void {
  const cancel = cancelAction(plan, rsc, op.name, op.intervalMs, node);
  const isUp = rsc.role === Role.started || rsc.role === Role.unpromoted;
  if (isUp && rsc.nextRole === Role.promoted) orderCancelBefore(plan, cancel, rsc, Task.promote);
  else if (isUp && rsc.nextRole === Role.stopped) orderCancelBefore(plan, cancel, rsc, Task.stop);
  else if (rsc.role === Role.promoted) orderCancelBefore(plan, cancel, rsc, Task.demote);
}

function matchesRole(rsc: Rsc, op: Recurring): boolean {
  if (op.role === undefined) return rsc.nextRole !== Role.promoted;
  return op.role === rsc.nextRole;
}

function isAlreadyRunning(rsc: Rsc, op: Recurring, node: Node | undefined): boolean {
  if (node === undefined) return false;
  return findActions(rsc, op.key, node).some((action) => !action.reschedule);
}

function makeForActive(
  plan: Plan,
  rsc: Rsc,
  op: Recurring,
  start: Action,
  node: Node | undefined,
): void {
  if (op.role === Role.stopped) return;
  const running = start.optional && isAlreadyRunning(rsc, op, node);
  if (!matchesRole(rsc, op)) {
    if (running && node !== undefined) cancelForRoleChange(plan, rsc, op, node);
    return;
  }
  const action = requestAction(plan, rsc, op.key, op.name, node, running);
  if (!start.runnable) action.runnable = false;
  else if (node === undefined || !node.online || node.unclean) action.runnable = false;
  if (rsc.nextRole === Role.promoted) action.meta = action.meta.expecting(AgentRc.promoted);
  if (node !== undefined && !rsc.managed) return;
  const after = (task: string, flags: number): void =>
    addOrdering(plan, rsc.side(task), action.side, flags);
  after(Task.start, Rel.firstImpliesThen | Rel.unrunnableBlocks);
  after(Task.reload, Rel.firstImpliesThen | Rel.unrunnableBlocks);
  // A promotion ends all recurring operations. Pacemaker's plan for a second one does not start them again.
  const again = plan.options.isOurCluster ? Rel.firstImpliesThen : Rel.plain;
  if (rsc.nextRole === Role.promoted) after(Task.promote, again | Rel.unrunnableBlocks);
  else if (rsc.role === Role.promoted) after(Task.demote, Rel.plain | Rel.unrunnableBlocks);
}

/** Creates monitors that check that the resource is not running where it should not be. */
function makeForInactive(plan: Plan, rsc: Rsc, op: Recurring, assigned: Node | undefined): void {
  if (op.role !== Role.stopped || !rsc.unique) return;
  for (const node of plan.nodes) {
    if (node === assigned) {
      cancelOnAssigned(plan, rsc, op, node);
      continue;
    }
    const optional = findActions(rsc, op.key, node).length > 0;
    const action = requestAction(plan, rsc, op.key, op.name, node, optional);
    action.meta = action.meta.expecting(AgentRc.notRunning);
    if (rsc.managed) orderAfterProbes(rsc, action, node, plan);
    orderAfterStops(rsc, action, node, plan);
    if (!node.online || node.unclean) action.runnable = false;
  }
}

function cancelOnAssigned(plan: Plan, rsc: Rsc, op: Recurring, node: Node): void {
  if (!isAlreadyRunning(rsc, op, node)) return;
  const cancel = cancelAction(plan, rsc, op.name, op.intervalMs, node);
  if (rsc.nextRole === Role.started || rsc.nextRole === Role.unpromoted) {
    orderCancelBefore(plan, cancel, rsc, Task.start);
  }
}

function orderAfterProbes(rsc: Rsc, action: Action, node: Node, plan: Plan): void {
  for (const probe of actionsOfTask(rsc, Task.monitor, node)) {
    addOrdering(plan, probe.side, action.side, Rel.unrunnableBlocks);
  }
}

function orderAfterStops(rsc: Rsc, action: Action, node: Node, plan: Plan): void {
  for (const stop of actionsOfTask(rsc, Task.stop, node)) {
    if (!stop.runnable) action.runnable = false;
    if (!stop.optional && !rsc.managed && !action.optional) action.optional = true;
    if (rsc.managed) {
      addOrdering(plan, stop.side, action.side, Rel.firstImpliesThen | Rel.unrunnableBlocks);
    }
  }
}

export function makeRecurring(plan: Plan, rsc: Rsc): void {
  if (rsc.blocked || rsc.maintenance) return;
  const node = rsc.assigned;
  // The plan has no action of an unmanaged resource for which a monitor could wait.
  const isDue = rsc.managed ? rsc.nextRole !== Role.stopped : rsc.pendingAction !== Task.start;
  const wanted = node !== undefined && !node.maintenance && isDue;
  const start = wanted
    ? requestAction(plan, rsc, rsc.keyOf(Task.start), Task.start, node, true)
    : undefined;
  for (const op of recurringOf(rsc)) {
    if (start !== undefined) makeForActive(plan, rsc, op, start, node);
    makeForInactive(plan, rsc, op, node);
  }
}
