/** A large cluster is rehearsed like a small one, but what happens before it runs takes next to no time. */
import { expect, setDefaultTimeout, test } from "bun:test";
import { rehearsedCluster } from "../../../../lib/features/rehearse/cluster.ts";
import { ringConfig } from "../../../../lib/features/rehearse/ring.ts";
import { Stage } from "../../../../lib/features/rehearse/stage.ts";
import { COMPUTING_LIMIT_MS } from "../../../suite/limits.ts";
import { cibOf, secondsWithout, trialOf } from "./clusters.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const NODES = 12;
const SERVICES = 100;

const numbers = (count: number) => Array.from({ length: count }, (_, at) => at + 1);

const clusterOf = (nodes: number, services: number, knowledge = {}) =>
  rehearsedCluster(
    cibOf(
      [
        ...numbers(nodes).map((id) => `node ${id}: node${id}`),
        ...numbers(services).map(
          (id) => `primitive s${id} ocf:heartbeat:Dummy op monitor interval=5s`,
        ),
        "property stonith-enabled=false",
      ].join("\n"),
    ),
    knowledge,
  );

const cluster = clusterOf(NODES, SERVICES);

test("its start does not take a step of every node for each probe, or a round for each node", () => {
  const { running, world, controller } = new Stage(cluster, 1);
  expect(controller?.membership.roundSeq).toBe(1);
  expect(running).toHaveLength(SERVICES);
  // An instruction and a result for each probe would travel to all nodes.
  expect(world.steps).toBeLessThan(2 * NODES * SERVICES * NODES);
});

test("a service that dies there comes back, after its monitor has noticed", () => {
  const seconds = secondsWithout(trialOf(cluster, "service", "s7"), "s7");
  expect(seconds).toBeGreaterThan(0);
  expect(seconds).toBeLessThan(15);
});

test("without timers in its file, its ring gives up a lost node late, and the rehearsal waits for that", () => {
  const nodes = numbers(16).map((id) => `node {\nring0_addr: 10.0.0.${id}\nnodeid: ${id}\n}\n`);
  const conf = `totem {\nversion: 2\ntransport: udpu\n}\nnodelist {\n${nodes.join("")}}
quorum {\nprovider: corosync_votequorum\n}\n`;
  const wide = clusterOf(16, 1, { config: ringConfig(conf, "corosync.conf") });
  const { winners } = trialOf(wide, "service", "s1");
  const host = winners["s1"]![0]!;
  const trial = trialOf(wide, "power", host);
  expect(trial.missing).toEqual([]);
  // Token, consensus, and the time that the lost node has to stop.
  expect(secondsWithout(trial, "s1")).toBeGreaterThan(30);
});
