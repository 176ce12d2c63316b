/** Units that stop slowly. `stop-wait` lets their new copy start early; everything else waits for the real end. */
import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { unrest } from "../../../lib/control/rest.ts";
import { serviceStatements } from "../../../lib/features/service/resources.ts";
import { serviceAddress } from "../../../lib/pacemaker/cib/service-agents.ts";
import { serviceHealth, serviceParts } from "../../../lib/pacemaker/status/services.ts";
import { readStatus } from "../../../lib/pacemaker/status/status.ts";
import { LATEST_RELEASE, whyNoRelease } from "../../releases/build.ts";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { installBeside } from "../releases.ts";
import { NO_FENCING, shown } from "./holding.ts";
import { DEVICE, Stage } from "./stage.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const [APP, WEB] = ["www-service", "www-service-2"];
const SERVICE = serviceStatements({
  name: "www",
  addresses: [serviceAddress("172.25.12.200/24")],
  units: ["app", "web"],
  checks: [],
  isStateless: true,
}).map(({ text }) => text);
const HOMES = ["location home www 1000: server7", "location next www 500: server8"];
const database = (home) => `primitive db systemd:db op monitor interval=10s op stop timeout=20s
  location data db inf: ${home}
  order db-first Mandatory: db www-units`;

/** Returns a stage on which the service runs on server7, and a list of what really happens from then on. */
function open(more = NO_FENCING, stopMs = { web: 8000 }, released = []) {
  const stage = new Stage({ hasSystemd: true }, 1);
  installBeside(stage.world, released);
  stage.start("server6", "server7", "server8");
  stage.pass(6);
  stage.configure([...SERVICE, ...HOMES, more].join("\n"));
  stage.pass(12);
  stage.event(() => {});
  expect(stage.hostsOf(WEB)).toBe("server7");
  const sim = stage.node("server7");
  for (const [unit, ms] of Object.entries(stopMs)) sim.systemd.stopMs.set(`${unit}.service`, ms);
  const since = stage.world.now;
  const at = {};
  const note = (what) => (id, resource) => {
    at[`${resource} ${what} on ${id}`] ??= (stage.world.now - since) / 1000;
  };
  Object.assign(stage.world.agents.watch, { started: note("starts"), stopped: note("ends") });
  return { stage, sim, at };
}

function statusOf(stage) {
  const { doc, context } = stage.view("server6");
  return readStatus(doc, context.epoch());
}

const healthOf = (status) => serviceHealth(status, serviceParts(status, "www")).condition;
const controllerOf = ({ world }) =>
  world.nodes.map((sim) => world.view(sim)).find((view) => view?.membership.isController);
const isAtRest = (stage) =>
  unrest(controllerOf(stage)?.controller.state, statusOf(stage)) === undefined;
const standby = (stage, sim) => stage.workload.standby(sim, sim, true);

function stopService(stage) {
  const group = SERVICE.find((text) => text.startsWith("group www "));
  stage.configure(`${group} target-role=Stopped`);
}

describe("the manager exits only after its units have stopped", () => {
  test.each([50, 4000])("with reloads of %d ms", (reloadMs) => {
    const { stage, sim, at } = open();
    sim.systemd.reloadMs = reloadMs;
    stage.world.terminate(sim);
    stage.until("the manager has ended", () => sim.node.manager === undefined);
    expect([stage.hostsOf(APP), stage.hostsOf(WEB)]).toEqual(["server8", "server8"]);
    expect(at["www-address starts on 8"]).toBeLessThan(1.5);
  });

  test("also if it has lost corosync", () => {
    const { stage, sim } = open();
    stage.world.killCorosync(sim);
    stage.until("the manager has ended", () => sim.node.manager === undefined);
    expect([APP, WEB].filter((id) => stage.world.agents.isRunning(7, id))).toEqual([]);
  });

  test("also if it is the controller, and says what it waits for", () => {
    const { stage, sim } = open();
    stage.world.killManager(stage.node("server6"));
    stage.pass(10);
    expect(stage.view("server7").membership.isController).toBe(true);
    stage.world.terminate(sim);
    stage.until("the manager has ended", () => sim.node.manager === undefined);
    expect([stage.hostsOf(APP), stage.hostsOf(WEB)]).toEqual(["server8", "server8"]);
    stage.expectLog(
      `server7: Still waiting for the stop of ${APP} on server7; the stop of ${WEB} on server7`,
    );
  });
});

describe("what a unit needs stops after it", () => {
  test("the other units of its group", () => {
    const { stage, sim, at } = open();
    standby(stage, sim);
    stage.pass(20);
    expect(at[`${APP} ends on 7`]).toBeGreaterThan(at[`${WEB} ends on 7`]);
    expect(at[`${WEB} starts on 8`]).toBeLessThan(2);
  });

  test.each(["server7", "server6"])("a database on %s", (home) => {
    const { stage, at } = open(`${NO_FENCING}\n${database(home)}`, { web: 8000, app: 3000 });
    standby(stage, stage.node(home));
    stage.pass(20);
    expect(at[`db ends on ${home.at(-1)}`]).toBeGreaterThan(at[`${APP} ends on 7`]);
  });
});

test("a stop on purpose is seen to its end", () => {
  const { stage } = open();
  stopService(stage);
  stage.pass(3);
  expect([stage.hostsOf(WEB), isAtRest(stage)]).toEqual(["server7", false]);
  expect(healthOf(statusOf(stage))).toBe("stopping");
  expect(stage.count("may start elsewhere")).toBe(0);
  stage.until("the cluster is at rest", () => isAtRest(stage));
  expect([stage.hostsOf(APP), stage.hostsOf(WEB)]).toEqual(["", ""]);
  expect(healthOf(statusOf(stage))).toBe("stopped");
});

