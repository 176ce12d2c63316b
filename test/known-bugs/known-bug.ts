/** Declares the tests of an entry in docs/reference/known-bugs.md. */
import { beforeAll, describe, expect, test } from "bun:test";
import { COMPUTING_LIMIT_MS } from "../suite/limits.ts";

interface KnownBug<Outcome> {
  /** Provokes the bug, and returns what happened. */
  readonly play: () => Outcome | Promise<Outcome>;
  readonly today: Outcome;
  readonly right: Outcome;
}

/**
 * `test.failing` accepts any error, including one in the set-up. So the scene runs outside it, and a plain test checks
 * that the outcome is the one that the page describes.
 */
export function knownBug<Outcome>(
  heading: string,
  { play, today, right }: KnownBug<Outcome>,
): void {
  describe(heading, () => {
    let outcome: Outcome;
    beforeAll(async () => {
      outcome = await play();
    }, COMPUTING_LIMIT_MS);
    test("happens as described", () => expect(outcome).toEqual(today));
    test.failing("is fixed", () => expect(outcome).toEqual(right));
  });
}
