/** Where services are: one row for each, whatever its instances are called. */
import { Role } from "../status/roles.ts";
import type { ClusterStatus, ResourceState } from "../status/state.ts";
import { isAnonymousClone, leavesOf, rootOf, topOf } from "../status/tree.ts";

type Presence = "started" | "promoted" | "unpromoted" | "none";

/** By service, then by node. */
export type Layout = ReadonlyMap<string, ReadonlyMap<string, Presence>>;

function nameOf(leaf: ResourceState): string {
  return isAnonymousClone(topOf(leaf)) ? leaf.name : leaf.id;
}

function cellOf(leaf: ResourceState): Presence {
  if (!topOf(leaf).promotable) return "started";
  return leaf.role === Role.promoted ? "promoted" : "unpromoted";
}

/** Returns where everything is on these nodes. */
export function layoutOf({ resources }: ClusterStatus, nodes: readonly string[]): Layout {
  const found = new Map<string, Map<string, Presence>>();
  for (const leaf of resources.flatMap((resource) => leavesOf(resource))) {
    if (leaf.removed && leaf.active.length === 0) continue;
    const row = found.get(nameOf(leaf)) ?? new Map<string, Presence>();
    found.set(nameOf(leaf), row);
    for (const { name } of leaf.active) if (nodes.includes(name)) row.set(name, cellOf(leaf));
  }
  return found;
}

/** Returns what several parts of a cluster run together. */
export function mergedLayout(layouts: readonly Layout[]): Layout {
  const names = new Set(layouts.flatMap((layout) => [...layout.keys()]));
  return new Map(
    [...names].map((name) => [name, new Map(layouts.flatMap((all) => [...(all.get(name) ?? [])]))]),
  );
}

const isPromoted = (row: ReadonlyMap<string, Presence> | undefined) =>
  [...(row?.values() ?? [])].includes("promoted");

/** Returns the services that were there and are not any more: none of their instances, or none in the promoted role. */
export function lostServices(before: Layout, after: Layout): readonly string[] {
  return [...before].flatMap(([name, row]) => {
    const then = after.get(name);
    const isGone = row.size > 0 && (then?.size ?? 0) === 0;
    return isGone || (isPromoted(row) && !isPromoted(then)) ? [name] : [];
  });
}

/** Returns the names of all fence devices. */
export function fenceDevicesOf({ resources }: ClusterStatus): ReadonlySet<string> {
  const leaves = resources.flatMap((resource) => leavesOf(resource));
  return new Set(leaves.filter(({ fenceDevice }) => fenceDevice).map(nameOf));
}

/** Returns what people call each service: its group, if all members of the group are among the names. */
export function spokenNames(
  { resources }: ClusterStatus,
  names: readonly string[],
): ReadonlyMap<string, string> {
  const leaves = new Map(
    resources.flatMap((resource) => leavesOf(resource)).map((leaf) => [nameOf(leaf), leaf]),
  );
  return new Map(
    names.map((name) => {
      const leaf = leaves.get(name);
      const root = leaf && rootOf(leaf);
      const isWhole =
        root?.variant === "group" && leavesOf(root).every((one) => names.includes(nameOf(one)));
      return [name, isWhole ? root.name : name];
    }),
  );
}
