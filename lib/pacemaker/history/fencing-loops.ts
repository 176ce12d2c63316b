/** Finds resources that get nodes fenced repeatedly. Each fencing erases that from the status. */
import type { HistoryEntry, OperationEntry } from "./record.ts";
import { isExpected } from "./sentences.ts";

/** By resource, the target of each fencing that one of its failures has caused. */
export type FencingLoops = ReadonlyMap<string, readonly string[]>;

/** The period that is looked at is long enough for several boots of a slow server. */
export const LOOP_MINUTES = 60;

/** @param entries plans and fencings, the newest last */
export function fencingLoopsIn(entries: readonly HistoryEntry[]): FencingLoops {
  const causes = new Map<string, string>();
  const targets = new Map<string, readonly string[]>();
  for (const entry of entries) {
    for (const step of entry.kind === "plan" ? entry.steps : []) {
      const [, node, resource] =
        /^Fence \(\w+\) (\S+) '(\S+?)(?::\d+)? failed there/.exec(step) ?? [];
      if (node !== undefined && resource !== undefined) causes.set(node, resource);
    }
    if (entry.kind !== "fencing" || !entry.isDone || entry.action === "on") continue;
    const cause = causes.get(entry.target);
    causes.delete(entry.target);
    if (cause !== undefined) targets.set(cause, [...(targets.get(cause) ?? []), entry.target]);
  }
  return new Map([...targets].filter(([, nodes]) => nodes.length > 1));
}

/** A fence device can take a while, and be tried more than once. */
const FENCING_MS = 5 * 60_000;

/** Returns for each fencing the last operation that has failed on its node shortly before. */
export function failuresBeforeFencing(entries: readonly HistoryEntry[]): readonly OperationEntry[] {
  const last = new Map<string, OperationEntry>();
  return entries.flatMap((entry) => {
    if (entry.kind === "operation" && !isExpected(entry)) last.set(entry.node, entry);
    if (entry.kind !== "fencing" || !entry.isDone || entry.action === "on") return [];
    const failure = last.get(entry.target);
    last.delete(entry.target);
    return failure !== undefined && entry.at - failure.at < FENCING_MS ? failure : [];
  });
}
