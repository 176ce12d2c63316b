/** With another cluster manager in the ring, ours start nothing (lib/SAFETY.md "Safety rules" 11). */
import { expect, setDefaultTimeout, test } from "bun:test";
import { World } from "../../lib/simulator/world.ts";
import { COMPUTING_LIMIT_MS } from "../suite/limits.ts";
import { ForeignManager } from "./foreign-manager.ts";
import { simulate } from "./run.ts";
import { plan, Workload } from "./workload.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const REASON =
  "Another cluster manager is active on this ring (crmd, cib): no resources are started";

test("beside another manager, resources keep running, but failed ones stay down and the log says why; once it has left, all run again", () => {
  const nothing = { stopped() {}, clientMessage() {}, scheduled() {} };
  let foreign: ForeignManager | undefined;
  const world = new World(
    3,
    { nodes: 3, form: "nodelist", keepLogs: true },
    {
      ...nothing,
      started: (nodeId, resource) => foreign?.auditStart(nodeId, resource),
      stepped: (sim) => foreign?.stepped(sim),
    },
  );
  const workload = new Workload(world);
  const { resources, xml } = plan(world, false);
  const [first, , home] = world.nodes;
  const pass = (ms: number) => world.run(world.now + ms);
  const running = () => resources.filter((id) => world.agents.nodesOf(id).length === 1);
  for (const sim of world.nodes) world.start(sim);
  pass(5000);
  workload.option(first!, "stonith-enabled", "false");
  workload.request(first!, "cib_modify", "resources", xml, "");
  pass(5000);
  world.terminate(home!);
  pass(5000);
  expect(home!.isUp).toBe(false);
  expect(running()).toEqual([...resources]);

  foreign = new ForeignManager(world, home!);
  foreign.enter();
  pass(8000);
  const [victim] = resources;
  world.agents.die(world.now, world.agents.nodesOf(victim!)[0]!, victim!);
  pass(40_000);
  expect(running()).toEqual(resources.slice(1));
  expect(world.nodes.flatMap((sim) => sim.log).join("\n")).toContain(REASON);

  foreign.leave();
  pass(10_000);
  expect(running()).toEqual([...resources]);
});

test("nothing starts beside another manager, even under faults", () => {
  // Seed 3: a node without quorum kept its resources, because it made no plan beside another manager.
  for (let seed = 1; seed <= 6; seed++) {
    const run = () => simulate(seed, { nodes: 4, minutes: 0.6, foreign: true });
    expect(
      run,
      `npm run test:sim -- --seed ${seed} --nodes 4 --minutes 0.6 --foreign --log`,
    ).not.toThrow();
  }
});
