/**
 * How long something takes, in Quorate's own texts. The forms of the traditional tools are in
 * time/interval.ts and time/duration.ts.
 */

const SECOND = 1000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;

/**
 * - "measured": "0.8 s", "12 s" or "2.5 min".
 * - "seconds": the same without minutes, for events and timetables, which scripts also get.
 * - "age": only units that are complete, for a time that keeps growing: "42 s", "1 h 48 min", "3 d".
 */
type DurationForm = "measured" | "seconds" | "age";

export function durationText(ms: number, form: DurationForm = "measured"): string {
  if (form === "age") return completeUnits(Math.max(0, ms));
  if (form === "measured" && ms >= 2 * MINUTE) return `${(ms / MINUTE).toFixed(1)} min`;
  const tenthsBelow = form === "seconds" ? 10_000 : 9950;
  return `${(ms / SECOND).toFixed(ms < tenthsBelow ? 1 : 0)} s`;
}

function completeUnits(ms: number): string {
  if (ms < MINUTE) return `${Math.floor(ms / SECOND)} s`;
  if (ms < HOUR) return `${Math.floor(ms / MINUTE)} min`;
  if (ms >= 2 * DAY) return `${Math.floor(ms / DAY)} d`;
  const minutes = Math.floor((ms % HOUR) / MINUTE);
  return `${Math.floor(ms / HOUR)} h${minutes === 0 ? "" : ` ${minutes} min`}`;
}
