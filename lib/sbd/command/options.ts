/** The options of `sbd`. All of them are single letters, as in the original. */
import { CrmError } from "../../base/error.ts";
import type { OptionSpec, ParsedOptions } from "../../cli/tool.ts";
import { type DiskTimeouts, MAX_SECONDS } from "../disk.ts";

const SECONDS = "SECONDS";
const COMPATIBLE = "Accepted for compatibility";

function letter(key: string, kind: OptionSpec["kind"], value: string, help: string): OptionSpec {
  return { key, short: [key], kind, value, help };
}

const timeoutNames = { 1: "watchdog", 2: "allocate", 3: "loop", 4: "msgwait" } as const;

export const sbdOptions: readonly OptionSpec[] = [
  letter("d", "list", "PATH", "A shared disk; there can be three (default: SBD_DEVICE)"),
  letter("n", "value", "NAME", "Name of this node (default: its host name)"),
  letter("1", "value", SECONDS, "create: the watchdog resets a node that hangs this long (5)"),
  letter("2", "value", SECONDS, "create: time to notice that two nodes want the same slot (2)"),
  letter("3", "value", SECONDS, "create: how often nodes look for messages (1)"),
  letter(
    "4",
    "value",
    SECONDS,
    "create: then a message counts as delivered (twice the value of -1)",
  ),
  letter("w", "value", "PATH", "watch: the watchdog (default: SBD_WATCHDOG_DEV)"),
  letter("S", "value", "0|1", "watch: 1 = do not start while a fencing message is waiting"),
  letter("s", "value", SECONDS, "watch: how long to wait for the disks (120)"),
  letter("r", "value", "ACTIONS", "watch: what to do if the watchdog does not reset the machine"),
  // Scripts and SBD_OPTS contain these. The pid file is always where the manager looks for it.
  ...["W", "P", "R", "v"].map(
    (key): OptionSpec => ({ key, short: [key], kind: "count", help: COMPATIBLE, hidden: true }),
  ),
  ...["p", "5", "C", "I", "t", "F"].map(
    (key): OptionSpec => ({ key, short: [key], kind: "value", help: COMPATIBLE, hidden: true }),
  ),
];

/** Returns the value of an option that is a number of seconds; undefined if it was not given. Throws CrmError. */
export function secondsOf(options: ParsedOptions, key: string): number | undefined {
  const text = options.value(key);
  if (text === undefined) return undefined;
  if (/^\d{1,5}$/.test(text) && Number(text) <= MAX_SECONDS) return Number(text);
  throw new CrmError(`Invalid value "${text}" for option -${key}`);
}

/** Returns the timeouts for a new disk that were given. */
export function givenTimeouts(options: ParsedOptions): Partial<DiskTimeouts> {
  const given = Object.entries(timeoutNames).flatMap(([key, name]) => {
    const seconds = secondsOf(options, key);
    return seconds === undefined ? [] : [[name, seconds] as const];
  });
  return Object.fromEntries(given);
}
