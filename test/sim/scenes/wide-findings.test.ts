/** Faults that wide seeds have found, each reduced to what it takes. */
import { expect, spyOn, test } from "bun:test";
import { element } from "../../../lib/base/xml/node.ts";
import { writeXml } from "../../../lib/base/xml/write.ts";
import { shown } from "./holding.ts";
import { ALL_FENCING, DEVICE, Stage, WEB } from "./stage.ts";

test("a node that is lost is fenced, even if its entry was deleted while it had no manager", () => {
  const stage = Stage.open(`${DEVICE}\n${WEB}`);
  const sim = stage.node("server7");
  sim.hasForeignManager = true;
  stage.world.killManager(sim);
  stage.pass(1);
  stage.workload.request(stage.node("server6"), "cib_replace", "nodes", element("nodes"), "");
  stage.world.network.partition(new Set([7]), new Set([6, 8]));
  stage.untilRuns("web", "server8");
  expect(stage.world.power.cuts).toBe(1);
});

test("a fencing operation ends on all members, whichever of two equal requests each has seen first", () => {
  const stage = Stage.open(DEVICE);
  stage.world.power.mode = "fails";
  stage.fence("server6", "reboot", "server8");
  const { operations } = stage.view("server7").fencer;
  stage.until("server7 knows the request", () => operations.pending.length > 0);
  const [{ id, ask }] = operations.pending;
  operations.remove(id);
  operations.add({ ...ask, id: "earlier" }, "reboot", "server6").alike.add(id);
  stage.until("it has ended", () => operations.pending.length === 0, 300);
  expect(stage.history("server7").map(({ target }) => target)).toContain("server8");
});

test("a service whose stop has failed fatally starts elsewhere as soon as its node is fenced", () => {
  const stage = Stage.open(`${DEVICE}\n${WEB}\nlocation second web 50: server8`);
  const NOT_CONFIGURED = 6;
  stage.world.agents.exitOf = ({ action }, usual) => (action === "stop" ? NOT_CONFIGURED : usual);
  stage.world.power.mode = "fails";
  stage.configure("location away web -inf: server7");
  stage.untilLogged("Result of stop operation for web");
  stage.pass(1);
  stage.world.crash(stage.node("server7"));
  stage.untilLogged("Members: server6 server8");
  stage.world.power.mode = "works";
  stage.untilRuns("web", "server8", 60);
});

test("a node that joins a side which has just lost quorum is not taken for hung", () => {
  const stage = Stage.open(`property stonith-enabled=false\n${WEB}`, { nodes: 5 });
  for (const name of ["server8", "server9", "server10"]) stage.world.crash(stage.node(name));
  stage.until("quorum is lost", () => stage.view("server6").membership.quorate === false);
  stage.world.crash(stage.node("server7"));
  stage.event(() => stage.start("server8"));
  stage.pass(15);
  expect(stage.view("server6").membership.members).toEqual([6, 8]);
  expect(stage.count("pacemakerd on server8 does not respond")).toBe(0);
});

test("a group stops in order, although the probe of a member waits for unfencing", () => {
  const member = (id) => `primitive ${id} ocf:pacemaker:Dummy`;
  const group = `${member("g1")}\n${member("g2")}\ngroup g g1 g2\nlocation home g 100: server7`;
  const stage = Stage.open(`${DEVICE} meta provides=unfencing\n${group}`);
  const { world, workload } = stage;
  // The slow start holds up the next plan until it has all three reasons.
  world.agents.durationOf = ({ resource }) => (resource === "slow" ? 5000 : undefined);
  stage.configure(member("slow"));
  stage.pass(1);
  stage.attribute("server6", "server7", "#node-unfenced", "0");
  workload.cleanUp(stage.node("server6"), stage.node("server7"), "g2");
  stage.configure("location away g -inf: server7");
  stage.until("g1 has stopped", () => !world.agents.isRunning(7, "g1"));
  expect(world.agents.isRunning(7, "g2")).toBe(false);
});

test.each(["fenced", "stopped"])(
  "a node that was %s and has corosync only does not keep new services from starting",
  (how) => {
    const stage = Stage.open(DEVICE);
    const sim = stage.node("server8");
    if (how === "fenced") stage.world.crash(sim);
    else stage.world.terminate(sim);
    stage.pass(15);
    sim.hasForeignManager = true;
    stage.start("server8");
    stage.configure(WEB);
    stage.untilRuns("web", "server7", 25);
  },
);

