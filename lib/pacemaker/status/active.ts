/** Records where resources are active, and reacts when that is on several nodes (RULES.md "Active on several nodes"). */
import { INFINITY } from "../../base/score.ts";
import type { StatusReader } from "./reader.ts";
import { addNodeScore } from "./resources.ts";
import { Role } from "./roles.ts";
import type {
  ClusterStatus,
  MutableNode,
  MutableResource,
  NodeState,
  ResourceState,
} from "./state.ts";

/** Adds the priority of a resource to its node; for a guest node also to the host. */
function addPriority(resource: MutableResource, node: MutableNode): void {
  if (resource.priority === 0) return;
  const amount = resource.priority + (resource.role === Role.promoted ? 1 : 0);
  node.priority += amount;
  if (!node.isGuest) return;
  for (const host of node.connection?.launcher?.active ?? []) host.priority += amount;
}

function addToAncestors(resource: MutableResource, node: MutableNode): void {
  for (let at = resource.parent; at !== undefined; at = at.parent) at.active.push(node);
}

/** Returns the nodes that count when checking whether a resource is active more than once. */
export function countedNodes(resource: ResourceState): readonly NodeState[] {
  if (resource.countsUnclean) return resource.active;
  return resource.active.filter((node) => node.online && !node.unclean);
}

/** Returns whether a resource is active on several nodes, other than by a migration. */
export function isTooActive(resource: ResourceState): boolean {
  const migrates = resource.partialSource !== undefined || resource.partialTarget !== undefined;
  return !migrates && countedNodes(resource).length > 1;
}

/** Returns the nodes in the order in which a resource was started there, the last one first. */
export function newestFirst<Node extends Pick<NodeState, "index">>(
  { histories }: ClusterStatus,
  resource: string,
  nodes: readonly Node[],
): readonly Node[] {
  const startedAt = ({ index }: Node): number => {
    const history = histories.find(({ id, node }) => id === resource && node.index === index);
    return history?.operations.findLast(({ task }) => task === "start")?.lastRcChange ?? 0;
  };
  return nodes.toSorted((a, b) => startedAt(b) - startedAt(a));
}

function blockMember(resource: MutableResource): void {
  resource.managed = false;
  resource.blocked = true;
}

function handleMultiplyActive(reader: StatusReader, resource: MutableResource): void {
  switch (resource.multipleActive) {
    case "stop_only":
      for (const node of reader.nodesByIndex) resource.allowed.set(node.index, -INFINITY);
      reader.scores.push({ resource, node: undefined, reason: "too-active" });
      return;
    case "block": {
      blockMember(resource);
      const parent = resource.parent;
      if (parent === undefined || parent.multipleActive !== "block") return;
      if (parent.variant === "group" || parent.variant === "bundle") {
        for (const sibling of parent.children) blockMember(sibling);
      }
      return;
    }
  }
}

/** Records that a resource is active on a node; `failed` means that it only counts as active there because of a failure. */
export function addActive(
  reader: StatusReader,
  resource: MutableResource,
  node: MutableNode,
  failed: boolean,
): void {
  if (resource.active.includes(node)) return;
  resource.active.push(node);
  if (resource.variant === "primitive") {
    node.running.push(resource);
    if (!failed) addPriority(resource, node);
  }
  if (resource.variant === "primitive" && node.maintenance) {
    resource.managed = false;
    resource.maintenance = true;
  }
  if (!resource.managed) {
    addNodeScore(resource, node, INFINITY);
    reader.scores.push({ resource, node, reason: "unmanaged" });
    addToAncestors(resource, node);
    return;
  }
  if (resource.variant === "primitive" && countedNodes(resource).length > 1) {
    handleMultiplyActive(reader, resource);
  }
  if (resource.parent !== undefined) addActive(reader, resource.parent, node, failed);
}
