/** What a node has left running outlasts its manager, and the status of all others. */
import { expect, setDefaultTimeout, test } from "bun:test";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { NO_FENCING, shown } from "./holding.ts";
import { DEVICE, Stage, WEB } from "./stage.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

function stopManager(stage, name) {
  const sim = stage.node(name);
  sim.managerBlockedUntil = Number.POSITIVE_INFINITY;
  stage.world.toManager(sim, { kind: "terminate" });
  stage.until(`${name} has left`, () => stage.world.view(sim) === undefined, 10);
  stage.pass(1);
}

function inMaintenance(configuration, form = "nodelist") {
  const stage = Stage.open(`${configuration}\n${WEB}`, { form });
  stage.configure("property maintenance-mode=true");
  stage.pass(2);
  return stage;
}

function restartOthers(stage) {
  for (const name of ["server8", "server6"]) stopManager(stage, name);
  for (const name of ["server6", "server8"]) {
    stage.world.crash(stage.node(name));
    stage.node(name).managerBlockedUntil = 0;
  }
  stage.start("server6", "server8");
  stage.pass(10);
}

function endMaintenance(stage) {
  stage.event(() => stage.configure("property maintenance-mode=false"));
  stage.pass(60);
}

test.each([
  ["nodelist", ""],
  ["nodelist", "property startup-fencing=false"],
])("with fencing, it is fenced after all managers were stopped (%s) %s", (form, option) => {
  const stage = inMaintenance(`${DEVICE}\n${option}`, form);
  stopManager(stage, "server7");
  restartOthers(stage);
  endMaintenance(stage);
  expect(stage.count("server6: Peer server7 was terminated")).toBe(1);
  expect(stage.hostsOf("web")).toMatch(/^server[68]$/);
});

test.each([
  ["nodelist", false],
  ["nodelist", true],
  ["legacy", true],
])("without fencing, its service stays (%s, the others restart: %p)", (form, doRestart) => {
  const stage = inMaintenance(NO_FENCING, form);
  stopManager(stage, "server7");
  if (doRestart) restartOthers(stage);
  else expect(shown(stage, "server6", "web").check).toBe("");
  endMaintenance(stage);
  expect(stage.hostsOf("web")).toBe("server7");
  expect(shown(stage, "server6", "web").check).toContain("web may be running on server7");
});

test("without fencing, that also holds off the ring, until an administrator confirms", () => {
  const stage = inMaintenance(NO_FENCING);
  stage.world.terminate(stage.node("server7"));
  stage.pass(10);
  endMaintenance(stage);
  expect(stage.hostsOf("web")).toBe("server7");
  stage.world.crash(stage.node("server7"));
  stage.event(() => stage.fence("server6", "confirm", "server7"));
  stage.until("web runs again", () => stage.hostsOf("web") !== "", 10);
});

test("a node that left nothing running still only votes", () => {
  const stage = Stage.open(`${DEVICE}\n${WEB}`);
  stopManager(stage, "server7");
  restartOthers(stage);
  stage.pass(40);
  expect([stage.hostsOf("web") !== "", stage.history("server6")]).toEqual([true, []]);
});

test.each([
  ["on the ring", "", stopManager],
  ["on the ring", "property shutdown-lock=true", stopManager],
  ["off the ring", "", (stage, name) => stage.world.terminate(stage.node(name))],
  [
    "off the ring",
    "property shutdown-lock=true",
    (stage, name) => stage.world.terminate(stage.node(name)),
  ],
])(
  "a primary that is left running %s is fenced before another is promoted %s",
  (_, option, leave) => {
    const stage = inMaintenance(`${DEVICE}\n${option}
    primitive p1 ocf:pacemaker:Dummy op monitor interval=5s op monitor interval=4s role=Promoted
    clone led p1 meta promotable=true
    location lead led rule $role=Promoted 10: defined #uname
    location best led rule $role=Promoted 20: #uname eq server7`);
    const primaries = () => stage.world.agents.promotedOn("p1");
    expect(primaries()).toEqual([7]);
    leave(stage, "server7");
    stage.pass(5);
    stage.event(() => stage.configure("property maintenance-mode=false"));
    stage.until("another is promoted", () => primaries().some((id) => id !== 7), 60);
    expect(primaries()).toHaveLength(1);
  },
);

test.each([
  ["the cluster", "property maintenance-mode=true", "property maintenance-mode=false"],
  ["the node", "node server7 attributes maintenance=true", "property batch-limit=9"],
  ["the service", "rsc_defaults is-managed=false", "rsc_defaults is-managed=true"],
])("without fencing, what a cut-off node keeps starts nowhere else: %s", (_, before, after) => {
  const stage = Stage.open(`${NO_FENCING}\n${WEB}`);
  stage.configure(before);
  stage.pass(2);
  stage.event(() => stage.world.network.partition(new Set([7]), new Set([6, 8])));
  stage.pass(30);
  stage.configure(after, stage.view("server6").doc.root);
  stage.pass(60);
  expect(stage.hostsOf("web")).toBe("server7");
  expect(shown(stage, "server6", "web").check).toContain("web may be running on server7");
  stage.world.crash(stage.node("server7"));
  stage.event(() => stage.fence("server6", "confirm", "server7"));
  stage.until("web runs again", () => stage.hostsOf("web") !== "", 10);
});

test("maintenance that begins after a takeover holds nothing", () => {
  const stage = Stage.open(`${NO_FENCING}\n${WEB}`);
  stage.event(() => stage.world.crash(stage.node("server7")));
  stage.pass(30);
  stage.configure("property maintenance-mode=true");
  stopManager(stage, "server8");
  stage.node("server8").managerBlockedUntil = 0;
  stage.pass(30);
  endMaintenance(stage);
  expect(shown(stage, "server6", "web").check).not.toContain("server7");
});

test.each([
  ["unmanaged", (stage) => stage.configure(`${member("db")} meta is-managed=false`)],
  ["blocked", (stage) => stage.world.agents.die(stage.world.now, 7, "db")],
])("a member of a group that is %s keeps those before it on a cut-off node", (_, trouble) => {
  const stage = Stage.open(`${NO_FENCING}\n${["fs", "db", "app"].map(member).join("\n")}
group g fs db app\nlocation first g 100: server7\n${WEB}`);
  trouble(stage);
  stage.pass(5);
  stage.event(() => stage.world.network.partition(new Set([7]), new Set([6, 8])));
  stage.pass(60);
  expect(stage.hostsOf("fs")).toBe("server7");
  expect(stage.hostsOf("web")).toMatch(/^server[68]$/);
  expect(stage.status("server6")).toMatch(/web\s.*Started server[68]\n/);
});

function member(name) {
  return `primitive ${name} ocf:pacemaker:Dummy op monitor interval=1s on-fail=block`;
}
