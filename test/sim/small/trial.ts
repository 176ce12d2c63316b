/** One small cluster, from its boot on: it lets time pass, notes the steps of the cluster's reaction, and tells the judges what happens. */

import { unrest } from "../../../lib/control/rest.ts";
import { failoverTimers } from "../../../lib/corosync/failover.ts";
import { versionText } from "../../../lib/pacemaker/cib/document.ts";
import type { JobDoneEvent, RunEffect } from "../../../lib/pacemaker/manager/values/api.ts";
import { hasFailures } from "../../../lib/pacemaker/status/failcounts.ts";
import type { ClusterStatus } from "../../../lib/pacemaker/status/state.ts";
import { readStatus } from "../../../lib/pacemaker/status/status.ts";
import { CIB_FOLDER } from "../../../lib/simulator/disk.ts";
import type { SimNode } from "../../../lib/simulator/sim-node.ts";
import type { World } from "../../../lib/simulator/world.ts";
import { Terminal } from "../../lib/support/simulated-host.ts";
import { isProbing } from "../audits/interference.ts";
import { givingUpMs } from "../audits/overlap.ts";
import { isQuorate } from "../audits/quorum.ts";
import { NotLive } from "../audits/violation.ts";
import { Hypervisor } from "../scenes/hypervisor.ts";
import { Stage } from "../scenes/stage.ts";
import { ServiceHosts } from "../service-hosts.ts";
import { ARRIVAL_MS, type Cluster, type Thing, USUAL_MS } from "./clusters.ts";
import type { SmallEvent } from "./events.ts";
import { AgentFailures, type Failure } from "./failures.ts";
import { controllersOf, isEndingAlone, works } from "./hosts.ts";
import type { Judge } from "./judges/judge.ts";

/** What the search can be run with. */
export interface Setup {
  readonly judges: readonly ((trial: Trial) => Judge)[];
  /** Installs the programs on the hosts, if they are not to run this tree. */
  readonly install?: (world: World) => void;
  /** These programs keep state in closures, which no checkpoint restores, so each case boots. */
  readonly hasHiddenState?: boolean;
  readonly keepLogs?: boolean;
  /** By default 1. */
  readonly seed?: number;
}

const TICK_MS = 100;
/** How often a cluster that waits is asked whether it is at rest. */
const LOOK_MS = 500;
/** Of any action that is not in USUAL_MS. */
const BRIEF_MS = 60;
const SWITCH_MS = 500;
/** Steps that are closer count as one. */
const STEP_MS = 100;
/** So long after a step, the next would have begun unless something is under way. */
const QUIET_MS = 1000;
const REST_LIMIT_MS = 200_000;

const changes = (effect: RunEffect) => effect.action !== "monitor" || isProbing(effect);

type Files = readonly (readonly [path: string, data: Uint8Array])[];

/** By setup and cluster, the files that its hosts have stored. To boot from them takes half the time of configuring a cluster. */
const disks = new WeakMap<Setup, Map<Cluster, Files>>();

export class Trial {
  readonly stage: Stage;
  readonly world: World;
  readonly services: ServiceHosts;
  readonly hypervisor: Hypervisor;
  readonly failures: AgentFailures;
  /** How long a host needs at most to notice that it must stop something, and to do so. */
  readonly givingUpMs: number;
  /** The events so far. */
  readonly events: SmallEvent[] = [];
  /** When the last of them has happened. */
  struckAt = 0;
  /** The steps of the reaction to the last event, in milliseconds after it. */
  steps: number[] = [];
  /** Whether a command is typed that has not ended. */
  isTyping = false;
  private command: (() => Promise<unknown>) | undefined;
  judges: readonly Judge[] = [];
  private quietAt = 0;
  private readonly memberships = new Map<SimNode, string>();

