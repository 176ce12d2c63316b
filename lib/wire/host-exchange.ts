/**
 * Requests from an administrator's tool to the managers of other hosts, and their answers. They are JSON, sent in a
 * separate process group. The managers are always members of it, a tool only while it is asking.
 */

import * as v from "valibot";
import { formatOfJson, whyNewer } from "../base/formats.ts";
import { type Checked, integer, parseJson, tableOf, texts } from "../base/json.ts";
import { evidenceQuestion } from "./evidence.ts";
import { healthQuestion } from "./host-health.ts";
import { logSearchQuestion } from "./log-search.ts";
import { ringChange } from "./ring-change.ts";
import { serviceQuestion } from "./service-facts.ts";
import { standbyResult } from "./standby-facts.ts";

export const HOSTS_GROUP = "quorate:hosts";

/** The answer of a host that keeps its own value of a secret. */
export const HAS_NEWER_SECRET = "it has a newer value";

const text = v.string();

/** A span of time, from its first to its last moment. */
const timeSpan = v.object({ from: integer, to: integer });

/** By node, TLS records in base64. */
const tlsRecords = tableOf(text);

/** The steps of a change of corosync.conf or the key on all nodes (lib/features/join/CHANGES.md). */
const changeQuestion = v.variant("ask", [
  // Asks how far that host is, as JSON (ring-change.ts).
  v.object({ ask: v.literal("change") }),
  // Begins the TLS session for a new key. The answer has the host's records.
  v.object({ ask: v.literal("handshake"), records: tlsRecords }),
  // Stores the note of a change, instead of that with the id `replaces`, and the new key in `records`.
  v.object({
    ask: v.literal("stage"),
    change: ringChange,
    replaces: v.optional(text),
    records: v.optional(tlsRecords),
  }),
  // For the change with this id: replaces the file; removes the note unless that has been done; removes the note.
  v.object({ ask: v.picklist(["apply", "drop", "forget"]), change: text }),
]);

const hostQuestion = v.variant("ask", [
  ...changeQuestion.options,
  // Asks for the text of corosync.conf.
  v.object({ ask: v.literal("configuration") }),
  // Asks for the newest entries of that host's history in some spans, as lines of JSON. Times are in epoch milliseconds.
  // With `kinds`, the host may leave out the entries of other kinds.
  v.object({
    ask: v.literal("history"),
    spans: v.array(timeSpan),
    limit: integer,
    kinds: v.exactOptional(texts),
  }),
  // Installs this corosync.conf.
  v.object({ ask: v.literal("configure"), text }),
  // Lets that host start or stop the client of the quorum device, now and at each boot, as its corosync.conf says.
  v.object({ ask: v.literal("device") }),
  // Lets that host stop the cluster, and leave it for good.
  v.object({ ask: v.literal("leave") }),
  // Lets that host do a task of `crm`, in JSON (setup-task.ts).
  v.object({ ask: v.literal("setup"), task: text }),
  // Stores the value of a secret parameter, or removes it.
  v.object({
    ask: v.literal("secret"),
    resource: text,
    parameter: text,
    value: v.exactOptional(text),
    // When the value was set, in epoch milliseconds.
    setAt: v.exactOptional(integer),
    // The sender may have missed a change, so a host keeps a value that was set later.
    isResent: v.exactOptional(v.boolean()),
    // The sender may take this value back, so a host remembers the files that it replaces.
    isTentative: v.exactOptional(v.boolean()),
    // Instead of a value: takes back the one with this `setAt`. A host that does not know this member removes the value.
    takesBack: v.exactOptional(integer),
  }),
  // Asks for what crm_report collects on that host, as JSON: texts by file name. Times are in epoch seconds.
  v.object({ ask: v.literal("report"), ...timeSpan.entries, secrets: texts }),
  // Asks for the next lines that a search finds in the host's logs, as JSON (log-search.ts).
  v.object({ ask: v.literal("log-search"), ...logSearchQuestion.entries }),
  // Asks what services have written during their failures, as JSON (evidence.ts).
  v.object({ ask: v.literal("evidence"), ...evidenceQuestion.entries }),
  // Asks for facts about the host, as JSON (host-health.ts).
  v.object({ ask: v.literal("health"), ...healthQuestion.entries }),
  // Asks whether the host could run a new service, as JSON (service-facts.ts).
  v.object({ ask: v.literal("service"), ...serviceQuestion.entries }),
  // Asks what the host has of all that the configured services need, as JSON (standby-facts.ts).
  v.object({ ask: v.literal("standby") }),
  // Lets the host keep the result of that check.
  v.object({ ask: v.literal("standby-result"), result: standbyResult }),
]);

const hostAnswer = v.object({
  node: text,
  ok: v.boolean(),
  /** The requested data, or the reason why there is none. */
  text,
  /** The host's version does not understand the question. */
  isUnknown: v.exactOptional(v.boolean()),
});

export type TimeSpan = Checked<typeof timeSpan>;
export type TlsRecords = Checked<typeof tlsRecords>;
export type ChangeQuestion = Checked<typeof changeQuestion>;
export type HostQuestion = Checked<typeof hostQuestion>;
export type HostAnswer = Checked<typeof hostAnswer>;

export type HostMessage =
  /** `to`: names of nodes; if absent, the request is for all nodes except the sender's. */
  | { readonly id: string; readonly to?: readonly string[]; readonly question: HostQuestion }
  | { readonly id: string; readonly answer: HostAnswer };

/** A question of a newer version. It is answered with `refusal`, so that nobody waits for it. */
export interface UnknownQuestion {
  readonly id: string;
  readonly to?: readonly string[];
  readonly refusal: string;
}

export function encodeHostMessage(message: HostMessage): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(message));
}

/** What every version keeps, so that the others can tell whom it concerns. */
const anyAnswer = v.object({ id: text, answer: v.object({ node: text }) });
const anyQuestion = v.object({ id: text, to: v.exactOptional(texts), question: v.unknown() });
const unknownQuestion = v.object({
  ask: v.pipe(
    text,
    v.check((ask) => !hostQuestion.options.some(({ entries }) => v.is(entries.ask, ask))),
  ),
});

const UPGRADE = "Install the same version on all nodes";

/** Returns undefined for anything that is not such a message. An answer of a newer version becomes one that has failed. */
export function decodeHostMessage(data: Uint8Array): HostMessage | UnknownQuestion | undefined {
  const message = parseJson(data);
  if (v.is(anyAnswer, message)) {
    const { id, answer } = message;
    const newer = whyNewer("hostMessage", formatOfJson(message), "its answer");
    if (newer === undefined) return v.is(hostAnswer, answer) ? { ...message, answer } : undefined;
    return { id, answer: { node: answer.node, ok: false, text: `${newer}. ${UPGRADE}` } };
  }
  if (!v.is(anyQuestion, message)) return undefined;
  const { id, to, question } = message;
  const refused = (why: string): UnknownQuestion => ({
    id,
    refusal: `${why}. ${UPGRADE}`,
    ...(to !== undefined && { to }),
  });
  const newer = whyNewer("hostMessage", formatOfJson(message), "the question");
  if (newer !== undefined) return refused(newer);
  if (v.is(hostQuestion, question)) return { ...message, question };
  if (!v.is(unknownQuestion, question)) return undefined;
  return refused(
    `its version of Quorate does not know the question "${question.ask.slice(0, 40)}"`,
  );
}
