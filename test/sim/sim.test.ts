/** Whole nodes under faults: seeded histories that are audited at every step and must come to rest after healing. */

import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { COMPUTING_LIMIT_MS } from "../suite/limits.ts";
import { nodeLedger } from "./node-ledger.ts";
import { type RunResult, simulate } from "./run.ts";
import { firstSeeds } from "./seeds.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const SEEDS = 4;
const MINUTES = 0.6;

/** Runs one history; a violation names the seed that replays it. */
function replay(seed: number, nodes: number, minutes: number): RunResult {
  try {
    return simulate(seed, { nodes, minutes });
  } catch (error) {
    const command = `npm run test:sim -- --seed ${seed} --nodes ${nodes} --minutes ${minutes} --log`;
    throw new Error(`seed ${seed}: ${String(error)}; replay: ${command}`);
  }
}

describe("whole nodes under faults", () => {
  test.each(firstSeeds(SEEDS))("seed %d", (seed) => {
    expect(replay(seed, 3, MINUTES).steps).toBeGreaterThan(1000);
  });

  test("the same seed gives the same history, and another seed a different one", () => {
    expect(replay(7, 3, 0.1)).toEqual(replay(7, 3, 0.1));
    expect(replay(7, 3, 0.1).hash).not.toBe(replay(8, 3, 0.1).hash);
  });

  for (const line of nodeLedger) {
    test(`ledger: seed ${line.seed}: ${line.was}`, () => {
      expect(replay(line.seed, line.nodes, line.minutes).steps).toBeGreaterThan(1000);
    });
  }
});
