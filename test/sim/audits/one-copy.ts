/**
 * There are never two copies of a primitive: a start must not begin while the resource really runs on another node of the
 * same ring, whether the manager there is alive or not (lib/SAFETY.md "Safety rules" 9). Without fencing, the parts of a
 * split ring cannot know about each other. Nor can a cluster know of a copy on a node without a manager, if none of its
 * members is a witness of it (witnesses.ts).
 */

import type { SimNode } from "../../../lib/simulator/sim-node.ts";
import type { World } from "../../../lib/simulator/world.ts";
import { Violation } from "./violation.ts";
import type { Witnesses } from "./witnesses.ts";

/** Resources that can run more than once. `www-carrier` is the clone that each service has on all nodes. */
export const MANY: ReadonlySet<string> = new Set(["c1", "p1", "l1", "www-carrier"]);

/**
 * Returns those of `nodes`, other than `nodeId` itself, that have no excuse for running a copy. With fencing, the only excuse
 * is a power switch that gave a wrong answer: about a node that this one cannot see, that answer is all anyone knows.
 */
export function othersWith(
  world: World,
  nodeId: number,
  nodes: readonly number[],
): readonly SimNode[] {
  const { lies, promised } = world.power;
  const starter = world.nodes.find((sim) => sim.id === nodeId);
  if (starter === undefined || promised.has(starter.name)) return [];
  const membership = world.view(starter)?.membership;
  // Until the managers of a new ring have met, the starter carries out what was ordered before.
  const ring = membership?.phase === "gathering" ? [] : (membership?.ringMembers ?? []);
  return world.nodes.filter(({ id, name }) => {
    const isExcused = lies.has(name) || (promised.has(name) && !ring.includes(id));
    return id !== nodeId && nodes.includes(id) && !isExcused;
  });
}

export function auditFencedStart(world: World, nodeId: number, resource: string): void {
  if (MANY.has(resource)) return;
  const [other] = othersWith(world, nodeId, world.agents.nodesOf(resource));
  if (other === undefined) return;
  throw new Violation(`${resource} starts on server${nodeId} while it runs on ${other.name}`);
}

export function auditStart(
  world: World,
  witnesses: Witnesses,
  nodeId: number,
  resource: string,
): void {
  if (MANY.has(resource)) return;
  const self = world.nodes.find((n) => n.id === nodeId);
  const view = self === undefined ? undefined : world.view(self);
  if (self === undefined || view === undefined) return;
  const members = world.nodes.filter(({ id }) => view.membership.members.includes(id));
  for (const other of world.agents.nodesOf(resource)) {
    if (other === nodeId || !view.membership.ringMembers.includes(other)) continue;
    const sim: SimNode | undefined = world.nodes.find((n) => n.id === other);
    if (sim?.node.corosync === undefined) continue;
    if (world.view(sim) === undefined && !witnesses.canKnow(members, sim, resource)) continue;
    const theirs = world.view(sim)?.membership.ringSeq ?? view.membership.ringSeq;
    if (theirs !== view.membership.ringSeq) continue;
    throw new Violation(
      `${resource} starts on ${self.name} while it runs on ${sim.name}, in ring ${view.membership.label}`,
    );
  }
}

/** The same for remote hosts, on which nothing ever stops by itself: it makes no difference whether the cluster can see them. */
export function auditRemoteStart(world: World, nodeId: number, resource: string): void {
  if (MANY.has(resource)) return;
  const { hosts } = world.remotes;
  const { lies, promised } = world.power;
  const there = hosts.find(({ id, name }) => {
    const isRunning = id !== nodeId && world.agents.isRunning(id, resource);
    return isRunning && !lies.has(name) && !promised.has(name);
  });
  if (there !== undefined) {
    throw new Violation(`${resource} starts on server${nodeId} while it runs on ${there.name}`);
  }
  const host = hosts.find(({ id }) => id === nodeId);
  const member = host?.current?.member.id;
  if (host === undefined || member === undefined) return;
  const ring = world.view(world.nodes.find(({ id }) => id === member)!)?.membership.ringMembers;
  const other = othersOn(world, ring ?? [], resource);
  if (other === undefined) return;
  throw new Violation(`${resource} starts on ${host.name} while it runs on ${other.name}`);
}

/** Returns a member of this ring, with a manager and with access to the disks, on which a resource is running. */
function othersOn(world: World, ring: readonly number[], resource: string): SimNode | undefined {
  return world.nodes.find(
    (sim) =>
      ring.includes(sim.id) &&
      !world.power.revoked.has(sim.name) &&
      world.view(sim)?.membership.ringMembers.join() === ring.join() &&
      world.agents.isRunning(sim.id, resource),
  );
}
