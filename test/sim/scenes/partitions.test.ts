/** Fencing: partitions, clusters of two nodes, and clusters that cannot fence. */
import { expect, test } from "bun:test";
import { verifyCluster } from "../../../lib/pacemaker/view/cluster-verification.ts";
import { DEVICE, Stage, settled, WEB } from "./stage.ts";

const WEB_IN_MINORITY = WEB.replace("server7", "server8");
/** Only server8 can use the device. */
const BAN = "location no6 F -inf: server6\nlocation no7 F -inf: server7";

function split(stage: Stage): void {
  stage.event(() => stage.world.network.partition(new Set([6, 7]), new Set([8])));
}

const open = (policy: string, more = "") =>
  Stage.open(`${DEVICE}\n${WEB_IN_MINORITY}\nproperty no-quorum-policy=${policy}\n${more}`);

const NO_DEVICE = `* reboot of server8 for pacemaker-controld.{number}@server6 last failed (No such device) at {time}`;
/** What the majority shows after three attempts, if none of its members can fence server8. */
const STUCK = `Node List:
    * Node server8: UNCLEAN (offline)
    * Online: [ server6 server7 ]
  Active Resources:
    * F (stonith:fence_sim): Started server8 (UNCLEAN)
    * web (ocf:pacemaker:Dummy): Started server8 (UNCLEAN)
  Failed Fencing Actions:
    ${NO_DEVICE}
    ${NO_DEVICE}
    ${NO_DEVICE}
Held Back:
  * fencing of server8 fails: no device can fence it; it is tried again at {any}
  * to change this, {any}`;

test("the majority fences the minority, which stops its resources meanwhile", () => {
  const stage = open("stop");
  split(stage);
  stage.untilRuns("web", "server7");
  stage.expectLog(`
    server8: Initiating stop operation web_stop_0 on server8 | {any}
    server6: Peer server8 was terminated (reboot) by {any}
    server6: Initiating start operation web_start_0 on server7 | {any}`);
  expect(stage.count("server8: Requesting fencing")).toBe(0);
  stage.pass(1);
  stage.shows("server6", settled("server8", "server7"));
});

test.each(["suicide", "fence"])(
  "with no-quorum-policy=%s, the minority fences itself, too",
  (policy) => {
    const stage = open(policy);
    split(stage);
    stage.untilRuns("web", "server7");
    expect(stage.count("server8: Requesting fencing (reboot) of node server8")).toBe(1);
    expect(stage.world.power.calls).toHaveLength(2);
  },
);

// Unlike in the original, `fence` is accepted as another name for `suicide`.
test.each(["suicide", "fence"])(
  "if only the minority has a device, it fences itself with no-quorum-policy=%s",
  (policy) => {
    const stage = open(policy, BAN);
    split(stage);
    stage.untilRuns("web", undefined);
    stage.expectLog("server8: Requesting fencing (reboot) of node server8 | {any}");
    expect(stage.node("server8").isUp).toBe(false);
    stage.pass(20);
    stage.expectLog(`
    server6: Couldn't find anyone to fence (reboot) server8 using any device
    server6 error: Peer server8 was not terminated (reboot) by unknown node on behalf of {any}: No fence device | {any}
    server6: Fence operation for server8 failed: No such device (aborting transition and giving up for now)`);
    stage.shows("server6", STUCK);
    stage.world.network.heal();
    stage.world.start(stage.node("server8"));
    stage.untilRuns("web", "server8");
  },
);

test("a minority that cannot fence itself stops its resources", () => {
  const stage = Stage.open(`${DEVICE} params hosts=server7\n${WEB_IN_MINORITY}
    property no-quorum-policy=suicide`);
  split(stage);
  stage.untilRuns("web", undefined);
  stage.expectLog(`
    server8: Requesting fencing (reboot) of node server8 | {any}
    server8: Couldn't find anyone to fence (reboot) server8 using any device
    server8: Initiating stop operation web_stop_0 on server8 | {any}`);
  stage.pass(20);
  expect(stage.count("server8: Requesting fencing")).toBe(1);
});

test("if only the minority has a device, it stops its resources, and the majority waits", () => {
  const stage = open("stop", BAN);
  split(stage);
  stage.untilRuns("web", undefined);
  stage.pass(20);
  expect(stage.hostsOf("web")).toBe("");
  stage.shows("server6", STUCK);
  expect(stage.status("server8", { summary: true })).toContain("partition WITHOUT quorum");
});

