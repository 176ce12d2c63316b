/**
 * One start, stop or monitor of a systemd unit (../manager/BEHAVIOUR.md "Units"). It looks at the unit until its state gives a result.
 * It relies on no signal and no earlier answer, so it can simply look again when the connection to systemd was lost.
 */

import type { Core, Millis, SetTimer, TimerEvent } from "../../base/core.ts";
import { Exit } from "../../base/exit.ts";
import { OpStatus } from "../status/history.ts";
import { isInEffect, type Override, overrideFor } from "./override.ts";
import type { UnitState } from "./state.ts";
import { type EarlierRuns, keptSchedule } from "./timer-schedule.ts";
import {
  runningJob,
  type TimerQuestion,
  type TimerReport,
  type TimerSeen,
  type TimerStep,
  TimerSteps,
} from "./timer-steps.ts";

export interface UnitRequest {
  readonly unit: string;
  readonly action: string;
  readonly timeoutMs: Millis;
  /** A monitor changes nothing about the unit. */
  readonly isUnmanaged: boolean;
  /** A move waits for this stop, so systemd gets its job before any reload, and `queued` says when. */
  readonly isHurried?: boolean;
  /** The caller lifts an override that `done` names, unless another action follows at once. */
  readonly liftsLater: boolean;
  /** For the start of a timer. */
  readonly earlierRuns?: EarlierRuns | undefined;
}

export interface UnitResult {
  readonly rc: number;
  readonly status: number;
  readonly exitReason: string;
}

export interface UnitSeen {
  readonly kind: "seen";
  readonly state: UnitState;
  /** The files of the override that exist. */
  readonly override: Override;
  /** Processes that are left although systemd has given up on them. */
  readonly survivors: number;
  readonly timer?: TimerSeen;
  /** Before a start: a mount that it requires, and whose guard is closed. */
  readonly skipped?: string;
}

export type UnitEvent =
  | { readonly kind: "begin" }
  | UnitSeen
  /** The stop of a timer must not wait for its job any longer. */
  | { readonly kind: "hurry" }
  /** systemd has done what the last effect asked for. */
  | { readonly kind: "accepted" }
  | { readonly kind: "refused"; readonly reason: string }
  /** The last effect may or may not have reached systemd. */
  | { readonly kind: "unanswered"; readonly reason: string }
  /** A job of any unit has ended. This can be missed, so it only explains a failure. */
  | { readonly kind: "job-ended"; readonly unit: string; readonly result: string }
  | TimerEvent;

/** Each has exactly one answer, and the next one is made only after that. */
export type UnitQuestion =
  | { readonly kind: "look" }
  /** Replace the files of the override, and let systemd reload. */
  | { readonly kind: "set-override"; readonly unit: string; readonly files: Override }
  | { readonly kind: "queue-job"; readonly method: "StartUnit" | "StopUnit" }
  | TimerQuestion;

/** What the manager hears of an action before its end. */
export type UnitProgress =
  { readonly kind: "queued" } | { readonly kind: "timer-seen"; readonly report: TimerReport };

export type UnitEffect =
  | UnitQuestion
  | UnitProgress
  | {
      readonly kind: "done";
      readonly result: UnitResult;
      /** What went wrong without deciding the result. */
      readonly complaint: string;
      /** The unit, if it is down and still has its override. */
      readonly overridden?: string;
    }
  | SetTimer;

const DEADLINE = "deadline";
const LOOK = "look";
const FIRST_PAUSE_MS = 10;
const LONGEST_PAUSE_MS = 250;
/** A broken service usually exits right away. A failed start moves it elsewhere, whereas a failed monitor would restart it forever. */
const PROBATION_MS = 2000;
const PROBATIONS_PER_TIMEOUT = 10;
const NO_OVERRIDE: Override = new Map();

const answer = (rc: number, exitReason = ""): UnitResult => ({
  rc,
  status: OpStatus.done,
  exitReason,
});
const OK = answer(Exit.ok);

