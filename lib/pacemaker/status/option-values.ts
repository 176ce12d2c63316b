/** The cluster options of a CIB of any schema, as the scheduler reads them: with scores, rules and references. */

import type { Instant } from "../../base/time/instant.ts";
import { asLocal } from "../../base/time/instant.ts";
import type { XmlElement } from "../../base/xml/node.ts";
import { withChildren } from "../../base/xml/node.ts";
import { cibDoc, sectionOf, withEmptyStatus, withSection } from "../cib/document.ts";
import { namesOfOption } from "../cib/option-names.ts";
import { clusterOption } from "../cib/options.ts";
import { upgradedIfPossible } from "../cib/upgrade.ts";
import type { ClusterOptions } from "./options.ts";
import { readOptions } from "./options.ts";

/** Returns the options, and the epoch second from which a rule may change them. */
export function optionsIn(root: XmlElement, now: Instant): ReturnType<typeof readOptions> {
  // An upgrade renames options. The rest of a large configuration would take long.
  const only = (all: XmlElement): XmlElement =>
    withChildren(all, [sectionOf(root, "crm_config") ?? []].flat());
  const small = withSection(withEmptyStatus(root), "configuration", (all) => all && only(all));
  const sets = sectionOf(upgradedIfPossible(cibDoc(small)).root, "crm_config")?.children ?? [];
  return readOptions(sets, root, asLocal(now));
}

/** Returns the value or default of a property by any name, such as one that a user has typed. */
export function optionOrDefault({ texts }: ClusterOptions, name: string): string | undefined {
  const [written] = namesOfOption(name).flatMap((one) => texts.get(one) ?? []);
  return written ?? clusterOption(name)?.default;
}

/** Returns whether the cluster relies on the watchdogs of nodes that no device can fence. */
export function hasSelfFencing({ watchdogTimeout }: ClusterOptions): boolean {
  return watchdogTimeout !== undefined;
}
