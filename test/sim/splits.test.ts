/** Clusters with stateless services, under splits and under all other faults. */
import { setDefaultTimeout, test } from "bun:test";
import { COMPUTING_LIMIT_MS } from "../suite/limits.ts";
import { simulate } from "./run.ts";
import { firstSeeds } from "./seeds.ts";
import { SplitRun } from "./splits.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

test.each(firstSeeds(3))("splits, seed %d", (seed) => new SplitRun(seed).run());

test("a node that lost the quorum device in a split has it back for the next failover", () =>
  new SplitRun(5_421_332).run());

test.each([false, true])(
  "all faults, with a fence device: %p",
  (fencing) => void simulate(1, { nodes: 3, minutes: 0.5, stateless: true, fencing }),
);
