/** Is the cluster at rest, and if not, why? And how long may it take to get there? */

import type { Millis } from "../base/core.ts";
import { listText } from "../base/list-text.ts";
import { parseTimeoutMs } from "../base/time/interval.ts";
import { OpStatus } from "../pacemaker/status/history.ts";
import { holdReasonText, holdsOf, isStale, kindOf } from "../pacemaker/status/holds.ts";
import { contextOf } from "../pacemaker/status/nvsets.ts";
import { defineOperation } from "../pacemaker/status/operations.ts";
import type { ClusterStatus, ResourceState } from "../pacemaker/status/state.ts";
import { leavesOf, withoutInstance } from "../pacemaker/status/tree.ts";

const pendingIn = ({ resources }: ClusterStatus): readonly ResourceState[] =>
  resources.flatMap(leavesOf).filter(({ pendingAction }) => pendingAction !== undefined);

/**
 * Returns why the cluster is not at rest; undefined if it is. Only the controller knows that: a plan
 * that a tool makes can keep actions for good, which the controller never carries out.
 * @param controller its state, as crmadmin shows it
 * @param status has what an idle controller still waits for, such as the takeover-delay
 */
export function unrest(controller: string | undefined, status?: ClusterStatus): string | undefined {
  const isIdle = controller === "S_IDLE";
  const hold = (status ? holdsOf(status) : []).find(
    (one) =>
      one.until !== undefined || isStale(one) || (!isIdle && kindOf(one).affects === "plans"),
  );
  if (hold !== undefined) return holdReasonText(hold);
  if (isIdle) return undefined;
  if (controller === undefined) return "the controller does not answer";
  const operations = (status ? pendingIn(status) : []).map(
    ({ name, pendingAction, pendingNode }) => `${pendingAction} of ${name} on ${pendingNode?.name}`,
  );
  return `the cluster has actions to finish${operations.length > 0 ? ` (${listText(operations, 3)})` : ""}`;
}

/** For plans, and for the results of operations to arrive. */
const MARGIN_MS = 120_000;

/** The end of a wait. Each operation gets its timeout once, so a slow service has its time, and a loop does not. */
export class RestDeadline {
  private readonly counted = new Set<string>();
  private at: Millis;

  constructor(now: Millis, leastMs = MARGIN_MS) {
    this.at = now + leastMs;
  }

  /** Takes what is in progress. Returns whether the time is up. */
  isOver(now: Millis, status: ClusterStatus | undefined): boolean {
    if (status === undefined) return now > this.at;
    const allow = (key: string, ms = 0): void => {
      if (!this.counted.has(key)) this.at = Math.max(this.at, now + ms + MARGIN_MS);
      this.counted.add(key);
    };
    const context = contextOf(status);
    const leaves = new Map(status.resources.flatMap(leavesOf).map((leaf) => [leaf.name, leaf]));
    for (const { id, node, operations } of status.histories) {
      const leaf = leaves.get(withoutInstance(id));
      for (const { key, task, intervalMs, status: state } of operations) {
        if (leaf === undefined || state !== OpStatus.pending) continue;
        allow(
          `${key} ${node.name}`,
          Number(defineOperation(context, leaf, node, task, intervalMs).meta.get("timeout")) || 0,
        );
      }
    }
    for (const { name, unclean } of status.nodes)
      if (unclean) allow(name, parseTimeoutMs(status.options.fencingTimeoutText));
    for (const { reason, until } of holdsOf(status))
      if (until) allow(reason, 1000 * (until - status.now));
    return now > this.at;
  }
}
