/** Watchdogs and sbd fence a remote node that has said that it is guarded, and only such a one. */
import { expect, setDefaultTimeout, test } from "bun:test";
import { Stage } from "../sim/scenes/stage.ts";
import { COMPUTING_LIMIT_MS } from "../suite/limits.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const FAR = 500;
const WATCHDOGS = "property stonith-watchdog-timeout=-1";
const SERVICES = `primitive far ocf:pacemaker:remote op monitor interval=3s timeout=5s op start timeout=5s interval=0
primitive db ocf:pacemaker:Dummy op monitor interval=10s
location line far 100: server7
location home db 100: far`;

function open(fencing, guard = { hasDisks: false, canReset: true }) {
  const stage = Stage.open(fencing, { remoteHosts: ["far"], watchdogMs: 5000 });
  const far = stage.world.remotes.find("far");
  far.lease.guard = guard ?? undefined;
  // A node that nothing guards gets no service while fencing is enabled, but keeps those it has.
  stage.configure(`${SERVICES}\nproperty stonith-enabled=false`);
  stage.untilRuns("db", `server${FAR}`);
  stage.configure("property stonith-enabled=true");
  stage.pass(2);
  return { stage, far, world: stage.world };
}

const cutOff = (stage) =>
  stage.event(() => stage.world.network.partition(new Set([FAR]), new Set([6, 7, 8])));

/** Waits until db runs on a member; returns where it runs then. */
function takenOver(stage) {
  stage.until("db runs on a member", () => /server[678]\b/.test(stage.hostsOf("db")));
  return stage.hostsOf("db");
}

test.each([
  ["is cut off", ({ stage }) => cutOff(stage)],
  ["hangs", ({ world, far }) => world.remotes.freeze(far, 300_000)],
  [
    "is cut off with the member that holds its connection",
    ({ world }) => world.network.partition(new Set([FAR, 7]), new Set([6, 8])),
  ],
  [
    "cannot stop its service",
    ({ stage, world }) => {
      world.agents.broken.add(`${FAR} db stop`);
      stage.configure("location home db -inf: far");
    },
  ],
])("a guarded remote node that %s resets itself before its service is taken over", (_, fault) => {
  const scene = open(`${WATCHDOGS} no-quorum-policy=freeze`);
  fault(scene);
  expect(takenOver(scene.stage)).toMatch(/^server[678]$/);
  expect(scene.far.lease.resets).toBeGreaterThan(0);
});

test.each([
  [WATCHDOGS, { hasDisks: false, canReset: false }],
  [WATCHDOGS, null],
  ["primitive D stonith:fence_sbd", { hasDisks: false, canReset: true }],
])("with %s, one that says %j does not count as fenced", (fencing, guard) => {
  const { stage } = open(fencing, guard);
  cutOff(stage);
  stage.untilLogged("Peer far was not terminated");
  expect(stage.hostsOf("db")).toBe(`server${FAR}`);
});

test("one whose sbd reads the disks is fenced through them", () => {
  const { stage, world } = open("primitive D stonith:fence_sbd", {
    hasDisks: true,
    canReset: true,
  });
  for (const { name } of [...world.nodes, { name: "far" }]) world.power.withSbd.add(name);
  for (const sim of world.nodes) world.toManager(sim, { kind: "sbd", mode: "disks" });
  stage.pass(2);
  cutOff(stage);
  expect(takenOver(stage)).toMatch(/^server[678]$/);
});

test("a lease outlasts the loss of the member that holds the connection", () => {
  const { stage, world, far } = open(WATCHDOGS);
  world.crash(stage.node("server7"));
  stage.pass(45);
  expect([far.lease.resets, stage.hostsOf("db")]).toEqual([0, `server${FAR}`]);
});

test.each([
  ["stop-all-resources=false", ""],
  ["maintenance-mode=true", `server${FAR}`],
])("a remote node stays up when the cluster is shut down with %s", (option, host) => {
  const { stage, world, far } = open(WATCHDOGS);
  stage.configure(`property ${option}`);
  stage.pass(4);
  for (const sim of world.nodes) world.terminate(sim);
  stage.pass(60);
  expect([far.lease.resets, stage.hostsOf("db")]).toEqual([0, host]);
});

test("a remote node is unfenced before it runs anything, and stays out once it has lost its disks", () => {
  const { stage, world, far } = open(
    "primitive S stonith:fence_sim_fabric meta provides=unfencing",
  );
  expect(world.power.calls).toContainEqual({ device: "S", action: "on", target: "far" });
  world.agents.broken.add(`${FAR} db stop`);
  stage.event(() => stage.configure("location home db -inf: far"));
  takenOver(stage);
  stage.pass(25);
  expect([stage.count("Requesting fencing"), ...world.power.revoked]).toEqual([1, "far"]);
  world.remotes.crash(far);
  world.remotes.boot(far);
  stage.fence("server6", "on", "far");
  stage.untilLogged("Connected to remote node far");
});
