/**
 * One simulated history. A cluster is set up, and random faults are injected while every step is audited (safety). Then
 * everything is healed, and the cluster must come to rest within a time limit (liveness).
 */

import { findById } from "../../lib/base/xml/index.ts";
import { element, idOf, withChildren, type XmlElement } from "../../lib/base/xml/node.ts";
import type { Watch } from "../../lib/simulator/watch.ts";
import { World } from "../../lib/simulator/world.ts";
import { CommonHistory } from "./audits/common-history.ts";
import { auditAction } from "./audits/copies.ts";
import { Durability } from "./audits/durability.ts";
import { FailedActions } from "./audits/failed-actions.ts";
import { auditFailureAges } from "./audits/failure-age.ts";
import { auditFencedStart, auditRemoteStart, auditStart } from "./audits/one-copy.ts";
import { OneLevel } from "./audits/one-level.ts";
import { Overlap } from "./audits/overlap.ts";
import { SameState } from "./audits/same-state.ts";
import { auditSettled, unrest } from "./audits/settled.ts";
import { NotLive, Violation } from "./audits/violation.ts";
import { Witnesses } from "./audits/witnesses.ts";
import { deviceFaults, faults, remoteFaults, switchFaults } from "./faults.ts";
import { ForeignManager } from "./foreign-manager.ts";
import { install, isTooOld, releaseFaults, restartWith } from "./releases.ts";
import { leaders, plan, Workload } from "./workload.ts";

export interface RunOptions {
  readonly nodes: number;
  /** Simulated minutes with faults. */
  readonly minutes: number;
  /** The last node has another manager than ours, and joins after the others have been set up. */
  readonly foreign?: boolean;
  /** Nodes have a power switch, and the cluster uses it. */
  readonly fencing?: boolean;
  /** Nodes have a watchdog instead, and fence themselves. */
  readonly watchdog?: boolean;
  /** Some resources can run on a host outside the ring. */
  readonly remote?: boolean;
  /** There is a quorum device; meant for two nodes. */
  readonly device?: boolean;
  /** Nodes change between the manager of the latest release and today's. */
  readonly mixed?: boolean;
  /** Fencing stays on, and the services are stateless; with `fencing`, those outside the group. */
  readonly stateless?: boolean;
  readonly keepLogs?: boolean;
  /** Receives one line for each fault and each phase. */
  readonly report?: (line: string) => void;
  /** Another audit, which sees what happens and what is recorded of it. */
  readonly observer?: Required<Pick<Watch, "recorded" | "stepped">>;
}

export interface RunResult {
  readonly hash: string;
  readonly steps: number;
  readonly acknowledged: number;
  readonly faults: number;
  readonly settledMs: number;
}

const SETUP_MS = 5000;
const REMOTE_HOST = "remote1";
const WATCHDOG_MS = 5000;
/** How long the others wait; values that are too short must be ignored. */
const WATCHDOG_TIMEOUTS = ["10s", "-1", "1s", "20s"];
const HEAL_MS = 120_000;
/** Longer than a monitor interval, so that unnoticed failures are found. */
const REST_MS = 12_000;

/** Runs one seed. Throws Violation or NotLive; any other error is a crash of our own code. */
export function simulate(seed: number, options: RunOptions): RunResult {
  return new Run(seed, options).run();
}

/** A run whose world can be inspected after a failure. */
export class Run {
  readonly world: World;
  readonly workload: Workload;
  private readonly options: RunOptions;
  private readonly sameState = new SameState();
  private readonly oneLevel = new OneLevel();
  private readonly durability = new Durability();
  private readonly history = new CommonHistory();
  private readonly witnesses = new Witnesses();
  private readonly failures = new FailedActions();
  private readonly overlap: Overlap;
  private readonly foreign: ForeignManager | undefined;
  private injected = 0;

  constructor(seed: number, options: RunOptions) {
    this.options = options;
    const form = options.device === true || seed % 3 === 0 ? "nodelist" : "legacy";
    this.world = new World(
      seed,
      {
        nodes: options.nodes,
        form,
        keepLogs: options.keepLogs === true,
        ...(options.watchdog === true && { watchdogMs: WATCHDOG_MS }),
        ...(options.device === true && { hasDevice: true }),
        ...(options.remote === true && { remoteHosts: [REMOTE_HOST] }),
      },
      {
        started: (nodeId, resource) => {
          const isFenced = this.hasFencing && !this.isStateless(resource);
          if (isFenced) auditFencedStart(this.world, nodeId, resource);
          else if (this.world.power.lies.size === 0) {
            auditStart(this.world, this.witnesses, nodeId, resource);
          }
          auditRemoteStart(this.world, nodeId, resource);
          this.foreign?.auditStart(nodeId, resource);
        },
        stopped: () => {},
        acting: (nodeId, resource, action) => {
          if (options.fencing === true) auditAction(this.world, nodeId, resource, action);
        },
        acted: (...end) => this.failures.acted(...end),
        crashed: (nodeId) => this.failures.crashed(nodeId),
        clientMessage: (sim, client, message) => this.workload.answer(sim, client, message),
        scheduled: (sim, effect) => auditFailureAges(this.world, sim, effect),
        recorded: (sim, entry) => {
          this.history.check(sim, entry);
          options.observer?.recorded(sim, entry);
        },
        stepped: (sim) => {
          this.sameState.check(this.world, sim);
          this.oneLevel.check(this.world, sim);
          this.witnesses.stepped(this.world, sim);
          this.durability.check(this.world, sim, this.workload);
          // With fencing nothing ever starts a second time, so there is no overlap to measure.
          if (options.fencing !== true) this.overlap.check(this.world);
          this.foreign?.stepped(sim);
          options.observer?.stepped(sim);
        },
      },
    );
    this.workload = new Workload(this.world);
    this.overlap = new Overlap(this.world.timers);
    if (options.foreign === true) {
      this.foreign = new ForeignManager(this.world, this.world.nodes.at(-1)!);
    }
  }

