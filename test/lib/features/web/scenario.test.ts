/** What people let happen, as an address and as the body of a request, which can be anything. */
import { expect, test } from "bun:test";
import { problemWith } from "../../../../lib/features/web/schema.ts";
import { scenarioRequest } from "../../../../lib/features/web/what-if/request.ts";
import { NOTHING, queryOf, scenarioIn } from "../../../../lib/features/web/what-if/scenario.ts";

const ALL = {
  dead: ["a", "b"],
  standby: ["c"],
  apart: ["d"],
  failures: [{ resource: "web", times: 3 }],
  isQuorumLost: true,
};

test("an address contains the whole scenario", () => {
  expect(scenarioIn(queryOf(ALL))).toEqual(ALL);
  expect(queryOf(NOTHING)).toBe("");
  expect(scenarioIn("?dead=&fails=*3,web*0&x=1")).toEqual({
    ...NOTHING,
    failures: [{ resource: "web", times: 1 }],
  });
});

test("a request can leave parts out, but everything in it must make sense", () => {
  const problem = (body: unknown) => problemWith(scenarioRequest, body, "It");
  expect([ALL, NOTHING, { dead: ["a"] }].map(problem)).toEqual([undefined, undefined, undefined]);
  expect(
    [
      "a",
      { dead: "a" },
      { dead: [1] },
      { failures: ["web"] },
      { failures: [{ resource: "web", times: 1e9 }] },
      { dead: Array(1000).fill("a") },
      { failures: [{ resource: "web", times: 1.5 }] },
    ].map(problem),
  ).toEqual([
    "It must be an object",
    "dead must be a list",
    "dead[0] must be a text",
    "failures[0] must be an object",
    "times must be a whole number from 1 to 100",
    "dead must not have more than 100 items",
    "times must be a whole number from 1 to 100",
  ]);
});
