/**
 * Picks the few lines that matter from what a service has written during a failure. On a busy host, the time alone would select
 * thousands of lines, so only the service's own sources count, and among their lines those with a word of trouble.
 */

import { withoutColours } from "../../base/program-output.ts";
import { MOST_LINES, plainLines, shortLine, TROUBLE } from "../../pacemaker/ocf/cause.ts";
import type { EvidenceLine, WatchedService } from "../../wire/evidence.ts";

const DAY_S = 86_400;
/** All time zones are multiples of this. */
const ZONE_S = 900;
const WIDEST_ZONE_S = 14 * 3600;
/** How far the times of a log may run backwards, since several processes write it. */
const DISORDER_S = 5;
const HEAD = 120;
const CLOCK = /(?:(?<![\d:])|(?<=\/\d{4}:))(\d?\d):([0-5]\d):([0-5]\d)(?![:\d])/;
const DATE = /\d{4}[-/]\d\d[-/]\d\d|\d\d?[ /-][A-Z][a-z]{2}\b|\b[A-Z][a-z]{2} +\d\d?\b/;
/** After this, a time belongs to the message: programs indent what continues one, and statements quote their values. */
const IN_MESSAGE = /^\s|'/;
/** Nothing says how old the lines of a log without times are. */
const UNDATED_LINES = 5;
const CRASH_LINES = 100;
const QUIET_LINES = 2;
const MOST_CANDIDATES = 2000;

const GRAVE = /\b(fatal|panic|emerg|alert|crit|seg(v|fault)|killed|dumped|signal|abort)/i;
const MILD = /\b(warn(ing)?|note|notice|info|debug)\b/i;
const CHATTY = /\b(LOG|INFO|NOTICE|DEBUG)\b|\[(info|notice|[Nn]ote|debug)\]/;
/** How long before a fatal error a line can still be the reason for it. */
const PRELUDE_MS = 5000;
/** What stops a unit also stops those that require it. */
export const STOPPED = /^(Stopp(ing|ed)|Unmount(ing|ed)) /;
const ROUTINE =
  /^(Start(ing|ed)|Mount(ing|ed)) |: (Consumed|Deactivated|Failed with result) |^pam_unix\S+ session /;
