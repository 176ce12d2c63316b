/**
 * The stop of a service also stops its units that run everywhere. Files and scripts start it by the
 * role of its group alone, so that part of the stop ends with it (RULES.md "Operations").
 *
 * An empty set beside the role marks such a stop. So the role has the value and the id that scripts
 * know, crm's language does not show the mark, and access rules let every operator create it.
 */

import type { XmlElement } from "../../base/xml/node.ts";
import {
  attr,
  element,
  idOf,
  mapElements,
  withAppended,
  withAttr,
  withChildren,
} from "../../base/xml/node.ts";
import { nvpairValue } from "./attributes.ts";
import { sectionOf, withSection } from "./document.ts";
import { SERVICE_MARK } from "./meta.ts";

const ROLE = "target-role";
const MARK_SUFFIX = "-stopped-with-service";

const roleOf = (el: XmlElement): string | undefined => nvpairValue(el, "meta_attributes", ROLE);
const isStop = (role: string | undefined): boolean => role?.toLowerCase() === "stopped";

export const isStopMark = (el: XmlElement): boolean =>
  el.name === "meta_attributes" && el.children.length === 0 && idOf(el).endsWith(MARK_SUFFIX);

const marksOf = (part: XmlElement): readonly XmlElement[] => part.children.filter(isStopMark);

export const withoutStopMark = (part: XmlElement): XmlElement =>
  withChildren(
    part,
    part.children.filter((el) => !isStopMark(el)),
  );

export const isStoppedWithService = (part: XmlElement): boolean =>
  part.children.some(isStopMark) && isStop(roleOf(part));

/** The short stop of a restart has another spelling, and does not count. */
const isStoppedByName = (part: XmlElement): boolean =>
  /^([Ss]topped|STOPPED)$/.test(roleOf(part) ?? "") && !isStoppedWithService(part);

/**
 * Returns the marks to add to a resource that gets a meta-attribute, and those to remove from it.
 * @param isImplied the command has not named this resource, but its service
 */
export function stopMarkChanges(
  part: XmlElement,
  name: string,
  value: string,
  isImplied: boolean,
): { readonly added: readonly XmlElement[]; readonly outdated: readonly XmlElement[] } {
  if (name !== ROLE) return { added: [], outdated: [] };
  if (!isImplied || !isStop(value)) return { added: [], outdated: marksOf(part) };
  const mark = element("meta_attributes", { id: `${idOf(part)}${MARK_SUFFIX}` });
  return { added: isStoppedByName(part) || marksOf(part).length > 0 ? [] : [mark], outdated: [] };
}

/** Returns the resources that have a role of their own, by id. */
function partsWithRole(root: XmlElement): ReadonlyMap<string, XmlElement> {
  const parts = new Map<string, XmlElement>();
  const visit = (el: XmlElement): void => {
    if (roleOf(el) !== undefined) parts.set(idOf(el), el);
    el.children.forEach(visit);
  };
  sectionOf(root, "resources")?.children.forEach(visit);
  return parts;
}

/** Returns `wanted` with the marks of `now`, except on resources whose role the file itself sets. */
export function withStopMarksOf(
  now: XmlElement,
  wanted: XmlElement,
  file?: XmlElement,
): XmlElement {
  if (!sectionOf(now, "resources")?.children.some(containsMark)) return wanted;
  const [present, given] = [partsWithRole(now), file && partsWithRole(file)];
  const marked = (el: XmlElement): XmlElement => {
    const old = present.get(idOf(el));
    if (old === undefined) return el;
    if (given?.has(idOf(el))) return withoutStopMark(el);
    // A set that a text has added can have inherited the mark's id.
    const isTaken = el.children.some((set) => idOf(set).endsWith(MARK_SUFFIX));
    return isTaken || !isStop(roleOf(el)) ? el : withAppended(el, ...marksOf(old));
  };
  return withSection(wanted, "resources", (all) => all && mapElements(all, marked));
}

/** Returns a resource whose role is replaced, or removed if `role` is undefined. */
function withRole(part: XmlElement, role: string | undefined): XmlElement {
  return mapElements(part, (el, set) => {
    const isOwn = set?.name === "meta_attributes" && part.children.includes(set);
    if (!isOwn || attr(el, "name") !== ROLE || !isStop(attr(el, "value"))) return el;
    return role === undefined ? undefined : withAttr(el, "value", role);
  });
}

const containsMark = (el: XmlElement): boolean => isStopMark(el) || el.children.some(containsMark);

const servicesIn = (el: XmlElement): readonly string[] =>
  el.name === "primitive"
    ? [nvpairValue(el, "meta_attributes", SERVICE_MARK) ?? []].flat()
    : el.children.flatMap(servicesIn);

/** Returns `after`, in which the services that were started since `before` start as a whole. */
export function withWholeStarts(before: XmlElement, after: XmlElement): XmlElement {
  const [old, now] = [sectionOf(before, "resources"), sectionOf(after, "resources")];
  if (old === undefined || now === undefined || old === now || !containsMark(now)) return after;
  const stopped = new Set(old.children.filter((top) => isStop(roleOf(top))).map(idOf));
  const roles = new Map(
    now.children
      .filter((top) => stopped.has(idOf(top)) && !isStop(roleOf(top)))
      .map((top) => [idOf(top), roleOf(top)]),
  );
  const earlier = partsWithRole(before);
  const tops = now.children.map((top) => {
    const service = servicesIn(top).find((name) => roles.has(name));
    return mapElements(top, (el) => {
      if (!el.children.some(isStopMark)) return el;
      // Anyone can create a mark, so it counts only if it has come together with its stop.
      const isValid = isStoppedWithService(el) && !isStoppedByName(earlier.get(idOf(el)) ?? el);
      if (!isValid) return withoutStopMark(el);
      return service === undefined ? el : withRole(withoutStopMark(el), roles.get(service));
    });
  });
  return withSection(after, "resources", () => withChildren(now, tops));
}
