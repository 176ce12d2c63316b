/** Fencing: nodes, resources and daemons fail. */
import { expect, test } from "bun:test";
import { attr } from "../../../lib/base/xml/node.ts";
import { DEVICE, Stage, settled, WEB } from "./stage.ts";

const nodeState = (stage: Stage, host: string) => {
  const state = stage.state(host);
  const words = ["in_ccm", "crmd", "join", "expected"].map((name) => state && attr(state, name));
  return [...words, state?.children.length].join(" ");
};

test("a node that loses power is fenced before its resources start elsewhere", () => {
  const stage = Stage.open(`${DEVICE} params pcmk_delay_base=5s\n${WEB}`);
  expect(nodeState(stage, "server7")).toBe("true online member member 2");
  stage.event(() => stage.world.crash(stage.node("server7")));
  stage.untilLogged("Delaying 'reboot'");
  expect(nodeState(stage, "server7")).toBe("false offline down member 1");
  stage.shows(
    "server8",
    `Cluster Summary:
      * Stack: corosync (Pacemaker is running)
      * Current DC: server6 (version {version}) - partition with quorum
      * Last updated: {date}
      * Last change: {date} by root via {any} on server6
      * 3 nodes configured
      * 2 resource instances configured
    Node List:
      * Node server7: UNCLEAN (offline)
      * Online: [ server6 server8 ]
    Active Resources:
      * F (stonith:fence_sim): Started server6
      * web (ocf:pacemaker:Dummy): Started server7 (UNCLEAN)
    Pending Fencing Actions:
      * reboot of server7 for pacemaker-controld.{number}@server6 last pending`,
    { summary: true, daemonState: "Pacemaker is running" },
  );
  const back = stage.untilRuns("web", "server8");
  stage.expectLog(`
    server8: Node server7 state is now lost | nodeid=7
    server6: Actions: Fence (reboot) server7 'peer is no longer part of the cluster'
    server6: Requesting fencing (reboot) of node server7 | action={number} timeout=60000
    server6: Client pacemaker-controld.{number} wants to fence (reboot) server7 using any device
    server6: Requesting peer fencing (reboot) targeting server7 | id={any} state=querying base_timeout=60
    {node} info: F is eligible to fence (reboot) server7: dynamic-list
    server6: Requesting that {node} perform 'reboot' action targeting server7 using F | for client {any}
    {node}: Operation 'reboot' [{number}] targeting server7 using F returned 0 | {any}
    server6: Operation 'reboot' targeting server7 by {node} for pacemaker-controld.{number}@server6: OK (complete) | id={any}
    server6: Peer server7 was terminated (reboot) by {node} on behalf of pacemaker-controld.{number}@server6: OK | event={any}
    server6: Initiating start operation web_start_0 on server8 | action {number}`);
  // Every remaining node has it in its log.
  expect(stage.count("Peer server7 was terminated")).toBe(2);
  expect(back - stage.when("Peer server7 was terminated")).toBeLessThan(0.1);
  expect(nodeState(stage, "server7")).toBe("false offline down down 0");
  stage.pass(1);
  stage.shows("server6", settled("server7", "server8"));

  stage.event(() => stage.world.start(stage.node("server7")));
  stage.untilRuns("web", "server7");
  expect(stage.count("Requesting fencing")).toBe(0);
});

test("if the controller loses power, its successor fences it", () => {
  const stage = Stage.open(`${DEVICE}\n${WEB}`);
  stage.event(() => stage.world.crash(stage.node("server6")));
  stage.untilLogged("server6 is off");
  stage.pass(1);
  stage.expectLog(`
    server7: Members: server7 server8; controller: server7
    server7: Requesting fencing (reboot) of node server6 | {any}
    server7: Peer server6 was terminated (reboot) by {any}`);
  expect(stage.hostsOf("web")).toBe("server7");
});

test("a node on which a stop fails is fenced", () => {
  const stage = Stage.open(`${DEVICE}\n${WEB}`);
  stage.world.power.bootMs = [8000, 8000];
  stage.world.agents.broken.add("7 web stop");
  stage.event(() => stage.configure("location ban web -inf: server7"));
  stage.untilLogged("Requesting that");
  stage.shows(
    "server6",
    `Node List:
      * Node server7: UNCLEAN (online)
      * Online: [ server6 server8 ]
    Active Resources:
      * F (stonith:fence_sim): Started server6
      * web (ocf:pacemaker:Dummy): FAILED server7
    Failed Resource Actions:
      * web stop on server7 returned '{any}' at {date} after {number}ms
    Pending Fencing Actions:
      * reboot of server7 for pacemaker-controld.{number}@server6 last pending`,
  );
  stage.untilRuns("web", "server8");
  stage.expectLog(`
    server6: Initiating stop operation web_stop_0 on server7 | {any}
    server6: Requesting fencing (reboot) of node server7 | {any}
    server7 info: F is not eligible to fence (reboot) server7: This node is not allowed to execute action
    {node}: Operation 'reboot' [{number}] targeting server7 using F returned 0 | {any}
    server6: Node server7 state is now lost | nodeid=7
    server6: Peer server7 was terminated (reboot) by {any}
    server6: Initiating start operation web_start_0 on server8 | {any}`);
  stage.pass(10);
  stage.shows("server6", settled(undefined, "server8"));
});

