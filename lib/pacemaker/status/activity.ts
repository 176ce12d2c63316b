/** Decides whether a resource may be active on a node (lib/SAFETY.md "Safety rules" 19): it is, unless a result proves the opposite. */

import { Exit } from "../../base/exit.ts";
import { attr, idOf, type XmlElement } from "../../base/xml/node.ts";
import { OpStatus, parseOperation } from "./history.ts";
import type { Operation } from "./state.ts";

/** With these, an agent says that the resource cannot run on this node at all. The scheduler reads them in the same way. */
const CANNOT_RUN: readonly number[] = [Exit.notInstalled, Exit.invalidParameter];

const FOUND_PROMOTED: readonly number[] = [
  Exit.promoted,
  Exit.failedPromoted,
  Exit.degradedPromoted,
];

/** A node attribute in the scheduler's input: the resources that are probed there even if the configuration wants no probes. */
export const MUST_PROBE = "#quorate-must-probe";

/** The same for resources that are probed although their state there is known, wherever the configuration allows probes. */
export const PROBE_AGAIN = "#quorate-probe-again";

/** In the entry of a failed stop with `on-fail=ignore`, after which the scheduler takes the resource for stopped. */
export const IGNORED = "quorate-ignored";

export interface LastResult {
  readonly operation: string;
  readonly intervalMs: number;
  readonly rc: number;
  readonly status: number;
}

/** Returns whether a result proves that its resource is stopped. One that is degraded, failed, timed out or pending does not. */
export function provesStopped({ operation, intervalMs, rc, status }: LastResult): boolean {
  if (operation === "stop") return rc === Exit.ok && status === OpStatus.done;
  if (operation !== "monitor") return false;
  if (rc === Exit.notRunning && status === OpStatus.done) return true;
  const isAnswer = status === OpStatus.done || status === OpStatus.notInstalled;
  return intervalMs === 0 && isAnswer && CANNOT_RUN.includes(rc);
}

export function lastEntry(resource: XmlElement): XmlElement | undefined {
  const id = `${idOf(resource)}_last_0`;
  return resource.children.find((entry) => idOf(entry) === id);
}

/**
 * Returns whether an instance was demoted after a failure, and then got this recurring monitor. The
 * demotion has replaced the entry of its recovery, and no plan monitors an instance that is failed.
 */
export function isDemotedBetween(
  resource: XmlElement,
  failure: Operation | undefined,
  monitor: Operation,
): boolean {
  const last = failure !== undefined && monitor.intervalMs > 0 ? lastEntry(resource) : undefined;
  if (failure === undefined || last === undefined) return false;
  const { task, rc, callId } = parseOperation(last);
  return task === "demote" && rc === Exit.ok && failure.callId < callId && callId < monitor.callId;
}

/**
 * Returns whether the history of a resource proves that it is stopped. Migrations and recurring monitors have entries of their own, so
 * those that came after the last operation must prove it, too.
 */
export function isKnownDown(resource: XmlElement): boolean {
  return isDown(resource, true);
}

/** The same, but an ignored stop proves nothing. Replicated state depends on it, so a change needs a gate. */
export function isProvenDown(resource: XmlElement): boolean {
  return isDown(resource, false);
}

function isDown(resource: XmlElement, ignoredCounts: boolean): boolean {
  const last = lastEntry(resource);
  if (last === undefined) return false;
  const since = parseOperation(last).callId;
  return resource.children.every((entry) => {
    const { task: operation, intervalMs, rc, callId } = parseOperation(entry);
    const status = Number(attr(entry, "op-status") ?? 0);
    // Later results are merged into the same entry, which keeps the mark.
    const isStale = ignoredCounts && (operation !== "stop" || status === OpStatus.pending);
    if (attr(entry, IGNORED) !== undefined && entry === last && !isStale) return ignoredCounts;
    const isLater = status === OpStatus.pending ? intervalMs === 0 : callId > since;
    return (entry !== last && !isLater) || provesStopped({ operation, intervalMs, rc, status });
  });
}

/** Returns whether an instance that may be active may also be promoted: it may, unless a result proves the opposite. */
export function mayBePromoted(resource: XmlElement): boolean {
  const last = lastEntry(resource);
  if (last === undefined) return true;
  const { task, rc, callId } = parseOperation(last);
  const isUnpromoted = task === "start" || (["demote", "monitor"].includes(task) && rc === Exit.ok);
  const later = resource.children.map(parseOperation).filter((one) => one.callId > callId);
  return !isUnpromoted || later.some((one) => FOUND_PROMOTED.includes(one.rc));
}
