/** The API describes itself: every route says what it is for, what it accepts and what it answers. */
import { expect, test } from "bun:test";
import { readFileSync } from "node:fs";
import { documentedRoutes, openapiDocument } from "../../../../lib/features/web/openapi.ts";
import { findRoute } from "../../../../lib/features/web/routes.ts";
import {
  list,
  number,
  oneOf,
  optional,
  problemWith,
  record,
  text,
} from "../../../../lib/features/web/schema.ts";

test("each route has a summary, and a schema for its answer and for what it accepts", () => {
  for (const { name, summary, answer, type, body, method, access } of documentedRoutes) {
    expect({ name, summary }).toEqual({ name, summary: expect.stringMatching(/^[A-Z].{8,}[^.]$/) });
    expect({ name, hasAnswer: answer !== undefined }).toEqual({
      name,
      hasAnswer: type === undefined,
    });
    if (method === "POST" && access !== "open") {
      expect({ name, hasBody: body !== undefined }).toEqual({ name, hasBody: true });
    }
    if (access === "change") expect({ name, method }).toEqual({ name, method: "POST" });
  }
});

test("the OpenAPI document has every route, and says who can use it", () => {
  const { paths, openapi } = openapiDocument();
  expect(openapi).toStartWith("3.1");
  const found = Object.entries(paths).flatMap(([path, operations]) =>
    Object.entries(operations).map(([method, operation]) => ({ path, method, operation })),
  );
  expect(found.length).toBe(documentedRoutes.length);
  for (const { path, method, operation } of found) {
    const example = path.replace(/\{\w+\}/g, "x");
    const route = findRoute(method.toUpperCase(), example);
    expect<string | undefined>(route?.name).toBe(operation.operationId);
    expect(operation.security === undefined).toBe(route?.access !== "open");
    const named = operation.parameters.filter((p) => p.in === "path").map((p) => p.name);
    expect(named).toEqual(Object.keys(route?.names ?? {}));
  }
});

test("the page about the API names only paths that exist", () => {
  const page = readFileSync(new URL("../../../../docs/reference/api.md", import.meta.url), "utf8");
  const paths = [...page.matchAll(/\/api\/[\w./-]*\w/g)].map(([path]) => path);
  expect(paths.length).toBeGreaterThan(3);
  for (const path of paths.filter((one) => one !== "/api/openapi.json")) {
    const route = findRoute("GET", path) ?? findRoute("POST", path);
    expect({ path, exists: route !== undefined }).toEqual({ path, exists: true });
  }
});

interface Move {
  readonly node: string;
  readonly role: "promoted" | "started";
  readonly delays?: readonly number[];
}

const move = record<Move>({
  node: text("Where to", 8),
  role: oneOf<Move["role"]>({ promoted: "", started: "" }),
  delays: optional(list(number())),
});

test("what does not fit is named in a sentence", () => {
  const problems = [
    { node: "a", role: "started" },
    { node: "a", role: "started", delays: [1, 2] },
    { node: "a" },
    { node: 1, role: "started" },
    { node: "a".repeat(9), role: "started" },
    { node: "a", role: "stopped" },
    { node: "a", role: "started", delays: [1, "2"] },
    { node: "a", role: "started", force: true },
    { node: "a", role: "started", constructor: 1 },
    [],
    undefined,
  ].map((value) => problemWith(move, value, "The request"));
  expect(problems).toEqual([
    undefined,
    undefined,
    'The request needs "role"',
    "node must be a text",
    "node must not be longer than 8 characters",
    "role must be promoted or started",
    "delays[1] must be a number",
    'The request must not have "force"',
    'The request must not have "constructor"',
    "The request must be an object",
    "The request must be an object",
  ]);
});
