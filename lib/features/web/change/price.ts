/** Says what a change costs, before anybody commits it: what will be away and for how long, what stops, and what else happens. */
import type { Consequence } from "../../../pacemaker/simulate/consequences.ts";
import type { Outage } from "../../../pacemaker/simulate/timetable.ts";
import { spokenCount } from "../now/words.ts";
import type { Price } from "./schemas.ts";

const MINUTE_MS = 60_000;
/** So many names are read aloud; the rest is a number. */
const SPOKEN_NAMES = 3;

/** Joins such as "a, b and c". */
export function listed(parts: readonly string[]): string {
  return parts.length < 2 ? parts.join("") : `${parts.slice(0, -1).join(", ")} and ${parts.at(-1)}`;
}

/** Returns such as "db, web and 3 others". */
function spokenNames(names: readonly string[]): string {
  const count = spokenCount(names, SPOKEN_NAMES);
  if (names.length <= count + 1) return listed(names);
  return `${names.slice(0, count).join(", ")} and ${names.length - count} others`;
}

/** Returns such as "3 seconds", or "at least 2 minutes" if a part of it has never been measured. */
export function spokenTime({ ms, isComplete }: Outage): string {
  if (ms < 1000) return isComplete ? "less than a second" : "a moment or longer";
  const [unit, name] = ms < 2 * MINUTE_MS ? [1000, "second"] : [MINUTE_MS, "minute"];
  const count = isComplete ? Math.round(ms / unit) : Math.floor(ms / unit);
  return `${isComplete ? "" : "at least "}${count} ${name}${count === 1 ? "" : "s"}`;
}

const sentence = (text: string) => (text === "" ? "" : `${text}.`);
const idsOf = (changes: readonly Consequence[]) => [
  ...new Set(changes.flatMap(({ resource }) => resource ?? [])),
];

/** Returns such as "web will be down for 3 seconds, mail for 2 seconds", the longest first. */
function absences(changes: readonly Consequence[]): string {
  const sorted = changes
    .filter((change) => change.outage !== undefined)
    .sort((a, b) => (b.outage?.ms ?? 0) - (a.outage?.ms ?? 0));
  const times = Map.groupBy(sorted, ({ outage }) => (outage ? spokenTime(outage) : ""));
  const parts = [...times].map(([time, some], at) => {
    const names = spokenNames(idsOf(some));
    return at === 0 ? `${names} will be down for ${time}` : `${names} for ${time}`;
  });
  const spoken = parts.slice(0, SPOKEN_NAMES).join(", ");
  const rest = parts.length - SPOKEN_NAMES;
  return rest > 0 ? `${spoken}, and others for less` : spoken;
}

/** What happens to one resource or to several, as it follows their names. */
const verbs: Readonly<Record<Consequence["kind"], readonly [one: string, several: string]>> = {
  fence: ["is fenced", "are fenced"],
  stop: ["stops", "stop"],
  restart: ["restarts", "restart"],
  move: ["moves", "move"],
  migrate: ["moves without an interruption", "move without an interruption"],
  demote: ["is demoted", "are demoted"],
  repromote: ["is demoted and promoted again", "are demoted and promoted again"],
  promote: ["is promoted", "are promoted"],
  reload: ["reloads without an interruption", "reload without an interruption"],
  start: ["starts", "start"],
};

const KINDS = Object.keys(verbs);

/** Returns where something happens, if that is not obvious. */
function whereText({ kind, from, to }: Consequence): string {
  if (kind === "move" || kind === "migrate") return ` to ${to}`;
  return kind === "stop" || kind === "demote" ? ` on ${from}` : "";
}

/** Returns such as "web restarts and mail moves to server7". */
function happenings(changes: readonly Consequence[]): string {
  // With many nodes, only the timetable says where.
  const isScattered = new Set(changes.map(whereText).filter(Boolean)).size > SPOKEN_NAMES;
  const whereOf = (change: Consequence) => (isScattered ? "" : whereText(change));
  const keyOf = (change: Consequence) => change.kind + whereOf(change);
  const sorted = changes.toSorted((a, b) => KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind));
  const parts = [...Map.groupBy(sorted, keyOf).values()].map((some) => {
    const [first] = some;
    const names = first?.kind === "fence" ? some.flatMap(({ from }) => from ?? []) : idsOf(some);
    const verb = first ? verbs[first.kind][names.length === 1 ? 0 : 1] : "";
    return `${spokenNames(names)} ${verb}${first ? whereOf(first) : ""}`;
  });
  return listed(parts);
}

/**
 * Returns what changes cost.
 * @param staying how many resources stay as they are; undefined if nobody needs to know
 */
export function priceOf(changes: readonly Consequence[], staying?: number): Price {
  // An instance of a clone can stop here while another one takes over there.
  const returning = new Set(idsOf(changes.filter(({ outage }) => outage !== undefined)));
  const lost = changes.filter(
    ({ kind, resource = "" }) => (kind === "stop" || kind === "demote") && !returning.has(resource),
  );
  const fenced = changes.filter(({ kind }) => kind === "fence");
  const away = absences(changes);
  const headline = [
    fenced.length > 0 ? happenings(fenced) : "",
    lost.length > 0 ? happenings(lost) : "",
    away,
  ].filter((part) => part !== "");
  const isInterrupting = headline.length > 0;
  const rest =
    staying === undefined || staying === 0
      ? ""
      : ` ${staying === 1 ? "One other resource stays as it is" : `The other ${staying} resources stay as they are`}.`;
  const others = changes.filter((change) => !fenced.includes(change) && !lost.includes(change));
  if (changes.length === 0) {
    return {
      headline: "Nothing will stop, start or move.",
      detail: "",
      isInterrupting,
    };
  }
  if (!isInterrupting) {
    return {
      headline: sentence(`${happenings(others)}, and nothing is interrupted`),
      detail: rest.trim(),
      isInterrupting,
    };
  }
  return {
    headline: headline.map(sentence).join(" "),
    detail: `${sentence(happenings(others))}${rest}`.trim(),
    isInterrupting,
  };
}
