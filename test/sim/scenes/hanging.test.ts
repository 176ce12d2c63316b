/** Managers that hang or die, and operations that take long: none of them holds up the cluster or leads to a second copy. */
import { expect, test } from "bun:test";
import { element } from "../../../lib/base/xml/node.ts";
import { managerNodes } from "../../../lib/pacemaker/cib/protocol-settings.ts";
import { hang, NO_FENCING, shown, takes } from "./holding.ts";
import { DEVICE, Stage, WEB } from "./stage.ts";

test("an idle manager hangs and the active node is lost: the service moves, and the vote that quorum needs stays", () => {
  const stage = Stage.open(`${DEVICE}\n${WEB}\nlocation switch F inf: server6`);
  stage.event(() => hang(stage, "server8", 600_000));
  stage.world.crash(stage.node("server7"));
  stage.pass(20);
  const stale = shown(stage, "server6", "web");
  expect(stale.monitor).toMatch(/Stale Status:\n.*wait for server8; the wait ends by /);
  expect(stale.explain).toContain("web is running on server7, as far as this node knows");
  expect(stale.check).toContain("error: the nodes have not agreed on the state");
  expect(stale.metrics).toContain('quorate_status_stale{reason="round",nodes="server8"} 1');
  expect(stale.metrics).toContain('quorate_wait_deadline_timestamp_seconds{reason="round",');
  const left = stage.untilLogged("pacemakerd on server8 does not respond");
  expect(Math.abs(stage.world.epochMs(stage.node("server6")) / 1000 - stale.until)).toBeLessThan(2);
  expect(stage.untilRuns("web", "server6")).toBeLessThan(left + 5);
  stage.pass(30);
  expect([stage.hostsOf("web"), stage.count("Peer server8 was terminated")]).toEqual([
    "server6",
    0,
  ]);
  expect(shown(stage, "server6", "web").monitor).toContain("fencing of server8 is put off");
  // The next round does not wait for it again.
  stage.event(() => stage.start("server7"));
  expect(stage.untilLogged("Peer server8 was terminated")).toBeLessThan(15);
});

test("a manager that hangs with a service is fenced, even at the cost of quorum", () => {
  const stage = Stage.open(`${DEVICE}\n${WEB}\nlocation switch F inf: server6`);
  stage.event(() => hang(stage, "server7", 600_000));
  stage.world.crash(stage.node("server8"));
  expect(stage.untilLogged("Peer server7 was terminated")).toBeLessThan(80);
});

test("a manager that beats, but does not publish its state, is left out", () => {
  const stage = Stage.open(`${NO_FENCING}\n${WEB}`);
  stage.view("server8").publish = () => {};
  stage.event(() => stage.world.killManager(stage.node("server7")));
  expect(stage.untilLogged("pacemakerd on server8 does not respond")).toBeLessThan(60);
  // After the second time it stays away, and the others keep running.
  stage.configure("primitive late ocf:pacemaker:Dummy");
  stage.until("it starts", () => stage.hostsOf("late") !== "", 100);
});

test.each([
  ["the node is fenced", DEVICE, "server8"],
  ["without fencing, it is blocked", NO_FENCING, "server7"],
])(
  "an agent cannot be killed, and the controller changes: %s, and the rest goes on",
  (_, how, host) => {
    const stage = Stage.open(`${how}\n${WEB}\nlocation second web 50: server8`);
    const { agents } = stage.world;
    const run = agents.run.bind(agents);
    agents.run = (id, life, effect) => {
      const action = run(id, life, effect);
      return id === 7 && effect.action === "stop" ? { ...action, delayMs: 9_000_000 } : action;
    };
    stage.event(() => stage.configure("location away web -inf: server7"));
    stage.pass(5);
    stage.world.killManager(stage.node("server6"));
    stage.pass(5);
    stage.configure("primitive other ocf:pacemaker:Dummy\norder later Optional: web other");
    stage.pass(15);
    expect(shown(stage, "server8", "other").explain).toMatch(
      /cannot start on \w+ yet: other must wait for operations in progress on server7; the wait ends/,
    );
    expect(stage.until("other runs", () => stage.hostsOf("other") !== "")).toBeLessThan(90);
    stage.pass(5);
    expect(stage.hostsOf("web")).toBe(host);
    const isShown = shown(stage, "server8", "web").monitor.includes("on server7 have no result");
    expect(isShown).toBe(how === NO_FENCING);
  },
);

test("a node that shuts down while a round waits for a hanging manager leaves cleanly", () => {
  const stage = Stage.open(`${DEVICE}\n${WEB}`, { nodes: 5 });
  stage.event(() => hang(stage, "server8", 30_000));
  stage.world.killManager(stage.node("server9"));
  stage.pass(2);
  stage.world.terminate(stage.node("server7"));
  stage.pass(60);
  expect([stage.world.view(stage.node("server7")), stage.history("server6")]).toEqual([
    undefined,
    [],
  ]);
  expect(stage.hostsOf("web")).toMatch(/^server\d+$/);
});

test("no plan waits for a monitor that begins much later", () => {
  const stage = Stage.open(
    `${NO_FENCING}\nprimitive late ocf:pacemaker:Dummy op monitor interval=10s start-delay=10m`,
  );
  stage.configure(WEB);
  expect(stage.untilRuns("web", "server7")).toBeLessThan(2);
});

