/** Once nothing changes any more, what `crm_mon` shows on a node is true, or says that it is not known. */
import { isTrue } from "../../../lib/base/truth.ts";
import { attr } from "../../../lib/base/xml/node.ts";
import { readStatus } from "../../../lib/pacemaker/status/status.ts";
import { partsOf } from "../../../lib/pacemaker/view/activity.ts";
import type { ClusterView } from "../../../lib/pacemaker/view/cluster.ts";
import { clusterView } from "../../../lib/pacemaker/view/cluster-builder.ts";
import type { SimNode } from "../../../lib/simulator/sim-node.ts";
import type { World } from "../../../lib/simulator/world.ts";
import { isQuorate } from "./quorum.ts";
import { Violation } from "./violation.ts";

function lieAboutNodes(world: World, view: ClusterView, healthy: readonly SimNode[]) {
  for (const sim of world.nodes) {
    const [shown, second] = view.nodes.filter(({ name }) => name === sim.name);
    if (second !== undefined) return `${sim.name} twice`;
    const isOnline = shown?.online === true && !shown.unclean && !shown.pending;
    if (healthy.includes(sim) && !isOnline) return `the healthy ${sim.name} as not online`;
    const works = world.view(sim) !== undefined && !sim.node.isManagerHeld;
    if (isOnline && !works) return `${sim.name} as online, whose manager does not work`;
  }
  const hosts = [...world.nodes, ...world.remotes.hosts];
  const ghost = view.nodes.find((one) => one.online && !hosts.some((h) => h.name === one.name));
  if (ghost !== undefined) return `${ghost.name} as online, which does not exist`;
  const lost = world.remotes.hosts.find(
    ({ name, isUp }) => !isUp && view.nodes.some((n) => n.name === name && n.online && !n.unclean),
  );
  return lost && `${lost.name} as online, which is off`;
}

function lieAboutResource(world: World, view: ClusterView, known: readonly number[], id: string) {
  const parts = view.resources.flatMap(partsOf).filter((part) => part.id.split(":")[0] === id);
  for (const host of [...world.nodes, ...world.remotes.hosts]) {
    const node = view.nodes.find(({ name }) => name === host.name);
    const part = parts.find(({ nodes }) => nodes.some(({ name }) => name === host.name));
    const runs = world.agents.isRunning(host.id, id);
    if (node?.unclean === true || world.power.revoked.has(host.name)) continue;
    if (part !== undefined && !runs && node?.online === true && !part.failed) {
      return `${id} as ${part.role} on ${host.name}, where it does not run`;
    }
    const isKnown = known.includes(host.id) || world.remotes.find(host.name) !== undefined;
    if (part === undefined && runs && isKnown) {
      return `${id} as not running on ${host.name}, where it runs`;
    }
    const isPromoted = world.agents.promotedOn(id).includes(host.id);
    if (runs && part?.failed === false && isPromoted !== /^(Promoted|Master)$/.test(part.role)) {
      return `${id} as ${part.role} on ${host.name}, which is not its role`;
    }
  }
  return undefined;
}

/** Monitoring reads these from the CIB, whatever the managers know. */
function lieAboutCluster(world: World, sim: SimNode): string | undefined {
  const { doc, membership, context } = world.view(sim)!;
  const quorum = attr(doc.root, "have-quorum");
  if (isTrue(quorum) !== isQuorate(world.view(sim))) return `have-quorum=${quorum}`;
  const { id, name } = world.nodes.find((one) => one.id === membership.controller)!;
  const shown = attr(doc.root, "dc-uuid");
  if (shown === context.cibName(id, name).id) return undefined;
  return `dc-uuid=${shown}, although ${name} is the controller`;
}

/**
 * @param healthy nodes that work together; the status of each is audited
 * @param needFencing false if the resources are stateless
 */
export function auditStatus(
  world: World,
  healthy: readonly SimNode[],
  resources: readonly string[],
  needFencing = true,
): void {
  for (const sim of healthy) {
    const { doc, membership } = world.view(sim)!;
    const view = clusterView(readStatus(doc, Math.floor(world.epochMs(sim) / 1000)));
    // Without fencing, a node that has left the ring is trusted to stop its resources.
    const isFenced = needFencing && view.summary.options.fencing;
    const known = isFenced ? world.nodes.map(({ id }) => id) : membership.ringMembers;
    const lie =
      lieAboutCluster(world, sim) ??
      lieAboutNodes(world, view, healthy) ??
      [...resources, "c1", "p1"]
        .map((id) => lieAboutResource(world, view, known, id))
        .find((found) => found !== undefined);
    if (lie !== undefined) throw new Violation(`${sim.name} shows ${lie}`);
  }
}
