/** Reads what a request sends, which can be anything. */
import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { problemWith, type Schema } from "../schema.ts";

function isValid<T>(schema: Schema<T>, value: unknown): value is T {
  return problemWith(schema.json, value, "the request") === undefined;
}

/** Returns the body of a request. @throws CrmError if it is not what the schema describes */
export function bodyAs<T>(schema: Schema<T>, body: unknown): T {
  if (isValid(schema, body)) return body;
  throw new CrmError(problemWith(schema.json, body, "the request") ?? "", Exit.usage);
}
