/**
 * What administrators have decided about the managers' protocol level. Each decision is a property set of its own, so it is replicated,
 * stored and recorded like any other change, also by releases that do not know it.
 */

import { commandText } from "../../base/suggested-command.ts";
import { attr, childrenOf, element, idOf, type XmlElement } from "../../base/xml/node.ts";
import { sectionOf } from "./document.ts";
import { rawClusterOption } from "./properties.ts";

/** The level above which the cluster does not go. */
export const LEVEL_LIMIT = "protocol-level-limit";
/** Names of nodes, separated by spaces, for which a higher level does not wait. */
export const LEVEL_WAIVED = "protocol-level-waived";

export type ProtocolSetting = typeof LEVEL_LIMIT | typeof LEVEL_WAIVED;

/** Returns the property set for a setting; without a value, it names the set to delete. */
export function settingSet(name: ProtocolSetting, value?: string): XmlElement {
  const pairs =
    value === undefined ? [] : [element("nvpair", { id: `${name}-value`, name, value })];
  return element("cluster_property_set", { id: name }, pairs);
}

/** Returns the limit; undefined if there is none, or if it is not a number. */
export function levelLimit(root: XmlElement): number | undefined {
  const text = rawClusterOption(root, LEVEL_LIMIT) ?? "";
  return /^\d{1,6}$/.test(text) ? Number(text) : undefined;
}

export function waivedNodes(root: XmlElement): readonly string[] {
  return (rawClusterOption(root, LEVEL_WAIVED) ?? "").split(/\s+/).filter((name) => name !== "");
}

/**
 * Returns a sentence for each decision that changes if the `<cib>` `after` replaces `before`. A
 * backup has those of its own day, which would end the way back, or let the level leave a node out.
 */
export function replacedDecisions(before: XmlElement, after: XmlElement): readonly string[] {
  const command = (...words: readonly string[]): string =>
    commandText({ words: ["quorate", "protocol", ...words] });
  const texts: string[] = [];
  const [limit, next] = [levelLimit(before), levelLimit(after)];
  if (limit !== undefined && (next === undefined || next > limit)) {
    const effect = "the level can rise, and a node with the earlier release then stays out";
    texts.push(
      `this removes ${LEVEL_LIMIT}=${limit}, so ${effect}. To get it back: ${command("lower", String(limit))}`,
    );
  } else if (next !== limit) {
    texts.push(
      `this sets ${LEVEL_LIMIT}=${next}, which holds the level down. To end that: ${command("raise")}`,
    );
  }
  const [was, is] = [new Set(waivedNodes(before)), new Set(waivedNodes(after))];
  for (const name of was.difference(is)) {
    texts.push(
      `this removes ${name} from ${LEVEL_WAIVED}, so a higher level waits for it. To get it back: ${command("waive", name)}`,
    );
  }
  for (const name of is.difference(was)) {
    texts.push(`this adds ${name} to ${LEVEL_WAIVED}, so the level can rise without it`);
  }
  return texts;
}

/** Returns the names of the configured nodes that run a manager. */
export function managerNodes(root: XmlElement): readonly string[] {
  const nodes = sectionOf(root, "nodes");
  return (nodes === undefined ? [] : childrenOf(nodes, "node"))
    .filter((node) => !["remote", "ping"].includes(attr(node, "type") ?? ""))
    .map((node) => attr(node, "uname") ?? idOf(node));
}

/** Returns the nodes that must be members before the level rises. */
export function neededNodes(root: XmlElement): readonly string[] {
  const waived = waivedNodes(root);
  return managerNodes(root).filter((name) => !waived.includes(name));
}
