/** The step before resources are deleted: they stop, in their order, and as little else as possible. */

import {
  attr,
  element,
  idOf,
  withAttr,
  withChildren,
  type XmlElement,
} from "../../base/xml/node.ts";
import { RESOURCE_ELEMENTS } from "../../crm/language/group.ts";
import { collectIds, freeId } from "../../crm/language/ids.ts";
import { findObject, lineOf, servicesIn, withObject } from "../../crm/objects.ts";
import { deleteObjects, resourcesOf } from "../../crm/references.ts";
import { withUniqueIds } from "../../crm/same.ts";
import { elementsIn } from "../../pacemaker/cib/comments.ts";
import { appendToSection, sectionOf } from "../../pacemaker/cib/document.ts";
import { withOwnStop } from "./own-stop.ts";

/** Takes members that leave out of the way of those that follow them. */
function withMembersAside(root: XmlElement, id: string, goesOn: ReadonlySet<string>): XmlElement {
  const [group, clone] = lineOf(root, id) as [XmlElement, XmlElement?];
  const members = group.children.filter(({ name }) => RESOURCE_ELEMENTS.has(name));
  const settings = group.children.filter((one) => !members.includes(one));
  const first = members.filter((one) => goesOn.has(idOf(one)));
  const rest = members.filter((one) => !first.includes(one));
  if (first.length === 0) return root;
  if (clone) return withObject(root, group, withChildren(group, [...settings, ...first, ...rest]));
  const aside = withAttr(group, "id", freeId(`${id}-leaving`, collectIds(root)));
  const smaller = withObject(root, group, withChildren(group, [...settings, ...first]));
  // If the command is lost and somebody starts them again, they must not run without their disk.
  const tieId = (what: string): string => freeId(`${idOf(aside)}-${what}`, collectIds(root));
  const tied = appendToSection(
    smaller,
    "constraints",
    element("rsc_colocation", {
      id: tieId("together"),
      score: "INFINITY",
      rsc: idOf(aside),
      "with-rsc": id,
    }),
    element(
      "rsc_order",
      new Map([
        ["id", tieId("order")],
        ["first", id],
        ["then", idOf(aside)],
      ]),
    ),
  );
  return appendToSection(tied, "resources", withChildren(aside, [...settings, ...rest]));
}

/**
 * Returns the configuration in which the services that leave are stopped.
 * @param disturbed the services that the whole change stops, moves or restarts; the others go on
 */
export function withLeavingStopped(
  now: XmlElement,
  leaving: readonly string[],
  disturbed: ReadonlySet<string>,
): XmlElement {
  const staying = servicesIn(now)
    .map(idOf)
    .filter((id) => !leaving.includes(id));
  const withContainers = (ids: readonly string[]): ReadonlySet<string> =>
    new Set(ids.flatMap((id) => lineOf(now, id).map(idOf)));
  const [stays, stops] = [withContainers(staying), withContainers([...disturbed])];
  const goesOn = new Set([...stays].filter((id) => !stops.has(id)));
  const active = withContainers(leaving.filter((id) => disturbed.has(id)));
  let root = now;
  for (const constraint of sectionOf(now, "constraints")?.children ?? []) {
    const named = resourcesOf(constraint);
    const [going, other] = named.filter((id) => !goesOn.has(id));
    const isLoose = going && !other && named.length > 1 && active.has(going) && !stays.has(going);
    const holdsItOnly =
      going === attr(constraint, constraint.name === "rsc_order" ? "then" : "rsc");
    if (!isLoose || holdsItOnly) continue;
    const shorter = findObject(deleteObjects(now, [going]).root, idOf(constraint))?.element;
    root = withObject(root, constraint, elementsIn(constraint)[0] && shorter);
  }
  for (const id of active) {
    const group = findObject(now, id)!.element;
    // A member that stops anyway may need one that leaves, so then the order remains.
    const isCalm = group.children.every((one) => !stays.has(idOf(one)) || goesOn.has(idOf(one)));
    if (group.name === "group" && isCalm) root = withMembersAside(root, id, goesOn);
  }
  return withUniqueIds(withOwnStop(root, leaving));
}
