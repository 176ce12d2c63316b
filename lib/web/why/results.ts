/** What the scores of a resource mean for each node, in a few words. */

import { INFINITY } from "../../base/score.ts";
import type { Explanation, NodeExplanation } from "../../pacemaker/explain/explanation.ts";
import type { WhyNode } from "./schema.ts";

const whileTexts = {
  unclean: "lost, not fenced yet",
  offline: "while it is off",
  "not connected": "while it is not connected",
  pending: "once it has joined",
  "shutting down": "while it shuts down",
  standby: "while it is in standby",
  maintenance: "while it is in maintenance",
} as const;

/** Returns the nodes that would be chosen next: usable ones with the highest score. */
export function nextNodes({ nodes }: Explanation): readonly NodeExplanation[] {
  const able = nodes.filter(({ decision }) => /^(lower|equal)$/.test(decision.kind));
  const best = Math.max(...able.map(({ score = 0 }) => score));
  return able.filter(({ score = 0 }) => score === best);
}

function resultOf(e: Explanation, node: NodeExplanation): string {
  const { decision } = node;
  switch (decision.kind) {
    case "chosen":
      if (e.current.includes(node.node)) return e.condition === "running" ? "runs here" : "is here";
      return e.obstacles.length === 0 ? "will start here" : "is meant to run here";
    case "node":
      return whileTexts[decision.state];
    case "not-allowed":
      return "no constraint allows it";
    case "forbidden":
      return "not possible";
    case "negative":
      return "not possible below 0";
    case "lower": {
      const distance = decision.by >= INFINITY / 2 ? "far behind" : `${decision.by} behind`;
      return `${nextNodes(e).includes(node) ? "next" : "possible"}, ${distance}`;
    }
    case "equal":
      return "just as good";
    case "held":
      return "once it may run";
  }
}

/** Returns the columns, in the order of the nodes. */
export function columnsOf(e: Explanation): readonly WhyNode[] {
  return e.nodes.map((node) => ({
    name: node.node,
    state: node.decision.kind === "node" ? node.decision.state : "usable",
    isChosen: node.decision.kind === "chosen",
    isCurrent: e.current.includes(node.node),
    isHeld: node.decision.kind === "held",
    ...(node.score === undefined ? {} : { score: node.score }),
    result: resultOf(e, node),
  }));
}
