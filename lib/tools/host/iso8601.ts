/** iso8601: parses and prints dates, durations and periods exactly as rules do. */

import { CrmError, isRejection, type Rejection } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import type { DateTime } from "../../base/time/calendar.ts";
import {
  addDuration,
  type Duration,
  durationText,
  parseDuration,
} from "../../base/time/duration.ts";
import {
  type DayForm,
  dateTimeText,
  inUtc,
  isInRange,
  type LocalClock,
  parseDateTime,
  parsePeriod,
} from "../../base/time/iso8601.ts";
import { element } from "../../base/xml/node.ts";
import type { ParsedOptions } from "../../cli/tool.ts";
import { zoneOffset } from "../../runtime/zone.ts";
import type { ToolBody, ToolOutput } from "../output/tool-output.ts";

/** How times are printed. */
interface Form {
  readonly day: DayForm;
  readonly isLocal: boolean;
  readonly unit: "text" | "seconds" | "epoch";
}

/** Seconds from the year 1, where --seconds starts, to 1970. */
const SECONDS_BEFORE_EPOCH = 62_135_596_800;

function formOf(given: ParsedOptions): Form {
  return {
    day: given.flag("ordinal") ? "ordinal" : given.flag("week") ? "week" : "date",
    isLocal: given.flag("local"),
    unit: given.flag("epoch") ? "epoch" : given.flag("seconds") ? "seconds" : "text",
  };
}

function timeText(time: DateTime, form: Form, keepOffset = false): string {
  if (form.unit === "epoch") return String(time.epoch);
  if (form.unit === "seconds") return String(time.epoch + SECONDS_BEFORE_EPOCH);
  if (form.isLocal) {
    return dateTimeText({ epoch: time.epoch, offset: zoneOffset(time.epoch) }, form.day);
  }
  return dateTimeText(keepOffset ? time : inUtc(time), form.day);
}

/** Prints why a text is invalid, in the form of a log message, and returns the error to throw. */
function invalid(output: ToolOutput, problem: Rejection, what: string, text: string): CrmError {
  output.log(`${problem.code} \terror: ${problem.text}`);
  return new CrmError(`Invalid ${what} specified: ${text}`, Exit.invalidParameter);
}

function accept<T>(parsed: T | Rejection, output: ToolOutput, what: string, text: string): T {
  if (isRejection(parsed)) throw invalid(output, parsed, what, text);
  return parsed;
}

function showPeriod(output: ToolOutput, text: string, clock: LocalClock, form: Form): void {
  const { start, end } = accept(parsePeriod(text, clock), output, "interval", text);
  const [from, to] = [timeText(start, form), timeText(end, form)];
  output.line(`Period: ${from} to ${to}`);
  output.xml(element("period", {}, [element("start", {}, [], from), element("end", {}, [], to)]));
}

/** Prints and returns the time at which a duration ends. */
function showEnd(output: ToolOutput, start: DateTime, duration: Duration, form: Form): DateTime {
  const end = addDuration(start, duration);
  if (!isInRange(end)) {
    const text = `Unable to calculate ending time of ${timeText(start, form)} plus ${durationText(duration)}`;
    throw new CrmError(text, Exit.software);
  }
  const text = timeText(end, form, true);
  output.line(`Duration ends at: ${text}`);
  output.xml(element("duration_ends", {}, [], text));
  return end;
}

export const showTimes: ToolBody = async (given, session, output) => {
  const form = formOf(given);
  const now = Math.floor(session.now() / 1000);
  const clock = { now, offset: zoneOffset(now) };
  const dateWord = given.value("date");
  const periodWord = given.value("period");
  const durationWord = given.value("duration");
  const nothing = [dateWord, periodWord, durationWord].every((word) => word === undefined);
  if (given.flag("now") || nothing) {
    const text = timeText({ epoch: now, offset: 0 }, form);
    output.line(`Current date/time: ${text}`);
    output.xml(element("now", {}, [], text));
  }
  let date: DateTime | undefined;
  let shown: string | undefined;
  if (dateWord !== undefined) {
    date = accept(parseDateTime(dateWord, clock), output, "date/time", dateWord);
    shown = timeText(date, form);
    output.line(`Date: ${shown}`);
    output.xml(element("date", {}, [], shown));
  }
  if (durationWord !== undefined) {
    const parsed = parseDuration(durationWord);
    const duration = accept(parsed, output, "duration", durationWord);
    output.line(`Duration: ${durationText(duration)}`);
    output.xml(element("duration", {}, [], durationText(duration)));
    if (date !== undefined) shown = timeText(showEnd(output, date, duration, form), form);
  }
  if (periodWord !== undefined) showPeriod(output, periodWord, clock, form);
  const expected = given.value("expected");
  return output.finish(expected !== undefined && expected !== shown ? Exit.error : Exit.ok);
};
