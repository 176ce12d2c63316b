/** `no-quorum-policy` applies at once and in dependency order, whatever else is going on. So does the stop after corosync's death. */
import { expect, test } from "bun:test";
import { hang, NO_FENCING, shown, takes } from "./holding.ts";
import { Stage, WEB } from "./stage.ts";

const dummy = (id: string, more = "") => `primitive ${id} ocf:pacemaker:Dummy ${more}
location at-${id} ${id} 100: server7`;
const LONG = ["start", "stop", "monitor"].map((op) => `op ${op} timeout=300s interval=0`).join(" ");
const SLOW = `primitive slow ocf:pacemaker:Dummy ${LONG}\nlocation there slow inf: server7`;
const STACK = `${dummy("disk")}\n${dummy("db")}\norder first Mandatory: disk db`;

const cutOff = (stage) => stage.world.network.partition(new Set([7]), new Set([6, 8]));
const killCorosync = (stage) => stage.world.killCorosync(stage.node("server7"));
const runsOn7 = (stage, id) => stage.world.agents.isRunning(7, id);

function expectOrderlyStop(stage) {
  stage.until("disk is stopped", () => !runsOn7(stage, "disk"), 12);
  expect(runsOn7(stage, "db")).toBe(false);
  expect(stage.when("Result of stop operation for db")).toBeLessThanOrEqual(
    stage.when("Initiating stop operation disk_stop_0"),
  );
}

test.each([
  ["is cut off", "start", cutOff],
  ["is cut off", "stop", cutOff],
  ["is cut off", "monitor", cutOff],
  ["loses corosync", "start", killCorosync],
  ["loses corosync", "monitor", killCorosync],
])(
  "a node %s during an unrelated %s: services stop in order, unmanaged ones stay",
  (_, action, fault) => {
    const stage = Stage.open(`${NO_FENCING} batch-limit=1\n${STACK}\n${dummy("own")}`);
    takes(stage, { [`slow ${action}`]: 200_000, "db stop": 500 });
    stage.configure(`primitive own ocf:pacemaker:Dummy meta is-managed=false
    ${SLOW.replace(LONG, `${LONG} meta priority=9`)}
    ${["server6", "server8"].map((n) => `location no-${n} slow resource-discovery=never -inf: ${n}`).join("\n")}`);
    stage.pass(2);
    stage.event(() => fault(stage));
    stage.untilLogged("Initiating stop operation db_stop_0", 12);
    // It aborts the plan, like the promotion score that an agent removes.
    stage.attribute("server7", "server7", "link", "0");
    expectOrderlyStop(stage);
    stage.pass(10);
    expect(stage.hostsOf("own")).toBe("server7");
  },
);

test.each([
  ["is cut off", cutOff],
  ["loses corosync", killCorosync],
])("a node %s while a service starts: that ends first, then what it depends on", (_, fault) => {
  const stage = Stage.open(`${NO_FENCING}\n${dummy("disk")}`);
  takes(stage, { "db start": 200_000 });
  stage.configure(`${dummy("db", LONG)}\norder first Mandatory: disk db`);
  stage.untilLogged("Initiating start operation db_start_0 on server7");
  stage.pass(1);
  stage.event(() => fault(stage));
  expectOrderlyStop(stage);
});

test("with demote, a promotion in progress ends at once, and the instance stays up", () => {
  const stage = Stage.open(`${NO_FENCING} no-quorum-policy=demote\n${STACK}`);
  takes(stage, { "p1 promote": 200_000 });
  stage.configure(`primitive p1 ocf:pacemaker:Stateful op promote timeout=300s interval=0
    clone copies p1 meta promotable=true notify=true`);
  stage.attribute("server7", "server7", "master-p1", "100");
  stage.untilLogged("Initiating promote operation p1_promote_0 on server7");
  stage.pass(1);
  stage.event(() => cutOff(stage));
  expectOrderlyStop(stage);
  stage.until("it is demoted", () => !stage.world.agents.promotedOn("p1").includes("server7"), 1);
  expect(stage.untilLogged("Result of demote operation for p1")).toBeLessThan(12);
  stage.pass(5);
  expect(runsOn7(stage, "p1")).toBe(true);
});

