/**
 * Which nodes can know of each copy of a resource. This goes by who has been together with whom, and not by the managers' records, which
 * are what is judged. A node learns of a copy in a membership with the copy's host, or with another witness.
 */
import { otherSideMs } from "../../../lib/base/address-times.ts";
import type { SimNode } from "../../../lib/simulator/sim-node.ts";
import type { World } from "../../../lib/simulator/world.ts";
import { isQuorate } from "./quorum.ts";

/** A claim is written within a second, and a write that has failed is repeated after five. */
const STORE_MS = 6000;

interface Memory {
  readonly managerLife: number;
  /** Since when that manager has been able to write. */
  writableSince: number;
  isStored: boolean;
}

/** The witnesses of one copy. */
type Memories = Map<SimNode, Memory>;

function remembers(memories: Memories | undefined, sim: SimNode): boolean {
  const memory = memories?.get(sim);
  return memory !== undefined && (memory.isStored || memory.managerLife === sim.managerLife);
}

export class Witnesses {
  /** By host and resource. */
  private readonly copies = new Map<SimNode, Map<string, Memories>>();
  /** Since when a manager has had quorum on a ring without a host, as `NODE-ID MANAGER-LIFE HOST-ID`. */
  private readonly lostAt = new Map<string, number>();

  /** Returns whether one of these members can know that a resource runs on a host. */
  canKnow(members: readonly SimNode[], host: SimNode, resource: string): boolean {
    return members.some((sim) => remembers(this.copies.get(host)?.get(resource), sim));
  }

  /** To be called after every step of a node. */
  stepped(world: World, sim: SimNode): void {
    const membership = world.view(sim)?.membership;
    if (membership === undefined) return;
    const members = membership.isSynchronised ? membership.members : [];
    const present = world.nodes.filter(({ id }) => members.includes(id));
    for (const host of world.nodes) {
      const copies = this.copiesOn(world, host);
      if (this.takesOver(world, sim, host)) copies.clear();
      for (const memories of copies.values()) {
        const isTold = present.some((one) => one === host || remembers(memories, one));
        if (isTold) this.learn(world, sim, memories);
      }
    }
  }

  private copiesOn({ agents }: World, host: SimNode): Map<string, Memories> {
    const copies = this.copies.get(host) ?? new Map<string, Memories>();
    this.copies.set(host, copies);
    for (const [resource, nodes] of agents.running) {
      if (!nodes.has(host.id)) copies.delete(resource);
      else if (!copies.has(resource)) copies.set(resource, new Map());
    }
    return copies;
  }

  /**
   * Returns whether a ring with quorum has given a host the time to stop its resources. What was known of it is void then: if only its
   * corosync returns, nobody can tell that from a reboot (lib/SAFETY.md "Safety rules" 13).
   */
  private takesOver(world: World, sim: SimNode, host: SimNode): boolean {
    const view = world.view(sim)!;
    const key = `${sim.id} ${sim.managerLife} ${host.id}`;
    if (!isQuorate(view) || view.membership.ringMembers.includes(host.id)) this.lostAt.delete(key);
    else if (!this.lostAt.has(key)) this.lostAt.set(key, world.now);
    return world.now - (this.lostAt.get(key) ?? world.now) >= otherSideMs(world.timers);
  }

  private learn({ now }: World, sim: SimNode, memories: Memories): void {
    const { managerLife, disk, node } = sim;
    if (!remembers(memories, sim)) {
      memories.set(sim, { managerLife, writableSince: now, isStored: false });
    }
    const memory = memories.get(sim)!;
    if (disk.fullness > 0 || disk.slowMs > 0 || node.isManagerHeld) memory.writableSince = now;
    memory.isStored ||= now - memory.writableSince > STORE_MS;
  }
}