  private constructor(
    readonly cluster: Cluster,
    { install, keepLogs = false, seed = 1 }: Setup,
  ) {
    this.stage = new Stage({ ...cluster.world, keepLogs, sharesWork: install === undefined }, seed);
    this.world = this.stage.world;
    this.givingUpMs = givingUpMs(this.world.timers);
    this.services = new ServiceHosts(this.world);
    this.hypervisor = new Hypervisor(this.world, ARRIVAL_MS);
    this.failures = new AgentFailures(this);
    this.world.power.callMs = SWITCH_MS;
    install?.(this.world);
    for (const sim of this.world.nodes) cluster.prepare?.(sim);
    this.observe();
    this.tick();
  }

  /** Returns the cluster at rest. */
  static async open(cluster: Cluster, setup: Setup): Promise<Trial> {
    const known = disks.get(setup) ?? new Map();
    if (!known.has(cluster)) known.set(cluster, await new Trial(cluster, setup).configured());
    disks.set(setup, known);
    const trial = new Trial(cluster, setup);
    for (const sim of trial.world.nodes) {
      for (const [path, data] of known.get(cluster)) sim.disk.persist(path, data);
      sim.boots++;
    }
    await trial.boot();
    const astray = cluster.things.find((one) => trial.holdersOf(one)[0]?.name !== "server7");
    if (astray !== undefined) throw new Error(`${astray.name} has not started on server7`);
    trial.judges = setup.judges.map((judgeOf) => judgeOf(trial));
    return trial;
  }

  private async boot(): Promise<void> {
    const { world } = this;
    for (const sim of world.nodes) {
      sim.node.firstMembers = world.nodes.length;
      world.start(sim);
    }
    this.step();
    await this.rest();
  }

  /** Configures a new cluster, and returns the files that it stores. */
  private async configured(): Promise<Files> {
    const { stage, world, cluster } = this;
    await this.boot();
    const { failoverMs } = cluster.world;
    const timers = failoverMs && failoverTimers(world.startOptions.config, failoverMs);
    const delay = timers ? `property takeover-delay=${timers.takeoverDelayMs}ms` : "";
    stage.configure(`${cluster.configuration}\n${delay}`);
    this.step();
    await this.rest();
    return world.nodes[0].disk.filesIn(CIB_FOLDER);
  }

  private observe(): void {
    const { world, cluster, hypervisor, failures } = this;
    const { agents, power } = world;
    const hostOf = (id: number) => world.nodes.find((sim) => sim.id === id);
    const changed = () => {
      hypervisor.ended();
      this.step();
      for (const judge of this.judges) judge.changed?.();
    };
    agents.durationOf = (effect, nodeId) => {
      const { action, resource } = effect;
      hypervisor.acting(effect);
      if (changes(effect)) this.step();
      for (const judge of this.judges) judge.acting?.(hostOf(nodeId), resource, action);
      // The role changes right after this call.
      if (action === "promote") world.after(0, changed);
      if (failures.timesOut(effect)) return Number.POSITIVE_INFINITY;
      return cluster.durations?.[`${action} ${resource}`] ?? USUAL_MS[action] ?? BRIEF_MS;
    };
    power.relay = (call, _, pass) => {
      if (/action=(reboot|off)/.test(call.input ?? "")) this.step();
      pass(call);
    };
    Object.assign(agents.watch, {
      asked: (sim: SimNode, effect: RunEffect) => {
        failures.asked(sim, effect);
        for (const judge of this.judges) judge.asked?.(sim, effect);
      },
      answered: (sim: SimNode, event: JobDoneEvent) => {
        failures.answered(sim, event);
        for (const judge of this.judges) judge.answered?.(sim, event);
      },
      started: (nodeId: number, resource: string) => {
        failures.started(hostOf(nodeId), resource);
        changed();
      },
      crashed: changed,
      acted: (_nodeId: number, _resource: string, action: string) => {
        if (action === "demote") changed();
      },
      stopped: (nodeId: number, resource: string) => {
        for (const judge of this.judges) judge.stopped?.(hostOf(nodeId), resource);
        changed();
      },
      scheduled: () => {
        this.step();
        for (const judge of this.judges) judge.planned?.();
      },
      stepped: (sim: SimNode) => {
        const membership = world.view(sim)?.membership;
        const state = `${membership?.label} ${membership?.quorate}`;
        if (state !== this.memberships.get(sim)) this.step();
        this.memberships.set(sim, state);
      },
    });
  }

