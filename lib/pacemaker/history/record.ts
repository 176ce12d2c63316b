/**
 * One entry of the cluster's history. Every manager records what the ring delivers, so all members that were present have the same
 * entries, with the same ids. Only entries about a single node, such as the start of its manager, differ.
 *
 * On disk, an entry is a line of JSON (HISTORY.md). Times are epoch milliseconds by the cluster's clock.
 */

import * as v from "valibot";
import { formatOfJson, whyNewer } from "../../base/formats.ts";
import { type Checked, parseJson, texts } from "../../base/json.ts";
import { typedClient } from "../cib/client-name.ts";
import { planFacts } from "./plan-facts.ts";

const [text, number, flag] = [v.string(), v.number(), v.boolean()];
const maybeText = v.exactOptional(text);

const entry = <const Kind extends string, const Members extends v.ObjectEntries>(
  kind: Kind,
  members: Members,
) =>
  v.object({
    kind: v.literal(kind),
    /** The same on all members that recorded the event. Sorts entries of the same millisecond. */
    id: text,
    at: number,
    ...members,
  });

/** A change of the configuration. The first entry of each file has the whole text, the others a difference, and some of them both. */
const configuration = entry("configuration", {
  /** admin_epoch.epoch, for example "0.47". */
  version: text,
  /** Who changed it, with which program, from which node. */
  user: text,
  client: text,
  node: text,
  /** Set if this node did not see the change, but took the configuration over: from another node, or from its own disk. */
  takenFrom: maybeText,
  /** The configuration without status, as XML. */
  whole: maybeText,
  /** A patchset from the previous version that was recorded, as XML. */
  patch: maybeText,
});

/** The controller has made a plan with something to do. */
const plan = entry("plan", {
  /** Name of the controller. Numbers of transitions are counted by each controller. */
  node: text,
  number,
  /** What made the plan necessary. */
  cause: text,
  /** As crm_simulate words them: "Start      web    ( server7 )". */
  steps: texts,
  facts: v.exactOptional(planFacts),
  /** File on the controller with the input of the scheduler, for example "pe-input-12.bz2". */
  input: maybeText,
});

/** A plan was carried out, or was given up because something happened. */
const planEnd = entry("plan-end", {
  node: text,
  number,
  isComplete: flag,
  /** Why it was given up. */
  reason: maybeText,
  durationMs: number,
});

/** The result of an operation. Recurring monitors are recorded only if their result is unexpected. */
const operation = entry("operation", {
  node: text,
  resource: text,
  operation: text,
  intervalMs: number,
  rc: number,
  expectedRc: number,
  /** OpStatus: 0 done, 2 timeout, … */
  status: number,
  /** The agent's own words: its exit reason and the cause. */
  reason: maybeText,
  exitReason: maybeText,
  execMs: v.exactOptional(number),
});

/** An error or a timeout of a recurring monitor that was forgiven. The miss that reaches the threshold is a failed operation instead. */
const miss = entry("miss", {
  node: text,
  resource: text,
  intervalMs: number,
  rc: number,
  status: number,
  /** How many there were in a row, with this one. */
  count: number,
  threshold: number,
  /** The agent's own words; "" if it has none. */
  reason: text,
  exitReason: maybeText,
});

/** The members have changed. `lost` nodes disappeared, `left` nodes said goodbye. */
const members = entry("members", {
  members: texts,
  joined: texts,
  left: texts,
  lost: texts,
  controller: text,
  /** How much earlier nodes may have been lost, if the round has taken long. Each member measures that itself. */
  lateMs: v.exactOptional(number),
});

const quorum = entry("quorum", { isQuorate: flag });

/** A node has lost the vote of the quorum device, or has it again. */
const quorumDevice = entry("quorum-device", { node: text, hasVote: flag });

/** A ticket has become "granted", "revoked" or "standby". Renewals are not recorded. */
const ticket = entry("ticket", { ticket: text, state: text, user: text, client: text, node: text });

/** Somebody has cleared the failures of a resource on a node, or with "" those of all resources. */
const cleanup = entry("cleanup", { node: text, resource: text });

/** The end of a fencing operation. */
const fencing = entry("fencing", {
  target: text,
  action: text,
  isDone: flag,
  /** Who carried it out, and who asked for it. */
  delegate: text,
  client: text,
  reason: maybeText,
});

/** Something about a single node: its manager has started or ended, or it cannot write to its disk. */
const node = entry("node", {
  node: text,
  /** A newer version can have other words. */
  event: text as v.GenericSchema<"started" | "stopped" | "disk-trouble" | "disk-repaired">,
  reason: maybeText,
});

const entries = [
  configuration,
  plan,
  planEnd,
  operation,
  members,
  quorum,
  fencing,
  node,
  miss,
  ticket,
  quorumDevice,
  cleanup,
];

export type HistoryEntry = Checked<(typeof entries)[number]>;
export type ConfigurationEntry = Checked<typeof configuration>;
export type PlanEntry = Checked<typeof plan>;
export type PlanEndEntry = Checked<typeof planEnd>;
export type OperationEntry = Checked<typeof operation>;
export type MissEntry = Checked<typeof miss>;
export type Miss = Omit<MissEntry, "kind" | "id" | "at">;
export type MembersEntry = Checked<typeof members>;
export type QuorumEntry = Checked<typeof quorum>;
export type FencingEntry = Checked<typeof fencing>;
export type TicketEntry = Checked<typeof ticket>;
export type CleanupEntry = Checked<typeof cleanup>;
export type NodeEntry = Checked<typeof node>;

/** How many entries the manager gives to users who cannot read its files. */
export const MOST_SERVED_ENTRIES = 10_000;

/** All kinds of entries. */
export const ENTRY_KINDS = entries.map((one) => one.entries.kind.literal);

/** A variant would try one kind after the other, which takes most of the time of a long search. */
const byKind = new Map<unknown, (typeof entries)[number]>(
  entries.map((one) => [one.entries.kind.literal, one]),
);

/** Reads one line. Returns undefined if it is damaged, or was written by a newer version in a format or with kinds that we do not know. */
export function parseEntry(line: string): HistoryEntry | undefined {
  const value = parseJson(line);
  if (whyNewer("history", formatOfJson(value), "an entry") !== undefined) return undefined;
  const schema = byKind.get((value as { readonly kind?: unknown } | null | undefined)?.kind);
  if (schema === undefined || !v.is(schema, value)) return undefined;
  // Members of all releases record the name that the CIB has. Scripts know it as 0.6.0 has written it.
  return "client" in value && value.client !== undefined
    ? { ...value, client: typedClient(value.client) }
    : value;
}

/** How often an action was tried, and how often it failed. */
export interface ActionTries {
  readonly tried: number;
  readonly failed: number;
}
