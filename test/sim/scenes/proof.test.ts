/** What proves that a node is off (lib/SAFETY.md "Safety rules" 17). ../fencing-mutants.ts plants a fault against each scene. */
import { expect, test } from "bun:test";
import { DEVICE, Stage, WEB } from "./stage.ts";

/** server7 is cut off, and keeps its service running. */
function cutOff(configuration, options = {}) {
  const stage = Stage.open(`${WEB}\nproperty no-quorum-policy=freeze\n${configuration}`, options);
  stage.event(() => stage.world.network.partition(new Set([7]), new Set([6, 8])));
  return stage;
}

function expectTakeover(stage) {
  stage.until("web runs elsewhere", () => /^server[68]$/.test(stage.hostsOf("web")), 60);
}

test("a service starts elsewhere only when the slow device has answered", () => {
  const stage = cutOff(`${DEVICE} params pcmk_delay_base=8s`);
  expectTakeover(stage);
  expect(stage.node("server7").isUp).toBe(false);
});

test("a device that fails proves nothing", () => {
  const stage = cutOff(`${DEVICE} params mode=fails`);
  stage.pass(30);
  expect(stage.hostsOf("web")).toBe("server7");
});

test("a device that reports success proves nothing while the node is in the ring", () => {
  const stage = Stage.open(`${DEVICE} params mode=lies\n${WEB}`);
  const sim = stage.node("server7");
  sim.managerBlockedUntil = Number.POSITIVE_INFINITY;
  stage.event(() => stage.world.killManager(sim));
  stage.untilLogged("Peer server7 was terminated");
  stage.pass(10);
  expect(stage.hostsOf("web")).toBe("server7");
});

test("a node that once left cleanly is fenced when it is lost later", () => {
  const stage = Stage.open(`${DEVICE}\n${WEB}`);
  stage.world.terminate(stage.node("server7"));
  stage.pass(6);
  stage.start("server7");
  stage.untilRuns("web", "server7");
  stage.pass(2);
  stage.event(() => stage.world.crash(stage.node("server7")));
  expectTakeover(stage);
  expect(stage.count("Peer server7 was terminated")).toBeGreaterThan(0);
});

test.each(["1s", "10s"])(
  "the others wait for the reset with stonith-watchdog-timeout=%s",
  (time) => {
    const stage = cutOff(`property stonith-watchdog-timeout=${time}`, { watchdogMs: 5000 });
    expectTakeover(stage);
    expect(stage.node("server7").watchdog.resets).toBe(1);
  },
);
