/** What runs at the moment: the end of the line of time, and the sequence of its lanes. */

import { leaves, partsOf } from "../../../pacemaker/view/activity.ts";
import type {
  ClusterView,
  NodeView,
  PrimitiveView,
  ResourceView,
} from "../../../pacemaker/view/cluster.ts";
import { nodeCondition } from "../now/node-rows.ts";
import type { NodeCondition } from "../now/snapshot-schema.ts";
import type { ServiceState } from "./schemas.ts";
import type { PresentServices } from "./services.ts";

export interface PresentResource {
  readonly id: string;
  readonly about: string;
  /** The primitives in it. */
  readonly parts: readonly string[];
  /** All parts belong on the same node, as in a group or a clone of one. */
  readonly isGroup: boolean;
}

export interface PresentCluster extends PresentServices {
  /** By name, in the sequence in which they are shown everywhere. */
  readonly nodes: ReadonlyMap<string, NodeCondition>;
  readonly resources: readonly PresentResource[];
}

/**
 * Whether a node that is away was fenced is known from the history. The lanes have no state for a
 * node that joins or leaves, so it has the one that it had before.
 */
function conditionOf(member: NodeView): NodeCondition {
  const settled: NodeView = { ...member, pending: false, shutdown: false };
  return nodeCondition({ ...settled, isRemote: false, lacksManager: "no" }, {});
}

function stateOn(part: PrimitiveView, isUnclean: boolean, isPromotable: boolean): ServiceState {
  if (isUnclean) return "lost";
  if (part.failed) return "failed";
  if (part.role === "Promoted") return "promoted";
  return isPromotable ? "replica" : "started";
}

const namesIn = (resource: ResourceView) => [...new Set(partsOf(resource).map(({ name }) => name))];

function presentResource(resource: ResourceView): PresentResource {
  const parts = namesIn(resource);
  const agent = resource.kind === "primitive" ? resource.agent : undefined;
  const isPromotable = resource.kind === "clone" && resource.promotable;
  const many = isPromotable ? "promoted, replicas" : "on several nodes";
  // A clone has the name of its primitive, as on the board.
  const cloned = resource.kind === "clone" ? resource.instances[0] : undefined;
  return {
    id: (cloned?.kind === "primitive" ? parts[0] : undefined) ?? resource.id,
    about: agent ?? (resource.kind === "clone" ? many : parts.join(", ")),
    parts,
    isGroup: (cloned ?? resource).kind === "group",
  };
}

const isFencing = (resource: ResourceView) =>
  partsOf(resource).some(({ standard }) => standard === "stonith");

/** Returns what runs where. @param view undefined if nothing is known of it @param now epoch milliseconds */
export function presentCluster(view: ClusterView | undefined, now: number): PresentCluster {
  const resources = view?.resources ?? [];
  const members = (view?.nodes ?? []).filter(({ kind }) => kind === "member");
  const promotable = new Set(
    resources.flatMap((resource) =>
      resource.kind === "clone" && resource.promotable
        ? resource.instances.flatMap(leaves).map(({ name }) => name)
        : [],
    ),
  );
  const running = new Map<string, Map<string, ServiceState>>();
  for (const part of resources.flatMap(partsOf)) {
    const states = running.get(part.name) ?? new Map<string, ServiceState>();
    running.set(part.name, states);
    if (!part.active) continue;
    for (const { name, unclean } of part.nodes) {
      states.set(name, stateOn(part, unclean, promotable.has(part.name)));
    }
  }
  const sections = [
    ...resources.filter((resource) => !isFencing(resource)),
    ...resources.filter(isFencing),
  ];
  return {
    now,
    running,
    promotable,
    nodes: new Map(members.map((node) => [node.name, conditionOf(node)])),
    resources: sections.map(presentResource),
  };
}
