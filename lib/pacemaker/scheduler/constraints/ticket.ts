/** Unpacks ticket constraints and, where they forbid something, applies them immediately (assign/RULES.md "Tickets"). */

import { attr } from "../../../base/xml/node.ts";
import type { TicketConstraint } from "../../cib/model.ts";
import { Role, ticketRole } from "../../status/roles.ts";
import { leavesOf } from "../../status/tree.ts";
import { fenceNode } from "../actions/fence.ts";
import { actionsOfTask } from "../actions/table.ts";
import { Task } from "../actions/task.ts";
import { banEverywhere } from "../assign/tables.ts";
import { traceAdditions } from "../causes.ts";
import { Flag, type Rsc, type TicketUse } from "../model.ts";
import type { Plan } from "../plan.ts";
import { constraintResource, expandMembers, expandName } from "./lookup.ts";

function lossPolicy(plan: Plan, text: string | undefined, role: Role): TicketUse["lossPolicy"] {
  switch (text?.toLowerCase()) {
    case "fence":
      return plan.options.fencingEnabled ? "fence" : "stop";
    case "freeze":
    case "demote":
    case "stop":
      return text.toLowerCase() as "freeze" | "demote" | "stop";
    default:
      return role === Role.promoted ? "demote" : "stop";
  }
}

function concerns(use: TicketUse, leaf: Rsc): boolean {
  return use.role === Role.unknown || use.role === leaf.role;
}

/** A frozen resource stays failed, so its launcher would be restarted in every plan. */
function spareLauncher({ launcher, failed }: Rsc): void {
  if (!failed || launcher === undefined || launcher.failed || launcher.active.length > 1) return;
  if (launcher.launched.some((one) => one.failed && (one.managed || one.remoteConnection))) return;
  for (const stop of actionsOfTask(launcher, Task.stop)) {
    stop.optional = true;
    // A start that cannot run would make it required again.
    if (launcher.active.length === 0) stop.flags |= Flag.pseudo;
  }
}

function applyLost(plan: Plan, leaf: Rsc, use: TicketUse): void {
  switch (use.lossPolicy) {
    case "stop":
      banEverywhere(plan, leaf);
      return;
    case "demote":
      if (use.role !== Role.promoted) banEverywhere(plan, leaf);
      return;
    case "fence":
      if (!concerns(use, leaf)) return;
      banEverywhere(plan, leaf);
      for (const node of leaf.active) fenceNode(plan, node, "deadman ticket was lost", false);
      return;
    case "freeze":
      if (!concerns(use, leaf)) return;
      leaf.managed = false;
      leaf.blocked = true;
      spareLauncher(leaf);
  }
}

function apply(plan: Plan, rsc: Rsc, use: TicketUse): void {
  for (const leaf of leavesOf(rsc)) {
    if (!use.granted && leaf.active.length > 0) applyLost(plan, leaf, use);
    else if (!use.granted || use.standby) {
      if (use.role !== Role.promoted || use.lossPolicy === "stop") banEverywhere(plan, leaf);
    }
  }
}

export function unpackTicket(plan: Plan, constraint: TicketConstraint): void {
  const { xml } = constraint;
  if (constraint.ticket === undefined) return;
  const state = plan.status.tickets.get(constraint.ticket);
  const use = (id: string, role: Role): void => {
    const rsc = constraintResource(plan, id);
    if (rsc === undefined) return;
    const made: TicketUse = {
      ticket: constraint.ticket!,
      role,
      lossPolicy: lossPolicy(plan, attr(xml, "loss-policy"), role),
      granted: state?.granted ?? false,
      standby: state?.standby ?? false,
    };
    rsc.ticketUses.push(made);
    if (made.granted && !made.standby) return;
    traceAdditions(
      plan,
      rsc,
      () => ({ kind: "ticket", ticket: made.ticket, standby: made.granted }),
      () => apply(plan, rsc, made),
    );
  };
  if (constraint.sets.length > 0) {
    for (const set of constraint.sets) {
      const role = ticketRole(xml, set.xml);
      for (const id of expandMembers(plan, set)) use(id, role);
    }
    return;
  }
  if (constraint.resource === undefined) return;
  for (const id of expandName(plan, constraint.resource)) use(id, ticketRole(xml));
}
