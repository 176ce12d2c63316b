/**
 * Runs operations on this node: one process for each resource at a time, with recurring monitors in between. It decides when an
 * agent runs and what its exit code means, never whether a resource should run. The rules are in BEHAVIOUR.md "Running
 * operations". Instructions of an older ring never get here (lib/SAFETY.md "Safety rules" 6).
 */

import type { Millis } from "../../../../base/core.ts";
import { Exit } from "../../../../base/exit.ts";
import { HOOK_OCCASION, MAY_PUT_BACK } from "../../../../base/fitness.ts";
import { withoutOutput } from "../../../../base/program-output.ts";
import { sameXml } from "../../../../base/xml/diff.ts";
import { attr, idOf, type XmlElement } from "../../../../base/xml/node.ts";
import { isMigration, OpStatus } from "../../../status/history.ts";
import { isConnection } from "../../../status/nodes.ts";
import { stoppingUntil } from "../../../status/overdue-stops.ts";
import { isKnownDown, provesStopped } from "../../members/activity.ts";
import type { Context } from "../../members/context.ts";
import { AgentLog } from "../../members/operations/agent-log.ts";
import {
  type AgentOperation,
  afterEarlierRuns,
  foundActive,
  historyUpdate,
  isRecorded,
  keyOutsidePlans,
  type Outcome,
  pendingUpdate,
  probes,
  withIgnored,
} from "../../members/operations/history.ts";
import type { Launch } from "../../replication/claims/things.ts";
import type { JobDoneEvent } from "../../values/api.ts";
import { withLock } from "../../values/shutdown-locks.ts";
import {
  emptyLrm,
  hasFailure,
  historyIn,
  withHistory,
  withoutHistory,
} from "../../values/status-section.ts";
import { shiftedTimes } from "../../values/times.ts";
import { isOfAddresses, isOfHook } from "../watching/subjects.ts";
import { AgentMetadata } from "./agent-metadata.ts";
import { checksRunning, EarlyMonitors } from "./early-monitors.ts";
import { agentRun, IS_MANAGED } from "./environment.ts";
import { agentResult } from "./exit-status.ts";
import { findOrFirst, probeAgain, probeWith } from "./former-parameters.ts";
import { knownResult } from "./known-results.ts";
import { lastResort } from "./last-resort.ts";
import { fallOf } from "./misses.ts";
import { announcesOwnEnd, hasJustStopped, overtake, STOPPING_OPERATIONS } from "./overtaking.ts";
import { type ExecutorPort, type JobEnd, timerOf } from "./port.ts";
import { RecurringOperations } from "./recurring.ts";
import { lastResult, wasActive, withHistoryKept } from "./repeated-probes.ts";
import {
  type ExecutorCommand,
  isAwaited,
  LocalResource,
  recurringName,
  startDelay,
} from "./resource.ts";
import { SlowStops } from "./slow-stops.ts";
import { TimerJobs } from "./timer-jobs.ts";

/** A result that waits for its agent's meta-data. */
interface Unreported {
  readonly operation: AgentOperation;
  readonly outcome: Outcome;
  readonly onFail: string;
}

export class Executor {
  private readonly resources = new Map<string, LocalResource>();
  private readonly context: Context;
  private nextCall = 1;
  /** The history of this node's own resources (lib/SAFETY.md "Safety rules" 3). */
  lrm: XmlElement;
  readonly metadata: AgentMetadata;
  private readonly agentLog: AgentLog;
  private unreported: Unreported[] = [];
  private readonly recurring: RecurringOperations;
  readonly early: EarlyMonitors;
  readonly slowStops: SlowStops;
  readonly timers: TimerJobs;

  /** By resource, the action during which the previous manager died. */
  private readonly interrupted: Map<string, string>;
  /** The fence devices that the previous manager ran, until they have an operation. */
  private devices = new Set<string>();

