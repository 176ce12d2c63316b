/** With the timers of `quorate failover`, an address is back in time, and never on two hosts. */
import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { failoverTimers, survivedPauseMs } from "../../../lib/corosync/failover.ts";
import { serviceStatements } from "../../../lib/features/service/resources.ts";
import { serviceAddress } from "../../../lib/pacemaker/cib/service-agents.ts";
import { DEVICE_HOST } from "../../../lib/simulator/quorum-device.ts";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { TIMERS } from "../timers.ts";
import { NO_FENCING, takes } from "./holding.ts";
import { Stage } from "./stage.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const FAILOVER_MS = Number(process.env["FAILOVER_MS"] ?? 3000);
const SEEDS = Number(process.env["FAILOVER_SEEDS"] ?? 1);
/** Unless FAILOVER=full: a node alone, and cuts with which a token timeout is too short. */
const SAMPLE = [0b010111, 0b000101, 0b010001, 0b101000, 0b010000];
const ALL = Array.from({ length: 63 }, (_, at) => at + 1);
const clusters = [
  ["three nodes", { nodes: 3 }, [6, 7, 8]],
  ["two nodes and a device", { nodes: 2, hasDevice: true }, [6, 7, DEVICE_HOST]],
] as const;

const VIP = "primitive vip ocf:pacemaker:Dummy meta stateless=true";
/** The stop is as slow as the timers allow, and the start takes no time. */
const DURATIONS = { "vip stop": 250, "vip start": 1 };

function open(options, seed: number): Stage {
  const stage = Stage.open(VIP, { ...options, failoverMs: FAILOVER_MS }, seed);
  const { takeoverDelayMs } = failoverTimers(stage.world.startOptions.config, FAILOVER_MS);
  takes(stage, DURATIONS);
  stage.configure(`property takeover-delay=${takeoverDelayMs}ms`);
  return stage;
}

/** Returns when the address is at rest on this node, at any point between two tokens or echoes. */
function place(stage: Stage, id: number): void {
  stage.configure(`location home vip 100: server${id}`);
  stage.pass(8 + stage.world.prng.fraction());
  stage.untilRuns("vip", `server${id}`);
}

test.each(clusters)("%s: the address is back in time after a power cut", (_, options) => {
  for (const id of [6, 7]) {
    const stage = open(options, id);
    place(stage, id);
    stage.world.crash(stage.node(`server${id}`));
    stage.pass(FAILOVER_MS / 1000 - 0.3);
    expect(stage.hostsOf("vip")).toMatch(/^server\d$/);
  }
});

/** Returns the sets of cut directions between three hosts with which the address is on two nodes. */
function doublingCuts(openWith: (seed: number) => Stage, hosts: readonly number[]): string[] {
  const directions = hosts.flatMap((a) => hosts.filter((b) => b !== a).map((b) => [a, b]));
  const doubled: string[] = [];
  for (let seed = 1; seed <= SEEDS; seed++) {
    for (const id of hosts.filter((one) => one !== DEVICE_HOST)) {
      const stage = openWith(seed);
      const { network, agents, timers } = stage.world;
      const lossS = (timers.tokenMs + timers.consensusMs) / 1000;
      for (const set of process.env["FAILOVER"] === "full" ? ALL : SAMPLE) {
        const cut = directions.filter((_, at) => (set >> at) & 1);
        place(stage, id);
        agents.watch.started = () => {
          if (agents.nodesOf("vip").length > 1) doubled.push(`on ${id}, cut ${cut.join(" ")}`);
        };
        for (const [from, to] of cut) network.cutOneWay(from, to);
        stage.pass(5 * lossS);
        network.heal();
        stage.pass(2 * lossS);
      }
    }
  }
  return doubled;
}

test.each(clusters)("%s: no set of cut directions doubles the address", (_, options, hosts) => {
  expect(doublingCuts((seed) => open(options, seed), hosts)).toEqual([]);
});

test.each(["new", "old"])(
  "nor does one with the %s default timers, if the address is stateless",
  (age) => {
    const openPlain = (seed: number): Stage => {
      const stage = Stage.open(VIP, { transport: "knet", ...TIMERS[age] }, seed);
      takes(stage, DURATIONS);
      return stage;
    };
    expect(doublingCuts(openPlain, [6, 7, 8])).toEqual([]);
  },
);

/** Replaces the audit that throws at a second copy. Returns a list that collects each resource that starts one. */
function secondCopies({ world: { agents } }: Stage): string[] {
  const doubled: string[] = [];
  agents.durationOf = ({ action }) => (action === "stop" ? 250 : 1);
  agents.watch.started = (_, resource) => {
    if (agents.nodesOf(resource).length > 1) doubled.push(resource);
  };
  return doubled;
}

