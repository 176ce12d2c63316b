/** Compares answers of the API with its description. */
import { expect } from "bun:test";
import { routeDocumentation } from "../../../../../lib/features/web/route-documentation.ts";
import type { RouteName } from "../../../../../lib/features/web/routes.ts";
import { problemWith } from "../../../../../lib/features/web/schema.ts";

/** Requires that an answer of this route is what the documentation says. */
export function expectDescribed(name: RouteName, answer: unknown): void {
  const { answer: schema } = routeDocumentation[name];
  const problem = schema && problemWith(schema, answer, "the answer");
  expect({ name, problem }).toEqual({ name, problem: undefined });
}
