/** What other tools want to know from the history. Without one, or for a user who cannot read it, the answer is empty. */
import { CrmError } from "../../base/error.ts";
import type { Session } from "../../cli/tool.ts";
import type { ActionTries, HistoryEntry } from "../../pacemaker/history/record.ts";
import { historyLines, isExpected } from "../../pacemaker/history/sentences.ts";
import type { HistoryQuestion } from "../../pacemaker/history/timeline.ts";
import type { DurationOf } from "../../pacemaker/simulate/timetable.ts";
import { withoutInstance } from "../../pacemaker/status/tree.ts";
import { zoneOffset } from "../../runtime/zone.ts";
import { History } from "./history.ts";

/** The answer is only a part of something else, which must not wait for a host that hangs. */
const PATIENCE_MS = 1000;
/** How many entries about single nodes are read: the managers' starts and ends, and troubles with disks. */
const NODE_ENTRIES = 200;
/** How many entries about one resource are read. */
const RESOURCE_ENTRIES = 100;
/** How many results are read to find out how long operations take. */
const OPERATION_ENTRIES = 1000;

async function latest(session: Session, question: HistoryQuestion, limit: number) {
  try {
    const history = await History.open(session, undefined, PATIENCE_MS);
    const { entries } = await history.find(question, limit);
    return { entries, names: await history.namesFor(entries) };
  } catch (error) {
    if (error instanceof CrmError) return { entries: [], names: (id: string) => id };
    throw error;
  }
}

/** Returns a sentence about the last plan that affected a resource, with its time and cause; undefined if there is none. */
export async function lastPlan(session: Session, resource: string): Promise<string | undefined> {
  const { entries, names } = await latest(session, { resources: [resource], kinds: ["plan"] }, 1);
  return historyLines(entries, names, session.now(), zoneOffset)[0];
}

/** Returns the last plans for a resource and the results of its operations, the newest last. */
export async function resourceHistory(
  session: Session,
  resource: string,
): Promise<readonly HistoryEntry[]> {
  const question = { resources: [resource], kinds: ["plan", "operation"] } as const;
  return (await latest(session, question, RESOURCE_ENTRIES)).entries;
}

/** What the last operations say about the next ones. */
export interface PastOperations {
  /** How long they took, the longest of each kind. */
  readonly recorded: DurationOf;
  /** How often actions were tried and failed, by "RESOURCE ACTION". */
  readonly tries: ReadonlyMap<string, ActionTries>;
}

/** Reads the last operations once, for everything that is known from them. */
export async function pastOperations(session: Session): Promise<PastOperations> {
  const { entries } = await latest(session, { kinds: ["operation"] }, OPERATION_ENTRIES);
  return { recorded: longestOf(entries), tries: triesOf(entries) };
}

/** Returns how long operations took, the longest of the last ones. */
export async function recordedDurations(session: Session): Promise<DurationOf> {
  return (await pastOperations(session)).recorded;
}

function triesOf(entries: readonly HistoryEntry[]): ReadonlyMap<string, ActionTries> {
  const found = new Map<string, ActionTries>();
  for (const entry of entries) {
    if (entry.kind !== "operation" || entry.operation === "monitor") continue;
    const key = `${withoutInstance(entry.resource)} ${entry.operation}`;
    const { tried, failed } = found.get(key) ?? { tried: 0, failed: 0 };
    found.set(key, { tried: tried + 1, failed: failed + (isExpected(entry) ? 0 : 1) });
  }
  return found;
}

function longestOf(entries: readonly HistoryEntry[]): DurationOf {
  const found = new Map<string, number>();
  for (const entry of entries) {
    if (entry.kind !== "operation" || entry.execMs === undefined || !isExpected(entry)) continue;
    const key = `${withoutInstance(entry.resource)} ${entry.operation}`;
    found.set(key, Math.max(entry.execMs, found.get(key) ?? 0));
  }
  return ({ id }, operation) => found.get(`${withoutInstance(id)} ${operation}`);
}

/** Returns the nodes whose last attempt to write the configuration to their disks failed, with the reason. */
export async function fullDisks(session: Session): Promise<ReadonlyMap<string, string>> {
  const { entries } = await latest(session, { kinds: ["node"] }, NODE_ENTRIES);
  const found = new Map<string, string>();
  for (const entry of entries) {
    if (entry.kind !== "node") continue;
    if (entry.event === "disk-trouble") found.set(entry.node, entry.reason ?? "");
    else found.delete(entry.node);
  }
  return found;
}
