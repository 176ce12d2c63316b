/** The stop of a restart or a deletion ends with its author (docs/reference/configuration.md "Restarts and waits"). */

import { describe, expect, test } from "bun:test";
import { makePatchset } from "../../../lib/base/xml/patch.ts";
import { writeXml } from "../../../lib/base/xml/write.ts";
import { sectionOf, withEmptyStatus } from "../../../lib/pacemaker/cib/document.ts";
import { changesInWords } from "../../../lib/pacemaker/history/changes.ts";
import { decodePacemakerFrame } from "../../../lib/wire/ipc/pacemaker.ts";
import { dummy, SimulatedHost, Terminal, UNFENCED } from "../../lib/support/simulated-host.ts";
import { isReleaseMissing } from "../../releases/build.ts";
import { installBeside } from "../releases.ts";
import { DEVICE, Stage } from "./stage.ts";

const open = (lines, nodes = 1) => new SimulatedHost([UNFENCED, ...lines], { nodes });
const [DB, WEB] = [dummy("db"), dummy("web")];
const STARTED = dummy("db", "meta target-role=Started");
const stored = ({ stage }, host = "server6") =>
  ["resources", "constraints"].map((name) => writeXml(sectionOf(stage.view(host).doc.root, name)));

test.each(["server6", "server7"])(
  "a database whose stop gets %s fenced, with the restart that was typed there, starts elsewhere",
  async (holder) => {
    const host = new SimulatedHost([DEVICE, DB, `location home db 100: ${holder}`], { nodes: 3 });
    const { stage } = host;
    const before = stored(host);
    stage.world.agents.broken.add(`${stage.node(holder).id} db stop`);
    expect((await new Terminal(stage, holder).crm("resource restart db")).exit).not.toBe(0);
    stage.until("db runs elsewhere", () => ![holder, ""].includes(stage.hostsOf("db")), 30);
    expect(stored(host, "server8")).toEqual(before);
  },
);

test.each([
  ["crm resource restart db", [DB]],
  ["crm_resource --restart -r db", [dummy("db", "meta target-role=Started")]],
  ["crm resource restart g", [dummy("db", "meta target-role=Started"), WEB, "group g db web"]],
  ["crm resource restart db", [dummy("db", "meta 1: target-role=Started meta 5: priority=1")]],
  [
    "crm resource restart db",
    [dummy("db", "meta target-role=Started"), "rsc_defaults target-role=Stopped"],
  ],
  ["crm resource restart g", [DB, dummy("web", "meta target-role=Stopped"), "group g db web"]],
  ["crm resource restart all", [DB, "clone all db meta target-role=Unpromoted"]],
  ["crm_resource --restart -r all -N server6", [DB, "clone all db"]],
  ["apply --yes -", [DB, WEB]],
])("after SIGKILL for %s, everything is as before (%#)", async (line, lines) => {
  const host = open(lines);
  const before = [host.running(), stored(host)];
  host.during("stop db", () => host.kill());
  expect((await host.type(line, `${UNFENCED}\n${WEB}`)).exit).not.toBe(0);
  expect([host.running(10), stored(host)]).toEqual(before);
  expect(host.actions).toContain("start db");
});

test.each([
  ["its manager crashes", ({ world }, sim) => world.killManager(sim)],
  [
    "all hosts lose their power",
    (stage) => {
      for (const sim of stage.world.nodes) stage.world.crash(sim);
      for (const sim of stage.world.nodes) stage.world.after(60_000, () => stage.world.start(sim));
    },
  ],
])("the stop ends if %s", async (_, happen) => {
  const host = open([DB], 3);
  const { stage } = host;
  const before = stored(host);
  host.during("stop db", () => stage.world.after(1000, () => happen(stage, stage.node("server6"))));
  await host.crm("resource restart db");
  expect([host.running(100), stored(host)]).toEqual(["db", before]);
});

/** Lets something happen just before a command's write. The first makes its stop, and the second ends it. */
function atWrite(number, { stage: { world } }, happen) {
  const toManager = world.toManager.bind(world);
  const seen = { writes: 0 };
  world.toManager = (sim, event) => {
    const text = event.kind === "client-request" ? decodePacemakerFrame(event.message).text : "";
    if (text.includes("cib_apply_diff") && ++seen.writes === number) happen(world);
    toManager(sim, event);
  };
  return seen;
}

function fillDisks(world) {
  for (const { disk } of world.nodes) disk.fullness = 1;
  world.after(20_000, () => {
    for (const { disk } of world.nodes) disk.fullness = 0;
  });
}

test.each([
  ["its node is cut off", [DB], (world) => world.network.cutOneWay(6, 7), 3],
  [
    "the disks are full",
    [dummy("web", "meta $id=m target-role=Started"), dummy("db", "meta $id-ref=m")],
    fillDisks,
    2,
  ],
])("a restart changes nothing if %s at its last write", async (_, lines, happen, writes) => {
  const host = open(lines, 3);
  const before = [host.running(), stored(host)];
  const seen = atWrite(2, host, happen);
  await new Terminal(host.stage, "server7").crm("resource restart db");
  expect(seen).toEqual({ writes });
  host.stage.world.network.heal();
  expect([host.running(60), stored(host)]).toEqual(before);
});

