/** Reads the lines of a host's logs, in each of the formats that the daemons and the journal write. */

import { type FoundLine, SEVERITIES } from "../../../wire/log-search.ts";
import { timeOfLine } from "../../report/command/log-slice.ts";
import { severityWords } from "../log/filter.ts";

export type ReadLine = Omit<FoundLine, "place">;

const severities = new Map(
  SEVERITIES.flatMap((severity) =>
    severityWords[severity].map((word) => [word, severity] as const),
  ),
);

/** What follows the time in each format: source, severity and text are named. */
const formats: readonly RegExp[] = [
  // Of corosync: [195] server7 corosync notice  [QUORUM] Members[2]: 7 8
  /^(?:\[\d+\] \S+ )?corosync (?<severity>\w+) +\[(?<source>\w+) *\] (?<text>.*)$/,
  // Of the manager as corosync's plugin: corosync [pcmk  ] notice: TEXT
  /^corosync \[(?<source>\w+) *\] (?<severity>\w+): (?<text>.*)$/,
  // Of the manager: server7 pacemakerd [200] notice: TEXT
  /^\S+ (?<source>[\w-]+) +\[\d+\] (?:\([^)]*\)\s+)?(?<severity>\w+): (?<text>.*)$/,
  // Of an agent, in its file or in the journal: nginx(web)[354]:    ERROR: TEXT
  /^(?:\S+ )?(?<source>[\w.-]+(?:\(\S+\))?)\[\d+\]:\s+(?<severity>[A-Z]+): (?<text>.*)$/,
  // Of the journal: server7 pacemakerd[200]: notice: TEXT
  /^\S+ (?<source>[\w.-]+)(?:\[\d+\])?: +(?:(?<severity>[a-z]+): )?(?<text>.*)$/,
];
const TIME =
  /(?:[A-Z][a-z]{2} +\d+ |\d{4}-\d\d-\d\d[T ])\d\d:\d\d:\d\d(?:[.,](?<ms>\d{3})\d*)?(?:[+-]\d\d:?\d\d|Z)?/;
/** Agents in Python write their name before the time. */
const HEAD = new RegExp(String.raw`(?:(?<agent>\S+\[\d+\]:)\t)?(?<time>${TIME.source}) *`, "y");

function headOf(text: string): RegExpExecArray | null {
  HEAD.lastIndex = 0;
  return HEAD.exec(text);
}

/** Returns whether an entry begins at a position. A line without a time belongs to the one before it. */
export function isEntryAt(text: string, at: number): boolean {
  HEAD.lastIndex = at;
  return HEAD.test(text);
}

/**
 * Returns the time of an entry in epoch milliseconds; undefined if it has none.
 * @param latest no entry is much later, which tells the year
 * @param offsetAt returns the host's offset from UTC at epoch seconds
 */
export function timeOfEntry(
  entry: string,
  latest: number,
  offsetAt: (epoch: number) => number,
): number | undefined {
  const { time = "", ms = "0" } = headOf(entry)?.groups ?? {};
  const local = timeOfLine(time, { from: 0, to: Math.floor(latest / 1000), offset: 0 });
  if (local === undefined) return undefined;
  return (local - offsetAt(local - offsetAt(local))) * 1000 + Number(ms);
}

/** Takes an entry apart, which can have several lines. */
export function readEntry(entry: string, at: number): ReadLine {
  const [line = "", ...more] = entry.split("\n").filter((one) => one !== "");
  const head = headOf(line);
  const agent = head?.groups?.["agent"];
  const rest = `${agent === undefined ? "" : `${agent} `}${line.slice(head?.[0].length)}`;
  const found = formats.find((format) => format.test(rest))?.exec(rest);
  const { severity = "", source = "", text = rest } = found?.groups ?? {};
  const all = [text || line, ...more].join("\n");
  return { at, severity: severities.get(severity.toLowerCase()) ?? "info", source, text: all };
}
