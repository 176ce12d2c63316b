/** `{set|delete|show} NAME [VALUE]` for resources and nodes, shared by param, meta, utilization and attribute. */

import { element, withAppended, type XmlElement } from "../../base/xml/node.ts";
import { deniedPartWarnings, withoutOwnMeta } from "../../control/verbs/members.ts";
import { deleteNvpair, setNvpair } from "../../crm/edit.ts";
import { collectIds } from "../../crm/language/ids.ts";
import { LanguageError } from "../../crm/language/syntax.ts";
import { configurationOf, nodeElements, withObject } from "../../crm/objects.ts";
import { nvpairValue } from "../../pacemaker/cib/attributes.ts";
import { type CibDoc, cibDoc, withSection } from "../../pacemaker/cib/document.ts";
import { stopMarkChanges, withoutStopMark } from "../../pacemaker/cib/service-stops.ts";
import { changeNow } from "./changes.ts";
import type { Shell } from "./shell.ts";

/** The set that holds an attribute. */
export interface AttributeTarget {
  /** Returns the element that the set belongs to. @throws LanguageError */
  readonly owner: (root: XmlElement) => XmlElement;
  readonly setName: string;
  /** Returns the id for a new set. */
  readonly setId: (owner: XmlElement) => string;
  /** A change can be a mistake, unlike the fixed values of a standby or a start. */
  readonly isChecked?: boolean;
  /** The command has not named this resource, but its service. */
  readonly isImplied?: boolean;
  /** The members that give up their own meta-attribute. */
  readonly overridden?: readonly string[];
}

function edited(doc: CibDoc, before: XmlElement, after: XmlElement): CibDoc {
  if (before.name === "node" && !nodeElements(doc.root).includes(before)) {
    return cibDoc(
      withSection(doc.root, "nodes", (all = element("nodes")) => withAppended(all, after)),
    );
  }
  return cibDoc(withObject(doc.root, before, after));
}

/** Edits all targets in one step, or only the named ones if the access rules allow no more. */
function change(
  shell: Shell,
  targets: readonly AttributeTarget[],
  setting: readonly [name: string, value: string],
  edit: (doc: CibDoc, allowed: readonly AttributeTarget[]) => CibDoc,
): Promise<boolean> {
  const implied = targets.filter(({ isImplied }) => isImplied);
  const changeNamed = async (): Promise<boolean> => {
    const named = targets.filter(({ isImplied }) => !isImplied);
    if (!(await change(shell, named, setting, edit))) return false;
    const { root } = await shell.ports.cib.queryConfiguration();
    const parts = implied.map(({ owner }) => owner(root));
    for (const text of deniedPartWarnings(parts, ...setting)) shell.warn(text);
    return true;
  };
  return changeNow(
    shell,
    targets.some(({ isChecked }) => isChecked) ? "setting" : "verb",
    (doc) => edit(doc, targets).root,
    implied.length > 0 ? changeNamed : undefined,
  );
}

/** Sets an attribute directly in the cluster. Several owners are changed in one step, so that the cluster schedules only once. */
export async function setAttribute(
  shell: Shell,
  targets: AttributeTarget | readonly AttributeTarget[],
  name: string,
  value: string,
): Promise<boolean> {
  const unmarked = new Set<AttributeTarget>();
  const isSet = await change(shell, [targets].flat(), [name, value], (doc, all) => {
    unmarked.clear();
    const taken = collectIds(configurationOf(doc.root));
    const members = all.flatMap(({ overridden = [] }) => overridden);
    return all.reduce(
      (now, target) => {
        const owner = target.owner(now.root);
        const ids = { set: target.setId(owner), taken };
        const { added, outdated } = stopMarkChanges(owner, name, value, target.isImplied === true);
        if (outdated.length > 0) unmarked.add(target);
        const changed = setNvpair(owner, target.setName, name, value, ids);
        return edited(now, owner, withAppended(changed, ...added));
      },
      cibDoc(withoutOwnMeta(doc.root, members, name)),
    );
  });
  return isSet && (unmarked.size === 0 || (await removeStopMarks(shell, [...unmarked])));
}

/** Marks are removed in a step of their own, since access rules may cover nothing but the role. */
function removeStopMarks(shell: Shell, targets: readonly AttributeTarget[]): Promise<boolean> {
  const edit = (doc: CibDoc): XmlElement =>
    targets.reduce(
      (root, { owner }) => withObject(root, owner(root), withoutStopMark(owner(root))),
      doc.root,
    );
  return changeNow(shell, "verb", edit, async () => true);
}

/** Deletes an attribute directly in the cluster. Returns its id; undefined if it did not exist, and false if the cluster has refused. */
export async function deleteAttribute(
  shell: Shell,
  targets: AttributeTarget | readonly AttributeTarget[],
  name: string,
): Promise<string | undefined | false> {
  let id: string | undefined;
  const isDone = await change(shell, [targets].flat(), [name, ""], (doc, all) =>
    all.reduce((now, target) => {
      const owner = target.owner(now.root);
      const found = deleteNvpair(owner, target.setName, name);
      if (!target.isImplied) id = found?.id;
      return found === undefined ? now : edited(now, owner, found.owner);
    }, doc),
  );
  return isDone && id;
}

/** Returns the current value of an attribute. */
export async function readAttribute(
  shell: Shell,
  target: AttributeTarget,
  name: string,
): Promise<string | undefined> {
  const doc = await shell.ports.cib.query();
  return nvpairValue(target.owner(doc.root), target.setName, name);
}

/** The arguments of an attribute command. Both `ID set NAME VALUE` and `set ID NAME VALUE` are accepted, and `NAME=VALUE`. */
export interface AttributeWords {
  readonly verb: "set" | "delete" | "show";
  readonly id: string;
  readonly name: string;
  readonly value: string;
}

const VERBS = new Set(["set", "delete", "show"]);

/** Parses the arguments of an attribute command. @throws LanguageError */
export function attributeWords(command: string, words: readonly string[]): AttributeWords {
  const [a = "", b = "", third = "", fourth] = words;
  const bad = () => new LanguageError(`bad usage: ${command} ${words.join(" ")}`);
  const [verb, id] = VERBS.has(b) ? [b, a] : [a, b];
  const pair = verb === "set" ? /^([^=]*)=(.*)$/s.exec(third) : null;
  // crmsh drops the second pair of `set a=b c=d`.
  if (pair !== null && fourth?.includes("=") === true) throw bad();
  const [name = "", value] =
    pair !== null && fourth === undefined ? pair.slice(1) : [third, fourth];
  if (!VERBS.has(verb) || name === "") throw bad();
  if ((verb === "set") !== (value !== undefined)) throw bad();
  return { verb: verb as AttributeWords["verb"], id, name, value: value ?? "" };
}
