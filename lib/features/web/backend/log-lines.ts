/** Reads the lines of a host's logs, in each of the formats that the daemons and the journal write. */

import { table } from "../../../base/table.ts";
import type { HostLog, LogPart } from "../../../wire/host-log.ts";
import { timeOfLine } from "../../report/command/log-slice.ts";
import type { LogSeverity } from "../log/lines.ts";
import type { LogLine } from "../log/schema.ts";

/** A line without what depends on the moment when it arrived. */
export type ReadLine = Omit<LogLine, "id" | "node">;

const severities = table<LogSeverity>({
  emerg: "error",
  alert: "error",
  crit: "error",
  critical: "error",
  error: "error",
  warning: "warning",
  warn: "warning",
  notice: "notice",
  info: "info",
  debug: "debug",
  trace: "debug",
});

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
  /^(?:[A-Z][a-z]{2} +\d+ |\d{4}-\d\d-\d\d[T ])\d\d:\d\d:\d\d(?:[.,](\d{3})\d*)?(?:[+-]\d\d:?\d\d|Z)? */;

function readLine(line: string, at: number, rest: string): ReadLine {
  const found = formats.map((format) => format.exec(rest)).find((match) => match !== null);
  const { severity = "", source = "", text = rest } = found?.groups ?? {};
  return { at, severity: severities[severity.toLowerCase()] ?? "info", source, text: text || line };
}

/** Smaller differences between clocks are as large as the time that an answer takes. */
const CLOCK_MS = 1500;

function linesOf({ text }: LogPart, { now, offset }: HostLog, ahead: number): readonly ReadLine[] {
  const to = Math.floor(now / 1000);
  const lines: ReadLine[] = [];
  for (const written of text.split("\n")) {
    // Agents in Python write their name before the time.
    const line = written.replace(/^(\S+\[\d+\]:)\t(\w{3} \d\d [\d:]{8}) /, "$2 $1 ");
    const time = TIME.exec(line);
    const seconds = time === null ? undefined : timeOfLine(line, { from: 0, to, offset });
    const last = lines.at(-1);
    if (time !== null && seconds !== undefined) {
      const at = seconds * 1000 + Number(time[1] ?? 0) - ahead;
      lines.push(readLine(line, at, line.slice(time[0].length)));
    } else if (last !== undefined && line !== "") {
      // A line without a time belongs to the one before it.
      lines[lines.length - 1] = { ...last, text: `${last.text}\n${line}` };
    }
  }
  return lines;
}

/** Returns the lines of a host, oldest first, with their times by the cluster's clock. @param now the cluster's time */
export function readHostLines(log: HostLog, now: number): readonly ReadLine[] {
  const ahead = Math.abs(log.now - now) < CLOCK_MS ? 0 : log.now - now;
  return log.parts.flatMap((part) => linesOf(part, log, ahead)).sort((a, b) => a.at - b.at);
}
