/**
 * Agents that fail. After the event `failstart`, the next start of the service fails, on whichever host; after `hangstart`, it times out.
 * So it is with `stop`, `monitor` and `promote`. Whatever has failed goes on running, which is the worst that it can do.
 * After `failstart-unit` and `failmonitor-unit`, a unit's process ends instead.
 */
import { attr } from "../../../lib/base/xml/node.ts";
import { AFTER_FAILURES } from "../../../lib/features/service/parts.ts";
import type { JobDoneEvent, RunEffect } from "../../../lib/pacemaker/manager/values/api.ts";
import { historyIn } from "../../../lib/pacemaker/manager/values/status-section.ts";
import type { SimNode } from "../../../lib/simulator/sim-node.ts";
import { isProbing } from "../audits/interference.ts";
import type { Cluster, Thing } from "./clusters.ts";
import type { SmallEvent } from "./events.ts";
import { works } from "./hosts.ts";
import type { Trial } from "./trial.ts";

interface Fault {
  readonly thing: Thing;
  readonly action: string;
  readonly hangs: boolean;
}

export interface Failure extends Fault {
  readonly sim: SimNode;
  readonly resource: string;
  /** The boot of its host. */
  readonly boots: number;
}

/** How long a unit runs before its start fails. */
const CRASH_MS = 10;
const THRESHOLD = Number(AFTER_FAILURES["migration-threshold"]);
/** Longer than the interval of any monitor. */
const MONITOR_DUE_MS = 11_000;

export class AgentFailures {
  /** The faults that wait for their action, and since when. */
  private readonly armed = new Map<Fault, number>();
  private readonly all: Failure[] = [];
  /** The actions that are made to fail and have not ended. */
  private readonly doomed = new Map<RunEffect, Failure & { readonly life: number }>();

  /** The failed stops that have been neither cleaned up nor tried again. */
  private stuck: Failure[] = [];
  private readonly cleaned = new Set<Failure>();

  /** When a failure has last begun or ended. */
  lastAt = 0;

  constructor(private readonly trial: Trial) {
    const { agents } = trial.world;
    const { failureRateOf } = agents;
    agents.failedStartsRun = true;
    agents.failureRateOf = (effect, nodeId) =>
      this.doomed.get(effect)?.hangs === false ? 1 : failureRateOf?.(effect, nodeId);
  }

  /** The failures on hosts that have not lost their power since. */
  get standing(): readonly Failure[] {
    return this.all.filter(({ sim, boots }) => sim.boots === boots);
  }

  /** Whether a monitor is about to fail, or to time out. */
  get isAwaited(): boolean {
    const { trial } = this;
    const isDue = ([{ action, thing }, since]: readonly [Fault, number]) =>
      action === "monitor" &&
      trial.world.now < since + MONITOR_DUE_MS &&
      trial.holdersOf(thing).some(works);
    return (
      this.armed.entries().some(isDue) ||
      this.doomed.values().some(({ sim, life }) => sim.managerLife === life)
    );
  }

  get isAnyStuck(): boolean {
    return this.stuck.some(({ sim, boots }) => sim.boots === boots);
  }

  /** Returns whether the last stop of a thing on a host has failed, or is about to. */
  isStuck(sim: SimNode, thing: Thing): boolean {
    return this.stuck.some(
      (one) => one.sim === sim && one.thing === thing && one.boots === sim.boots,
    );
  }

  /** Returns whether its failures on a host are enough for a thing to avoid that host. */
  isWornOut(sim: SimNode, thing: Thing): boolean {
    const own = this.standing.filter((one) => one.sim === sim && one.thing === thing);
    return own.length >= THRESHOLD || own.some(({ action }) => /^(start|stop)$/.test(action));
  }

  /** Returns whether a host is stuck, and no administrator has tried to clean that up. */
  isLeftStuck(sim: SimNode, thing: Thing): boolean {
    const isCleaned = this.stuck.some((one) => one.sim === sim && this.cleaned.has(one));
    return this.isStuck(sim, thing) && !isCleaned;
  }

