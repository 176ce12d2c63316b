/** Lists the configured nodes by kind, for crmadmin. */

import { attr, childrenOf, idOf, type XmlElement } from "../../base/xml/node.ts";
import type { CibDoc } from "../../pacemaker/cib/document.ts";
import { sectionOf } from "../../pacemaker/cib/document.ts";

/** The kinds of nodes, in the order in which they are listed. */
export const NODE_KINDS = ["cluster", "guest", "remote"] as const;
export type ListedNodeKind = (typeof NODE_KINDS)[number];

export interface ListedNode {
  readonly kind: ListedNodeKind;
  readonly name: string;
  readonly id: string;
}

/** Yields every primitive below an element, in document order. */
function* primitivesOf(parent: XmlElement): Generator<XmlElement> {
  for (const node of parent.children) {
    if (node.name === "primitive") yield node;
    else yield* primitivesOf(node);
  }
}

/** Returns the name of the guest node that a primitive hosts, from its meta-attribute remote-node. */
function guestOf(primitive: XmlElement): string | undefined {
  for (const set of childrenOf(primitive, "meta_attributes")) {
    for (const pair of childrenOf(set, "nvpair")) {
      if (attr(pair, "name") === "remote-node") return attr(pair, "value");
    }
  }
  return undefined;
}

function isRemote(primitive: XmlElement): boolean {
  return (
    attr(primitive, "class") === "ocf" &&
    attr(primitive, "provider") === "pacemaker" &&
    attr(primitive, "type") === "remote"
  );
}

/** Returns the nodes of these kinds: cluster nodes first, then guests, then remote nodes, each in the CIB's order. */
export function listedNodes(cib: CibDoc, kinds: readonly ListedNodeKind[]): readonly ListedNode[] {
  const configured = childrenOf(sectionOf(cib.root, "nodes") ?? cib.root, "node");
  const resources = sectionOf(cib.root, "resources");
  const primitives = resources === undefined ? [] : [...primitivesOf(resources)];
  const found: Readonly<Record<ListedNodeKind, readonly ListedNode[]>> = {
    cluster: configured
      .filter((node) => (attr(node, "type") ?? "member") === "member")
      .map((node) => ({ kind: "cluster", name: attr(node, "uname") ?? "", id: idOf(node) })),
    guest: primitives.flatMap((primitive) => {
      const name = guestOf(primitive);
      return name === undefined ? [] : [{ kind: "guest" as const, name, id: name }];
    }),
    remote: primitives
      .filter(isRemote)
      .map((primitive) => ({ kind: "remote", name: idOf(primitive), id: idOf(primitive) })),
  };
  return NODE_KINDS.filter((kind) => kinds.includes(kind)).flatMap((kind) => found[kind]);
}
