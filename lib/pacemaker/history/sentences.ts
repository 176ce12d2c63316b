/** Tells entries of a history in sentences, as a person would: "web failed on server7: monitor says not running (process gone)". */

import { durationText } from "../../base/duration-text.ts";
import { listText } from "../../base/list-text.ts";
import { table } from "../../base/table.ts";
import { fieldsOf, twoDigits } from "../../base/time/calendar.ts";
import { visibleText } from "../../base/visible-text.ts";
import { typedClient } from "../cib/client-name.ts";
import { resultName } from "../ocf/result-names.ts";
import { changesInWords, type NodeNaming, withNewServices } from "./changes.ts";
import { withMaskedReason } from "./masking.ts";
import type {
  ConfigurationEntry,
  FencingEntry,
  HistoryEntry,
  MembersEntry,
  Miss,
  NodeEntry,
  OperationEntry,
  PlanEndEntry,
  PlanEntry,
} from "./record.ts";
import { ticketText } from "./tickets.ts";
import { isFailureOfPlan, triggerText } from "./triggers.ts";
import { parseRecorded } from "./versions.ts";

/** How many changes of a configuration, or steps of a plan, a sentence lists. */
const MOST_LISTED = 3;

/** Statuses of operations in which the agent gave no result. */
const statusTexts: Readonly<Record<number, string>> = {
  2: "timed out",
  3: "is not supported by the agent",
  7: "is not possible: the agent is not installed",
  10: "is not possible: there is no fence device",
};

const doneTexts = table<string>({
  start: "started",
  stop: "stopped",
  promote: "was promoted",
  demote: "was demoted",
  migrate_to: "began its live migration",
  migrate_from: "arrived by live migration",
  reload: "was reloaded",
  "reload-agent": "was reloaded",
});

/** Results of services that are active but might fail soon, with their healthy counterparts. */
const degradedResults: Readonly<Record<number, number>> = { 190: 0, 191: 8 };

/** What a probe can find without a failure. */
const foundTexts: Readonly<Record<number, string>> = { 0: "running", 7: "stopped", 8: "promoted" };

/** Returns the state that a probe has found; undefined for a failure, and for other operations. */
function foundText({ operation, intervalMs, rc }: OperationEntry): string | undefined {
  const isProbe = operation === "monitor" && intervalMs === 0;
  return isProbe ? foundTexts[degradedResults[rc] ?? rc] : undefined;
}

/** Returns whether an operation had another result than the cluster expected. A probe only asks. */
function isFailed(entry: OperationEntry): boolean {
  const { status, rc, expectedRc } = entry;
  const isOther = (degradedResults[rc] ?? rc) !== expectedRc;
  return status > 1 || (isOther && foundText(entry) === undefined);
}

/** Returns whether an entry only says that something went as planned. */
export function isExpected(entry: HistoryEntry): boolean {
  return entry.kind === "operation"
    ? !isFailed(entry)
    : entry.kind === "plan-end" && entry.isComplete;
}

function operationText(entry: OperationEntry): string {
  const { resource, node, operation, execMs } = entry;
  if (!isFailed(entry)) {
    const found = foundText(entry);
    if (found !== undefined) return `${resource} was found ${found} on ${node}`;
    const time = execMs === undefined ? "" : ` (${durationText(execMs, "seconds")})`;
    return `${resource} ${doneTexts[operation] ?? `completed ${operation}`} on ${node}${time}`;
  }
  return `${resource} failed on ${node}: ${operation} ${resultText(entry)}`;
}

export function resultText({
  status,
  rc,
  reason,
}: Pick<OperationEntry, "status" | "rc" | "reason">): string {
  const result = statusTexts[status] ?? `says ${resultName(rc, false)}`;
  return reason ? `${result} (${reason})` : result;
}

export function missText(miss: Miss): string {
  const { resource, node, count, threshold } = miss;
  return `${resource} missed a check on ${node} (${count} of ${threshold}): monitor ${resultText(miss)}`;
}

function configurationText(entry: ConfigurationEntry, nodeName: NodeNaming): string {
  const { user, client, node, version, takenFrom } = entry;
  const patch = parseRecorded(entry.patch);
  const changes =
    patch === undefined ? [] : withNewServices(patch, changesInWords(patch, nodeName));
  const what = changes.length === 0 ? "" : `: ${listText(changes, MOST_LISTED)}`;
  const who = client === "crmd" ? `the cluster on ${node}` : `${user} on ${node}`;
  const how = client === "crmd" ? "" : ` with ${typedClient(client)}`;
  if (takenFrom !== undefined) {
    const author = user === "" ? "" : `, last changed by ${who}${how}`;
    return `configuration ${version} was taken over from ${takenFrom}${author}${what}`;
  }
  return `${who} changed the configuration${how} (${version})${what}`;
}

function membersText({ members, joined, left, lost, controller }: MembersEntry): string {
  const were = (names: readonly string[]) => (names.length === 1 ? "was" : "were");
  const news = [
    ...(lost.length === 0 ? [] : [`${listText(lost)} ${were(lost)} lost`]),
    ...(left.length === 0 ? [] : [`${listText(left)} went offline`]),
    ...(joined.length === 0 ? [] : [`${listText(joined)} joined the cluster`]),
  ];
  return `${listText(news)}; members: ${members.join(", ")}; controller: ${controller}`;
}

