/** A few wide seeds (wide/run.ts), and that their own audits notice a cluster that lies or does not recover. */
import { expect, setDefaultTimeout, test } from "bun:test";
import { mapElements, withAttr } from "../../lib/base/xml/node.ts";
import { cibDoc } from "../../lib/pacemaker/cib/document.ts";
import { COMPUTING_LIMIT_MS } from "../suite/limits.ts";
import { auditRecovery } from "./audits/recovery.ts";
import { auditStatus } from "./audits/status.ts";
import { Cluster } from "./wide/cluster.ts";
import { openings } from "./wide/openings.ts";
import { WideRun } from "./wide/run.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

/** Fabric fencing, a switch with watchdogs, and no fencing. */
const SEEDS = [201, 202, 205];

test.each(SEEDS)("wide seed %d", (seed) => {
  const run = new WideRun(seed);
  expect(() => run.run(), `npm run test:sim -- --wide --seed ${seed} --log`).not.toThrow();
  expect(run.cluster.twins.steps).toBeGreaterThan(500);
});

/** Returns three nodes with a power switch, at rest, and the one that runs r1. */
function atRest() {
  const cluster = new Cluster(215, { plain: true });
  cluster.pass(10_000);
  openings[0].play(cluster, new Map());
  const { world } = cluster;
  return { cluster, world, busy: world.nodes.find(({ id }) => world.agents.isRunning(id, "r1")) };
}

test("the audit of the status notices a service that has died, and one that nobody knows of", () => {
  const { world, busy } = atRest();
  world.agents.die(world.now, busy.id, "r1");
  expect(() => auditStatus(world, world.nodes, ["r1"])).toThrow("where it does not run");
  world.agents.running.set("r1", new Set(world.nodes.map(({ id }) => id)));
  expect(() => auditStatus(world, world.nodes, ["r1"])).toThrow("where it runs");
});

test("the audit of the status notices a CIB that names another controller, or denies quorum", () => {
  const { world } = atRest();
  const [sim] = world.nodes;
  const { doc, context } = world.view(sim);
  for (const name of ["dc-uuid", "have-quorum"]) {
    context.doc = cibDoc(withAttr(doc.root, name, "0"));
    expect(() => auditStatus(world, [sim], [])).toThrow(`shows ${name}=0`);
  }
});

test("twins notice a spelling that means something else", () => {
  const cluster = new Cluster(215, {});
  cluster.twins.spelling.of = (request) =>
    mapElements(request, (one) => (one.name === "op" ? withAttr(one, "timeout", "21s") : one));
  cluster.pass(10_000);
  openings[0].play(cluster, new Map());
  expect(() => cluster.twins.audit()).toThrow("; in the plain spelling");
});

test("the audit of recovery notices a service that is never taken over", () => {
  const { cluster, world, busy } = atRest();
  world.power.mode = "hangs";
  world.crash(busy);
  expect(() => auditRecovery(cluster, [busy])).toThrow("the others carry on");
});
