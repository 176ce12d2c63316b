/** One host with a bad link never stops the others, and no loss of packets doubles an address. FAILOVER=full tries more. */
import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { TIMERS } from "../timers.ts";
import {
  burst,
  idsOf,
  impair,
  isWhole,
  logged,
  losing,
  open,
  pause,
  powerCut,
  VIP,
  watchMargin,
  withoutQuorum,
} from "./networks.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const IS_FULL = process.env["FAILOVER"] === "full";
const SEEDS = IS_FULL ? [1, 2, 3, 4, 5, 6] : [1];
const both = (flaws) => ({ in: flaws, out: flaws });
const SLOW = { bytesPerSecond: 32_000 };
const SMALL = { largestBytes: 1000 };

/** With the number of attributes of 100 kB that are then sent. */
const LINKS = [
  ["is slow", both(SLOW), 8],
  ["loses large packets", both(SMALL), 1],
  ["loses a fifth", both({ lossRate: 0.2 }), 0],
  ["loses half", both({ lossRate: 0.5 }), 0],
  ["loses packets in bursts", both({ lossRate: 0.3, burstMs: 1000 }), 0],
  ...(IS_FULL
    ? [
        ["receives slowly", { in: SLOW }, 8],
        ["sends slowly", { out: SLOW }, 8],
        ["has a rate limit", both({ ...SLOW, bufferBytes: 16_000, isPoliced: true }), 8],
        ["receives no large packets", { in: SMALL }, 1],
        ["sends no large packets", { out: SMALL }, 1],
        ["has a round trip of 1 s", both({ delayMs: 500 }), 1],
      ]
    : []),
];

function withBadHost(options, seed: number, flaws, attributes: number) {
  const [bad, sender] = [seed, seed + (seed >> 2)].map((at) => `server${6 + (at % options.nodes)}`);
  const stage = open(`${VIP}\nlocation home vip 100: ${bad}`, options, seed);
  const [since, margin] = [stage.world.now, watchMargin(stage)];
  impair(stage, [stage.node(bad).id], flaws);
  burst(stage, sender, attributes);
  stage.pass(60);
  const stopped = withoutQuorum(stage, since).filter((name) => name !== bad);
  return { stage, since, outcome: { seed, stopped, isDoubled: margin() < 0 } };
}

const clusters = (IS_FULL ? [3, 5] : [3]).flatMap((nodes) =>
  ["knet", "udpu"].flatMap((transport) => ["new", "old"].map((age) => [nodes, transport, age])),
);

describe.each(clusters)("%d nodes on %s with %s timers", (nodes, transport, age) => {
  test.each(LINKS)("the others keep their quorum if a link %s", (_, flaws, attributes) => {
    for (const seed of SEEDS) {
      const { outcome } = withBadHost(
        { nodes, transport, ...TIMERS[age] },
        seed,
        flaws,
        attributes,
      );
      expect(outcome).toEqual({ seed, stopped: [], isDoubled: false });
    }
  });
});

describe("a link that is down more than it is up", () => {
  const OUTAGES = both({ lossRate: 0.5, burstMs: 3000 });

  test.each([
    ["its host is the representative, and never creates the commit token", OUTAGES, "udpu", 12],
    ["its host has missed a healthy one, and says so", OUTAGES, "udpu", 9],
    ["it loses the token, but no join", both({ lossRate: 0.7 }), "knet", 4],
    ["its host is the representative, and hardly receives", { in: { lossRate: 0.8 } }, "knet", 6],
  ])("costs the others nothing if %s", (_, flaws, transport, first) => {
    for (const seed of IS_FULL ? Array.from({ length: 40 }, (_, at) => at + 1) : [first]) {
      const { outcome } = withBadHost({ nodes: 3, transport, ...TIMERS.old }, seed, flaws, 0);
      expect(outcome).toEqual({ seed, stopped: [], isDoubled: false });
    }
  });

  test("its host blames nobody while it hears neither of the others", () => {
    const options = { nodes: 3, transport: "udpu", ...TIMERS.old };
    const stopped = (seed) => withBadHost(options, seed, OUTAGES, 0).outcome.stopped;
    expect([26, 32, 98, 124, 149].flatMap(stopped)).toEqual([]);
  });
});

describe("a cut between two nodes costs no third one its quorum", () => {
  const paused = (ms: number) => (stage, id: number) => pause(stage, id, ms);

  function harmsThird(transport: string, nodes: number, disturb, seed: number): boolean {
    const [one, other, third] = [0, 1, 2].map((at) => 6 + ((seed + at) % nodes));
    const options = { nodes, transport, ...TIMERS.new };
    const stage = open(`${VIP}\nlocation home vip 100: server${other}`, options, seed);
    disturb(stage, third);
    stage.pass(10);
    const since = stage.world.now;
    stage.world.network.cutOneWay(one, other);
    stage.world.network.cutOneWay(other, one);
    stage.pass(16);
    const ends = [`server${one}`, `server${other}`];
    return withoutQuorum(stage, since).some((name) => !ends.includes(name));
  }

  test.each([
    ["a short pause of that one", "knet", 5, paused(900), [1, 2, 3, 4, 5]],
    ["a short pause of that one", "knet", 4, paused(900), [3]],
    ["a long pause of that one", "udpu", 4, paused(3000), [1, 2, 3, 4]],
    ["a loss of 1 % on all links", "knet", 4, losing(0.01), [1, 2, 3, 4, 5, 6, 7, 8]],
    ["a loss of 1 % on all links", "knet", 5, losing(0.01), [6]],
    ["the loss of its only join", "knet", 5, losing(0.01), [11]],
    ["the loss of its only join", "udpu", 5, losing(0.05), [12, 42, 47]],
    [
      "the loss of the join in which one end blames the other",
      "udpu",
      4,
      losing(0.05),
      [19, 68, 71, 76],
    ],
  ])("after %s, on %s with %d nodes", (_, transport, nodes, disturb, seeds) => {
    expect(seeds.filter((seed) => harmsThird(transport, nodes, disturb, seed))).toEqual([]);
  });
});