/** Returns the result for a unit that is missing or masked; otherwise undefined. */
function notInstalled({ id, load }: UnitState): UnitResult | undefined {
  if (load !== "masked" && load !== "not-found") return undefined;
  const exitReason =
    load === "masked"
      ? `${id} is masked: run \`systemctl unmask ${id}\` to allow it to start`
      : `${id} not found`;
  return { rc: Exit.notInstalled, status: OpStatus.notInstalled, exitReason };
}

/** Returns why a unit is down after its start job. systemd forgets an inactive unit at once, also which of its conditions failed. */
function whyNotStarted({ id, active, result }: UnitState, jobResult: string): string {
  if (jobResult === "dependency") return `${id} was not started: a unit that it requires failed`;
  if (jobResult === "assert") return `${id} was not started: one of its assertions failed`;
  if (jobResult === "canceled") return `${id} was not started: another job canceled that`;
  if (active === "failed") return `${id} failed with result '${result}'`;
  return `${id} is inactive after its start: a condition is not met, or it ended at once`;
}

/** Returns the override of a unit that runs, or is about to. */
function wantedOverride({ state, override }: UnitSeen): Override {
  const { id, timer, phase } = state;
  const schedule = timer && phase === "up" ? keptSchedule(id, timer, override) : [];
  return new Map([...overrideFor(state), ...schedule]);
}

export class UnitAction implements Core<UnitEvent, UnitEffect> {
  private readonly request: UnitRequest;
  private asked: UnitQuestion["kind"] = "look";
  private pauseMs = FIRST_PAUSE_MS;
  private id = "";
  private isOverrideSet = false;
  private isQueued = false;
  private jobResult = "";
  private refusal: string | undefined;
  private wasDown = false;
  private upSince: Millis | undefined;
  private complaint = "";
  /** The result if the time runs out now. */
  private atDeadline: UnitResult;
  private isDone = false;
  /** It is known from the beginning on. */
  private timer!: TimerSteps;

  constructor(request: UnitRequest) {
    this.request = request;
    this.atDeadline = this.timeout("systemd does not respond");
  }

  step(now: Millis, event: UnitEvent): readonly UnitEffect[] {
    if (this.isDone) return [];
    switch (event.kind) {
      case "begin":
        return this.begin(now);
      case "hurry":
        this.timer.hurry();
        return [];
      case "timer":
        return [event.name === DEADLINE ? this.end(this.atDeadline) : this.ask({ kind: "look" })];
      case "seen":
        return this.seen(now, event);
      case "accepted":
        return this.isQueuedEarly ? [{ kind: "queued" }, this.answered()] : [this.answered()];
      case "refused":
        return [this.refused(event.reason)];
      case "unanswered":
        if (this.asked === "set-override") this.timer.unanswered();
        return [this.wait(`systemd does not respond: ${event.reason}`)];
      case "job-ended":
        if (event.unit === this.id) this.jobResult = event.result;
        return [];
    }
  }

  private get isQueuedEarly(): boolean {
    return this.request.isHurried === true && this.asked === "queue-job" && !this.isOverrideSet;
  }

  private begin(now: Millis): readonly UnitEffect[] {
    const { action, timeoutMs, earlierRuns } = this.request;
    this.timer = new TimerSteps(now, timeoutMs, earlierRuns);
    if (!["start", "stop", "status", "validate-all"].includes(action)) {
      return [this.end(answer(Exit.unimplemented, `A systemd unit has no action ${action}`))];
    }
    return [{ kind: "set-timer", name: DEADLINE, delayMs: timeoutMs }, this.ask({ kind: "look" })];
  }

  private seen(now: Millis, seen: UnitSeen): readonly UnitEffect[] {
    const { state, timer } = seen;
    const effect = this.decide(now, seen);
    const report = state.timer && timer && this.timer.report(state, state.timer, timer);
    return report ? [{ kind: "timer-seen", report }, effect] : [effect];
  }