  // --- what is so ---

  /** Returns the hosts on which a thing really is, once for each copy. */
  holdersOf({ ids, isPromoted }: Thing): readonly SimNode[] {
    const { agents, nodes } = this.world;
    const holders = ids.flatMap((id) => (isPromoted ? agents.promotedOn(id) : agents.nodesOf(id)));
    return holders.map((id) => nodes.find((sim) => sim.id === id));
  }

  /** Returns whether an administrator has told the manager of `viewer` to leave a thing on a host alone. */
  isLeftAlone({ ids }: Thing, host: SimNode, viewer: SimNode): boolean {
    const settings = this.world.view(viewer)?.context.settings;
    if (settings === undefined || !(this.has("maintenance") || this.has("unmanage"))) return false;
    return (
      settings.options.maintenanceMode || ids.some((id) => settings.isUnmanaged(id, host.name))
    );
  }

  /** Returns whether an administrator has moved a thing by hand, and the manager of `viewer` still must not look after it. */
  isMovedUnseen(thing: Thing, viewer: SimNode): boolean {
    return this.has("byhand") && this.isLeftAlone(thing, this.stage.node("server7"), viewer);
  }

  statusOn(sim: SimNode): ClusterStatus {
    const { doc, context } = this.world.view(sim);
    return readStatus(doc, context.epoch());
  }

  /** The host on which an administrator would type a command. */
  get desk(): SimNode | undefined {
    const hosts = this.world.nodes.filter(works);
    return hosts.find((sim) => isQuorate(this.world.view(sim))) ?? hosts[0];
  }

  has(kind: string, host?: SimNode): boolean {
    const isOnHost = ({ hosts }: SmallEvent) => host === undefined || hosts.includes(host.id);
    return this.events.some((event) => event.kind === kind && isOnHost(event));
  }

  /** Returns why a controller would let `crm --wait` wait; undefined if it would not. */
  unrestOn(sim: SimNode): string | undefined {
    const { controller, membership } = this.world.view(sim);
    if (!membership.isSettled) return "the managers have not met";
    return unrest(controller.shownState, controller.isIdle ? this.statusOn(sim) : undefined);
  }

  /** Returns whether a controller leaves a plan undone because it would only repeat what a failed agent has caused. */
  putsOff(sim: SimNode): boolean {
    const { controller } = this.world.view(sim);
    return (
      controller.isIdle &&
      controller.pacing.holds.some(({ reason }) => reason === "unsettled") &&
      this.statusOn(sim).nodes.some(hasFailures)
    );
  }

  /** Over a link that works one way, a ring can keep some members waiting for a message until it is formed anew. */
  private isStalled(controller: SimNode): boolean {
    const { world } = this;
    const { doc, membership } = world.view(controller);
    const views = world.nodes.filter(works).map((sim) => world.view(sim));
    return views.some(
      (view) =>
        view.membership.label === membership.label &&
        versionText(view.doc.version) !== versionText(doc.version),
    );
  }

  private unrest(): string | undefined {
    const { world } = this;
    const { agents, nodes, power } = world;
    if (world.now < this.quietAt) return "the cluster keeps acting";
    if (agents.underWay.some(({ effect }) => changes(effect))) return "an agent is at work";
    if (nodes.some(({ systemd }) => systemd.isChanging)) return "a unit starts or stops";
    if (this.failures.isAwaited) return "a monitor is about to fail";
    if (nodes.some(isEndingAlone)) return "a manager has outlived its corosync";
    if (power.underWay.size > 0 || this.hypervisor.sending) return "a device is at work";
    if (controllersOf(world).some((sim) => this.isStalled(sim))) return "a ring is stalled";
    const membersOf = (sim: SimNode) => world.view(sim).membership.members;
    const hasLeft = (one: SimNode, { id }: SimNode) =>
      !one.isUp || (works(one) && !membersOf(one).includes(id));
    const isUnaware = (sim: SimNode) =>
      nodes.some((one) => membersOf(sim).includes(one.id) && hasLeft(one, sim));
    if (controllersOf(world).some(isUnaware)) return "a loss has not been noticed";
    // A part that may start nothing has no waits, but can keep looking for a machine that is on its way.
    const mayStart = (sim: SimNode) => this.cluster.acceptsSplit || isQuorate(world.view(sim));
    for (const sim of controllersOf(world).filter(mayStart)) {
      const reason = this.unrestOn(sim);
      if (reason !== undefined && !this.putsOff(sim)) return `on ${sim.name}, ${reason}`;
    }
    return this.judges.map((judge) => judge.awaited?.()).find((what) => what !== undefined);
  }

