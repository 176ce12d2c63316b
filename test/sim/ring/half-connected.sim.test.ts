/**
 * Liveness while the network is permanently, but only partly broken: a node that receives nothing but can send, or a dead
 * connection between two nodes. A majority whose members can all reach each other must have a ring nearly all the
 * time, and must never be without one for so long that it gives up its quorum. The other nodes must be back soon after
 * healing.
 */
import { expect, setDefaultTimeout, test } from "bun:test";
import { Prng } from "../../../lib/base/prng.ts";
import { patienceMs } from "../../../lib/corosync/ring-watch.ts";
import { totemTimers } from "../../../lib/corosync/totem/timers.ts";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { Audit } from "./audit.ts";
import { bareEngines } from "./run.ts";
import { World } from "./world.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const timers = totemTimers({ legacy: true });
const minuteMs = 60_000;
/** How long quorum is kept after the loss of the token. */
const quorumKeptMs = patienceMs(timers) - timers.tokenMs;

type Cuts = readonly (readonly [from: number, to: number])[];

function started(seed: number, nodes: number): World {
  const world = new World(seed, nodes, new Audit(), bareEngines(timers));
  for (const node of world.nodes) world.start(node);
  world.run(5 * timers.tokenMs);
  return world;
}

/** Returns the members of each node's ring; "" if it has none. */
function rings(world: World): string[] {
  return world.nodes.map(({ engine }) =>
    engine?.ring.state === "operational" ? engine.ring.members.join() : "",
  );
}

/** Heals all connections. Returns how long it takes until all nodes are in one ring, or a minute if they are not by then. */
function backMs(world: World): number {
  world.links.heal();
  const healed = world.now;
  const all = world.nodes.map(({ id }) => id).join();
  while (rings(world).some((ring) => ring !== all) && world.now - healed < minuteMs) {
    world.run(world.now + 20);
  }
  return world.now - healed;
}

/** Starts three nodes, and then for two minutes drops everything that the first node of each pair sends to the second. */
function share(cuts: Cuts) {
  const world = started(1, 3);
  for (const [from, to] of cuts) world.links.cut(from, to);
  /** Whether there is a ring of two or more nodes that all its members have installed. */
  const hasMajority = () =>
    rings(world).some((ring, _, all) => {
      const ids = ring.split(",").filter((id) => id !== "");
      return ids.length > 1 && ids.every((id) => all[Number(id) - 1] === ring);
    });
  let looks = 0;
  let whole = 0;
  let last = world.now;
  let gapMs = 0;
  for (const end = world.now + 2 * minuteMs; world.now < end; looks++) {
    world.run(world.now + 20);
    if (hasMajority()) {
      whole++;
      last = world.now;
    }
    gapMs = Math.max(gapMs, world.now - last);
  }
  return { whole: whole / looks, gapMs, backMs: backMs(world) };
}

const ids = [1, 2, 3];
const pairs = ids.flatMap((a) => ids.filter((b) => b !== a).map((b) => [a, b] as const));

for (const deaf of ids) {
  test(`a majority remains if node ${deaf} receives nothing`, () => {
    const { whole, gapMs, backMs } = share(pairs.filter(([, to]) => to === deaf));
    expect(whole).toBeGreaterThan(0.85);
    expect(gapMs).toBeLessThan(quorumKeptMs);
    expect(backMs).toBeLessThan(3 * timers.tokenMs);
  });
}

for (const [from, to] of pairs) {
  test(`a majority remains if node ${to} receives nothing from node ${from}`, () => {
    const { whole, gapMs, backMs } = share([[from, to]]);
    expect(whole).toBeGreaterThan(0.85);
    expect(gapMs).toBeLessThan(quorumKeptMs);
    expect(backMs).toBeLessThan(3 * timers.tokenMs);
  });
}

for (const [a, b] of pairs.filter(([from, to]) => from < to)) {
  test(`a majority remains if nodes ${a} and ${b} cannot reach each other`, () => {
    const { whole, gapMs, backMs } = share([
      [a, b],
      [b, a],
    ]);
    expect(whole).toBeGreaterThan(0.85);
    expect(gapMs).toBeLessThan(quorumKeptMs);
    expect(backMs).toBeLessThan(3 * timers.tokenMs);
  });
}

/** Returns all ways in which the link of one pair can be broken. */
function brokenLinks(nodes: number): Cuts[] {
  const all = Array.from({ length: nodes }, (_, index) => index + 1);
  return all.flatMap((a) =>
    all
      .filter((b) => b > a)
      .flatMap((b) => {
        const [there, back] = [[a, b] as const, [b, a] as const];
        return [[there], [back], [there, back]];
      }),
  );
}

