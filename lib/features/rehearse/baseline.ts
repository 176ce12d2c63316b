import { atRest } from "../../pacemaker/simulate/settle.ts";
import { Role } from "../../pacemaker/status/roles.ts";
import type { ClusterStatus } from "../../pacemaker/status/state.ts";
import {
  configuredLeaves,
  hasAgent,
  nameOnNodes,
  type RehearsedServices,
  serviceOf,
} from "./services.ts";

export interface RunningServices {
  /** Services with an instance that runs. */
  readonly running: readonly string[];
  readonly promoted: readonly string[];
}

/** A resource that runs on a node. */
export interface RealInstance {
  readonly node: string;
  /** The node is outside the ring. */
  readonly isRemote: boolean;
  readonly resource: string;
  readonly isPromoted: boolean;
  readonly isManaged: boolean;
}

/** The real cluster, once it has done what it is about to do. */
export interface RealCluster extends RunningServices {
  /** False if the input is only a configuration. */
  readonly hasState: boolean;
  readonly instances: readonly RealInstance[];
}

/** Returns whether a status is that of a cluster that runs. */
export const hasState = ({ nodes }: ClusterStatus) => nodes.some(({ online }) => online);

export function runningIn(status: ClusterStatus, services: RehearsedServices): RunningServices {
  const active = configuredLeaves(status).filter((leaf) => leaf.active.length > 0);
  const promoted = active.filter(({ role }) => role === Role.promoted);
  const named = (leaves: typeof active) => {
    const names = new Set(leaves.map(({ id }) => serviceOf(services, id)));
    return services.services.filter((name) => names.has(name));
  };
  return { running: named(active), promoted: named(promoted) };
}

export function realCluster(status: ClusterStatus, services: RehearsedServices): RealCluster {
  const next = atRest(status, { isHurried: true });
  const instances = configuredLeaves(next)
    .filter(hasAgent)
    .flatMap((leaf) =>
      leaf.active.map(({ name, isRemote }) => ({
        node: name,
        resource: nameOnNodes(leaf),
        isRemote,
        isPromoted: leaf.role === Role.promoted,
        isManaged: leaf.managed,
      })),
    );
  return { ...runningIn(next, services), hasState: hasState(status), instances };
}
