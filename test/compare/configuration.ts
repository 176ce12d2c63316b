/**
 * The statements of a scenario as XML. Both stacks get the same patch, as from crm, but much sooner than from the original crm. That
 * has its own judge, in test/reference.
 */
import { attr, idOf, type XmlElement } from "../../lib/base/xml/node.ts";
import { parseXml } from "../../lib/base/xml/parse.ts";
import { makePatchset } from "../../lib/base/xml/patch.ts";
import { writeXml } from "../../lib/base/xml/write.ts";
import { loadText } from "../../lib/crm/load.ts";
import { FIRST_CIB } from "./cluster.ts";
import type { Step } from "./scenario.ts";

/** Returns all elements of this name, at any depth. */
export function elementsNamed(root: XmlElement, name: string): readonly XmlElement[] {
  const below = root.children.flatMap((element) => elementsNamed(element, name));
  return root.name === name ? [root, ...below] : below;
}

function loaded(cib: XmlElement, statements: readonly string[]): XmlElement {
  const { root, messages } = loadText(cib, statements.join("\n"), () => ["compare"], true);
  const errors = messages.filter(({ level }) => level === "error");
  if (errors.length === 0) return root;
  throw new Error(
    errors.map(({ line = 1, text }) => `${statements[line - 1]}: ${text}`).join("\n"),
  );
}

/** Returns the patch that adds the objects of these statements to a CIB, or replaces them. */
export function patchFor(cib: XmlElement, statements: readonly string[]): string {
  const patch = makePatchset(cib, loaded(cib, statements), { versions: false });
  return patch === undefined ? '<diff format="2"/>' : writeXml(patch);
}

/** Returns what the `configure` steps make of an empty cluster. @throws an error with the statements that are wrong */
export function configurationOf(steps: readonly Step[]): XmlElement {
  return steps.reduce(
    (cib, { action }) => (action.verb === "configure" ? loaded(cib, action.statements) : cib),
    parseXml(FIRST_CIB),
  );
}

/** Two calls of which the first must have ended before the second begins. */
export interface Sequence {
  readonly first: readonly [resource: string, action: string];
  readonly then: readonly [resource: string, action: string];
}

const OPPOSITES = new Map([
  ["start", "stop"],
  ["stop", "start"],
  ["promote", "demote"],
  ["demote", "promote"],
]);

function neighbours<T>(items: readonly T[]): readonly (readonly [T, T])[] {
  return items.slice(1).map((item, at) => [items[at]!, item]);
}

/** Returns the sequences that the groups and order constraints of a CIB ask for. */
export function sequencesOf(cib: XmlElement): readonly Sequence[] {
  const resources = ["primitive", "group", "clone"].flatMap((name) => elementsNamed(cib, name));
  const primitivesOf = (id: string | undefined) =>
    resources
      .filter((resource) => idOf(resource) === id)
      .flatMap((resource) => elementsNamed(resource, "primitive").map(idOf));
  const between = (first?: string, then?: string, order?: XmlElement): readonly Sequence[] => {
    const setting = (name: string) => (order === undefined ? undefined : attr(order, name));
    const firstAction = setting("first-action") ?? "start";
    const thenAction = setting("then-action") ?? firstAction;
    return primitivesOf(first).flatMap((a) =>
      primitivesOf(then).flatMap((b): readonly Sequence[] => {
        const forth: Sequence = { first: [a, firstAction], then: [b, thenAction] };
        if (setting("symmetrical") === "false") return [forth];
        const [back = "", last = ""] = [thenAction, firstAction].map((one) => OPPOSITES.get(one));
        return [forth, { first: [b, back], then: [a, last] }];
      }),
    );
  };
  const lists = (parent: XmlElement, name: string) =>
    neighbours(elementsNamed(parent, name).map(idOf)).flatMap(([a, b]) => between(a, b));
  const orders = elementsNamed(cib, "rsc_order").filter((o) => attr(o, "kind") !== "Serialize");
  const sets = orders.flatMap((order) => elementsNamed(order, "resource_set"));
  return [
    ...elementsNamed(cib, "group").flatMap((group) => lists(group, "primitive")),
    ...orders.flatMap((order) => between(attr(order, "first"), attr(order, "then"), order)),
    ...sets
      .filter((set) => attr(set, "sequential") !== "false")
      .flatMap((set) => lists(set, "resource_ref")),
  ];
}
