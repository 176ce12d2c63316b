/** The timers of a new cluster give the same times at any size. FAILOVER=full takes all sizes, and 30 power cuts at each. */
import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { TIMERS } from "../timers.ts";
import {
  addressS,
  formingS,
  logged,
  losing,
  open,
  pause,
  powerCut,
  rejoinS,
  VIP,
} from "./networks.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const IS_FULL = process.env["FAILOVER"] === "full";
const seeds = (full: number): number[] =>
  Array.from({ length: IS_FULL ? full : 1 }, (_, at) => at + 1);

describe.each(IS_FULL ? [3, 8, 16, 32] : [3, 8])("%d nodes", (nodes) => {
  const options = { nodes, ...TIMERS.new };

  test.each(seeds(3))(
    "fencing begins within 6.5 s, and the host is back within 1 s, seed %d",
    (seed) => {
      const { stage, victim, fencingS } = powerCut(options, seed);
      expect(fencingS).toBeLessThan(6.5);
      expect(rejoinS(stage, victim)).toBeLessThan(1);
    },
  );

  test.each(seeds(3))("a stateless address moves within 9 s, seed %d", (seed) => {
    expect(addressS(options, seed)).toBeLessThan(9);
  });

  test.each(seeds(3))("a pause of 5.5 s costs nothing, seed %d", (seed) => {
    const stage = open(`${VIP}\nlocation home vip 100: server${5 + seed}`, options, seed);
    const since = stage.world.now;
    pause(stage, 5 + seed, 5500);
    stage.pass(15);
    expect(logged(stage, since, /Members left|non-primary|unable to form|vip_stop/)).toEqual([]);
  });

  test.each(seeds(3))("with 5 %% loss, the cluster forms within 10 s, seed %d", (seed) => {
    expect(formingS(options, seed, 0.05)).toBeLessThan(10);
  });

  test.each(seeds(30))("with 5 %% loss, a power cut harms nobody else, seed %d", (seed) => {
    expect(powerCut(options, seed, losing(0.05)).harmed).toEqual([]);
  });
});
