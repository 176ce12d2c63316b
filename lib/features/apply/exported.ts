/** A configuration without its temporary state and its secrets. Applied to the same cluster, it changes nothing. */

import { memoized } from "../../base/memoized.ts";
import type { XmlElement } from "../../base/xml/node.ts";
import { attr, idOf, mapElements, withChildren } from "../../base/xml/node.ts";
import {
  isPlainSet,
  isSwitch,
  measuresItself,
  writerOfConstraint,
  writerOfOption,
} from "../../control/change/temporary.ts";
import { RESOURCE_ELEMENTS } from "../../crm/language/group.ts";
import { referencedIds } from "../../crm/language/show.ts";
import { configurationOf } from "../../crm/objects.ts";
import { hideInFile } from "../../crm/secrets.ts";
import { withSection } from "../../pacemaker/cib/document.ts";
import { isStopMark } from "../../pacemaker/cib/service-stops.ts";

export const exportedConfiguration = memoized((live: XmlElement): XmlElement => {
  const shared = referencedIds(configurationOf(live));
  const without = (
    owner: XmlElement,
    setName: string,
    isTemporary: (name: string) => boolean,
  ): XmlElement => {
    const sets = owner.children.flatMap((set) => {
      if (set.name !== setName || !isPlainSet(set) || shared.has(idOf(set))) return set;
      const pairs = set.children.filter(
        (pair) =>
          shared.has(idOf(pair)) || !pair.attrs.has("name") || !isTemporary(attr(pair, "name")!),
      );
      return pairs.length === 0 && set.children.length > 0 ? [] : withChildren(set, pairs);
    });
    return withChildren(owner, sets);
  };
  const lasting = (el: XmlElement): XmlElement | readonly XmlElement[] => {
    if (isStopMark(el)) return [];
    if (el.name === "node" || (el.name === "rsc_location" && writerOfConstraint(idOf(el))))
      return [];
    if (el.name === "crm_config")
      return without(el, "cluster_property_set", (name) => writerOfOption(name) !== undefined);
    if (el.name !== "rsc_defaults" && !RESOURCE_ELEMENTS.has(el.name)) return el;
    return without(without(el, "meta_attributes", isSwitch), "utilization", () =>
      measuresItself(el),
    );
  };
  return withSection(hideInFile(live), "configuration", (all) => all && mapElements(all, lasting));
});