test("a node whose manager has died is not taken for a pending one", () => {
  const stage = Stage.open("property stonith-enabled=false");
  const { controller } = stage.view("server6");
  const trigger = spyOn(controller, "trigger");
  const sim = stage.node("server8");
  sim.managerBlockedUntil = Number.POSITIVE_INFINITY;
  stage.world.killManager(sim);
  stage.pass(30);
  const reasons = trigger.mock.calls.map(([reason]) => reason);
  expect(reasons).toContain("Manager lost");
  expect(reasons).not.toContain("A pending node has not joined");
});

test("a late confirmation does not count in another round of the same processes", () => {
  const stage = Stage.open(DEVICE);
  const { world } = stage;
  world.stall(stage.node("server7"), 3000);
  stage.workload.mark(stage.node("server8"));
  stage.pass(1);
  // As after a manager has left the group and joined it again.
  const { last } = stage.view("server6").isolation;
  for (const sim of world.nodes) world.toManager(sim, last);
  stage.pass(5);
  expect(stage.count("has quorum")).toBeGreaterThan(0);
  expect(stage.count("differs from ours")).toBe(0);
});

test("a node gets the vote of a device that has just restarted, although the other one's corosync hangs", () => {
  const stage = Stage.open(`${DEVICE}\n${WEB}`, { nodes: 2, hasDevice: true });
  const { world } = stage;
  world.device.resetServer(17_000);
  stage.until("the device is lost", () => !world.device.hasAllNodes);
  stage.until("the device is back", () => world.device.hasAllNodes);
  world.freezeCorosync(stage.node("server7"), 1e9);
  stage.untilRuns("web", "server6");
});

test("a node is fenced, even if its entry and its state were deleted just as it was lost", () => {
  const stage = Stage.open(`${DEVICE}\n${WEB}\nproperty no-quorum-policy=freeze`);
  const sim = stage.node("server6");
  stage.world.network.partition(new Set([7]), new Set([6, 8]));
  stage.pass(0.2);
  stage.workload.request(sim, "cib_replace", "nodes", element("nodes"), "");
  stage.workload.emptyStatus(sim);
  stage.until("web is taken over", () => /^server[68]$/.test(stage.hostsOf("web")));
  expect(stage.world.power.cuts).toBe(1);
});

const GROUP = `property stonith-enabled=false
primitive g1 ocf:pacemaker:Dummy
primitive g2 ocf:pacemaker:Dummy
group g g1 g2
location home g 100: server7`;

test.each([
  ["one member of a group", ["g2"]],
  ["all that runs", ["g1", "g2"]],
])("a new manager without quorum stops in order, although the probe of %s hangs", (_, slow) => {
  const stage = Stage.open(GROUP);
  const { world } = stage;
  world.agents.durationOf = ({ resource, action }) =>
    action === "monitor" && slow.includes(resource) ? Number.POSITIVE_INFINITY : undefined;
  world.network.partition(new Set([7]), new Set([6, 8]));
  world.killManager(stage.node("server7"));
  stage.until("g1 has stopped", () => !world.agents.isRunning(7, "g1"), 5);
  expect(world.agents.isRunning(7, "g2")).toBe(false);
});

test.each([
  ["the first member of a group", ["g1"]],
  ["the last member of a group", ["g2"]],
  ["all that runs", ["g1", "g2"]],
])(
  "a node without corosync stops before the takeover, although the probe of %s hangs",
  (_, slow) => {
    const stage = Stage.open(GROUP);
    const { world } = stage;
    world.agents.durationOf = ({ resource, action }, nodeId) =>
      nodeId === 7 && action === "monitor" && slow.includes(resource) ? Infinity : undefined;
    const sim = stage.node("server7");
    world.killManager(sim);
    stage.pass(3);
    world.killCorosync(sim);
    stage.until("g1 has stopped", () => !world.agents.isRunning(7, "g1"), 5);
    expect(world.agents.isRunning(7, "g2")).toBe(false);
    stage.until("the manager has ended", () => sim.node.manager === undefined, 5);
    stage.until("the takeover", () => stage.hostsOf("g2") !== "");
  },
);

test("a host that boots without quorum waits for a slow probe, and stops nothing", () => {
  const stage = Stage.open(GROUP);
  const { world } = stage;
  for (const name of ["server6", "server7", "server8"]) world.crash(stage.node(name));
  world.agents.durationOf = ({ action }) => (action === "monitor" ? 8000 : undefined);
  stage.event(() => stage.start("server7"));
  stage.untilLogged("Result of probe operation for g2 on server7: not running");
  expect(stage.count("Initiating stop")).toBe(0);
});

