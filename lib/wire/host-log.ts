/** What a host answers when `quorate web` asks for its log. It comes from the network, so `readHostLog` checks it. */
import * as v from "valibot";
import { type Checked, integer, parseJson } from "../base/json.ts";

/** How much a host sends at once, for each of its files. */
export const LOG_PART_BYTES = 32 * 1024;
const MOST_PARTS = 8;

/** The newest part of a log file. */
const logPart = v.object({
  path: v.string(),
  // Masks can be longer than secrets.
  text: v.pipe(v.string(), v.maxLength(2 * LOG_PART_BYTES)),
  /** Where the next part begins, for the next question. */
  end: integer,
});

const hostLog = v.object({
  /** The host's clock, in epoch milliseconds, and its offset from UTC, in seconds east. */
  now: v.number(),
  offset: v.number(),
  parts: v.pipe(
    v.array(v.unknown()),
    v.transform((parts) => parts.slice(0, MOST_PARTS).filter((part) => v.is(logPart, part))),
  ),
});

export type LogPart = Checked<typeof logPart>;
export type HostLog = Checked<typeof hostLog>;

/** Returns a host's answer, or undefined if it is none. */
export function readHostLog(text: string): HostLog | undefined {
  const { success, output } = v.safeParse(hostLog, parseJson(text));
  return success ? output : undefined;
}
