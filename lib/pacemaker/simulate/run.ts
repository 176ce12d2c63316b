/**
 * Does the work of crm_simulate and returns it as data: reads the status, schedules and executes. The tool prints the result
 * (lib/pacemaker/render/simulation.ts).
 */
import { asLocal, type Instant } from "../../base/time/instant.ts";
import type { CibDoc } from "../cib/document.ts";
import { type Schedule, scheduleStatus } from "../scheduler/schedule.ts";
import type { ClusterStatus, ResourceState } from "../status/state.ts";
import { readStatus } from "../status/status.ts";
import { type Execution, executeGraph, type PlannedFailure } from "./fake-executor.ts";

export interface SimulationOptions {
  /** The time for which the schedule is made, in epoch seconds. */
  readonly now: Instant;
  /** The time recorded with results, in epoch seconds; `now` can be earlier than the latest history entry. */
  readonly recordedAt?: number;
  readonly schedule: boolean;
  readonly execute: boolean;
  readonly traceScores?: boolean;
  readonly traceUtilization?: boolean;
  /** The document comes from the cluster, so nobody has removed its secrets. */
  readonly isLive?: boolean;
  readonly failures?: readonly PlannedFailure[];
  /** The result of `readStatus` for this document and time, if it is known already. */
  readonly status?: ClusterStatus | undefined;
}

export interface Simulation {
  readonly status: ClusterStatus;
  readonly schedule: Schedule | undefined;
  readonly execution: Execution | undefined;
  /** The status after the execution. */
  readonly revised: ClusterStatus | undefined;
}

/** Returns all ids and history ids of the resources. */
export function namesOf(resources: readonly ResourceState[]): ReadonlySet<string> {
  const names = new Set<string>();
  const visit = (resource: ResourceState): void => {
    names.add(resource.id);
    if (resource.historyId !== undefined) names.add(resource.historyId);
    for (const c of resource.children) visit(c);
  };
  for (const resource of resources) visit(resource);
  return names;
}

export function simulate(doc: CibDoc, options: SimulationOptions): Simulation {
  const status = options.status ?? readStatus(doc, options.now);
  if (!options.schedule) {
    return { status, schedule: undefined, execution: undefined, revised: undefined };
  }
  const schedule = scheduleStatus(status, {
    traceScores: options.traceScores ?? false,
    traceUtilization: options.traceUtilization ?? false,
    mayLackSecrets: !options.isLive,
  });
  if (!options.execute) return { status, schedule, execution: undefined, revised: undefined };
  const names = namesOf(status.resources);
  const execution = executeGraph(doc, schedule.graph, {
    now: options.recordedAt ?? asLocal(options.now).now,
    failures: options.failures ?? [],
    exists: (id) => names.has(id),
  });
  const revised = readStatus(execution.doc, options.now, { pending: false });
  return { status, schedule, execution, revised };
}