  constructor(
    private readonly port: ExecutorPort,
    interrupted?: ReadonlyMap<string, string>,
  ) {
    this.interrupted = new Map(interrupted);
    this.context = port.context;
    this.lrm = emptyLrm(port.remote ?? port.context.self.id);
    this.metadata = new AgentMetadata(port.context);
    this.agentLog = new AgentLog((level, text) => port.context.logOutput(level, text));
    this.slowStops = new SlowStops(port.context, (stop, ms) => this.reportOverdue(stop, ms));
    this.timers = new TimerJobs(port);
    this.recurring = new RecurringOperations(port, {
      advance: (resource) => this.advance(resource),
      abort: (command) => this.abort(command),
      report: (operation, outcome, onFail) => this.report(operation, outcome, onFail),
      dropped: (resource) => this.early.dropped(resource),
    });
    this.early = new EarlyMonitors(port, {
      repeatNow: (resource, name) => this.recurring.repeatNow(resource, name),
      search: (resource, probe, timeoutMs) => {
        resource.queue.push({ ...this.command(probe, timeoutMs, ""), isSearch: true });
        this.advance(resource);
      },
    });
  }

  /** Fence devices have no process, so those of the previous manager go on here. Starting them elsewhere could push services aside. */
  continueDevices(ids: readonly string[]): void {
    this.devices = new Set(ids);
  }

  /** The CIB has this history of ours: if nothing has changed since it was published, one copy in memory is enough. */
  published(history: XmlElement): void {
    if (sameXml(this.lrm, history)) this.lrm = history;
  }

  /** Adapts the times in our history to another clock. */
  shiftTimes(seconds: number): void {
    this.lrm = shiftedTimes(this.lrm, seconds);
  }

  /** Transition keys of operations without a result; recurring ones are included until their first result. */
  get inFlight(): readonly string[] {
    const unreported = this.unreported.map((waiting) => waiting.operation.key);
    const resources = [...this.resources.values()];
    return [...unreported, ...resources.flatMap((resource) => resource.inFlight)];
  }

  private resource(operation: AgentOperation): LocalResource {
    const known = this.resources.get(operation.resource);
    if (known !== undefined) {
      known.agentOf = operation;
      return known;
    }
    const made = new LocalResource(operation);
    made.isRunning = this.devices.delete(made.id);
    this.resources.set(operation.resource, made);
    return made;
  }

  /**
   * Takes an instruction. The CIB already has the pending entry; this adds it to our own history.
   * @param former with what the resource may be running here
   * @param shared the history in the CIB before this instruction
   */
  accept(
    operation: AgentOperation,
    timeoutMs: Millis,
    onFail: string,
    former?: Launch,
    shared?: XmlElement,
  ): void {
    const resource = this.resource(operation);
    // An overdue stop has a result too, but is still in progress.
    const isDone =
      operation.operation === "stop" &&
      resource.active === undefined &&
      hasJustStopped(historyIn(this.lrm, resource.id), shared);
    const history = probes(operation) ? historyIn(this.lrm, resource.id) : undefined;
    if (probes(operation)) this.forgetPast(resource.id, keyOutsidePlans(operation));
    if (isRecorded(operation.operation))
      this.record(pendingUpdate(operation, this.context.epoch()));
    const giveWay = (key: string): void => {
      this.context.ack(key, 0, OpStatus.cancelled);
      // No later operation replaces the entry of a migration, so it would stay pending forever.
      this.forgetEntries(
        resource.id,
        (entry) => isMigration(entry) && attr(entry, "transition-key") === key,
      );
    };
    const isUrgent = this.port.mustStop() || operation.overtakes === true;
    if (isUrgent && overtake(resource, operation, giveWay, (c) => this.abort(c))) return;
    // The monitors stay, because quorum may return before the stop.
    if (isUrgent && announcesOwnEnd(operation)) this.recurring.putOff(resource);
    const command = this.command(resource.prepared(operation), timeoutMs, onFail);
    const other = command.operation === operation ? former : operation;
    if (other !== undefined && probes(operation))
      command.nextProbe = probeWith(command.operation, other);
    command.isDone = isDone;
    command.replaced = history && lastResult(history);
    command.wasActive = history && wasActive(history);
    if (operation.intervalMs > 0) {
      this.recurring.add(resource, command);
    } else if (operation.operation !== "monitor" && operation.operation !== "notify") {
      for (const name of [...resource.recurring.keys()]) this.endRecurring(resource, name);
    }
    if (isAwaited(operation)) resource.queue.push(command);
    else this.recurring.beginLater(resource, command);
    this.advance(resource);
    this.metadata.want(operation, () => this.reportAwaited());
  }