  cleanedUp(host: string): void {
    const isUnderWay = ({ sim }: Failure) => this.doomed.values().some((one) => one.sim === sim);
    for (const one of this.stuck)
      if (one.sim.name === host && !isUnderWay(one)) this.cleaned.add(one);
  }

  /**
   * A host that is cut off or paused may never hear of a clean-up. It stays stuck until a probe has taken the place of its stop: before
   * that, the failed stop is the last that the others know of it.
   */
  noteForgotten(): void {
    const isForgotten = ({ sim, resource }: Failure) => {
      const lrm = this.trial.world.view(sim)?.executor.lrm;
      const entries = (lrm && historyIn(lrm, resource)?.children) ?? [];
      return entries.length > 0 && entries.every((entry) => attr(entry, "operation") !== "stop");
    };
    this.stuck = this.stuck.filter((one) => !(this.cleaned.has(one) && isForgotten(one)));
  }

  isArmed({ thing, action }: Fault): boolean {
    return this.armed.keys().some((one) => one.thing === thing && one.action === action);
  }

  arm(fault: Fault): void {
    this.armed.set(fault, this.trial.world.now);
  }

  /** From now on, all agents work. */
  end(): void {
    this.armed.clear();
  }

  timesOut(effect: RunEffect): boolean {
    return this.doomed.get(effect)?.hangs === true;
  }

  asked(sim: SimNode, effect: RunEffect): void {
    const { action, resource } = effect;
    if (action === "stop")
      this.stuck = this.stuck.filter((one) => one.sim !== sim || one.resource !== resource);
    const fault = this.faultOf(resource, action);
    if (fault === undefined || (fault.thing.isUnit && action === "start")) return;
    const isHolder = this.trial.holdersOf(fault.thing).includes(sim);
    if (action === "monitor" && (isProbing(effect) || !isHolder)) return;
    const failure = this.fail(fault, sim, resource);
    if (fault.thing.isUnit) this.crash(failure, 0);
    else this.doomed.set(effect, { ...failure, life: sim.managerLife });
  }

  answered(sim: SimNode, { job }: JobDoneEvent): void {
    for (const [effect, one] of this.doomed) {
      if (one.sim !== sim || effect.job !== job) continue;
      this.doomed.delete(effect);
      this.lastAt = this.trial.world.now;
      this.trial.step();
    }
  }

  started(sim: SimNode, resource: string): void {
    const fault = this.faultOf(resource, "start");
    if (fault?.thing.isUnit) this.crash(this.fail(fault, sim, resource), CRASH_MS);
  }

  private faultOf(resource: string, action: string): Fault | undefined {
    return this.armed
      .keys()
      .find((one) => one.action === action && one.thing.ids.includes(resource));
  }

  private fail(fault: Fault, sim: SimNode, resource: string): Failure {
    const failure = { ...fault, sim, resource, boots: sim.boots };
    this.armed.delete(fault);
    this.lastAt = this.trial.world.now;
    this.all.push(failure);
    if (fault.action === "stop") this.stuck.push(failure);
    this.trial.failing(failure);
    return failure;
  }

  private crash({ sim, resource }: Failure, delayMs: number): void {
    const { world } = this.trial;
    world.after(delayMs, () => world.agents.die(world.now, sim.id, resource));
  }
}

function eventOf(fault: Fault): SmallEvent {
  const { thing, action, hangs } = fault;
  return {
    name: `${hangs ? "hang" : "fail"}${action}${thing.isUnit ? "-unit" : ""}`,
    kind: "failure",
    hosts: [],
    isDeferred: true,
    isPossible: ({ failures }) => !failures.isArmed(fault),
    happen: ({ failures }) => failures.arm(fault),
  };
}

/** Returns the failures of a cluster's first thing, and of its last unit. */
export function failureEvents({ things }: Cluster): readonly SmallEvent[] {
  const [first, unit] = [things[0], things.findLast(({ isUnit }) => isUnit)];
  const actions = ["start", "stop", "monitor", ...(first.isPromoted ? ["promote"] : [])];
  return [
    ...actions.flatMap((action) => [false, true].map((hangs) => ({ thing: first, action, hangs }))),
    ...(unit ? ["start", "monitor"].map((action) => ({ thing: unit, action, hangs: false })) : []),
  ].map(eventOf);
}
