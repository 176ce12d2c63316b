/** The answer of the route for the log. */
import { time } from "../now/snapshot-schema.ts";
import { flag, list, number, type Output, oneOf, optional, record, text } from "../schema.ts";

const LONGEST_LINE = 1_000_000;

const logLine = record({
  id: number("Counts the lines as they arrived"),
  at: time(),
  node: text(),
  severity: oneOf({ error: "", warning: "", notice: "", info: "", debug: "" }),
  source: text("What wrote it, such as TOTEM or pacemakerd"),
  text: text("Asterisks stand for passwords", LONGEST_LINE),
});
export type LogLine = Output<typeof logLine>;

/** A node whose log is missing, and how to see it. */
const missingLog = record({
  node: text(),
  reason: text(),
  command: text("How to see its log"),
  isAwaited: optional(flag("It was not waited for, because of `hurry`")),
});
export type MissingLog = Output<typeof missingLog>;

/** A node of whose log a part is missing. */
const logLimit = record({ node: text(), reason: text() });
export type LogLimit = Output<typeof logLimit>;

export const logAnswer = record({
  lines: list(logLine, "The newest last"),
  nodes: list(text()),
  missing: list(missingLog),
  limited: list(logLimit, "Nodes whose logs could not be searched completely"),
  offset: number("Seconds east of UTC"),
  last: number("The highest id, for the next question"),
  isContinued: flag(
    "False if `after` or `before` was missing or is forgotten: the answer then stands for itself",
  ),
  hasEarlier: flag("There can be earlier lines: ask with `before`"),
  hasLater: flag("There can be later lines already: ask with `after`"),
  reached: optional(number("The time that the search has reached, if not the end")),
});
export type LogAnswer = Output<typeof logAnswer>;