  // --- time ---

  step(): void {
    const { now } = this.world;
    this.quietAt = Math.max(this.quietAt, now + QUIET_MS);
    const ms = Math.ceil(now - this.struckAt);
    if (ms - (this.steps.at(-1) ?? Number.NEGATIVE_INFINITY) > STEP_MS) this.steps.push(ms);
  }

  /** The cluster is not at rest before it has had the time to notice what a host does after this delay. */
  expect(delayMs = 0): void {
    this.quietAt = Math.max(this.quietAt, this.world.now + delayMs + this.givingUpMs);
  }

  strike(event: SmallEvent): void {
    const { world } = this;
    world.note(world.nodes[0], `EVENT ${event.name}`);
    this.events.push(event);
    this.steps = [];
    this.struckAt = world.now;
    this.quietAt = Math.max(this.quietAt, world.now + QUIET_MS);
    this.failures.noteForgotten();
    for (const judge of this.judges) judge.striking?.(event);
    event.happen(this);
    for (const judge of this.judges) judge.ticked?.();
  }

  /** An agent has been made to fail. */
  failing(failure: Failure): void {
    this.world.note(failure.sim, `FAILURE of ${failure.action} ${failure.resource}`);
    this.step();
    for (const judge of this.judges) judge.failing?.(failure);
  }

  private tick(): void {
    this.failures.noteForgotten();
    for (const judge of this.judges) judge.ticked?.();
    this.world.after(TICK_MS, () => this.tick());
  }

  /** Types a line of crm on a host. */
  type(sim: SimNode, line: string): void {
    this.isTyping = true;
    this.command = () => new Terminal(this.stage, sim.name).crm(line);
  }

  /** A command lets the world run while it waits, and would take a verdict that is thrown meanwhile for an error of its own. */
  private async runCommand(): Promise<void> {
    const { world, command } = this;
    const { run } = world;
    let failure: unknown;
    world.run = (until) => {
      try {
        if (failure === undefined) run.call(world, until);
      } catch (error) {
        failure = error;
      }
      if (failure !== undefined) throw failure;
    };
    this.command = undefined;
    await command();
    world.run = run;
    this.isTyping = false;
    if (failure !== undefined) throw failure;
    this.step();
  }

  /** Lets time pass, and does each of these so many milliseconds from now. A command can outlast them. */
  async follow(agenda: readonly (readonly [ms: number, what: () => void])[]): Promise<void> {
    const { world } = this;
    const { now } = world;
    for (const [ms, what] of agenda) world.after(ms, what);
    for (const [ms] of agenda) {
      if (this.command !== undefined) await this.runCommand();
      if (now + ms >= world.now) world.run(now + ms);
    }
  }

  /** Lets the cluster come to rest, and has it judged. */
  async rest(): Promise<void> {
    const { world } = this;
    if (this.command !== undefined) await this.runCommand();
    const limit = world.now + REST_LIMIT_MS;
    for (let reason = this.unrest(); reason !== undefined; reason = this.unrest()) {
      if (world.now > limit) throw new NotLive(`no rest: ${reason}`);
      world.run(Math.max(this.quietAt, world.now + LOOK_MS));
    }
    world.note(world.nodes[0], "AT REST");
    for (const judge of this.judges) judge.atRest?.();
  }
}
