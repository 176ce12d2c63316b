/** A host that has paused, and is cut off when it wakes, gives up its address in time, with any timers. FAILOVER=full tries more. */
import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { DEVICE_HOST } from "../../../lib/simulator/quorum-device.ts";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { TIMERS } from "../timers.ts";
import { FENCED, idsOf, logged, open, pause, VIP, watchMargin } from "./networks.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const IS_FULL = process.env["FAILOVER"] === "full";
/** Parts of the longest pause that the ring survives. With corosync's defaults, 0.55 is 4.4 s. */
const PARTS = IS_FULL
  ? [0.1, 0.2, 0.3, 0.4, 0.5, 0.55, 0.6, 0.7, 0.8, 0.9, 0.98]
  : [0.3, 0.55, 0.9];
/** From the end of the pause. */
const CUT_AFTER_MS = IS_FULL ? [-1, 0.3, 1, 3, 60] : [-1, 1];
/** Once the token has gone round again, it is a cut like any other, for which `takeover-delay` has only the time of the stop. */
const leastS = (afterMs: number): number => (afterMs < 60 ? 0.2 : 0);
const CUTS = {
  "cut off": { inwards: true, outwards: true },
  deaf: { inwards: true, outwards: false },
  mute: { inwards: false, outwards: true },
};

function marginS(options, seed: number, part: number, afterMs: number, { inwards, outwards }) {
  const holder = 6 + (seed % options.nodes);
  const stage = open(`${VIP}\nlocation home vip 100: server${holder}`, options, seed);
  const { network, timers } = stage.world;
  const lossMs = timers.tokenMs + timers.consensusMs;
  const pauseMs = part * (lossMs - timers.holdMs);
  const margin = watchMargin(stage);
  pause(stage, holder, pauseMs);
  stage.world.after(pauseMs + afterMs, () => {
    for (const other of [...idsOf(stage), DEVICE_HOST].filter((id) => id !== holder)) {
      if (inwards) network.cutOneWay(other, holder);
      if (outwards) network.cutOneWay(holder, other);
    }
  });
  stage.pass((4 * lossMs) / 1000);
  return margin();
}

describe.each([
  ["the timers of a new cluster", { nodes: 3, ...TIMERS.new }],
  ["corosync's defaults", { nodes: 3, ...TIMERS.old }],
  ["quorate failover 3s", { nodes: 3, failoverMs: 3000 }],
  ["quorate failover 30s", { nodes: 3, failoverMs: 30_000 }],
  ...(IS_FULL
    ? [
        ["five nodes with new timers", { nodes: 5, ...TIMERS.new }],
        ["five nodes with old timers", { nodes: 5, ...TIMERS.old }],
        ["udpu with old timers", { nodes: 3, transport: "udpu", ...TIMERS.old }],
        ["a device with new timers", { nodes: 2, hasDevice: true, ...TIMERS.new }],
        ["a device with old timers", { nodes: 2, hasDevice: true, ...TIMERS.old }],
      ]
    : []),
])("%s", (_, options) => {
  test.each(Object.keys(CUTS))(
    "a holder that is then %s stops 0.2 s before the next starts",
    (cut) => {
      const cases = PARTS.flatMap((part) => CUT_AFTER_MS.map((afterMs) => ({ part, afterMs })));
      const margins = cases.map((one, seed) => ({
        ...one,
        marginS: marginS(options, seed + 1, one.part, one.afterMs, CUTS[cut]),
      }));
      expect(
        margins.filter((one) => !(one.marginS >= leastS(one.afterMs) && one.marginS < Infinity)),
      ).toEqual([]);
    },
  );
});

test.each(["new", "old"])(
  "%s timers: a holder that returns too briefly to synchronise stops before the next starts",
  (age) => {
    const margins = [1, 2, 3].map((seed) => {
      const holder = 6 + (seed % 3);
      const stage = open(
        `${VIP}\nlocation home vip 100: server${holder}`,
        { nodes: 3, ...TIMERS[age] },
        seed,
      );
      const { world } = stage;
      const others = idsOf(stage).filter((id) => id !== holder);
      const cut = () => world.network.partition(new Set([holder]), new Set(others));
      const runUntil = (id: number, members: number): void => {
        const { ring } = stage.node(`server${id}`).node.corosync;
        const [before, end] = [ring.statistics.operational_entered, world.now + 20_000];
        while (ring.statistics.operational_entered === before || ring.members.length !== members) {
          expect(world.now).toBeLessThan(end);
          world.run(world.now + 0.2);
        }
      };
      const margin = watchMargin(stage);
      const lossMs = world.timers.tokenMs + world.timers.consensusMs;
      pause(stage, holder, lossMs + 300);
      cut();
      stage.pass(lossMs / 1000 - 1);
      runUntil(others[0], 2);
      world.network.heal();
      runUntil(holder, 3);
      cut();
      stage.pass((3 * lossMs) / 1000);
      return margin();
    });
    expect(margins.filter((one) => !(one > 0 && one < Infinity))).toEqual([]);
  },
);

