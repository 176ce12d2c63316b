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
/** How far the times of a log may run backwards, since several processes write it. */
const DISORDER_S = 5;
const HEAD = 120;
const CLOCK = /(?:(?<![\d:])|(?<=\/\d{4}:))(\d?\d):([0-5]\d):([0-5]\d)(?![:\d])/;
const DATE = /\d{4}[-/]\d\d[-/]\d\d|\d\d?[ /-][A-Z][a-z]{2}\b|\b[A-Z][a-z]{2} +\d\d?\b/;
/** Nothing says how old the lines of a log without times are. */
const UNDATED_LINES = 5;
const CRASH_LINES = 100;
const QUIET_LINES = 2;
const MOST_CANDIDATES = 2000;

const GRAVE = /\b(fatal|panic|emerg|alert|crit|seg(v|fault)|killed|dumped|signal|abort)/i;
const MILD = /\b(warn(ing)?|note|notice|info|debug)\b/i;
/** What stops a unit also stops those that require it. */
const STOPPED = /^(Stopp(ing|ed)|Unmount(ing|ed)) /;
const ROUTINE =
  /^(Start(ing|ed)|Mount(ing|ed)) |: (Consumed|Deactivated|Failed with result) |^pam_unix\S+ session /;
/** A request has the address of a visitor, and can have the key of a session. */
const REQUEST = /"[A-Z]{3,8} \S+" \d{3}\b|(?<!: )"[A-Z]{3,8} \S+ HTTP\/[\d.]+"/;

/** Below these folders, the next name is that of a program or its package. */
const HOMES =
  /^\/(?:etc|opt|srv|run|var\/(?:lib|log|run|spool)|usr\/(?:local\/)?(?:s?bin|lib\w*|share|etc)|usr\/local|s?bin)\/([^/]+)/;
const COMMON =
  /^(pacemaker|corosync|cluster|quorate|heartbeat|resource|ocf|systemd?|init|default|sysconfig|env|bash|dash|sleep|true|false|kill|log|run|lib|ssl|pki|private|local)$/;

const modulo = (value: number, by: number): number => ((value % by) + by) % by;

/** Returns the beginnings of the names under which a service may log, such as "mysql" for `mysqld_safe`. */
export function stemsOf(names: readonly string[], paths: readonly string[]): readonly string[] {
  const all = [...names, ...paths.flatMap((path) => HOMES.exec(path)?.[1] ?? [])];
  const stems = all.flatMap((name) => /^[a-z]{3,}/.exec(name.toLowerCase())?.[0] ?? []);
  const own = stems.filter((stem) => !COMMON.test(stem));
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

/**
 * Returns the lines of a log with their times. If its last line has a time, that stands for the last change of the file, so the time
 * zone of the log does not matter. A line without a time has that of the line above, but a crash at the end has that of the file.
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
    if (found === null) {
      if (text.trim() !== "") undated.push(text);
      continue;
    }
    const clock = Number(found[1]) * 3600 + Number(found[2]) * 60 + Number(found[3]);
    const date = DATE.exec(text.slice(0, HEAD))?.[0];
    const gap = (later?.clock ?? changed) - clock;
    const isOtherDay = date !== undefined && (later?.date ?? date) !== date;
    if (isOtherDay && gap >= -DISORDER_S) break;
    let back = backBy(gap, later ? DAY_S : ZONE_S);
    if (later === undefined && undated.length > 0) {
      back = Math.min(backBy(gap, DAY_S), backBy(gap + offsetS, DAY_S));
      add(undated.splice(0).slice(0, CRASH_LINES), changed);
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
    .filter(({ text }) => !REQUEST.test(text))
    .toSorted((a, b) => a.at - b.at);
  const troubling = lines.filter((line) => weightOf(line) > 0).slice(-MOST_CANDIDATES);
  if (troubling.length === 0) return lines.slice(-QUIET_LINES);
  // A start that fails twice says the same twice, so what came before only counts less.
  const ranked = [...new Map(troubling.map((line) => [shapeOf(line), line]))]
    .map(([shape, line]) => ({ line, weight: weightOf(line) - (usual.has(shape) ? 2 : 0) }))
    .toSorted((a, b) => b.weight - a.weight);
  const kept = new Set(ranked.slice(0, MOST_LINES).map(({ line }) => line));
  return troubling.filter((line) => kept.has(line));
}
