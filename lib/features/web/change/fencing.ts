/** What the fencing of healthy nodes means beyond the scheduler's plan, which knows neither votes nor this page. */
import { listText } from "../../../base/list-text.ts";
import type { RingFacts } from "../ring.ts";
import type { Price } from "./schemas.ts";

export interface FencingWarnings {
  /** Replaces the price of the plan, which is not carried out without quorum. */
  readonly price?: Price;
  readonly notes: readonly string[];
}

/** @param ring undefined if corosync has told nothing */
export function fencingWarnings(
  fenced: readonly string[],
  ring: Pick<RingFacts, "nodes" | "quorum"> | undefined,
): FencingWarnings {
  if (fenced.length === 0) return { notes: [] };
  if (ring?.quorum === undefined) {
    return { notes: ["The votes are not known, so this plan assumes that the quorum remains."] };
  }
  const members = ring.nodes.filter(({ name, isMember }) => isMember && fenced.includes(name));
  const notes = members
    .filter(({ isLocal }) => isLocal)
    .map(
      ({ name }) => `This page comes from ${name}. Open it on another node to see what follows.`,
    );
  const { votes, needed, isQuorate } = ring.quorum;
  const apart = ring.nodes.flatMap(({ name, isMember }) =>
    !isMember && fenced.includes(name) ? name : [],
  );
  if (!isQuorate && apart.length > 0) {
    const price = {
      headline: `This part has no quorum, so ${listText(apart)} may be healthy.`,
      detail:
        "The services may run there, and the nodes there may need this vote for their quorum. Look there first.",
      isInterrupting: true,
    };
    return { price, notes };
  }
  const left = members.reduce((sum, node) => sum - node.votes, votes);
  if (left >= needed || !isQuorate) return { notes };
  const price = {
    headline: `Without ${listText(fenced)}, the cluster loses its quorum.`,
    detail: `Of ${needed} needed votes, ${left} would be left. Unless no-quorum-policy says otherwise, all resources stop until a node returns.`,
    isInterrupting: true,
  };
  return { price, notes };
}
