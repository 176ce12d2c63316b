/** Problems with fencing that users of the original have reported in public, and how they turn out here. */
import { expect, setDefaultTimeout, test } from "bun:test";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { DEVICE, Stage, settled, WEB } from "./stage.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

test("a node whose fencing was abandoned runs resources again once it has returned", () => {
  const stage = Stage.open(`${DEVICE} params mode=fails\n${WEB}\nproperty stonith-max-attempts=2`);
  stage.event(() => stage.world.crash(stage.node("server7")));
  stage.untilLogged("Too many failures (2) to fence server7, giving up");
  stage.pass(30);
  expect(stage.hostsOf("web")).toBe("");
  stage.event(() => stage.world.start(stage.node("server7")));
  stage.untilRuns("web", "server7");
  expect(stage.count("Requesting fencing")).toBe(0);
  // The next time, the attempts are counted from zero.
  stage.pass(5);
  stage.event(() => stage.world.crash(stage.node("server7")));
  stage.untilLogged("Too many failures (2) to fence server7, giving up");
});

test("a failed fencing attempt is shown together with the later success", () => {
  const stage = Stage.open(`${DEVICE}\n${WEB}`);
  stage.world.power.failures = 6;
  stage.event(() => stage.world.crash(stage.node("server7")));
  stage.untilLogged("Peer server7 was not terminated");
  expect(stage.status("server6")).toContain("Failed Fencing Actions:");
  stage.untilRuns("web", "server8");
  stage.pass(1);
  expect(stage.status("server6")).toMatch(
    /last failed .* \(a later attempt from server\d succeeded\)/,
  );
  stage.forget("server6", "server7");
  stage.shows("server6", settled("server7", "server8"));
});

test("a level of the topology is not abandoned because the member that uses its device dies", () => {
  const stage = Stage.open(
    `${DEVICE}
    primitive G stonith:fence_sim
    fencing_topology F G
    location elsewhere F -inf: server6`,
    { nodes: 5 },
  );
  stage.world.power.mode = "hangs";
  const asked = /Requesting that (\S+) perform 'reboot' action targeting server10 using F/g;
  const users = () => [...stage.log.matchAll(asked)].map(([, host]) => host!);
  stage.event(() => stage.world.crash(stage.node("server10")));
  stage.until("a member uses F", () => users().length > 0);
  const [first = ""] = users();
  expect(first).not.toBe("server6");
  stage.world.crash(stage.node(first));
  stage.world.power.mode = "works";
  stage.until("another member uses F", () => users().length > 1);
  expect(users()[1]).not.toBe(first);
  stage.untilLogged("Peer server10 was terminated (reboot)");
  expect(stage.count("targeting server10 using G")).toBe(0);
});

test("a device that could not start for a while is tried again after its failure-timeout", () => {
  const stage = Stage.open(
    `${DEVICE} params monitor=fails meta failure-timeout=15s
    ${WEB}
    property cluster-recheck-interval=20s`,
  );
  const isRunning = () =>
    stage.status("server6").replace(/\s+/g, " ").includes("* F (stonith:fence_sim): Started");
  expect(isRunning()).toBe(false);
  stage.event(() => stage.configure(`${DEVICE} meta failure-timeout=15s`));
  stage.until("F runs", isRunning, 60);
});

test("if a fence device knows the nodes by other names, the log says that none can fence them", () => {
  const stage = Stage.open(`${DEVICE} params hosts="vm7 vm8"\n${WEB}`);
  stage.event(() => stage.world.crash(stage.node("server7")));
  stage.untilLogged("Couldn't find anyone to fence");
  expect(stage.hostsOf("web")).toBe("");
  stage.event(() => stage.configure(`${DEVICE} params pcmk_host_map="server7:server7"`));
  stage.untilRuns("web", "server8");
});

test.each([
  ["", ["5s", "10s", "20s", "40s", "1m20s", "2m"]],
  ["cluster-recheck-interval=15s", ["5s", "10s", "15s", "15s"]],
])("a device that is out of order is tried again with growing pauses %s", (option, pauses) => {
  const stage = Stage.open(`${DEVICE}\n${WEB}\nproperty stonith-max-attempts=2 ${option}`);
  stage.world.power.mode = "fails";
  stage.event(() => stage.world.crash(stage.node("server7")));
  stage.until("the pauses", () => stage.count("is tried again in") === pauses.length, 400);
  stage.expectLog(
    pauses.map((time) => `server6: Fencing of server7 is tried again in ${time}`).join("\n"),
  );
  expect(stage.count("Requesting fencing")).toBe(pauses.length + 1);
  stage.world.power.mode = "works";
  stage.untilRuns("web", "server8", 130);
});

test("a node that is back before its device reports the reset stays in the cluster", () => {
  const stage = Stage.open(`${DEVICE}\n${WEB}`);
  const { world } = stage;
  // Like sbd, the device resets the node at once, and answers only after msgwait.
  const answers: (() => void)[] = [];
  world.power.mode = "lies";
  world.power.relay = (call, _from, pass) => {
    if (call.input?.includes("action=reboot")) answers.push(() => pass(call));
    else pass(call);
  };
  const result = stage.fence("server6", "reboot", "server7");
  stage.until("the agent runs", () => answers.length > 0);
  world.crash(stage.node("server7"));
  stage.pass(2);
  stage.start("server7");
  stage.pass(8);
  stage.event(answers[0]!);
  stage.pass(5);
  stage.configure("location only web inf: server7");
  stage.untilRuns("web", "server7", 5);
  expect([result(), answers.length, stage.count("allegedly")]).toEqual(["done", 1, 0]);
  expect(stage.status("server6")).toContain("Online: [ server6 server7 server8 ]");
});
