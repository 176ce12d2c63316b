/** `bundle ID {docker|podman|rkt} … [network …] [storage …] [meta …] [primitive RSC]`: a resource that runs in containers. */
import { table } from "../../base/table.ts";
import { attr, childrenOf, element, withChildren, type XmlElement } from "../../base/xml/node.ts";
import { RESOURCE_ELEMENTS } from "./group.ts";
import { type ObjectKind, printDescription, takeDescription } from "./kind.ts";
import { parseSet, printSets } from "./nvset.ts";
import { checkId, type PrintContext, quoted, syntaxError, Words } from "./syntax.ts";

const TECHNOLOGIES = ["docker", "podman", "rkt"];
/** The element for the mappings of a section. */
const mappings = table<string>({
  network: "port-mapping",
  storage: "storage-mapping",
});
const STOPS = new Set([...TECHNOLOGIES, "network", "storage", "meta", "primitive"]);

/** Reads `name=value` words as attributes, up to the first word without `=`. */
function takeAttrs(words: Words): Map<string, string> {
  const attrs = new Map<string, string>();
  for (; (words.peek() ?? "").includes("="); words.skip()) {
    const word = words.peek() ?? "";
    const eq = word.indexOf("=");
    attrs.set(word.slice(0, eq), word.slice(eq + 1));
  }
  return attrs;
}

function printAttrs(el: XmlElement, context: PrintContext): string {
  const pairs = [...el.attrs].filter(([name]) => name !== "id" || context.layout === "4.4.1");
  return [el.name, ...pairs.map(([name, value]) => quoted(name, value, context))].join(" ");
}

export const bundle: ObjectKind = {
  word: "bundle",
  elements: ["bundle"],
  section: "resources",
  minWords: 2,
  usage:
    "<id> {docker|podman|rkt} <name>=<value>... [network ... [port-mapping ...]] " +
    "[storage [storage-mapping ...]] [meta ...] [primitive <rsc>]",
  since: 208,
  parse(all, context) {
    const words = new Words(all);
    const id = checkId(words.next());
    const description = takeDescription(words);
    const children: XmlElement[] = [];
    const members: string[] = [];
    while (!words.done) {
      const rest = words.rest();
      const word = words.next();
      const mapping = mappings[word];
      if (TECHNOLOGIES.includes(word)) children.push(element(word, takeAttrs(words)));
      else if (mapping !== undefined) {
        const attrs = takeAttrs(words);
        const parts: XmlElement[] = [];
        while (words.peek() === mapping) {
          words.skip();
          parts.push(element(mapping, takeAttrs(words)));
        }
        children.push(element(word, attrs, parts));
      } else if (word === "meta") children.push(parseSet("meta_attributes", words, STOPS, context));
      else if (word === "primitive" && members.length === 0 && !words.done) {
        members.push(words.next());
      } else throw syntaxError("bundle", rest);
    }
    return { element: element("bundle", { id, description }, children), members };
  },
  print(el, context) {
    const lines: string[] = [`bundle ${attr(el, "id")}`, ...printDescription(el, context)];
    // crmsh 4.4.1 prints the sets where they are, and the member last.
    const isInPlace = context.layout === "4.4.1";
    const isLast = ({ name }: XmlElement): number => +(isInPlace && RESOURCE_ELEMENTS.has(name));
    for (const part of el.children.toSorted((a, b) => isLast(a) - isLast(b))) {
      const mapping = mappings[part.name];
      if (TECHNOLOGIES.includes(part.name)) lines.push(printAttrs(part, context));
      else if (mapping !== undefined) {
        const all = [part, ...childrenOf(part, mapping)];
        lines.push(all.map((one) => printAttrs(one, context)).join(" "));
      } else if (RESOURCE_ELEMENTS.has(part.name)) lines.push(`primitive ${attr(part, "id")}`);
      else if (isInPlace) lines.push(...printSets(withChildren(el, [part]), context));
    }
    return isInPlace ? lines : [...lines, ...printSets(el, context)];
  },
};