/** Returns whether more than half of the nodes are in one ring and have synchronised. */
function hasWorkingMajority(world: World): boolean {
  const working = rings(world).filter((_, at) => !world.nodes[at]?.engine?.synchronising);
  return working.some(
    (ring) => ring !== "" && 2 * working.filter((one) => one === ring).length > world.nodes.length,
  );
}

function cutAll(world: World, cuts: Cuts): World {
  for (const cut of cuts) world.links.cut(...cut);
  return world;
}

/** Splits a running ring into sides for a while, and then repairs everything except `cuts`. */
function afterSplit(world: World, cuts: Cuts, sideOf: (id: number) => number): World {
  for (const { id: from } of world.nodes) {
    for (const { id: to } of world.nodes)
      if (sideOf(from) !== sideOf(to)) world.links.cut(from, to);
  }
  world.run(world.now + 4 * timers.tokenMs);
  world.links.heal();
  return cutAll(world, cuts);
}

const beginnings: Record<string, (seed: number, nodes: number, cuts: Cuts) => World> = {
  "start together": (seed, nodes, cuts) => {
    const world = cutAll(new World(seed, nodes, new Audit(), bareEngines(timers)), cuts);
    for (const node of world.nodes) world.start(node);
    return world;
  },
  "start one by one": (seed, nodes, cuts) => {
    const world = cutAll(new World(seed, nodes, new Audit(), bareEngines(timers)), cuts);
    for (const node of world.nodes) {
      world.start(node);
      world.run(world.now + world.prng.below(timers.consensusMs));
    }
    return world;
  },
  "are in one ring": (seed, nodes, cuts) => cutAll(started(seed, nodes), cuts),
  "were each alone": (seed, nodes, cuts) => afterSplit(started(seed, nodes), cuts, (id) => id),
  "were in two rings": (seed, nodes, cuts) =>
    afterSplit(started(seed, nodes), cuts, (id) => id % 2),
};

for (const [beginning, begin] of Object.entries(beginnings)) {
  test.each([3, 4, 5])(
    `%d nodes that ${beginning} have a majority with one broken link`,
    (nodes) => {
      const without = brokenLinks(nodes).filter((cuts, index) => {
        const world = begin(index + 1, nodes, cuts);
        world.run(world.now + 2 * patienceMs(timers));
        const looks = 300;
        let working = 0;
        for (let look = 0; look < looks; look++) {
          world.run(world.now + 100);
          if (hasWorkingMajority(world)) working++;
        }
        // The ring stops for a while whenever it tries again to admit a node.
        return working / looks < 0.7;
      });
      expect(without).toEqual([]);
    },
  );
}

// The token only travels from each member to the next, so it does not notice a broken link in the opposite direction.
test.each([3, 4, 5])(
  "%d nodes deliver the messages of one whose predecessor does not hear it",
  (nodes) => {
    const world = started(1, nodes);
    world.links.cut(3, 2);
    const lines: string[] = [];
    let delivered = 0;
    world.trace = ({ id }, effect) => {
      if (effect.kind === "deliver" && id === 2) delivered++;
      if (effect.kind === "log" && effect.level !== "debug") lines.push(`${id}: ${effect.text}`);
    };
    for (let sent = 1; sent <= 50; sent++) {
      for (const node of world.nodes) world.multicast(node, 100);
      world.run(world.now + 100);
      expect(delivered).toBe(sent * nodes);
    }
    expect(lines.filter((line) => !line.includes("Retransmit List"))).toEqual([
      expect.stringMatching(/^3: Node 2 still misses messages /),
    ]);
    expect(lines.length).toBeLessThanOrEqual(nodes + 1);
  },
);

// Each side waits longer and longer before it lets the other in. These delays must not make them miss each other forever.
test("however long a connection was dead in one direction, the ring is complete soon after healing", () => {
  for (const cut of pairs) {
    for (let seconds = 13; seconds < 150; seconds += 16) {
      const world = started(1, 3);
      world.links.cut(...cut);
      world.run(world.now + seconds * 1000);
      expect([...cut, seconds, backMs(world) < 3 * timers.tokenMs]).toEqual([
        ...cut,
        seconds,
        true,
      ]);
    }
  }
});

test("after any sequence of one-way failures, the ring is complete again within half a minute", () => {
  for (let seed = 1; seed <= 25; seed++) {
    const random = new Prng(seed);
    const nodes = 3 + random.below(4);
    const world = started(seed, nodes);
    for (let left = 2 + random.below(5); left > 0; left--) {
      world.links.heal();
      for (const from of world.nodes) {
        for (const to of world.nodes) if (random.chance(0.25)) world.links.cut(from.id, to.id);
      }
      world.run(world.now + 1000 * (1 + random.below(20)));
    }
    expect([seed, backMs(world) < minuteMs / 2]).toEqual([seed, true]);
  }
});