test("a failed monitor with on-fail=fence gets even the controller fenced", () => {
  const monitor = "op monitor interval=5s on-fail=fence";
  const home = "location home web 100: server6";
  const stage = Stage.open(`${DEVICE}\nprimitive web ocf:pacemaker:Dummy ${monitor}\n${home}`);
  stage.event(() => stage.world.agents.broken.add("6 web monitor"));
  stage.untilLogged("Requesting that");
  expect(stage.status("server8")).toContain("* web 5s-interval monitor on server6 returned");
  stage.untilRuns("web", "server8");
  // Unlike in the original, the history names the controller, not the fencer that took over the request.
  stage.expectLog(`
    server6: Requesting fencing (reboot) of node server6 | {any}
    server6: Forwarding self-fencing request to server7
    server7: Client pacemaker-controld.{number} wants to fence (reboot) server6 using any device
    server7: Members: server7 server8; controller: server7
    server7: Peer server6 was terminated (reboot) by {any}
    server7: Initiating start operation web_start_0 on server8 | {any}`);
});

test("if a manager dies and returns at once, nothing is fenced and nothing stops", () => {
  const stage = Stage.open(`${DEVICE}\n${WEB}`);
  stage.event(() => stage.world.killManager(stage.node("server7")));
  stage.untilLogged("Probe found web active on server7");
  expect(stage.hostsOf("web")).toBe("server7");
  stage.pass(30);
  stage.shows("server6", settled(undefined, "server7"));
  expect(stage.world.power.calls).toEqual([]);
});

test("a node whose manager does not return is fenced; unlike in the original, only after 20 s", () => {
  const stage = Stage.open(`${DEVICE}\n${WEB}`);
  stage.event(() => {
    stage.node("server7").managerBlockedUntil = stage.world.now + 60_000;
    stage.world.killManager(stage.node("server7"));
  });
  stage.pass(15);
  expect(stage.status("server6")).toContain("* Node server7: UNCLEAN (online)");
  expect(stage.world.power.calls).toEqual([]);
  expect(stage.untilRuns("web", "server8")).toBeGreaterThan(20);
  stage.expectLog(`
    server6 warning: pacemakerd on server7 did not come back: the node must be fenced
    server6: Requesting fencing (reboot) of node server7 | {any}
    server6: Peer server7 was terminated (reboot) by {any}`);
});

test("if corosync dies, its node is fenced; unlike in the original, its resources stop at once", () => {
  const stage = Stage.open(`${DEVICE}\n${WEB}`);
  stage.event(() => stage.world.killCorosync(stage.node("server7")));
  expect(stage.untilRuns("web", undefined)).toBeLessThan(0.5);
  stage.untilRuns("web", "server8");
  stage.expectLog(`
    server7 crit: Corosync is gone: stopping all resources at once
    server6: Requesting fencing (reboot) of node server7 | {any}
    server6: Peer server7 was terminated (reboot) by {any}`);
});

test("a configured node that is missing when the cluster starts is fenced before anything runs", () => {
  const stage = Stage.open(`${DEVICE}\n${WEB}`);
  stage.event(() => {
    for (const sim of stage.world.nodes) stage.world.crash(sim);
    stage.start("server6", "server7");
  });
  stage.pass(10);
  stage.shows(
    "server6",
    `Node List:
      * Node server8: UNCLEAN (offline)
      * Online: [ server6 server7 ]
    Active Resources:
      * No active resources
    Held Back:
      * the cluster waits for server8, not seen since it started; the wait ends by {date}`,
  );
  stage.untilRuns("web", "server7");
  stage.expectLog(`
    server6 warning: No sign of server8 since the cluster started: resources may be running there
    server6: Requesting fencing (reboot) of node server8 | {any}
    server6: Peer server8 was terminated (reboot) by {any}
    server6: Initiating start operation F_start_0 on {any}
    server6: Initiating start operation web_start_0 on server7 | {any}`);
  expect(stage.when("Requesting fencing")).toBeGreaterThan(20);
  expect(nodeState(stage, "server8")).toBe("false offline down down 0");
});
