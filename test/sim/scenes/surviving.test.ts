/** Nodes that are still running after their fencing: they have only lost their disks, or the power switch has lied. */
import { expect, test } from "bun:test";
import { DEVICE, Stage, WEB } from "./stage.ts";

const FABRIC = "primitive S stonith:fence_sim_fabric meta provides=unfencing";
const LIAR = `${DEVICE} params mode=lies`;

function takenOver(stage, limit = 60) {
  return stage.until("web runs elsewhere", () => /server[68]/.test(stage.hostsOf("web")), limit);
}

/** web cannot stop on server7, which is therefore fenced. */
function failedStop(configuration) {
  const stage = Stage.open(`${configuration}\n${WEB}`);
  stage.world.agents.broken.add("7 web stop");
  stage.event(() => stage.configure("location home web -inf: server7"));
  return stage;
}

test("a node that has lost its disks stays out until somebody starts it, and is then unfenced", () => {
  const stage = failedStop(FABRIC);
  const sim = stage.node("server7");
  expect(takenOver(stage)).toBeLessThan(10);
  stage.pass(30);
  expect([sim.isUp, sim.boots, stage.count("Requesting fencing")]).toEqual([false, 1, 1]);
  stage.world.agents.broken.clear();
  stage.start("server7");
  stage.until("server7 has its disks", () => !stage.world.power.revoked.has("server7"));
});

test("fabric fencing completes for a node whose manager is gone, although it stays on the ring", () => {
  const stage = Stage.open(`${FABRIC}\n${WEB}`);
  const sim = stage.node("server7");
  sim.managerBlockedUntil = Number.POSITIVE_INFINITY;
  stage.event(() => stage.world.killManager(sim));
  takenOver(stage);
  expect(stage.count("Requesting fencing")).toBe(1);
});

test.each([FABRIC, LIAR])("a node that was cut off hears of its fencing later: %s", (device) => {
  const stage = Stage.open(`${device}\n${WEB}\nproperty no-quorum-policy=freeze`);
  stage.event(() => stage.world.network.partition(new Set([7]), new Set([6, 8])));
  takenOver(stage);
  stage.world.network.heal();
  stage.untilLogged("We were allegedly just fenced");
  stage.pass(30);
  expect(stage.node("server7").isUp).toBe(false);
  expect(stage.hostsOf("web")).toMatch(/^server[68]$/);
});

test("a frozen node that may be locked out does not restart what has failed", () => {
  const stage = Stage.open(`${FABRIC}\n${WEB}\nproperty no-quorum-policy=freeze`);
  stage.event(() => stage.world.network.partition(new Set([7]), new Set([6, 8])));
  takenOver(stage);
  stage.event(() => stage.world.agents.die(stage.world.now, 7, "web"));
  stage.pass(30);
  expect(stage.count("Initiating stop operation web")).toBe(1);
  expect(stage.count("Initiating start operation web")).toBe(0);
});

test.each(["stop", "freeze"])("a node without quorum does not unfence itself: %s", (policy) => {
  const stage = Stage.open(`${FABRIC}\n${WEB}\nproperty no-quorum-policy=${policy}`);
  stage.event(() => stage.world.network.partition(new Set([7]), new Set([6, 8])));
  takenOver(stage);
  stage.event(() => stage.attribute("server7", "server7", "#node-unfenced", "0"));
  stage.pass(30);
  expect(stage.world.power.revoked.has("server7")).toBe(true);
  expect(stage.count("Initiating start operation web")).toBe(0);
});

test("a node that hears that its power was cut stops its resources before it leaves", () => {
  const stage = Stage.open(`${LIAR}\n${WEB}`);
  stage.event(() => stage.fence("server6", "reboot", "server7"));
  takenOver(stage);
  expect(stage.hostsOf("web")).toMatch(/^server[68]$/);
  stage.pass(10);
  expect([stage.node("server7").isUp, stage.node("server7").boots]).toEqual([false, 1]);
});

test("one that cannot stop them resets itself", () => {
  const stage = Stage.open(
    `${LIAR}\n${WEB}\nprimitive db ocf:pacemaker:Dummy\nlocation l db 100: server7`,
  );
  stage.configure("primitive db ocf:pacemaker:Dummy meta is-managed=false");
  stage.pass(2);
  stage.event(() => stage.fence("server6", "reboot", "server7"));
  stage.untilLogged("This node must fence itself");
  expect([stage.node("server7").boots, stage.hostsOf("db")]).toEqual([2, ""]);
});

test("a level with a power switch in it is not taken for fabric fencing", () => {
  const stage = Stage.open(`${FABRIC}\n${LIAR}\nfencing_topology S,F\n${WEB}`);
  const sim = stage.node("server7");
  sim.managerBlockedUntil = Number.POSITIVE_INFINITY;
  stage.event(() => stage.world.killManager(sim));
  stage.untilLogged("was reported as fenced, but is still on the ring");
  expect(stage.hostsOf("web")).toBe("server7");
});

test("with fence-reaction=panic, a fenced node resets itself at once", () => {
  const stage = failedStop(`${FABRIC}\nproperty fence-reaction=panic`);
  takenOver(stage);
  expect(stage.node("server7").boots).toBe(2);
  expect(stage.when("must fence itself")).toBe(stage.when("We were allegedly"));
});

test.each([
  [FABRIC, 1],
  [LIAR, 2],
])("a stop that hangs on a fenced node does not hold up the others: %s", (device, boots) => {
  const stage = Stage.open(`${device}\n${WEB}\nop_defaults timeout=300s`);
  stage.world.agents.durationOf = ({ action, resource }) =>
    action === "stop" && resource === "web" ? 200_000 : undefined;
  stage.event(() => stage.fence("server6", "reboot", "server7"));
  expect(takenOver(stage)).toBeLessThan(18);
  expect(stage.node("server7").boots).toBe(boots);
});
