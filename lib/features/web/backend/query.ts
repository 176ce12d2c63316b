/** Reads the values that follow the question mark of an address. */
import { CrmError } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import type { WebRequest } from "../messages.ts";

/** Returns a value as a number that is not negative; undefined if it is missing. @throws CrmError if it is something else */
export function numberIn({ query }: WebRequest, name: string): number | undefined {
  const text = query[name];
  if (text === undefined || text === "") return undefined;
  const value = Number(text);
  if (Number.isFinite(value) && value >= 0) return value;
  throw new CrmError(`${name} must be a number, not '${text}'`, Exit.usage);
}

/** Returns a value as text; undefined if it is missing or empty. */
export function textIn({ query }: WebRequest, name: string): string | undefined {
  return query[name] || undefined;
}
