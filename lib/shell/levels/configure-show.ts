/** `show`, `schema`, `get_property` and hidden commands for tests. */

import {
  attr,
  element,
  mapElements,
  withAttr,
  withChildren,
  type XmlElement,
} from "../../base/xml/node.ts";
import { writeXml } from "../../base/xml/write.ts";
import { type HostStyle, printContext } from "../../crm/edit.ts";
import { RESOURCE_ELEMENTS } from "../../crm/language/group.ts";
import { upperKeywords } from "../../crm/language/keywords.ts";
import { kinds } from "../../crm/language/kinds.ts";
import { orHeartbeat } from "../../crm/language/primitive.ts";
import { showObject } from "../../crm/language/show.ts";
import { LanguageError } from "../../crm/language/syntax.ts";
import { noSuchObject } from "../../crm/missing.ts";
import { type ConfigObject, configurationOf, isModernCib, listObjects } from "../../crm/objects.ts";
import { maskNames, patternsOf } from "../../crm/secrets.ts";
import { clusterProperties } from "../../crm/settings.ts";
import { showText } from "../../crm/show-text.ts";
import type { WorkingCopy } from "../../crm/working-copy.ts";
import { sectionOf, withSection } from "../../pacemaker/cib/document.ts";
import { shownOption } from "../../pacemaker/cib/plugin-stack.ts";
import { schemaOf as knownSchema } from "../../pacemaker/cib/schema.ts";
import { optionOrDefault, optionsIn } from "../../pacemaker/status/option-values.ts";
import { completeIds } from "./complete-objects.ts";
import { applyEdit } from "./configure-objects.ts";
import type { Command, Shell } from "./shell.ts";

/** The objects that the arguments of show, edit, save and filter select. */
export interface Selection {
  readonly xml: boolean;
  readonly objects: readonly ConfigObject[];
  /** Arguments that match nothing. */
  readonly missing: readonly string[];
  /** Patterns for names whose values must be hidden. */
  readonly obscured: readonly string[];
}

/** Returns the objects that differ from the document that was read. */
function changedObjects(copy: WorkingCopy): readonly ConfigObject[] {
  const before = new Map(
    listObjects(copy.base.root).map((o) => [`${o.kind.word}:${o.id}`, o.element]),
  );
  return listObjects(copy.root).filter((o) => {
    const old = before.get(`${o.kind.word}:${o.id}`);
    return old === undefined || (old !== o.element && writeXml(old) !== writeXml(o.element));
  });
}

/** Parses `[xml] [changed | type:T | tag:T | related:ID | obscure:… | ID]…`. */
export function select(copy: WorkingCopy, words: readonly string[]): Selection {
  const xml = words[0] === "xml";
  const rest = xml ? words.slice(1) : words;
  const all = listObjects(copy.root);
  if (rest.length === 0) return { xml, objects: all, missing: [], obscured: [] };
  const plain = rest.filter((w) => !w.startsWith("obscure:"));
  const obscured = rest.filter((w) => w.startsWith("obscure:")).map((w) => w.slice(8));
  const modern = isModernCib(copy.root);
  if (modern && plain.length === 0) return { xml, objects: all, missing: [], obscured };
  const missing: string[] = [];
  const chosen = new Set<ConfigObject>();
  let isAnd = false;
  for (const word of modern ? plain : rest) {
    if (modern && word === "and") {
      isAnd = true;
      continue;
    }
    const some = matching(copy, all, word);
    if (some === undefined) missing.push(word);
    if (isAnd) for (const o of [...chosen].filter((c) => !some?.includes(c))) chosen.delete(o);
    else for (const object of some ?? []) chosen.add(object);
    isAnd = false;
  }
  const objects = all.filter((o) => chosen.has(o));
  return { xml, objects, missing, obscured: modern ? obscured : [] };
}

