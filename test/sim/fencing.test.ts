/**
 * Whole nodes with a power switch, under faults: nothing ever runs twice, only one instance is promoted, and there are no
 * more copies than configured. Also, faults that are planted in the fencer and the controller are each found by a scene.
 */

import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { join } from "node:path";
import { COMPUTING_LIMIT_MS } from "../suite/limits.ts";
import { fencingMutants } from "./fencing-mutants.ts";
import { simulate } from "./run.ts";
import { firstSeeds } from "./seeds.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const SEEDS = 6;
const MINUTES = 0.6;
/** Seeds that once broke an invariant, and what was wrong. */
const LEDGER: readonly (readonly [seed: number, was: string])[] = [
  [
    144,
    "a manager that was left out joined again, and the audit confused two rounds of the same members",
  ],
  [
    700_000_232,
    "members that knew different node names computed different CIBs from the same round",
  ],
  [
    700_002_771,
    "a fencing operation that had ended was started again, and the next one waited for it forever",
  ],
  [
    710_001_041,
    "a member that had not known a lost node's manager fenced the node after all others had spared it",
  ],
  [
    800_000_723,
    "a power switch reported success early, and the node was on the ring again before its power was cut",
  ],
  [
    800_002_358,
    "the status was emptied, and a member that was lost before it could publish its own again was not fenced",
  ],
  [
    800_007_982,
    "all managers had restarted and no longer knew the name of a node on the ring, so a power switch that reported success early was believed",
  ],
  [
    800_010_400,
    "a node that returned while it was being fenced became the controller, and did not know that the fencing was directed against its own boot",
  ],
];

function replay(seed: number): void {
  try {
    simulate(seed, { nodes: 3, minutes: MINUTES, fencing: true });
  } catch (error) {
    const command = `npm run test:sim -- --seed ${seed} --nodes 3 --minutes ${MINUTES} --fencing --log`;
    throw new Error(`seed ${seed}: ${String(error)}; replay: ${command}`);
  }
}

describe("whole nodes with a power switch", () => {
  test.each(firstSeeds(SEEDS))("seed %d", (seed) => replay(seed));
  for (const [seed, was] of LEDGER) test(`ledger: seed ${seed}: ${was}`, () => replay(seed));
});

describe("a scene fails if", () => {
  const preload = join(import.meta.dir, "fencing-mutants.ts");
  const scenes = ["proof", "sparing"].map((name) =>
    join(import.meta.dir, `scenes/${name}.test.ts`),
  );
  for (const { name, scene } of fencingMutants) {
    test(name, async () => {
      const argv = [
        process.execPath,
        "test",
        "--timeout=60000",
        "--preload",
        preload,
        ...scenes,
        "-t",
        scene,
      ];
      const env = { ...process.env, FENCING_MUTANT: name };
      const child = Bun.spawn(argv, { env, stdout: "ignore", stderr: "pipe", stdin: "ignore" });
      expect(await new Response(child.stderr).text()).toMatch(
        /^ 0 pass\n.* filtered out\n 1 fail$/m,
      );
    });
  }
});
