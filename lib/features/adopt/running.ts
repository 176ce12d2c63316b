/** Which services run where, so that they can be compared before and after a change of the cluster manager. */
import { Role } from "../../pacemaker/status/roles.ts";
import type { ClusterStatus, ResourceState } from "../../pacemaker/status/state.ts";
import { leavesOf } from "../../pacemaker/status/tree.ts";

export interface RunningService {
  /** As configured; the instances of an anonymous clone have the same name. */
  readonly resource: string;
  readonly node: string;
  readonly isPromoted: boolean;
}

function servicesOf(leaf: ResourceState): readonly RunningService[] {
  const resource = leaf.unique ? leaf.id : leaf.name;
  const isPromoted = leaf.role === Role.promoted;
  return leaf.active.map((node) => ({ resource, node: node.name, isPromoted }));
}

/**
 * Returns the services that run. Fence devices are left out: they are only registered with a manager, not running, so a new manager
 * does not find them and starts them again. The same holds for connections to remote nodes.
 */
export function runningServices(status: ClusterStatus): readonly RunningService[] {
  return status.resources
    .flatMap(leavesOf)
    .filter((leaf) => !leaf.fenceDevice && !leaf.remoteConnection)
    .flatMap(servicesOf);
}

const keyOf = ({ resource, node }: RunningService) => `${resource} ${node}`;

/** Returns the services from before, without what the reboot of these nodes has ended or demoted. */
export function survivingServices(
  before: readonly RunningService[],
  now: readonly RunningService[],
  rebooted: ReadonlySet<string>,
): readonly RunningService[] {
  return before.flatMap((service) => {
    if (!rebooted.has(service.node)) return [service];
    const found = now.find((other) => keyOf(other) === keyOf(service));
    return found ? [{ ...service, isPromoted: service.isPromoted && found.isPromoted }] : [];
  });
}

/** Returns what is different now, as sentences: services that stopped, run on another node, or have another role. */
export function compareServices(
  before: readonly RunningService[],
  now: readonly RunningService[],
): readonly string[] {
  const old = new Map(before.map((service) => [keyOf(service), service]));
  const found = new Set(now.map(keyOf));
  const missing = before
    .filter((service) => !found.has(keyOf(service)))
    .map(({ resource, node }) => `${resource} ran on ${node}, and does not run there now`);
  const others = now.flatMap((service) => {
    const { resource, node, isPromoted } = service;
    const known = old.get(keyOf(service));
    if (known === undefined) return [`${resource} runs on ${node}, where it did not run before`];
    if (known.isPromoted === isPromoted) return [];
    return [
      `${resource} on ${node} was ${isPromoted ? "not promoted, and now it is" : "promoted, and now it is not"}`,
    ];
  });
  return [...missing, ...others];
}
