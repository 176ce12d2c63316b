/** What is really so of the hosts and the network, whatever the managers believe. */
import { DEVICE_HOST } from "../../../lib/simulator/quorum-device.ts";
import type { SimNode } from "../../../lib/simulator/sim-node.ts";
import type { World } from "../../../lib/simulator/world.ts";

/** Returns whether both daemons run there, and neither stands still. */
export function works({ node }: SimNode): boolean {
  const isHeld = node.isManagerHeld || node.isCorosyncHeld;
  return node.corosync !== undefined && node.manager !== undefined && !isHeld;
}

/** Returns whether a manager still stops its resources, after its corosync has died. */
export function isEndingAlone({ node }: SimNode): boolean {
  return node.corosync === undefined && node.manager !== undefined && !node.isManagerHeld;
}

/** Returns whether datagrams pass in both directions. */
export function areLinked({ network }: World, a: number, b: number): boolean {
  return !network["cut"].has(`${a}>${b}`) && !network["cut"].has(`${b}>${a}`);
}

/** Returns the hosts that have a majority of the votes together with a working one that they reach. Two votes are one in every small cluster. */
export function inMajority(world: World, counts = works): readonly SimNode[] {
  const hosts = world.nodes.filter(counts);
  const voters = [...hosts.map(({ id }) => id), ...(world.device ? [DEVICE_HOST] : [])];
  return hosts.filter(({ id }) => voters.some((one) => one !== id && areLinked(world, id, one)));
}

/** Returns whether every host works, and reaches every other. */
export function isWhole(world: World): boolean {
  return world.network.isSound && world.nodes.every(works);
}

/** Returns the controller of each part of the cluster. */
export function controllersOf(world: World): readonly SimNode[] {
  return world.nodes.filter((sim) => works(sim) && world.view(sim).membership.isController);
}
