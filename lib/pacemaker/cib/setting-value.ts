/** Checks values of cluster options, meta-attributes and attributes of operations. */
import { parseScore } from "../../base/score.ts";
import { parseIntervalMs, parseTimeoutMs } from "../../base/time/interval.ts";
import { parseBoolean } from "../../base/truth.ts";
import type { OptionType } from "./options.ts";

/** What a value is checked against: a row of a table of options or meta-attributes. */
export interface Setting {
  readonly type: OptionType;
  readonly values?: readonly string[];
}

/** Parses a whole number above 0. */
export const parseCount = (text: string): number | undefined =>
  /^[1-9]\d{0,8}$/.test(text) ? Number(text) : undefined;

/** Returns whether the cluster understands a value; upper and lower case are the same. */
export function isValidSetting({ type, values }: Setting, value: string): boolean {
  switch (type) {
    case "boolean":
      return parseBoolean(value) !== undefined;
    case "select":
      return values?.some((known) => known.toLowerCase() === value.toLowerCase()) !== false;
    case "duration":
      return parseIntervalMs(value) !== undefined;
    case "timeout":
      return parseTimeoutMs(value) !== undefined;
    case "score":
      return parseScore(value) !== undefined || /^(red|yellow|green)$/i.test(value);
    case "integer":
      return /^\s*[+-]?\d+/.test(value);
    case "count":
      return parseCount(value) !== undefined;
    case "percentage":
      return /^\d+%?$/.test(value);
    default:
      return true;
  }
}
