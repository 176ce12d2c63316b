/** `quorate maintain` in simulated clusters. test/long has the interruptions at each step. */
import { expect, test } from "bun:test";
import { Exit } from "../../../lib/base/exit.ts";
import { attr, mapElements, withAttr } from "../../../lib/base/xml/node.ts";
import type { WorldOptions } from "../../../lib/simulator/configuration.ts";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { HOSTS, open, WEB } from "./maintaining.ts";
import { DEVICE } from "./stage.ts";

const DATABASE = `primitive p1 ocf:pacemaker:Dummy op monitor interval=2s op monitor interval=3s role=Promoted
clone data p1 meta promotable=true`;

test.each<[string, Partial<WorldOptions>]>([
  ["three nodes", {}],
  ["two nodes", { nodes: 2, isTwoNode: true, waitsForAll: true }],
  ["two nodes and a quorum device", { nodes: 2, hasDevice: true }],
])(
  "%s that start at once are patched and rebooted one by one",
  (_, options) => {
    const { stage, line, rests } = open(undefined, options);
    const hosts = stage.world.nodes.map(({ name }) => name);
    for (const host of hosts) line.start(host, { reboots: true });
    stage.pass(3);
    expect(stage.status("server7")).toMatch(
      /Maintenance Turns:.*has its turn.*waits for its turn/s,
    );
    rests();
    expect(line.processes.map(({ exit }) => exit)).toEqual([...hosts, ...hosts].map(() => Exit.ok));
    expect(line.worked.toSorted()).toEqual(hosts);
    expect(line.violations).toEqual([]);
    expect(stage.history("server6")).toEqual([]);
    expect([...new Set(line.atBoot.values())]).toEqual(["never"]);
    stage.pass(1);
    expect(stage.status("server6")).not.toMatch(/standby|Turns/);
  },
  COMPUTING_LIMIT_MS,
);

test("a failed command stops the line, also for those that come later, until --done", () => {
  const { stage, line, ends, reaches } = open();
  line.failing.add("server6");
  const first = line.start("server6", { reboots: true });
  reaches("server6", "draining");
  const second = line.start("server7");
  expect([ends(first), ends(second)]).toEqual([Exit.error, Exit.unsatisfied]);
  expect(stage.status("server8")).toMatch(/server6: standby.*stopped at server6: its command has/s);
  expect(ends(line.start("server6"))).toBe(Exit.unsatisfied);
  expect(ends(line.start("server7", { mode: "done" }))).toBe(Exit.unsatisfied);
  expect(ends(line.start("server7", { mode: "done" }, "server6"))).toBe(Exit.ok);
  expect(ends(line.start("server7"))).toBe(Exit.ok);
  expect(line.worked).toEqual(["server6", "server7"]);
});

test("a host that is fenced during its command stops the line when it is back", () => {
  const { stage, line, reaches } = open();
  line.start("server6");
  reaches("server6", "working");
  stage.fence("server7", "off", "server6");
  stage.until("it is off", () => !stage.node("server6").isUp);
  line.kill("server6");
  stage.pass(10);
  expect(stage.status("server7")).toContain("its command runs (it is offline)");
  line.boot("server6", true);
  reaches("server6", "stopped");
  expect(stage.status("server6")).toContain("has restarted unexpectedly");
});

test(
  "a node that does not return stops the line, and stays in standby after that",
  () => {
    const { stage, line, ends, reaches } = open();
    line.broken.add("server6");
    line.start("server6", { reboots: true });
    reaches("server6", "draining");
    expect(ends(line.start("server7"))).toBe(Exit.unsatisfied);
    expect(stage.status("server7")).toContain('the time was up at the step "it reboots"');
    expect(ends(line.start("server7", { mode: "done" }, "server6"))).toBe(Exit.ok);
    const next = line.start("server7");
    stage.pass(5);
    expect(stage.status("server8")).toContain("would lose its quorum without server7");
    line.broken.clear();
    line.boot("server6", true);
    expect(ends(next)).toBe(Exit.ok);
    expect(stage.status("server8")).toContain("server6: standby");
  },
  COMPUTING_LIMIT_MS,
);

