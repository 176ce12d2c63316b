/**
 * Runs fence agents on this node: limits how many run at once for each device, decides which goes first, and retries failed calls
 * (FENCING.md "Calls of agents"). It does not know why a node is fenced.
 */

import type { Millis } from "../../../base/core.ts";
import { OpStatus } from "../../status/history.ts";
import type { JobDoneEvent } from "../api.ts";
import type { Context, KeyedTimers } from "../context.ts";
import { linesToLog } from "../operations/agent-log.ts";
import { type Abilities, readAbilities } from "./agent.ts";
import type { Device, FenceAgentAction } from "./device.ts";
import { isFencingAction, seconds } from "./operations.ts";

/** Pause between two attempts, so that a busy power switch can close its session. */
const PAUSE_MS = 1000;
/** A failed call is not retried if it has used up more than this fraction of its timeout. */
const RETRY_SHARE = 0.7;
const METADATA_MS = 10_000;
/** If reading an agent's meta-data fails, it is tried again after this pause, which doubles each time up to a maximum. */
const ASK_AGAIN_MS = 10_000;
const ASK_AGAIN_MAX_MS = 160_000;

export interface Call {
  readonly device: Device;
  readonly action: FenceAgentAction;
  readonly target?: string;
  /** Boot id of the target: the result of a call against an earlier boot does not count for this one. */
  readonly bootId?: string;
  readonly timeoutMs: Millis;
}

export interface CallResult {
  /** Exit code; undefined if the agent did not exit by itself. */
  readonly exit: number | undefined;
  /** An `OpStatus`. */
  readonly status: number;
  readonly reason: string;
  readonly output: string;
  readonly pid: number | undefined;
  /** The end of the last attempt. */
  readonly event: JobDoneEvent;
}

interface Task {
  readonly call: Call;
  readonly then: ((result: CallResult) => void)[];
  readonly since: Millis;
  tries: number;
}

interface Known {
  readonly abilities: Abilities | undefined;
  /** If `abilities` is missing, do not ask again before then. */
  readonly until: Millis;
  readonly pauseMs: Millis;
}

/** Returns the result of a call from the end of its agent. */
export function resultOf(event: JobDoneEvent, agent: string, timeoutMs: Millis): CallResult {
  const { exit, stdout: output, pid } = event;
  const common = { exit, output, pid, event };
  const lastLine = linesToLog(event.stderr).at(-1)?.trim() ?? "";
  if (event.missing === "not-installed") {
    const reason = event.reason ?? `${agent}: No such file or directory`;
    return { ...common, status: OpStatus.notInstalled, reason };
  }
  if (event.missing === "not-permitted") {
    const reason = event.reason ?? `${agent}: Permission denied`;
    return { ...common, status: OpStatus.error, reason };
  }
  if (event.timedOut) {
    const reason = `${agent} did not complete within ${seconds(timeoutMs)}`;
    return { ...common, status: OpStatus.timeout, reason };
  }
  if (exit === undefined) {
    return { ...common, status: OpStatus.error, reason: `${agent} was killed by a signal` };
  }
  return { ...common, status: OpStatus.done, reason: exit === 0 ? "" : lastLine };
}

export class FenceCalls {
  /** Waiting tasks of each device, in the order in which they will run. */
  private readonly queues = new Map<string, Task[]>();
  private readonly running = new Map<number, Task>();
  /** Tasks between two attempts, by the job of the first. */
  private readonly paused = new Map<string, Task>();
  private readonly retries: KeyedTimers;
  /** Jobs that read meta-data, and who waits for it. */
  private readonly asked = new Map<
    number,
    { readonly agent: string; readonly then: (() => void)[] }
  >();
  private readonly known = new Map<string, Known>();

  constructor(
    private readonly context: Context,
    private readonly nodeIdOf: (node: string) => number | undefined,
  ) {
    this.retries = context.timers("fence-retry", (job) => this.retry(job));
  }

  /** Returns what an agent can do; undefined if its meta-data is not known. */
  abilities(agent: string): Abilities | undefined {
    return this.known.get(agent)?.abilities;
  }

  /** Calls `then` once the agent's meta-data is known, or could not be read. */
  whenKnown(device: Device, then: () => void): void {
    const { agent } = device;
    const known = this.known.get(agent);
    if (known !== undefined && (known.abilities !== undefined || known.until > this.context.now)) {
      then();
      return;
    }
    const same = [...this.asked.values()].find((one) => one.agent === agent);
    same?.then.push(then);
    if (same !== undefined) return;
    const job = this.context.newJob();
    this.asked.set(job, { agent, then: [then] });
    this.run(job, { device, action: "metadata", timeoutMs: METADATA_MS }, METADATA_MS);
  }

