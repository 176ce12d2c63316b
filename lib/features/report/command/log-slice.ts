/** Extracts the part of a log that belongs to a span of time. A line without a time belongs to the line before it. */
import {
  fieldsOf,
  fromOrdinal,
  monthNumber,
  ordinalOf,
  SECONDS_PER_DAY,
} from "../../../base/time/calendar.ts";

const SYSLOG = /^([A-Z][a-z]{2}) +(\d{1,2}) (\d\d):(\d\d):(\d\d)/;
const ISO = /^(\d{4})-(\d\d)-(\d\d)[T ](\d\d):(\d\d):(\d\d)/;

/** Epoch seconds, and the host's offset from UTC. */
export interface Span {
  readonly from: number;
  readonly to: number;
  readonly offset: number;
}

/** Returns when a line was written, in epoch seconds; undefined if it does not begin with a time. */
export function timeOfLine(line: string, span: Span): number | undefined {
  const iso = ISO.exec(line);
  const syslog = iso === null ? SYSLOG.exec(line) : null;
  const found = iso ?? syslog;
  if (found === null) return undefined;
  const [hour = 0, minute = 0, second = 0] = found.slice(-3).map(Number);
  const seconds = hour * 3600 + minute * 60 + second;
  const day = Number(iso === null ? found[2] : found[3]);
  const month = iso === null ? monthNumber(found[1] ?? "") : Number(found[2]);
  if (month === undefined || month < 1 || month > 12) return undefined;
  const at = (year: number) =>
    fromOrdinal(year, ordinalOf(year, month, day), seconds, span.offset).epoch;
  if (iso !== null) return at(Number(iso[1]));
  // The format has no year, so take the latest year that does not put the line after the span.
  const { year } = fieldsOf({ epoch: span.to, offset: span.offset });
  const time = at(year);
  return time > span.to + SECONDS_PER_DAY ? at(year - 1) : time;
}

/** Returns the lines within the span. */
export function logSlice(text: string, span: Span): string {
  let inside = false;
  const kept = text.split("\n").filter((line) => {
    const time = timeOfLine(line, span);
    if (time !== undefined) inside = time >= span.from && time <= span.to;
    return inside;
  });
  return kept.length === 0 ? "" : `${kept.join("\n").trimEnd()}\n`;
}