function matching(
  copy: WorkingCopy,
  all: readonly ConfigObject[],
  word: string,
): readonly ConfigObject[] | undefined {
  if (word === "changed") {
    const changed = new Set(changedObjects(copy).map((o) => o.element));
    return all.filter((o) => changed.has(o.element));
  }
  const filter = /^(type|tag|related):(.+)$/.exec(word);
  if (filter?.[1] === "type" && kinds.some((k) => k.word === filter[2])) {
    return all.filter((o) => o.kind.word === filter[2]);
  }
  if (filter?.[1] === "tag") {
    const tag = all.find((o) => o.kind.word === "tag" && o.id === filter[2]);
    const ids = tag?.element.children.map((c) => attr(c, "id"));
    return ids === undefined ? undefined : all.filter((o) => o === tag || ids.includes(o.id));
  }
  if (filter?.[1] === "related") {
    const id = filter[2] ?? "";
    const some = all.filter((o) => o.id === id || mentions(o.element, id));
    return some.length === 0 ? undefined : some;
  }
  const named = all.filter((o) => o.id === word);
  return named.length === 0 ? undefined : named;
}

function mentions(el: XmlElement, id: string): boolean {
  return [...el.attrs.values()].includes(id) || el.children.some((c) => mentions(c, id));
}

/** Returns the CIB as XML with only the selected objects. Empty sections are kept; the status is left out. */
export function selectedXml(
  copy: WorkingCopy,
  objects: readonly ConfigObject[],
  whole: boolean,
): string {
  const chosen = new Set(objects.map((o) => o.element));
  const prune = (el: XmlElement): readonly XmlElement[] =>
    chosen.has(el) ? [el] : el.children.filter((c) => RESOURCE_ELEMENTS.has(c.name)).flatMap(prune);
  const configuration = configurationOf(copy.root);
  const sections = configuration.children.map((section) => {
    if (whole) return section;
    const kept = section.children.flatMap(prune);
    return chosen.has(section) ? section : withChildren(section, kept);
  });
  const pruned = element(configuration.name, configuration.attrs, sections);
  const root = withChildren(copy.root, [pruned]);
  return `<?xml version="1.0" ?>\n${writeXml(root)}`;
}

/** Returns the text of a selection, in crm syntax or as XML. */
export function selectionText(
  shell: Shell,
  copy: WorkingCopy,
  selection: Selection,
  whole: boolean,
): string {
  const [shown, objects] = maskedCopy(copy, selection.objects, (root) =>
    maskNames(root, selection.obscured),
  );
  return selection.xml
    ? selectedXml(shown, objects, whole)
    : showText(shown, objects, shell.options["sort-elements"] === "yes", hostStyle(shell));
}

export function hostStyle({ layout, ports }: Shell): HostStyle {
  return { layout, providersOf: orHeartbeat((type) => ports.agents.providersOf(type)) };
}

/** Returns a copy and some of its objects as they are after `mask`. */
export function maskedCopy(
  copy: WorkingCopy,
  objects: readonly ConfigObject[],
  mask: (root: XmlElement) => XmlElement,
): readonly [WorkingCopy, readonly ConfigObject[]] {
  const root = mask(copy.root);
  if (root === copy.root) return [copy, objects];
  const [chosen, all] = [new Set(objects.map((o) => o.element)), listObjects(copy.root)];
  return [{ ...copy, root }, listObjects(root).filter((_, at) => chosen.has(all[at]!.element))];
}

/** Reports arguments that match nothing. Returns true if there are none. */
export function reportMissing(shell: Shell, selection: Selection): boolean {
  const root = shell.copy?.root ?? element("cib");
  for (const word of selection.missing) shell.error(noSuchObject(root, word));
  return selection.missing.length === 0;
}

const show: Command = {
  name: "show",
  summary: "display CIB objects",
  usage:
    "[xml] [changed | type:<type> | tag:<tag> | related:<id> | obscure:<name> | <id> [and ...]]...",
  min: 0,
  max: Number.POSITIVE_INFINITY,
  help: `
Prints the configuration as it will be after a commit: all of it, objects selected by id or type, or only
what has changed. With xml, prints XML.

Values whose names begin with passw are shown as asterisks; for these, "load" and "edit" keep the current value.
"show obscure:none" prints passwords, and "save" always writes them. "options obscure-pattern" sets which
values are hidden.`,
  async run(shell, words) {
    const copy = await shell.workingCopy();
    const chosen = select(copy, words);
    const preferred = patternsOf(shell.options["obscure-pattern"]);
    const selection = chosen.obscured.length > 0 ? chosen : { ...chosen, obscured: preferred };
    const nothing = selection.objects.length === 0 && words.length > 0;
    if (!nothing || selection.xml) {
      const text = selectionText(shell, copy, selection, words.length <= 1 && selection.xml);
      await shell.page(
        shell.switches.display === "uppercase" && !selection.xml ? upperKeywords(text) : text,
      );
    }
    return reportMissing(shell, selection);
  },
  complete: async (shell, words) =>
    completeIds(
      shell,
      words.length === 1 ? ["xml", "changed", ...typeWords()] : ["changed", ...typeWords()],
    ),
};

