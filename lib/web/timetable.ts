/**
 * A timetable as the page draws it: a row for each change, with a bar for each of its steps. The screens "Change" and "What if" share
 * it. lib/web/timetable-rows.ts makes it from what the scheduler plans.
 */

export interface TimetableBar {
  /** "wait": the cluster notices something, or makes sure that a node is off. */
  readonly kind: "wait" | "stop" | "start";
  readonly label: string;
  /** Milliseconds since the beginning. */
  readonly beginMs: number;
  readonly endMs: number;
}

export interface TimetableRow {
  readonly id: string;
  /** The resource, or the node that is fenced. */
  readonly name: string;
  /** "server8 → server7" */
  readonly where: string;
  readonly mark: "started" | "stopped" | "moved" | "restarted" | "off";
  /** "moves" */
  readonly verb: string;
  readonly bars: readonly TimetableBar[];
  /** How long the service is down: "3.1 s", "new", "stays off". */
  readonly away: string;
}

export interface TimetableView {
  readonly rows: readonly TimetableRow[];
  /** False if some steps have never run before, so that they can take longer. */
  readonly isComplete: boolean;
}

/** Steps between two marks on the axis, in milliseconds. */
const AXIS_STEPS = [
  ...[10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10_000, 15_000, 30_000],
  ...[60_000, 120_000, 300_000, 600_000, 1_800_000, 3_600_000],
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

/** Returns a time on the axis: "0.5 s", "3 s", "2 min". */
export function axisText(ms: number): string {
  return ms >= 60_000 ? `${ms / 60_000} min` : `${ms / 1000} s`;
}