test("without a command it drains until --done, however long that takes", () => {
  const { stage, line, ends } = open();
  expect(ends(line.start("server6", { hasCommand: false }))).toBe(Exit.ok);
  expect(ends(line.start("server6", { hasCommand: false }))).toBe(Exit.ok);
  expect(ends(line.start("server6"))).toBe(Exit.exists);
  expect(ends(line.start("server7"))).toBe(Exit.timeout);
  expect(line.stepOf("server6")).toBe("drained");
  expect(ends(line.start("server6", { mode: "done" }))).toBe(Exit.ok);
  expect(stage.hostsOf("web")).toBe("server6");
  expect(line.worked).toEqual([]);
});

test.each(["before", "during"])("a standby that somebody sets %s the turn stays", (when) => {
  const { stage, line, ends, reaches, standby } = open();
  if (when === "before") standby("server6", true);
  const process = line.start("server6");
  reaches("server6", "working");
  if (when === "during") standby("server6", true);
  expect(ends(process)).toBe(Exit.ok);
  expect(stage.status("server7")).toContain("server6: standby");
});

test.each([
  [
    "web could run nowhere",
    `${DEVICE}\n${WEB}\nlocation only web rule -inf: #uname ne server6`,
    {},
  ],
  ["web would stay", `${DEVICE}\n${WEB}`, {}],
  ["can fence server7", `${DEVICE}\n${WEB}\nlocation reach F -inf: server8`, {}],
  ["can fence server7", `${DEVICE}\n${WEB}\nlocation reach F rule -inf: #uname ne server6`, {}],
  ["would lose its quorum", `${DEVICE}\n${WEB}`, { nodes: 2 }],
])("it refuses, unless forced: %s", (text, configuration, options) => {
  const { stage, line, ends } = open(configuration, options);
  if (text === "web would stay") stage.configure("rsc_defaults is-managed=false");
  stage.pass(2);
  const refused = line.start("server6");
  expect(ends(refused)).toBe(Exit.unsafe);
  expect(refused.text).toContain(text);
  expect(ends(line.start("server6", { isForced: true }))).toBe(Exit.ok);
});

test("a service that fails on its new node gets the old one back, and no command runs", () => {
  const { stage, line, ends } = open(undefined, { nodes: 2, isTwoNode: true });
  stage.world.agents.broken.add("7 web start");
  expect(ends(line.start("server6"))).toBe(Exit.error);
  stage.untilRuns("web", "server6");
  expect(stage.status("server7")).toContain("stopped at server6: web could not be moved");
  expect(line.worked).toEqual([]);
});

test("a service that no longer starts on the patched node stops the line", () => {
  const { stage, line, ends, reaches } = open();
  const process = line.start("server6");
  reaches("server6", "working");
  stage.world.agents.broken.add("6 web start");
  expect(ends(process)).toBe(Exit.error);
  expect(stage.status("server7")).toContain("web failed there afterwards");
});

test("replicas are waited for, before the turn and at its end, and an old score is not believed", () => {
  const { stage, line, ends, reaches } = open(`${DEVICE}\n${DATABASE}`);
  const score = (host: string, value: number) =>
    stage.attribute(host, host, "master-p1", String(value));
  [1001, 1000, -1].forEach((value, at) => void score(HOSTS[at]!, value));
  stage.pass(5);
  const process = line.start("server7");
  stage.pass(20);
  expect(stage.status("server6")).toContain("p1 on server8 must catch up");
  score("server8", 990);
  reaches("server7", "returning");
  stage.pass(3);
  score("server7", -1);
  stage.pass(30);
  expect(stage.status("server6")).toContain("it gets ready again (p1 must catch up)");
  score("server7", 1000);
  expect(ends(process)).toBe(Exit.ok);
});

