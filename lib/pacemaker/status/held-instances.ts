/**
 * Resources of which only the instances on certain nodes are managed, so that these can stop while the others are left alone. Only the
 * controller asks for that (lib/pacemaker/manager/controller/input.ts).
 */
import { INFINITY } from "../../base/score.ts";
import type { StatusReader } from "./reader.ts";
import { addNodeScore } from "./resources.ts";
import { Role } from "./roles.ts";
import type { MutableResource, NodeState } from "./state.ts";
import { isBundled, leavesOf, rootOf } from "./tree.ts";

/** A node attribute in the scheduler's input: the primitives and bundles that are managed only on nodes with this attribute. */
export const MAY_STOP = "#quorate-may-stop";

/** Returns the nodes that an instance is active on; for one in a bundle, those of its container. */
function hostsOf(leaf: MutableResource): readonly NodeState[] {
  if (!isBundled(leaf)) return leaf.active;
  return leaf.active.flatMap((node) => node.connection?.launcher?.active ?? node);
}

/** To be called after all histories are read. */
export function holdInstances({ nodes, resources }: StatusReader): void {
  const ids = new Set(
    nodes.flatMap(({ attributes }) => attributes.get(MAY_STOP)?.split(" ") ?? []),
  );
  if (ids.size === 0) return;
  for (const leaf of resources.flatMap(leavesOf)) {
    if (!leaf.managed || !(ids.has(leaf.config.id) || ids.has(rootOf(leaf).id))) continue;
    const hosts = hostsOf(leaf);
    if (hosts.length > 0 && hosts.every(({ attributes }) => attributes.has(MAY_STOP))) {
      // If it moved instead, it could be promoted beside a primary that is out of reach.
      if (hosts.some(({ shutdown }) => shutdown)) leaf.nextRole = Role.stopped;
      continue;
    }
    leaf.managed = false;
    for (const node of leaf.active) addNodeScore(leaf, node, INFINITY);
  }
}
