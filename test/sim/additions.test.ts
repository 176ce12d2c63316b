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

// Seed 435 needs a fault in the scheduler, which a simulated release takes from this tree. long/invariant-mutants plants that fault.
test.each([[435, "a stateless mark"], ...FOUND])("seed %d passes with %s", (seed, addition) =>
  new JudgedRun(seed).run([addition]),
);

// In these, units stop slowly while their node leaves, or a database needs to; and a service runs on both sides of a split.
test.each([
  [29, "stop-wait"],
  [6, "stop-wait"],
  [6, "accept-split"],
])("seed %d passes with %s", (seed, addition) => new JudgedRun(seed).run([addition]));

const HARMFUL = RELEASES[3];
const skip = whyNoRelease(HARMFUL);
if (skip !== undefined) console.log(`judging the additions of 0.3.0 skipped: ${skip}`);

// A shallow clone cannot build that release; the reason for a skip is printed above.
describe.skipIf(skip !== undefined)("the judge finds the faults of 0.3.0", () => {
  test.each(FOUND)("seed %d with %s: %s", (seed, addition, harm) => {
    expect(() => new JudgedRun(seed, HARMFUL).run([addition])).toThrow(harm);
  });
});
