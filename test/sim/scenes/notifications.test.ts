/** The result of a notification does not count: whatever it is, the announced step follows. */
import { expect, test } from "bun:test";
import { NO_FENCING, takes } from "./holding.ts";
import { Stage } from "./stage.ts";

const clone = (meta = "") => `primitive p1 ocf:pacemaker:Stateful op notify timeout=5s interval=0
  clone copies p1 meta promotable=true notify=true ${meta}`;

function exits(stage: Stage, code: number): void {
  stage.world.agents.exitOf = ({ action }, usual) => (action === "notify" ? code : usual);
}

/** The agent on server8 cannot be killed, so its notification never has a result. */
function neverEnds({ world }: Stage): void {
  const run = world.agents.run.bind(world.agents);
  world.agents.run = (nodeId, life, effect) => {
    const pending = run(nodeId, life, effect);
    return nodeId === 8 && effect.action === "notify" ? { ...pending, delayMs: 1e9 } : pending;
  };
}

const faults: readonly (readonly [string, (stage: Stage) => void])[] = [
  ["error", (stage) => exits(stage, 1)],
  ["unimplemented feature", (stage) => exits(stage, 3)],
  ["timed out", (stage) => takes(stage, { "p1 notify": 1e6 })],
  ["no result in time", neverEnds],
];

for (const isConcurrent of [true, false]) {
  test.each(faults)(`%s: a promotion follows (concurrent: ${isConcurrent})`, (result, fault) => {
    const stage = Stage.open(`${NO_FENCING} concurrent-transitions=${isConcurrent}\n${clone()}`);
    fault(stage);
    stage.attribute("server7", "server7", "master-p1", "100");
    stage.until("promoted", () => stage.world.agents.promotedOn("p1").join() === "7");
    stage.until("idle", () => stage.view("server6").controller.isIdle);
    stage.expectLog(
      `server6 warning: Ignoring failed notification (pre-promote) of p1 on server8: ${result}`,
    );
    expect(stage.count("aborted")).toBe(0);
    expect(stage.status("server6")).not.toContain("Failed");
  });
}

test("a clone whose agent has no notifications stops", () => {
  const stage = Stage.open(`${NO_FENCING}\n${clone()}`);
  exits(stage, 3);
  stage.configure(clone("target-role=Stopped"));
  stage.untilRuns("p1", undefined, 3);
});

test("a node whose notifications fail shuts down", () => {
  const stage = Stage.open(`${NO_FENCING}\n${clone()}`);
  exits(stage, 1);
  stage.world.toManager(stage.node("server8"), { kind: "terminate" });
  stage.until("it has left", () => stage.world.view(stage.node("server8")) === undefined, 5);
  expect(stage.hostsOf("p1")).toBe("server6 server7");
});

test("a primary without quorum is demoted in time, although its notifications hang", () => {
  const stage = Stage.open(`${NO_FENCING}\n${clone()}`);
  const { agents, network } = stage.world;
  stage.attribute("server7", "server7", "master-p1", "100");
  stage.attribute("server8", "server8", "master-p1", "10");
  stage.pass(5);
  agents.durationOf = ({ action, environment }) =>
    action === "notify" && environment["OCF_RESKEY_CRM_meta_on_node"] === "server7"
      ? 1e6
      : undefined;
  network.partition(new Set([7]), new Set([6, 8]));
  stage.until("server8 is promoted", () => agents.promotedOn("p1").includes(8));
  expect(agents.nodesOf("p1")).toEqual([6, 8]);
});
