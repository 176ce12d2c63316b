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

// What a seed plays changes with the product's timing, so one alone need not have any.
test("slow seeds 11, 13 and 15 have operations of several plans at once", () => {
  const overlaps = [11, 13, 15].map((seed) => play(seed, false));
  expect(Math.max(...overlaps)).toBeGreaterThan(0);
});

test("slow seed 12 acts the same in another spelling", () => {
  expect(play(12, false, false)).toBeGreaterThan(0);
});

test("with one plan at a time, there are none", () => expect(play(13, true)).toBe(0));

test("seed 176: a failed instance with notifications is stopped, although each plan clears its failure", () => {
  play(176, false);
});
