/** A node that leaves services running and ends its guard must not be taken for one that fences itself. */
import { expect, setDefaultTimeout, spyOn, test } from "bun:test";
import { storedGuard } from "../../../lib/pacemaker/cib/guards.ts";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { DEVICE, Stage, WEB } from "./stage.ts";

const OTHERS = ["server6", "server8"];
const MAINTENANCE = "node 7: server7 attributes maintenance=on";
const UNMANAGED = `primitive web ocf:pacemaker:Dummy meta is-managed=false
primitive other ocf:pacemaker:Dummy`;
const SLOW_SWITCH = `${DEVICE} params pcmk_delay_base=30s`;

setDefaultTimeout(COMPUTING_LIMIT_MS);

function open(guard) {
  if (guard === "#watchdog")
    return Stage.open(`${WEB}\nproperty stonith-watchdog-timeout=-1 dc-deadtime=2s`, {
      watchdogMs: 5000,
    });
  const stage = Stage.open(`primitive D stonith:fence_sbd\n${WEB}\nproperty dc-deadtime=2s`);
  for (const sim of stage.world.nodes) {
    stage.world.power.withSbd.add(sim.name);
    stage.world.toManager(sim, { kind: "sbd", mode: "disks" });
  }
  stage.pass(2);
  return stage;
}

function change(stage, text) {
  stage.configure(text);
  stage.pass(2);
}

function stop(stage, ...names) {
  stage.event(() => {
    for (const name of names) stage.world.terminate(stage.node(name));
  });
  stage.until("they have left", () => names.every((n) => !stage.node(n).node.corosync), 10);
}

function restartOthers(stage) {
  for (const name of OTHERS) stage.world.crash(stage.node(name));
  stage.event(() => stage.start(...OTHERS));
}

function expectNoSecondCopy(stage) {
  restartOthers(stage);
  stage.untilLogged("Peer server7 was not terminated");
  expect([stage.hostsOf("web"), stage.node("server7").watchdog.resets]).toEqual(["server7", 0]);
}

test.each([
  ["#watchdog", "in maintenance", MAINTENANCE],
  ["#sbd", "in maintenance", MAINTENANCE],
  ["#watchdog", "an unmanaged service", UNMANAGED],
])("%s is taken back by a node that leaves %s, until it returns", (guard, _, setting) => {
  const stage = open(guard);
  const stored = () => storedGuard(stage.view("server6").doc.root, "server7", guard);
  const word = stored();
  change(stage, setting);
  stop(stage, "server7");
  expectNoSecondCopy(stage);
  expect(stored()).toBe("none");
  stage.world.crash(stage.node("server7"));
  stage.start("server7");
  stage.until("it is guarded again", () => stored() === word, 10);
});

test.each([[[["server6"], ["server8"], ["server7"]]], [[["server6", "server8", "server7"]]]])(
  "a node in maintenance is neither reset nor counted on if all stop as %j",
  (steps) => {
    const stage = open("#watchdog");
    change(stage, MAINTENANCE);
    for (const names of steps) stop(stage, ...names);
    expectNoSecondCopy(stage);
  },
);

test("no node is reset when a cluster in maintenance mode stops", () => {
  const stage = open("#watchdog");
  change(stage, "property maintenance-mode=true");
  for (const name of [...OTHERS, "server7"]) stop(stage, name);
  stage.pass(15);
  expect(stage.hostsOf("web")).toBe("server7");
});

test("without quorum, it leaves at once and keeps its watchdog on", () => {
  const stage = open("#watchdog");
  change(stage, MAINTENANCE);
  stage.event(() => stage.world.network.partition(new Set([7]), new Set([6, 8])));
  stage.until("it has no quorum", () => stage.view("server7").membership.quorate === false);
  stop(stage, "server7");
  stage.expectLog("server7 warning: Services may be left running, {any}");
  stage.until("it is reset", () => stage.node("server7").watchdog.resets === 1, 10);
});

test("a node that leaves nothing running can still be fenced by waiting", () => {
  const stage = open("#watchdog");
  stop(stage, "server7");
  restartOthers(stage);
  stage.until("web runs", () => /^server[68]$/.test(stage.hostsOf("web")));
  expect(stage.count("Peer server7 was terminated")).toBeGreaterThan(0);
  expect(stage.node("server7").watchdog.resets).toBe(0);
});

test("a node whose corosync hangs fences nobody, even with no-quorum-policy=ignore", () => {
  const stage = Stage.open(`${SLOW_SWITCH}\n${WEB}\nproperty no-quorum-policy=ignore`);
  stage.event(() => stage.world.freezeCorosync(stage.node("server7"), 60_000));
  stage.untilLogged("Corosync has not answered");
  stage.pass(5);
  expect(stage.count("server7: Requesting fencing")).toBe(0);
  expect(stage.hostsOf("web")).toBe("server7");
});

test.each([
  ["keeps sbd on if it has no quorum", false],
  ["lets sbd end once a quorum knows", true],
])("a node that leaves in maintenance %s", (_, hasQuorum) => {
  const stage = open("#sbd");
  change(stage, MAINTENANCE);
  if (!hasQuorum) stage.world.network.partition(new Set([7]), new Set([6, 8]));
  stage.world.power.withSbd.delete("server7");
  stage.until("it knows", () => stage.view("server7").membership.quorate === hasQuorum);
  const effect = spyOn(stage.view("server7").context, "effect");
  stop(stage, "server7");
  expect(effect.mock.calls.some(([{ kind }]) => kind === "release-sbd")).toBe(hasQuorum);
  expect(stage.count("sbd stays on")).toBe(hasQuorum ? 0 : 1);
});
