/** Reads sets of parameters and attributes for people, from a CIB whose secrets are masked. */

import { maskParameter } from "../../../base/secrets.ts";
import { attr, child, childrenOf, type XmlElement } from "../../../base/xml/node.ts";
import type { Cib } from "../../../pacemaker/cib/model.ts";
import type { ShownSetting } from "./schemas.ts";

/** Returns the element that this one refers to, or itself. */
function resolved(cib: Cib, el: XmlElement): XmlElement {
  const id = attr(el, "id-ref");
  return (id === undefined ? undefined : cib.find(el.name, id)) ?? el;
}

/** Returns the pairs of all sets, in their order. */
export function settingsIn(cib: Cib, sets: readonly XmlElement[]): readonly ShownSetting[] {
  return sets.flatMap((given) => {
    const set = resolved(cib, given);
    const limit = child(set, "rule") === undefined ? {} : { limit: "rule" as const };
    return childrenOf(set, "nvpair").map((pair) => {
      const source = resolved(cib, pair);
      const name = attr(pair, "name") ?? attr(source, "name") ?? "";
      // A reference can give a value a name that makes it a secret.
      return { name, value: maskParameter(name, attr(source, "value") ?? ""), ...limit };
    });
  });
}

/** Returns the description of an object, if it has one. */
export function descriptionOf(el: XmlElement | undefined): { readonly description?: string } {
  const description = el && attr(el, "description");
  return description === undefined ? {} : { description };
}