const REPEAT = /the change may be in effect\. .* may stay behind stopped.* repeat the command/;

test.each([
  ["that runs", [DB, WEB], 2],
  ["that another one needs", [DB, WEB, "colocation c inf: web db"], 2],
  ["that leads a group", [DB, WEB, "group g db web"], 2],
  ["that is disabled", [dummy("db", "meta target-role=Stopped"), WEB], 1],
])(
  "the deletion of a resource %s is in effect but not saved, and says so",
  async (_, lines, last) => {
    const host = open(lines, 3);
    atWrite(last, host, fillDisks);
    const { err } = await host.type("apply --yes -", `${UNFENCED}\n${WEB}`);
    expect(err).toMatch(REPEAT);
    expect(err).not.toContain("schema");
    expect([host.running(60), stored(host).join().includes('"db"')]).toEqual(["web", false]);
  },
);

test("a deletion takes back its stop and its constraints if the disks are full at its first write", async () => {
  const host = open([DB, WEB, "colocation c inf: web db"], 3);
  const before = [host.running(), stored(host)];
  atWrite(1, host, fillDisks);
  expect((await host.type("apply --yes -", `${UNFENCED}\n${WEB}`)).err).toMatch(REPEAT);
  expect([host.running(60), stored(host)]).toEqual(before);
});

test("a deletion whose node is cut off at its first write names a remedy that works", async () => {
  const host = open([DB, WEB, "colocation c inf: web db"], 3);
  const apply = () =>
    new Terminal(host.stage, "server7").type("apply --yes -", `${UNFENCED}\n${WEB}`);
  atWrite(1, host, (world) => world.network.cutOneWay(6, 7));
  expect((await apply()).err).toMatch(REPEAT);
  host.stage.world.network.heal();
  host.stage.pass(60);
  expect(await apply()).toMatchObject({ exit: 0 });
  expect([host.running(), stored(host).join().includes('"db"')]).toEqual(["web", false]);
});

test("a restart whose stop cannot name its author takes it back if the disks are full", async () => {
  const rule = `xpath:"//nvpair[@id='db-meta_attributes-target-role']"`;
  const rights = [`role op read xpath:/cib write ${rule}`, "acl_target ann op"];
  const host = open([STARTED, ...rights, "property enable-acl=true"], 3);
  const before = [host.running(), stored(host)];
  host.env.CIB_user = "ann";
  atWrite(2, host, fillDisks);
  expect((await host.crm("resource restart db")).err).toContain("crm resource start db");
  expect([host.running(60), stored(host)]).toEqual(before);
});

test("a restart on one node does not claim that its ban stays if the disks are full", async () => {
  const host = open([DB, "clone all db meta clone-max=1", "location h all 100: server6"], 3);
  const before = [host.running(), stored(host)];
  atWrite(1, host, fillDisks);
  const { err } = await host.type("crm_resource --restart -r all -N server6");
  expect(err).toContain('If the stop stays, "crm resource clear" ends it');
  expect([host.running(60), stored(host)]).toEqual(before);
});

test("a restart fails if its node is cut off from the resource's", async () => {
  const host = open([DB, "location home db 100: server6"], 3);
  const before = [host.running(), stored(host)];
  atWrite(1, host, ({ network }) => network.partition(new Set([7]), new Set([6, 8])));
  const { exit, err } = await new Terminal(host.stage, "server7").crm("resource restart db");
  expect([exit, err]).toEqual([1, expect.stringContaining("cannot know what has stopped")]);
  host.stage.world.network.heal();
  expect([host.running(60), stored(host), host.actions]).toEqual([...before, []]);
});

test("a restart keeps a stop that a rule has set for later", async () => {
  const host = open([dummy("db", "meta rule date gt 2040-01-01 target-role=Stopped")]);
  const before = stored(host);
  expect((await host.crm("resource restart db")).exit).toBe(0);
  expect([host.running(), stored(host)]).toEqual(["db", before]);
});

test("a node that comes back alone with the stop changes nothing", async () => {
  const host = open([DB], 3);
  const { stage } = host;
  const [first, ...others] = stage.world.nodes;
  host.during("stop db", () =>
    stage.world.after(1000, () => {
      for (const sim of [first, ...others]) stage.world.crash(sim);
    }),
  );
  await host.crm("resource restart db");
  stage.start("server6");
  stage.pass(60);
  expect(stored(host).join()).toContain("StoppeD");
});

test("a stop that takes minutes is not cut short, although the controller is lost meanwhile", async () => {
  const slow = dummy("web", "op stop interval=0 timeout=900s");
  const host = open([DB, slow, "group g db web", "location home g 100: server8"], 3);
  const { stage } = host;
  host.during("stop web", () =>
    stage.world.after(5000, () => stage.world.crash(stage.node("server6"))),
  );
  host.durations.set("stop web", 200);
  expect((await new Terminal(stage, "server7").crm("resource restart g")).exit).toBe(0);
  expect(host.running()).toBe("db web");
  expect(host.actions).toEqual(["stop web", "stop db", "start db", "start web"]);
});

