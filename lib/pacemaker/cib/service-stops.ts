/**
 * The stop of a service also stops its units that run everywhere. Files and scripts start it by the
 * role of its group alone, so that part of the stop ends with it (RULES.md "Operations").
 */

import type { XmlElement } from "../../base/xml/node.ts";
import { attr, idOf, mapElements, withAttr, withChildren } from "../../base/xml/node.ts";
import { nvpairValue } from "./attributes.ts";
import { sectionOf, withSection } from "./document.ts";
import { SERVICE_MARK } from "./meta.ts";

/** The target-role of what has stopped with its service. Nobody else spells it so. */
export const SERVICE_STOP = "STopped";
/** From this protocol level on, all managers end such a stop. */
export const SERVICE_STOP_LEVEL = 8;

const ROLE = "target-role";

const roleOf = (el: XmlElement): string | undefined => nvpairValue(el, "meta_attributes", ROLE);
const isStop = (role: string | undefined): boolean => role?.toLowerCase() === "stopped";

/** Returns the value of a setting as queries print it. */
export const usualSpelling = (name: string, value: string): string =>
  name === ROLE && value === SERVICE_STOP ? "Stopped" : value;

const isServiceStop = (el: XmlElement): boolean =>
  attr(el, "value") === SERVICE_STOP && attr(el, "name") === ROLE;

/** Returns a configuration, or a part of one, as queries print it. Scripts look for `Stopped`. */
export const withUsualSpelling = (root: XmlElement): XmlElement =>
  mapElements(root, (el) => (isServiceStop(el) ? withAttr(el, "value", "Stopped") : el));

/** Returns the value for another part when a service gets a meta-attribute. Its own stop stays. */
export function valueForPart(part: XmlElement, name: string, value: string): string {
  if (name !== ROLE || !isStop(value)) return value;
  return /^([Ss]topped|STOPPED)$/.test(roleOf(part) ?? "") ? value : SERVICE_STOP;
}

const servicesIn = (el: XmlElement): readonly string[] =>
  el.name === "primitive"
    ? [nvpairValue(el, "meta_attributes", SERVICE_MARK) ?? []].flat()
    : el.children.flatMap(servicesIn);

/** Returns `after`, in which the services that were started since `before` start as a whole. */
export function withWholeStarts(before: XmlElement, after: XmlElement): XmlElement {
  const [old, now] = [sectionOf(before, "resources"), sectionOf(after, "resources")];
  if (old === undefined || now === undefined || old === now) return after;
  const stopped = new Set(old.children.filter((top) => isStop(roleOf(top))).map(idOf));
  const roles = new Map(
    now.children
      .filter((top) => stopped.has(idOf(top)) && !isStop(roleOf(top)))
      .map((top) => [idOf(top), roleOf(top)]),
  );
  if (roles.size === 0) return after;
  const tops = now.children.map((top) => {
    const service = servicesIn(top).find((name) => roles.has(name));
    if (service === undefined) return top;
    const role = roles.get(service);
    return mapElements(top, (el) => {
      if (!isServiceStop(el)) return el;
      return role === undefined ? undefined : withAttr(el, "value", role);
    });
  });
  return withSection(after, "resources", () => withChildren(now, tops));
}
