/** A live migration that something interrupts. */
import { Hosts } from "../../../lib/features/rehearse/hosts.ts";
import { NO_FENCING } from "./holding.ts";
import { Hypervisor } from "./hypervisor.ts";
import { DEVICE, Stage } from "./stage.ts";

const ARRIVAL_S = 24;
const SECONDS: Readonly<Record<string, number>> = { migrate_to: 28, migrate_from: 4, stop: 1 };
const MEMBERS = ["server6", "server7", "server8"];

type Fault = (stage: Stage, name: string) => void;

function idOf(stage: Stage, name: string): number {
  return (stage.world.remotes.find(name) ?? stage.node(name)).id;
}

function cutOff(stage: Stage, name: string): void {
  const others = MEMBERS.filter((one) => one !== name).map((one) => idOf(stage, one));
  stage.world.network.partition(new Set([idOf(stage, name)]), new Set(others));
}

function powerOff(stage: Stage, name: string): void {
  const { world } = stage;
  const host = world.remotes.find(name);
  if (host === undefined) world.crash(stage.node(name));
  else world.remotes.crash(host);
}

function boot(stage: Stage, name: string): void {
  const host = stage.world.remotes.find(name);
  if (host === undefined) stage.world.start(stage.node(name));
  else stage.world.remotes.boot(host);
}

function anyMember(stage: Stage) {
  return stage.world.nodes.find((sim) => stage.world.view(sim) !== undefined)!;
}

/** What can happen to any node. */
export const ANY_NODE = {
  "is left alone": () => {},
  "loses its power": powerOff,
  "boots again at once": (stage, name) => {
    powerOff(stage, name);
    boot(stage, name);
  },
  "is cut off": cutOff,
  "is cut off for 8 s": (stage, name) => {
    cutOff(stage, name);
    stage.world.after(8000, () => stage.world.network.heal());
  },
  "is to be fenced": (stage, name) => stage.attribute("server6", name, "terminate", "true"),
  "is cleaned up": (stage, name) => stage.workload.cleanUp(anyMember(stage), { name }, "vm"),
} satisfies Record<string, Fault>;

export const FAULTS = {
  ...ANY_NODE,
  "loses its manager": (stage, name) => stage.world.killManager(stage.node(name)),
  "shuts down": (stage, name) => stage.world.terminate(stage.node(name)),
  "loses its corosync": (stage, name) => stage.world.killCorosync(stage.node(name)),
  /** It then probes its resources, and finds nothing yet. */
  "boots again alone": (stage, name) => {
    powerOff(stage, name);
    cutOff(stage, name);
    stage.world.after(6000, () => boot(stage, name));
    stage.world.after(18_000, () => stage.world.network.heal());
  },
} satisfies Record<string, Fault>;

/** The operation during which the fault strikes, and after how many seconds. */
export const STEPS = {
  "early in migrate_to": ["migrate_to", 1],
  "just before the arrival": ["migrate_to", ARRIVAL_S - 2],
  "after the arrival": ["migrate_to", ARRIVAL_S + 3],
  "in migrate_from": ["migrate_from", 1],
  "in the last stop": ["stop", 0.5],
} as const;

export interface Scene {
  /** server6 is the controller, and is connected to the remote node `far`. The machine of `guest` runs there, too. */
  readonly source: string;
  readonly target: string;
  readonly victim: string;
  readonly fault: keyof typeof FAULTS;
  readonly step: keyof typeof STEPS;
  /** Where the machine is wanted from the beginning of `migrate_to` on, which aborts the plan. */
  readonly wanted?: string;
  readonly isFencing: boolean;
  /** More lines of configuration. */
  readonly more?: string;
  /** The machine has been on the target before, and has left its entries there. */
  readonly isRepeated?: boolean;
}

export class Migrating {
  readonly stage: Stage;
  /** Each start or arrival while the machine was running elsewhere. */
  readonly twice: string[] = [];
  private action = "";