test("with Freeze, nothing stops; a change to stop applies during a slow operation", () => {
  const stage = Stage.open(`${NO_FENCING} no-quorum-policy=Freeze\n${STACK}`);
  takes(stage, { "slow monitor": 200_000 });
  for (const name of ["server6", "server8"]) stage.world.crash(stage.node(name));
  stage.pass(15);
  stage.configure(SLOW);
  stage.pass(5);
  expect([stage.hostsOf("db"), stage.view("server7").controller.mustStop]).toEqual([
    "server7",
    false,
  ]);
  stage.event(() => stage.configure("property no-quorum-policy=stop"));
  expectOrderlyStop(stage);
});

test("a controller that hangs on the side without quorum does not delay the stops until the others take over", () => {
  const stage = Stage.open(`${NO_FENCING}\n${STACK}`, { nodes: 5 });
  stage.event(() => hang(stage, "server6", 600_000));
  stage.world.network.partition(new Set([6, 7]), new Set([8, 9, 10]));
  expectOrderlyStop(stage);
  expect(stage.hostsOf("disk")).toBe("");
  stage.until("db runs elsewhere", () => stage.hostsOf("db") !== "");
});

test("a manager whose corosync does not answer says that its status is stale", () => {
  const stage = Stage.open(`${NO_FENCING}\n${STACK}`);
  stage.event(() => stage.world.freezeCorosync(stage.node("server7"), 20_000));
  stage.untilLogged("this node is now isolated");
  expect(shown(stage, "server7", "db").monitor).toContain("on server7 is cut off from the ring");
  stage.pass(30);
  expect(shown(stage, "server7", "db").check).toBe("");
});

test("a manager that starts without quorum does not take its working ring for broken", () => {
  const stage = new Stage({}, 1);
  stage.start("server7");
  stage.pass(30);
  expect(stage.view("server7").membership.quorate).toBe(false);
  expect(stage.count("isolated")).toBe(0);
});

test.each([
  [2, "server7"],
  [60, ""],
])(
  "all managers crash, and the others return after %d s: the service is on %p",
  (seconds, host) => {
    const stage = Stage.open(`${NO_FENCING}\n${WEB}`);
    stage.event(() => {
      for (const sim of stage.world.nodes) {
        if (sim.name !== "server7") sim.managerBlockedUntil = stage.world.now + 1000 * seconds;
        stage.world.killManager(sim);
      }
    });
    stage.pass(25);
    expect([stage.hostsOf("web"), stage.count("web_stop_0 on") > 0]).toEqual([host, host === ""]);
  },
);

test.each([
  "order o Mandatory: app:start web:stop symmetrical=false",
  "order o Mandatory: app:start web:stop",
  "order o Mandatory: other app web:stop symmetrical=false",
])("a node that is cut off stops without waiting for a start: %s", (order) => {
  const stage = Stage.open(`${NO_FENCING}\n${WEB}
    primitive other ocf:pacemaker:Dummy
    primitive app ocf:pacemaker:Dummy
    location near app 100: server7
    ${order}`);
  stage.world.network.partition(new Set([7]), new Set([6, 8]));
  stage.pass(25);
  expect([stage.hostsOf("web"), stage.hostsOf("app")].join()).toMatch(/^server[68],server[68]$/);
});

test("the rest of such an order still holds", () => {
  const stage = Stage.open(`${NO_FENCING}\n${WEB}
    primitive fs ocf:pacemaker:Dummy
    primitive old ocf:pacemaker:Dummy meta target-role=Stopped
    location near fs 100: server7
    order o Mandatory: fs:start web:start old:stop`);
  stage.world.network.partition(new Set([7]), new Set([6, 8]));
  stage.untilRuns("fs", undefined);
  stage.expectLog(`server7: Result of stop operation for web on server7: ok | call={number} key=web_stop_0 rc=0
    server7: Initiating stop operation fs_stop_0 on server7 | action {number}`);
});
