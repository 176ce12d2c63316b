/** What an executor needs from its surroundings. */
import type { LogLevel, Millis } from "../../../base/core.ts";
import type { XmlElement } from "../../../base/xml/node.ts";
import type { JobDoneEvent, RunEffect } from "../api.ts";
import type { Effect, KeyedTimers } from "../context.ts";
import type { AgentOperation, Outcome } from "../operations/history.ts";

export interface ExecutorPort {
  /** The resources run on this host, which can watch them. */
  readonly isLocal: boolean;
  isUnmanaged(resource: string): boolean;
  /** Whether it is deleted, or has `target-role=Stopped`. */
  isDisabled(resource: string): boolean;
  /** Whether it has a `migration-threshold`. */
  movesAfterFailures(resource: string): boolean;
  newJob(): number;
  effect(effect: Effect): void;
  /** Declares timers of which there is one for each key. */
  timers(kind: string, expired: (key: string) => void): KeyedTimers;
  /** Runs an agent where this executor's resources are; its `job-done` follows. */
  run(effect: RunEffect, operation: AgentOperation): void;
  /** Returns the operation with what its agent has to know about the present configuration. */
  marked(operation: AgentOperation): AgentOperation;
  /** Starts, stops or monitors the connection to a remote node, which has no process of its own. */
  connect(operation: AgentOperation, timeoutMs: Millis, then: (event: JobDoneEvent) => void): void;
  /** Runs the monitor of a fence device. */
  monitorDevice(
    operation: AgentOperation,
    timeoutMs: Millis,
    then: (event: JobDoneEvent) => void,
  ): void;
  log(level: LogLevel, text: string): void;
  /** Multicasts a result with its history entries. */
  result(operation: AgentOperation, outcome: Outcome, onFail: string, update: XmlElement): void;
  /** Returns at which miss in a row this monitor fails. */
  missThreshold(operation: AgentOperation): number;
  /** Logs and multicasts a miss that was forgiven. */
  missed(operation: AgentOperation, outcome: Outcome, count: number, threshold: number): void;
  /** Multicasts a result that leaves no history. */
  ack(key: string, rc: number, status: number): void;
  /** Multicasts that a history entry was deleted, which also confirms the cancel of a monitor. */
  deleted(resource: string, entry: string, key: string): void;
  /** Epoch seconds by the cluster's clock. */
  epoch(): number;
  now(): Millis;
  /** Other nodes may take over what runs here, so a failed stop must be followed up. */
  mustStop(): boolean;
}