test("a failure is not cleared before the stop that recovers from it", () => {
  const db = (state) => `primitive db ocf:pacemaker:Dummy params state=${state} \\
    op monitor interval=10s op monitor interval=9s role=Promoted`;
  const stage = Stage.open(`${DEVICE}\n${db("/a")}\n${WEB}
clone dbs db meta promotable=true clone-max=1
location lead dbs rule $role=Promoted 10: defined #uname
location near dbs 100: server7
order first Mandatory: dbs web:start
primitive app ocf:pacemaker:Dummy
order second Mandatory: web app`);
  const { agents } = stage.world;
  agents.durationOf = ({ action }) => (action === "stop" ? 5000 : undefined);
  stage.event(() => agents.die(stage.world.now, 7, "db"));
  stage.untilLogged("Initiating demote operation db");
  stage.configure(db("/b"));
  stage.untilLogged("Initiating stop operation web");
  stage.pass(1);
  stage.attribute("server6", "server6", "aborts", "1");
  stage.untilLogged("Initiating promote operation db");
  expect(stage.count("Initiating start operation db")).toBe(1);
});

test("a side without quorum stops its services in one plan, although its fencing fails at once", () => {
  const member = (id) => `primitive ${id} ocf:pacemaker:Dummy`;
  const group = `${member("g1")}\n${member("g2")}\ngroup g g1 g2\nlocation first g 100: server6`;
  const stage = Stage.open(`${DEVICE} params pcmk_host_list=server6\n${WEB}\n${group}`, {
    nodes: 4,
  });
  stage.world.agents.durationOf = ({ action }) => (action === "stop" ? 1000 : undefined);
  stage.node("server7").managerBlockedUntil = Number.POSITIVE_INFINITY;
  stage.world.killManager(stage.node("server7"));
  stage.pass(25);
  stage.event(() => {
    for (const name of ["server8", "server9"]) stage.world.crash(stage.node(name));
  });
  stage.untilRuns("g1", undefined);
  expect(stage.count("Fence operation for server7 failed")).toBe(1);
});

test("the status is stale while one corosync after the other holds up the ring, but not in a usual failover", () => {
  const isStale = (stage) => shown(stage, "server6", "web").monitor.includes("wait for the ring");
  const [held, usual] = [1, 2].map(() => Stage.open(`${DEVICE}\n${WEB}`, { tokenMs: 3000 }));
  for (const stage of [held, usual]) {
    stage.world.crash(stage.node("server8"));
    // By then the token is lost, so that the message waits.
    stage.pass(1.2);
    stage.attribute("server6", "server6", "a", "1");
  }
  held.world.freezeCorosync(held.node("server6"), 6000);
  held.pass(6.2);
  held.world.freezeCorosync(held.node("server7"), 12_000);
  expect(held.until("it is stale", () => isStale(held))).toBeLessThan(15);
  expect(() => usual.until("it is stale", () => isStale(usual), 12)).toThrow("not within");
});

test("a member that used to be a remote node shows what it runs", () => {
  const stage = Stage.open("property stonith-enabled=false");
  const state = { id: "server7", uname: "server7", remote_node: "true", in_ccm: "false" };
  const entry = { id: "server7", uname: "server7", type: "remote" };
  stage.workload.request(
    stage.node("server6"),
    "cib_create",
    "status",
    element("node_state", state),
    "",
  );
  stage.workload.request(stage.node("server6"), "cib_create", "nodes", element("node", entry), "");
  stage.pass(1);
  stage.configure(WEB);
  stage.pass(5);
  expect(writeXml(stage.view("server6").doc.root)).not.toContain('id="server7"');
  expect(stage.status("server6")).toContain("Started server7");
});

test.each([true, false])(
  "with enable-acl=%p, the status has a fence agent's output or not",
  (hasRules) => {
    const stage = Stage.open(`${DEVICE}\nproperty enable-acl=${hasRules}`);
    stage.world.power.mode = "fails";
    const answer = stage.fence("server6", "reboot", "server8");
    stage.until("it has failed", () => answer() !== "", 300);
    expect(stage.status("server6", ALL_FENCING).includes("its output is in syslog")).toBe(hasRules);
  },
);
