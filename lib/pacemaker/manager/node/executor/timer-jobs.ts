/**
 * Keeps the record of each systemd timer's runs, for the node that gets the timer next, and decides whether a stop may go on waiting for
 * a job (../../BEHAVIOUR.md "Timers").
 */

import type { Millis } from "../../../../base/core.ts";
import { attr, idOf } from "../../../../base/xml/node.ts";
import type { CibDoc } from "../../../cib/document.ts";
import { isStoppedOnPurpose } from "../../../status/services.ts";
import {
  isNewer,
  parseTimerNews,
  recordKey,
  TIMERS_ATTRIBUTE,
  type TimerNews,
  type TimerPlace,
  type TimerRecord,
} from "../../../status/timers.ts";
import { rootOf } from "../../../status/tree.ts";
import { timerOfAgent, timerOfResource } from "../../../systemd/names.ts";
import type { TimerReport } from "../../../systemd/timer-steps.ts";
import type { Context } from "../../members/context.ts";
import { integerIn } from "../../members/parse.ts";
import { hostOf } from "../../replication/remote/state.ts";
import type { RunEffect } from "../../values/api.ts";
import { TIMERS_FILE } from "../../values/files.ts";
import {
  attributesIn,
  nameIn,
  nodeStates,
  transientAttributes,
} from "../../values/status-section.ts";
import { timersEffect } from "../../values/timers-file.ts";
import { type ExecutorPort, timerOf } from "./port.ts";
import type { ExecutorCommand } from "./resource.ts";

/** A review can read the whole status, so it does not follow every change. */
const REVIEW_MS = 1000;
/** A job gets this share of `shutdown-escalation`. The rest is for the stops that follow, since a node that outlasts it is fenced. */
const SHUTDOWN_SHARE = 3 / 4;

/** An action on a timer that is in progress. */
interface TimerAction {
  readonly command: ExecutorCommand;
  readonly name: TimerPlace;
  /** A stop on a remote node, which does not report whether it waits. */
  readonly mayWait: boolean;
  wait?: TimerNews["waits"][number] | undefined;
  /** Why the stop does not wait for the job. */
  urgency?: string | undefined;
  reviewed?: { readonly doc: CibDoc; readonly trouble: string | undefined };
  isCutShort?: true;
}

export class TimerJobs {
  private readonly context: Context;
  private readonly records: Map<string, TimerRecord>;
  private readonly actions = new Map<number, TimerAction>();
  private hasFailed = false;

  constructor(private readonly port: ExecutorPort) {
    this.context = port.context;
    const { timers = [] } = port.context.config.stored;
    this.records = new Map(timers.map((one) => [recordKey(one), one]));
  }

  /** Takes an action that begins. Returns its effect, with what the start of a timer has to know. */
  begin(command: ExecutorCommand, run: RunEffect): RunEffect {
    const unit = timerOfAgent(run);
    if (unit === undefined) return run;
    const leaf = this.context.settings.primitive(run.resource);
    const isCloned = leaf !== undefined && rootOf(leaf).variant === "clone";
    const name = { unit, node: this.port.remote ?? this.context.self.uname, isCloned };
    const isRemote = this.port.remote !== undefined;
    const mayWait = isRemote && run.action === "stop";
    this.actions.set(run.job, { command, name, mayWait });
    if (mayWait) this.reviewAfter(0);
    if (run.action !== "start") return run;
    if (isRemote) this.port.startsRemoteTimer(name);
    const known = isRemote ? undefined : this.records.get(recordKey(name));
    return known === undefined ? run : { ...run, earlierRuns: known };
  }

  /** A remote node reports no runs, so the next member must assume that it has begun every run that was due. */
  startsRemotely(name: TimerPlace): void {
    const before = this.records.get(recordKey(name));
    if (before === undefined) return;
    const { servedMs, endedMs, hasRun, unfinished } = before;
    const runs = { servedMs, endedMs, hasRun, nextMs: 0, ...(unfinished && { unfinished }) };
    this.keep([{ ...name, ...runs, turn: this.turnAfter(before), serial: 0 }]);
    this.publish();
  }

  private turnAfter(before: TimerRecord | undefined): number {
    return Math.max((before?.turn ?? 0) + 1, this.context.epochMs());
  }