describe.each(["new", "old"])("with %s timers, a host that is cut off gets its time", (age) => {
  test.each([4000, 4500, 4900])("also if a ring without quorum drops it: %d ms", (awayMs) => {
    const options = { nodes: 3, transport: "udpu", ...TIMERS[age] };
    const stage = open(`${VIP}\nlocation home vip 100: server7`, options, 1);
    const [{ world }, third, margin] = [stage, stage.node("server8"), watchMargin(stage)];
    const cutOff = () => world.network.partition(new Set([7]), new Set([6, 8]));
    cutOff();
    third.node.corosync.ringEvents.push({ kind: "leave" });
    while (stage.node("server6").node.corosync.ring.state === "operational")
      world.run(world.now + 0.5);
    world.crash(third);
    world.after(awayMs, () => world.start(third));
    stage.pass(3);
    // It hears the others for a moment, and so begins its wait for consensus again.
    world.network.heal();
    world.network.cutOneWay(7, 6);
    stage.pass(0.1);
    cutOff();
    stage.pass(14);
    expect(stage.hostsOf("vip")).toMatch(/^server[68]$/);
    expect(margin()).toBeGreaterThan(0);
  });
});

test("the others name a host that holds them up, and take it back when its link is well", () => {
  const options = { nodes: 3, transport: "udpu", ...TIMERS.new };
  const { stage, since } = withBadHost(options, 1, both(SMALL), 1);
  const lines = logged(stage, since, /do not get through its link/);
  expect(new Set(lines.map((line) => /(server\d).*Node (\d)/.exec(line).slice(1).join()))).toEqual(
    new Set(["server6,7", "server8,7"]),
  );
  expect(stage.view("server6").membership.members).toEqual([6, 8]);
  const recorded = (name: string) =>
    stage
      .node(name)
      .node.corosync.ring.badLinks(stage.world.now)
      .map(({ nodeId }) => nodeId);
  expect(["server6", "server7", "server8"].map(recorded)).toEqual([[7], [7], [7]]);
  stage.world.network.heal();
  stage.event(() => {});
  expect(stage.until("all are members", () => isWhole(stage), 300)).toBeLessThan(150);
});

describe.each([
  ["5 % loss and late timers", {}, 0.05, 0],
  ["5 % loss with old timers", TIMERS.old, 0.05, 0],
  ["5 % loss on udpu", { transport: "udpu" }, 0.05, 0],
  ["5 % loss on two links", { hasSecondLink: true }, 0.05, 0],
  ["a round trip of 100 ms", {}, 0, 50],
])("%s", (_, options, lossRate, delayMs) => {
  const cluster = { nodes: 5, ...TIMERS.new, ...options };
  const spoil = ({ world }, ids): void => {
    world.lateTimersMs = 20;
    world.network.lossRate = lossRate;
    if (delayMs > 0) world.network.impair({ from: ids, to: ids, link: 0 }, { delayMs });
  };

  test.each(SEEDS)("nobody is dropped in two minutes, seed %d", (seed) => {
    const stage = open(VIP, cluster, seed);
    const since = stage.world.now;
    spoil(stage, idsOf(stage));
    stage.pass(120);
    expect(logged(stage, since, /Members left|non-primary|unable to form/)).toEqual([]);
  });

  test.each(SEEDS)("a power cut harms nobody else, seed %d", (seed) => {
    expect(powerCut(cluster, seed, (stage) => spoil(stage, idsOf(stage))).harmed).toEqual([]);
  });
});

describe("a pair on a long path, of which one host reboots just before it is left out", () => {
  function rebooted(options, seed: number, roundTripMs: number, afterMs: number) {
    const cluster = { nodes: 2, ...TIMERS.new, ...options };
    const stage = open(`${VIP}\nlocation home vip 100: server6`, cluster, seed);
    const [{ world }, peer] = [stage, stage.node("server7")];
    impair(stage, [7], both({ delayMs: roundTripMs / 2 }));
    stage.pass(3);
    const since = world.now;
    world.crash(peer);
    world.after(afterMs, () => world.start(peer));
    stage.pass(30);
    return { isWhole: isWhole(stage), hasStopped: withoutQuorum(stage, since).includes("server6") };
  }

  test.each([5000, 5200, 5300])("with a device, the other keeps its quorum: %d ms", (afterMs) => {
    expect(rebooted({ hasDevice: true }, 1, 160, afterMs)).toEqual({
      isWhole: true,
      hasStopped: false,
    });
  });

  test.each([100, 250])(
    "they do not fail each other in one ring after the other: %d ms",
    (roundTripMs) => {
      const delays = Array.from({ length: 16 }, (_, at) => 4700 + 50 * at);
      expect(
        delays.filter((ms) => !rebooted({ isTwoNode: true }, 1, roundTripMs, ms).isWhole),
      ).toEqual([]);
    },
  );
});
