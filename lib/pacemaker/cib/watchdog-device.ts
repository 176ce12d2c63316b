/**
 * A fence device with the agent `fence_watchdog` stands for self-fencing. Its agent is never run, and its `pcmk_host_list` limits the nodes
 * whose watchdogs are relied on.
 */
import { attr, type XmlElement } from "../../base/xml/node.ts";
import { nvpairValue } from "./attributes.ts";
import { sectionOf } from "./document.ts";
import { parseNodeList } from "./fencing-parameters.ts";

export const WATCHDOG_AGENT = "fence_watchdog";

/** By `resources` element, since the manager asks in every step. */
const lists = new WeakMap<XmlElement, readonly string[]>();

function listedIn(node: XmlElement): readonly string[] {
  if (node.name !== "primitive") return node.children.flatMap(listedIn);
  if (attr(node, "class") !== "stonith" || attr(node, "type") !== WATCHDOG_AGENT) return [];
  const text = nvpairValue(node, "instance_attributes", "pcmk_host_list") ?? "";
  return parseNodeList(text.toLowerCase());
}

/** Returns whether the configuration allows relying on this node's watchdog. */
export function allowsWatchdog(root: XmlElement, uname: string): boolean {
  const resources = sectionOf(root, "resources");
  if (resources === undefined) return true;
  const listed = lists.get(resources) ?? listedIn(resources);
  lists.set(resources, listed);
  return listed.length === 0 || listed.includes(uname.toLowerCase());
}
