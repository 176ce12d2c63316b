/** The configuration as a list of objects: lists them and finds them by id. */

import { table } from "../base/table.ts";
import type { TextLayout } from "../base/text-layout.ts";
import { attr, element, idOf, replaceElement, type XmlElement } from "../base/xml/node.ts";
import { writeXml } from "../base/xml/write.ts";
import { nvpairValue } from "../pacemaker/cib/attributes.ts";
import { elementsIn } from "../pacemaker/cib/comments.ts";
import { sectionOf, withSection } from "../pacemaker/cib/document.ts";
import { NEWEST_SCHEMA } from "../pacemaker/cib/schema.ts";
import { TOPOLOGY_ID } from "./language/fencing.ts";
import { RESOURCE_ELEMENTS } from "./language/group.ts";
import type { ObjectKind } from "./language/kind.ts";
import { kindOfElement, kinds } from "./language/kinds.ts";
import { isModern } from "./language/syntax.ts";
import { sectionIndex } from "./section-index.ts";
import { passIds } from "./used-ids.ts";

/** An object of the configuration and the container it belongs to. */
export interface ConfigObject {
  readonly id: string;
  readonly kind: ObjectKind;
  readonly element: XmlElement;
  /** The group, clone, ms or bundle that contains it. */
  readonly container: XmlElement | undefined;
}

/** Returns the `<configuration>` element, or an empty one if the document has none. */
export function configurationOf(root: XmlElement): XmlElement {
  return sectionOf(root, "configuration") ?? element("configuration");
}

/** Returns the id that users know an object by: the name of a node, `fencing_topology`, or the element's id. */
export function nameOf(el: XmlElement): string {
  if (el.name === "node") return attr(el, "uname") ?? idOf(el);
  return el.name === "fencing-topology" ? TOPOLOGY_ID : idOf(el);
}

/** Lists of objects by document: trees are immutable, so a list stays valid. */
const objectLists = new WeakMap<XmlElement, readonly ConfigObject[]>();

/** Returns an element and the resources in it as objects; members follow their container. */
function objectsIn(el: XmlElement, section: string, container?: XmlElement): ConfigObject[] {
  const kind = kindOfElement(el, section);
  const found = kind === undefined ? [] : [{ id: nameOf(el), kind, element: el, container }];
  if (section !== "resources") return found;
  for (const c of el.children) {
    if (RESOURCE_ELEMENTS.has(c.name)) found.push(...objectsIn(c, section, el));
  }
  return found;
}

/** The fencing topology is an object itself, unless it is empty. */
function topologyOf(section: XmlElement): readonly ConfigObject[] {
  return elementsIn(section).length > 0 ? objectsIn(section, section.name) : [];
}

/** Returns all objects in document order; members follow their container. */
export function listObjects(root: XmlElement): readonly ConfigObject[] {
  const found =
    objectLists.get(root) ??
    configurationOf(root).children.flatMap((section) =>
      section.name === "fencing-topology"
        ? topologyOf(section)
        : section.children.flatMap((el) => objectsIn(el, section.name)),
    );
  objectLists.set(root, found);
  return found;
}

function namesIn(el: XmlElement): readonly string[] {
  const members = el.children.filter((c) => RESOURCE_ELEMENTS.has(c.name));
  return [nameOf(el), ...members.flatMap(namesIn)];
}

/** Returns the children of a section that have this name, or contain a resource that has it. */
const holdersOf = sectionIndex(namesIn);

function objectsNamed(section: XmlElement, id: string): readonly ConfigObject[] {
  const near =
    section.name === "fencing-topology"
      ? topologyOf(section)
      : holdersOf(section, id).flatMap((el) => objectsIn(el, section.name));
  return near.filter((object) => object.id === id);
}

/** Returns the object with this id. A remote node has the name of its resource; then this is the resource. */
export function findObject(root: XmlElement, id: string): ConfigObject | undefined {
  let node: ConfigObject | undefined;
  for (const section of configurationOf(root).children) {
    const [found] = objectsNamed(section, id);
    if (section.name === "nodes") node = found;
    else if (found !== undefined) return found;
  }
  return node;
}

/** Returns an object by kind and id. */
export function findOfKind(root: XmlElement, kind: ObjectKind, id: string): XmlElement | undefined {
  const section = sectionOf(root, kind.section);
  if (section === undefined) return undefined;
  if (section.name === "fencing-topology") return id === TOPOLOGY_ID ? section : undefined;
  return objectsNamed(section, id).find((o) => kind.elements.includes(o.element.name))?.element;
}

/** Like replaceElement, but finds an object of the configuration without searching all others. */
export function withObject(
  root: XmlElement,
  before: XmlElement,
  after: XmlElement | undefined,
): XmlElement {
  for (const section of configurationOf(root).children) {
    for (const holder of holdersOf(section, nameOf(before))) {
      const next = holder === before ? after : replaceElement(holder, before, after);
      if (next === holder) continue;
      const changed = withSection(root, section.name, () => replaceElement(section, holder, next));
      return passIds(root, changed, before, after);
    }
  }
  return before === after ? root : replaceElement(root, before, after);
}

