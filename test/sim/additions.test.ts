/** What only Quorate has makes no cluster worse off (additions/judge.ts). */
import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { RELEASES, whyNoRelease } from "../releases/build.ts";
import { COMPUTING_LIMIT_MS } from "../suite/limits.ts";
import { JudgedRun } from "./additions/judge.ts";
import { firstSeeds } from "./seeds.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

test.each(firstSeeds(2))("additions, seed %d", (seed) => new JudgedRun(seed).run());

const FOUND = [
  [36, "early monitors", "app stays down"],
  [29, "an unrelated stateless service", "p1 loses more operations"],
  [67, "an unrelated stateless service", "more nodes are reset: 1, not 0"],
];

// The simulator gives every manager this tree's scheduler, so long/invariant-mutants plants the fault of the first.
test.each([[435, "a stateless mark"], ...FOUND])("seed %d passes with %s", (seed, addition) =>
  new JudgedRun(seed).run([addition]),
);

const HARMFUL = RELEASES[3];
describe.skipIf(whyNoRelease(HARMFUL) !== undefined)("the judge finds the faults of 0.3.0", () => {
  test.each(FOUND)("seed %d with %s: %s", (seed, addition, harm) => {
    expect(() => new JudgedRun(seed, HARMFUL).run([addition])).toThrow(harm);
  });
});
