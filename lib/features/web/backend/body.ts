/** Reads what a request sends, which can be anything. */
import { CrmError } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { problemWith, type Schema } from "../schema.ts";

/** Returns the body of a request. @throws CrmError if it is not what the schema describes */
export function bodyAs<T>(schema: Schema<T>, body: unknown): T {
  const problem = problemWith(schema, body, "the request");
  if (problem !== undefined) throw new CrmError(problem, Exit.usage);
  return body as T;
}