function typeWords(): readonly string[] {
  return kinds.map((k) => `type:${k.word}`);
}

const schema: Command = {
  name: "schema",
  changes: "working copy",
  summary: "set or display current CIB RNG schema",
  usage: "[<schema>]",
  min: 0,
  max: 1,
  help: `
Shows or changes the schema of the CIB. The configuration cannot be committed while it contains anything
that the new schema does not support; "upgrade force" converts such parts.`,
  async run(shell, [name]) {
    const copy = await shell.workingCopy();
    if (name === undefined) {
      shell.print(attr(copy.root, "validate-with") ?? "");
      return true;
    }
    if (name === attr(copy.root, "validate-with")) return true;
    // Only an upgrade can convert a CIB with a schema before 2.0.
    if (!isModernCib(copy.root) || typeof knownSchema(name) !== "number") {
      throw new LanguageError(
        `cannot change to schema ${name}; "upgrade force" changes to the newest`,
      );
    }
    applyEdit(shell, { root: withAttr(copy.root, "validate-with", name), messages: [] });
    return true;
  },
};

const getProperty: Command = {
  name: "get_property",
  summary: "show a cluster property or its default",
  usage: "[-t] <name> [<name>...]",
  min: 1,
  max: Number.POSITIVE_INFINITY,
  async run(shell, words) {
    const copy = await shell.workingCopy();
    if (!isModernCib(copy.root)) {
      shell.error(`syntax: get_property ${words.join(" ")}`);
      return false;
    }
    const shown = withSection(
      copy.root,
      "crm_config",
      (all) => all && mapElements(all, shownOption),
    );
    const { options } = optionsIn(shown, shell.ports.cluster.now());
    let ok = true;
    for (const name of words.filter((w) => w !== "-t")) {
      const value = optionOrDefault(options, name);
      if (value === undefined) shell.error(`${name}: no such property`);
      else shell.print(value);
      ok &&= value !== undefined;
    }
    return ok;
  },
  complete: async () => clusterProperties,
};

/** Lists the objects that can only be shown as XML. */
const selfTest: Command = {
  name: "_test",
  summary: "check that all objects survive show and load",
  usage: "",
  min: 0,
  max: 0,
  hidden: true,
  async run(shell) {
    const copy = await shell.workingCopy();
    for (const object of listObjects(copy.root)) {
      if (!showObject(object.element, object.kind, printContext(copy.root)).isCrmSyntax) {
        shell.info(`object ${object.id} cannot be represented in the CLI notation`);
      }
    }
    return true;
  },
};

const objectTable: Command = {
  name: "_objects",
  summary: "list all objects with their container",
  usage: "",
  min: 0,
  max: 0,
  hidden: true,
  async run(shell) {
    const copy = await shell.workingCopy();
    const base = listObjects(copy.base.root);
    const rows = listObjects(copy.root).map((o) => {
      const origin = base.some((b) => b.id === o.id) ? "cib" : "user";
      const parent = o.container === undefined ? "" : (attr(o.container, "id") ?? "");
      return `${o.kind.word}:${o.id}`.padEnd(24).concat(origin.padEnd(7), parent);
    });
    shell.print(["object                  origin parent", ...rows].join("\n"));
    return true;
  },
};

export const showCommands: readonly Command[] = [show, schema, getProperty, selfTest, objectTable];

/** Returns all constraints. */
export function constraintsOf(copy: WorkingCopy): readonly XmlElement[] {
  return sectionOf(copy.root, "constraints")?.children ?? [];
}