  ended({ job }: ExecutorCommand): void {
    const hasWaited = this.actions.get(job)?.wait !== undefined;
    this.actions.delete(job);
    if (hasWaited) this.publish();
  }

  /** Takes what an action has found. */
  reported(job: number, report: TimerReport): void {
    const action = this.actions.get(job);
    if (action === undefined) return;
    const before = this.records.get(recordKey(action.name));
    const after = this.recordAfter(action, report, before);
    const isChanged = after !== undefined && JSON.stringify(after) !== JSON.stringify(before);
    if (isChanged) this.keep([{ ...after, serial: after.serial + 1 }]);
    const hasWaitChanged = this.followWait(action, report);
    if (isChanged || hasWaitChanged) this.publish();
  }

  /** Takes the attribute of a member. */
  heard(value: string | undefined): void {
    this.keep(parseTimerNews(value).records);
  }

  /** Tells the members all that this node knows. A node that was away learns it this way before it is asked to start anything. */
  publish(): void {
    const { doc, self } = this.context;
    // An earlier manager may have left a wait in the attribute.
    const hasAttribute = transientAttributes(doc, self.id).has(TIMERS_ATTRIBUTE);
    if (this.records.size === 0 && this.actions.size === 0 && !hasAttribute) return;
    const waits = [...this.actions.values()].flatMap(({ wait }) => wait ?? []);
    const news: TimerNews = { records: [...this.records.values()], waits };
    this.context.setAttribute(TIMERS_ATTRIBUTE, JSON.stringify(news));
  }

  /** A file could not be written. Returns false if it is not ours. */
  persistFailed(path: string, reason: string): boolean {
    if (path !== `${this.context.config.cibFolder}/${TIMERS_FILE}`) return false;
    const consequence = "after a restart, only the other nodes know when timers last ran";
    if (!this.hasFailed)
      this.context.log("error", `Cannot write ${path} (${reason}): ${consequence}`);
    this.hasFailed = true;
    return true;
  }

  /** Stores those of these records that are news. Records of timers that are no resources any more go on that occasion. */
  private keep(records: readonly TimerRecord[]): void {
    const { settings, config } = this.context;
    const news = records.filter((one) => isNewer(one, this.records.get(recordKey(one))));
    if (news.length === 0) return;
    for (const one of news) this.records.set(recordKey(one), one);
    const configured = new Set(settings.configured.primitives.values().map(timerOfResource));
    for (const [key, { unit }] of this.records) if (!configured.has(unit)) this.records.delete(key);
    this.context.effect(timersEffect(config.cibFolder, [...this.records.values()]));
  }

  /** Returns the record after a report; undefined if the report says nothing about the cluster's timer. */
  private recordAfter(
    action: TimerAction,
    report: TimerReport,
    before: TimerRecord | undefined,
  ): TimerRecord | undefined {
    const { operation, resource } = action.command.operation;
    const { phase, running, atMs, nextMs } = report;
    const isActive = phase === "starting" || phase === "up";
    const isOpen = before !== undefined && before.stoppedMs === undefined;
    const isOurs = before?.node === action.name.node && (isOpen || before.running !== undefined);
    // The stop of a second copy must not replace what the node that has taken over reports.
    if (!isOurs && (!isActive || (operation === "stop" && isOpen))) return undefined;
    const isNewTurn = before === undefined || !isOurs;
    const { settings } = this.context;
    const leaf = settings.primitive(resource);
    const isPaused = leaf !== undefined && isStoppedOnPurpose(settings.configured.status, leaf);
    const unfinished = this.unfinishedRun(action, report, before);
    return {
      ...action.name,
      turn: isNewTurn ? this.turnAfter(before) : before.turn,
      serial: before?.serial ?? 0,
      servedMs: Math.max(report.servedMs, phase === "starting" ? 0 : (before?.servedMs ?? 0)),
      endedMs: Math.max(report.endedMs, before?.endedMs ?? 0),
      hasRun: report.hasRun || before?.hasRun === true,
      nextMs: phase === "down" ? (before?.nextMs ?? 0) : nextMs,
      ...(phase === "stopped" && { stoppedMs: atMs, isPaused }),
      ...(running !== undefined && { running }),
      ...(unfinished && { unfinished }),
    };
  }

