/** Where a service went from one node to another: the upright parts of its line. */
import type { LaneLine } from "./schemas.ts";

export interface LaneStep {
  readonly at: number;
  /** Positions of the two nodes in the lane. */
  readonly from: number;
  readonly to: number;
  readonly isPromoted: boolean;
}

/** Returns the moves of what runs on one node at a time: a whole service, or the promoted one of several. */
export function laneSteps(lines: readonly LaneLine[]): readonly LaneStep[] {
  const isPromoted = lines.some(({ stretches }) => stretches.some((s) => s.state === "promoted"));
  const wanted = isPromoted ? ["promoted"] : ["started", "failed", "partial"];
  const stays = lines
    .flatMap(({ stretches }, line) =>
      stretches
        .filter(({ state }) => wanted.includes(state))
        .map(({ from, to }) => ({ line, from, to })),
    )
    .sort((a, b) => a.from - b.from);
  let last = stays[0];
  return stays.flatMap((stay): readonly LaneStep[] => {
    const before = last;
    if (before === undefined || stay.to > before.to) last = stay;
    // What runs on both at the same time has not moved.
    const isMove = before !== undefined && before.line !== stay.line && before.to <= stay.from;
    return isMove ? [{ at: stay.from, from: before.line, to: stay.line, isPromoted }] : [];
  });
}
