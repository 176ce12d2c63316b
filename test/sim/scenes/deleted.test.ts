/** A deleted resource is stopped, also where its history was lost just before. */
import { expect, test } from "bun:test";
import { idOf } from "../../../lib/base/xml/node.ts";
import { historiesOf } from "../../../lib/pacemaker/status/unreached.ts";
import { NO_FENCING, takes } from "./holding.ts";
import { DEVICE, Stage, WEB } from "./stage.ts";

const FAR = "primitive far ocf:pacemaker:remote op monitor interval=5s";
const SLOW = `primitive slow ocf:pacemaker:Dummy op start interval=0 timeout=60s
location there slow inf: server8`;
const old = (host) => `primitive old ocf:pacemaker:Dummy params state=/run/old
location old-home old 100: ${host}`;

/** Begins a start of 30 s, for which all other plans wait. */
function busy(configuration, options = {}) {
  const stage = Stage.open(`${NO_FENCING} concurrent-transitions=false\n${configuration}`, options);
  takes(stage, { "slow start": 30_000 });
  stage.configure(SLOW);
  stage.untilLogged("Initiating start operation slow_start_0");
  stage.event(() => {});
  return stage;
}

function cleanUp(stage, name) {
  stage.workload.cleanUp(stage.node("server6"), { name }, "old");
  stage.pass(1);
}

function expectStop(stage, host) {
  stage.until("old is stopped", () => stage.world.agents.nodesOf("old").length === 0);
  stage.pass(5);
  expect(stage.count(`old was deleted, but may still be running on ${host}: probing it`)).toBe(1);
  expect(stage.status("server6", { inactive: true })).not.toContain("old");
  expect(stage.view("server6").controller.state).toBe("S_IDLE");
}

test("after a clean-up, with the parameters that it was started with", () => {
  const stage = busy(old("server7"));
  const calls = [];
  stage.world.agents.failureRateOf = ({ resource, action, environment }) => {
    if (resource === "old") calls.push(`${action} ${environment.OCF_RESKEY_state}`);
  };
  cleanUp(stage, "server7");
  stage.replace(SLOW);
  expectStop(stage, "server7");
  expect(calls).toEqual(["monitor /run/old", "stop /run/old"]);
});

test("after its manager was killed", () => {
  const stage = busy(old("server7"));
  stage.replace(SLOW);
  stage.pass(1);
  stage.world.killManager(stage.node("server7"));
  expectStop(stage, "server7");
});

test("after its manager was killed during the stop, and no history is left", () => {
  // With parameters, the failure would be cleared as outdated, which causes another plan anyway.
  const plain = old("server7").replace(/ params \S+/, "");
  const stage = Stage.open(`${DEVICE}\n${WEB}\n${plain}`);
  takes(stage, { "old stop": 10_000 });
  stage.replace(`${DEVICE}\n${WEB}`);
  stage.untilLogged("Initiating stop operation old_stop_0");
  stage.pass(1);
  takes(stage, { "old stop": 50 });
  stage.world.killManager(stage.node("server7"));
  expectStop(stage, "server7");
  expect(historiesOf(stage.state("server7")).map(idOf)).not.toContain("old");
});

test("on a remote node whose connection was lost with its member", () => {
  const line = `${FAR}\nlocation line far 100: server7`;
  const stage = busy(`${line}\n${old("far")}`, { remoteHosts: ["far"] });
  expect(stage.world.agents.nodesOf("old")).toEqual([stage.world.remotes.find("far").id]);
  stage.replace(`${line}\n${SLOW}`);
  stage.pass(1);
  stage.world.crash(stage.node("server7"));
  expectStop(stage, "far");
});

test("a clean-up after the deletion takes a running service out of the cluster", () => {
  const stage = Stage.open(`${NO_FENCING}\n${old("server7")}`);
  stage.configure("property maintenance-mode=true");
  stage.pass(2);
  cleanUp(stage, "server7");
  stage.replace(SLOW);
  stage.pass(2);
  cleanUp(stage, "server7");
  stage.configure("property maintenance-mode=false");
  stage.pass(10);
  expect([stage.hostsOf("old"), stage.hostsOf("slow")]).toEqual(["server7", "server8"]);
});

test("its parameters outlast all managers that have seen them", () => {
  const stage = Stage.open(`${NO_FENCING}\n${old("server7")}`);
  stage.configure("property maintenance-mode=true");
  stage.pass(2);
  stage.replace(SLOW);
  for (const name of ["server6", "server8", "server7"]) {
    stage.pass(10);
    stage.world.killManager(stage.node(name));
  }
  stage.untilLogged("old was deleted, but may still be running on server7: probing it");
  expect(stage.hostsOf("old")).toBe("server7");
  stage.configure("property maintenance-mode=false");
  stage.untilRuns("old", undefined);
});

test("a clone that is deleted while all managers are new stops with the parameters of each node", () => {
  const stage = Stage.open("property stonith-enabled=false");
  const { world } = stage;
  const stops = [];
  world.agents.durationOf = ({ action, environment }, nodeId) => {
    if (action === "stop") stops.push(`${nodeId} ${environment.OCF_RESKEY_state}`);
  };
  stage.configure(`primitive c1 ocf:pacemaker:Dummy \\
      params 3: rule #uname eq server6 state=/six params 2: rule #uname eq server7 state=/seven params 1: state=/eight
    clone webs c1`);
  stage.pass(5);
  for (const sim of world.nodes) world.killManager(sim);
  const isBack = (sim) => world.view(sim)?.membership.published.size === 3;
  while (!world.nodes.every(isBack)) world.run(world.now + 0.05);
  stage.replace("property stonith-enabled=false");
  stage.pass(20);
  expect(stops.sort()).toEqual(["6 /six", "7 /seven", "8 /eight"]);
});