  private get hasFencing(): boolean {
    return this.options.fencing === true || this.options.watchdog === true;
  }

  private isStateless(resource: string): boolean {
    return this.options.stateless === true && (!this.hasFencing || /^r\d$/.test(resource));
  }

  private report(line: string): void {
    this.options.report?.(`${(this.world.now / 1000).toFixed(3).padStart(9)} ${line}`);
  }

  run(): RunResult {
    const { world, workload } = this;
    const { hasFencing } = this;
    const { resources, xml } = plan(world, this.options.fencing === true);
    // New nodes of this tree would agree on their highest level, and keep the release out.
    if (this.options.mixed === true) for (const sim of world.nodes) install(sim, "release");
    for (const sim of world.nodes) if (!sim.hasForeignManager) world.start(sim);
    world.run(SETUP_MS);
    const first = world.nodes[0]!;
    workload.option(
      first,
      "stonith-enabled",
      String(hasFencing || this.options.stateless === true),
    );
    if (this.options.watchdog === true) {
      workload.option(first, "stonith-watchdog-timeout", world.prng.pick(WATCHDOG_TIMEOUTS));
    }
    // What keeps running in the minority must be fenced before it starts elsewhere.
    const keepsRunning = hasFencing && world.prng.chance(0.7);
    if (keepsRunning) workload.option(first, "no-quorum-policy", "freeze");
    const marked = xml.children.map((one) => (this.isStateless(idOf(one)) ? stateless(one) : one));
    workload.request(first, "cib_modify", "resources", withChildren(xml, marked), "");
    if (findById(xml, "led") !== undefined) {
      workload.request(first, "cib_modify", "constraints", leaders(world), "");
    }
    world.run(world.now + SETUP_MS);
    this.report(`set up: ${resources.join(" ")}`);
    if (hasFencing) world.power.mode = world.prng.pick(["works", "works", "answers early"]);
    if (world.prng.chance(0.25)) world.agents.failureRate = 0.05;
    this.foreign?.enter();
    if (this.options.mixed === true) {
      for (const sim of world.nodes) if (world.prng.chance(0.5)) restartWith(world, sim, "main");
    }
    this.chaos(world.now + millisecondsOf(this.options.minutes), resources);
    const settledMs = this.heal();
    auditSettled(world, workload.acknowledged, resources, this.failures);
    return {
      hash: world.hash.toString(16).padStart(8, "0"),
      steps: world.steps,
      acknowledged: workload.acknowledged.length,
      faults: this.injected,
      settledMs,
    };
  }

  private chaos(until: number, resources: readonly string[]): void {
    const { world, workload } = this;
    const { fencing, device, remote, mixed } = this.options;
    const all = [
      ...faults,
      ...(fencing === true ? switchFaults : []),
      ...(device === true ? deviceFaults : []),
      ...(remote === true ? remoteFaults : []),
      ...(mixed === true ? releaseFaults : []),
    ];
    while (world.now < until) {
      // Often in the middle of something, because instructions and results exist only for milliseconds.
      const longest = world.prng.chance(0.4) ? 60 : 4000;
      world.run(world.now + world.prng.between(1, longest));
      if (world.prng.chance(0.5)) {
        const fault = world.prng.pick(all);
        this.report(`fault: ${fault.name}`);
        fault.inject(world, workload, resources);
        this.injected++;
      }
      const sim = world.prng.pick(world.nodes);
      if (sim.node.manager !== undefined) workload.mark(sim);
    }
  }

  /** Heals everything and waits until the cluster is at rest. Returns the simulated time that this took. */
  private heal(): number {
    const { world } = this;
    const begin = world.now;
    this.report("healed");
    this.foreign?.leave();
    world.network.heal();
    world.power.mode = "works";
    let rest = 0;
    while (world.now - begin < HEAL_MS) {
      for (const sim of world.nodes) {
        sim.crashAfterWrites = undefined;
        sim.disk.heal();
        if (!sim.isUp) world.start(sim);
        else if (isTooOld(world, sim)) restartWith(world, sim, "main");
      }
      for (const host of world.remotes.hosts) world.remotes.boot(host);
      world.run(world.now + 250);
      rest = unrest(world) === undefined ? rest + 250 : 0;
      if (rest >= REST_MS) return world.now - begin - REST_MS;
    }
    throw new NotLive(`no rest ${HEAL_MS / 1000} s after healing: ${unrest(world)}`);
  }
}

function stateless(resource: XmlElement): XmlElement {
  const id = `${idOf(resource)}-stateless`;
  const pair = element("nvpair", { id: `${id}-value`, name: "stateless", value: "true" });
  return withChildren(resource, [element("meta_attributes", { id }, [pair]), ...resource.children]);
}

function millisecondsOf(minutes: number): number {
  return minutes * 60_000;
}

/** Returns the exit code of a failed run: 129 for a broken invariant, 128 if the cluster did not settle, 127 for a crash. */
export function exitOf(error: unknown): number {
  if (error instanceof Violation) return 129;
  return error instanceof NotLive ? 128 : 127;
}
