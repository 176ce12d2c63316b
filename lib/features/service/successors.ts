/** When a part of a service is merged into another one, what refers to it follows. */

import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { canonicalIp } from "../../base/ip-address.ts";
import { parseScore } from "../../base/score.ts";
import type { XmlElement } from "../../base/xml/node.ts";
import { attr, idOf, mapElements, withAttr, withChildren } from "../../base/xml/node.ts";
import { RESOURCE_ELEMENTS } from "../../crm/language/group.ts";
import type { Edit, EditMessage } from "../../crm/message.ts";
import { findObject, lineOf, listObjects, withObject } from "../../crm/objects.ts";
import { RESOURCE_ATTRS, resourcesOf } from "../../crm/references.ts";
import { nvpairValue } from "../../pacemaker/cib/attributes.ts";
import { sectionOf } from "../../pacemaker/cib/document.ts";
import { banId, preferenceId } from "../../pacemaker/cib/move-constraints.ts";
import type { ServiceDescription } from "./parts.ts";
import { addressParts, checkParts } from "./parts.ts";

type Successors = ReadonlyMap<string, string>;

/**
 * Returns, by id, the resources that take the place of others. A part that is removed has none.
 * @param before, after the resources of the service alone
 */
export function successorsOf(
  before: XmlElement,
  after: XmlElement,
  service: ServiceDescription,
): Successors {
  const continued = (el: XmlElement): string | undefined => {
    if (findObject(after, idOf(el))) return idOf(el);
    const [ip, url] = ["ip", "url"].map((name) => nvpairValue(el, "instance_attributes", name));
    if (ip && service.addresses.some((one) => canonicalIp(one.ip) === canonicalIp(ip)))
      return addressParts(service)[0]?.id;
    if (url) return checkParts(service).find(({ parameters }) => parameters["url"] === url)?.id;
    const members = el.children.filter(({ name }) => RESOURCE_ELEMENTS.has(name));
    const [member] = members.flatMap((one) => continued(one) ?? []);
    return member && lineOf(after, member).map(idOf).at(-1);
  };
  const isCloned = (root: XmlElement, id: string): boolean =>
    lineOf(root, id).at(-1)?.name === "clone";
  const found = new Map<string, string>();
  for (const { id, element, kind } of listObjects(before)) {
    const next = kind.section === "resources" ? continued(element) : undefined;
    if (next === undefined) continue;
    // A check that now runs on all nodes would no longer keep anything with the service.
    const hasSpread = !service.isEverywhere && isCloned(after, next) && !isCloned(before, id);
    if (hasSpread || next !== id) found.set(id, hasSpread ? service.name : next);
  }
  return found;
}

/** Returns a set or a tag that names each resource once, if that changes no sequence. */
function withoutRepeats(list: XmlElement, isSequence: boolean): XmlElement {
  const ids = list.children.map(idOf);
  const isRepeat = (id: string, at: number): boolean =>
    id !== "" && (isSequence ? ids[at - 1] === id : ids.indexOf(id) < at);
  return withChildren(
    list,
    list.children.filter((one, at) => !isRepeat(idOf(one), at)),
  );
}

function redirected(object: XmlElement, successors: Successors): XmlElement {
  const next = (id: string): string => {
    const [, owner = id, set = ""] = /^(.*)(-(?:meta|instance)_attributes.*)$/.exec(id) ?? [];
    return `${successors.get(owner) ?? owner}${set}`;
  };
  const renamed = mapElements(object, (el) => {
    const names = /^(resource|obj)_ref$/.test(el.name)
      ? ["id"]
      : [...RESOURCE_ATTRS, "reference", "ref", "xpath"];
    return names.reduce((now, name) => {
      const old = attr(el, name);
      if (old === undefined) return now;
      const value = name === "xpath" ? old.replace(/(?<=["'])[\w.-]+(?=["'])/g, next) : next(old);
      return value === old ? now : withAttr(now, name, value);
    }, el);
  });
  if (renamed === object) return object;
  return mapElements(renamed, (el) =>
    el.name === "resource_set" || el.name === "tag"
      ? withoutRepeats(el, object.name === "rsc_order" && attr(el, "sequential") !== "false")
      : el,
  );
}

/** `crm resource clear` finds a ban or a move by the name of the resource in its id. */
function withClearableId(root: XmlElement, old: XmlElement, location: XmlElement): XmlElement {
  const [from, to, id] = [attr(old, "rsc") ?? "", attr(location, "rsc") ?? "", idOf(old)];
  const next =
    id === preferenceId(from) ? preferenceId(to) : id.replace(banId(from, ""), banId(to, ""));
  return findObject(root, next) ? location : withAttr(location, "id", next);
}

/** Returns a redirected constraint; undefined if it only ties a resource to itself. @throws CrmError */
function meaningful(root: XmlElement, old: XmlElement, next: XmlElement): XmlElement | undefined {
  if (next.name === "rsc_location") return withClearableId(root, old, next);
  if (next.name !== "rsc_order" && next.name !== "rsc_colocation") return next;
  const [had, named] = [resourcesOf(old), resourcesOf(next)];
  const holdsAll = (id: string): boolean =>
    named.every((one) => lineOf(root, one).map(idOf).includes(id));
  const isWithinOne = named.some(holdsAll);
  const keepsApart =
    next.name === "rsc_colocation" &&
    [next, ...next.children].some((one) => (parseScore(attr(one, "score") ?? "0") ?? 0) < 0);
  if (isWithinOne && !keepsApart) return undefined;
  const repeats = (ids: readonly string[]): number => ids.length - new Set(ids).size;
  // A set has already lost the members that it would name twice.
  const hasMerged = keepsApart && (isWithinOne || named.length < had.length);
  if (!hasMerged && repeats(named) <= repeats(had)) return next;
  throw new CrmError(
    `${idOf(old)} tells parts of the service apart that become one resource; change it first with "crm configure edit ${idOf(old)}". Nothing was changed`,
    Exit.unsatisfied,
  );
}

/** Returns the configuration whose constraints, tags and access rules name the successors. @throws CrmError */
export function withSuccessors(start: XmlElement, successors: Successors): Edit {
  const ofGone = new Map([...successors].filter(([id]) => !findObject(start, id)));
  const messages: EditMessage[] = [];
  let root = start;
  for (const section of ["constraints", "tags", "acls"]) {
    const all = section === "constraints" ? successors : ofGone;
    for (const old of sectionOf(start, section)?.children ?? []) {
      const changed = redirected(old, all);
      if (changed === old) continue;
      const next = meaningful(root, old, changed);
      root = withObject(root, old, next);
      const names = [...all]
        .filter((pair) => redirected(old, new Map([pair])) !== old)
        .map(([from, to]) => `${to} in place of ${from}`);
      const text = next
        ? `${idOf(old)} now names ${names.join(", and ")}`
        : `${idOf(old)} is deleted, because what it ties together becomes one resource`;
      messages.push({ level: "warning", text });
    }
  }
  return { root, messages };
}
