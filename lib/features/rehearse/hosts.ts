/** All hosts of a rehearsed cluster alike: members of the ring, remote nodes, and guests, which live and die with the resource that runs them. */
import type { Millis } from "../../base/core.ts";
import type { XmlElement } from "../../base/xml/node.ts";
import type { ClusterStatus } from "../../pacemaker/status/state.ts";
import type { RemoteHost } from "../../simulator/remote-hosts.ts";
import type { SimNode } from "../../simulator/sim-node.ts";
import { sendRequests } from "../../simulator/tool-client.ts";
import type { World } from "../../simulator/world.ts";

/** A node in a virtual machine or a container. */
export interface Guest {
  readonly name: string;
  /** The resource that runs it. */
  readonly launcher: string;
}

/** The nodes outside the ring. */
export interface NodesOutsideRing {
  /** Those that are machines of their own. */
  readonly remoteNodes: readonly string[];
  readonly guests: readonly Guest[];
}

export function remoteHostsOf({ nodes }: ClusterStatus): NodesOutsideRing {
  const connected = nodes.flatMap(({ name, connection }) =>
    connection === undefined || connection.removed ? [] : { name, launcher: connection.launcher },
  );
  return {
    remoteNodes: connected.flatMap(({ name, launcher }) => (launcher === undefined ? name : [])),
    guests: connected.flatMap(({ name, launcher }) =>
      launcher === undefined ? [] : { name, launcher: launcher.id },
    ),
  };
}

export interface RehearsedHost {
  /** In the simulator's network, and for its agents. */
  readonly id: number;
  readonly idInCib: string;
  readonly name: string;
  readonly isUp: () => boolean;
  /** Returns whether it is part of a cluster. */
  readonly hasJoined: () => boolean;
  readonly crash: () => void;
  /** Starts it, unless it runs. */
  readonly boot: () => void;
  readonly freeze: (forMs: Millis) => void;
}

function member(world: World, sim: SimNode): RehearsedHost {
  return {
    id: sim.id,
    idInCib: String(sim.id),
    name: sim.name,
    isUp: () => sim.isUp,
    hasJoined: () => world.view(sim)?.membership.isSynchronised === true,
    crash: () => world.crash(sim),
    boot: () => world.start(sim),
    freeze: (forMs) => {
      world.stall(sim, forMs);
      world.freezeCorosync(sim, forMs);
      world.device?.freeze(sim.id, forMs);
    },
  };
}

function remote({ remotes }: World, host: RemoteHost): RehearsedHost {
  return {
    id: host.id,
    idInCib: host.name,
    name: host.name,
    isUp: () => host.isUp,
    hasJoined: () => host.current !== undefined,
    crash: () => remotes.crash(host),
    boot: () => remotes.boot(host),
    freeze: (forMs) => remotes.freeze(host, forMs),
  };
}

/** A guest whose resource hangs stays frozen until that is stopped. */
const FOR_GOOD_MS = 24 * 3_600_000;

export class Hosts {
  readonly all: readonly RehearsedHost[];
  /** The members, and then the remote nodes that are no guests. */
  readonly machines: readonly RehearsedHost[];
  /** By the resource that runs them. */
  private readonly guests = new Map<string, readonly RehearsedHost[]>();
  /** Resources in a live migration: their guests run on. */
  private readonly migrating = new Set<string>();

  constructor(
    readonly world: World,
    guests: readonly Guest[],
  ) {
    const members = world.nodes.map((sim) => member(world, sim));
    this.all = [...members, ...world.remotes.hosts.map((host) => remote(world, host))];
    this.machines = this.all.filter(({ name }) => !guests.some((guest) => guest.name === name));
    for (const { name, launcher } of guests) {
      this.guests.set(launcher, [...this.guestsOf(launcher), this.named(name)]);
      const host = world.remotes.find(name);
      if (host !== undefined) host.isUp = false;
    }
  }

  idOf(name: string): number | undefined {
    return this.all.find((host) => host.name === name)?.id;
  }

  /** Returns the host with this name, which must exist. */
  named(name: string): RehearsedHost {
    const found = this.all.find((host) => host.name === name);
    if (found === undefined) throw new Error(`there is no node ${name}`);
    return found;
  }

  /** The names of all that are part of a cluster. */
  get joined(): readonly string[] {
    return this.all.filter((host) => host.hasJoined()).map(({ name }) => name);
  }

  /** The controller of the largest part of the cluster; undefined if there is none. */
  get controller(): SimNode | undefined {
    const { world } = this;
    const size = (sim: SimNode) => world.view(sim)?.membership.members.length ?? 0;
    const controllers = world.nodes.filter((sim) => world.view(sim)?.membership.isController);
    return controllers.toSorted((a, b) => size(b) - size(a))[0];
  }

  /** Runs a tool on a member that sends one request. */
  request(service: string, request: XmlElement, sim = this.controller): void {
    if (sim === undefined) return;
    const client = sendRequests(this.world, sim, service, [request]);
    this.world.toManager(sim, { kind: "client-gone", client });
  }

  /** Suspends a machine, and its guests with it. */
  freeze({ id }: RehearsedHost, forMs: Millis): void {
    const { network } = this.world;
    for (const host of this.all) if (network.machineOf(host.id) === id) host.freeze(forMs);
  }

  private guestsOf(resource: string): readonly RehearsedHost[] {
    return this.guests.get(resource) ?? [];
  }

  private end(guests: readonly RehearsedHost[], on: number): void {
    const { carriers } = this.world.network;
    for (const guest of guests) {
      if (carriers.get(guest.id) !== on) continue;
      guest.crash();
      carriers.delete(guest.id);
    }
  }

  acting(resource: string, action: string): void {
    if (action === "migrate_to") this.migrating.add(resource);
    if (action === "stop") this.migrating.delete(resource);
  }

  acted(nodeId: number, resource: string, action: string, isDone: boolean): void {
    // A migration that fails half way ends with a stop on both nodes.
    if (action === "stop" && isDone) this.stopped(nodeId, resource);
    if (action === "migrate_from" || !isDone) this.migrating.delete(resource);
    if (!isDone || (action !== "start" && action !== "migrate_from")) return;
    for (const guest of this.guestsOf(resource)) {
      this.world.network.carriers.set(guest.id, nodeId);
      guest.boot();
    }
  }

  stopped(nodeId: number, resource: string): void {
    if (!this.migrating.has(resource)) this.end(this.guestsOf(resource), nodeId);
  }

  /** Returns the ids of the guests that hang with a resource. */
  hung(resource: string): readonly number[] {
    const guests = this.guestsOf(resource);
    for (const guest of guests) guest.freeze(FOR_GOOD_MS);
    return guests.map(({ id }) => id);
  }

  crashed(nodeId: number): void {
    this.end(this.all, nodeId);
  }
}
