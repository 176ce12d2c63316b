/** Where the events of the last hour are on their line, and where there is room for their texts. */
import type { Moment } from "./snapshot-schema.ts";

export interface PlacedMoment {
  readonly moment: Moment;
  /** Position of the mark, in percent of the line's width. */
  readonly at: number;
  /** Position of the text, in whole percents; undefined if there is no room for it. */
  readonly label: number | undefined;
}

const HOUR_MS = 3_600_000;
/** Where "now" is: the last text needs room too. */
export const NOW_AT = 84;
/** The room that a text needs. */
export const LABEL_WIDTH = 16;
const MOST_LABELS = 5;

/** Places the events. Only the newest have texts; each text is below its mark, or as near as the others allow. */
export function layOutMoments(moments: readonly Moment[], now: number): readonly PlacedMoment[] {
  const marks = moments.map(
    ({ at }) => NOW_AT * Math.min(1, Math.max(0, 1 - (now - at) / HOUR_MS)),
  );
  const first = Math.max(0, moments.length - MOST_LABELS);
  const labels = marks.slice(first).map(Math.round);
  for (let i = 1; i < labels.length; i++) {
    labels[i] = Math.max(labels[i]!, labels[i - 1]! + LABEL_WIDTH);
  }
  // What does not fit at the right end moves to the left, and pushes those before it.
  let limit = 100;
  for (let i = labels.length - 1; i >= 0; i--) {
    labels[i] = Math.min(labels[i]!, limit - LABEL_WIDTH);
    limit = labels[i]!;
  }
  return moments.map((moment, i) => ({ moment, at: marks[i]!, label: labels[i - first] }));
}
