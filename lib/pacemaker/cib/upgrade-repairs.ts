/** Makes the result of all steps of an upgrade valid. */
import { idIndex } from "../../base/xml/index.ts";
import { attr, element, mapElements, withAttr, type XmlElement } from "../../base/xml/node.ts";
import { permissionPath } from "./acl.ts";
import { withSection } from "./document.ts";

/** What steps copy. */
const COPIED =
  /^(cluster_property_set|(instance|meta)_attributes|utilization|nvpair|resource_set|rule|\w*expression|date_spec|duration)$/;

/** Gives copies ids of their own, and permissions that select in several ways an XPath instead. */
export function repaired(root: XmlElement): XmlElement {
  const seen = new Set<string>();
  const repair = (node: XmlElement): XmlElement => {
    if (node.name === "acl_permission") return withOneSelector(node);
    const id = attr(node, "id");
    if (id === undefined || !COPIED.test(node.name)) return node;
    let free = id;
    for (let n = 2; seen.has(free) || (free !== id && idIndex(root).has(free)); n++)
      free = `${id}-${n}`;
    seen.add(free);
    return withAttr(node, "id", free);
  };
  return withSection(root, "configuration", (all) => all && mapElements(all, repair));
}

function withOneSelector(permission: XmlElement): XmlElement {
  const given = ["xpath", "reference", "object-type", "attribute"].filter((name) =>
    permission.attrs.has(name),
  );
  if (given.length < 2 || given[0] === "object-type") return permission;
  const [id, kind] = [attr(permission, "id"), attr(permission, "kind")];
  return element(permission.name, { id, kind, xpath: permissionPath(permission) });
}
