/** While a copy may run out of reach, the others still stop on a node that leaves or loses quorum, and are replaced within their limits. */
import { describe, expect, test } from "bun:test";
import { Hosts } from "../../../lib/features/rehearse/hosts.ts";
import { hang, NO_FENCING } from "./holding.ts";
import { Stage } from "./stage.ts";

const FAR =
  "primitive far ocf:pacemaker:remote op monitor interval=5s timeout=5s op start timeout=5s interval=0";
const DB = `primitive db ocf:pacemaker:Stateful op monitor interval=10s op monitor interval=9s role=Promoted
clone dbs db meta promotable=true notify=true
location any dbs rule $role=Promoted 10: defined #uname
location lead dbs rule $role=Promoted 100: #uname eq server7`;
const UNIQUE = `primitive db ocf:pacemaker:Dummy
clone dbs db meta globally-unique=true clone-max=5 clone-node-max=5`;
/** Without `interleave`, the stop of one copy of base restarts all of db. */
const BASE = `primitive base ocf:pacemaker:Dummy
clone bases base
order first Mandatory: bases dbs`;

const VIP = "primitive vip ocf:pacemaker:Dummy\ncolocation with inf: vip dbs:Promoted";
const AFTER = "order after Mandatory: dbs:promote vip:start";

/** Returns the operations on db and vip from now on, other than monitors and notifications. */
function watched({ world }) {
  const seen = [];
  world.agents.watch.acting = (id, resource, action) => {
    const isChange = /^(db|vip)/.test(resource) && !/monitor|notify|meta-data/.test(action);
    if (isChange) seen.push(`${action} ${resource === "vip" ? "vip " : ""}${id}`);
  };
  return seen;
}

function shutDown(stage, name) {
  stage.event(() => stage.world.terminate(stage.node(name)));
  stage.until(`${name} has left`, () => !stage.world.view(stage.node(name)), 30);
  stage.pass(30);
}

function started(configuration, options) {
  const stage = Stage.open(NO_FENCING, options);
  stage.world.agents.watch.started = () => {};
  stage.configure(configuration);
  stage.pass(12);
  return stage;
}

function withLostRemote(configuration) {
  const stage = started(`${FAR}\n${configuration}`, { nodes: 4, remoteHosts: ["far"] });
  stage.world.network.partition(new Set([500]), new Set([6, 7, 8, 9]));
  stage.pass(60);
  return stage;
}

const withLostManager = (configuration) => abandon(started(configuration, { nodes: 5 }));

function abandon(stage) {
  hang(stage, "server9", 3_600_000);
  stage.untilLogged("its resources are left where they are");
  stage.pass(2);
  return stage;
}

describe.each([
  ["a remote node", withLostRemote],
  ["a node without a manager", withLostManager],
])("while a copy may run on %s", (_, open) => {
  test.each([
    ["the primary", DB, "server7", ["demote 7", "stop 7", "promote 6"]],
    ["a secondary", DB, "server8", ["stop 8"]],
    ["a copy on whose base all depend", `${DB}\n${BASE}`, "server8", ["stop 8"]],
  ])("%s stops with its node, and only its role moves", (_, configuration, name, expected) => {
    const stage = open(configuration);
    const seen = watched(stage);
    shutDown(stage, name);
    expect(seen).toEqual(expected);
    expect(stage.status("server6")).toContain("Held Back");
    expect(stage.status("server6")).not.toContain("Failed Resource Actions:\n  * db");
  });

  test("a unique instance moves with its node, and the one out of reach does not", () => {
    const stage = open(UNIQUE);
    const seen = watched(stage);
    shutDown(stage, "server7");
    expect(seen.join()).toMatch(/^stop 7,start \d+$/);
  });
});

test("a primary that loses quorum together with a node without a manager stops before the others promote", () => {
  const stage = withLostManager(DB);
  const seen = watched(stage);
  stage.world.network.partition(new Set([7, 9]), new Set([6, 8, 10]));
  stage.pass(120);
  expect(seen.slice(0, 2)).toEqual(["demote 7", "stop 7"]);
  expect(seen.slice(2).join()).toMatch(/^promote (6|8|10)$/);
});

