/**
 * Tickets are in the status, which ends with the last manager. So they are stored in the configuration while the managers stop, and moved
 * back to the status afterwards. What a running manager says about a ticket is always newer than the stored copy.
 */
import * as v from "valibot";
import { parseJson } from "../../base/json.ts";
import { isTrue } from "../../base/truth.ts";
import {
  attr,
  childrenOf,
  element,
  idOf,
  withChild,
  type XmlElement,
} from "../../base/xml/node.ts";
import { hasRecord } from "../../pacemaker/cib/adoption-mark.ts";
import { sectionOf, withSection } from "../../pacemaker/cib/document.ts";
import { pauseValue, type TicketAttributes, withPauseValue } from "./pause.ts";

const STORED = "tickets";
const ticketList = v.array(v.record(v.string(), v.string()));

export function liveTickets(root: XmlElement): readonly TicketAttributes[] {
  return childrenOf(sectionOf(root, "status") ?? element("status"), "tickets")
    .flatMap((all) => childrenOf(all, "ticket_state"))
    .map(({ attrs }) => Object.fromEntries(attrs));
}

export function withLiveTickets(
  root: XmlElement,
  tickets: readonly TicketAttributes[],
): XmlElement {
  const states = tickets.map((ticket) => element("ticket_state", ticket));
  return withSection(root, "status", (status = element("status")) =>
    withChild(status, "tickets", () => element("tickets", {}, states)),
  );
}

/** Returns the tickets that a CIB or a patchset grants or revokes, in its order. */
export function grantsIn(xml: XmlElement): readonly (readonly [id: string, isGranted: boolean])[] {
  const granted = xml.name === "ticket_state" ? attr(xml, "granted") : undefined;
  if (granted !== undefined) return [[idOf(xml), isTrue(granted)]];
  const path = attr(xml, "operation") === "delete" ? attr(xml, "path") : undefined;
  const deleted = /\/ticket_state\[@id='(.*)'\]$/.exec(path ?? "")?.[1];
  return deleted === undefined ? xml.children.flatMap(grantsIn) : [[deleted, false]];
}

export function storedTickets(root: XmlElement): readonly TicketAttributes[] {
  const value = parseJson(pauseValue(root, STORED) ?? "");
  return v.is(ticketList, value) ? value : [];
}

/** Merges single attributes: a ticket that a new manager knows only from `crm_ticket --standby` is still granted. */
function merged(
  older: readonly TicketAttributes[],
  newer: readonly TicketAttributes[],
): readonly TicketAttributes[] {
  const byId = Map.groupBy([...older, ...newer], (ticket) => ticket["id"]);
  return [...byId.values()].map((versions) => Object.assign({}, ...versions));
}

/** Returns a CIB whose configuration has the tickets of its status too; the same one if it has them already. */
export function storeTickets(root: XmlElement): XmlElement {
  const stored = storedTickets(root);
  const text = JSON.stringify(merged(stored, liveTickets(root)));
  if (text === JSON.stringify(stored) || !hasRecord(root)) return root;
  return withPauseValue(root, STORED, text);
}

/**
 * Returns a CIB whose status has the stored tickets again; the same one if there are none. The copy is deleted in the same change, so
 * that it cannot undo a later revocation.
 * @param hasEnded whether another site may have got this ticket meanwhile
 */
export function restoreTickets(
  root: XmlElement,
  hasEnded: (ticket: TicketAttributes) => boolean,
): XmlElement {
  const stored = storedTickets(root).map((ticket) =>
    hasEnded(ticket) ? { ...ticket, granted: "false" } : ticket,
  );
  if (stored.length === 0) return root;
  const restored = withLiveTickets(root, merged(stored, liveTickets(root)));
  return withPauseValue(restored, STORED, undefined);
}
