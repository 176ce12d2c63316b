/** Tickets in a rehearsal. What grants them is outside the cluster, and goes on doing so whatever fails there. */
import { childrenOf, element, idOf } from "../../base/xml/node.ts";
import { sectionOf } from "../../pacemaker/cib/document.ts";
import type { ClusterStatus } from "../../pacemaker/status/state.ts";
import { hasState } from "./baseline.ts";
import type { Hosts } from "./hosts.ts";

/** Returns the tickets that the site holds. Without a status, it is the active site for all. */
export function grantedTickets(status: ClusterStatus): readonly string[] {
  const needed = status.cib.constraints.flatMap((one) =>
    one.kind === "ticket" ? (one.ticket ?? []) : [],
  );
  return [...new Set(needed)].filter((id) => {
    const state = status.tickets.get(id);
    return state === undefined ? !hasState(status) : state.granted && !state.standby;
  });
}

/** Grants the tickets if the cluster does not know them, as after its start. */
export function keepTickets(hosts: Hosts, tickets: readonly string[]): void {
  const { controller, world } = hosts;
  const view = controller && world.view(controller);
  if (view === undefined) return;
  const status = sectionOf(view.doc.root, "status") ?? view.doc.root;
  const known = childrenOf(status, "tickets").flatMap(({ children }) => children.map(idOf));
  if (tickets.every((id) => known.includes(id))) return;
  const states = tickets.map((id) => element("ticket_state", { id, granted: "true" }));
  const data = element("cib_calldata", {}, [
    element("status", {}, [element("tickets", {}, states)]),
  ]);
  const call = { t: "cib", cib_op: "cib_modify", cib_section: "status", cib_callid: "1" };
  hosts.request("cib_rw", element("cib_command", call, [data]));
}