  private command(operation: AgentOperation, timeoutMs: Millis, onFail: string): ExecutorCommand {
    const { now } = this.context;
    return {
      operation,
      callId: this.nextCall++,
      timeoutMs,
      onFail,
      queuedAt: now,
      notBefore: now + startDelay(operation),
      startedAt: now,
      job: 0,
      cancelled: false,
      cancelKeys: [],
    };
  }

  /**
   * Ends a recurring operation because its resource changes. If it never succeeded, its entry still says "pending" and is
   * deleted.
   */
  private endRecurring(resource: LocalResource, name: string): void {
    const key = resource.recurring.get(name)?.command.operation.key ?? "";
    this.recurring.drop(resource, name);
    const id = `${resource.id}_${name}`;
    const entry = historyIn(this.lrm, resource.id)?.children.find((one) => idOf(one) === id);
    const isPending = entry !== undefined && attr(entry, "op-status") === String(OpStatus.pending);
    if (isPending) this.forgetEntry(resource.id, id, key);
  }

  /** A probe replaces the entry of the last stop, without which earlier migrations and monitors would seem to go on. */
  private forgetPast(id: string, key = ""): void {
    const history = historyIn(this.lrm, id);
    if (history === undefined || !isKnownDown(history)) return;
    this.forgetEntries(id, (entry) => !idOf(entry).startsWith(`${id}_last_`), key);
  }

  private forgetEntries(id: string, isChosen: (entry: XmlElement) => boolean, key = ""): void {
    const entries = historyIn(this.lrm, id)?.children.filter(isChosen) ?? [];
    for (const entry of entries) this.forgetEntry(id, idOf(entry), key);
  }

  /** Cancels a recurring operation. Deleting its entry confirms the cancel, even if the operation is not known. */
  cancel(resourceId: string, operation: string, intervalMs: number, key: string): void {
    const resource = this.resources.get(resourceId);
    const name = recurringName({ operation, intervalMs });
    const entry = `${resourceId}_${operation}_${intervalMs}`;
    if (resource?.recurring.has(name) === true) {
      const executing = resource.isExecuting(name) ? resource.active : undefined;
      this.recurring.drop(resource, name);
      if (executing !== undefined) {
        executing.cancelKeys.push(key);
        return;
      }
    }
    this.forgetEntry(resourceId, entry, key);
  }

  private forgetEntry(resource: string, entry: string, key: string): void {
    this.lrm = withoutHistory(this.lrm, resource, entry);
    const owner = this.port.remote !== undefined && { node: this.port.remote };
    this.context.multicast({ kind: "history-deleted", ...owner, resource, entry, key });
  }

  /** Forgets a resource, as for a clean-up, or all if the id is "". Operations in progress stay. */
  forget(resourceId: string, key = ""): void {
    const pending: AgentOperation[] = [];
    for (const [id, resource] of [...this.resources]) {
      if (resourceId !== "" && id !== resourceId) continue;
      this.recurring.dropAll(resource);
      this.early.end(id);
      pending.push(...resource.commands.map(({ operation }) => operation));
      if (resource.active === undefined && resource.queue.length === 0) {
        this.resources.delete(id);
      }
    }
    this.forgetEntry(resourceId, "", key);
    const recorded = pending.filter(({ operation }) => isRecorded(operation));
    for (const operation of recorded) this.record(pendingUpdate(operation, this.context.epoch()));
    // The status has to go on showing them.
    if (recorded.length > 0) this.port.publish();
  }

  /** Deletes the entry of a resource's last failure. If a monitor still fails, this is reported again. */
  forgetFailure(resourceId: string): void {
    this.lrm = withoutHistory(this.lrm, resourceId, `${resourceId}_last_failure_0`);
    const resource = this.resources.get(resourceId);
    if (resource !== undefined) this.recurring.repeatFailed(resource);
  }

