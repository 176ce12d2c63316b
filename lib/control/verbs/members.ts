/** A member's own setting wins over that of its group or clone, so a command for the whole has to look at it. */

import { parseBoolean } from "../../base/truth.ts";
import type { XmlElement } from "../../base/xml/node.ts";
import { idOf } from "../../base/xml/node.ts";
import { deleteNvpair } from "../../crm/edit.ts";
import { RESOURCE_ELEMENTS } from "../../crm/language/group.ts";
import { findObject, withObject } from "../../crm/objects.ts";
import { nvpairValue } from "../../pacemaker/cib/attributes.ts";
import { OWN_STOP, parseRole } from "../../pacemaker/status/roles.ts";
import { isProtecting } from "../change/temporary.ts";

export interface Dissenter {
  readonly id: string;
  readonly value: string;
}

/** Returns the members of a resource that would not follow this meta-attribute. */
export function dissentersOf(
  resource: XmlElement,
  name: string,
  wanted: string,
): readonly Dissenter[] {
  const meaning = name === "target-role" ? parseRole : parseBoolean;
  return resource.children
    .filter((member) => RESOURCE_ELEMENTS.has(member.name))
    .flatMap((member) => {
      const value = nvpairValue(member, "meta_attributes", name);
      // The stop of a restart ends, and the member's own role would then come back.
      const own =
        value === undefined || (value !== OWN_STOP && meaning(value) === meaning(wanted))
          ? []
          : [{ id: idOf(member), value }];
      return [...own, ...dissentersOf(member, name, wanted)];
    });
}

/** Returns the configuration in which these members follow their container. */
export function withoutOwnMeta(
  start: XmlElement,
  members: readonly string[],
  name: string,
): XmlElement {
  return members.reduce((root, id) => {
    const el = findObject(root, id)?.element;
    const rest = el && deleteNvpair(el, "meta_attributes", name)?.owner;
    return el && rest ? withObject(root, el, rest) : root;
  }, start);
}

export const deniedPartText = (id: string): string =>
  `${id} stays as it is, because your access rules do not cover the whole service`;

/** Returns a warning for each of these parts that has not followed the setting of its service. */
export function deniedPartWarnings(
  parts: readonly XmlElement[],
  name: string,
  value: string,
): readonly string[] {
  const isHeld = (part: XmlElement): boolean =>
    isProtecting(name, nvpairValue(part, "meta_attributes", name) ?? "");
  return parts
    .filter((part) => isHeld(part) !== isProtecting(name, value))
    .map((part) => deniedPartText(idOf(part)));
}
