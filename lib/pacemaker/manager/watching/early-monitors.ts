/**
 * Runs the monitor of a resource before its time, when the host has noticed a change (BEHAVIOUR.md "Early monitors"). An event never
 * counts as a failure: the monitor decides, and if an event is lost, its interval still does.
 */
import type { Millis } from "../../../base/core.ts";
import { Exit } from "../../../base/exit.ts";
import type { KeyedTimers } from "../context.ts";
import { isFailure, type Outcome } from "../controller/history.ts";
import type { ExecutorPort } from "../executor/port.ts";
import {
  type ExecutorCommand,
  type LocalResource,
  type Recurring,
  recurringName,
} from "../executor/resource.ts";
import type { NoticedEvent } from "./api.ts";
import { subjectsOf } from "./subjects.ts";

/** A resource gets at most this many early monitors within the window. */
const MOST_RUNS = 3;
const WINDOW_MS = 10_000;

interface Watched {
  readonly resource: LocalResource;
  /** As JSON, to tell whether they have changed. */
  subjects: string;
  /** The latest event after which no monitor has begun. */
  pending: { readonly what: string; readonly at: Millis } | undefined;
  /** When the last early monitors were asked for. */
  runs: readonly Millis[];
}

/** A monitor for the role Stopped is none. Those for other roles than the present one have been cancelled. */
function checksRunning({ operation }: ExecutorCommand): boolean {
  return operation.operation === "monitor" && operation.targetRc !== Exit.notRunning;
}

/** Returns the monitor that would most likely have been the first to see a failure, so that the same `on-fail` applies. */
function mostFrequentMonitor({ recurring }: LocalResource): Recurring | undefined {
  return [...recurring.values()]
    .filter(({ command }) => checksRunning(command))
    .sort((a, b) => a.command.operation.intervalMs - b.command.operation.intervalMs)[0];
}

export class EarlyMonitors {
  private readonly port: ExecutorPort;
  private readonly repeatNow: (resource: LocalResource, name: string) => void;
  private readonly watched = new Map<string, Watched>();
  /** When a resource that has used up its early monitors gets the next. */
  private readonly pauses: KeyedTimers;

  constructor(port: ExecutorPort, repeatNow: (resource: LocalResource, name: string) => void) {
    this.port = port;
    this.repeatNow = repeatNow;
    this.pauses = port.timers("early-monitor", (id) => this.consider(this.watched.get(id)));
  }

  /** A recurring operation has ended. One that finds the resource running begins or renews the watch. */
  ended(resource: LocalResource, command: ExecutorCommand, outcome: Outcome, stdout: string): void {
    if (!this.port.isLocal || !checksRunning(command)) return;
    const { operation, startedAt } = command;
    const hasFailed = isFailure(outcome.status, outcome.rc, operation.targetRc);
    const before = this.watched.get(resource.id);
    // The monitor may have looked just before the event.
    if (before?.pending !== undefined && (hasFailed || startedAt > before.pending.at)) {
      before.pending = undefined;
    }
    if (hasFailed) return;
    const subjects = subjectsOf(operation, stdout);
    if (before === undefined && subjects.length === 0) return;
    const watched = before ?? { resource, subjects: "", pending: undefined, runs: [] };
    this.watched.set(resource.id, watched);
    if (watched.subjects !== JSON.stringify(subjects)) {
      watched.subjects = JSON.stringify(subjects);
      this.port.effect({ kind: "watch", resource: resource.id, subjects });
    }
  }

  /** The resource's operation has left the executor: an event that came during it gets its monitor now. */
  resume(resource: LocalResource): void {
    this.consider(this.watched.get(resource.id));
  }

  /** A recurring operation was dropped. The watch ends with the last monitor. */
  dropped(resource: LocalResource): void {
    const { id } = resource;
    if (!this.watched.has(id) || mostFrequentMonitor(resource) !== undefined) return;
    this.watched.delete(id);
    this.pauses.cancel(id);
    this.port.effect({ kind: "watch", resource: id, subjects: [] });
  }

  noticed({ resource, what, isOnRequest }: NoticedEvent): void {
    const watched = this.watched.get(resource);
    if (watched === undefined) return;
    // If the cluster moved or stopped it now, the `systemctl start` that follows would make a copy that nobody monitors.
    if (isOnRequest && !this.restartsHere(watched.resource)) {
      this.port.log("notice", `Leaving ${resource} to its regular monitor: ${what} on request`);
      return;
    }
    watched.pending = { what, at: this.port.now() };
    this.consider(watched);
  }

  private restartsHere(resource: LocalResource): boolean {
    const onFail = mostFrequentMonitor(resource)?.command.onFail || "restart";
    return onFail === "restart" && !this.port.movesAfterFailures(resource.id);
  }

  private consider(watched: Watched | undefined): void {
    if (watched?.pending === undefined) return;
    const { resource, pending } = watched;
    const monitor = mostFrequentMonitor(resource);
    // With anything under way, `resume` follows.
    if (monitor === undefined || resource.active !== undefined || resource.queue.length > 0) return;
    const now = this.port.now();
    watched.runs = watched.runs.filter((at) => at > now - WINDOW_MS);
    if (watched.runs.length >= MOST_RUNS) {
      this.pauses.set(resource.id, watched.runs[0]! + WINDOW_MS - now);
      return;
    }
    watched.pending = undefined;
    // Resources are unmanaged so that somebody can work on them, and the cluster would not recover them anyway.
    if (this.port.isUnmanaged(resource.id)) return;
    watched.runs = [...watched.runs, now];
    this.port.log("notice", `Monitoring ${resource.id} early: ${pending.what}`);
    this.repeatNow(resource, recurringName(monitor.command.operation));
  }
}
