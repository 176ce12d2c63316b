/**
 * A cluster for `quorate adopt`, in memory: hosts with two stacks, a ring that delivers the same sequence to all instances, a CIB,
 * stand-ins, and a person who starts the command again. Everything that can happen next happens in an order that the seed decides.
 */

import { Prng } from "../../../../lib/base/prng.ts";
import {
  Adoption,
  type AdoptionEffect,
  type AdoptionEvent,
  type ClusterTask,
} from "../../../../lib/features/adopt/adoption.ts";
import type {
  AdoptionIntent,
  HostFacts,
  NodeJob,
  Stack,
} from "../../../../lib/features/adopt/model.ts";

interface Host {
  readonly id: number;
  readonly name: string;
  isOn: boolean;
  /** Whose programs start at boot. They differ after a power cut during the installation. */
  installed: { readonly ring: Stack; readonly manager: Stack };
  ring: Stack | undefined;
  manager: Stack | undefined;
  /** The node's own copy of the CIB. */
  isPaused: boolean;
  instance: Instance | undefined;
  /** What its stand-in goes on with. */
  intent?: AdoptionIntent;
}

interface Instance {
  readonly goal: Stack;
  readonly core: Adoption;
  readonly queue: AdoptionEvent[];
  isInGroup: boolean;
  readonly timers: Set<string>;
}

/** Something that has begun and will end at some time. */
interface Activity {
  readonly job?: NodeJob;
  readonly host: Host;
  readonly instance: Instance;
  readonly end: () => void;
}

/** The probability of a fault at each step; a change has a few hundred of them. */
const FAULT = 0.01;

export class Cluster {
  readonly hosts: readonly Host[];
  readonly violations: string[] = [];
  /** What the instances printed, and their exit codes. */
  readonly lines: string[] = [];
  readonly exits: number[] = [];
  faults: number;
  private isPaused = false;
  private commands = 0;
  private activities: Activity[] = [];
  private readonly random: Prng;

  constructor(seed: number, size: number, running: Stack, faults: number) {
    this.random = new Prng(seed);
    this.faults = faults;
    this.hosts = Array.from({ length: size }, (_, at) => ({
      id: at + 1,
      name: `node${at + 1}`,
      isOn: true,
      installed: { ring: running, manager: running },
      ring: running,
      manager: running,
      isPaused: false,
      instance: undefined,
    }));
  }

  /** A person starts the command on every node, those without power included. */
  start(goal: Stack): void {
    for (const host of this.hosts) if (!host.isOn) this.boot(host);
    for (const host of this.hosts) this.command(host, goal);
  }

  /** A person starts the command on one node. */
  command(host: Host, goal: Stack): void {
    this.startInstance(host, { goal, isRecovery: false, givenAt: ++this.commands }, false);
  }

  /** All nodes boot, and each stand-in that finds the record on its disk makes an attempt. */
  standIn(): void {
    for (const host of this.hosts) if (!host.isOn) this.boot(host);
    for (const host of this.hosts) {
      if (host.manager !== undefined) host.isPaused = this.isPaused;
      if (host.isPaused && host.intent && !host.instance)
        this.startInstance(host, host.intent, true);
    }
  }

  /** Runs until nothing happens any more. */
  run(): void {
    for (let step = 0; step < 5000; step++) {
      if (this.faults > 0 && this.random.chance(FAULT)) this.fault();
      if (!this.advance() && !this.expireTimer()) return;
      this.check();
    }
    this.violations.push("it does not end");
  }

  /** Returns what runs, and whether the cluster acts: "quorate" or, if it is paused or mixed, "quorate, paused" and so on. */
  get state(): string {
    const stacks = new Set(this.hosts.flatMap(({ ring, manager }) => [ring, manager]));
    const names = [...stacks].map((stack) => stack ?? "none").join(" and ");
    return this.hosts.some((host) => host.isPaused) ? `${names}, paused` : names;
  }

  private startInstance(host: Host, intent: AdoptionIntent, isStandIn: boolean): void {
    host.intent = intent;
    const core = new Adoption({
      ...intent,
      isStandIn,
      members: this.hosts,
      facts: this.factsOf(host),
      answer: host.id === 1 && !isStandIn ? "yes" : undefined,
      canAnswer: false,
    });
    const instance: Instance = {
      goal: intent.goal,
      core,
      queue: [{ kind: "start" }],
      isInGroup: false,
      timers: new Set(),
    };
    host.instance = instance;
    this.regroup();
  }

  private factsOf({ ring, manager, isPaused }: Host): HostFacts {
    return { ring, manager, hasBegun: isPaused, isPaused, obstacles: [] };
  }

  private get group(): readonly Host[] {
    return this.hosts.filter((host) => host.instance?.isInGroup);
  }

  /** Delivers a new configuration to all instances whose corosync runs, if it has changed. */
  private regroup(): void {
    let hasChanged = false;
    for (const { ring, instance, id } of this.hosts) {
      if (instance === undefined || instance.isInGroup === (ring !== undefined)) continue;
      instance.isInGroup = ring !== undefined;
      hasChanged = true;
      if (!instance.isInGroup) instance.queue.push({ kind: "group", nodeId: id, members: [] });
    }
    if (hasChanged) this.deliverGroup();
  }