  /** Records a failure that no agent has reported. It belongs to no plan. */
  fail(agent: AgentOperation, exitReason: string): void {
    const key = `0:-1:0:${this.context.uuid()}`;
    const operation = { ...agent, operation: "asyncmon", intervalMs: 0, key };
    const outcome: Outcome = {
      callId: this.nextCall++,
      rc: 1,
      status: OpStatus.done,
      exitReason,
      changed: this.context.epoch(),
      execMs: 0,
      queueMs: 0,
    };
    this.report(operation, outcome, "");
  }

  /**
   * A resource has failed between two monitors: runs its monitors at once. If there are none yet, the failure is recorded like one that
   * an administrator reports.
   */
  onTrouble(resourceId: string, reason: string): void {
    const resource = this.resources.get(resourceId);
    if (resource === undefined) return;
    this.recurring.repeatAll(resource);
    if (resource.recurring.size === 0) this.markFailed(resourceId, reason);
  }

  /** Records that a resource has failed, although its monitors may not notice it. It has to be running. */
  markFailed(resourceId: string, reason: string): void {
    const resource = this.resources.get(resourceId);
    if (resource?.isRunning) this.fail(resource.agentOf, reason);
  }

  private advance(resource: LocalResource): void {
    const { context, port } = this;
    const { now } = context;
    if (resource.active !== undefined) return;
    const command = resource.queue[0];
    if (command === undefined) return;
    if (command.notBefore > now) {
      const timer = timerOf(port, `start-delay:${resource.id}`);
      context.after(timer, command.notBefore - now, () => this.advance(resource));
      return;
    }
    resource.queue.shift();
    resource.active = command;
    command.startedAt = now;
    command.job = context.newJob();
    const { operation, job, timeoutMs } = command;
    const end = (event: JobDoneEvent): void => this.ended(resource, command, event);
    const known = command.isDone
      ? { exit: Exit.ok }
      : knownResult(operation, resource.isRunning, this.interrupted.get(resource.id));
    this.interrupted.delete(resource.id);
    if (known !== undefined) {
      end({ kind: "job-done", job, timedOut: false, stdout: "", stderr: "", execMs: 0, ...known });
    } else if (operation.standard === "stonith") this.port.monitorDevice(operation, timeoutMs, end);
    else if (isConnection(operation)) this.port.connect(operation, timeoutMs, end);
    else this.runAgent(command, end);
  }

  private runAgent(command: ExecutorCommand, end: JobEnd): void {
    const { context, port } = this;
    const { operation, job, timeoutMs } = command;
    const marked = this.marked(command);
    const plain = agentRun(marked, this.metadata.of(operation), job, timeoutMs);
    const run = this.timers.begin(command, plain);
    const isOwnStop = operation.operation === "stop" && port.remote === undefined;
    const waitMs = isOwnStop ? context.settings.stopWaitMs(operation.resource) : undefined;
    if (waitMs === undefined) port.run(run, end, marked);
    else
      this.slowStops.begin(command, waitMs, () =>
        port.run({ ...run, isHurried: true }, end, marked),
      );
  }

  /** Lets the plan go on without a stop. */
  private reportOverdue(command: ExecutorCommand, withinMs: Millis): void {
    const execMs = this.context.now - command.startedAt;
    const ok = { exit: 0, timedOut: false, stdout: "", stderr: "", execMs };
    const outcome = this.outcomeOf(command, { kind: "job-done", job: command.job, ...ok });
    this.report(command.operation, { ...outcome, endsWithinMs: withinMs }, command.onFail);
  }

