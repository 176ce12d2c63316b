/** Carries out actions on systemd units for the core in lib/pacemaker/systemd: asks systemd, and writes the overrides. */

import {
  readFileSync,
  renameSync,
  rmdirSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { dirname } from "node:path";
import { messageOf } from "../../base/error.ts";
import {
  UnitAction,
  type UnitEffect,
  type UnitEvent,
  type UnitProgress,
  type UnitQuestion,
  type UnitRequest,
} from "../../pacemaker/systemd/action.ts";
import { guardOf, jobOf } from "../../pacemaker/systemd/guard.ts";
import { unitObject } from "../../pacemaker/systemd/names.ts";
import { type Override, overrideFolder, overridePaths } from "../../pacemaker/systemd/override.ts";
import { UNIT_PROPERTIES, unitState } from "../../pacemaker/systemd/state.ts";
import { stampPath } from "../../pacemaker/systemd/timer-schedule.ts";
import { epochMs, sleepMs } from "../../runtime/clock.ts";
import { makeFolder } from "../../runtime/disk.ts";
import { type Host, runCore } from "../../runtime/host.ts";
import { SystemdLink } from "../../runtime/systemd-link.ts";

const SIGKILL = 9;
const KILL_MS = 5000;
/** How long a unit that was found down keeps its override, in case the cluster starts it here again. */
const LIFT_MS = 200;

export type UnitEnd = Extract<UnitEffect, { readonly kind: "done" }>;

export interface RunningAction {
  /** undefined after `kill`. */
  readonly done: Promise<UnitEnd | undefined>;
  /** Stops waiting. A job that systemd has already got goes on, until a stop replaces it. */
  kill(): void;
  /** Lets the stop of a timer end its job. */
  hurry(): void;
  /** The name under which the journal and the control groups know the unit, once systemd has told it. */
  realName(): string;
}

function readDropIn(path: string): string | undefined {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return undefined;
  }
}

function readOverride(unit: string): Override {
  const files = overridePaths(unit).flatMap((path) => {
    const text = readDropIn(path);
    return text === undefined ? [] : [[path, text] as const];
  });
  return new Map(files);
}

function writeOverride(unit: string, files: Override): void {
  for (const path of overridePaths(unit)) {
    const text = files.get(path);
    if (text === undefined) rmSync(path, { force: true });
    else {
      makeFolder(overrideFolder(unit));
      // A guard only needs the file to exist, which is possible even if /run is full.
      writeFileSync(path, "", { flag: "a", mode: 0o644 });
      // A reload for another unit must not find half a file.
      writeFileSync(`${path}.new`, text, { mode: 0o644 });
      renameSync(`${path}.new`, path);
    }
  }
  try {
    rmdirSync(overrideFolder(unit));
  } catch {
    // It has other drop-ins, or does not exist.
  }
}

function readStamp(unit: string): number {
  try {
    return Math.ceil(statSync(stampPath(unit)).mtimeMs);
  } catch {
    return 0;
  }
}

function writeStamp(unit: string, stampMs: number | undefined): void {
  const path = stampPath(unit);
  if (stampMs === undefined) rmSync(path, { force: true });
  else {
    makeFolder(dirname(path));
    writeFileSync(path, "", { mode: 0o644 });
    utimesSync(path, new Date(stampMs), new Date(stampMs));
  }
}

export class UnitRunner {
  private readonly hosts = new Set<Host<UnitEvent>>();
  /** The names of the unit of each action that is running. A request can name it by an alias. */
  private readonly busy = new Set<ReadonlySet<string>>();
  /** How many starts there have been. */
  private starts = 0;
  private readonly lifts = new Map<string, NodeJS.Timeout>();
  private readonly systemd = new SystemdLink(UNIT_PROPERTIES, (unit, result) => {
    for (const host of this.hosts) host.post({ kind: "job-ended", unit, result });
  });

  run(request: UnitRequest, progress = (_: UnitProgress): void => {}): RunningAction {
    clearTimeout(this.lifts.get(request.unit));
    this.lifts.delete(request.unit);
    const names = new Set([request.unit]);
    const realName = (): string => [...names].at(-1)!;
    this.busy.add(names);
    if (request.action === "start") this.starts++;
    const { promise, resolve, reject } = Promise.withResolvers<UnitEnd | undefined>();
    const ask = (question: UnitQuestion): void =>
      void this.answer(request.unit, question)
        .then((event) => (request.action === "start" ? this.withSkipped(event) : event))
        .then((event) => {
          if (event.kind === "seen") names.add(event.state.id);
          host.post(event);
        }, reject);
    const done = (end: UnitEnd): void => {
      if (end.overridden !== undefined) this.liftLater(request.unit, end.overridden);
      resolve(end);
    };
    const host = runCore<UnitEvent, UnitEffect>(
      new UnitAction(request),
      {
        look: ask,
        "set-override": ask,
        "queue-job": ask,
        "set-stamp": ask,
        "end-job": ask,
        queued: progress,
        "timer-seen": progress,
        done,
        log: () => {},
      },
      { onError: reject },
    );
    const stop = (): void => {
      host.stop();
      this.busy.delete(names);
      this.hosts.delete(host);
    };
    this.hosts.add(host);
    host.post({ kind: "begin" });
    const hurry = (): void => host.post({ kind: "hurry" });
    return { done: promise.finally(stop), kill: () => resolve(undefined), hurry, realName };
  }

