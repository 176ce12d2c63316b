/** A guest node is fenced by a restart of its machine, although the stop of its connection ends the plan that has begun that. */
import { expect, setDefaultTimeout, test } from "bun:test";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { DEVICE, Stage } from "./stage.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const GUEST = 500;

/** Returns the cluster, and the stops of the machine. Each ends db in it, and repairs its agent. */
function open(onFail = "restart") {
  const stage = Stage.open(
    `${DEVICE}
primitive box ocf:pacemaker:Dummy meta remote-node=far
location host box 500: server8
primitive db ocf:pacemaker:Dummy op monitor interval=2s on-fail=${onFail}
location home db 100: far`,
    { remoteHosts: ["far"] },
  );
  const { world } = stage;
  const stops: number[] = [];
  world.agents.watch.acted = (node, resource, action) => {
    if (resource !== "box" || action !== "stop") return;
    stops.push(node);
    world.agents.die(world.now, GUEST, "db");
    world.agents.broken.clear();
  };
  return { stage, stops, agents: world.agents };
}

test("after a failed stop", () => {
  const { stage, stops, agents } = open();
  agents.broken.add(`${GUEST} db stop`);
  stage.configure("location home db -inf: far");
  stage.pass(20);
  expect([stops, stage.hostsOf("db")]).toEqual([[8], expect.stringMatching(/^server[678]$/)]);
});

test("after a failed monitor with on-fail=fence", () => {
  const { stage, stops, agents } = open("fence");
  agents.broken.add(`${GUEST} db monitor`);
  stage.pass(20);
  expect([stops, agents.nodesOf("db").length]).toEqual([[8], 1]);
});

test.each(["restart", "ignore"])(
  "but not for on-fail=%s, when the manager with its connection restarts",
  (onFail) => {
    const { stage, stops, agents } = open(onFail);
    agents.broken.add(`${GUEST} db monitor`);
    stage.pass(2);
    agents.broken.clear();
    stage.pass(10);
    stage.configure("property maintenance-mode=true");
    stage.pass(3);
    stage.world.terminate(stage.node("server8"));
    stage.pass(15);
    stage.start("server8");
    stage.pass(15);
    stage.configure("property maintenance-mode=false");
    stage.pass(30);
    expect([stops, agents.nodesOf("db")]).toEqual([[], [GUEST]]);
  },
);