  /** Returns the operation with what its agent has to know about the present configuration. */
  private marked(command: ExecutorCommand): AgentOperation {
    const { operation } = command;
    const { standard, resource, attributes } = operation;
    const { settings, self } = this.context;
    const isUnit = operation.operation === "monitor" && ["systemd", "service"].includes(standard);
    const isAddresses =
      operation.intervalMs > 0 && checksRunning(command) && isOfAddresses(operation);
    const withMark = (name: string, value: string): AgentOperation => ({
      ...operation,
      attributes: new Map([...attributes, [name, value]]),
    });
    if (!isUnit && !isAddresses && !isOfHook(operation)) {
      const fall = fallOf(this.port, operation);
      return fall === undefined ? operation : withMark("fall", `${fall}`);
    }
    // Somebody may have moved or routed the addresses of an unmanaged service by hand.
    if (settings.isUnmanaged(resource, this.port.remote ?? self.uname))
      return withMark(IS_MANAGED, "false");
    if (isOfHook(operation)) {
      const kind = settings.primitive(resource)?.requires === "nothing" ? "nothing" : "quorum";
      const isStart = operation.operation === "start";
      return withMark(
        HOOK_OCCASION,
        this.early.hooks.occasion(kind, isStart, this.port.mustStop()),
      );
    }
    const local = isAddresses ? this.resources.get(resource) : undefined;
    const mayPutBack = local && !this.port.mustStop() && this.early.restartsHere(local);
    return mayPutBack ? withMark(MAY_PUT_BACK, "true") : operation;
  }

  /** Handles the end of an agent. */
  private ended(resource: LocalResource, command: ExecutorCommand, event: JobDoneEvent): void {
    const { operation } = command;
    this.timers.ended(command);
    if (command.cancelled) {
      const entry = `${resource.id}_${operation.operation}_${operation.intervalMs}`;
      for (const key of command.cancelKeys) this.forgetEntry(resource.id, entry, key);
      this.next(resource);
      return;
    }
    const outcome = this.early.withHeadStart(resource, command, this.outcomeOf(command, event));
    this.agentLog.ended(operation, outcome, event.stderr);
    if (command.isSearch) {
      if (!foundActive({ ...operation, rc: outcome.rc })) {
        this.next(resource);
        return;
      }
      this.forgetPast(resource.id);
    }
    const again = probeAgain(command, outcome, this.context.now);
    if (again !== undefined) {
      resource.queue.unshift(again);
      this.next(resource);
      return;
    }
    if (command.firstProbe !== undefined) {
      this.done(resource, ...findOrFirst(command, command.firstProbe, outcome));
      return;
    }
    if (operation.intervalMs > 0) this.early.ended(resource, command, outcome, event.stdout);
    // A resource that cannot even demote in time will not stop either.
    const isStuck =
      (operation.operation === "stop" && outcome.rc !== 0) ||
      (operation.operation === "demote" && outcome.status === OpStatus.timeout);
    // A stateless service may have no fence device that would end it.
    const mayKill = this.port.remote === undefined && command.onFail !== "block";
    const isStateless = (): boolean => this.context.settings.isStateless(resource.id);
    if (!isStuck || !(this.port.mustStop() || command.isOverdue || (mayKill && isStateless()))) {
      this.done(resource, command, outcome);
      return;
    }
    const reason = withoutOutput(outcome.exitReason) || `its agent returned ${outcome.rc}`;
    lastResort(this.context, operation, this.metadata.of(operation), reason, (isDown) => {
      const better = { ...outcome, rc: 0, status: OpStatus.done, exitReason: "" };
      this.done(resource, command, isDown ? better : outcome);
    });
  }

  /** Records the result of a command and starts the next one. */
  private done(resource: LocalResource, command: ExecutorCommand, result: Outcome): void {
    const { operation } = command;
    const outcome = withHistoryKept(this.port, command, result);
    resource.ended(operation, outcome);
    // No stop follows that would end the monitors of a resource that was stopped by hand.
    for (const [name, one] of probes(operation) && !resource.isRunning ? resource.recurring : [])
      if (checksRunning(one.command)) this.endRecurring(resource, name);
    if (operation.intervalMs === 0) this.early.changed(resource, command);
    const again = this.early.repeated(command, outcome);
    // After a clean-up, no mark is left to remove, and the controller needs the result like any other.
    const isMarked = command.isOverdue && stoppingUntil(historyIn(this.lrm, resource.id));
    if (again !== undefined) resource.queue.unshift(again);
    else if (isMarked) this.report(operation, { ...outcome, endsWithinMs: 0 }, command.onFail);
    else if (operation.intervalMs > 0) this.recurring.done(resource, command, outcome);
    else if (isRecorded(operation.operation)) this.report(operation, outcome, command.onFail);
    else this.context.ack(operation.key, outcome.rc, outcome.status);
    this.slowStops.ended(command);
    this.next(resource);
  }