const SIZES = process.env["FAILOVER"] === "full" ? [3, 4, 5] : [3];

test.each(SIZES.flatMap((nodes) => ["new", "old"].map((age) => [nodes, age])))(
  "%d nodes with the %s default timers and no fencing: no cut of a link or a direction doubles anything",
  (nodes, age) => {
    const ids = Array.from({ length: nodes }, (_, at) => at + 6);
    const lines = ids.map(
      (id) => `primitive v${id} ocf:pacemaker:Dummy\nlocation l${id} v${id} 100: server${id}`,
    );
    const stage = Stage.open([NO_FENCING, ...lines].join("\n"), { nodes, ...TIMERS[age] });
    const doubled = secondCopies(stage);
    const { network, timers, prng } = stage.world;
    const lossS = (timers.tokenMs + timers.consensusMs) / 1000;
    const cuts = ids.flatMap((a) => {
      const outwards = ids.filter((b) => b !== a).map((b) => [a, b]);
      const links = outwards.filter(([, b]) => a < b).map((one) => [one, one.toReversed()]);
      const inwards = outwards.map((one) => one.toReversed());
      return [...outwards.map((one) => [one]), ...links, outwards, inwards];
    });
    for (const cut of cuts) {
      for (const id of ids) stage.untilRuns(`v${id}`, `server${id}`);
      stage.pass(2 + prng.fraction());
      for (const [from, to] of cut) network.cutOneWay(from, to);
      stage.pass(4 * lossS);
      expect({ cut, doubled }).toEqual({ cut, doubled: [] });
      network.heal();
      stage.pass(2 * lossS);
    }
  },
);

describe("chains of addresses", () => {
  const ids = Array.from({ length: 12 }, (_, at) => `ip${at + 1}`);
  const pairs = ids.slice(1).map((id, at) => `order o${at} Mandatory: ${ids[at]} ${id}`);
  const STATELESS = "rsc_defaults stateless=true";
  const GROUP = `group all ${ids.join(" ")}`;
  const SET = `order chain Mandatory: ${ids.join(" ")}`;
  const GROUPS = `group a ${ids.slice(0, 6).join(" ")}\ngroup b ${ids.slice(6).join(" ")}`;

  /** Returns for how many seconds the others wait after the node with the addresses was cut off, and what ran twice. */
  function cutOff(lines: string) {
    const addresses = ids.map(
      (id, at) => `primitive ${id} ocf:heartbeat:IPaddr2 params ip=192.0.2.${at + 1}
        location home-${id} ${id} 100: server7`,
    );
    const stage = Stage.open([...addresses, lines].join("\n"), { failoverMs: 3000 });
    const doubled = secondCopies(stage);
    stage.world.network.partition(new Set([7]), new Set([6, 8]));
    stage.pass(12);
    expect(stage.hostsOf("ip12")).toMatch(/server[68]/);
    return { waitS: Number(/waiting ([\d.]+) s/.exec(stage.log)?.[1]), doubled };
  }

  test.each([
    ["a set", `${STATELESS}\n${SET}`],
    ["orders", `${STATELESS}\n${pairs.join("\n")}`],
    ["optional orders", `${STATELESS}\n${pairs.join("\n").replaceAll("Mandatory", "Optional")}`],
    ["ordered groups", `${STATELESS}\n${GROUPS}\norder o Mandatory: a b`],
    ["a group without fencing", `${NO_FENCING}\n${GROUP}`],
    ["a set, after quorate failover", `${STATELESS}\n${SET}\nproperty takeover-delay=970ms`],
  ])("the wait grows with %s", (_, lines) => {
    expect(cutOff(lines)).toEqual({ waitS: 4.27, doubled: [] });
  });

  test.each([
    [0.97, "no order", STATELESS],
    [
      0.97,
      "a set that is not sequential",
      `${STATELESS}\n${SET.replace(/ip1 (.*)/, "( ip1 $1 )")}`,
    ],
    [0.97, "an order of starts only", `${STATELESS}\n${SET} symmetrical=false`],
    [2.47, "two groups side by side", `${STATELESS}\n${GROUPS}`],
    [5, "a delay set by hand", `${STATELESS}\n${SET}\nproperty takeover-delay=5s`],
    [8.3, "that and a stateless group", `${STATELESS}\n${GROUP}\nproperty takeover-delay=5s`],
  ])("it is %d s with %s", (waitS, _, lines) => {
    expect(cutOff(lines)).toEqual({ waitS, doubled: [] });
  });
});

