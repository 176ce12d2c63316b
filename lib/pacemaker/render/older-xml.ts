/** Reduces the XML of a tool to what the schema of Pacemaker 3.0.0 allows (TEXTS.md "XML"). */
import { table } from "../../base/table.ts";
import { attr, child, element, type XmlElement } from "../../base/xml/node.ts";
import { NEWER_ATTRIBUTES } from "./status-attributes.ts";

/** Attributes that it refuses, by element. Except for those of `check`, each repeats an attribute that it allows. */
const refused = table<readonly string[]>({
  ...Object.fromEntries(
    Object.entries(NEWER_ATTRIBUTES).map(([name, types]) => [name, Object.keys(types)]),
  ),
  check: ["reason", "command", "note"],
});

/** Returns one `check` that says what several say. */
export function mergedCheck(checks: readonly XmlElement[]): XmlElement {
  return element("check", new Map(checks.flatMap(({ attrs }) => [...attrs])));
}

function allowedChildren(node: XmlElement): readonly XmlElement[] {
  if (node.name === "reason") return [child(node, "resources") ?? mergedCheck(node.children)];
  const isRevised = node.name === "revised_cluster_status";
  return node.children.filter(({ name }) => !(isRevised && name === "node_history"));
}

/** The attributes of a simulation's `capacity` and `utilization` that are no amounts. */
const NO_AMOUNTS: ReadonlySet<string> = new Set(["node", "comment", "resource", "function"]);

function withAmountsAsElements({ name, attrs }: XmlElement): XmlElement {
  const own = [...attrs].filter(([key]) => NO_AMOUNTS.has(key));
  const amounts = [...attrs].filter(([key]) => !NO_AMOUNTS.has(key));
  return element(
    name,
    new Map(own),
    amounts.map(([key, value]) => element(key, {}, [], value)),
  );
}

function reduced(node: XmlElement): XmlElement {
  const hasAmounts = ["capacity", "utilization"].includes(node.name) && node.attrs.has("node");
  if (hasAmounts) return withAmountsAsElements(node);
  const attrs = new Map([...node.attrs].filter(([name]) => !refused[node.name]?.includes(name)));
  const name = node.name === "now" ? "date" : node.name;
  return element(name, attrs, allowedChildren(node).map(reduced), node.text);
}

/** Returns the elements, and the texts of what is held back: the schema has no place for that, and it must not get lost. */
export function olderXml(content: readonly XmlElement[]): {
  readonly content: readonly XmlElement[];
  readonly notes: readonly string[];
} {
  const holds = content.filter(({ name }) => name === "holds");
  return {
    content: content.filter((node) => !holds.includes(node)).map(reduced),
    notes: holds.flatMap(({ children }) => children.map((hold) => attr(hold, "text") ?? "")),
  };
}
