/**
 * What an executor knows of one resource: whether it runs, with which parameters, and which of its operations are waiting, in progress or
 * repeated. When they are carried out is up to the executor. The rules are in BEHAVIOUR.md "Running operations".
 */

import type { Millis } from "../../../../base/core.ts";
import { Exit } from "../../../../base/exit.ts";
import type { XmlElement } from "../../../../base/xml/node.ts";
import { OpStatus } from "../../../status/history.ts";
import { AWAITED_DELAY_MS } from "../../../status/operations.ts";
import { provesStopped } from "../../members/activity.ts";
import { type AgentOperation, type Outcome, probes } from "../../members/operations/history.ts";
import { integerIn } from "../../members/parse.ts";
import type { Launch } from "../../replication/claims/things.ts";

/** Operations whose parameters a later stop uses; of monitors, only probes. */
const REMEMBERED = new Set(["start", "monitor", "reload", "reload-agent", "migrate_from"]);

export interface ExecutorCommand {
  operation: AgentOperation;
  readonly callId: number;
  readonly timeoutMs: Millis;
  readonly onFail: string;
  /** A probe that no plan has asked for. Only a find is reported. */
  readonly isSearch?: boolean;
  /** Of a probe: the one that follows if it finds nothing, with the other parameters. */
  nextProbe?: AgentOperation | undefined;
  /** Of that second probe: what the first has found. */
  readonly firstProbe?: { readonly operation: AgentOperation; readonly outcome: Outcome };
  /** Of a probe: the history with only the entry that it has replaced. */
  replaced?: XmlElement | undefined;
  /** Of a probe: the history had the resource running. That entry alone can be older than a migration to this node. */
  wasActive?: boolean | undefined;
  /** Of a stop: it has crossed the result of the last one, and needs no agent. */
  isDone?: boolean;
  readonly queuedAt: Millis;
  /** A start delay holds back this command, and all behind it, until then. */
  readonly notBefore: Millis;
  startedAt: Millis;
  job: number;
  cancelled: boolean;
  /** A stop that has outlasted its `stop-wait`. It goes on, but its plan no longer waits for it. */
  isOverdue?: true;
  /** Transition keys of cancels that wait for this command to end. */
  cancelKeys: string[];
}

export interface Recurring {
  readonly command: ExecutorCommand;
  /** Last reported status and return code; undefined = nothing reported yet. */
  reported: string | undefined;
  /** The last report was a failure. */
  hasFailed: boolean;
  /** When it last ran at once because its failure was cleared. */
  repeatedAt?: Millis;
  /** The misses that were forgiven since the last success, and when the last of them ended. */
  misses?: { readonly count: number; readonly lastAt: Millis } | undefined;
}

/** Returns the name of a recurring operation within its resource. */
export function recurringName({
  operation,
  intervalMs,
}: Pick<AgentOperation, "operation" | "intervalMs">): string {
  return `${operation}_${intervalMs}`;
}

export function startDelay({ attributes }: Pick<AgentOperation, "attributes">): Millis {
  return Math.max(0, integerIn(attributes.get("CRM_meta_start_delay")));
}

/** Returns whether plans wait for the result of an operation: not for a monitor that begins much later. */
export function isAwaited(operation: Pick<AgentOperation, "attributes">): boolean {
  const isRecurring = Number(operation.attributes.get("CRM_meta_interval")) > 0;
  return !isRecurring || startDelay(operation) <= AWAITED_DELAY_MS;
}

/** Returns an operation with the agent and the parameters of an earlier one. */
export function withLaunch(operation: AgentOperation, launch: Launch): AgentOperation {
  const { standard, provider, agent, attributes } = launch;
  const isOfOperation = ([name]: readonly [string, string]): boolean =>
    name.startsWith("CRM_meta_") || name === "crm_feature_set";
  const remembered = [...attributes].filter((pair) => !isOfOperation(pair));
  const own = [...operation.attributes].filter(isOfOperation);
  return { ...operation, standard, provider, agent, attributes: new Map([...remembered, ...own]) };
}

export class LocalResource {
  readonly id: string;
  /** Its last operation, which names its agent. */
  agentOf: AgentOperation;
  /** Commands that wait for the active one. */
  queue: ExecutorCommand[] = [];
  active: ExecutorCommand | undefined;
  /** By `recurringName`. */
  readonly recurring = new Map<string, Recurring>();
  /** The last start, reload or probe. */
  private begun: AgentOperation | undefined;
  /** It runs here, or may. */
  isRunning = false;
  private isPromoted = false;

  constructor(operation: AgentOperation) {
    this.id = operation.resource;
    this.agentOf = operation;
  }

  /** The operations that do not recur and whose result will be reported, in their order. */
  get commands(): readonly ExecutorCommand[] {
    const all = this.active === undefined ? this.queue : [this.active, ...this.queue];
    return all.filter(
      (one) => one.operation.intervalMs === 0 && !one.cancelled && !one.isSearch && !one.isOverdue,
    );
  }

  /** Transition keys of operations without a result; recurring ones are included until their first result. */
  get inFlight(): readonly string[] {
    const single = this.commands;
    const unreported = [...this.recurring.values()].filter(
      ({ reported, command }) => reported === undefined && isAwaited(command.operation),
    );
    return [...single, ...unreported.map(({ command }) => command)].map((c) => c.operation.key);
  }

  /** Returns an operation as it has to be carried out: a stop, or a probe that expects the resource to run, gets the agent and the parameters with which it does. */
  prepared(operation: AgentOperation): AgentOperation {
    const confirms = probes(operation) && operation.targetRc !== Exit.notRunning && this.isRunning;
    if ((operation.operation !== "stop" && !confirms) || this.begun === undefined) return operation;
    return withLaunch(operation, this.begun);
  }

  /**
   * Takes a result, and returns the operation as the history has to record it. Differs: the original records the reload of a primary as a
   * start. Until the next monitor it then looks demoted, and a new plan promotes a second one.
   */
  recorded(operation: AgentOperation, { status, rc }: Outcome): AgentOperation {
    const task = operation.operation;
    if (status !== OpStatus.done) return operation;
    if (task === "promote") this.isPromoted = rc === Exit.ok;
    else if (task === "monitor" && rc === Exit.promoted) this.isPromoted = true;
    else if (["start", "demote", "stop"].includes(task)) this.isPromoted = false;
    const keepsRole = this.isPromoted && task.startsWith("reload") && rc === Exit.ok;
    return keepsRole ? { ...operation, operation: "promote" } : operation;
  }

  /** Returns whether this recurring operation is in progress. */
  isExecuting(name: string): boolean {
    return this.active !== undefined && recurringName(this.active.operation) === name;
  }

  /** Forgets a recurring operation, also in the queue, and returns it; one in progress goes on. */
  withdraw(name: string): Recurring | undefined {
    const recurring = this.recurring.get(name);
    if (recurring === undefined) return undefined;
    this.recurring.delete(name);
    this.queue = this.queue.filter(({ operation }) => recurringName(operation) !== name);
    return recurring;
  }

  /** Learns from the result of an operation whether the resource runs, and with which parameters. */
  ended(done: AgentOperation, { rc, status }: Outcome): void {
    const { operation, intervalMs } = done;
    if (operation !== "notify" && operation !== "migrate_to") {
      this.isRunning = !provesStopped({ operation, intervalMs, rc, status });
    }
    const isRepeated = operation === "monitor" && intervalMs > 0;
    const isFailedReload = operation.startsWith("reload") && rc !== Exit.ok;
    if (REMEMBERED.has(operation) && !isRepeated && !isFailedReload) this.begun = done;
  }
}
