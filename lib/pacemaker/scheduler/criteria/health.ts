/** Node health as location constraints (assign/RULES.md "Node health"). */
import { addScores, parseScore, type Score } from "../../../base/score.ts";
import { isTrue } from "../../../base/truth.ts";
import { Discovery } from "../../status/node-table.ts";
import { Role } from "../../status/roles.ts";
import type { Node } from "../model.ts";
import type { Plan } from "../plan.ts";

/** Returns the score of one health attribute: a colour or a number. */
export function healthValue(plan: Pick<Plan, "options">, text: string): Score {
  switch (text.toLowerCase()) {
    case "red":
      return plan.options.healthRed;
    case "yellow":
      return plan.options.healthYellow;
    case "green":
      return plan.options.healthGreen;
    default:
      return parseScore(text) ?? 0;
  }
}

/** Returns the sum of a node's health attributes and the strategy's base. */
export function nodeHealth(plan: Plan, node: Node): Score {
  let total = plan.options.healthBase;
  for (const [name, value] of node.attributes) {
    if (name.startsWith("#health")) total = addScores(total, healthValue(plan, value));
  }
  return total;
}

export function addHealthLocations(plan: Plan): void {
  const strategy = plan.options.healthStrategy;
  if (strategy === "none") return;
  for (const node of plan.nodes) {
    const score = nodeHealth(plan, node);
    if (score === 0) continue;
    for (const rsc of plan.resources) {
      if (score < 0 && isTrue(rsc.meta.get("allow-unhealthy-nodes"))) continue;
      const location = {
        id: strategy,
        rsc,
        role: Role.unknown,
        discovery: Discovery.always,
        nodes: [{ node, score }],
      };
      plan.locations.push(location);
      rsc.locations.push(location);
    }
  }
}