test.each([
  ["db", [STARTED], false],
  ["db", [STARTED], true],
  ["db", [dummy("db", "meta 1: target-role=Started meta 5: priority=1")], true],
  ["g", [STARTED, "group g db"], false],
  ["g", [STARTED, "group g db"], true],
])("a person's stop of %s during a restart stays (%#)", async (id, lines, isKilled) => {
  const host = open(lines);
  const stop = Promise.withResolvers();
  host.during("stop db", () =>
    stop.resolve(
      new Terminal(host.stage).crm(`resource stop ${id}`).finally(() => isKilled && host.kill()),
    ),
  );
  host.durations.set("stop db", 15);
  const restart = await host.crm(`resource restart ${id}`);
  expect([restart.exit > 0, await stop.promise]).toMatchObject([true, { exit: 0 }]);
  expect(host.running(30)).toBe("");
  expect(stored(host).join()).not.toMatch(/StoppeD|-by-/);
});

test("a stop that comes between the restart's look and its own stop stays", async () => {
  const host = open([STARTED]);
  const session = host.session.bind(host);
  host.session = (program) => {
    const { ipc, ...rest } = session(program);
    const connect = (service) => {
      if (service === "cib_ro") host.stage.configure(dummy("db", "meta target-role=Stopped"));
      return ipc.connect(service);
    };
    return { ...rest, ipc: { connect } };
  };
  expect((await host.crm("resource restart db")).err).toContain("changed the configuration");
  expect([host.running(10), host.actions]).toEqual(["", ["stop db"]]);
});

test("the history shows a restart as two changes of the target role", async () => {
  const host = open([STARTED]);
  const now = () => withEmptyStatus(host.stage.view("server6").doc.root);
  const versions = [now()];
  host.during("stop db", () => versions.push(now()));
  await host.crm("resource restart db");
  versions.push(now());
  const words = [0, 1].flatMap((at) =>
    changesInWords(makePatchset(versions[at], versions[at + 1]), String),
  );
  expect(words).toEqual(["db: target-role=StoppeD", "db: target-role=Started"]);
});

test("two restarts at once take turns", async () => {
  const host = open([DB]);
  const before = stored(host);
  host.durations.set("stop db", 3);
  const both = [host, new Terminal(host.stage)].map((one) => one.crm("resource restart db"));
  expect(await Promise.all(both)).toMatchObject([{ exit: 0 }, { exit: 0 }]);
  expect([host.running(), stored(host)]).toEqual(["db", before]);
  expect(host.actions).toEqual(["stop db", "start db", "stop db", "start db"]);
});

test("what a killed deletion has freed of its constraints stays stopped", async () => {
  const host = open([DB, WEB, "colocation c inf: web db"]);
  host.during("stop db", () => host.kill());
  await host.type("apply --yes -", [UNFENCED, WEB].join("\n"));
  expect(host.running(10)).toBe("web");
});

test.each([
  ["an attribute's name", "meta:db:target-role", "db"],
  ["the id of the attribute", `xpath:"//nvpair[@id='db-meta_attributes-target-role']"`, ""],
])("an access rule with %s allows a restart", async (_, rule, afterKill) => {
  const host = open([
    STARTED,
    `role op read xpath:/cib write ${rule}`,
    "acl_target ann op",
    "property enable-acl=true",
  ]);
  const before = stored(host);
  host.env.CIB_user = "ann";
  expect(await host.crm("resource restart db")).toMatchObject({ exit: 0 });
  expect([host.running(), stored(host)]).toEqual(["db", before]);
  host.during("stop db", () => host.kill());
  await host.crm("resource restart db");
  expect(host.running(10)).toBe(afterKill);
});

describe.skipIf(isReleaseMissing("a restart beside the latest release"))(
  "beside the latest release",
  () => {
    test.each([
      ["on the other nodes, the author's manager ends the stop", ["server6", "server8"]],
      ["on the author's node, its manager ends the stop", ["server7"]],
    ])("%s", async (_, released) => {
      const stage = new Stage({}, 1);
      installBeside(stage.world, released);
      stage.start("server6", "server7", "server8");
      stage.pass(6);
      stage.configure(`${UNFENCED}\n${DB}`);
      stage.untilRuns("db", "server6");
      const terminal = new Terminal(stage, "server7");
      expect((await terminal.crm("resource restart db", "-w")).exit).toBe(0);
      stage.world.agents.durationOf = () => 5000;
      stage.world.after(3000, () => terminal.kill());
      await terminal.crm("resource restart db");
      stage.pass(20);
      expect(stage.hostsOf("db")).toBe("server6");
      expect(stored({ stage }, "server6")).toEqual(stored({ stage }, "server7"));
    });
  },
);