/** Returns the entry of a node by name. */
export function findNode(root: XmlElement, name: string): XmlElement | undefined {
  return nodeElements(root).find((el) => nameOf(el) === name);
}

/** crmsh 4.4.1 sorts the objects of these kinds among those of another one. */
const SORTED_WITH = table<string>({
  colocation: "location",
  order: "location",
  fencing_topology: "rsc_ticket",
  acl_target: "user",
  acl_group: "user",
});

/** Returns objects in the order of `show`: by kind, then by id, or in document order if `sorted` is false. */
export function orderObjects(
  objects: readonly ConfigObject[],
  sorted: boolean,
  layout?: TextLayout,
): readonly ConfigObject[] {
  const isNewer = layout === "4.4.1";
  const groupOf = ({ kind }: ConfigObject): string =>
    (isNewer && SORTED_WITH[kind.word]) || kind.word;
  const keyOf = ({ id, element: el }: ConfigObject): string => (isNewer && idOf(el)) || id;
  const groups = Map.groupBy(objects, groupOf);
  return kinds.flatMap(({ word }) => {
    const some = groups.get(word) ?? [];
    return sorted ? some.sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : +(keyOf(a) > keyOf(b)))) : some;
  });
}

/** Returns the entries of the cluster's nodes, in document order. */
export function nodeElements(root: XmlElement): readonly XmlElement[] {
  return (sectionOf(root, "nodes")?.children ?? []).filter((el) => el.name === "node");
}

/** Returns the names of the cluster's nodes, in document order. */
export function nodeNames(root: XmlElement): readonly string[] {
  return nodeElements(root).map(nameOf);
}

/** Returns a name that identifies the object. Nodes and users get a prefix, since they can have the name of another object. */
export function uniqueName({
  kind,
  id,
}: {
  readonly kind?: ObjectKind;
  readonly id: string;
}): string {
  const word = kind?.word ?? "";
  return word === "node" || word === "acl_target" ? `${word} ${id}` : id;
}

const allNodeNamesByDocument = new WeakMap<XmlElement, ReadonlySet<string>>();

/** Returns the names of the nodes that resources can run on: also remote and guest nodes, which need no entry in the nodes section. */
export function hostNames(root: XmlElement): readonly string[] {
  const remote = listObjects(root).flatMap(({ element: el }) => {
    const guest = nvpairValue(el, "meta_attributes", "remote-node");
    const isRemote = attr(el, "provider") === "pacemaker" && attr(el, "type") === "remote";
    return [...(isRemote ? [idOf(el)] : []), ...(guest === undefined ? [] : [guest])];
  });
  return [...new Set([...nodeNames(root), ...remote])];
}

/** Returns the same names in lower case, for comparison. */
export function allNodeNames(root: XmlElement): ReadonlySet<string> {
  const known = allNodeNamesByDocument.get(root);
  if (known !== undefined) return known;
  const names = new Set(hostNames(root).map((name) => name.toLowerCase()));
  allNodeNamesByDocument.set(root, names);
  return names;
}

/** True if the schema is 2.0 or later: then the syntax and commands of newer crmsh apply. */
export function isModernCib(root: XmlElement): boolean {
  return isModern({ schema: schemaVersionOf(root) });
}

/** Returns the schema version as a number (pacemaker-3.9 → 309). A missing or unknown version counts as the newest. */
export function schemaVersionOf(root: XmlElement): number {
  const number = /^pacemaker-(\d+)\.(\d+)/.exec(attr(root, "validate-with") ?? "");
  return number === null ? NEWEST_SCHEMA : Number(number[1]) * 100 + Number(number[2]);
}

/** Returns the objects of a configuration that are new or differ. */
export function changedObjects(base: XmlElement, root: XmlElement): readonly ConfigObject[] {
  const before = new Map(listObjects(base).map((o) => [`${o.kind.word}:${o.id}`, o.element]));
  return listObjects(root).filter((o) => {
    const old = before.get(`${o.kind.word}:${o.id}`);
    return old === undefined || (old !== o.element && writeXml(old) !== writeXml(o.element));
  });
}

/** Returns an object and its containers, the innermost first. */
export function lineOf(root: XmlElement, id: string): readonly XmlElement[] {
  const found = findObject(root, id);
  if (found === undefined) return [];
  return [found.element, ...(found.container ? lineOf(root, idOf(found.container)) : [])];
}

/** Returns the resources that run by themselves: primitives, and bundles. */
export function servicesIn(root: XmlElement): readonly XmlElement[] {
  return listObjects(root).flatMap(({ element: el }) =>
    el.name === "primitive" || el.name === "bundle" ? [el] : [],
  );
}

export function groupsIn(root: XmlElement): readonly XmlElement[] {
  return listObjects(root).flatMap(({ element: el }) => (el.name === "group" ? [el] : []));
}