test(
  "in a split of two nodes that both keep their quorum, neither goes",
  () => {
    const fencing = `${DEVICE} params pcmk_delay_base=server6:10s`;
    const { stage, line, ends } = open(`${fencing}\n${WEB}`, { nodes: 2, isTwoNode: true });
    stage.world.network.partition(new Set([6]), new Set([7]));
    const both = ["server6", "server7"].map((host) => line.start(host));
    expect(both.map(ends)).not.toContain(Exit.ok);
    expect(line.worked).toEqual([]);
  },
  COMPUTING_LIMIT_MS,
);

test("a turn that a loaded configuration has removed is stored again while the command runs", () => {
  const { stage, line, ends, reaches } = open();
  const saved = stage.view("server6").doc.root;
  const process = line.start("server6");
  reaches("server6", "working");
  stage.configure("", saved);
  stage.until("the turn is gone", () => line.stepOf("server6") === undefined);
  reaches("server6", "working");
  expect(stage.status("server6")).toContain("server6: standby");
  expect(ends(process)).toBe(Exit.ok);
  expect(stage.status("server7")).not.toContain("standby");
});

test("a standby that is ended during the command is shown and warned of, and prevents the reboot", () => {
  const { stage, line, ends } = open();
  const process = line.start("server6", { reboots: true });
  stage.until("the command runs", () => line.worked.length > 0);
  const online = (el) => (attr(el, "name") === "standby" ? withAttr(el, "value", "off") : el);
  stage.configure("", mapElements(stage.view("server6").doc.root, online));
  stage.pass(2);
  expect(stage.status("server7")).toContain("its command runs, but somebody has ended its standby");
  expect(ends(process)).toBe(Exit.error);
  expect(process.said).toContainEqual(expect.stringContaining("Warning: somebody has ended"));
  expect(stage.status("server7")).toContain("was not rebooted");
  expect(line.violations).toEqual([]);
});

test.each([
  ["is not configured there", 6, ["start"], ""],
  ["is not configured there, and its probe says so too", 6, ["start", "monitor"], ""],
  ["is started there again and again", 1, ["start"], "property start-failure-is-fatal=false"],
])("a drain gives back a service without a preferred node that %s", (_, exit, actions, more) => {
  const { stage, line, ends } = open(
    `${DEVICE}\n${WEB}\nrsc_defaults resource-stickiness=100\n${more}`,
    { nodes: 2, isTwoNode: true },
  );
  stage.configure("location home web 50: server7");
  stage.pass(2);
  for (const action of actions) stage.world.agents.broken.add(`7 web ${action}`);
  stage.world.agents.exitOf = (_effect, usual) => (usual === 1 ? exit : usual);
  const process = line.start("server6");
  expect([ends(process), stage.hostsOf("web"), line.worked]).toEqual([Exit.error, "server6", []]);
  expect(process.text).toContain('banned there until "crm resource clear web"');
});

test("a service that is not configured on the patched node goes on elsewhere", () => {
  const { stage, line, ends, reaches } = open(undefined, { nodes: 2, isTwoNode: true });
  const process = line.start("server6");
  reaches("server6", "working");
  stage.world.agents.broken.add("6 web start");
  stage.world.agents.exitOf = (_effect, usual) => (usual === 1 ? Exit.notConfigured : usual);
  expect([ends(process), stage.hostsOf("web")]).toEqual([Exit.error, "server7"]);
});

test.each([
  "property placement-strategy=balanced",
  "primitive c1 ocf:pacemaker:Dummy\nprimitive p1 ocf:pacemaker:Dummy\nclone as c1 meta interleave=true\nclone bs p1 meta interleave=true\norder o Mandatory: as bs\nlocation l as -inf: server8",
])("a plan that keeps pseudo-actions is no reason to wait: %j", (more) => {
  const { line, ends } = open(`${DEVICE}\n${WEB}\n${more}`);
  expect([ends(line.start("server6")), line.worked]).toEqual([0, ["server6"]]);
});
