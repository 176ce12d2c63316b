/**
 * The operations that change a CIB: create, modify, replace, delete, erase, bump, patch, upgrade. They take the root element
 * and return the edited one; operations.ts takes care of versions and checks.
 */

import { Errno } from "../../base/errno.ts";
import { isRejection } from "../../base/error.ts";
import { Rc, resultText } from "../../base/result-code.ts";
import { addScores, INFINITY, parseScore, scoreText } from "../../base/score.ts";
import { isVersionedDigest } from "../../base/xml/digest.ts";
import { mergeTrees } from "../../base/xml/merge.ts";
import {
  attr,
  COMMENT,
  element,
  withAppended,
  withAttr,
  withChild,
  withChildren,
  type XmlElement,
} from "../../base/xml/node.ts";
import { applyPatchset } from "../../base/xml/patch.ts";
import { type Cursor, findCursor, replaceAll, replaceAt } from "../../base/xml/path.ts";
import { sectionOf, withSection, withStatusSection } from "./document.ts";
import { sectionPaths } from "./elements.ts";
import { emptyCib } from "./empty.ts";
import { sectionCursor, selectElements } from "./query.ts";
import {
  CallOption,
  type CibRejection,
  type CibRequest,
  type EditResult,
  hasOption,
  refuse,
} from "./request.ts";
import { NEWEST_SCHEMA, schemaOf, unknownSchemaText } from "./schema.ts";
import { upgradeStored } from "./upgrade.ts";

type Result = EditResult | CibRejection;

function isWhole(request: CibRequest): boolean {
  const { section } = request;
  return section === undefined || section === "" || section === "all" || section === "cib";
}

/** Returns the element that a request carries; of a whole CIB only the section that the request is about. */
export function dataOf(request: CibRequest): XmlElement | CibRejection {
  const { data, section } = request;
  if (data === undefined) return refuse(Errno.EINVAL, `${request.op} needs data`);
  if (isWhole(request) || hasOption(request, CallOption.xpath)) return data;
  if (data.name !== "cib") return data;
  return (
    sectionCursor(data, section)?.node ?? refuse(Errno.EINVAL, `the data has no section ${section}`)
  );
}

/** Returns the cursor of a section, and creates the section first if it is missing. */
function openSection(root: XmlElement, section: string | undefined): Cursor | CibRejection {
  const found = sectionCursor(root, section);
  if (found !== undefined) return found;
  const path = sectionPaths().get(section ?? "");
  if (path === undefined) return refuse(Errno.ENXIO, section);
  const grown = grow(root, path);
  return sectionCursor(grown, section) ?? refuse(Errno.ENXIO, section);
}

function grow(node: XmlElement, path: readonly string[]): XmlElement {
  const [name, ...rest] = path;
  if (name === undefined) return node;
  return withChild(node, name, (known = element(name)) => grow(known, rest));
}

/** Returns whether the kinds are equal, and the ids if `wanted` has one: most elements without an id exist only once. */
function matchesId(node: XmlElement, wanted: XmlElement): boolean {
  const id = attr(wanted, "id");
  return node.name === wanted.name && (id === undefined || attr(node, "id") === id);
}

function identityOf(node: XmlElement): string {
  if (node.name === COMMENT) return `${COMMENT} ${node.text}`;
  return node.attrs.has("id") ? `${node.name} ${attr(node, "id")}` : node.name;
}

/** Returns the identities of all elements for which `matchesId` finds this one. */
function identitiesOf(node: XmlElement): readonly string[] {
  return [node.name, identityOf(node)];
}

/** Returns whether kind and id are equal; elements without an id match each other. */
function isSameObject(a: XmlElement, b: XmlElement): boolean {
  return a.name === b.name && attr(a, "id") === attr(b, "id");
}

/** Returns the first match of a request's XPath, or all matches with the option `multiple`. */
function findMatches(root: XmlElement, request: CibRequest): readonly Cursor[] | CibRejection {
  const found = selectElements(root, request.section ?? "/cib");
  if (isRejection(found)) return found;
  return hasOption(request, CallOption.multiple) ? found : found.slice(0, 1);
}

/** cib_create. */
export function create(root: XmlElement, request: CibRequest): Result {
  const data = dataOf(request);
  if (isRejection(data)) return data;
  if (hasOption(request, CallOption.xpath)) {
    const found = findMatches(root, request);
    if (isRejection(found)) return found;
    const [first] = found;
    if (first === undefined) return refuse(Errno.ENXIO, request.section);
    return edited(replaceAt(first, withAppended(first.node, data)));
  }
  // Without a section it is unclear where a new element belongs, so the data is merged.
  if (isWhole(request)) return modify(root, { ...request, options: 0 });
  const section = openSection(root, request.section);
  if (isRejection(section)) return section;
  const additions = data.name === section.node.name ? data.children : [data];
  const known = new Set(section.node.children.flatMap(identitiesOf));
  const failed: XmlElement[] = [];
  for (const addition of additions) {
    if (known.has(identityOf(addition)))
      failed.push(failedUpdate(addition, request.op, Errno.EEXIST));
    else for (const key of identitiesOf(addition)) known.add(key);
  }
  if (failed.length > 0) {
    return refuse(Errno.EEXIST, attr(failed[0]!, "id"), element("failed", {}, failed));
  }
  return edited(
    replaceAt(section, withChildren(section.node, section.node.children.concat(additions))),
  );
}