/** Steps of a plan are in columns, for a table. */
const plainStep = (step: string) =>
  step
    .replace(/^[\s*]+/, "")
    .replace(/\s+/g, " ")
    .trim();

/** Returns what a plan has found on several nodes. Its steps call that a move or a restart. */
export function copiesTexts({ facts }: PlanEntry): readonly string[] {
  return (facts?.copies ?? []).map(
    ({ resource, nodes }) => `${resource} was active on ${listText(nodes)} at once`,
  );
}

function planText(plan: PlanEntry): string {
  const { number, cause, steps } = plan;
  const copies = copiesTexts(plan);
  const found = copies.length === 0 ? "" : `; ${listText(copies, MOST_LISTED)}`;
  const what =
    steps.length === 0 ? "no resource changes" : listText(steps.map(plainStep), MOST_LISTED);
  return `plan ${number}, caused by ${triggerText(cause)}: ${what}${found}`;
}

function planEndText({ number, isComplete, reason, durationMs }: PlanEndEntry): string {
  const time = durationText(durationMs, "seconds");
  if (isComplete) return `plan ${number} was carried out in ${time}`;
  if (reason === undefined) return `plan ${number} ended after ${time}`;
  return isFailureOfPlan(reason)
    ? `plan ${number} was given up after ${time}: ${triggerText(reason)}`
    : `plan ${number} ended after ${time}; ${triggerText(reason)} called for a new plan`;
}

function fencingText(entry: FencingEntry): string {
  const { target, action, isDone, delegate, client, reason } = entry;
  const by = delegate === "" ? "" : ` by ${delegate}`;
  const why = reason === undefined ? "" : `: ${reason}`;
  if (action === "on") {
    return isDone
      ? `${target} was unfenced${by} for ${client}${why}`
      : `unfencing of ${target}${by} for ${client} failed${why}`;
  }
  return isDone
    ? `${target} was fenced (${action})${by} for ${client}${why}`
    : `fencing of ${target} (${action})${by} for ${client} failed${why}`;
}

const nodeTexts: Readonly<Record<NodeEntry["event"], string>> = {
  started: "the cluster manager started",
  stopped: "the cluster manager stopped",
  "disk-trouble": "the configuration cannot be written to the disk",
  "disk-repaired": "the configuration can be written to the disk again",
};

/** Returns an entry as a sentence on one line, without its time. */
export function sentenceOf(entry: HistoryEntry, nodeName: NodeNaming): string {
  return visibleText(plainSentence(withMaskedReason(entry), nodeName));
}

function plainSentence(entry: HistoryEntry, nodeName: NodeNaming): string {
  switch (entry.kind) {
    case "configuration":
      return configurationText(entry, nodeName);
    case "plan":
      return planText(entry);
    case "plan-end":
      return planEndText(entry);
    case "operation":
      return operationText(entry);
    case "miss":
      return missText(entry);
    case "members":
      return membersText(entry);
    case "quorum":
      return entry.isQuorate ? "the cluster has quorum" : "the cluster has no quorum";
    case "quorum-device":
      return entry.hasVote
        ? `the quorum device votes for ${entry.node} again`
        : `the quorum device gives no vote to ${entry.node}`;
    case "ticket":
      return `${ticketText(entry)} by ${entry.user} with ${entry.client} on ${entry.node}`;
    case "cleanup":
      return `the failures of ${entry.resource || "all resources"} on ${entry.node} were cleared`;
    case "fencing":
      return fencingText(entry);
    case "node":
      return `${entry.node}: ${nodeTexts[entry.event]}${entry.reason ? ` (${entry.reason})` : ""}`;
  }
}

/** Returns "2026-12-22 16:20:11" for epoch milliseconds. @param offset seconds east of UTC */
export function timeText(at: number, offset: number): string {
  const f = fieldsOf({ epoch: Math.floor(at / 1000), offset });
  const clock = [f.hour, f.minute, f.second].map(twoDigits).join(":");
  return `${f.year}-${twoDigits(f.month)}-${twoDigits(f.day)} ${clock}`;
}

/**
 * Returns one line for each entry: its time and its sentence. The date is left out if all are of the same day as `now`.
 * @param offsetAt seconds east of UTC at a time
 */
export function historyLines(
  entries: readonly HistoryEntry[],
  nodeName: NodeNaming,
  now: number,
  offsetAt: (epoch: number) => number,
): string[] {
  const timeOf = (at: number) => timeText(at, offsetAt(Math.floor(at / 1000)));
  const today = timeOf(now).slice(0, "2026-12-22 ".length);
  const times = entries.map(({ at }) => timeOf(at));
  const isToday = times.every((time) => time.startsWith(today));
  return entries.map((entry, i) => {
    const time = times[i] ?? "";
    return `${isToday ? time.slice(today.length) : time} ${sentenceOf(entry, nodeName)}`;
  });
}
