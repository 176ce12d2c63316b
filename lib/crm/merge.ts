/**
 * Merges parts of one document into another. A commit that is retried on a newer version merges differences; loaded XML is
 * merged object by object (an object is an element directly below a section and is identified by its id).
 */

import type { Rejection } from "../base/error.ts";
import { sameXml } from "../base/xml/diff.ts";
import { attr, idOf, withChildren, type XmlElement } from "../base/xml/node.ts";
import { applyPatchset, makePatchset } from "../base/xml/patch.ts";
import { appendToSection, sectionOf, withSection } from "../pacemaker/cib/document.ts";
import { withGuardsOf, withoutGuards } from "../pacemaker/cib/guards.ts";
import { EXPECTED_VOTES } from "../pacemaker/cib/plugin-stack.ts";
import { likeBefore } from "./language/ids.ts";
import { configurationOf, findObject, withObject } from "./objects.ts";
import { sectionIndex } from "./section-index.ts";

function byId(root: XmlElement, section: string): ReadonlyMap<string, XmlElement> {
  const found = sectionOf(root, section)?.children ?? [];
  return new Map(found.map((el) => [idOf(el), el]));
}

const childrenWithId = sectionIndex((el) => [idOf(el)]);

/** Returns a copy of `root` with this object in its section. It replaces the object of the same id or goes to the end. */
export function putObject(root: XmlElement, section: string, el: XmlElement): XmlElement {
  if (el.name === section) return withSection(root, section, () => el);
  // A member of a group or clone stays in it.
  const member = (): XmlElement | undefined => {
    const found = section === "resources" ? findObject(root, idOf(el)) : undefined;
    return found?.container === undefined ? undefined : found.element;
  };
  const named = childrenWithId(sectionOf(root, section), idOf(el));
  // A user can have the name of a role.
  const old = named.findLast(({ name }) => section !== "acls" || name === el.name) ?? member();
  return old === undefined ? appendToSection(root, section, el) : withObject(root, old, el);
}

/**
 * Applies the changes between `base` and `mine` to `theirs`. This works attribute by attribute, so other people's changes to the same
 * set or resource are kept. Returns a rejection if a change no longer applies because its object is gone.
 */
export function carryOver(
  base: XmlElement,
  mine: XmlElement,
  theirs: XmlElement,
): XmlElement | Rejection {
  const patchset = makePatchset(base, mine, { versions: false });
  if (patchset === undefined) return theirs;
  return applyPatchset(theirs, patchset, { checkVersions: false });
}

/** Cluster options that the manager itself writes, at its start and when its version changes. */
const MANAGER_OPTIONS: ReadonlySet<string> = new Set([
  "have-watchdog",
  "dc-version",
  "cluster-infrastructure",
  "cluster-name",
  EXPECTED_VOTES,
]);

export const isManagerOption = (name: string): boolean => MANAGER_OPTIONS.has(name);

/** Returns `root` with the changes that the manager itself made from `base` to `theirs`: entries for new nodes, guards, and its options. */
function withManagerChanges(root: XmlElement, base: XmlElement, theirs: XmlElement): XmlElement {
  const known = byId(base, "nodes");
  const nodes = sectionOf(theirs, "nodes")?.children ?? [];
  let next = appendToSection(root, "nodes", ...nodes.filter((el) => !known.has(idOf(el))));
  for (const set of sectionOf(theirs, "crm_config")?.children ?? []) {
    const own = set.children.filter((el) => MANAGER_OPTIONS.has(attr(el, "name") ?? ""));
    if (own.length === 0) continue;
    const before = byId(next, "crm_config").get(idOf(set)) ?? withChildren(set, []);
    const written = new Map(own.map((el) => [idOf(el), el]));
    const kept = before.children.map((el) => written.get(idOf(el)) ?? el);
    const added = own.filter((el) => before.children.every((other) => idOf(other) !== idOf(el)));
    next = putObject(next, "crm_config", withChildren(before, [...kept, ...added]));
  }
  return withGuardsOf(theirs, next, []);
}

/** Returns the options that the manager writes, as comparable text. */
function managerOptionsText(root: XmlElement): string {
  const sets = sectionOf(root, "crm_config")?.children ?? [];
  const pairs = sets.flatMap((set) => set.children);
  const own = pairs.filter((el) => MANAGER_OPTIONS.has(attr(el, "name") ?? ""));
  return own.map((el) => `${attr(el, "name")}=${attr(el, "value")}`).join("\n");
}

/**
 * Applies our changes to the newer version if only the manager itself has changed the configuration from `base` to `theirs`:
 * nobody needs to be asked about that. Returns undefined if anything else was changed, or if we changed the manager's options too.
 */
export function rebaseOnManagerChanges(
  base: XmlElement,
  mine: XmlElement,
  theirs: XmlElement,
): XmlElement | undefined {
  const expected = configurationOf(withoutGuards(withManagerChanges(base, base, theirs)));
  if (!sameXml(expected, configurationOf(withoutGuards(theirs)))) return undefined;
  if (managerOptionsText(base) !== managerOptionsText(mine)) return undefined;
  return withManagerChanges(mine, base, theirs);
}

/** Loads the configuration of another document: it replaces ours completely, or its objects are added to ours. */
export function loadXml(root: XmlElement, loaded: XmlElement, replace: boolean): XmlElement {
  let next = root;
  for (const section of configurationOf(loaded).children) {
    if (replace) next = withSection(next, section.name, () => section);
    else {
      for (const el of section.children) next = putObject(next, section.name, el);
    }
  }
  if (!replace) return next;
  const given = new Set(configurationOf(loaded).children.map((s) => s.name));
  for (const section of configurationOf(next).children) {
    if (!given.has(section.name) && section.name !== "nodes") {
      next = withSection(next, section.name, () => withChildren(section, []));
    }
  }
  return next;
}

/** Returns a tree that was made anew with the elements of `before` that are the same: another order of attributes would be a change. */
export function withSameParts(made: XmlElement, before: XmlElement): XmlElement {
  const keyOf = (el: XmlElement) => `${el.name} ${idOf(el)}`;
  const known = new Map(before.children.map((el) => [keyOf(el), el]));
  const children = made.children.map((el) => {
    const old = known.get(keyOf(el));
    return old === undefined || old === el ? el : withSameParts(el, old);
  });
  return likeBefore(withChildren(made, children), before);
}