  /** Returns the last run that may not have finished. After the next run, also one by hand, it is past. */
  private unfinishedRun(
    action: TimerAction,
    { running, isCutShort, phase, atMs, begunMs }: TimerReport,
    before: TimerRecord | undefined,
  ): TimerRecord["unfinished"] {
    if (isCutShort && running !== undefined && !action.isCutShort)
      return { job: running, node: action.name.node, atMs, why: whyCutShort(action) };
    const isLeft = phase !== "up" && running === undefined;
    if (before?.running !== undefined && isLeft && action.command.operation.operation !== "stop") {
      const why = "its node was lost while it ran";
      this.context.log(
        "warning",
        `${before.running} may not have finished on ${before.node}: ${why}`,
      );
      return { job: before.running, node: before.node, atMs, why };
    }
    const last = before?.unfinished;
    return last && begunMs > last.atMs ? { ...last, isPast: true } : last;
  }

  /** Returns whether a stop has begun to wait for a job, or has ended that. */
  private followWait(action: TimerAction, { running, waitsMs, isCutShort }: TimerReport): boolean {
    const { context } = this;
    const { resource } = action.command.operation;
    if (isCutShort && running !== undefined && !action.isCutShort) {
      action.isCutShort = true;
      context.log("warning", `Ending ${running}, the job of ${resource}: ${whyCutShort(action)}`);
    }
    const waits = running !== undefined && waitsMs !== undefined;
    if (waits === (action.wait !== undefined)) return false;
    action.wait = waits
      ? { resource, job: running, until: context.epochAt(context.now + waitsMs) }
      : undefined;
    if (!waits) return true;
    context.log("notice", `The stop of ${resource} waits for its job ${running}`);
    this.review();
    return true;
  }

  /** Ends the waits that the cluster cannot afford any more. It repeats that, since a remote host may have queued the stop. */
  private review(): void {
    for (const [job, action] of this.actions) {
      if (action.wait === undefined && !action.mayWait) continue;
      this.reviewAfter(REVIEW_MS);
      const isNew = action.urgency === undefined;
      action.urgency ??= this.urgencyOf(action);
      if (action.urgency === undefined) continue;
      this.port.hurry(job);
      if (!isNew || !action.mayWait) continue;
      const what = `the job of ${action.command.operation.resource}, if it runs`;
      this.context.log("notice", `Telling ${this.port.remote} to end ${what}: ${action.urgency}`);
    }
  }

  private reviewAfter(delayMs: Millis): void {
    this.context.after(timerOf(this.port, "timer-jobs"), delayMs, () => this.review());
  }

  private urgencyOf(action: TimerAction): string | undefined {
    const { resource, overtakes } = action.command.operation;
    if (this.port.mustStop() || overtakes === true) return "its node had to stop it at once";
    const leaving = overdueShutdown(this.context);
    if (leaving !== undefined) return `the shutdown of ${leaving} could not wait any longer`;
    const { doc } = this.context;
    const last = action.reviewed;
    const trouble = last?.doc === doc ? last.trouble : this.port.heldUpRecovery(resource);
    action.reviewed = { doc, trouble };
    // A resource is also down for a moment between a stop and a start that wait for nothing.
    return last?.trouble && trouble;
  }
}

/** Returns a node whose shutdown is running out of time. That of any node can wait for a timer's stop (../../decisions/controller/OVERLAP.md). */
function overdueShutdown(context: Context): string | undefined {
  const latestMs = context.epochMs() - SHUTDOWN_SHARE * context.options.shutdownEscalationMs;
  const state = nodeStates(context.doc).find((one) => {
    const began = integerIn(attributesIn(one).get("shutdown"));
    const isThere = attr(one, "crmd") === "online" || hostOf(context.doc, idOf(one)) !== undefined;
    return isThere && began > 0 && began * 1000 <= latestMs;
  });
  return state && nameIn(state).uname;
}

function whyCutShort({ urgency, command }: TimerAction): string {
  return urgency ?? `it outlasted the stop timeout of ${command.operation.resource}`;
}