  private next(resource: LocalResource): void {
    resource.active = undefined;
    this.advance(resource);
    this.early.resume(resource);
  }

  private outcomeOf(command: ExecutorCommand, event: JobDoneEvent): Outcome {
    const { standard, operation, agent } = command.operation;
    return {
      callId: command.callId,
      cause: event.cause,
      ...agentResult(event, standard, operation, agent, command.timeoutMs),
      changed: this.context.epoch() - Math.floor(event.execMs / 1000),
      execMs: Math.round(event.execMs),
      queueMs: Math.max(0, Math.round(command.startedAt - command.queuedAt)),
    };
  }

  /** Reports a result, or holds it back until the agent's meta-data is known. */
  private report(operation: AgentOperation, result: Outcome, onFail: string): void {
    if (this.metadata.isAwaited(operation)) {
      this.unreported.push({ operation, outcome: result, onFail });
      return;
    }
    const before = historyIn(this.lrm, operation.resource);
    const outcome = operation.intervalMs > 0 ? afterEarlierRuns(result, before) : result;
    const recorded = this.resources.get(operation.resource)?.recorded(operation, outcome);
    const isStopped = provesStopped({ ...operation, ...outcome });
    const made = historyUpdate(recorded ?? operation, outcome, this.metadata.of(operation));
    const plain = outcome.confirms ?? made;
    // What may run on a remote node is stored, and ends only with a proof (rule 25).
    const isIgnored = operation.operation === "stop" && onFail === "ignore" && !this.port.remote;
    const entries = isIgnored && !isStopped ? withIgnored(plain) : plain;
    const update = withLock(entries, before, isStopped, operation.shutdownLock);
    this.record(update);
    this.port.result(operation, outcome, onFail, update);
  }

  private reportAwaited(): void {
    for (const { operation, outcome, onFail } of this.unreported.splice(0))
      this.report(operation, outcome, onFail);
  }

  private record(update: XmlElement): void {
    this.lrm = withHistory(this.lrm, update);
  }

  /**
   * Prepares for stopping everything at once, without the help of the cluster: aborts operations, except stops and demotes. The
   * history of resources with aborted or failed operations is deleted, so that they are probed again. A stop keeps its entry, which
   * makes the stops of what it needs wait.
   */
  abortOperations(): void {
    for (const resource of this.resources.values()) {
      const { active } = resource;
      this.recurring.dropAll(resource);
      const aborted = active?.operation.operation === "stop" ? undefined : active;
      const isBusy = [aborted, ...resource.queue].some((c) => c?.operation.intervalMs === 0);
      resource.queue = [];
      if (active !== undefined && !STOPPING_OPERATIONS.has(active.operation.operation)) {
        this.abort(active);
      }
      if (isBusy || this.hasFailed(resource.id)) {
        this.lrm = withoutHistory(this.lrm, resource.id, "");
      }
    }
  }

  /** Kills the agent of a command; its result does not count. */
  private abort(command: ExecutorCommand): void {
    command.cancelled = true;
    this.port.kill(command.job);
  }

  private hasFailed(id: string): boolean {
    const history = historyIn(this.lrm, id);
    return history !== undefined && hasFailure(history);
  }

  /** The connection to its remote node has ended: it runs and reports nothing more. */
  close(): void {
    for (const key of this.inFlight) this.context.ack(key, Exit.error, OpStatus.error);
    this.unreported = [];
    this.context.cancelAll(timerOf(this.port, ""));
  }

  /** No agent is running. */
  get isIdle(): boolean {
    return this.resources.values().every(({ active }) => active === undefined);
  }

  /** Resources that run here, as far as is known. */
  get runningResources(): readonly string[] {
    return [...this.resources.values()].filter((r) => r.isRunning).map((r) => r.id);
  }
}
