/** Parses operation histories, sorts them by age and finds the last start and stop (RULES.md "Histories"). */

import { Exit } from "../../base/exit.ts";
import { memoized } from "../../base/memoized.ts";
import { mergeSort } from "../../base/sorting.ts";
import { attr, idOf, type XmlElement } from "../../base/xml/node.ts";
import type { ClusterOptions } from "./options.ts";
import type { NodeState, Operation, ResourceHistory } from "./state.ts";

/** Result codes of agents. */
export const AgentRc = {
  ok: Exit.ok,
  error: Exit.error,
  invalidParameter: Exit.invalidParameter,
  unimplemented: Exit.unimplemented,
  insufficientPrivileges: Exit.insufficientPrivileges,
  notInstalled: Exit.notInstalled,
  notConfigured: Exit.notConfigured,
  notRunning: Exit.notRunning,
  promoted: Exit.promoted,
  failedPromoted: Exit.failedPromoted,
  degraded: Exit.degraded,
  degradedPromoted: Exit.degradedPromoted,
  unknown: Exit.none,
} as const;

/** How an operation ended (op-status). */
export const OpStatus = {
  pending: -1,
  done: 0,
  cancelled: 1,
  timeout: 2,
  notSupported: 3,
  error: 4,
  errorHard: 5,
  errorFatal: 6,
  notInstalled: 7,
  notConnected: 8,
  invalid: 9,
  noFenceDevice: 10,
  noSecrets: 11,
} as const;

/** Returns all that an agent has said about a failure, on one line. */
export function reasonWithCause(exitReason = "", cause = ""): string {
  return [exitReason, ...cause.split("\n")].filter((text) => text !== "").join(" | ");
}

/** Returns the lines of the cause in such a text. */
export function causeInReason(reason = "", exitReason = ""): readonly string[] {
  const cause = reason.startsWith(exitReason) ? reason.slice(exitReason.length) : reason;
  return cause.split(" | ").filter((line) => line !== "");
}

/** Returns an attribute as an integer, or `fallback` if it is missing or not a number. */
function integer(node: XmlElement, name: string, fallback: number): number {
  const value = Number.parseInt(attr(node, name) ?? "", 10);
  return Number.isNaN(value) ? fallback : value;
}

interface TransitionKey {
  readonly transition: number;
  readonly uuid: string;
}

/** Parses ACTION:TRANSITION:TARGET_RC:UUID. */
function parseTransitionKey(text: string | undefined): TransitionKey | undefined {
  const match = /^(-?\d+):(-?\d+):(-?\d+):(.+)$/.exec(text ?? "");
  if (match === null) return undefined;
  return { transition: Number(match[2]), uuid: match[4]! };
}

/** Parses the key in STATUS:RC;KEY. */
function parseMagic(text: string | undefined): TransitionKey | undefined {
  const match = /^-?\d+:-?\d+;(.*)$/.exec(text ?? "");
  return match === null ? undefined : parseTransitionKey(match[1]);
}

/** Matches only the expected result, which every entry needs. */
const TARGET_RC = /^-?\d+:-?\d+:(-?\d+):./;

function expectedRcOf(xml: XmlElement): number {
  const match = TARGET_RC.exec(attr(xml, "transition-key") ?? "");
  return match === null ? -1 : Number(match[1]);
}

export function parseOperation(xml: XmlElement): Operation {
  const rcChange = integer(xml, "last-rc-change", -1);
  return {
    xml,
    id: idOf(xml),
    key: attr(xml, "operation_key") ?? "",
    task: attr(xml, "operation") ?? "",
    intervalMs: Math.max(0, integer(xml, "interval", 0)),
    callId: integer(xml, "call-id", -1),
    rc: integer(xml, "rc-code", Number.NaN),
    status: integer(xml, "op-status", Number.NaN),
    lastRcChange: rcChange < 0 ? undefined : rcChange,
    expectedRc: expectedRcOf(xml),
  };
}

/** Returns whether an entry is that of either half of a live migration. */
export function isMigration(entry: XmlElement): boolean {
  return attr(entry, "operation")?.startsWith("migrate_") === true;
}

