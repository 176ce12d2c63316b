/** What the histories say about the running copies of a resource, for the doubts after a maintenance. */
import { Exit } from "../../../../base/exit.ts";
import { childById } from "../../../../base/xml/by-id.ts";
import { attr, idOf, type XmlElement } from "../../../../base/xml/node.ts";
import { isKnownDown, lastEntry } from "../../../status/activity.ts";
import { OpStatus, parseOperation } from "../../../status/history.ts";
import { hasOpenFailure } from "../../../status/open-failure.ts";
import { isProbe } from "../../../status/results.ts";
import type { ResourceState } from "../../../status/state.ts";
import { topOf } from "../../../status/tree.ts";

/** Returns whether a history shows the resource as active, and no operation is about to change that. */
export function isRunning(history: XmlElement | undefined): history is XmlElement {
  const last = history && lastEntry(history);
  const hasResult = last !== undefined && attr(last, "op-status") !== String(OpStatus.pending);
  return hasResult && !isKnownDown(history!);
}

/**
 * Like `hasOpenFailure`, but false for the probe of a node without the software, and for a monitor that may have succeeded since: a
 * maintenance deletes the entry that would show that.
 * @param countsMonitors false leaves out all failures of recurring monitors
 */
export function isFailing(history: XmlElement, countsMonitors = true): boolean {
  if (!hasOpenFailure(history)) return false;
  const failure = parseOperation(childById(history, `${idOf(history)}_last_failure_0`)!);
  const wasAbsent = isProbe(failure) && failure.expectedRc === Exit.notRunning;
  if (isKnownDown(history)) return !(wasAbsent && failure.rc === Exit.notInstalled);
  if (failure.intervalMs === 0) return true;
  if (!countsMonitors) return false;
  const monitor = childById(history, `${idOf(history)}_monitor_${failure.intervalMs}`);
  const changedAt = (entry: XmlElement): number => Number(attr(entry, "last-rc-change") ?? 0);
  return monitor !== undefined && changedAt(monitor) <= changedAt(failure.xml);
}

/** Returns on how many nodes the history with the id of this primitive may show it as running. */
export function allowedCopies(primitive: ResourceState): number {
  const { clone } = topOf(primitive);
  return clone === undefined || primitive.unique ? 1 : clone.max;
}

export function allowedPrimaries(primitive: ResourceState): number {
  return topOf(primitive).clone?.promotedMax ?? 1;
}