/** A request has the address of a visitor, and can have the key of a session. */
const REQUEST = /"[A-Z]{3,8} \S+" \d{3}\b|(?<!: )"[A-Z]{3,8} \S+ HTTP\/[\d.]+"/;
/** So has a connection, which is logged as an address and a date in brackets. */
const CONNECTION = /[\da-f][.:]\d+ (\S+ \S+ )?\[\d\d\/\w{3}\/\d{4}:/;
/** The names of the cluster's own programs and units. */
export const CLUSTER_NAME = /^(pacemaker|corosync|quorate|crmd?\b|cibadmin|attrd|stonith)/;
/** A program's name before its pid, or before one of corosync's subsystems. */
const WRITER = /(?<![\w()/.-])[a-z][\w-]*(?= *\[(\d+|[A-Z]+ *)\])/;

/** Below these folders, the next name is that of a program or its package. */
const HOMES =
  /^\/(?:etc|opt|srv|run|var\/(?:lib|log|run|spool)|usr\/(?:local\/)?(?:s?bin|lib\w*|share|etc)|usr\/local|s?bin)\/([^/]+)/;
const COMMON =
  /^(cluster|heartbeat|resource|ocf|systemd?|init|default|sysconfig|env|bash|dash|sleep|true|false|kill|log|run|lib|ssl|pki|private|local)$/;

const modulo = (value: number, by: number): number => ((value % by) + by) % by;

/** Returns the beginnings of the names under which a service may log, such as "mysql" for `mysqld_safe`. */
export function stemsOf(names: readonly string[], paths: readonly string[]): readonly string[] {
  const all = [...names, ...paths.flatMap((path) => HOMES.exec(path)?.[1] ?? [])];
  const stems = all.flatMap((name) => /^[a-z]{3,}/.exec(name.toLowerCase())?.[0] ?? []);
  const own = stems.filter((stem) => !COMMON.test(stem) && !CLUSTER_NAME.test(stem));
  return [...new Set(own.map((stem) => stem.replace(/(?<=.{4})d$/, "")))];
}

/** Returns the absolute paths in texts. */
export const pathsIn = (texts: readonly string[]): string[] => [
  ...new Set(texts.flatMap((text) => text.match(/(?<![\w:/.])\/[\w.@+-][\w./@+-]*/g) ?? [])),
];

/** Returns what is known of a service from the parameters of its agent. */
export function watchedService(
  known: Omit<WatchedService, "paths">,
  parameters: ReadonlyMap<string, string>,
): WatchedService {
  // The files on a file system belong to other resources, and one that is open would keep it mounted.
  return { ...known, paths: parameters.has("fstype") ? [] : pathsIn([...parameters.values()]) };
}

/** Returns whether a date and a time of day can be an instant, in any time zone. */
function canBeAt(instantS: number, date: string, clock: number): boolean {
  const today = instantS - modulo(instantS, DAY_S);
  return [today - DAY_S, today, today + DAY_S].some((day) => {
    const iso = new Date(day * 1000).toISOString().slice(0, 10);
    const isThatDay = /^\d{4}/.test(date)
      ? date.replaceAll("/", "-") === iso
      : Number(/\d+/.exec(date)) === Number(iso.slice(8));
    return isThatDay && Math.abs(day + clock - instantS) <= WIDEST_ZONE_S + DISORDER_S;
  });
}

/**
 * Returns the lines of a log with their times. If the time of its last line fits the last change of the file in some time zone, the log
 * has that zone. Otherwise the file was only touched, and the log has the zone of this host, or UTC.
 * A line without a time has that of the line above, but a crash at the end has that of the file.
 * @param offsetS of this host's time zone
 */
export function datedLines(
  source: string,
  log: string,
  changedAt: number,
  offsetS = 0,
): EvidenceLine[] {
  const dated: EvidenceLine[] = [];
  const changed = Math.floor(changedAt / 1000);
  const backBy = (gap: number, period: number): number =>
    modulo(gap + DISORDER_S, period) - DISORDER_S;
  let undated: string[] = [];
  let later: { clock: number; date: string | undefined; at: number } | undefined;
  const add = (texts: readonly string[], at: number): void => {
    for (const text of texts) dated.push({ at: at * 1000, source, text });
  };
  for (const text of log.split("\n").reverse()) {
    const found = CLOCK.exec(text.slice(0, HEAD));
    if (found === null || IN_MESSAGE.test(text.slice(0, found.index))) {
      if (text.trim() !== "") undated.push(text);
      continue;
    }
    const clock = Number(found[1]) * 3600 + Number(found[2]) * 60 + Number(found[3]);
    const date = DATE.exec(text.slice(0, HEAD))?.[0];
    const gap = (later?.clock ?? changed) - clock;
    const isOtherDay = date !== undefined && (later?.date ?? date) !== date;
    if (isOtherDay && gap >= -DISORDER_S) break;
    let back = backBy(gap, DAY_S);
    if (later === undefined) {
      const isLastChange = undated.length === 0 && backBy(gap, ZONE_S) <= DISORDER_S;
      back = isLastChange ? backBy(gap, ZONE_S) : Math.min(back, backBy(gap + offsetS, DAY_S));
      add(undated.splice(0).slice(0, CRASH_LINES), changed);
      const ownDate = DATE.exec(text.slice(0, found.index))?.[0];
      if (ownDate !== undefined && !canBeAt(changed, ownDate, clock)) break;
    }
    later = { clock, date: date ?? later?.date, at: (later?.at ?? changed) - back };
    add([...undated, text], later.at);
    undated = [];
  }
  if (later === undefined) add(undated.slice(0, UNDATED_LINES), changed);
  return dated.reverse();
}

/** Returns a line without its numbers, paths and quotations. */
function shapeOf({ source, text }: EvidenceLine): string {
  const words = text.slice(0, 1000).split(/\s+/);
  return [source, ...words.filter((word) => !/[\d/@='"]/.test(word))].join(" ");
}

function weightOf({ text }: EvidenceLine): number {
  const head = withoutColours(text.slice(0, 1000));
  if (!GRAVE.test(head) && !TROUBLE.test(head) && !STOPPED.test(head)) return 0;
  return (GRAVE.test(head) ? 5 : 4) - (MILD.test(head.slice(0, HEAD)) ? 1 : 0);
}

/** Returns whether a line is about the cluster or a visitor. Either can share a log with the service. */
function isForeign({ text }: EvidenceLine): boolean {
  const writer = WRITER.exec(text.slice(0, HEAD))?.[0] ?? "";
  return CLUSTER_NAME.test(writer) || REQUEST.test(text) || CONNECTION.test(text.slice(0, 1000));
}

/** Beside a fatal error, leaves out the lines that only inform, unless they name a trouble that has led to it. */
export function withoutChatter(lines: readonly EvidenceLine[]): readonly EvidenceLine[] {
  const grave = lines.filter(({ text }) => GRAVE.test(withoutColours(text.slice(0, 1000))));
  if (grave.length === 0) return lines;
  const isPrelude = (line: EvidenceLine): boolean =>
    weightOf(line) > 0 && grave.some(({ at }) => Math.abs(at - line.at) <= PRELUDE_MS);
  return lines.filter((line) => !CHATTY.test(line.text.slice(0, HEAD)) || isPrelude(line));
}

/** Returns a line as it is stored and shown: without secrets, and without the time that it begins with. */
export function shownLine(line: EvidenceLine, secrets: readonly string[]): EvidenceLine {
  const plain = plainLines(line.text, secrets).join(" ");
  const time =
    /^\[?[\w ,/:-]{0,24}?\d:\d\d:\d\d[\d.,:Z+-]*(( [A-Z]{3,4})? \d{4}| [A-Z]{3,4}(?= \[))?\]?:? /;
  return { ...line, text: shortLine(plain.replace(time, "")) };
}

/**
 * Returns the lines to show, in the order of their times.
 * @param all also older ones, which show what the service says anyway
 */
export function pickedLines(
  all: readonly EvidenceLine[],
  since: number,
  until: number,
): readonly EvidenceLine[] {
  // Many logs have only whole seconds.
  const from = since - (since % 1000);
  const older = all.filter(({ at }) => at < from).slice(-MOST_CANDIDATES);
  const usual = new Set(older.map(shapeOf));
  const lines = all
    .filter(({ at, text }) => at >= from && at <= until && !ROUTINE.test(text))
    .filter((line) => !isForeign(line))
    .toSorted((a, b) => a.at - b.at);
  const troubling = lines.filter((line) => weightOf(line) > 0).slice(-MOST_CANDIDATES);
  if (troubling.length === 0) return lines.slice(-QUIET_LINES);
  // A start that fails twice says the same twice, so what came before only counts less.
  const ranked = [...new Map(troubling.map((line) => [shapeOf(line), line]))]
    .map(([shape, line]) => ({ line, weight: weightOf(line) - (usual.has(shape) ? 2 : 0) }))
    .toSorted((a, b) => b.weight - a.weight);
  const kept = new Set(ranked.slice(0, MOST_LINES).map(({ line }) => line));
  return withoutChatter(troubling.filter((line) => kept.has(line)));
}
