/** A provider routes to the host that has the address (docs/reference/services.md "A provider's floating address"). */
import { expect, test } from "bun:test";
import { ADDRESS, healthOn, type Serving, serving } from "./serving.ts";

const HOOKED = { hook: "route-here" };
const pair = (): Serving =>
  serving({ ...HOOKED, acceptsSplit: true, needsNoQuorum: true }, { nodes: 2, isTwoNode: true });

/** Returns a pair whose link has failed, after server7 has taken the route. */
function splitPair(): Serving {
  const { stage, hosts, starts } = pair();
  stage.world.network.partition(new Set([6]), new Set([7]));
  stage.until("server7 takes the route", () => hosts.route === "server7");
  stage.pass(20);
  expect(hosts.route).toBe("server7");
  return { stage, hosts, starts };
}

function rebootStandby({ stage }: Serving): void {
  stage.world.crash(stage.node("server7"));
  stage.world.network.heal();
  stage.start("server7");
}

function expectRouted({ stage, hosts }: Serving): void {
  expect(hosts.holdersOf(ADDRESS)).toEqual([hosts.route]);
  expect(healthOn(stage, hosts.route)).toMatchObject({ condition: "healthy", node: hosts.route });
}

test.each<[string, (scene: Serving) => void]>([
  ["is still there", () => {}],
  ["has rebooted", rebootStandby],
  [
    "was stopped cleanly",
    (scene) => {
      stopCleanly(scene, "server7");
      scene.stage.world.network.heal();
      scene.stage.start("server7");
    },
  ],
  [
    "is paused",
    ({ stage }) => {
      stage.world.freezeCorosync(stage.node("server7"), 10_000);
      stage.world.stall(stage.node("server7"), 10_000);
    },
  ],
  ["has lost its manager", ({ stage }) => stage.world.killManager(stage.node("server7"))],
  [
    "has rebooted, and the holder's manager restarts before the repeat",
    (scene) => {
      const { stage } = scene;
      rebootStandby(scene);
      stage.until("they meet", () => stage.view("server6").membership.members.length === 2);
      stage.pass(2);
      stage.world.killManager(stage.node("server6"));
    },
  ],
])("a split ends while the host that took the route %s", (_, happen) => {
  const scene = splitPair();
  happen(scene);
  scene.stage.world.network.heal();
  scene.stage.pass(25);
  expectRouted(scene);
});

test("the route returns if the host that took it is turned off for good, and the repeats get rarer", () => {
  const scene = splitPair();
  const { stage, hosts } = scene;
  stage.world.crash(stage.node("server7"));
  hosts.hookRuns.length = 0;
  stage.pass(60);
  expectRouted(scene);
  stage.pass(7 * 60);
  expect(hosts.hookRuns).toEqual(["server6", "server6", "server6"]);
});

test("a whole cluster at rest does not repeat the hook", () => {
  const { stage, hosts } = pair();
  hosts.hookRuns.length = 0;
  stage.pass(200);
  expect(hosts.hookRuns).toEqual([]);
});

test("the route returns at once to a paused host if the other has taken it and is off", () => {
  const scene = pair();
  const { stage, hosts } = scene;
  stage.world.freezeCorosync(stage.node("server6"), 30_000);
  stage.world.stall(stage.node("server6"), 30_000);
  stage.pass(29);
  expect(hosts.route).toBe("server7");
  stage.world.crash(stage.node("server7"));
  stage.pass(12);
  expectRouted(scene);
});

/** A host that boots alone has no quorum. */
const waitingPair = (): Serving =>
  serving(
    { ...HOOKED, acceptsSplit: true, needsNoQuorum: true },
    { nodes: 2, isTwoNode: true, waitsForAll: true },
  );

function stopCleanly({ stage }: Serving, name: string): void {
  stage.world.terminate(stage.node(name));
  stage.until(`${name} is down`, () => !stage.node(name).isUp);
}

test.each([
  ["has quorum, and the standby joins", false, true],
  ["has quorum, and the standby stays off", false, false],
  ["has booted alone too", true, false],
])("a standby that has booted alone took the route; the holder %s", (_, isAlone, joins) => {
  const scene = waitingPair();
  const { stage, hosts } = scene;
  stopCleanly(scene, "server7");
  if (isAlone) {
    stopCleanly(scene, "server6");
    stage.start("server6");
    stage.untilRuns("www-hook", "server6");
  }
  stage.world.network.partition(new Set([6]), new Set([7]));
  stage.start("server7");
  stage.until("server7 takes the route", () => hosts.route === "server7");
  stopCleanly(scene, "server7");
  stage.world.network.heal();
  if (joins) stage.start("server7");
  stage.pass(joins ? 20 : 180);
  expectRouted(scene);
});

