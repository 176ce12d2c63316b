/**
 * Findings that an administrator has accepted. The list is a cluster property, so every node knows it. It has a set of its own, because
 * the original shell complains about names that it does not know among the usual options.
 */
import { element, idOf, withChild, type XmlElement } from "../../base/xml/node.ts";
import { withSection } from "../../pacemaker/cib/document.ts";
import { rawClusterOption, withNvpair } from "../../pacemaker/cib/properties.ts";
import { configuredIds } from "../../pacemaker/cib/upgrade-3.ts";
import type { CheckFinding } from "./finding.ts";

const SET = "quorate-check";
const NAME = "acknowledged-findings";

/** Returns the acknowledgements, each as ID or ID/SUBJECT. */
export function acknowledgements(root: XmlElement): readonly string[] {
  return (rawClusterOption(root, NAME) ?? "").split(/\s+/).filter((name) => name !== "");
}

/** Returns a CIB with this list of acknowledgements. */
export function withAcknowledgements(root: XmlElement, names: readonly string[]): XmlElement {
  const value = names.length === 0 ? undefined : [...new Set(names)].sort().join(" ");
  return withSection(root, "crm_config", (config = element("crm_config")) =>
    withChild(
      config,
      (child) => idOf(child) === SET,
      (set = element("cluster_property_set", { id: SET })) => {
        const changed = withNvpair(set, `${SET}-${NAME}`, NAME, value);
        return changed.children.length === 0 ? undefined : changed;
      },
    ),
  );
}

/** Returns the names that together acknowledge just this finding. A list needs one for each subject, so that a new subject is reported. */
export function namesOf({ id, subjects, isList }: CheckFinding): readonly string[] {
  if (subjects.length === 0) return [id];
  return (isList === true ? subjects : subjects.slice(0, 1)).map((subject) => `${id}/${subject}`);
}

/** Returns the name that reports show for a finding. It is enough to acknowledge it. */
export function shownName(finding: CheckFinding): string {
  const [name, ...others] = namesOf(finding);
  return name === undefined || others.length > 0 ? finding.id : name;
}

/** By an id that a stored acknowledgement can have, the finding's id today. */
const RENAMED_IDS: ReadonlyMap<string, CheckFinding["id"]> = new Map([
  ["fence-device-confined", "fence-device-only-on-target"],
]);

/** Returns ID or ID/SUBJECT as the finding has it today. Up to 0.5.0, each rule of a location was a subject of its own. */
export const currentName = (root: XmlElement, name: string): string =>
  configuredIds(root, name).replace(/^[^/]+/, (id) => RENAMED_IDS.get(id) ?? id);

/** Separates the findings that need attention from those that the configuration acknowledges. */
export function byAcknowledgement<Finding extends CheckFinding>(
  root: XmlElement | undefined,
  findings: readonly Finding[],
): { readonly open: readonly Finding[]; readonly acknowledged: readonly Finding[] } {
  const known = new Set(
    root === undefined ? [] : acknowledgements(root).map((name) => currentName(root, name)),
  );
  const isAcknowledged = (finding: Finding): boolean =>
    known.has(finding.id) || namesOf(finding).every((name) => known.has(name));
  return {
    open: findings.filter((finding) => !isAcknowledged(finding)),
    acknowledged: findings.filter(isAcknowledged),
  };
}