  constructor(
    private readonly scene: Scene,
    prepare: (stage: Stage) => void = () => {},
  ) {
    const { source, target, isFencing, more = "" } = scene;
    const remoteHosts = ["far", "guest"].filter((name) => name === source || name === target);
    this.stage = new Stage({ remoteHosts }, 1);
    prepare(this.stage);
    this.stage.start(...MEMBERS);
    this.stage.pass(6);
    this.beHypervisor();
    const nodes = {
      far: "primitive far ocf:pacemaker:remote op monitor interval=5s timeout=5s\nlocation line far 100: server6",
      guest:
        "primitive box ocf:pacemaker:Dummy meta remote-node=guest\nlocation line box 100: server6",
    };
    this.stage.configure(`${isFencing ? DEVICE : NO_FENCING}\n${remoteHosts.map((name) => nodes[name]).join("\n")}
      primitive vm ocf:pacemaker:Dummy meta allow-migrate=true op monitor interval=10s op migrate_to interval=0 timeout=60s
      location home vm 100: ${source}\n${more}`);
    this.settleOn(source);
  }

  /** The nodes on which the machine really runs. */
  get hosts(): readonly string[] {
    const { agents, nodes, remotes } = this.stage.world;
    const all = [...nodes, ...remotes.hosts];
    return all.filter(({ id }) => agents.isRunning(id, "vm")).map(({ name }) => name);
  }

  private beHypervisor(): void {
    const { world } = this.stage;
    const { agents } = world;
    const hasGuest = world.remotes.find("guest") !== undefined;
    const guests = new Hosts(world, hasGuest ? [{ name: "guest", launcher: "box" }] : []);
    const hypervisor = new Hypervisor(world, 1000 * ARRIVAL_S);
    const { watch } = agents;
    watch.stopped = (id, resource) => {
      guests.stopped(id, resource);
      hypervisor.ended();
    };
    watch.acted = (id, resource, action, isDone) => guests.acted(id, resource, action, isDone);
    watch.crashed = (id) => {
      guests.crashed(id);
      hypervisor.ended();
    };
    watch.started = () => {
      if (this.hosts.length > 1) this.twice.push(this.hosts.join(" "));
    };
    agents.durationOf = (effect) => {
      const { resource, action } = effect;
      if (resource !== "vm" || !(action in SECONDS)) return undefined;
      this.action = action;
      hypervisor.acting(effect);
      return 1000 * SECONDS[action]!;
    };
  }

  private settleOn(name: string): void {
    const { stage } = this;
    const isThere = () => this.hosts.join() === name && stage.view("server6").controller.isIdle;
    stage.until(`vm on ${name}`, isThere);
  }

  private want(name: string): void {
    this.stage.configure(`location away vm 500: ${name}`);
  }

  /** Begins the migration, and lets the fault strike. */
  interrupt(): void {
    const { stage } = this;
    const { source, target, victim, fault, step, wanted, isRepeated } = this.scene;
    for (const name of isRepeated ? [target, source] : []) {
      this.want(name);
      this.settleOn(name);
    }
    this.action = "";
    stage.event(() => this.want(target));
    stage.until("migrate_to", () => this.action === "migrate_to");
    if (wanted !== undefined) this.want(wanted);
    const [action, seconds] = STEPS[step];
    stage.until(action, () => this.action === action);
    stage.pass(seconds);
    FAULTS[fault](stage, victim);
  }

  /** Lets the cluster react, then repairs everything. Returns where the machine runs, and where the status shows it. */
  finish(): { readonly hosts: readonly string[]; readonly shown: readonly string[] } {
    const { stage } = this;
    const { world } = stage;
    stage.pass(50);
    world.network.heal();
    for (const sim of world.nodes) if (sim.node.corosync === undefined) world.crash(sim);
    for (const name of [...MEMBERS, "far"]) {
      if (name !== "far" || world.remotes.find(name) !== undefined) boot(stage, name);
    }
    stage.pass(15);
    const isIdle = () => world.nodes.some((sim) => world.view(sim)?.controller.isIdle);
    stage.until("rest", isIdle, 200);
    const lines = stage.status(anyMember(stage).name).matchAll(/\* vm\s.*:\s+Started (\w+)/g);
    return { hosts: this.hosts, shown: [...lines].map((match) => match[1]!) };
  }
}
