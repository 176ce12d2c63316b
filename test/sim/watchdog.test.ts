/** Nodes without a power switch fence themselves: nothing ever runs twice. */

import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { element } from "../../lib/base/xml/node.ts";
import { World } from "../../lib/simulator/world.ts";
import { COMPUTING_LIMIT_MS } from "../suite/limits.ts";
import { simulate } from "./run.ts";
import { firstSeeds } from "./seeds.ts";
import { Workload } from "./workload.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

test.each(firstSeeds(10))("seed %d", (seed) => {
  const { steps } = simulate(seed, { nodes: 3, minutes: 0.6, watchdog: true });
  expect(steps).toBeGreaterThan(1000);
});

test("an operation continues without its owner if that was restarted (seed 20006)", () => {
  const { steps } = simulate(20006, { nodes: 3, minutes: 0.6, watchdog: true });
  expect(steps).toBeGreaterThan(1000);
});

/** Starts three nodes with a watchdog, and a resource on one of them. */
function cluster(options: Readonly<Record<string, string>> = {}) {
  const world = new World(
    1,
    { nodes: 3, form: "nodelist", watchdogMs: 5000 },
    { started() {}, stopped() {}, clientMessage() {}, stepped() {}, scheduled() {} },
  );
  const workload = new Workload(world);
  for (const sim of world.nodes) world.start(sim);
  world.run(5000);
  const first = world.nodes[0]!;
  const all = { "stonith-watchdog-timeout": "10s", ...options };
  for (const [name, value] of Object.entries(all)) workload.option(first, name, value);
  const dummy = { id: "r", class: "ocf", provider: "pacemaker", type: "Dummy" };
  const resources = element("resources", {}, [element("primitive", dummy)]);
  workload.request(first, "cib_modify", "resources", resources, "");
  world.run(10_000);
  const [on] = world.agents.nodesOf("r");
  const holder = world.nodes.find((sim) => sim.id === on)!;
  const others = world.nodes.filter((sim) => sim !== holder);
  return { world, holder, others };
}

describe("a node that is cut off", () => {
  const cutOff = (options: Readonly<Record<string, string>>) => {
    const { world, holder, others } = cluster(options);
    const ids = new Set(others.map(({ id }) => id));
    world.network.partition(new Set([holder.id]), ids);
    world.run(world.now + 20_000);
    const [on] = world.agents.nodesOf("r");
    expect(ids.has(on!)).toBe(true);
    return holder.watchdog.resets;
  };

  test("survives if it has stopped its resources", () => {
    expect(cutOff({})).toBe(0);
  });

  test("is reset if they keep running", () => {
    expect(cutOff({ "no-quorum-policy": "freeze" })).toBe(1);
  });
});

test("a cluster that restarts without one of its nodes knows that the missing one has a watchdog", () => {
  const { world, holder, others } = cluster();
  for (const sim of world.nodes) world.crash(sim);
  for (const sim of others) world.start(sim);
  // dc-deadtime, and the timeout of the watchdog
  world.run(world.now + 40_000);
  expect(world.agents.nodesOf("r").length).toBe(1);
  expect(holder.isUp).toBe(false);
});
