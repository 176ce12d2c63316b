/** The nodes section of a rehearsed cluster: the ids of its ring, and what the real nodes' agents have reported, kept for good. */
import {
  attr,
  element,
  idOf,
  withAttr,
  withChildren,
  type XmlElement,
} from "../../base/xml/node.ts";
import type { ClusterStatus } from "../../pacemaker/status/state.ts";
import type { SimulatedNode } from "../../simulator/configuration.ts";
import type { PlayedAttribute } from "./agent-attributes.ts";
import { promotionScores } from "./promotion-scores.ts";

/** Attributes that the cluster itself keeps; it starts without them. */
const OWN_ATTRIBUTES =
  /^(#(?!health)|fail-count-|last-failure-|(shutdown|terminate|standby|maintenance|probe_complete)$)/;

/** Returns a node's entry in which these values count, whatever it says. */
function withValues(node: XmlElement, purpose: string, values: ReadonlyMap<string, string>) {
  if (values.size === 0) return node;
  const id = `${purpose}-${idOf(node).replace(/[^\w.-]/g, ".")}`;
  const pairs = [...values].map(([name, value], at) =>
    element("nvpair", { id: `${id}-${at}`, name, value }),
  );
  const others = node.children.map((set) =>
    set.name === "instance_attributes"
      ? withChildren(
          set,
          set.children.filter((pair) => !values.has(attr(pair, "name") ?? "")),
        )
      : set,
  );
  return withChildren(node, [...others, element("instance_attributes", { id }, pairs)]);
}

/** Returns the nodes section in which every node has these attributes. */
export function withAttributesOnAll(
  nodes: XmlElement,
  attributes: readonly { readonly name: string; readonly value: string }[],
): XmlElement {
  const values = new Map(attributes.map(({ name, value }) => [name, value]));
  return withChildren(
    nodes,
    nodes.children.map((node) => withValues(node, "supposed", values)),
  );
}

/** Returns the nodes section for the simulator. @param played attributes that simulated agents set */
export function simulatedNodes(
  known: XmlElement | undefined,
  status: ClusterStatus,
  members: readonly SimulatedNode[],
  played: readonly PlayedAttribute[],
): XmlElement {
  const entries = new Map(known?.children.map((one) => [attr(one, "uname") ?? idOf(one), one]));
  const changing = new Set(
    played.flatMap(({ name, stopped }) => (stopped === undefined ? [] : name)),
  );
  const scoresOn = promotionScores(status);
  const complete = (name: string, entry: XmlElement) => {
    const all = status.nodes.find((node) => node.name === name)?.attributes ?? [];
    const kept = [...all].filter(([key]) => !OWN_ATTRIBUTES.test(key) && !changing.has(key));
    return withValues(entry, "rehearsed", new Map([...kept, ...scoresOn(name)]));
  };
  const ring = members.map(({ id, name }) => {
    const entry = entries.get(name) ?? element("node", { id: "", uname: name });
    return complete(name, withAttr(entry, "id", String(id)));
  });
  const outside = status.nodes.filter(({ name }) => !members.some((one) => one.name === name));
  const others = outside.flatMap(({ name, isRemote }) => {
    const entry = entries.get(name);
    if (entry !== undefined) return complete(name, entry);
    const added = complete(name, element("node", { id: name, uname: name, type: "remote" }));
    return isRemote && added.children.length > 0 ? added : [];
  });
  return element("nodes", {}, [...ring, ...others]);
}
