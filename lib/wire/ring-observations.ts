/**
 * What corosync has seen of other hosts, as its statistics map has it. Only diagnoses read this: a forged datagram can change a
 * sentence, but no decision.
 */
import * as v from "valibot";
import { type Checked, parseJson } from "../base/json.ts";

/** These keys are only listed for a client that asks for them by this prefix, since programs that read the whole map expect corosync's keys. */
export const isObservation = (key: string): boolean => key.startsWith("stats.quorate");

/** Names below `stats.`. This one has the time for which corosync has listened, and the original lacks it. */
export const LISTENED_KEY = "quorate.listened_ms";
/** Followed by an address. */
export const SENDER_PREFIX = "quorate.sender.";
/** Followed by an address; the value is the time since the kernel has last refused to send there. */
export const FORBIDDEN_PREFIX = "quorate.forbidden.";
export const OUTAGES_KEY = "quorate.link_outages";
export const BAD_LINKS_KEY = "quorate.bad_links";
/** Why corosync cannot write its log file; there is no such key while it can. */
export const LOG_TROUBLE_KEY = "quorate.log_trouble";

/** Tries whether a port is closed. No packet of a ring is as short, so corosync ignores it. */
export const KNOCK = "\n";

export interface KnockTarget {
  readonly address: string;
  readonly port: number;
  /** This host's address. */
  readonly source?: string | undefined;
}

/** Stands for the error of a knock that the kernel has no route for, or one that forbids the way. */
export const NO_ROUTE = "no-route";

/** The kernel's entry for an address on one of this host's own networks. */
export interface NeighbourEntry {
  /** The time since the host has last answered ARP. Nobody asks for an entry that an administrator has fixed. */
  readonly answer: number | "none" | "fixed";
  readonly hardwareAddress?: string | undefined;
}

export interface KnockResult {
  /** The name of the error; undefined for silence. */
  readonly error?: string | undefined;
  /** Undefined if the host is behind a router. */
  readonly neighbour?: NeighbourEntry | undefined;
}

const sender = v.object({
  /** The last datagram: it did not open, belonged to another transport, or looked for nodes. */
  kind: v.picklist(["sealed", "other-transport", "call"]),
  /** The id that a call has claimed. */
  nodeId: v.exactOptional(v.number()),
  /** The port from which a call of knet has come. */
  port: v.exactOptional(v.number()),
  count: v.number(),
  agoMs: v.number(),
  /** The time since it has last answered a ping. */
  answeredAgoMs: v.exactOptional(v.number()),
});

/** A time in which a link was down, although the other corosync went on running. */
export const linkOutage = v.object({
  nodeId: v.number(),
  link: v.number(),
  /** The time since its beginning. */
  agoMs: v.number(),
  ms: v.number(),
});

/** A node that answered, but was left out of the ring because of its link: how often in a row, and when last. */
export const badLinkRecord = v.object({ nodeId: v.number(), count: v.number(), agoMs: v.number() });

export type BadLinkRecord = Checked<typeof badLinkRecord>;
export type Sender = Checked<typeof sender>;
export type LinkOutage = Checked<typeof linkOutage>;

export function parseSender(text: string | undefined): Sender | undefined {
  const parsed = parseJson(text ?? "");
  return v.is(sender, parsed) ? parsed : undefined;
}

export function parseOutages(text: string | undefined): readonly LinkOutage[] {
  const parsed = parseJson(text ?? "");
  return v.is(v.array(linkOutage), parsed) ? parsed : [];
}

export function parseBadLinks(text: string | undefined): readonly BadLinkRecord[] {
  const parsed = parseJson(text ?? "");
  return v.is(v.array(badLinkRecord), parsed) ? parsed : [];
}
