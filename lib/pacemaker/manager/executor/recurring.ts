/**
 * Recurring operations: when each is due again, and which of its results are reported. The executor runs them, between the other operations
 * of their resource. The rules are in BEHAVIOUR.md "Running operations".
 */

import type { Millis } from "../../../base/core.ts";
import { OpStatus } from "../../status/history.ts";
import type { KeyedTimers } from "../context.ts";
import { type AgentOperation, isFailure, type Outcome } from "../operations/history.ts";
import { forgive } from "./misses.ts";
import type { ExecutorPort } from "./port.ts";
import { type ExecutorCommand, type LocalResource, recurringName } from "./resource.ts";

/** What recurring operations need from their executor. */
export interface RecurringPort {
  /** Starts the next command of a resource, if it may. */
  advance(now: Millis, resource: LocalResource): void;
  /** Kills the agent of a command; its result does not count. */
  abort(command: ExecutorCommand): void;
  report(operation: AgentOperation, outcome: Outcome, onFail: string): void;
  /** One of the resource's recurring operations is no more. */
  dropped(resource: LocalResource): void;
}

const timerKey = (resource: LocalResource, name: string): string => `${resource.id}:${name}`;

export class RecurringOperations {
  private readonly port: ExecutorPort;
  private readonly executor: RecurringPort;
  private readonly timers: KeyedTimers;
  /** By the key of their timer. */
  private readonly owners = new Map<string, { resource: LocalResource; name: string }>();

  constructor(port: ExecutorPort, executor: RecurringPort) {
    this.port = port;
    this.executor = executor;
    this.timers = port.timers("recurring", (key) => {
      const owner = this.owners.get(key);
      if (owner !== undefined) this.enqueue(owner.resource, owner.name);
    });
  }

  /** Makes a command recur, instead of an earlier one of the same name. The executor queues its first run. */
  add(resource: LocalResource, command: ExecutorCommand): void {
    const name = recurringName(command.operation);
    this.drop(resource, name);
    resource.recurring.set(name, { command, reported: undefined, hasFailed: false });
    this.owners.set(timerKey(resource, name), { resource, name });
  }

  /** Ends a recurring operation that is being replaced or forgotten; its history entry stays. */
  drop(resource: LocalResource, name: string): void {
    const recurring = resource.withdraw(name);
    if (recurring === undefined) return;
    this.timers.cancel(timerKey(resource, name));
    this.owners.delete(timerKey(resource, name));
    this.executor.dropped(resource);
    if (resource.active !== undefined && resource.isExecuting(name)) {
      this.executor.abort(resource.active);
    }
    if (recurring.reported === undefined) {
      this.port.ack(recurring.command.operation.key, 0, OpStatus.cancelled);
    }
  }

  dropAll(resource: LocalResource): void {
    for (const name of [...resource.recurring.keys()]) this.drop(resource, name);
  }

  /** Runs the operations that have failed again, and reports their results even if they are the same. */
  repeatFailed(resource: LocalResource): void {
    for (const [name, recurring] of resource.recurring) {
      if (!recurring.hasFailed) continue;
      recurring.reported = "";
      // The report aborts the plan that has cleared the failure. If each did so during its notifications, none would get to the stop.
      const now = this.port.now();
      const pauseMs = now - (recurring.repeatedAt ?? Number.NEGATIVE_INFINITY);
      if (pauseMs < recurring.command.operation.intervalMs) continue;
      recurring.repeatedAt = now;
      this.repeatNow(resource, name);
    }
  }

  repeatAll(resource: LocalResource): void {
    for (const [name, { reported }] of resource.recurring) {
      // One that has no result yet is still in the queue.
      if (reported !== undefined) this.repeatNow(resource, name);
    }
  }

  repeatNow(resource: LocalResource, name: string): void {
    this.timers.cancel(timerKey(resource, name));
    this.enqueue(resource, name);
  }

  private enqueue(resource: LocalResource, name: string): void {
    const recurring = resource.recurring.get(name);
    if (recurring === undefined) return;
    const now = this.port.now();
    resource.queue.push({
      ...recurring.command,
      queuedAt: now,
      notBefore: now,
      job: 0,
      cancelKeys: [],
    });
    this.executor.advance(now, resource);
  }

  /** Reports the result of a run if it differs from the last one, and sets the time of the next. */
  done(resource: LocalResource, command: ExecutorCommand, outcome: Outcome): void {
    const { operation } = command;
    const name = recurringName(operation);
    const recurring = resource.recurring.get(name);
    if (recurring === undefined) return;
    const againInMs = forgive(this.port, recurring, command, outcome);
    if (againInMs !== undefined) {
      this.timers.set(timerKey(resource, name), againInMs);
      return;
    }
    const text = `${outcome.status}:${outcome.rc}`;
    if (recurring.reported !== text) {
      const first = recurring.reported === undefined;
      recurring.reported = text;
      recurring.hasFailed = isFailure(outcome.status, outcome.rc, operation.targetRc);
      // Only the first result answers a plan, which may ignore its failure. Later ones are always counted.
      if (first) this.executor.report(operation, outcome, command.onFail);
      else this.executor.report(operation, { ...outcome, execMs: 0 }, "");
    }
    this.timers.set(timerKey(resource, name), operation.intervalMs);
  }
}