  private decide(now: Millis, seen: UnitSeen): UnitEffect {
    this.id = seen.state.id;
    const { action } = this.request;
    if (action === "validate-all") return this.end(notInstalled(seen.state) ?? OK);
    if (action === "start") return this.start(now, seen);
    return action === "stop" ? this.stop(now, seen) : this.monitor(seen);
  }

  private start(now: Millis, seen: UnitSeen): UnitEffect {
    const { state } = seen;
    this.wasDown ||= state.phase !== "up";
    if (!this.isQueued) {
      // This reloads, so it also finds a unit file that has only just appeared, as on shared storage.
      const setting = this.setOverride(wantedOverride(seen), seen);
      if (setting !== undefined) return setting;
      if (state.phase === "up" && !state.hasJob && !this.wasDown) return this.end(OK);
      const missing = notInstalled(state);
      if (missing !== undefined) return this.end(missing);
      // systemd takes a skipped start for a success, so the unit would run without its disk.
      if (seen.skipped !== undefined)
        return this.wait(
          `it requires ${seen.skipped}, so order it after that resource, on the same node`,
        );
      const step =
        state.timer &&
        seen.timer &&
        this.timer.beforeStart(now, state.id, state.timer, seen.timer, overrideFor(state));
      return step ? this.take(step) : this.queue("StartUnit");
    }
    if (state.hasJob || state.phase === "changing") return this.waitFor(state);
    if (state.phase === "down") {
      return this.end(answer(Exit.error, whyNotStarted(state, this.jobResult)));
    }
    this.upSince ??= now;
    const probationMs = Math.min(PROBATION_MS, this.request.timeoutMs / PROBATIONS_PER_TIMEOUT);
    const leftMs = this.wasDown && state.isActiveEarly ? this.upSince + probationMs - now : 0;
    if (leftMs <= 0) return this.end(OK);
    this.atDeadline = OK;
    return { kind: "set-timer", name: LOOK, delayMs: Math.min(leftMs, LONGEST_PAUSE_MS) };
  }

  private stop(now: Millis, seen: UnitSeen): UnitEffect {
    const { state, survivors } = seen;
    const isDown = state.phase === "down" && !state.hasJob;
    // The override stays meanwhile, because it opens the guard of a timer's job.
    const step = isDown ? this.timer.afterStop(now, seen.timer) : undefined;
    if (step !== undefined) return this.take(step);
    if (isDown && survivors === 0) return this.endDown(OK, seen);
    const isFirst = !isDown && !this.isQueued && !this.isOverrideSet;
    if ((this.request.isHurried || state.timer) && isFirst) return this.queue("StopUnit");
    // At a shutdown, the override makes the stop job wait for the end of the cluster. So it goes, and a job is queued after that.
    const lifted = this.setOverride(NO_OVERRIDE, seen);
    if (lifted !== undefined) return lifted;
    if (isDown) return this.wait(this.leftBehind(survivors));
    if (!this.isQueued) return this.queue("StopUnit");
    if (state.hasJob || state.phase === "changing") return this.waitFor(state);
    const job = this.jobResult === "" ? "" : `, which ended with result '${this.jobResult}'`;
    const reason = this.refusal ?? `${state.id} is ${state.active} after its stop job${job}`;
    return this.end(answer(Exit.error, reason));
  }