  /** Runs an agent as soon as its device is free. If the same fencing is already in progress, its result is used instead. */
  begin(call: Call, then: (result: CallResult) => void): void {
    const tasks = [...this.running.values(), ...this.paused.values(), ...this.queueOf(call.device)];
    const same = tasks.find((task) => isFencingAction(call.action) && isSame(task.call, call));
    if (same !== undefined) {
      same.then.push(then);
      return;
    }
    this.queue({ call, then: [then], since: this.context.now, tries: 0 });
  }

  private queueOf({ id }: Device): Task[] {
    const queue = this.queues.get(id) ?? [];
    this.queues.set(id, queue);
    return queue;
  }

  /** Queues a task; fencing goes before queries. */
  private queue(task: Task): void {
    const queue = this.queueOf(task.call.device);
    const isQuery = ({ call }: Task): boolean => !isFencingAction(call.action);
    const at = isQuery(task) ? -1 : queue.findIndex(isQuery);
    queue.splice(at < 0 ? queue.length : at, 0, task);
    this.advance(task.call.device);
  }

  private advance(device: Device): void {
    const queue = this.queueOf(device);
    for (;;) {
      const busy = [...this.running.values()].filter(({ call }) => call.device.id === device.id);
      if (queue.length === 0 || busy.length >= device.limit) return;
      const task = queue.shift()!;
      const job = this.context.newJob();
      task.tries++;
      this.running.set(job, task);
      this.run(job, task.call, this.timeLeft(task));
    }
  }

  private timeLeft({ call, since, tries }: Task): Millis {
    const used = tries > 1 ? this.context.now - since : 0;
    return Math.max(PAUSE_MS, call.timeoutMs - used);
  }

  private run(job: number, { device, action, target }: Call, timeoutMs: Millis): void {
    const { hostArgument, takesNodeId = false } = this.abilities(device.agent) ?? {};
    const nodeId = takesNodeId && target !== undefined ? this.nodeIdOf(target) : undefined;
    this.context.effect({
      kind: "run",
      job,
      standard: "stonith",
      provider: undefined,
      agent: device.agent,
      action,
      environment: { PCMK_service: "pacemaker-fenced", OCF_OUTPUT_FORMAT: "log" },
      input: device.input(action, target, hostArgument, nodeId),
      timeoutMs,
      resource: device.id,
    });
  }

  /** Takes the result of a job; returns false if it is not ours. */
  jobDone(event: JobDoneEvent): boolean {
    const asked = this.asked.get(event.job);
    if (asked !== undefined) {
      this.asked.delete(event.job);
      this.onMetadata(asked.agent, event);
      for (const then of asked.then) then();
      return true;
    }
    const task = this.running.get(event.job);
    if (task === undefined) return false;
    this.running.delete(event.job);
    const { device, action, timeoutMs } = task.call;
    const result = resultOf(event, device.agent, timeoutMs);
    this.logErrorOutput(event, result, device.agent);
    const isOver = this.context.now - task.since > RETRY_SHARE * timeoutMs;
    const failed =
      result.status === OpStatus.done && result.exit !== 0 && !this.isAnswer(task, result);
    if (failed && !isOver && task.tries < device.tries(action)) this.pause(task, String(event.job));
    else for (const then of task.then) then(result);
    this.advance(device);
    return true;
  }

  /** The exit code of `status` is the state of the node. Only `pcmk_status_retries` makes 1, "unknown", a reason to ask again. */
  private isAnswer({ call: { action, device } }: Task, { exit }: CallResult): boolean {
    return action === "status" && (exit !== 1 || device.setting("status_retries") === undefined);
  }

  private logErrorOutput({ stderr }: JobDoneEvent, { pid, exit }: CallResult, agent: string): void {
    if (exit === 0) return;
    for (const line of linesToLog(stderr)) {
      this.context.log("warning", `${agent}[${pid ?? 0}] stderr: [ ${line.trim()} ]`);
    }
  }

  private pause(task: Task, job: string): void {
    this.paused.set(job, task);
    this.retries.set(job, PAUSE_MS);
  }

  private retry(job: string): void {
    const task = this.paused.get(job);
    this.paused.delete(job);
    if (task !== undefined) this.queue(task);
  }

  private onMetadata(agent: string, event: JobDoneEvent): void {
    const abilities = event.exit === 0 ? readAbilities(event.stdout, agent) : undefined;
    const before = this.known.get(agent);
    const pauseMs = Math.min(ASK_AGAIN_MAX_MS, 2 * (before?.pauseMs ?? ASK_AGAIN_MS / 2));
    this.known.set(agent, { abilities, until: this.context.now + pauseMs, pauseMs });
    if (abilities === undefined) {
      const { reason } = resultOf(event, agent, METADATA_MS);
      const why = reason === "" ? "invalid output" : reason;
      this.context.log("warning", `Cannot read the meta-data of fence agent ${agent}: ${why}`);
    }
  }
}

function isSame(a: Call, b: Call): boolean {
  if (a.device.id !== b.device.id) return false;
  return a.action === b.action && a.target === b.target && a.bootId === b.bootId;
}
