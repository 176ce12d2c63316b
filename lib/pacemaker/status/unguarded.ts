/**
 * Nodes that are meant to fence themselves, but lack the watchdog or the sbd for it. If one of
 * them is lost, its services stay down, so it gets no further ones. All of this follows from the
 * CIB, so tools come to the same result as the controller.
 */
import { namedTargets } from "../cib/fencing-parameters.ts";
import { isSbdAgent, NO_GUARD, WITHDRAWN } from "../cib/guards.ts";
import { allowsWatchdog, WATCHDOG_AGENT } from "../cib/watchdog-device.ts";
import type { Hold } from "./holds.ts";
import { contextOf } from "./nvsets.ts";
import { parametersOf } from "./parameters.ts";
import { Role } from "./roles.ts";
import type { ClusterStatus, NodeState, ResourceState } from "./state.ts";
import { leavesOf } from "./tree.ts";

const agentOf = ({ config }: ResourceState): string =>
  config.kind === "primitive" ? config.agent : "";

/** A device without a list of its own may be able to fence any node. */
function mayCover(status: ClusterStatus, device: ResourceState, { name }: NodeState): boolean {
  const parameters = parametersOf(contextOf(status), device, undefined);
  const listed = namedTargets(parameters);
  const check = parameters.get("pcmk_host_check") || (listed.size > 0 ? "static-list" : "");
  return listed.has(name.toLowerCase()) || check.toLowerCase() !== "static-list";
}

/** Nothing is stored for a member that has never had a watchdog, or a remote node not yet asked. */
function lacksWatchdog({ isRemote, attributes }: NodeState): boolean {
  return (
    (isRemote ? attributes.get("#lease") : (attributes.get("#watchdog") ?? NO_GUARD)) === NO_GUARD
  );
}

/** Returns the nodes that nothing can fence for lack of a guard, and the guests that run on them. */
export function unguardedNodes(status: ClusterStatus): readonly NodeState[] {
  const { fencingEnabled, isOurCluster, watchdogTimeout } = status.options;
  const isSaid = status.nodes.some(({ attributes }) => attributes.get("#sbd") === NO_GUARD);
  if (!fencingEnabled || !isOurCluster || (watchdogTimeout === undefined && !isSaid)) return [];
  const devices = status.resources
    .flatMap(leavesOf)
    .filter((leaf) => leaf.fenceDevice && !leaf.removed && leaf.nextRole !== Role.stopped)
    .filter((device) => agentOf(device) !== WATCHDOG_AGENT);
  const isUnguarded = (node: NodeState): boolean => {
    if (node.isGuest) return node.connection?.launcher?.active.some(isOnUnguarded) === true;
    if (node.attributes.has(WITHDRAWN) || (!node.online && !node.isRemote)) return false;
    const isWatched =
      watchdogTimeout !== undefined && allowsWatchdog(status.cib.doc.root, node.name);
    const ways = devices
      .filter((device) => mayCover(status, device, node))
      .map((device) => !isSbdAgent(agentOf(device)) || node.attributes.get("#sbd") !== NO_GUARD);
    if (isWatched) ways.push(!lacksWatchdog(node));
    return ways.length > 0 && !ways.includes(true);
  };
  // A bundle's container can run on a remote node, but nothing nests any deeper.
  const isOnUnguarded = (host: NodeState): boolean => !host.isGuest && isUnguarded(host);
  return status.nodes.filter(isUnguarded);
}

/** Returns the hold that names these nodes; none if there are no such nodes. */
export function unguardedHolds(status: ClusterStatus): readonly Hold[] {
  const nodes = unguardedNodes(status).filter(({ online, isGuest }) => online && !isGuest);
  return nodes.length === 0 ? [] : [{ reason: "unguarded", nodes: nodes.map(({ name }) => name) }];
}
