/** Words for the line of facts. */
import { listText } from "../../base/list-text.ts";
import { isAway } from "./node-text.ts";
import type { ClusterRow, NodeRow } from "./now/snapshot-schema.ts";

/** Returns how many votes can be lost before the quorum is: "none to spare". */
export function spareText({
  votes,
  votesPresent = votes.filter(Boolean).length,
  votesNeeded,
  isQuorate,
}: Pick<ClusterRow, "votes" | "votesPresent" | "votesNeeded" | "isQuorate">): string {
  if (votesNeeded === undefined) return "";
  const spare = votesPresent - votesNeeded;
  if (!isQuorate) return `${votesNeeded} needed`;
  return spare <= 0 ? "none to spare" : `${spare} to spare`;
}

const milliseconds = (ms: number) => ms.toFixed(ms < 10 ? 1 : 0);

/** Returns the time that answers take: "0.2 and 0.3 ms", "0.1 to 0.4 ms". */
export function latencyText(latencies: readonly number[]): string {
  const [least, most] = [Math.min(...latencies), Math.max(...latencies)].map(milliseconds);
  if (latencies.length === 0) return "";
  if (least === most) return `${least} ms`;
  return `${least} ${latencies.length === 2 ? "and" : "to"} ${most} ms`;
}

/** Links to nodes that are away do not count, so the title says which nodes are meant. */
export function linksTitle(
  nodes: readonly Pick<NodeRow, "id" | "condition" | "isVoter">[],
): string {
  const voters = nodes.filter(({ isVoter }) => isVoter);
  const present = voters.flatMap(({ id, condition }) => (isAway(condition) ? [] : id));
  if (present.length === voters.length) return "Links";
  return `Links between ${present.length > 2 ? `the ${present.length} remaining nodes` : listText(present)}`;
}
