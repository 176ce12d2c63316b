/** Resources that a ticket holds where they are, for the status. */
import type { ClusterStatus, ResourceState } from "../../status/state.ts";
import { leavesOf } from "../../status/tree.ts";
import { openPlan } from "../open-plan.ts";
import { variants } from "../variant/variants.ts";
import { unpackTicket } from "./ticket.ts";

/** Returns the primitives that have lost a ticket with `loss-policy=freeze`. */
export function frozenResources(status: ClusterStatus): ReadonlySet<ResourceState> {
  const tickets = status.cib.constraints.filter((constraint) => constraint.kind === "ticket");
  if (tickets.length === 0) return new Set();
  const plan = openPlan(status, {}, variants);
  for (const constraint of tickets) unpackTicket(plan, constraint);
  const leaves = status.resources.flatMap((resource) => leavesOf(resource));
  return new Set(leaves.filter((leaf) => !leaf.blocked && plan.copyOf(leaf)?.blocked === true));
}
