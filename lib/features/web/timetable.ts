/** The time axis of a timetable. */
import type { TimetableView } from "./change/schemas.ts";

/** Steps between two marks on the axis, in milliseconds. */
const AXIS_STEPS = [
  10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10_000, 15_000, 30_000, 60_000, 120_000, 300_000,
  600_000, 1_800_000, 3_600_000,
];
const MOST_MARKS = 5;

export interface TimetableAxis {
  readonly lengthMs: number;
  /** Where the marks are, beginning with 0. */
  readonly marksMs: readonly number[];
}

/** Returns an axis that is long enough for all bars, with at most six round marks. */
export function axisFor({ rows }: TimetableView): TimetableAxis {
  const end = Math.max(1, ...rows.flatMap(({ bars }) => bars.map(({ endMs }) => endMs)));
  const step = AXIS_STEPS.find((ms) => ms * MOST_MARKS >= end) ?? Math.ceil(end / MOST_MARKS);
  const count = Math.ceil(end / step);
  return { lengthMs: count * step, marksMs: Array.from({ length: count }, (_, i) => i * step) };
}
