/** Walks resource trees without changing them. */
import { memoized } from "../../base/memoized.ts";
import { Role } from "./roles.ts";
import type { ClusterStatus, NodeState, ResourceState } from "./state.ts";

/**
 * Returns the top-level ancestor; inside a bundle, the ancestor directly below it, such as the clone of a contained
 * primitive.
 */
export function topOf<R extends ResourceState>(resource: R): R {
  let at: R = resource;
  while (at.parent !== undefined && at.parent.variant !== "bundle") at = at.parent as R;
  return at;
}

/** Returns the top-level ancestor, which can be a bundle. */
export function rootOf<R extends ResourceState>(resource: R): R {
  let at: R = resource;
  while (at.parent !== undefined) at = at.parent as R;
  return at;
}

/** Returns a resource and all that is in it, parents before their children. */
export function withParts<R extends ResourceState>(resource: R): R[] {
  return [resource, ...resource.children.flatMap((c) => withParts(c as R))];
}

/** Returns all resources, parents before their children. */
export const allResources = memoized(({ resources }: ClusterStatus): readonly ResourceState[] =>
  resources.flatMap((r) => withParts(r)),
);

/** Returns all primitives in a resource, in order; for a primitive itself. */
export function leavesOf<R extends ResourceState>(resource: R): R[] {
  const leaves: R[] = [];
  collectLeaves(resource, leaves);
  return leaves;
}

function collectLeaves<R extends ResourceState>(resource: R, into: R[]): void {
  if (resource.variant === "primitive") into.push(resource);
  else for (const c of resource.children) collectLeaves(c as R, into);
}

/** Returns whether a resource is inside a bundle. */
export function isBundled(resource: ResourceState): boolean {
  return rootOf(resource).variant === "bundle" && resource.variant !== "bundle";
}

/** Returns whether a resource is a clone that is not globally unique. */
export function isAnonymousClone(resource: ResourceState): boolean {
  return resource.variant === "clone" && !resource.unique;
}

/** Returns whether `ancestor` is `resource` itself or above it. */
export function isWithin(resource: ResourceState, ancestor: ResourceState): boolean {
  for (let at: ResourceState | undefined = resource; at !== undefined; at = at.parent) {
    if (at === ancestor) return true;
  }
  return false;
}

/** Returns the resource that bans and scores apply to: itself or, in an anonymous clone, the whole clone. */
export function uniqueOrTop<R extends ResourceState>(resource: R): R {
  return resource.unique ? resource : topOf(resource);
}

/** Returns whether the resource or any part of it passes the test. */
export function anyPart(resource: ResourceState, test: (part: ResourceState) => boolean): boolean {
  if (test(resource)) return true;
  for (const c of resource.children) if (anyPart(c, test)) return true;
  return false;
}

/** Returns an id without a trailing ":N". */
export function withoutInstance(id: string): string {
  return id.includes(":") ? id.replace(/:\d+$/, "") : id;
}

/**
 * Returns the node that counts as the current one of a resource: the source of a partial migration; otherwise, if the
 * resource needs no fencing, the first node that is online and clean; otherwise the first found.
 */
export function currentNode<N extends NodeState>(resource: ResourceState): N | undefined {
  if (resource.variant === "bundle") return bundleNode(resource) as N | undefined;
  let chosen: NodeState | undefined;
  for (const node of resource.active) {
    if (node === resource.partialSource) return node as N;
    if (chosen === undefined) {
      chosen = node;
      continue;
    }
    const better = node.online && !node.unclean;
    if (!resource.needsFencing && better && !(chosen.online && !chosen.unclean)) chosen = node;
  }
  return chosen as N | undefined;
}

function bundleNode(bundle: ResourceState): NodeState | undefined {
  const containers = bundle.bundle?.replicas.map((replica) => replica.container) ?? [];
  const active = containers.filter((container) => container.active.length > 0);
  if (active.length === 1) return currentNode(active[0]!);
  return active.flatMap((container) => container.active)[0];
}

/**
 * Returns whether any part of a resource is active, or with `all` every part. Clean offline nodes count only if it is
 * unmanaged.
 */
export function isActive(resource: ResourceState, all: boolean): boolean {
  if (resource.variant === "primitive") {
    return resource.active.some((n) => n.unclean || n.online || !resource.managed);
  }
  if (resource.variant === "group" || resource.variant === "clone") {
    const test = (c: ResourceState): boolean => isActive(c, all);
    return all ? resource.children.every(test) : resource.children.some(test);
  }
  return bundleActive(resource, all);
}

function bundleActive(bundle: ResourceState, all: boolean): boolean {
  for (const replica of bundle.bundle?.replicas ?? []) {
    for (const part of [replica.ip, replica.child, replica.container, replica.connection]) {
      if (part === undefined) continue;
      if (isActive(part, all) !== all) return !all;
    }
  }
  return all;
}

/** Returns the current or next role of a resource: for groups and clones the highest of their children, for bundles unknown. */
export function roleOf(resource: ResourceState, current: boolean): Role {
  if (resource.variant === "primitive") return current ? resource.role : resource.nextRole;
  if (resource.variant === "bundle") return Role.unknown;
  let highest: Role = Role.unknown;
  for (const c of resource.children) {
    const role = roleOf(c, current);
    if (role > highest) highest = role;
  }
  return highest;
}

/** Returns the nodes that people know: all except those that exist only inside of bundles. */
export function shownNodes({ nodes }: ClusterStatus): readonly NodeState[] {
  return nodes.filter(
    ({ kind, connection }) =>
      kind !== "ping" && !(connection !== undefined && isBundled(connection)),
  );
}
