/** The first line of the history: "Tonight: four changes by hand, one node lost." */
import { listText } from "../../../base/list-text.ts";
import { capital, numberWord } from "../now/words.ts";
import { clockText, dayText, fieldsAt } from "./clock.ts";
import type { Incident } from "./marks.ts";
import type { TimeRange } from "./stretches.ts";

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const EVENING = 17;
const MORNING = 10;
function recentPeriod(length: number, began: number, { hour }: { readonly hour: number }): string {
  const count = (unit: number) => Math.max(1, Math.round(length / unit));
  const last = (unit: number, one: string) =>
    count(unit) === 1 ? `In the last ${one}` : `In the last ${numberWord(count(unit))} ${one}s`;
  if (length < 0.75 * MINUTE) return last(1000, "second");
  if (length < 1.5 * HOUR) return last(MINUTE, "minute").replace("60 minutes", "hour");
  const isNight = length < 17 * HOUR && (began >= EVENING || began < MORNING);
  if (isNight && (hour < MORNING || hour >= EVENING)) return "Tonight";
  return length < 2 * DAY ? last(HOUR, "hour") : last(DAY, "day");
}

/** Returns a span of time in words: "Tonight", "In the last hour", "On 21 December from 13:00 to 14:00". */
export function periodText({ from, to }: TimeRange, now: number, offset: number): string {
  const length = to - from;
  if (now - to < Math.max(5000, length / 20)) {
    return recentPeriod(length, fieldsAt(from, offset).hour, fieldsAt(now, offset));
  }
  const [first, last] = [from, to].map((at) => dayText(at, offset));
  if (first !== last) return `From ${first} to ${last}`;
  const day =
    first === dayText(now, offset)
      ? "Today"
      : first === dayText(now - DAY, offset)
        ? "Yesterday"
        : `On ${first}`;
  const times = [from, to].map((at) => clockText(at, offset, length < 5 * MINUTE));
  return `${day} from ${times.join(" to ")}`;
}

const plural = (count: number, one: string, many: string) =>
  count === 0 ? [] : [`${numberWord(count)} ${count === 1 ? one : many}`];

/** Returns what happened in a span, in one sentence. @param offset seconds east of UTC */
export function historyHeadline(
  incidents: readonly Incident[],
  period: TimeRange,
  now: number,
  offset: number,
): string {
  const count = (...marks: readonly string[]) =>
    incidents.filter(({ mark }) => marks.includes(mark)).length;
  const nodesOf = (isMeant: (incident: Incident) => boolean): number =>
    new Set(incidents.filter(isMeant).flatMap(({ nodes }) => nodes)).size;
  const lost = nodesOf(({ entries }) => entries[0]?.kind === "members");
  const fenced = nodesOf(({ mark, entries }) => mark === "off" && entries[0]?.kind === "fencing");
  const parts = [
    ...plural(count("changed", "standby", "back"), "change by hand", "changes by hand"),
    ...plural(lost, "node lost", "nodes lost"),
    ...plural(fenced, "node fenced", "nodes fenced"),
    ...plural(count("failed"), "failure", "failures"),
    ...(count("no-quorum") > 0 ? ["the quorum was lost"] : []),
  ];
  const when = periodText(period, now, offset);
  if (parts.length > 0)
    return capital(`${when}: ${parts.length > 2 ? listText(parts) : parts.join(", ")}.`);
  return incidents.length === 0
    ? `${when}: nothing changed, and nothing failed.`
    : `${when}: nothing failed, and nobody changed anything.`;
}
