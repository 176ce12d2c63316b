/** What the page says about the price of a change. */
import { expect, test } from "bun:test";
import { priceOf } from "../../../../lib/features/web/change/price.ts";
import type { Consequence } from "../../../../lib/pacemaker/simulate/consequences.ts";

function change(
  kind: Consequence["kind"],
  resource: string | undefined,
  from: string | undefined,
  to?: string,
  ms?: number,
  isComplete = true,
): Consequence {
  const outage = ms === undefined ? undefined : { ms, isComplete };
  return { kind, resource, from, to, outage, steps: [] };
}

const headline = (...changes: readonly Consequence[]) => priceOf(changes).headline;

test("the headline says what will be away and for how long, the longest first", () => {
  const changes = [
    change("move", "mail", "b", "a", 2000),
    change("restart", "web", "a", "a", 3100),
    change("start", "check", undefined, "b"),
  ];
  expect(priceOf(changes, 10)).toEqual({
    headline: "web will be down for 3 seconds, mail for 2 seconds.",
    detail:
      "web restarts, mail moves to a and check starts. The other 10 resources stay as they are.",
    isInterrupting: true,
  });
});

test("what does not return is named before what does", () => {
  expect(headline(change("restart", "web", "a", "a", 900), change("stop", "db", "a"))).toBe(
    "db stops on a. web will be down for less than a second.",
  );
  expect(headline(change("fence", undefined, "a"), change("move", "db", "a", "b", 61_000))).toBe(
    "a is fenced. db will be down for 61 seconds.",
  );
});

test("an instance that stops is no loss if another one takes over", () => {
  const changes = [change("stop", "db", "a"), change("promote", "db", "b", "b", 2000)];
  expect(headline(...changes)).toBe("db will be down for 2 seconds.");
});

test("times that were never measured are not promised", () => {
  expect(headline(change("move", "db", "a", "b", 5900, false))).toBe(
    "db will be down for at least 5 seconds.",
  );
  expect(headline(change("move", "db", "a", "b", 0, false))).toBe(
    "db will be down for a moment or longer.",
  );
});

test("a change that interrupts nothing says so", () => {
  expect(priceOf([])).toEqual({
    headline: "Nothing will stop, start or move.",
    detail: "",
    isInterrupting: false,
  });
  expect(headline(change("start", "a", undefined, "n"), change("reload", "b", "n", "n"))).toBe(
    "b reloads without an interruption and a starts, and nothing is interrupted.",
  );
});

test("many names become a number", () => {
  const stops = ["a", "b", "c", "d", "e", "f"].map((id) => change("stop", id, "n"));
  expect(headline(...stops)).toBe("a, b, c and 3 others stop on n.");
});

test("long names and many nodes are counted, so that the sentences stay short", () => {
  const moves = [1, 2, 3, 4, 5].map((n) => ({
    kind: "move" as const,
    resource: `${"service".repeat(5)}-${n}`,
    from: "a",
    to: `n${n}`,
    outage: { ms: 3000, isComplete: true },
    steps: [],
  }));
  expect(priceOf(moves)).toMatchObject({
    headline: `${moves[0]?.resource} and 4 others will be down for 3 seconds.`,
    detail: `${moves[0]?.resource} and 4 others move.`,
  });
});