test("if only the minority has a device, it keeps its resources running with no-quorum-policy=freeze", () => {
  const stage = open("freeze", BAN);
  split(stage);
  stage.pass(30);
  expect(stage.hostsOf("web")).toBe("server8");
  stage.shows("server6", STUCK);
});

test("nothing starts if fencing is enabled without a device; unlike in the original, log, status and crm_verify say why", () => {
  const stage = Stage.open(WEB);
  expect(stage.hostsOf("web")).toBe("");
  const why = "Resource start-up disabled since no STONITH resources have been defined";
  expect(stage.node("server6").log.join("\n")).toContain(why);
  const hint = "*** No resources are started: there is no fence device ***";
  expect(stage.status("server6", { summary: true })).toContain(hint);
  const { messages } = verifyCluster(stage.view("server6").doc, 0);
  expect(messages.map(({ text }) => text).join("\n")).toContain(
    "no fencing resources have been defined",
  );
  stage.event(() => stage.world.crash(stage.node("server7")));
  stage.pass(20);
  expect(stage.status("server6")).toContain("* Node server7: UNCLEAN (offline)");
  expect(stage.history("server6")).toEqual([]);
  stage.configure("property stonith-enabled=false");
  stage.untilRuns("web", "server6");
  expect(stage.status("server6", { summary: true })).not.toContain(hint);
});

const TWO = { nodes: 2, isTwoNode: true } as const;

test("if two nodes lose each other, the one with the lower id survives; in the original, that is not certain", () => {
  for (let seed = 1; seed <= 10; seed++) {
    const stage = Stage.open(`${DEVICE}\n${WEB}`, TWO, seed);
    stage.event(() => stage.world.network.partition(new Set([6]), new Set([7])));
    stage.untilRuns("web", "server6");
    stage.pass(30);
    expect(stage.world.power.calls).toEqual([{ device: "F", action: "reboot", target: "server7" }]);
    stage.expectLog("server7: Delaying 'reboot' action targeting server6 using F for 10s | {any}");
  }
});

test("if the node with the lower id is really off, the other one waits and then takes over", () => {
  const stage = Stage.open(`${DEVICE}\n${WEB.replace("server7", "server6")}`, TWO);
  stage.event(() => stage.world.crash(stage.node("server6")));
  expect(stage.untilRuns("web", "server7")).toBeGreaterThan(10);
});

test("a delay for one node decides which one survives", () => {
  const delays = 'params pcmk_delay_base="server7:6s;server6:0s"';
  const stage = Stage.open(`${DEVICE} ${delays}\n${WEB}`, TWO);
  stage.event(() => stage.world.network.partition(new Set([6]), new Set([7])));
  stage.pass(30);
  expect(stage.hostsOf("web")).toBe("server7");
  expect(stage.world.power.calls).toEqual([{ device: "F", action: "reboot", target: "server6" }]);
  stage.expectLog("server6: Delaying 'reboot' action targeting server7 using F for 6s | {any}");
});

const PRIORITY = "property priority-fencing-delay=10s\nrsc_defaults priority=1";
test.each([
  [
    "a delay on a device that only the peer may use",
    `${DEVICE} params pcmk_host_list=server6
    primitive G stonith:fence_sim params pcmk_host_list=server7 pcmk_delay_base=10s
    location not-own G -inf: server7`,
    "server7",
  ],
  ["the same delay for both", `${DEVICE} params pcmk_delay_base=5s`, "server6"],
  ["equal priorities", `${DEVICE}\nproperty priority-fencing-delay=10s`, "server6"],
  ["priorities that are equal until the device moves", `${DEVICE}\n${PRIORITY}`, "server6"],
  ["a higher priority", `${DEVICE} meta priority=0\n${PRIORITY}`, "server7"],
])("exactly one of two nodes survives with %s", (_, configuration, survivor) => {
  const stage = Stage.open(`${configuration}\n${WEB}`, TWO);
  stage.event(() => stage.world.network.partition(new Set([6]), new Set([7])));
  stage.pass(40);
  expect(stage.hostsOf("web")).toBe(survivor);
  expect(stage.world.power.calls).toHaveLength(1);
});