  private deliverGroup(): void {
    const members = this.group.map(({ id }) => id);
    for (const { id, instance } of this.group) {
      instance?.queue.push({ kind: "group", nodeId: id, members });
    }
  }

  /** Lets one thing happen: a delivery, or the end of an activity. */
  private advance(): boolean {
    const ready = this.hosts.filter((host) => (host.instance?.queue.length ?? 0) > 0);
    const count = ready.length + this.activities.length;
    if (count === 0) return false;
    const choice = this.random.below(count);
    const host = ready[choice];
    if (host?.instance !== undefined) this.process(host, host.instance);
    else this.activities.splice(choice - ready.length, 1)[0]?.end();
    return true;
  }

  private process(host: Host, instance: Instance): void {
    const event = instance.queue.shift();
    if (event === undefined) return;
    for (const effect of instance.core.step(0, event)) this.carryOut(host, instance, effect);
  }

  private expireTimer(): boolean {
    const waiting = this.hosts.find((host) => (host.instance?.timers.size ?? 0) > 0);
    const name = [...(waiting?.instance?.timers ?? [])][0];
    if (name === undefined) return false;
    waiting?.instance?.timers.delete(name);
    waiting?.instance?.queue.push({ kind: "timer", name });
    return true;
  }

  private carryOut(host: Host, instance: Instance, effect: AdoptionEffect): void {
    const post = (event: AdoptionEvent) => instance.queue.push(event);
    switch (effect.kind) {
      case "send":
        if (!instance.isInGroup) return;
        for (const member of this.group) {
          member.instance?.queue.push({ kind: "message", from: host.id, message: effect.message });
        }
        return;
      case "work": {
        const end = () => {
          this.work(host, effect.job, instance.goal);
          post({ kind: "worked", facts: this.factsOf(host), error: undefined });
        };
        this.activities.push({ job: effect.job, host, instance, end });
        return;
      }
      case "cluster": {
        const end = () =>
          post({ kind: "cluster-done", problems: this.doTask(effect.task), text: "" });
        this.activities.push({ host, instance, end });
        return;
      }
      case "follow":
        host.intent = effect.intent;
        return;
      case "set-timer":
        instance.timers.add(effect.name);
        return;
      case "cancel-timer":
        instance.timers.delete(effect.name);
        return;
      case "print":
        this.lines.push(`${host.name}: ${effect.text}`);
        return;
      case "exit":
        this.exits.push(effect.code);
        this.endInstance(host);
    }
  }

  private endInstance(host: Host): void {
    const wasInGroup = host.instance?.isInGroup === true;
    this.activities = this.activities.filter(({ instance }) => instance !== host.instance);
    host.instance = undefined;
    if (wasInGroup) this.deliverGroup();
  }

  private work(host: Host, job: NodeJob, goal: Stack): void {
    if (job === "await-pause") host.isPaused = this.isPaused;
    else if (job === "start-ring") host.ring = host.installed.ring;
    else if (job === "start-manager") {
      host.installed = { ring: goal, manager: goal };
      host.manager = goal;
    } else {
      if (!host.isPaused) this.violations.push(`${job} on ${host.name} without a pause`);
      host.manager = undefined;
      if (job === "swap-ring") {
        // The others see it leave before it returns.
        host.ring = undefined;
        this.regroup();
        host.installed = { ring: goal, manager: goal };
        host.ring = goal;
      }
    }
    this.regroup();
  }

  private doTask(task: ClusterTask): readonly string[] {
    if (this.hosts.some(({ manager }) => manager === undefined))
      return ["not every node is online"];
    if (task === "check") return [];
    if (task === "pause") {
      this.isPaused = true;
      return [];
    }
    if (new Set(this.hosts.map(({ manager }) => manager)).size > 1) {
      this.violations.push("the pause ended with two kinds of managers");
    }
    this.isPaused = false;
    for (const host of this.hosts) host.isPaused = false;
    return [];
  }

  /** Cuts the power of a node, which boots at once or only when the person comes, or ends an instance. */
  private fault(): void {
    this.faults--;
    const working = this.activities.map((activity) => activity.host);
    const candidates = working.length > 0 && this.random.chance(0.5) ? working : this.hosts;
    const host = candidates[this.random.below(candidates.length)];
    if (host === undefined) return;
    const isInstalling = this.activities.some((a) => a.host === host && a.job === "swap-ring");
    this.endInstance(host);
    if (this.random.chance(0.3)) return;
    const anyStack = (): Stack => (this.random.chance(0.5) ? "quorate" : "original");
    if (isInstalling) host.installed = { ring: anyStack(), manager: anyStack() };
    Object.assign(host, { isOn: false, ring: undefined, manager: undefined });
    if (this.random.chance(0.5)) this.boot(host);
  }

  /** The services are enabled at boot. A manager that joins the others gets their CIB. */
  private boot(host: Host): void {
    if (this.hosts.some(({ manager }) => manager !== undefined)) host.isPaused = this.isPaused;
    host.isOn = true;
    host.ring = host.installed.ring;
    host.manager = host.installed.manager;
  }

  private check(): void {
    const acting = this.hosts.filter(({ manager, isPaused }) => manager !== undefined && !isPaused);
    const stacks = new Set(this.hosts.flatMap(({ manager }) => manager ?? []));
    if (stacks.size > 1 && acting.length > 0) {
      this.violations.push(`two kinds of managers, and ${acting[0]?.name} is not paused`);
    }
  }
}
