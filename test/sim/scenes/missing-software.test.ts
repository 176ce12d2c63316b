/** An upgrade during a maintenance removes a file that the agent needs, while the service keeps running. */
import { expect, setDefaultTimeout, test } from "bun:test";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { DEVICE, Stage } from "./stage.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

/** The stopped app needs db, so db is probed where it runs. */
const DB = `primitive db ocf:pacemaker:Dummy meta resource-stickiness=200 op monitor interval=2s
location home db 100: server7
primitive app ocf:pacemaker:Dummy meta target-role=Stopped
order first Mandatory: db app`;
const REPLICAS = `primitive p1 ocf:pacemaker:Stateful op monitor interval=2s role=Promoted op monitor interval=3s role=Unpromoted
clone led p1 meta promotable=true resource-stickiness=100
location lead led rule role=Promoted 10: defined #uname
location first led role=Promoted 20: server7`;

const open = (text: string) => Stage.open(`${DEVICE}\n${text}`);

/** Begins a maintenance in which each action of `id` ends with `rc` on that node, and does nothing. Ends it after `meanwhile`. */
function maintain(stage: Stage, id: string, node: number, rc: number, meanwhile = () => {}): Stage {
  const { agents } = stage.world;
  stage.configure("property maintenance-mode=true");
  stage.pass(3);
  for (const action of ["monitor", "stop", "start"]) agents.broken.add(`${node} ${id} ${action}`);
  agents.exitOf = ({ environment, resource, action }, usual) =>
    environment.OCF_RESKEY_CRM_meta_on_node === `server${node}` &&
    agents.broken.has(`${node} ${resource} ${action}`)
      ? rc
      : usual;
  meanwhile();
  stage.configure("property maintenance-mode=false");
  stage.pass(35);
  return stage;
}

const fenced = ({ world }: Stage) => world.power.calls.map(({ target }) => target);

test.each([5, 2])("with exit code %d, its node is fenced before it starts elsewhere", (rc) => {
  const stage = maintain(open(DB), "db", 7, rc);
  expect(fenced(stage)).toEqual(["server7"]);
  expect(stage.hostsOf("db")).toMatch(/^server[68]$/);
});

test("the node to which it has migrated is fenced too", () => {
  const stage = open(DB.replace("meta", "meta allow-migrate=true"));
  stage.configure("location home db 1000: server8");
  stage.pass(10);
  maintain(stage, "db", 8, 5);
  expect(fenced(stage)).toEqual(["server8"]);
  expect(stage.hostsOf("db")).toMatch(/^server[67]$/);
});

test("a replica is not forgotten", () => {
  const stage = maintain(open(REPLICAS), "p1", 8, 5);
  expect([fenced(stage), stage.hostsOf("p1")]).toEqual([["server8"], "server6 server7"]);
});

test("a passive node without the software is left alone", () => {
  const stage = maintain(open(DB), "db", 8, 5);
  expect([fenced(stage), stage.hostsOf("db")]).toEqual([[], "server7"]);
});

test("a passive node on which the monitor of the stopped service has failed is left alone", () => {
  const stage = open(DB.replace("2s", "2s op monitor interval=3s role=Stopped on-fail=ignore"));
  maintain(stage, "db", 8, 5);
  maintain(stage, "db", 8, 5);
  expect([fenced(stage), stage.hostsOf("db")]).toEqual([[], "server7"]);
});

test("a copy that is found elsewhere does not prove that the old one has stopped", () => {
  const stage = open(DB);
  maintain(stage, "db", 7, 5, () => {
    stage.world.agents.die(stage.world.now, 7, "db");
    stage.world.agents.startByHand(8, "db");
  });
  expect(fenced(stage)).toEqual(["server7"]);
});

/** Returns the cluster after a clean-up on server7 during the maintenance. */
function cleanedUp(isStoppedByHand: boolean): Stage {
  const stage = open(DB);
  return maintain(stage, "db", 7, 5, () => {
    if (isStoppedByHand) stage.world.agents.die(stage.world.now, 7, "db");
    stage.workload.cleanUp(stage.node("server6"), { name: "server7" }, "db");
    stage.pass(5);
  });
}

test("a node on which it was stopped by hand and refreshed is not fenced", () => {
  const stage = cleanedUp(true);
  expect(fenced(stage)).toEqual([]);
  expect(stage.hostsOf("db")).toMatch(/^server[68]$/);
});

test.failing("A first probe takes missing software for a stopped service", () => {
  expect(cleanedUp(false).hostsOf("db")).toMatch(/^server\d$/);
});
