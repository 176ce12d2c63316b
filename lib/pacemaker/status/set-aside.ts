/** The standby and the maintenance that a node keeps while it is away. */
import { isTrue } from "../../base/truth.ts";
import { childrenOf } from "../../base/xml/node.ts";
import { contextOf, resolveSets } from "./nvsets.ts";
import type { ClusterStatus, NodeState } from "./state.ts";

/** Returns the permanent attributes of a node. Its state lacks them if it has no entry in the status. */
export function permanentAttributes(
  status: ClusterStatus,
  node: string,
): ReadonlyMap<string, string> {
  const values = new Map<string, string>();
  const sets = status.cib.nodes
    .filter(({ name }) => name === node)
    .flatMap(({ xml }) => childrenOf(xml, "instance_attributes"));
  resolveSets(contextOf(status), sets, {}, values);
  return values;
}

export type SetAside = "standby" | "maintenance";

/** Returns the settings that keep resources off a node, now or once it is back. */
export function setAsideBy(status: ClusterStatus, node: NodeState): readonly SetAside[] {
  const values = node.online ? node.attributes : permanentAttributes(status, node.name);
  return (["standby", "maintenance"] as const).filter((name) => isTrue(values.get(name)));
}
