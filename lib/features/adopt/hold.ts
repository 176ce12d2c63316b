/**
 * The hold: a step between the pause and its end, for clusters with remote nodes. A new manager can only see what runs there once it has
 * connected, and in maintenance mode it does not connect. So maintenance mode goes off, and each service gets it for itself instead.
 * Connections and the machines and containers of guest nodes are managed again, which is why fencing comes back in the same change.
 */
import { element, idOf, mapElements, withChildren, type XmlElement } from "../../base/xml/node.ts";
import { withSection } from "../../pacemaker/cib/document.ts";
import type { ClusterStatus, ResourceState } from "../../pacemaker/status/state.ts";
import { leavesOf } from "../../pacemaker/status/tree.ts";

/** A remote or guest node that was connected when the pause began. */
export interface ReachedNode {
  readonly node: string;
  /** For a guest: the node that runs its machine or container. */
  readonly host?: string;
}

export const HOLD_PREFIX = "quorate-adopt-hold-";

export function connectedNodes({ nodes }: ClusterStatus): readonly ReachedNode[] {
  return nodes
    .filter(({ isRemote, online }) => isRemote && online)
    .map(({ name, connection }) => {
      const host = connection?.launcher?.active[0]?.name;
      return { node: name, ...(host !== undefined && { host }) };
    });
}

/** Returns whether the cluster needs to manage this resource to reach or to fence a node. */
function isNeeded(leaf: ResourceState): boolean {
  const hasGuest = leaf.launched.some(({ remoteConnection }) => remoteConnection);
  return leaf.remoteConnection || leaf.fenceDevice || hasGuest;
}

/** The set comes first and has the highest score, since people leave `maintenance=false` behind. */
function heldPrimitive(primitive: XmlElement): XmlElement {
  const id = `${HOLD_PREFIX}${idOf(primitive)}`;
  const pair = element("nvpair", { id: `${id}.on`, name: "maintenance", value: "true" });
  const set = element("meta_attributes", { id, score: "INFINITY" }, [pair]);
  return withChildren(primitive, [set, ...primitive.children]);
}

/** Returns a CIB in which each service is in maintenance by itself. */
export function withHolds(root: XmlElement, status: ClusterStatus): XmlElement {
  const needed = new Set(
    status.resources
      .flatMap(leavesOf)
      .filter(isNeeded)
      .map(({ name }) => name),
  );
  const change = (node: XmlElement): XmlElement =>
    node.name === "primitive" && !needed.has(idOf(node)) ? heldPrimitive(node) : node;
  return withSection(root, "resources", (section) => section && mapElements(section, change));
}

export function withoutHolds(root: XmlElement): XmlElement {
  const change = (node: XmlElement): XmlElement | undefined =>
    node.name === "meta_attributes" && idOf(node).startsWith(HOLD_PREFIX) ? undefined : node;
  return withSection(root, "resources", (section) => section && mapElements(section, change));
}
