/** Joins two edits of one version of the configuration, if they have nothing in common (SHELL.md "Editing and committing"). */

import { sameXml } from "../base/xml/diff.ts";
import { attr, element, withChildren, type XmlElement } from "../base/xml/node.ts";
import { withSection } from "../pacemaker/cib/document.ts";
import { configurationOf, listObjects, nameOf, uniqueName } from "./objects.ts";

/** The objects in these sections consist of settings, each of which can be changed by itself. */
const SECTIONS_OF_SETTINGS: ReadonlySet<string> = new Set([
  "crm_config",
  "rsc_defaults",
  "op_defaults",
  "nodes",
]);

type Parts = ReadonlyMap<string, XmlElement>;

const isPair = (el: XmlElement): boolean => el.name === "nvpair";

/** Returns the objects and settings by name. A member counts with its container, and a node's attribute is the same in whichever set it stands. */
function partsOf(root: XmlElement): Parts {
  const parts = listObjects(root).flatMap((object): (readonly [string, XmlElement])[] => {
    const { element: el, kind, container } = object;
    if (!SECTIONS_OF_SETTINGS.has(kind.section)) return [[uniqueName(object), container ?? el]];
    const [owner, sets] = [uniqueName(object), kind.section === "nodes" ? el.children : [el]];
    return sets.flatMap(({ name, children }) =>
      children.filter(isPair).map((pair) => [`${owner} ${name} ${attr(pair, "name")}`, pair]),
    );
  });
  const named = [...Map.groupBy(parts, ([name]) => name)];
  return new Map(
    named.map(([name, all]) => [
      name,
      element(
        "part",
        {},
        all.map(([, el]) => el),
      ),
    ]),
  );
}

const isSame = (one: XmlElement | undefined, other: XmlElement | undefined): boolean =>
  one === undefined || other === undefined ? one === other : sameXml(one, other);

/** Returns the parts that differ, as they are afterwards; undefined if they were deleted. */
function changesOf(before: Parts, after: Parts): ReadonlyMap<string, XmlElement | undefined> {
  const names = [...before.keys(), ...after.keys()];
  const changed = names.filter((name) => !isSame(before.get(name), after.get(name)));
  return new Map(changed.map((name) => [name, after.get(name)]));
}

/** A fencing level names its devices in one value. */
const valuesIn = (el: XmlElement): readonly string[] => [
  ...[...el.attrs].flatMap(([name, value]) => (name === "devices" ? value.split(",") : value)),
  ...el.children.flatMap(valuesIn),
];

/** Returns whether both have changed an object or a setting, or one names what the other has deleted. */
function overlap(base: XmlElement, mine: XmlElement, theirs: XmlElement): boolean {
  const before = partsOf(base);
  const [ours, others] = [changesOf(before, partsOf(mine)), changesOf(before, partsOf(theirs))];
  if ([...ours.keys()].some((name) => others.has(name))) return true;
  const namesDeleted = (changes: typeof ours, rest: typeof ours): boolean =>
    [...changes.values()]
      .flatMap((el) => (el === undefined ? [] : valuesIn(el)))
      .some((name) => rest.has(name) && rest.get(name) === undefined);
  return namesDeleted(ours, others) || namesDeleted(others, ours);
}

/** Returns the children in their order, by a key that they have in each version. Those without an id, such as comments, are counted. */
function childrenByKey(el: XmlElement | undefined): Parts {
  const counts = new Map<string, number>();
  return new Map(
    el?.children.map((child) => {
      const key = `${child.name} ${nameOf(child)}`;
      counts.set(key, (counts.get(key) ?? 0) + 1);
      return [`${key} ${counts.get(key)}`, child];
    }),
  );
}

function isReordered(before: Parts, after: Parts): boolean {
  const kept = [...before.keys()].filter((key) => after.has(key));
  return [...after.keys()].filter((key) => before.has(key)).some((key, at) => key !== kept[at]);
}

/** Returns the keys of both. One that only `other` has stays before its successor there. */
function keysInOrder(leading: Parts, other: Parts): readonly string[] {
  const ahead = new Map<string, readonly string[]>();
  let waiting: string[] = [];
  for (const key of other.keys()) {
    if (!leading.has(key)) waiting.push(key);
    else {
      ahead.set(key, waiting);
      waiting = [];
    }
  }
  return [...[...leading.keys()].flatMap((key) => [...(ahead.get(key) ?? []), key]), ...waiting];
}

/** Returns an element without the children that can be joined one by one. What remains, such as a set's rule, concerns them all. */
const frameOf = (el: XmlElement): XmlElement =>
  withChildren(
    el,
    el.children.filter(({ name }) => name === "rule"),
  );

/**
 * Returns an element with the changes of both; undefined if that would lose one.
 * @param section the name of the section that the element is or lies in; undefined for the whole configuration
 */
function joined(
  base: XmlElement | undefined,
  mine: XmlElement,
  theirs: XmlElement,
  section?: string,
): XmlElement | undefined {
  const isWhole =
    section !== undefined && section !== mine.name && !SECTIONS_OF_SETTINGS.has(section);
  if (isWhole || isPair(mine) || !sameXml(frameOf(mine), frameOf(theirs))) return undefined;
  const [before, ours, others] = [childrenByKey(base), childrenByKey(mine), childrenByKey(theirs)];
  const haveWeReordered = isReordered(before, ours);
  if (haveWeReordered && isReordered(before, others)) return undefined;
  const children: XmlElement[] = [];
  for (const key of haveWeReordered ? keysInOrder(ours, others) : keysInOrder(others, ours)) {
    const [old, our, other] = [before.get(key), ours.get(key), others.get(key)];
    if (isSame(old, our) || isSame(our, other)) children.push(...(other ? [other] : []));
    else if (isSame(old, other)) children.push(...(our ? [our] : []));
    else {
      const both = our && other && joined(old, our, other, section ?? our.name);
      if (both === undefined) return undefined;
      children.push(both);
    }
  }
  return withChildren(theirs, children);
}

/** Returns `theirs` with our changes; undefined if the two conflict. */
export function carryOverIfApart(
  base: XmlElement,
  mine: XmlElement,
  theirs: XmlElement,
): XmlElement | undefined {
  // Another schema concerns every object, also those that the others have written.
  const isConverted = attr(mine, "validate-with") !== attr(base, "validate-with");
  if (isConverted || overlap(base, mine, theirs)) return undefined;
  const both = joined(configurationOf(base), configurationOf(mine), configurationOf(theirs));
  return both && withSection(theirs, "configuration", () => both);
}