/** Compares the age of two operations, one of which has no call id yet, by their transitions. */
function comparePending(a: Operation, b: Operation): number {
  const left = parseMagic(attr(a.xml, "transition-magic"));
  const right = parseMagic(attr(b.xml, "transition-magic"));
  if (left === undefined || right === undefined) return 0;
  const sameRun = left.uuid.toLowerCase() === right.uuid.toLowerCase();
  if (!sameRun || left.transition === right.transition) {
    return a.callId === -1 ? 1 : -1;
  }
  if (left.transition === -1) return 1;
  if (right.transition === -1) return -1;
  return left.transition < right.transition ? -1 : 1;
}

/** Returns whether one controller has asked for `a` in a later plan than for `b`. The time of a result can be that of a pause's end. */
export function isOfLaterPlan(a: Operation, b: Operation): boolean {
  const [left, right] = [a, b].map(({ xml }) => parseMagic(attr(xml, "transition-magic")));
  if (left === undefined || right === undefined || left.uuid !== right.uuid) return false;
  return right.transition >= 0 && left.transition > right.transition;
}

/** Returns a negative number if a is older. */
export function compareAge(a: Operation, b: Operation): number {
  const sameNode = attr(a.xml, "on_node") === attr(b.xml, "on_node");
  if (sameNode && a.id === b.id) return 0;
  if (a.callId === -1 && b.callId === -1) return 0;
  if (sameNode && a.callId >= 0 && b.callId >= 0 && a.callId !== b.callId) {
    return a.callId < b.callId ? -1 : 1;
  }
  if (a.callId >= 0 && b.callId >= 0) {
    if (a.lastRcChange === undefined || b.lastRcChange === undefined) return 0;
    return a.lastRcChange - b.lastRcChange;
  }
  return comparePending(a, b);
}

const startTasks = new Set(["start", "migrate_from"]);

/** Returns the index of the last start, or of an operation that implies one, and that of the last successful stop. */
function activeWindow(operations: readonly Operation[]): { start: number; stop: number } {
  let start = -1;
  let stop = -1;
  let impliedMonitor = -1;
  let impliedRole = -1;
  for (let i = 0; i < operations.length; i++) {
    const op = operations[i]!;
    if (op.task === "stop" && op.status === OpStatus.done) stop = i;
    else if (startTasks.has(op.task)) start = i;
    else if (op.task === "monitor" && impliedMonitor <= stop) {
      if (op.rc === AgentRc.ok || op.rc === AgentRc.promoted) impliedMonitor = i;
    } else if (op.task === "promote" || op.task === "demote") impliedRole = i;
  }
  if (start === -1) start = impliedRole !== -1 ? impliedRole : impliedMonitor;
  return { start, stop };
}

/** A forecast reads the status again after each plan, and most histories are then the same elements. */
const sortedOperations = memoized((xml: XmlElement): readonly Operation[] => {
  const entries: Operation[] = [];
  for (let i = xml.children.length - 1; i >= 0; i--) {
    const entry = xml.children[i]!;
    if (entry.name === "lrm_rsc_op") entries.push(parseOperation(entry));
  }
  return entries.length < 2 ? entries : mergeSort(entries, compareAge);
});

/** Parses one `lrm_resource`. Entries that are equally old end up in reverse document order. */
export function parseHistory(node: NodeState, xml: XmlElement): ResourceHistory {
  const operations = sortedOperations(xml);
  const { start, stop } = activeWindow(operations);
  return { node, id: idOf(xml), xml, operations, startIndex: start, stopIndex: stop };
}

/**
 * Returns whether an entry is only the last failure of a recurring operation that has been cancelled since. Our executors give each one an
 * entry of its own when it begins; in other clusters, a failure can be all that shows that it runs.
 */
export function isCancelled(
  { isOurCluster }: ClusterOptions,
  { operations }: ResourceHistory,
  { id, key, intervalMs }: Operation,
): boolean {
  if (intervalMs === 0 || !id.endsWith("_last_failure_0")) return false;
  return isOurCluster && !operations.some((other) => other.id === key);
}