test("twelve addresses that were added later have all stopped before the first one starts elsewhere", () => {
  const stage = open({ nodes: 3 }, 1);
  const { agents, network } = stage.world;
  const addresses = Array.from({ length: 12 }, (_, at) => serviceAddress(`192.0.2.${at + 10}`));
  const www = {
    name: "www",
    addresses,
    units: [],
    checks: [],
    isStateless: true,
    isOfEarlierRelease: true,
  };
  const lines = serviceStatements(www).map(({ text }) => text);
  agents.durationOf = () => 200;
  stage.configure([...lines, "location first www 50: server7"].join("\n"));
  stage.untilRuns("www-address-12", "server7");
  let copies = 0;
  agents.watch.started = () => {
    copies = Math.max(copies, agents.nodesOf("www-address").length);
  };
  for (const other of [6, 8]) {
    network.cutOneWay(7, other);
    network.cutOneWay(other, 7);
  }
  stage.pass(3 + 11 * 0.7);
  expect(copies).toBe(1);
  expect(stage.hostsOf("www-address-12")).toMatch(/^server[68]$/);
});

describe("with a long consensus", () => {
  const TIMERS = { tokenMs: 540, totem: ["consensus: 4560", "token_coefficient: 0"] };
  const ROUNDS = 4 * SEEDS;

  /** Plays a scene several times, each at another moment. Returns what ran twice, and how many stops there were. */
  function play(scene: (stage: Stage, statedMs: number, holder: number) => void) {
    const stage = Stage.open(VIP, TIMERS);
    const doubled = secondCopies(stage);
    const { world } = stage;
    const result = { doubled: 0, stops: 0, moves: 0 };
    for (let round = 0; round < ROUNDS; round++) {
      const holder = 6 + (round % 2);
      place(stage, holder);
      doubled.length = 0;
      stage.event(() => scene(stage, survivedPauseMs(world.startOptions.config), holder));
      stage.pass(12);
      result.doubled += doubled.length;
      result.stops += stage.count("Initiating stop");
      result.moves += Number(stage.hostsOf("vip") !== `server${holder}`);
      world.network.heal();
      stage.pass(12);
    }
    return result;
  }

  function pause({ world }: Stage, id: number, ms: number): void {
    const sim = world.nodes.find((one) => one.id === id);
    world.freezeCorosync(sim, ms);
    world.stall(sim, ms);
  }

  test("a holder whose corosync hangs gives the address up in time", () => {
    const result = play((stage, _, id) =>
      stage.world.freezeCorosync(stage.node(`server${id}`), 15_000),
    );
    expect(result).toMatchObject({ doubled: 0, moves: ROUNDS });
  });

  test.each([0.3, 0.9])("so does one that is cut off after %d of the stated pause", (part) => {
    const result = play((stage, statedMs, id) => {
      pause(stage, id, part * statedMs);
      stage.world.network.partition(new Set([id]), new Set([13 - id, 8]));
    });
    expect(result).toMatchObject({ doubled: 0, moves: ROUNDS });
  });

  test("a holder that only pauses keeps it", () => {
    const result = play((stage, statedMs, id) => pause(stage, id, statedMs));
    expect(result).toEqual({ doubled: 0, stops: 0, moves: 0 });
  });

  test("nothing stops if all hosts pause for longer, and wake at different times", () => {
    const result = play((stage, statedMs) => {
      for (const { id } of stage.world.nodes)
        pause(stage, id, 2 * statedMs + 0.9 * TIMERS.tokenMs * stage.world.prng.fraction());
    });
    expect(result).toEqual({ doubled: 0, stops: 0, moves: 0 });
  });
});

test.each(clusters)("%s: the stated pause loses no node, and a longer one does", (_, options) => {
  const stage = open(options, 1);
  const pause = (id: number, ms: number, holder = id): number => {
    place(stage, holder);
    stage.event(() => {
      const sim = stage.node(`server${id}`);
      stage.world.freezeCorosync(sim, ms);
      stage.world.stall(sim, ms);
      stage.world.device?.freeze(id, ms);
    });
    stage.pass((2 * FAILOVER_MS) / 1000);
    return stage.count("Lost contact") + stage.count("stop");
  };
  const statedMs = survivedPauseMs(stage.world.startOptions.config);
  for (const id of [6, 7, 6, 7, 6, 7]) expect(pause(id, statedMs)).toBe(0);
  // Not the holder: it would keep the address while it is paused (docs/reference/limits.md).
  expect(pause(7, 2.5 * statedMs, 6)).toBeGreaterThan(0);
});
