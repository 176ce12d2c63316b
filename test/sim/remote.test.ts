/**
 * Clusters with a remote host, under faults: nothing runs there and on a member at once, whether the host is lost, the member that is
 * connected to it, or only the connection; and in the end somebody is connected again.
 */

import { describe, setDefaultTimeout, test } from "bun:test";
import { COMPUTING_LIMIT_MS } from "../suite/limits.ts";
import { simulate } from "./run.ts";
import { firstSeeds } from "./seeds.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const SEEDS = 6;
const MINUTES = 0.6;

function replay(seed: number, fencing: boolean): void {
  try {
    simulate(seed, { nodes: 3, minutes: MINUTES, remote: true, fencing });
  } catch (error) {
    const words = `--seed ${seed} --nodes 3 --minutes ${MINUTES} --remote${fencing ? " --fencing" : ""} --log`;
    throw new Error(`seed ${seed}: ${String(error)}; replay: npm run test:sim -- ${words}`);
  }
}

for (const fencing of [false, true]) {
  describe(`a remote host, ${fencing ? "with" : "without"} fencing`, () => {
    test.each(firstSeeds(SEEDS))("seed %d", (seed) => replay(seed, fencing));
  });
}

test("a connection whose fail count was deleted is tried again after reconnect_interval (seed 12)", () => {
  replay(12, false);
});