function failedUpdate(data: XmlElement, operation: string, rc: number): XmlElement {
  return element(
    "failed_update",
    {
      id: attr(data, "id"),
      "object-type": data.name,
      operation,
      reason: resultText(rc),
    },
    [data],
  );
}

/** cib_modify. */
export function modify(root: XmlElement, request: CibRequest): Result {
  const data = dataOf(request);
  if (isRejection(data)) return data;
  if (hasOption(request, CallOption.xpath)) {
    const found = findMatches(root, request);
    if (isRejection(found)) return found;
    if (found.length === 0) return refuse(Errno.ENXIO, request.section);
    const edits = new Map<XmlElement, XmlElement>();
    for (const at of found) {
      // The XPath says where to look; the data names the element itself or one below it.
      const target = findCursor(at, (node) => isSameObject(node, data));
      if (target === undefined) return refuse(Errno.ENXIO, attr(data, "id") ?? data.name);
      edits.set(target.node, merge(target.node, data));
    }
    return edited(replaceAll(root, edits));
  }
  const section = openSection(root, request.section);
  if (isRejection(section)) return section;
  const target = findCursor(section, (node) => isSameObject(node, data));
  if (target !== undefined) return edited(replaceAt(target, merge(target.node, data)));
  if (!hasOption(request, CallOption.canCreate)) {
    return refuse(Errno.ENXIO, attr(data, "id") ?? data.name);
  }
  return edited(replaceAt(section, withAppended(section.node, data)));
}

const withReference = (node: XmlElement, identity: string): string =>
  node.attrs.has("id-ref") ? `${identity}\0${attr(node, "id-ref")}` : identity;

/** Merges `update` into an element: attributes overwrite, children are merged by kind and id, new ones are appended. */
function merge(target: XmlElement, update: XmlElement): XmlElement {
  return mergeTrees(target, [update], {
    keyOf: (node) => withReference(node, identityOf(node)),
    keysOf: (node) => identitiesOf(node).map((identity) => withReference(node, identity)),
    valueFor: expandScore,
    created: (node) => node,
  });
}

/** Computes `name++` and `name+=N` from the old value; any other text, or one without an old value, is taken literally. */
export function expandScore(old: string | undefined, name: string, value: string): string {
  if (old === undefined || !value.startsWith(name)) return value;
  const rest = value.slice(name.length);
  const step = rest === "++" ? 1 : rest.startsWith("+=") ? scoreOrZero(rest.slice(2)) : undefined;
  if (step === undefined) return value;
  const sum = addScores(scoreOrZero(old), step);
  return scoreText(Math.max(-INFINITY, Math.min(INFINITY, sum)));
}

function scoreOrZero(text: string): number {
  return parseScore(text) ?? 0;
}

/** cib_replace. */
export function replace(root: XmlElement, request: CibRequest): Result {
  const data = dataOf(request);
  if (isRejection(data)) return data;
  if (hasOption(request, CallOption.xpath)) {
    const found = findMatches(root, request);
    if (isRejection(found)) return found;
    if (found.length === 0) return refuse(Errno.ENXIO, request.section);
    return edited(replaceAll(root, new Map(found.map((c) => [c.node, data] as const))));
  }
  if (isWhole(request) && data.name === "cib") return replaceWhole(root, data);
  const section = data.name === request.section ? openSection(root, request.section) : undefined;
  if (isRejection(section)) return section;
  const scope = section ?? sectionCursor(root, request.section);
  if (scope === undefined) return refuse(Errno.ENXIO, request.section);
  const target = section ?? findCursor(scope, (node) => matchesId(node, data));
  if (target === undefined) return refuse(Errno.ENXIO, attr(data, "id") ?? data.name);
  return edited(replaceAt(target, data));
}

/**
 * Replaces the whole CIB; operations.ts checks the version of the new one. Differs: an input without status or feature set
 * keeps the current one, as nobody who replaces a configuration wants to lose the history of all nodes.
 */
function replaceWhole(root: XmlElement, data: XmlElement): Result {
  const digest = attr(data, "digest");
  let input = data;
  if (digest !== undefined) {
    input = withAttr(data, "digest", undefined);
    if (!isVersionedDigest(input, digest)) return refuse(Rc.digestMismatch);
  }
  if (attr(input, "crm_feature_set") === undefined) {
    input = withAttr(input, "crm_feature_set", attr(root, "crm_feature_set"));
  }
  const status = sectionOf(root, "status") ?? element("status");
  return edited(withSection(input, "status", (given = status) => given));
}

