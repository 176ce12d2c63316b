/** Collects what applies to the cluster as a whole: its maintenance, and its tickets. */

import { commandText } from "../../../base/suggested-command.ts";
import { attr } from "../../../base/xml/node.ts";
import type { ClusterStatus } from "../../../pacemaker/status/state.ts";
import { namedBy } from "./resource.ts";
import type { ClusterDetails, TicketDetails } from "./schemas.ts";

/** booth writes these with each ticket that it manages. */
const BOOTH_ATTRIBUTES = ["booth-cfg-name", "owner", "term"];

function ticketCommands(ticket: Omit<TicketDetails, "commands">): readonly string[] {
  const { id, isGranted, isStandby, isManaged } = ticket;
  const pause = isStandby ? ["activate"] : isGranted ? ["standby"] : [];
  // Behind booth's back, two sites could have the ticket.
  const owner = isManaged ? [] : [isGranted ? "revoke" : "grant"];
  return [...pause, ...owner].map((verb) =>
    commandText({ words: ["crm", "site", "ticket", verb, id] }),
  );
}

function ticketOf({ tickets, cib }: ClusterStatus, id: string): TicketDetails {
  const state = tickets.get(id);
  const constraints = cib.constraints.filter((one) => one.kind === "ticket" && one.ticket === id);
  const ticket = {
    id,
    isGranted: state?.granted === true,
    isStandby: state?.standby === true,
    ...(state?.lastGranted === undefined ? {} : { lastGranted: state.lastGranted * 1000 }),
    isManaged: BOOTH_ATTRIBUTES.some((name) => state?.attributes.has(name)),
    dependents: constraints.flatMap((constraint) => {
      const lossPolicy = attr(constraint.xml, "loss-policy") ?? "stop";
      return namedBy(constraint).map((name) => ({ id: name, lossPolicy }));
    }),
  };
  return { ...ticket, commands: ticketCommands(ticket) };
}

export function clusterDetailsOf(status: ClusterStatus): ClusterDetails {
  const { cib, options, tickets } = status;
  // A ticket that only constraints name has never been granted.
  const named = cib.constraints.flatMap((one) => (one.kind === "ticket" && one.ticket) || []);
  const ids = [...new Set([...tickets.keys(), ...named])].sort();
  return {
    isMaintenance: options.maintenanceMode,
    commands: [`crm maintenance ${options.maintenanceMode ? "off" : "on"}`],
    tickets: ids.map((id) => ticketOf(status, id)),
  };
}