test.each([2000, 3000, 4000])(
  "a holder that is cut off as another host joins, and is back for an instant after %d ms, stops in time",
  (afterMs) => {
    const stage = open(`${VIP}\nlocation home vip 100: server7`, { nodes: 5, ...TIMERS.new }, 1);
    const { world } = stage;
    const cut = () => world.network.partition(new Set([7]), new Set([6, 8, 9, 10]));
    const untilGathering = (name: string): void => {
      const count = () => stage.node(name).node.corosync?.ring.statistics.gather_entered ?? 0;
      const [before, end] = [count(), world.now + 1000];
      while (count() <= before && world.now < end) world.run(world.now + 0.05);
      expect(count()).toBeGreaterThan(before);
    };
    world.crash(stage.node("server10"));
    stage.pass(12);
    const margin = watchMargin(stage);
    world.start(stage.node("server10"));
    cut();
    world.run(world.now + afterMs);
    world.network.heal();
    untilGathering("server7");
    cut();
    stage.pass(16);
    expect(margin()).toBeWithin(0, Infinity);
  },
);

describe.each([
  ["new timers", { nodes: 3, ...TIMERS.new }],
  ["old timers", { nodes: 3, ...TIMERS.old }],
  ["five nodes on udpu", { nodes: 5, transport: "udpu", ...TIMERS.new }],
  ["two links", { nodes: 3, hasSecondLink: true, ...TIMERS.new }],
  ["a device", { nodes: 2, hasDevice: true, ...TIMERS.new }],
])("a pause that is longer than the ring waits, with %s", (_, options) => {
  const SEEDS = IS_FULL ? [1, 2, 3, 4, 5, 6, 7, 8, 9, 10] : [1, 2];

  function paused(seed: number) {
    const holder = 6 + (seed % options.nodes);
    const stage = open(`${VIP}\nlocation home vip 100: server${holder}`, options, seed);
    const { tokenMs, consensusMs } = stage.world.timers;
    return { stage, holder, pauseMs: 2 * (tokenMs + consensusMs) };
  }

  /** Returns the seconds for which the address runs twice after its first holder has woken. */
  function doubledS(seed: number, cutAfterMs: number, { inwards, outwards, spared = 0 }): number {
    const { stage, holder, pauseMs } = paused(seed);
    const { world } = stage;
    const others = [...idsOf(stage), DEVICE_HOST].filter((id) => id !== holder);
    watchMargin(stage);
    pause(stage, holder, pauseMs);
    world.after(pauseMs + cutAfterMs, () => {
      for (const other of others.slice(spared)) {
        if (inwards) world.network.cutOneWay(other, holder);
        if (outwards) world.network.cutOneWay(holder, other);
      }
    });
    world.run(world.now + pauseMs);
    expect(world.agents.nodesOf("vip")).toHaveLength(2);
    const wokeAt = world.now;
    while (world.agents.nodesOf("vip").length > 1 && world.now < wokeAt + pauseMs)
      world.run(world.now + 10);
    return (world.now - wokeAt) / 1000;
  }

  test.each(Object.keys(CUTS))("a holder that wakes %s stops within a second", (cut) => {
    const times = SEEDS.flatMap((seed) => [-1, -5000].map((ms) => doubledS(seed, ms, CUTS[cut])));
    expect(Math.max(...times)).toBeLessThan(1);
  });

  test("so does one that is cut off just after a pong", () => {
    const times = SEEDS.flatMap((seed) =>
      [0.3, 1].map((ms) => doubledS(seed, ms, CUTS["cut off"])),
    );
    expect(Math.max(...times)).toBeLessThan(1);
  });

  if (options.nodes > 2)
    test("so does one that still reaches one of the others", () => {
      const times = SEEDS.map((seed) => doubledS(seed, -1, { ...CUTS["cut off"], spared: 1 }));
      expect(Math.max(...times)).toBeLessThan(1);
    });

  test.each([
    ["", 0, 0],
    [", with 5 % loss", 0.05, 0],
    [", with a round trip of 100 ms", 0, 50],
  ])("nothing stops if all hosts pause, and wake within 0.4 s%s", (_, lossRate, delayMs) => {
    for (const seed of SEEDS) {
      const { stage, pauseMs } = paused(seed);
      const [{ world }, ids, since] = [stage, idsOf(stage), stage.world.now];
      world.network.lossRate = lossRate;
      if (delayMs > 0) world.network.impair({ from: ids, to: ids, link: 0 }, { delayMs });
      for (const id of ids) pause(stage, id, pauseMs + 400 * world.prng.fraction());
      stage.pass((2 * pauseMs) / 1000);
      expect(logged(stage, since, /Members left|non-primary|unable to form|vip_stop/)).toEqual([]);
    }
  });
});

test.each([
  ["a fence device", FENCED, {}],
  [
    "watchdogs",
    "property stonith-watchdog-timeout=30s\nprimitive web ocf:pacemaker:Dummy",
    { watchdogMs: 5000 },
  ],
])("with %s, all hosts can pause, and wake a token timeout apart", (_, configuration, options) => {
  const stage = open(configuration, { nodes: 3, tokenMs: 10_000, ...options }, 1);
  const { world } = stage;
  const { tokenMs, consensusMs } = world.timers;
  const [since, pauseMs] = [world.now, 2 * (tokenMs + consensusMs)];
  for (const [at, sim] of world.nodes.entries()) {
    const ms = pauseMs + (at === 0 ? 0 : tokenMs);
    pause(stage, sim.id, ms);
    // The watchdog of a guest pauses with it.
    if (options.watchdogMs) sim.watchdog.feed(ms + options.watchdogMs - 300);
  }
  stage.pass((2 * pauseMs) / 1000);
  expect(logged(stage, since, /Members left|non-primary|unable to form|web_stop/)).toEqual([]);
  expect(world.nodes.filter((sim) => sim.isUp)).toHaveLength(3);
});