const needingNoQuorum = (): Serving =>
  serving({ ...HOOKED, acceptsSplit: true, needsNoQuorum: true }, { nodes: 3 });

test.each([false, true])(
  "a holder that is cut off from a majority leaves the route to it; new manager: %p",
  (isNew) => {
    const scene = needingNoQuorum();
    const { stage, hosts } = scene;
    stage.world.network.partition(new Set([6]), new Set([7, 8]));
    stage.until("the majority takes the route", () => hosts.route !== "server6");
    if (isNew) stage.world.killManager(stage.node("server6"));
    hosts.hookRuns.length = 0;
    stage.pass(4 * 60);
    expect(hosts.hookRuns).not.toContain("server6");
    stage.world.network.heal();
    stage.pass(25);
    expectRouted(scene);
  },
);

test("the last of three hosts takes the route back from one that has booted alone", () => {
  const scene = needingNoQuorum();
  const { stage, hosts } = scene;
  for (const name of ["server7", "server8"]) stopCleanly(scene, name);
  stage.world.network.partition(new Set([6]), new Set([7, 8]));
  stage.start("server7");
  stage.until("server7 takes the route", () => hosts.route === "server7");
  stopCleanly(scene, "server7");
  stage.pass(240);
  expectRouted(scene);
});

test("a clean restart of each host repeats no hook of a service that needs quorum", () => {
  const scene = serving(HOOKED);
  const { stage, hosts } = scene;
  hosts.hookRuns.length = 0;
  for (const name of ["server7", "server6"]) {
    stopCleanly(scene, name);
    stage.pass(100);
    stage.start(name);
    stage.pass(100);
  }
  // The service has moved once.
  expect(hosts.hookRuns).toEqual(["server7"]);
});

test("the retries of a failed repeat get rarer", () => {
  const scene = splitPair();
  const { stage, hosts } = scene;
  hosts.hookAnswer = () => "wrong";
  rebootStandby(scene);
  stage.pass(30);
  hosts.hookRuns.length = 0;
  stage.pass(1200);
  expect(hosts.hookRuns.length).toBeWithin(5, 12);
  expect(healthOn(stage, "server6").condition).toBe("degraded");
});

test("a paused host does not take the route back with its stale copy", () => {
  const scene = serving(HOOKED);
  const { stage, hosts } = scene;
  hosts.hookRuns.length = 0;
  stage.world.freezeCorosync(stage.node("server6"), 30_000);
  stage.world.stall(stage.node("server6"), 30_000);
  stage.pass(60);
  expectRouted(scene);
  expect(hosts.hookRuns).not.toContain("server6");
});

test("a slow repeat does not take the route after the service has moved", () => {
  const scene = pair();
  const { stage, hosts } = scene;
  hosts.hookRuns.length = 0;
  hosts.hookMs = 20_000;
  rebootStandby(scene);
  stage.until("a repeat", () => hosts.hookRuns.length > 0);
  hosts.hookMs = 300;
  stage.configure("location away www inf: server7");
  stage.pass(30);
  expect(hosts.route).toBe("server7");
  expectRouted(scene);
});

test("a repeat that fails is reported and tried again, but moves nothing", () => {
  const scene = splitPair();
  const { stage, hosts, starts } = scene;
  hosts.hookAnswer = () => "wrong";
  starts.length = 0;
  rebootStandby(scene);
  stage.pass(90);
  expect(starts).toEqual(["www-carrier server7"]);
  expect(healthOn(stage, "server7")).toEqual({
    condition: "degraded",
    node: "server6",
    cause: "the hook fails when it is repeated: the answer is wrong",
  });
  // After a downgrade, 0.8.0 retries the hook only with this member.
  const { files } = hosts.bootOf(stage.node("server6"));
  const [, state] = [...files].find(([name]) => name.includes("www-hook"));
  expect(JSON.parse(state).hasRepeatFailed).toBe(true);
  stage.world.crash(stage.node("server7"));
  stage.pass(20);
  expect(healthOn(stage, "server6").condition).toBe("degraded");
  hosts.hookAnswer = () => "ok";
  stage.pass(15);
  expectRouted(scene);
});

test("the hook of an unmanaged service waits until the cluster is in charge again", () => {
  const scene = splitPair();
  const { stage, hosts } = scene;
  stage.configure("rsc_defaults is-managed=false");
  stage.pass(1);
  rebootStandby(scene);
  stage.pass(30);
  expect(hosts.route).toBe("server7");
  stage.configure("rsc_defaults is-managed=true");
  stage.pass(15);
  expectRouted(scene);
});
