/** The answer of the route for the log. */
import { time } from "../now/snapshot-schema.ts";
import { list, number, type Output, oneOf, record, text } from "../schema.ts";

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
const missingLog = record({ node: text(), reason: text(), command: text("How to see its log") });
export type MissingLog = Output<typeof missingLog>;

export const logAnswer = record({
  lines: list(logLine, "The newest last"),
  nodes: list(text()),
  missing: list(missingLog),
  offset: number("Seconds east of UTC"),
  last: number("The highest id, for the next question"),
});
export type LogAnswer = Output<typeof logAnswer>;
