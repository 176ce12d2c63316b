/**
 * Fencing: a partition heals while fencing is still delayed. Unlike in the original, a node that was only
 * unreachable is spared. In each of the other scenes one condition for that is missing, and the node is fenced.
 * ../fencing-mutants.ts removes these conditions from the core.
 */
import { expect, test } from "bun:test";
import { TIMERS } from "../timers.ts";
import { DEVICE, Stage, settled, WEB } from "./stage.ts";

const WEB_IN_MINORITY = WEB.replace("server7", "server8");
const SLOW_DEVICE = `${DEVICE} params pcmk_delay_base=25s`;

function split(stage: Stage): void {
  stage.event(() => stage.world.network.partition(new Set([6, 7]), new Set([8])));
}

/** The majority's device waits for 25 s, and 5 s of them have passed. */
function healedInTime(): Stage {
  const stage = Stage.open(`${SLOW_DEVICE}\n${WEB_IN_MINORITY}`);
  split(stage);
  stage.untilLogged("Delaying 'reboot' action targeting server8 using F for 25s");
  stage.pass(5);
  return stage;
}

/** Expects that server8 is fenced, that it is not spared, and that its service starts elsewhere. */
function expectFenced(stage: Stage, next = "server7"): void {
  stage.untilRuns("web", next);
  stage.expectLog("server6: Peer server8 was terminated (reboot) by {any}");
  expect(stage.count("only unreachable")).toBe(0);
}

test("a node that was only unreachable is spared", () => {
  const stage = healedInTime();
  expect(stage.hostsOf("web")).toBe("");
  stage.world.network.heal();
  stage.untilRuns("web", "server8");
  stage.pass(40);
  stage.expectLog(`
    server6: Node server8 state is now member | {any}
    server6: server8 was only unreachable and is back: cancelled its fencing (reboot)`);
  expect(stage.world.power.calls).toEqual([]);
  stage.shows("server6", settled(undefined, "server8"));
});

/** A switch fails. Afterwards, server6 and server7 find each other first. */
function afterSwitchFailure() {
  const stage = Stage.open(`${DEVICE}\n${WEB_IN_MINORITY}`, TIMERS.new);
  const { network } = stage.world;
  split(stage);
  network.partition(new Set([6]), new Set([7]));
  stage.pass(20);
  network.heal();
  split(stage);
  stage.untilLogged("Requesting fencing (reboot) of node server8");
  return stage;
}

test("after the failure of a switch, a node that is back a second after the others is spared", () => {
  const stage = afterSwitchFailure();
  stage.pass(1);
  stage.world.network.heal();
  stage.untilRuns("web", "server8");
  stage.pass(20);
  expect(stage.world.power.calls).toEqual([]);
});

test("after the failure of a switch, a node that stays away is fenced after a token timeout", () => {
  const stage = afterSwitchFailure();
  const { calls } = stage.world.power;
  expect(stage.until("the device is called", () => calls.length > 0)).toBeWithin(1.5, 1.8);
  stage.until("web runs elsewhere", () => /^server[67]$/.test(stage.hostsOf("web")));
});

test("a majority that has kept its quorum fences at once", () => {
  const stage = Stage.open(DEVICE, { nodes: 5, ...TIMERS.new });
  const { network, power } = stage.world;
  network.partition(new Set([6, 7, 8]), new Set([9, 10]));
  stage.untilLogged("Requesting fencing (reboot) of node server9");
  stage.pass(0.2);
  expect(power.calls).not.toEqual([]);
});

test("a returning node is fenced if its manager was restarted meanwhile", () => {
  const stage = healedInTime();
  stage.world.killManager(stage.node("server8"));
  stage.world.network.heal();
  expectFenced(stage);
});

test("a returning node is fenced if an administrator has requested it, too", () => {
  const stage = healedInTime();
  const answer = stage.fence("server6", "reboot", "server8");
  stage.pass(1);
  stage.world.network.heal();
  expectFenced(stage);
  expect(answer()).toBe("done");
});

test("a returning node is fenced if the power switch has already been triggered", () => {
  const stage = Stage.open(`${DEVICE}\n${WEB_IN_MINORITY}`, {}, 3);
  stage.world.power.mode = "is slow";
  split(stage);
  stage.until("the switch is triggered", () => stage.world.power.calls.length > 0);
  stage.world.network.heal();
  stage.untilLogged("Node server8 state is now member");
  expectFenced(stage);
});

test("a returning node is fenced if a first power switch has failed, because it may have had an effect", () => {
  const stage = Stage.open(`${DEVICE} params mode=fails
    primitive G stonith:fence_sim params pcmk_delay_base=25s
    fencing_topology F G
    ${WEB_IN_MINORITY}`);
  split(stage);
  stage.untilLogged("Delaying 'reboot' action targeting server8 using G for 25s");
  stage.pass(5);
  stage.world.network.heal();
  expectFenced(stage, "server6");
});

test("a returning node is fenced if that was requested for another reason, even one that no longer exists", () => {
  const stage = Stage.open(`${SLOW_DEVICE}\n${WEB_IN_MINORITY}`);
  stage.world.agents.broken.add("8 web stop");
  stage.event(() => stage.configure("location ban web -inf: server8"));
  stage.untilLogged("Delaying 'reboot' action targeting server8 using F for 25s");
  stage.configure("primitive web ocf:pacemaker:Dummy op stop interval=0 on-fail=block");
  // server8 has received it, too, and does not want to fence itself any more.
  stage.pass(0.5);
  stage.world.network.partition(new Set([6, 7]), new Set([8]));
  stage.untilLogged("Node server8 state is now lost");
  stage.world.network.heal();
  stage.untilLogged("Node server8 state is now member");
  stage.untilLogged("Peer server8 was terminated (reboot)");
  expect(stage.count("server6: Requesting fencing")).toBe(1);
  expect(stage.count("only unreachable")).toBe(0);
});