  /** If this fails or the daemon ends first, the next probe lifts the override. */
  private liftLater(unit: string, id: string): void {
    const lift = (): void => {
      this.lifts.delete(unit);
      void this.answer(unit, { kind: "set-override", unit: id, files: new Map() });
    };
    this.lifts.set(unit, setTimeout(lift, LIFT_MS));
  }

  /** Lifts the override of a unit that the cluster does not run here, unless it is up. Returns whether it has. */
  async liftUnused(unit: string): Promise<boolean> {
    const { starts } = this;
    const isBusy = (): boolean => [...this.busy].some((names) => names.has(unit));
    if (isBusy()) return false;
    const seen = await this.look(unit);
    // A start that has begun meanwhile may rely on the override.
    if (seen.kind !== "seen" || starts !== this.starts || seen.override.size === 0) return false;
    if (seen.state.phase !== "down" || seen.state.hasJob || isBusy()) return false;
    const lift = { kind: "set-override", unit: seen.state.id, files: new Map() } as const;
    return (await this.answer(unit, lift)).kind === "accepted";
  }

  /** Sends SIGKILL to all processes of a unit. */
  async killProcesses(unit: string): Promise<void> {
    await Promise.race([this.systemd.call("KillUnit", unit, "all", SIGKILL), sleepMs(KILL_MS)]);
  }

  private async answer(unit: string, question: UnitQuestion): Promise<UnitEvent> {
    if (question.kind === "look") return this.look(unit);
    if (question.kind === "queue-job") {
      // `migration-threshold` limits the cluster's restarts. systemd's own limit would fail the start, and so ban the node.
      if (question.method === "StartUnit") void this.systemd.call("ResetFailedUnit", unit);
      return this.systemd.call(question.method, unit, "replace");
    }
    if (question.kind === "end-job") {
      return question.kills
        ? this.systemd.call("KillUnit", question.unit, "all", SIGKILL)
        : this.systemd.call("StopUnit", question.unit, "replace");
    }
    try {
      if (question.kind === "set-stamp") writeStamp(question.unit, question.stampMs);
      else writeOverride(question.unit, question.files);
    } catch (error) {
      return { kind: "refused", reason: messageOf(error) };
    }
    return question.kind === "set-stamp" ? { kind: "accepted" } : this.systemd.reload();
  }

  async look(unit: string): Promise<UnitEvent> {
    const seen = await this.lookAtOne(unit);
    if (seen.kind !== "seen" || seen.state.timer === undefined) return seen;
    const name = jobOf(seen.state);
    const job = name === undefined ? undefined : await this.lookAtOne(name);
    if (job !== undefined && job.kind !== "seen") return job;
    const timer = { epochMs: epochMs(), stampMs: readStamp(seen.state.id) };
    // A job with an override is a resource itself.
    if (job === undefined || job.override.size > 0) return { ...seen, timer };
    // If this timer has not opened the job's guard, another timer with the same job has.
    if (seen.override.size === 0 && guardOf(job.state, readDropIn) === "open")
      return { ...seen, timer };
    return { ...seen, timer: { ...timer, job: { ...job.state, survivors: job.survivors } } };
  }

  /** Adds the first mount that a unit, its parts or its job require, but that systemd would skip because of its guard. */
  private async withSkipped(event: UnitEvent): Promise<UnitEvent> {
    if (event.kind !== "seen" || event.state.phase !== "down" || event.state.hasJob) return event;
    const { id, required, parts } = event.state;
    const pulled = new Set([...required, ...parts, ...(event.timer?.job?.required ?? [])]);
    for (const name of pulled) {
      if (name === id) continue;
      const seen = await this.lookAtOne(name);
      if (seen.kind === "unanswered") return seen;
      // The start itself reports a unit that cannot be loaded.
      if (seen.kind !== "seen" || seen.state.phase === "up") continue;
      const { state } = seen;
      if (guardOf(state, readDropIn) !== "closed")
        for (const next of [...state.required, ...state.parts]) pulled.add(next);
      // A service may come later in the same group, and two may require each other.
      else if (/\.(auto)?mount$/.test(state.id)) return { ...event, skipped: state.id };
    }
    return event;
  }

  private async lookAtOne(unit: string): Promise<UnitEvent> {
    const properties = await this.systemd.properties(unitObject(unit));
    if (properties.kind !== "accepted") return properties;
    const state = unitState(new Map(properties.values[0] as [string, unknown][]));
    const seen = { kind: "seen", state, override: readOverride(state.id), survivors: 0 } as const;
    if (!state.isGivenUp) return seen;
    const processes = await this.systemd.call("GetUnitProcesses", unit);
    if (processes.kind !== "accepted") return processes;
    return { ...seen, survivors: (processes.values[0] as unknown[]).length };
  }
}
