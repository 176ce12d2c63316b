/** What a plan does, as data. Plans from before protocol level 9 only have the words of crm_simulate. */
import * as v from "valibot";
import type { Checked } from "../../base/json.ts";

const [text, maybeText] = [v.string(), v.exactOptional(v.string())];

export const planFacts = v.object({
  /** `failed` is the resource whose failure on that node has caused the fencing. */
  fencings: v.array(v.object({ node: text, failed: maybeText })),
  /** `from` and `to` are the same node unless the resource moves. */
  changes: v.array(
    v.object({ verb: text, resource: text, from: text, to: text, wasPromoted: v.boolean() }),
  ),
  /** What was found on several nodes, which the steps do not show. Up to 0.6.0, a plan lacks it. */
  copies: v.exactOptional(v.array(v.object({ resource: text, nodes: v.array(text) }))),
});

export type PlanFacts = Checked<typeof planFacts>;

/** "Fence (reboot) server6 'db failed there'" */
const FENCING = /^Fence \(\w*\) (\S+)(?: '(\S+) failed there)?/;
/** "Move       web     ( server6 -> server7 )  due to …" */
const CHANGE = /^\W*([\w-]+)\s+(\S+)\s+\( \s*(.*?) \)/;
const ROLE = /^(Stopped|Started|Unpromoted|Promoted|Slave|Master)$/;

function factsInWords(steps: readonly string[]): PlanFacts {
  const fencings = steps.flatMap((step) => {
    const [, node, failed] = FENCING.exec(step) ?? [];
    return node === undefined ? [] : [{ node, ...(failed !== undefined && { failed }) }];
  });
  const changes = steps.flatMap((step) => {
    const [, verb = "", resource = "", details] = CHANGE.exec(step) ?? [];
    if (details === undefined) return [];
    const [before = "", after = before] = details.split(" -> ");
    const nodeIn = (part: string): string => part.split(" ").find((word) => !ROLE.test(word)) ?? "";
    const to = nodeIn(after);
    const wasPromoted = /\b(Promoted|Master)\b/.test(before);
    return [{ verb, resource, from: nodeIn(before) || to, to, wasPromoted }];
  });
  return { fencings, changes };
}

export function factsOf(plan: {
  readonly steps: readonly string[];
  readonly facts?: PlanFacts;
}): PlanFacts {
  return plan.facts ?? factsInWords(plan.steps);
}
