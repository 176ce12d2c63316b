/** Runs the scheduler for a simulated manager. */
import { messageOf } from "../base/error.ts";
import type { ComputedEvent, ComputeEffect, ComputeFailedEvent } from "../pacemaker/manager/api.ts";
import { schedule } from "../pacemaker/scheduler/schedule.ts";

/** @param survivesBugs an exception is reported to the manager, as on a real machine; otherwise it ends the simulation */
export function outcomeOf(
  { id, cib, now, options }: ComputeEffect,
  survivesBugs: boolean,
): ComputedEvent | ComputeFailedEvent {
  try {
    return { kind: "computed", id, result: schedule(cib, now, options) };
  } catch (error) {
    if (!survivesBugs) throw error;
    return { kind: "compute-failed", id, reason: messageOf(error) };
  }
}