test("a stop that fails keeps its node, and nothing is repeated meanwhile", () => {
  const stage = withLostRemote(`${DB}\n${BASE}`);
  stage.world.agents.broken.add("8 db stop");
  const seen = watched(stage);
  stage.event(() => stage.world.terminate(stage.node("server8")));
  stage.pass(120);
  expect(seen).toEqual(["stop 8"]);
  expect(stage.count("Still waiting for db on server8: it failed")).toBe(1);
  expect(stage.count("Calculated transition")).toBeLessThan(10);
});

test("a remote node that shuts down stops its copy, too", () => {
  const stage = started(`${FAR}\n${DB}`, { nodes: 5, remoteHosts: ["far"] });
  stage.configure("location line far inf: server6");
  stage.pass(5);
  abandon(stage);
  const seen = watched(stage);
  stage.world.remotes.shutDown(stage.world.remotes.find("far"));
  stage.pass(30);
  expect(seen).toEqual(["stop 500"]);
});

test("a replica of a bundle stops with its node, and none starts elsewhere", () => {
  const guests = [0, 1, 2].map((at) => ({ name: `dbb-${at}`, launcher: `dbb-podman-${at}` }));
  const stage = Stage.open(NO_FENCING, { nodes: 5, remoteHosts: guests.map(({ name }) => name) });
  const hosts = new Hosts(stage.world, guests);
  const { agents, remotes } = stage.world;
  // A container is reached under the name of its host.
  const { perform } = remotes;
  remotes.perform = (member, effect) =>
    perform.call(remotes, member, { ...effect, address: effect.node });
  const { watch } = agents;
  watch.started = () => {};
  watch.stopped = (...words) => hosts.stopped(...words);
  watch.acted = (...words) => hosts.acted(...words);
  stage.configure(`primitive db ocf:pacemaker:Dummy
bundle dbb podman image=db replicas=3 network control-port=3121 primitive db
location near dbb rule 100: #uname eq server7 or #uname eq server8 or #uname eq server9`);
  stage.pass(12);
  const at = guests.findIndex(({ launcher }) => stage.hostsOf(launcher) === "server7");
  abandon(stage);
  const seen = watched(stage);
  shutDown(stage, "server7");
  expect(seen).toEqual([`stop ${500 + at}`, "stop 7"]);
});

test("what is colocated with the primary follows it", () => {
  const stage = withLostManager(`${DB}\n${VIP}`);
  const seen = watched(stage);
  shutDown(stage, "server7");
  expect(seen.toSorted()).toEqual(["demote 7", "promote 6", "start vip 6", "stop 7", "stop vip 7"]);
});

test("nothing is promoted beside a primary out of reach, and nothing starts beside a secondary", () => {
  const stage = started(`${DB.replace("server7", "server9")}\n${VIP}`, { nodes: 5 });
  const seen = watched(stage);
  abandon(stage);
  shutDown(stage, "server7");
  expect(seen).toEqual(["stop 7"]);
});

test("a primary that is due to move is not disturbed when a secondary leaves", () => {
  const stage = withLostManager(`${DB}\n${VIP}\n${AFTER}`);
  stage.configure("location better dbs rule $role=Promoted 1000: #uname eq server6");
  stage.pass(5);
  const seen = watched(stage);
  shutDown(stage, "server8");
  expect([seen, stage.count("notify_demote")]).toEqual([["stop 8"], 0]);
});

test("an instance migrates from its node, and no further one starts", () => {
  const stage = withLostManager(`primitive db ocf:pacemaker:Dummy meta allow-migrate=true
clone dbs db meta clone-max=2
location near dbs rule 100: #uname eq server7 or #uname eq server9`);
  const seen = watched(stage);
  shutDown(stage, "server7");
  expect(seen.join()).toMatch(/^migrate_to 7,migrate_from \d+,stop 7$/);
});
