/** Parses the XML of an action of a transition graph. */

import { type Rejection, reject } from "../../base/error.ts";
import { attr, child, type XmlElement } from "../../base/xml/node.ts";
import { readParameters } from "../../base/xml/parameters.ts";
import type { GraphAction, GraphPrimitive } from "../scheduler/graph/model.ts";

function integer(node: XmlElement, name: string): number {
  const value = Number.parseInt(attr(node, name) ?? "", 10);
  return Number.isSafeInteger(value) ? value : 0;
}

function readPrimitive(node: XmlElement): GraphPrimitive {
  const longId = attr(node, "long-id");
  const provider = attr(node, "provider");
  return {
    id: attr(node, "id") ?? "",
    ...(longId === undefined ? {} : { longId }),
    standard: attr(node, "class") ?? "",
    ...(provider === undefined ? {} : { provider }),
    agent: attr(node, "type") ?? "",
  };
}

/** Reads one action element: rsc_op, crm_event or pseudo_event, with or without children. */
export function readAction(node: XmlElement): GraphAction | Rejection {
  const kind = node.name;
  if (kind !== "rsc_op" && kind !== "crm_event" && kind !== "pseudo_event") {
    return reject(
      "graph",
      `<${kind}> is not an action: expected rsc_op, crm_event or pseudo_event`,
    );
  }
  const internalKey = attr(node, "internal_operation_key");
  const nodeId = attr(node, "on_node_uuid");
  const router = attr(node, "router_node");
  const primitive = child(node, "primitive");
  const downed = child(node, "downed");
  const maintenance = child(node, "maintenance");
  return {
    id: integer(node, "id"),
    kind,
    operation: attr(node, "operation") ?? "",
    operationKey: attr(node, "operation_key") ?? "",
    ...(internalKey === undefined ? {} : { internalKey }),
    ...(nodeId === undefined ? {} : { node: { id: nodeId, name: attr(node, "on_node") ?? "" } }),
    ...(router === undefined ? {} : { router }),
    ...(primitive === undefined ? {} : { primitive: readPrimitive(primitive) }),
    attributes: readParameters(child(node, "attributes")),
    downed: downed === undefined ? [] : downed.children.map((c) => attr(c, "id") ?? ""),
    ...(maintenance === undefined
      ? {}
      : { maintenance: maintenance.children.map((c) => attr(c, "id") ?? "") }),
  };
}