test("a unit that hangs holds up no move, and is killed at the timeout of its stop", () => {
  const { stage, sim, at } = open(DEVICE, { web: Infinity });
  standby(stage, sim);
  stage.pass(30);
  expect(at[`${WEB} starts on 8`]).toBeLessThan(2);
  expect(Math.floor(at[`${WEB} ends on 7`])).toBe(20);
  expect([healthOf(statusOf(stage)), statusOf(stage).failures]).toEqual(["healthy", []]);
  expect(stage.world.power.cuts).toBe(0);
});

describe("while the old copy is still stopping", () => {
  function moving(...settings) {
    const opened = open(...settings);
    standby(opened.stage, opened.sim);
    opened.stage.pass(3);
    expect(opened.stage.hostsOf(WEB)).toBe("server7 server8");
    return opened;
  }

  test("all tools say so, and the cluster is not at rest", () => {
    const { stage } = moving();
    const { monitor, xml, explain, check, metrics } = shown(stage, "server6", WEB);
    for (const text of [monitor, explain, check])
      expect(text).toContain(`the stop of ${WEB} on server7 has not ended`);
    for (const text of [xml, metrics]) expect(text).toContain('reason="stopping"');
    expect(healthOf(statusOf(stage))).toBe("healthy");
    stage.until("the cluster is at rest", () => isAtRest(stage));
    expect([stage.hostsOf(APP), stage.hostsOf(WEB)]).toEqual(["server8", "server8"]);
    const stops = stage.recorded("server6").filter((one) => one.operation === "stop");
    expect(stops.filter(({ resource }) => resource === WEB)).toMatchObject([
      { execMs: expect.closeTo(8000, -3) },
    ]);
  });

  test("a unit that has no other node shows as stopping", () => {
    const { stage, sim } = open(`${NO_FENCING}\nlocation only www rule -inf: #uname ne server7`);
    standby(stage, sim);
    stage.pass(3);
    expect(shown(stage, "server6", WEB).monitor).toMatch(/systemd:web\):\s+Stopping server7/);
  });

  test("the loss of the new node is recovered at once", () => {
    const { stage } = moving(NO_FENCING, { web: Infinity });
    stage.event(() => stage.world.crash(stage.node("server8")));
    expect(stage.untilRuns(WEB, "server6 server7")).toBeLessThan(10);
  });

  test("the service that moves back starts after the real end", () => {
    const { stage, sim, at } = moving();
    stage.workload.standby(sim, sim, false);
    stage.pass(20);
    expect(at[`${APP} starts on 7`]).toBeGreaterThan(at[`${APP} ends on 7`]);
    expect(at["www-address starts on 7"]).toBeGreaterThan(at[`${APP} ends on 7`]);
    expect([stage.hostsOf(WEB), statusOf(stage).failures]).toEqual(["server7", []]);
  });

  test("a later plan also lets the database wait", () => {
    const { stage, at } = moving(`${NO_FENCING}\n${database("server6")}`);
    standby(stage, stage.node("server6"));
    stage.pass(20);
    expect(at["db ends on 6"]).toBeGreaterThan(at[`${APP} ends on 7`]);
  });

  test.each([
    ["its manager crashes", (stage, sim) => stage.world.killManager(sim)],
    ["the controller crashes", (stage) => stage.world.killManager(stage.node("server6"))],
    ["it is cleaned up", (stage, sim) => stage.workload.cleanUp(sim, sim, APP)],
  ])("%s: the cluster comes to rest only with one copy", (_, strike) => {
    const { stage, sim } = moving();
    strike(stage, sim);
    stage.pass(2);
    stage.until("the cluster is at rest", () => isAtRest(stage));
    expect([stage.hostsOf(APP), stage.hostsOf(WEB)]).toEqual(["server8", "server8"]);
  });
});

test("a node that is cut off gives up an address without waiting for the unit that needs it", () => {
  const { stage, at } = open(`${NO_FENCING}\norder bound Mandatory: www www-units`);
  stage.world.network.partition(new Set([7]), new Set([6, 8]));
  stage.pass(20);
  expect(at["www-address ends on 7"]).toBeLessThan(at[`${WEB} ends on 7`] - 5);
});

const skip = whyNoRelease(LATEST_RELEASE);
if (skip !== undefined) console.log(`units beside the latest release skipped: ${skip}`);

// A shallow clone cannot build that release; the reason for a skip is printed above.
test.skipIf(skip !== undefined)("a controller of the latest release moves as quickly", () => {
  const { stage, sim, at } = open(NO_FENCING, { web: 8000 }, ["server6"]);
  stage.world.terminate(sim);
  stage.until("the manager has ended", () => sim.node.manager === undefined);
  expect([stage.hostsOf(APP), stage.hostsOf(WEB)]).toEqual(["server8", "server8"]);
  expect(at[`${WEB} starts on 8`]).toBeLessThan(2);
  expect(at[`${APP} ends on 7`]).toBeGreaterThan(at[`${WEB} ends on 7`]);
});

test.skipIf(skip !== undefined)(
  "a slow unit on a node of the latest release holds up no move",
  () => {
    const { stage, sim, at } = open(NO_FENCING, { web: 8000 }, ["server7"]);
    stage.world.terminate(sim);
    stage.pass(10);
    expect(at[`${WEB} starts on 8`]).toBeLessThan(2);
  },
);
