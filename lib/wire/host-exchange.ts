/**
 * Requests from an administrator's tool to the managers of other hosts, and their answers. They are JSON, sent in a
 * separate process group. The managers are always members of it, a tool only while it is asking.
 */

import { whyNewer } from "../base/formats.ts";
import { type HealthQuestion, isHealthQuestion } from "./host-health.ts";
import { isRingChange, type RingChange } from "./ring-change.ts";

export const HOSTS_GROUP = "quorate:hosts";

/** A span of time, from its first to its last moment. */
export interface TimeSpan {
  readonly from: number;
  readonly to: number;
}

/** By the path of a log file, where the part that is not known yet begins. */
export type LogPositions = Readonly<Record<string, number>>;

/** By node, TLS records in base64. */
export type TlsRecords = Readonly<Record<string, string>>;

/** The steps of a change of corosync.conf or the key on all nodes (lib/join/CHANGES.md). */
export type ChangeQuestion =
  /** Asks how far that host is, as JSON (ring-change.ts). */
  | { readonly ask: "change" }
  /** Begins the TLS session for a new key. The answer has the host's records. */
  | { readonly ask: "handshake"; readonly records: TlsRecords }
  /** Stores the note of a change, instead of that with the id `replaces`, and the new key in `records`. */
  | {
      readonly ask: "stage";
      readonly change: RingChange;
      readonly replaces?: string | undefined;
      readonly records?: TlsRecords | undefined;
    }
  /** For the change with this id: replaces the file; removes the note unless that has been done; removes the note. */
  | { readonly ask: "apply" | "drop" | "forget"; readonly change: string };

export type HostQuestion =
  | ChangeQuestion
  /** Asks for the text of corosync.conf. */
  | { readonly ask: "configuration" }
  /** Asks for the newest entries of that host's history in some spans, as lines of JSON. Times are in epoch milliseconds. */
  | { readonly ask: "history"; readonly spans: readonly TimeSpan[]; readonly limit: number }
  /** Installs this corosync.conf. */
  | { readonly ask: "configure"; readonly text: string }
  /** Lets that host start or stop the client of the quorum device, now and at each boot, as its corosync.conf says. */
  | { readonly ask: "device" }
  /** Lets that host stop the cluster, and leave it for good. */
  | { readonly ask: "leave" }
  /** Lets that host do a task of `crm`, in JSON (setup-task.ts). */
  | { readonly ask: "setup"; readonly task: string }
  /** Stores the value of a secret parameter, or removes it. */
  | {
      readonly ask: "secret";
      readonly resource: string;
      readonly parameter: string;
      readonly value?: string;
    }
  /** Asks for what crm_report collects on that host, as JSON: texts by file name. Times are in epoch seconds. */
  | {
      readonly ask: "report";
      readonly from: number;
      readonly to: number;
      readonly secrets: readonly string[];
    }
  /** Asks for what was added to the host's logs, as JSON (host-log.ts): by node and file, where the last answer ended. */
  | { readonly ask: "log"; readonly after: Readonly<Record<string, LogPositions>> }
  /** Asks for facts about the host, as JSON (host-health.ts). */
  | ({ readonly ask: "health" } & HealthQuestion);

export interface HostAnswer {
  readonly node: string;
  readonly ok: boolean;
  /** The requested data, or the reason why there is none. */
  readonly text: string;
  /** The host answers each ChangeQuestion, which 0.1.0 does not. */
  readonly knowsChanges?: boolean;
  /** The host's version does not understand the question. */
  readonly isUnknown?: boolean;
}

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

type Fields = Readonly<Record<string, unknown>>;
const fieldsOf = (value: unknown): Fields =>
  typeof value === "object" && value !== null ? (value as Fields) : {};
const isText = (value: unknown): value is string => typeof value === "string";
const areTexts = (value: unknown): value is readonly string[] =>
  Array.isArray(value) && value.every(isText);

const areRecords = (value: unknown): boolean =>
  value === fieldsOf(value) && Object.values(fieldsOf(value)).every(isText);

const isSpan = (value: Fields) =>
  Number.isSafeInteger(value["from"]) && Number.isSafeInteger(value["to"]);

/** Returns whether a question has all its parts; undefined if this version does not know it. */
function isQuestion(value: Fields): boolean | undefined {
  switch (value["ask"]) {
    case "configuration":
    case "change":
    case "device":
    case "leave":
      return true;
    case "history":
      return (
        Array.isArray(value["spans"]) &&
        value["spans"].map(fieldsOf).every(isSpan) &&
        Number.isSafeInteger(value["limit"])
      );
    case "configure":
      return isText(value["text"]);
    case "setup":
      return isText(value["task"]);
    case "handshake":
      return areRecords(value["records"]);
    case "stage":
      return isRingChange(value["change"]) && areRecords(value["records"] ?? {});
    case "apply":
    case "drop":
    case "forget":
      return isText(value["change"]);
    case "secret":
      return (
        isText(value["resource"]) &&
        isText(value["parameter"]) &&
        (value["value"] === undefined || isText(value["value"]))
      );
    case "report":
      return (
        Number.isSafeInteger(value["from"]) &&
        Number.isSafeInteger(value["to"]) &&
        areTexts(value["secrets"])
      );
    case "log":
      return Object.values(fieldsOf(value["after"])).every((positions) =>
        Object.values(fieldsOf(positions)).every(Number.isSafeInteger),
      );
    case "health":
      return isHealthQuestion(value);
    default:
      return undefined;
  }
}

const UPGRADE = "Install the same version on all nodes";

/** Returns undefined for anything that is not such a message. An answer of a newer version becomes one that has failed. */
export function decodeHostMessage(data: Uint8Array): HostMessage | UnknownQuestion | undefined {
  let parsed: unknown;
  try {
    parsed = JSON.parse(new TextDecoder().decode(data));
  } catch {
    return undefined;
  }
  const message = fieldsOf(parsed);
  const { id, to, format } = message;
  if (!isText(id)) return undefined;
  const { node, text, ok } = fieldsOf(message["answer"]);
  if (isText(node)) {
    const newer = whyNewer("hostMessage", format, "its answer");
    if (newer !== undefined)
      return { id, answer: { node, ok: false, text: `${newer}. ${UPGRADE}` } };
    return isText(text) && ok !== undefined ? (parsed as HostMessage) : undefined;
  }
  if (message["question"] === undefined || !(to === undefined || areTexts(to))) return undefined;
  const refused = (why: string): UnknownQuestion => ({
    ...{ id, refusal: `${why}. ${UPGRADE}` },
    ...(to !== undefined && { to }),
  });
  const newer = whyNewer("hostMessage", format, "the question");
  if (newer !== undefined) return refused(newer);
  const question = fieldsOf(message["question"]);
  const isWhole = isQuestion(question);
  if (isWhole === undefined && isText(question["ask"])) {
    return refused(
      `its version of Quorate does not know the question "${question["ask"].slice(0, 40)}"`,
    );
  }
  return isWhole === true ? (parsed as HostMessage) : undefined;
}
