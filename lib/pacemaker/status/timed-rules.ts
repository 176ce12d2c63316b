/** When the rules about time in a cluster's configuration change for a node. */
import { ctimeText } from "../../base/time/iso8601.ts";
import type { XmlElement } from "../../base/xml/node.ts";
import { hasDateSpec, nextRuleChange } from "../rules/next-change.ts";
import type { ClusterStatus, NodeState } from "./state.ts";

/** Returns the epoch seconds at which a rule first turns true or false for a node, after `now`. */
export function ruleChangeOn(
  { cib, time }: ClusterStatus,
  rule: XmlElement,
  { attributes }: NodeState,
  now: number = time.now,
): number | undefined {
  const nodeAttribute = (name: string): string | undefined => attributes.get(name);
  return nextRuleChange(rule, { ...time, now, document: cib.doc.root, nodeAttribute });
}

/**
 * Returns when the cluster acts on the change of a rule. The text has the offset with which the
 * rule was read, so that its hour is the configured one in every season.
 */
export function ruleTimeText({ cib, time }: ClusterStatus, rule: XmlElement, at: number): string {
  const text = ctimeText({ epoch: at, offset: time.offset ?? 0 });
  const isLate = hasDateSpec(rule, cib.doc.root);
  return isLate ? `${text} or up to cluster-recheck-interval later` : text;
}
