/** A stop of the cluster on a host whose manager hangs or dies. The stage fails if the service ever runs twice. */
import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { DEVICE, Stage, WEB } from "./stage.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const FOR_GOOD_MS = 1e9;

const MISHAPS = {
  "dies just before": (world, sim) => {
    world.killManager(sim);
    world.terminate(sim);
  },
  "dies as it begins": (world, sim) => {
    world.terminate(sim);
    world.killManager(sim);
  },
  "dies, and so does the next": (world, sim) => {
    world.terminate(sim);
    world.killManager(sim);
    while (sim.node.manager === undefined) world.run(world.now + 1);
    world.killManager(sim);
  },
  hangs: (world, sim) => {
    world.stall(sim, FOR_GOOD_MS);
    world.terminate(sim);
  },
};

describe.each([
  ["without fencing", "property stonith-enabled=false"],
  ["with fencing", DEVICE],
])("%s", (_name, fencing) => {
  test.each(Object.keys(MISHAPS))("a stop ends the service if the manager %s", (mishap) => {
    const stage = Stage.open(`${fencing}\n${WEB}`);
    const sim = stage.node("server7");
    expect(stage.hostsOf("web")).toBe("server7");
    MISHAPS[mishap](stage.world, sim);
    stage.until("corosync has left", () => sim.node.corosync === undefined);
    expect(stage.hostsOf("web")).not.toContain("server7");
    stage.pass(30);
    expect(stage.hostsOf("web")).toMatch(/^server[68]$/);
    expect(stage.history("server6")).toEqual([]);
  });
});

test("while no manager can start, the node stays in the ring and keeps its service", () => {
  const stage = Stage.open(`property stonith-enabled=false\n${WEB}`);
  const { world } = stage;
  const sim = stage.node("server7");
  sim.managerBlockedUntil = world.now + 100_000;
  MISHAPS["dies as it begins"](world, sim);
  stage.pass(90);
  expect([sim.isUp, stage.hostsOf("web")]).toEqual([true, "server7"]);
  stage.until("corosync has left", () => !sim.isUp);
  expect(stage.hostsOf("web")).not.toContain("server7");
});
