/** The `assist` level below configure: commands that create several objects at once from a list of resources. */
import { attr, element, replaceElement, type XmlElement } from "../../base/xml/node.ts";
import { collectIds } from "../../crm/language/ids.ts";
import { AlreadyDone, LanguageError } from "../../crm/language/syntax.ts";
import { resourceNamed } from "../../crm/missing.ts";
import { configurationOf } from "../../crm/objects.ts";
import { appendToSection } from "../../pacemaker/cib/document.ts";
import { applyEdit, objectCommands } from "./configure-objects.ts";
import { completeResources } from "./resource-common.ts";
import type { Command, Level, Shell } from "./shell.ts";

/** Returns the first number that gives an unused id with each of the stems. */
function freeNumber(root: XmlElement, ...stems: readonly string[]): number {
  const taken = collectIds(configurationOf(root));
  let number = 1;
  while (stems.some((stem) => taken.has(`${stem}-${number}`))) number++;
  return number;
}

const AGENT_ATTRS = ["class", "provider", "type"] as const;

/** Returns a primitive that does not use a template yet. @param all the resources that are to share one @throws LanguageError */
function plainPrimitive(root: XmlElement, id: string, all: readonly string[]): XmlElement {
  const { element: el } = resourceNamed(root, id);
  if (el.name !== "primitive") throw new LanguageError(`${id} is not a primitive`);
  const template = attr(el, "template");
  if (template === undefined) return el;
  // The second run of a script finds them so.
  const isShared = all.every(
    (one) => attr(resourceNamed(root, one).element, "template") === template,
  );
  throw new (isShared ? AlreadyDone : LanguageError)(`${id} already uses the template ${template}`);
}

const template: Command = {
  name: "template",
  changes: "working copy",
  summary: "create a template from several primitives",
  usage: "<rsc> <rsc>...",
  min: 1,
  max: Number.POSITIVE_INFINITY,
  help: "The primitives must use the same agent. Anything you add to the template later applies to all of them.",
  async run(shell, ids) {
    const { root } = await shell.workingCopy();
    const primitives = [...new Set(ids)].map((id) => plainPrimitive(root, id, ids));
    const agents = new Set(primitives.map((p) => AGENT_ATTRS.map((key) => attr(p, key)).join(":")));
    const [first] = primitives;
    if (first === undefined || agents.size > 1) {
      throw new LanguageError(`${ids.join(", ")} do not all use the same agent`);
    }
    const stem = `template-${(attr(first, "type") ?? "").toLowerCase()}`;
    const id = `${stem}-${freeNumber(root, stem)}`;
    const agent = Object.fromEntries(AGENT_ATTRS.map((key) => [key, attr(first, key)]));
    let next = appendToSection(root, "resources", element("template", { id, ...agent }));
    for (const el of primitives) {
      const others = [...el.attrs].filter(([name]) => !AGENT_ATTRS.some((key) => key === name));
      const own = element("primitive", new Map([...others, ["template", id]]), el.children);
      next = replaceElement(next, el, own);
    }
    applyEdit(shell, { root: next, messages: [{ level: "info", text: `template ${id} created` }] });
    return true;
  },
  complete: completeResources,
};

/** Runs the command that creates an object, as if the user had typed it. */
async function create(shell: Shell, word: string, ...words: readonly string[]): Promise<boolean> {
  const command = objectCommands.find((c) => c.name === word);
  return command !== undefined && (await command.run(shell, words));
}

const weakBond: Command = {
  name: "weak-bond",
  changes: "working copy",
  summary: "keep independent resources on the same node",
  usage: "<rsc> <rsc>...",
  min: 2,
  max: Number.POSITIVE_INFINITY,
  help: `
The resources run on the same node, but if one fails the others are not restarted: each of them is
colocated with a dummy resource, not with the others.`,
  async run(shell, ids) {
    const { root } = await shell.workingCopy();
    for (const id of ids) resourceNamed(root, id);
    const number = freeNumber(root, "place-dummy", "place-constraint");
    const dummy = `place-dummy-${number}`;
    const constraint = `place-constraint-${number}`;
    const ok =
      (await create(shell, "primitive", dummy, "Dummy")) &&
      (await create(shell, "colocation", constraint, "inf:", "(", ...ids, ")", dummy));
    if (ok) shell.info(`created: primitive ${dummy}, colocation ${constraint}`);
    return ok;
  },
  complete: completeResources,
};

export const assist: Level = {
  name: "assist",
  title: "Create several objects in one step.",
  sublevels: [],
  commands: [template, weakBond],
};