  private monitor(seen: UnitSeen): UnitEffect {
    const { state, survivors } = seen;
    // A job does not matter for a unit that is up: at a shutdown, each has a stop job that waits for the cluster.
    const isUp = state.phase === "up";
    if (!isUp && (state.hasJob || state.phase === "changing")) return this.waitFor(state);
    if (survivors > 0) return this.end(answer(Exit.error, this.leftBehind(survivors)));
    const job = isUp ? undefined : runningJob(seen.timer);
    if (job !== undefined)
      return this.end(
        answer(Exit.error, `${state.id} is ${state.active}, but its job ${job} runs`),
      );
    const result = isUp ? OK : answer(Exit.notRunning, state.active);
    if (this.request.isUnmanaged) return this.end(result);
    // No start precedes a unit that is found running, and no stop follows a probe that finds it stopped.
    if (!isUp) return this.endDown(result, seen);
    this.atDeadline = result;
    return this.setOverride(wantedOverride(seen), seen) ?? this.end(result);
  }

  /** Ends for a unit that is down. If it has crashed, a start usually follows, and two reloads would be most of its outage. */
  private endDown(result: UnitResult, seen: UnitSeen): UnitEffect {
    this.atDeadline = result;
    const lifted = this.setOverride(NO_OVERRIDE, seen);
    if (lifted === undefined) return this.end(result);
    const liftsLater = this.request.liftsLater && !this.isQueued;
    return liftsLater ? { ...this.end(result), overridden: seen.state.id } : lifted;
  }

  private refused(reason: string): UnitEffect {
    if (this.asked === "look") return this.wait(reason);
    // A job that has just ended cannot be killed.
    if (this.asked === "end-job") return this.wait(reason);
    // Without its schedule, a timer could repeat a run.
    if (this.timer.isPreparing)
      return this.end(answer(Exit.error, `${this.id} was not started: ${reason}`));
    if (this.asked === "set-override") {
      this.complaint = `ERROR: could not change the override of ${this.id}: ${reason}`;
    } else if (this.request.action === "start") return this.end(answer(Exit.error, reason));
    // A stop has not failed if the unit has ended by itself in the meantime.
    else this.refusal = reason;
    return this.answered();
  }

  private answered(): UnitEffect {
    if (this.asked === "end-job") return this.ask({ kind: "look" });
    this.isQueued = this.asked === "queue-job";
    this.isOverrideSet ||= !this.isQueued;
    return this.ask({ kind: "look" });
  }

  /** Returns the effect that brings the override about; undefined if there is nothing to do, or it has been tried. */
  private setOverride(files: Override, { state, override }: UnitSeen): UnitEffect | undefined {
    if (this.isOverrideSet || isInEffect(files, override, state)) return undefined;
    return this.ask({ kind: "set-override", unit: state.id, files });
  }

  private queue(method: "StartUnit" | "StopUnit"): UnitEffect {
    this.jobResult = "";
    this.atDeadline = this.timeout("systemd does not respond");
    return this.ask({ kind: "queue-job", method });
  }

  private take(step: TimerStep): UnitEffect {
    return step.kind === "wait" ? this.wait(step.reason) : this.ask(step);
  }

  private ask(question: UnitQuestion): UnitEffect {
    this.asked = question.kind;
    return question;
  }

  private waitFor({ active, phase }: UnitState): UnitEffect {
    return this.wait(phase === "changing" ? `it is ${active}` : "its job waits for other units");
  }

  private wait(reason: string): UnitEffect {
    this.atDeadline = this.timeout(reason);
    this.upSince = undefined;
    const delayMs = this.pauseMs;
    this.pauseMs = Math.min(delayMs * 2, LONGEST_PAUSE_MS);
    return { kind: "set-timer", name: LOOK, delayMs };
  }

  private leftBehind(survivors: number): string {
    return `systemd could not end ${survivors} of the processes of ${this.id}`;
  }

  private timeout(reason: string): UnitResult {
    const { action, unit } = this.request;
    const operation = action === "status" ? "monitor" : action;
    const exitReason = `${operation} of ${unit} did not complete in time: ${reason}`;
    return { rc: Exit.error, status: OpStatus.timeout, exitReason };
  }

  private end(result: UnitResult): Extract<UnitEffect, { kind: "done" }> {
    this.isDone = true;
    return { kind: "done", result, complaint: this.complaint };
  }
}
