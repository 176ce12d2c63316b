/**
 * The systemd of a simulated node: just enough of it for the real actions of lib/pacemaker/systemd. Its units and jobs outlive the manager.
 * Whether a unit has processes is kept in `Agents`, so audits and faults treat it like any other resource.
 */

import type { Millis } from "../base/core.ts";
import type { UnitEvent, UnitQuestion } from "../pacemaker/systemd/action.ts";
import { type Override, schedulePaths } from "../pacemaker/systemd/override.ts";
import type { UnitState } from "../pacemaker/systemd/state.ts";
import type { Agents } from "./agents.ts";
import { TimerUnits } from "./timer-units.ts";

const ANSWER_MS = 1;
const USUAL_MS = 50;
/** systemd's default of `TimeoutStopSec`. */
const STOP_LIMIT_MS = 90_000;

export interface SystemdWorld {
  readonly now: Millis;
  readonly agents: Agents;
  after(delayMs: Millis, what: () => void): void;
}

interface Unit {
  readonly id: string;
  /** Its name in `Agents`: that of the resource that has started it. */
  resource: string;
  job: { readonly task: "start" | "stop" } | undefined;
  files: Override;
  /** The files that the last reload has read. */
  dropIns: readonly string[];
}

export class SimulatedSystemd {
  /** It answers nothing during a reload. */
  reloadMs: Millis = USUAL_MS;
  /** By unit, such as `web.service`. A stop of `Infinity` hangs until the unit is killed. */
  readonly startMs = new Map<string, Millis>();
  readonly stopMs = new Map<string, Millis>();
  /** The units that start at boot, with the names under which `Agents` then has them. */
  readonly enabled = new Map<string, string>();
  /** Returns the units that have a guard. Guards are on disk, so they outlast the manager and the power. */
  guarded: () => readonly string[] = () => [];
  readonly timers = new TimerUnits(
    () => this.node.epochMs(this.world.now),
    (delayMs, what) => this.after(delayMs, what),
  );
  private readonly units = new Map<string, Unit>();
  private busyUntil: Millis = 0;
  /** A reload that has not begun yet also serves all who ask until then. */
  private reloadsAt: Millis = 0;

  constructor(
    private readonly world: SystemdWorld,
    private readonly node: {
      readonly id: number;
      readonly boots: number;
      epochMs(now: Millis): number;
    },
  ) {}

  /** Returns whether a unit is starting or stopping. */
  get isChanging(): boolean {
    return this.units.values().some(({ job }) => job !== undefined);
  }

  /** The machine has lost its power. */
  clear(): void {
    this.units.clear();
    this.timers.clear();
    this.busyUntil = this.reloadsAt = 0;
  }

  boot(): void {
    for (const [id, resource] of this.enabled) this.startByHand(id, resource);
  }

  /** Does what `systemctl start` does. */
  startByHand(id: string, resource: string): void {
    this.whenFree(() => this.queue(this.unit(id, resource), "start"));
  }

  /** Answers a question about the unit of a resource. What it has been asked for is done even if nobody waits any more. */
  ask(
    id: string,
    resource: string,
    question: UnitQuestion,
    then: (event: UnitEvent) => void,
  ): void {
    const unit = this.unit(id, resource);
    if (question.kind === "set-override") {
      unit.files = question.files;
      this.reload();
    }
    this.whenFree(() => {
      if (question.kind === "set-override") unit.dropIns = [...unit.files.keys()];
      else if (question.kind === "queue-job")
        this.queue(unit, question.method === "StartUnit" ? "start" : "stop");
      else if (question.kind !== "look") this.timers.answer(id, question);
      else
        return then({
          kind: "seen",
          ...this.timers.seen(this.state(unit)),
          override: unit.files,
          survivors: 0,
        });
      return then({ kind: "accepted" });
    });
  }

  /** Sends SIGKILL to the processes of a unit. */
  kill(id: string, resource: string, then: () => void): void {
    this.whenFree(() => {
      this.down(this.unit(id, resource));
      then();
    });
  }

  private unit(id: string, resource: string): Unit {
    const unit = this.units.get(id) ?? {
      id,
      resource,
      job: undefined,
      files: new Map(),
      dropIns: [],
    };
    this.units.set(id, unit);
    if (!this.isRunning(unit)) unit.resource = resource;
    return unit;
  }

  private isRunning({ resource }: Unit): boolean {
    return this.world.agents.isRunning(this.node.id, resource);
  }

  private reload(): void {
    const { now } = this.world;
    if (this.reloadsAt > now) return;
    this.reloadsAt = Math.max(now, this.busyUntil);
    this.busyUntil = this.reloadsAt + this.reloadMs;
  }

  private whenFree(what: () => void): void {
    this.after(Math.max(0, this.busyUntil - this.world.now) + ANSWER_MS, what);
  }

  private after(delayMs: Millis, what: () => void): void {
    const { boots } = this.node;
    this.world.after(delayMs, () => {
      if (this.node.boots === boots) what();
    });
  }

  private queue(unit: Unit, task: "start" | "stop"): void {
    if (unit.job?.task === task) return;
    // A unit that has begun to stop goes on with that, and only then starts again.
    if (unit.job?.task === "stop") {
      this.after(USUAL_MS, () => this.queue(unit, task));
      return;
    }
    if (this.isRunning(unit) === (task === "start")) {
      unit.job = undefined;
      return;
    }
    if (task === "start" && unit.files.size === 0 && this.guarded().includes(unit.id)) return;
    const job = { task };
    unit.job = job;
    if (task === "stop") this.timers.stop(unit.id);
    else
      this.timers.start(
        unit.id,
        schedulePaths(unit.id).some((path) => unit.dropIns.includes(path)),
      );
    if (task === "start") this.world.agents.set(this.node.id, unit.resource, true);
    const ms = (task === "start" ? this.startMs : this.stopMs).get(unit.id) ?? USUAL_MS;
    // A timer has no process to wait for.
    if (task === "stop" && this.timers.definitions.has(unit.id)) this.down(unit);
    this.after(task === "stop" ? Math.min(ms, STOP_LIMIT_MS) : ms, () => {
      if (unit.job !== job) return;
      if (task === "stop") this.down(unit);
      else unit.job = undefined;
    });
  }

  private down(unit: Unit): void {
    unit.job = undefined;
    this.world.agents.set(this.node.id, unit.resource, false);
  }

  private state(unit: Unit): UnitState {
    const { id, job, dropIns } = unit;
    const settled = this.isRunning(unit) ? "active" : "inactive";
    const changing = job?.task === "start" ? "activating" : "deactivating";
    return {
      id,
      load: "loaded",
      active: job === undefined ? settled : changing,
      phase: job !== undefined ? "changing" : settled === "active" ? "up" : "down",
      hasJob: job !== undefined,
      result: "success",
      isActiveEarly: false,
      isGivenUp: false,
      after: [],
      parts: [],
      required: [],
      dropIns,
      hasExited: false,
      begunMs: 0,
      endedMs: 0,
    };
  }
}
