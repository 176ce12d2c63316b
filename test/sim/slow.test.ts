/** A few slow seeds (slow/run.ts). */
import { expect, setDefaultTimeout, test } from "bun:test";
import { COMPUTING_LIMIT_MS } from "../suite/limits.ts";
import { SlowRun } from "./slow/run.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

function play(seed: number, serial: boolean, plain = true): number {
  const run = new SlowRun(seed, { serial, plain });
  const command = `npm run test:sim -- --slow${serial ? " --serial" : ""} --seed ${seed} --log`;
  expect(() => run.run(), command).not.toThrow();
  return run.cluster.interference.overlaps;
}

test.each([11, 13, 15])("slow seed %d has operations of several plans at once", (seed) =>
  expect(play(seed, false)).toBeGreaterThan(0),
);

test("slow seed 12 acts the same in another spelling", () => {
  expect(play(12, false, false)).toBeGreaterThan(0);
});

test("with one plan at a time, there are none", () => expect(play(13, true)).toBe(0));

test("seed 176: a failed instance with notifications is stopped, although each plan clears its failure", () => {
  play(176, false);
});
