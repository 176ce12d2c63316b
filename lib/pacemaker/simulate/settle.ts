/** Lets a copy of a cluster carry out one plan after the other, until it is at rest. Every forecast goes through here. */

import type { GraphAction } from "../scheduler/graph/model.ts";
import type { Schedule } from "../scheduler/schedule.ts";
import { scheduleStatus } from "../scheduler/schedule.ts";
import type { ClusterStatus, NodeState } from "../status/state.ts";
import { readStatus } from "../status/status.ts";
import { leavesOf } from "../status/tree.ts";
import type { Execution, ExecutionStep } from "./fake-executor.ts";
import { executeGraph } from "./fake-executor.ts";
import { namesOf } from "./run.ts";
import { StatusEdit } from "./status-edit.ts";

/** A cluster that needs more plans than this in a row never settles. */
const MOST_PLANS = 8;
/** With more resources times nodes, each plan takes long enough for people to notice. */
const LARGE = 1000;

export function isLargeCluster({ resources, nodes }: ClusterStatus): boolean {
  return resources.flatMap(leavesOf).length * nodes.length > LARGE;
}

/** Returns whether a plan has no action. Its cluster is at rest then, which needs no simulation. */
export const isEmptyPlan = ({ graph }: Schedule): boolean => graph.synapses.length === 0;

/** Carries a plan out on a copy of its CIB. All actions succeed, except for those that are held. */
export function executePlan(
  { status, graph }: Schedule,
  isHeld: (action: GraphAction) => boolean = () => false,
): Execution {
  const names = namesOf(status.resources);
  return executeGraph(status.cib.doc, graph, {
    now: status.now,
    exists: (id) => names.has(id),
    isHeld,
  });
}

export interface SettleOptions {
  /** Somebody waits for the answer. A large cluster then gets another plan only after failures were cleared. */
  readonly isHurried?: boolean;
  /** Makes each plan, if the scheduler alone does not. */
  readonly plan?: (status: ClusterStatus, isFirst: boolean) => Schedule;
  readonly execute?: (plan: Schedule) => Execution;
}

/** Returns the status of a cluster once it has done all that it can. */
export function atRest(
  start: ClusterStatus,
  { isHurried, plan = (one) => scheduleStatus(one), execute = executePlan }: SettleOptions = {},
): ClusterStatus {
  const needsAnother =
    isHurried && isLargeCluster(start)
      ? (step: ExecutionStep): boolean =>
          step.kind === "cluster" && step.operation === "clear_failcount"
      : (): boolean => true;
  let status = start;
  for (let count = 0; count < MOST_PLANS; count++) {
    const { doc, steps } = execute(plan(status, count === 0));
    // Some plans keep pseudo-actions for good.
    if (steps.every(({ kind }) => kind === "pseudo")) break;
    status = readStatus(doc, start.time, { pending: false });
    if (!steps.some(needsAnother)) break;
  }
  return status;
}

/** Returns the status after a node has given up all that it can. */
export function afterStandby(
  status: ClusterStatus,
  { name, id }: NodeState,
  options?: SettleOptions,
): ClusterStatus {
  const edit = new StatusEdit(status.cib.doc);
  edit.setAttribute(name, id, "standby", "on");
  return atRest(readStatus(edit.close(), status.time), options);
}
