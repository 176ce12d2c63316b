/**
 * Shorthands for rows of an option table: options with one long name, which is also their key, and at most one letter, or with only
 * a letter. Other options are written out as an OptionSpec.
 */

import type { OptionSpec } from "./tool.ts";

/** The group for options that are no commands. */
export const MORE = "Additional options";

function named(key: string, short: string | undefined, help: string, group: string | undefined) {
  return {
    key,
    long: [key],
    ...(short === undefined ? {} : { short: [short] }),
    help,
    ...(group === undefined ? {} : { group }),
  };
}

/** An option without a value. */
export function flag(
  key: string,
  short: string | undefined,
  help: string,
  group?: string,
): OptionSpec {
  return { ...named(key, short, help, group), kind: "flag" };
}

/** An option without a value that can be repeated, such as -VV. */
export function count(
  key: string,
  short: string | undefined,
  help: string,
  group?: string,
): OptionSpec {
  return { ...named(key, short, help, group), kind: "count" };
}

/** An option with a value, which the help calls `word`. If it is repeated, the last value counts. */
export function value(
  key: string,
  short: string | undefined,
  word: string,
  help: string,
  group?: string,
): OptionSpec {
  return { ...named(key, short, help, group), kind: "value", value: word };
}

/** An option with a value that can be repeated; all values count. */
export function list(
  key: string,
  short: string | undefined,
  word: string,
  help: string,
  group?: string,
): OptionSpec {
  return { ...named(key, short, help, group), kind: "list", value: word };
}

/** An option whose value can be omitted. */
export function optional(
  key: string,
  short: string | undefined,
  word: string,
  help: string,
  group?: string,
): OptionSpec {
  return { ...named(key, short, help, group), kind: "optional", value: word };
}

/** An option of corosync's tools, which has no long name. With `word`, it takes a value. */
export function letter(key: string, short: string, help: string, word?: string): OptionSpec {
  const named = { key, short: [short], help };
  return word === undefined ? { ...named, kind: "flag" } : { ...named, kind: "value", value: word };
}
