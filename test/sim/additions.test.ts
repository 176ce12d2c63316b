/** What only Quorate has makes no cluster worse off (additions/judge.ts). */
import { expect, setDefaultTimeout, test } from "bun:test";
import { COMPUTING_LIMIT_MS } from "../suite/limits.ts";
import { harmOf, JudgedRun } from "./additions/judge.ts";
import { firstSeeds } from "./seeds.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

test.each(firstSeeds(2))("additions, seed %d", (seed) => new JudgedRun(seed).run());

// Each of these has found a fault. long/invariant-mutants plants that of seed 435 again.
test.each([
  [435, "a stateless mark"],
  [36, "early monitors"],
  [29, "an unrelated stateless service"],
  [67, "an unrelated stateless service"],
])("seed %d passes with %s", (seed, addition) => new JudgedRun(seed).run([addition]));

// In these, units stop slowly while their node leaves, or a database needs to; and a service runs on both sides of a split.
test.each([
  [29, "stop-wait"],
  [6, "stop-wait"],
  [6, "accept-split"],
])("seed %d passes with %s", (seed, addition) => new JudgedRun(seed).run([addition]));

test.each([
  [{ down: [["app"]] }, "app stays down"],
  [{ lostOperations: ["p1"] }, "p1 loses more operations: 1, not 0"],
  [{ stops: ["db"] }, "db is stopped more often: 1, not 0"],
  [{ resets: 1 }, "more nodes are reset: 1, not 0"],
  [{ wrongs: ["db goes on running twice"] }, "db goes on running twice"],
])("the judge objects to %j, unless the run without the addition has it too", (cost, harm) => {
  const plain = { resets: 0, stops: [], lostOperations: [], down: [[]], wrongs: [] };
  const worse = { ...plain, ...cost };
  expect(harmOf("an unrelated stateless service", worse, plain)).toEqual([harm]);
  expect(harmOf("an unrelated stateless service", worse, worse)).toEqual([]);
});