test("the controller hangs while nothing else changes: another recovers a failed service", () => {
  const stage = Stage.open(`${NO_FENCING}\n${WEB}`);
  stage.event(() => hang(stage, "server6", 200_000));
  stage.world.agents.die(stage.world.now, 7, "web");
  stage.pass(17);
  expect(shown(stage, "server8", "web").monitor).toContain("on server6 does not respond");
  expect(stage.untilRuns("web", "server7")).toBeLessThan(75);
  stage.untilLogged("The other nodes have given up waiting for us", 200);
  stage.pass(10);
  expect(stage.view("server7").membership.members).toEqual([6, 7, 8]);
  expect(stage.status("server6")).toContain("Online: [ server6 server7 server8 ]");
});

test("without fencing, what runs under a hanging manager stays there", () => {
  const stage = Stage.open(`${NO_FENCING} no-quorum-policy=ignore\n${WEB}`);
  stage.event(() => hang(stage, "server7", 100_000));
  stage.pass(80);
  const held = shown(stage, "server8", "web");
  expect(held.monitor).toMatch(/Held Back:\n.*web may be running on server7/);
  expect(held.xml).toContain(
    '<hold reason="blocked" stale="false" nodes="server7" resources="web"',
  );
  expect(held.monitor).toContain("Started server7 (UNCLEAN)");
  expect(held.explain).toMatch(
    /was running on server7, and cannot start.* yet: web may be running/,
  );
  expect(held.check).toContain("error: web may be running on server7");
  expect(held.metrics).toContain('quorate_held_back{reason="blocked",nodes="server7"} 1');
  stage.pass(40);
  const after = shown(stage, "server8", "web");
  expect(after.monitor + after.xml).not.toMatch(/Held|Stale|<hold/);
  expect([after.check, after.metrics]).toEqual(["", ""]);
  expect([stage.hostsOf("web"), stage.count("stop operation")]).toEqual(["server7", 0]);
  expect(stage.view("server7").membership.members).toEqual([6, 7, 8]);
});

test("a manager that stands still for half a minute is waited for", () => {
  const stage = Stage.open(`${DEVICE}\n${WEB}`);
  stage.event(() => hang(stage, "server7", 30_000));
  stage.pass(90);
  expect([stage.count("does not respond"), stage.count("Members:")]).toEqual([0, 0]);
});

test("a manager dies during a start: that counts as failed, and does not go on behind our back", () => {
  const stage = Stage.open(DEVICE);
  stage.world.agents.startsLate = true;
  takes(stage, { "web start": 15_000 });
  stage.attribute("server7", "server7", "link", "1");
  stage.configure(`primitive web ocf:pacemaker:Dummy
    location home web rule 100: defined link
    location second web 50: server8`);
  stage.untilLogged("Initiating start operation web_start_0 on server7");
  stage.attribute("server7", "server7", "link", "");
  stage.pass(1);
  stage.event(() => stage.world.killManager(stage.node("server7")));
  stage.pass(40);
  stage.untilLogged("Initiating stop operation web_stop_0 on server7", 0);
  expect(stage.hostsOf("web")).toBe("server8");
  expect(stage.status("server6")).toContain("pacemakerd ended during its start operation");
});

test("the entry of a member is removed, twice: it comes back, and nothing starts a second time", () => {
  const stage = Stage.open(`${DEVICE}\n${WEB}`);
  for (let turn = 0; turn < 2; turn++) {
    const entry = element("node", { id: "7" });
    stage.workload.request(stage.node("server6"), "cib_delete", "nodes", entry, "");
    stage.pass(3);
    expect(managerNodes(stage.view("server6").doc.root)).toContain("server7");
  }
  expect([stage.hostsOf("web"), stage.count("Initiating")]).toEqual(["server7", 0]);
});

test.each([
  ["name", '<node id="7" uname="before">'],
  ["id", '<node id="70" uname="server7">'],
])("a node has a new %s: its entry follows, with its attributes", (_, entry) => {
  const cib = `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="5" num_updates="0"><configuration>
    <crm_config/><nodes><node id="6" uname="server6"/><node id="8" uname="server8"/>${entry}
      <instance_attributes id="own"><nvpair id="rack" name="rack" value="4"/></instance_attributes></node></nodes>
    <resources/><constraints/></configuration><status/></cib>`;
  const stage = new Stage({}, 1);
  for (const { disk } of stage.world.nodes) {
    disk.persist("/var/lib/pacemaker/cib/cib.xml", new TextEncoder().encode(cib));
  }
  stage.start("server6", "server7", "server8");
  stage.pass(6);
  stage.configure(
    `${NO_FENCING}\nprimitive web ocf:pacemaker:Dummy\nlocation rack4 web rule 9: rack eq 4`,
  );
  stage.untilRuns("web", "server7");
  expect(managerNodes(stage.view("server6").doc.root).toSorted()).toEqual([
    "server6",
    "server7",
    "server8",
  ]);
  expect(stage.count("Unknown node")).toBe(0);
});

const STATELESS = "primitive ip ocf:pacemaker:Dummy meta stateless=true";

test.each([
  ["only fenced services", ""],
  ["a stateless service too", STATELESS],
])("with %s, a side without quorum fences no member for a short pause", (_, more) => {
  const stage = Stage.open(`${DEVICE}\n${WEB}\n${more}`, { nodes: 4, tokenMs: 3000 });
  const { world } = stage;
  world.network.partition(new Set([6, 7]), new Set([8, 9]));
  stage.until("a ring of two", () => stage.view("server7").membership.ringMembers.length === 2);
  world.stall(stage.node("server7"), 5000);
  stage.pass(30);
  expect(world.power.calls.filter(({ action }) => action === "reboot")).toEqual([]);
  expect(stage.hostsOf("web")).toBe("");
});
