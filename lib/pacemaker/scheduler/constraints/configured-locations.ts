/** Location constraints as they apply to a status: rules evaluated, patterns and sets expanded. */
import type { Score } from "../../../base/score.ts";
import { attr } from "../../../base/xml/node.ts";
import { Role } from "../../status/roles.ts";
import type { ClusterStatus } from "../../status/state.ts";
import { openPlan } from "../open-plan.ts";
import { variants } from "../variant/variants.ts";
import { unpackLocation } from "./location.ts";

/** The scores that one constraint, or one of its rules, gives one resource. */
export interface ConfiguredLocation {
  /** Id of the constraint or of the rule. */
  readonly id: string;
  /** Id as configured. */
  readonly resource: string;
  readonly promotedOnly: boolean;
  readonly nodes: readonly { readonly node: string; readonly score: Score }[];
}

/** Returns all location constraints in document order. */
export function configuredLocations(status: ClusterStatus): readonly ConfiguredLocation[] {
  const plan = openPlan(status, {}, variants);
  for (const constraint of status.cib.constraints) {
    if (constraint.kind === "location") unpackLocation(plan, constraint);
  }
  return plan.locations.map(({ id, rule, rsc, role, nodes }) => ({
    id: (rule === undefined ? undefined : attr(rule, "id")) ?? id,
    resource: rsc.config.id,
    promotedOnly: role === Role.promoted,
    nodes: nodes.map(({ node, score }) => ({ node: node.name, score })),
  }));
}
