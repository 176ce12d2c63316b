/** What an executor needs from its surroundings. */
import type { Millis } from "../../../../base/core.ts";
import type { XmlElement } from "../../../../base/xml/node.ts";
import type { TimerPlace } from "../../../status/timers.ts";
import type { Context } from "../../members/context.ts";
import type { AgentOperation, Outcome } from "../../members/operations/history.ts";
import type { JobDoneEvent, RunEffect } from "../../values/api.ts";

export type JobEnd = (event: JobDoneEvent) => void;

export interface ExecutorPort {
  readonly context: Context;
  /** The remote node on which its resources are; undefined for this host. */
  readonly remote: string | undefined;
  /** Runs an agent where they are. */
  run(effect: RunEffect, then: JobEnd, operation: AgentOperation): void;
  kill(job: number): void;
  /** Lets the stop of a timer end the timer's job, instead of waiting for it. */
  hurry(job: number): void;
  /** Tells this member's records that a timer starts on a remote node. */
  startsRemoteTimer(name: TimerPlace): void;
  /** Starts, stops or monitors the connection to a remote node, which has no process of its own. */
  connect(operation: AgentOperation, timeoutMs: Millis, then: JobEnd): void;
  /** Runs the monitor of a fence device. */
  monitorDevice(operation: AgentOperation, timeoutMs: Millis, then: JobEnd): void;
  /** Multicasts a result with its history entries. */
  result(operation: AgentOperation, outcome: Outcome, onFail: string, update: XmlElement): void;
  /** Multicasts the histories of this member. */
  publish(): void;
  /** Other nodes may take over what runs here, so a failed stop must be followed up. */
  mustStop(): boolean;
  /** Returns a clause about a recovery that waits for the operation of this resource; undefined if there is none. */
  heldUpRecovery(resource: string): string | undefined;
  /** Returns whether the failure of a probe after a maintenance can wait until the other nodes have been asked. */
  mayExcuse(resource: string): boolean;
}

/** Returns the name of a timer of this executor. */
export function timerOf({ remote }: ExecutorPort, name: string): string {
  return remote === undefined ? name : `remote:${remote} ${name}`;
}
