/** `property`, `rsc_defaults`, `op_defaults`: sets of options, which are merged into the existing set with the same id. */
import { table } from "../../base/table.ts";
import { attr, childrenOf, element, withChildren, type XmlElement } from "../../base/xml/node.ts";
import { shownOption, storedOption } from "../../pacemaker/cib/plugin-stack.ts";
import type { ObjectKind, SectionName } from "./kind.ts";
import { parsePlainPairs, printPairs } from "./nvset.ts";
import { parseRule, printRule } from "./rule.ts";
import { hasNewPluginNames, isModern, quoted, Words } from "./syntax.ts";

/** The id of the set to use if none is given. */
export const defaultSetIds = table<string>({
  property: "cib-bootstrap-options",
  rsc_defaults: "rsc-options",
  op_defaults: "op-options",
});

function settings(word: string, name: string, section: SectionName): ObjectKind {
  return {
    word,
    elements: [name],
    section,
    minWords: 1,
    usage: "[$id=<set>] <option>=<value> [<option>=<value>...]",
    parse(all, context) {
      const words = new Words(all);
      const attrs = new Map<string, string>();
      const dollar = /^\$id=(.+)$/.exec(words.peek() ?? "");
      const named = isModern(context) ? /^([^=]+):$/.exec(words.peek() ?? "") : null;
      if (dollar ?? named) {
        attrs.set("id", (dollar ?? named)?.[1] ?? "");
        words.skip();
      }
      const rules: XmlElement[] = [];
      while (isModern(context) && words.peek() === "rule") {
        words.skip();
        rules.push(parseRule(words, context));
      }
      const pairs = parsePlainPairs(word, all, words.rest(), context);
      return { element: element(name, attrs, [...rules, ...pairs]) };
    },
    print(el, context) {
      const id = attr(el, "id") ?? "";
      return [
        `${word} ${context.layout === "4.4.1" ? `${id}:` : quoted("$id", id, context)}`,
        ...childrenOf(el, "rule").map((rule) => printRule(rule, context)),
        ...printPairs(el, context),
      ];
    },
  };
}

const options = settings("property", "cluster_property_set", "crm_config");

/** Cluster options. Those of the plugin stack are shown with their old names and values, also where the CIB stores new ones. */
export const property: ObjectKind = {
  ...options,
  parse(all, context) {
    const parsed = options.parse(all, context);
    if (!hasNewPluginNames(context)) return parsed;
    const set = parsed.element;
    return { ...parsed, element: withChildren(set, set.children.map(storedOption)) };
  },
  print: (el, context) => options.print(withChildren(el, el.children.map(shownOption)), context),
};
export const rscDefaults = settings("rsc_defaults", "meta_attributes", "rsc_defaults");
export const opDefaults = settings("op_defaults", "meta_attributes", "op_defaults");