/** cib_delete. */
export function remove(root: XmlElement, request: CibRequest): Result {
  if (hasOption(request, CallOption.xpath)) {
    const found = findMatches(root, request);
    if (isRejection(found)) return found;
    const rest = replaceAll(root, new Map(found.map((c) => [c.node, undefined] as const)));
    return rest === undefined ? refuse(Errno.EINVAL, "/cib") : { root: withStatusSection(rest) };
  }
  const data = dataOf(request);
  if (isRejection(data)) return data;
  // A whole CIB does not name an element to delete.
  if (isWhole(request) && data.name === "cib") return {};
  // A section stands for its children: each of them is deleted separately.
  const targets = data.name === request.section ? data.children : [data];
  const section = sectionCursor(root, request.section);
  const rest = section === undefined ? root : replaceAt(section, without(section.node, targets));
  return rest === undefined ? refuse(Errno.EINVAL, "/cib") : { root: withStatusSection(rest) };
}

/** An element that may be deleted. */
interface Candidate {
  readonly node: XmlElement;
  readonly children: readonly Candidate[];
  isGone: boolean;
}

function traitsOf({ name, attrs }: XmlElement): readonly string[] {
  return [name, ...[...attrs].map(([key, value]) => `${name} ${key} ${value}`)];
}

/** Removes, for each of `targets` in turn, the first element that is like it. */
function without(top: XmlElement, targets: readonly XmlElement[]): XmlElement | undefined {
  const byTrait = new Map(targets.flatMap(traitsOf).map((trait) => [trait, [] as Candidate[]]));
  const collect = (node: XmlElement): Candidate => {
    const children: Candidate[] = [];
    const own = { node, children, isGone: false };
    if (byTrait.has(node.name)) for (const trait of traitsOf(node)) byTrait.get(trait)?.push(own);
    for (const inner of node.children) children.push(collect(inner));
    return own;
  };
  const drop = (one: Candidate): void => {
    if (!one.isGone) one.children.forEach(drop);
    one.isGone = true;
  };
  const all = collect(top);
  // Equal targets go on where the last one has stopped.
  const searches = new Map<string, Iterator<Candidate, undefined>>();
  for (const wanted of targets) {
    const traits = traitsOf(wanted);
    const fewest = traits
      .map((trait) => byTrait.get(trait)!)
      .reduce((a, b) => (b.length < a.length ? b : a));
    const search =
      searches.get(traits.join("\0")) ??
      fewest.values().filter(({ node, isGone }) => !isGone && matchesAttributes(node, wanted));
    searches.set(traits.join("\0"), search);
    const found = search.next().value;
    if (found !== undefined) drop(found);
  }
  const rest = ({ node, children }: Candidate): XmlElement =>
    withChildren(node, children.filter(({ isGone }) => !isGone).map(rest));
  return all.isGone ? undefined : rest(all);
}

/** Returns whether an element has the kind and all attributes of `wanted`. */
function matchesAttributes(node: XmlElement, wanted: XmlElement): boolean {
  if (node.name !== wanted.name) return false;
  return [...wanted.attrs].every(([name, value]) => attr(node, name) === value);
}

/** cib_erase: only the attributes of `<cib>` stay. */
export function erase(root: XmlElement): Result {
  const emptied = withChildren(root, emptyCib().root.children);
  const adminEpoch = Number.parseInt(attr(root, "admin_epoch") ?? "0", 10) || 0;
  return edited(withAttr(emptied, "admin_epoch", String(adminEpoch + 1)));
}

/** cib_bump. */
export function bump(root: XmlElement): Result {
  const epoch = Number.parseInt(attr(root, "epoch") ?? "0", 10) || 0;
  return edited(withAttr(root, "epoch", String(epoch + 1)));
}

/** cib_apply_diff. */
export function patch(root: XmlElement, request: CibRequest): Result {
  const data = dataOf(request);
  if (isRejection(data)) return data;
  const result = applyPatchset(root, data);
  return isRejection(result) ? refuse(result.rc, result.text) : edited(result);
}

/** cib_upgrade. */
export function upgrade(root: XmlElement): Result {
  const current = schemaOf(attr(root, "validate-with"));
  if (current === undefined)
    return refuse(Rc.transformFailed, unknownSchemaText(attr(root, "validate-with")));
  if (typeof current === "number" && current >= NEWEST_SCHEMA) return refuse(Rc.schemaUnchanged);
  const upgraded = upgradeStored(root);
  if (isRejection(upgraded)) return refuse(Rc.transformFailed, upgraded.text);
  // Newer than every version of the old schema, so that none of them can replace it.
  const adminEpoch = Number.parseInt(attr(root, "admin_epoch") ?? "0", 10) || 0;
  let result = withAttr(upgraded.root, "admin_epoch", String(adminEpoch + 1));
  result = withAttr(result, "epoch", "1");
  return edited(withAttr(result, "num_updates", "1"));
}

function edited(root: XmlElement | undefined): Result {
  return root === undefined ? refuse(Errno.EINVAL, "nothing would be left") : { root };
}
