/**
 * Two nodes with a quorum device and without fencing: each part in turn is lost, cut off or frozen. The service never runs twice,
 * and in the end it runs on exactly one node.
 */
import { expect, setDefaultTimeout, test } from "bun:test";
import { element } from "../../lib/base/xml/node.ts";
import { DEVICE_HOST } from "../../lib/simulator/quorum-device.ts";
import type { SimNode } from "../../lib/simulator/sim-node.ts";
import { World } from "../../lib/simulator/world.ts";
import { COMPUTING_LIMIT_MS } from "../suite/limits.ts";
import { simulate } from "./run.ts";
import { Workload } from "./workload.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const SERVICE = "db";
const SEEDS = Number(process.env["DEVICE_SEEDS"] ?? 2);
const FROZEN_MS = 60_000;
const WATCH_MS = 45_000;

/** A cluster that runs one service on `holder`. */
interface Scene {
  readonly world: World;
  readonly holder: SimNode;
  readonly other: SimNode;
}

function open(seed: number): Scene {
  const world = new World(
    seed,
    { nodes: 2, form: "nodelist", hasDevice: true, keepLogs: true },
    { started() {}, stopped() {}, clientMessage() {}, stepped() {}, scheduled() {} },
  );
  const workload = new Workload(world);
  for (const sim of world.nodes) world.start(sim);
  world.run(8000);
  const [first, second] = world.nodes as [SimNode, SimNode];
  workload.option(first, "stonith-enabled", "false");
  const place = world.prng.chance(0.5) ? first : second;
  const primitive = element("primitive", {
    id: SERVICE,
    class: "ocf",
    provider: "pacemaker",
    type: "Dummy",
  });
  const location = element("rsc_location", {
    id: "home",
    rsc: SERVICE,
    node: place.name,
    score: "50",
  });
  workload.request(first, "cib_modify", "resources", element("resources", {}, [primitive]), "");
  workload.request(first, "cib_modify", "constraints", element("constraints", {}, [location]), "");
  world.run(20_000);
  const [on] = world.agents.nodesOf(SERVICE);
  expect(on).toBe(place.id);
  return { world, holder: place, other: place === first ? second : first };
}

const cut = ({ network }: World, a: number, b: number) =>
  network.partition(new Set([a]), new Set([b]));

/** What happens, and where the service must run in the end; undefined: on either node. */
const faults: readonly {
  readonly title: string;
  readonly strike: (scene: Scene) => void;
  readonly ends?: "holder" | "other";
  /** Something that must be in the log. */
  readonly logs?: RegExp;
}[] = [
  {
    title: "the node with the service loses its power",
    strike: ({ world, holder }) => world.crash(holder),
    ends: "other",
  },
  {
    title: "the other node loses its power",
    strike: ({ world, other }) => world.crash(other),
    ends: "holder",
  },
  {
    title: "the other node leaves cleanly",
    strike: ({ world, other }) => world.terminate(other),
    ends: "holder",
  },
  {
    title: "the host of the device is reset",
    strike: ({ world }) => world.device!.resetServer(1000),
    ends: "holder",
  },
  {
    title: "the nodes lose each other, but both reach the device",
    strike: ({ world, holder, other }) => cut(world, holder.id, other.id),
  },
  {
    title: "the nodes lose each other, and later the winner loses the device",
    strike: ({ world, holder, other }) => {
      cut(world, holder.id, other.id);
      world.after(20_000, () => cut(world, world.agents.nodesOf(SERVICE)[0]!, DEVICE_HOST));
    },
    // The second node waits again, although it has known for long that the first one is missing.
    logs: /no contact with qnetd.*has the vote.*waiting 1.53 s \(takeover-delay\)/s,
  },
  {
    title: "the node with the service is cut off from everything",
    strike: ({ world, holder, other }) => {
      cut(world, holder.id, other.id);
      cut(world, holder.id, DEVICE_HOST);
    },
    ends: "other",
  },
  {
    title: "the other node is cut off from everything",
    strike: ({ world, holder, other }) => {
      cut(world, other.id, holder.id);
      cut(world, other.id, DEVICE_HOST);
    },
    ends: "holder",
  },
  {
    title: "the device is cut off",
    strike: ({ world, holder, other }) => {
      cut(world, holder.id, DEVICE_HOST);
      cut(world, other.id, DEVICE_HOST);
    },
    ends: "holder",
  },
  {
    title: "the server freezes",
    strike: ({ world }) => world.device!.freezeServer(FROZEN_MS),
    ends: "holder",
  },
  {
    title:
      "the device's program on the node with the service freezes, and the nodes lose each other",
    strike: ({ world, holder, other }) => {
      world.device!.freeze(holder.id, FROZEN_MS);
      cut(world, holder.id, other.id);
    },
    ends: "other",
  },
  {
    title: "the device's program on the node with the service dies, and the nodes lose each other",
    strike: ({ world, holder, other }) => {
      world.device!.kill(holder.id);
      cut(world, holder.id, other.id);
    },
    ends: "other",
  },
  {
    title: "corosync freezes on the node with the service",
    strike: ({ world, holder }) => world.freezeCorosync(holder, FROZEN_MS),
    ends: "other",
  },
  {
    title: "corosync freezes on the other node",
    strike: ({ world, other }) => world.freezeCorosync(other, FROZEN_MS),
    ends: "holder",
  },
];

for (const { title, strike, ends, logs } of faults) {
  test(`${title}: the service runs on exactly one node`, () => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      const scene = open(seed);
      const { world, holder, other } = scene;
      const logFrom = world.nodes.map((sim) => sim.log.length);
      strike(scene);
      const log = () =>
        world.nodes
          .flatMap((sim, at) => sim.log.slice(logFrom[at]))
          .toSorted((a, b) => Number.parseFloat(a) - Number.parseFloat(b))
          .join("\n");
      const watch = (ms: number) => {
        for (const until = world.now + ms; world.now < until; world.run(world.now + 10)) {
          const count = world.agents.nodesOf(SERVICE).length;
          // Whoever has the service and keeps it goes on without a pause.
          if (count === 0 && ends === "holder") {
            throw new Error(`seed ${seed}: pauses at ${world.now}\n${log()}`);
          }
          if (count > 1) throw new Error(`seed ${seed}: runs twice at ${world.now}\n${log()}`);
        }
      };
      watch(WATCH_MS);
      const found = world.agents.nodesOf(SERVICE);
      const allowed = ends === undefined ? [holder.id, other.id] : [scene[ends].id];
      if (found.length !== 1 || !allowed.includes(found[0]!)) {
        throw new Error(`seed ${seed}: runs on ${found.join(" ") || "no node"}\n${log()}`);
      }
      if (logs !== undefined) expect(log()).toMatch(logs);
      world.network.heal();
      watch(WATCH_MS);
      expect(world.agents.nodesOf(SERVICE).length).toBe(1);
    }
  });
}

/** Seeds of random faults that once broke an invariant, and what was wrong. */
const ledger: readonly (readonly [seed: number, was: string])[] = [
  [
    104,
    "a change on a single node counted as made by a quorum, and the next one with the vote did not have it",
  ],
  [322, "two rounds that had quorum only through the device had the same number"],
];

test.each(ledger)("random faults, seed %d: %s", (seed) => {
  expect(simulate(seed, { nodes: 2, minutes: 1, device: true }).steps).toBeGreaterThan(1000);
});
