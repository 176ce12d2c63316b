/**
 * Tells whoever runs a monitor that its resource is unmanaged, which plans do not say. The monitor of a systemd unit needs that: it must not
 * take the restarts away from systemd if the cluster will not make any (BEHAVIOUR.md "Units").
 */
import type { XmlElement } from "../../../base/xml/node.ts";
import { type CibDoc, cibDoc, sectionOf, withSection } from "../../cib/document.ts";
import { upgradedIfPossible } from "../../cib/upgrade.ts";
import { targetRoleOf } from "../../status/resources.ts";
import { Role } from "../../status/roles.ts";
import type { ClusterStatus } from "../../status/state.ts";
import { readStatus } from "../../status/status.ts";
import { leavesOf, withoutInstance } from "../../status/tree.ts";
import type { AgentOperation } from "../controller/history.ts";

/** As an attribute of the operation, it also reaches remote nodes. */
const MARK = "CRM_meta_is_managed";

interface LeftAlone {
  readonly resources: ReadonlySet<string>;
  readonly enabled: ReadonlySet<string>;
  readonly nodes: ReadonlySet<string>;
}

const byConfiguration = new WeakMap<XmlElement, LeftAlone>();

/** Reads a CIB without its status section. */
export function configuredStatus({ root }: CibDoc, now: number): ClusterStatus {
  return readStatus(upgradedIfPossible(cibDoc(withSection(root, "status", () => undefined))), now);
}

function leftAlone(doc: CibDoc, now: number): LeftAlone {
  const { root } = doc;
  const configuration = sectionOf(root, "configuration") ?? root;
  const known = byConfiguration.get(configuration);
  if (known !== undefined) return known;
  const { resources, nodes } = configuredStatus(doc, now);
  const unmanaged = resources.flatMap(leavesOf).filter(({ managed }) => !managed);
  const enabled = resources.flatMap(leavesOf).filter((one) => targetRoleOf(one) !== Role.stopped);
  const found = {
    enabled: new Set(enabled.map(({ config }) => config.id)),
    resources: new Set(unmanaged.map(({ config }) => config.id)),
    nodes: new Set(nodes.filter(({ maintenance }) => maintenance).map(({ name }) => name)),
  };
  byConfiguration.set(configuration, found);
  return found;
}

/** Returns whether the cluster leaves a resource alone on this node. `now`: epoch seconds. */
export function isUnmanaged(resource: string, doc: CibDoc, node: string, now: number): boolean {
  const { resources, nodes } = leftAlone(doc, now);
  return nodes.has(node) || resources.has(resource.replace(/:\d+$/, ""));
}

export function isDisabled(resource: string, doc: CibDoc, now: number): boolean {
  return !leftAlone(doc, now).enabled.has(withoutInstance(resource));
}

/** Returns the operation, marked if it may monitor a unit that is unmanaged on this node. `now`: epoch seconds. */
export function markedIfUnmanaged(
  operation: AgentOperation,
  doc: CibDoc,
  node: string,
  now: number,
): AgentOperation {
  const { standard, resource, attributes } = operation;
  if (operation.operation !== "monitor" || !["systemd", "service"].includes(standard)) {
    return operation;
  }
  if (!isUnmanaged(resource, doc, node, now)) return operation;
  return { ...operation, attributes: new Map([...attributes, [MARK, "false"]]) };
}

export function isMarkedUnmanaged({ attributes }: AgentOperation): boolean {
  return attributes.get(MARK) === "false";
}
