/** The failures that are rehearsed, by name. Each is something that happens to real clusters. */
import { DEVICE_HOST } from "../../simulator/quorum-device.ts";
import { isHuge, type RehearsedCluster } from "./cluster.ts";
import type { Stage, Victim } from "./stage.ts";

export interface RehearsedFault {
  readonly name: string;
  /** A short form of `text`, for tables. */
  readonly heading: string;
  /** What it hits: one node, one service, or everything. */
  readonly kind: "node" | "service" | "cluster";
  /** What happens, for reports: "server6 loses power". */
  readonly text: (target: string) => string;
  /** Clients cannot reach the node: until the fault ends, or until the node restarts. */
  readonly reach?: "unreachable" | "until restart";
  /** It can only hit members of the ring. */
  readonly sparesRemoteNodes?: true;
  /** Makes it happen. Returns what ends it. */
  readonly inject: (stage: Stage, target: string) => () => void;
}

/** Chooses the instance of a service that is about to fail. */
function strike(stage: Stage, service: string): Victim | undefined {
  const victim = stage.victimOf(service);
  if (victim !== undefined) stage.unnoticed.add(`${victim.nodeId} ${victim.resource}`);
  return victim;
}

/** Lets a service die. Returns what has died. */
function kill(stage: Stage, service: string): Victim | undefined {
  const { world } = stage;
  const victim = strike(stage, service);
  if (victim !== undefined) world.agents.die(world.now, victim.nodeId, victim.resource);
  return victim;
}

/** Lets a service die, and an action of it fail on the same node. */
function breakAction(action: "stop" | "start"): RehearsedFault["inject"] {
  return (stage, service) => {
    const { world } = stage;
    const victim = kill(stage, service);
    if (victim === undefined) return () => {};
    const key = `${victim.nodeId} ${victim.resource} ${action}`;
    const wasBroken = world.agents.broken.has(key);
    world.agents.broken.add(key);
    return () => {
      if (!wasBroken) world.agents.broken.delete(key);
    };
  };
}

/** How long a host freezes. */
export const FREEZE_MS = 60_000;
/** When hosts are back after a power cut for all: at least, and at most. */
export const RESTART_MS = [20_000, 40_000] as const;

export const rehearsedFaults: readonly RehearsedFault[] = [
  {
    name: "power",
    heading: "power cut",
    kind: "node",
    text: (node) => `${node} loses power`,
    inject: ({ world, hosts, devices }, node) => {
      const { power } = world;
      const { bootMs } = power;
      // Fencing cannot start a node that has no power.
      power.bootMs = undefined;
      devices.withoutPower.add(node);
      hosts.named(node).crash();
      return () => {
        power.bootMs = bootMs;
        devices.withoutPower.delete(node);
        for (const host of hosts.machines) host.boot();
      };
    },
  },
  {
    name: "network",
    heading: "network cut",
    kind: "node",
    text: (node) => `${node} is cut off from the network`,
    reach: "unreachable",
    inject: ({ world, hosts }, node) => {
      const host = hosts.named(node);
      const others = hosts.machines.filter((other) => other !== host).map(({ id }) => id);
      world.network.partition(new Set([host.id]), new Set([...others, DEVICE_HOST]));
      return () => {
        world.network.heal();
        host.boot();
      };
    },
  },
  {
    name: "freeze",
    heading: "host freezes",
    kind: "node",
    text: (node) => `${node} freezes for a minute`,
    reach: "until restart",
    inject: (stage, node) => {
      const host = stage.hosts.named(node);
      stage.hosts.freeze(host, FREEZE_MS);
      stage.expect(FREEZE_MS);
      return host.boot;
    },
  },
  {
    name: "manager",
    heading: "pacemakerd dies",
    kind: "node",
    text: (node) => `pacemakerd is killed on ${node}`,
    sparesRemoteNodes: true,
    inject: ({ world, hosts }, node) => {
      for (const sim of world.nodes) if (sim.name === node) world.killManager(sim);
      return hosts.named(node).boot;
    },
  },
  {
    name: "service",
    heading: "it dies",
    kind: "service",
    text: (service) => `${service} dies`,
    inject: (stage, service) => {
      kill(stage, service);
      return () => {};
    },
  },
  {
    name: "hang",
    heading: "it hangs",
    kind: "service",
    text: (service) => `${service} hangs, and its monitor with it`,
    inject: (stage, service) => {
      const victim = strike(stage, service);
      if (victim !== undefined) stage.world.agents.hang(victim.nodeId, victim.resource);
      return () => {};
    },
  },
  {
    name: "start",
    heading: "start fails",
    kind: "service",
    text: (service) => `${service} dies and does not start again on its host`,
    inject: breakAction("start"),
  },
  {
    name: "stop",
    heading: "stop fails",
    kind: "service",
    text: (service) => `${service} fails and cannot be stopped`,
    inject: breakAction("stop"),
  },
  {
    name: "all",
    heading: "all power cut",
    kind: "cluster",
    text: () => "all nodes lose power and start again",
    inject: (stage) => {
      const { world } = stage;
      const { machines } = stage.hosts;
      stage.expect(RESTART_MS[1]);
      for (const host of machines) host.crash();
      const times = machines.map(() => world.prng.between(...RESTART_MS));
      // The last one always takes as long as it can, so that few rounds find the longest outage.
      const laterMs = RESTART_MS[1] - Math.max(...times);
      for (const [at, host] of machines.entries()) world.after(times[at]! + laterMs, host.boot);
      return () => {};
    },
  },
];

/** Returns the failures that take too long in this cluster: if it is huge, the loss of all nodes, after which each probes every resource. */
export function omittedFaults(cluster: RehearsedCluster): readonly RehearsedFault[] {
  return isHuge(cluster) ? rehearsedFaults.filter(({ kind }) => kind === "cluster") : [];
}

/** Returns the failure with this name, which must exist. */
export function faultNamed(name: string): RehearsedFault {
  const fault = rehearsedFaults.find((one) => one.name === name);
  if (fault === undefined) throw new Error(`there is no failure ${name}`);
  return fault;
}

/** Returns everything that a fault can hit. */
export function targetsOf(
  { kind, sparesRemoteNodes }: RehearsedFault,
  cluster: RehearsedCluster,
): readonly string[] {
  if (kind === "cluster") return [""];
  if (kind === "service")
    return cluster.services.filter((name) => !cluster.selfHealing.includes(name));
  return [
    ...cluster.nodes.map(({ name }) => name),
    ...(sparesRemoteNodes ? [] : cluster.remoteNodes),
  ];
}
