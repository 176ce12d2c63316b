/** What was done by hand while a resource was unmanaged is found before anything starts (lib/pacemaker/manager/decisions/doubts/unmanaged.ts). */
import { expect, setDefaultTimeout, test } from "bun:test";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { hang, NO_FENCING } from "./holding.ts";
import { DEVICE, Stage } from "./stage.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const db = (more = "") =>
  `primitive db ocf:pacemaker:Dummy ${more} meta resource-stickiness=200 op monitor interval=2s`;
const HOME = "location home db 100: server7";
const BASE = `${DEVICE}\n${db()}\n${HOME}`;
const configuring = (text: string) => (stage: Stage) => stage.configure(text);
const ON = configuring("property maintenance-mode=true");
const OFF = configuring("property maintenance-mode=false");

/** Returns the list that gets each action of a resource from now on, apart from recurring monitors. */
function actionsOn(stage: Stage, id = "db"): string[] {
  const seen: string[] = [];
  stage.world.agents.durationOf = ({ resource, action, environment }, nodeId) => {
    const isRecurring = Number(environment.OCF_RESKEY_CRM_meta_interval) > 0;
    if (resource === id && action !== "meta-data" && !isRecurring)
      seen.push(`${action === "monitor" ? "probe" : action} ${nodeId}`);
    return undefined;
  };
  return seen;
}

function moveByHand({ world }: Stage, from: number, to: number): void {
  world.agents.die(world.now, from, "db");
  world.agents.startByHand(to, "db");
}

function step(stage: Stage, act: (stage: Stage) => void): void {
  act(stage);
  stage.pass(5);
}

function refresh(stage: Stage, ...hosts: string[]): void {
  for (const name of hosts) stage.workload.cleanUp(stage.node("server6"), { name }, "db");
  stage.pass(3);
}

const ofNode = (name: string, value: string) =>
  configuring(`node ${name} attributes maintenance=${value}`);
const untilReboot = (value: string) => (stage: Stage) =>
  stage.attribute("server6", "server7", "maintenance", value);
const withMeta = (pair: string) => configuring(db().replace("meta", `meta ${pair}`));

const WAYS = [
  ["the cluster", ON, OFF],
  ["the resource", withMeta("maintenance=true"), withMeta("maintenance=false")],
  ["is-managed", withMeta("is-managed=false"), withMeta("")],
  [
    "the defaults",
    configuring("rsc_defaults is-managed=false"),
    configuring("rsc_defaults is-managed=true"),
  ],
  ["its node", ofNode("server7", "on"), ofNode("server7", "off")],
  ["its node, until a reboot", untilReboot("on"), untilReboot("off")],
] as const;

test.each(
  WAYS.flatMap((way) => [DEVICE, NO_FENCING].map((fencing) => [way[0], fencing, way[1], way[2]])),
)(
  "after maintenance by %s, with %s, a service goes on where it was moved",
  (_, fencing, on, off) => {
    const stage = Stage.open(`${fencing}\n${db()}\n${HOME}`);
    step(stage, on);
    step(stage, () => moveByHand(stage, 7, 8));
    const actions = actionsOn(stage);
    step(stage, off);
    expect(stage.hostsOf("db")).toBe("server8");
    expect(actions.filter((one) => one.endsWith("8"))).toEqual(["probe 8"]);
    expect(stage.status("server6")).toMatch(/db\s.*Started server8/);
  },
);

test.each(WAYS)("after maintenance by %s, only the other nodes are probed, once", (_, on, off) => {
  const stage = Stage.open(BASE);
  const actions = actionsOn(stage);
  step(stage, on);
  expect(actions).toEqual([]);
  step(stage, off);
  step(stage, () => stage.workload.mark(stage.node("server6")));
  expect(actions.sort()).toEqual(["probe 6", "probe 8"]);
});

test("a machine that the cluster has migrated goes on where it was moved back by hand", () => {
  const stage = Stage.open(
    `${DEVICE}\n${db().replace("meta", "meta allow-migrate=true")}\n${HOME}`,
  );
  step(stage, configuring("location away db 500: server8"));
  step(stage, configuring("location away db 1: server8"));
  step(stage, ON);
  moveByHand(stage, 8, 7);
  const actions = actionsOn(stage);
  step(stage, OFF);
  expect(actions.sort()).toEqual(["probe 6", "probe 7", "probe 8"]);
  expect(stage.status("server6")).toMatch(/db\s.*Started server7/);
});

test("a window of maintenance ends by its rule", () => {
  const stage = Stage.open(BASE);
  const end = new Date(stage.world.epochMs(stage.node("server6")) + 30_000).toISOString();
  step(stage, configuring(`${db()} meta rule date lt ${end.slice(0, 19)}Z maintenance=true`));
  moveByHand(stage, 7, 8);
  stage.pass(40);
  expect(stage.hostsOf("db")).toBe("server8");
});

test("a second copy on a node in maintenance is found when that ends", () => {
  const stage = Stage.open(BASE);
  step(stage, ofNode("server8", "on"));
  stage.world.agents.running.get("db").add(8);
  step(stage, ofNode("server8", "off"));
  expect(stage.hostsOf("db")).toMatch(/^server\d$/);
});

test("a clean-up of the node in maintenance starts no second copy", () => {
  const stage = Stage.open(BASE);
  step(stage, ofNode("server7", "on"));
  moveByHand(stage, 7, 8);
  refresh(stage, "server7");
  expect(stage.hostsOf("db")).toBe("server8");
  expect(stage.status("server6")).toMatch(/db\s.*Started server8/);
});

test("the clean-up of a blocked service finds it where it was moved", () => {
  const stage = Stage.open(`${DEVICE}\n${db()} on-fail=block\n${HOME}`);
  step(stage, () => stage.world.agents.die(stage.world.now, 7, "db"));
  stage.world.agents.startByHand(8, "db");
  refresh(stage, "server7");
  expect(stage.hostsOf("db")).toBe("server8");
});

test("a service is found on a remote node", () => {
  const far = "primitive far ocf:pacemaker:remote op monitor interval=10s";
  const stage = Stage.open(`${BASE}\n${far}`, { remoteHosts: ["far"] });
  step(stage, ON);
  moveByHand(stage, 7, 500);
  step(stage, OFF);
  expect(stage.hostsOf("db")).toBe("server500");
  expect(stage.status("server6")).toMatch(/db\s.*Started far/);
});

test("a node that leaves in maintenance tells what runs there", () => {
  const stage = Stage.open(BASE);
  step(stage, ON);
  moveByHand(stage, 7, 8);
  step(stage, () => stage.world.terminate(stage.node("server8")));
  OFF(stage);
  stage.pass(30);
  expect(stage.world.power.calls.map(({ target }) => target)).toContain("server8");
  expect(stage.hostsOf("db")).toBe("server7");
});

test("a node that leaves in maintenance is not fenced for a service that was stopped by hand", () => {
  const stage = Stage.open(BASE);
  step(stage, ON);
  moveByHand(stage, 7, 8);
  step(stage, () => stage.world.terminate(stage.node("server7")));
  OFF(stage);
  stage.pass(30);
  expect(stage.world.power.calls).toEqual([]);
  expect(stage.hostsOf("db")).toBe("server8");
});

test("a clean-up does not forget what a node has left running", () => {
  const stage = Stage.open(BASE);
  step(stage, ON);
  step(stage, () => stage.world.terminate(stage.node("server7")));
  refresh(stage, "server7");
  OFF(stage);
  stage.pass(30);
  expect(stage.world.power.calls.map(({ target }) => target)).toContain("server7");
  expect(stage.hostsOf("db")).toMatch(/^server[68]$/);
});

test("a node that was away at the end of the maintenance is probed by managers that have not seen it", () => {
  const stage = Stage.open(`${NO_FENCING}\n${db()}\n${HOME}`);
  const { world } = stage;
  step(stage, ON);
  world.network.partition(new Set([8]), new Set([6, 7]));
  stage.pass(15);
  world.agents.running.get("db").add(8);
  step(stage, OFF);
  for (const name of ["server6", "server7"]) step(stage, () => world.killManager(stage.node(name)));
  world.network.heal();
  stage.pass(30);
  expect(stage.hostsOf("db")).toMatch(/^server\d$/);
});

test("resource-discovery=never spares a node that once had the service", () => {
  const stage = Stage.open(BASE);
  step(stage, configuring("location no db resource-discovery=never -inf: server7"));
  const other = stage.hostsOf("db") === "server6" ? "probe 8" : "probe 6";
  const actions = actionsOn(stage);
  step(stage, ON);
  step(stage, OFF);
  expect(actions).toEqual([other]);
});

test.each([DEVICE, NO_FENCING])(
  "with %s, a slow probe where it has failed before disturbs nothing",
  (fencing) => {
    const stage = Stage.open(
      `${fencing}\n${db().replace("meta", "meta migration-threshold=1")}\n${HOME}`,
    );
    step(stage, () => stage.world.agents.die(stage.world.now, 7, "db"));
    const shown = stage.status("server6");
    step(stage, ON);
    const actions = actionsOn(stage);
    const note = stage.world.agents.durationOf;
    stage.world.agents.durationOf = (run, id) => note(run, id) ?? (id === 7 ? 8000 : undefined);
    step(stage, OFF);
    expect(stage.status("server6")).toBe(shown);
    step(stage, () => stage.workload.mark(stage.node("server6")));
    stage.pass(10);
    expect(stage.status("server6")).toBe(shown);
    expect(actions.filter((one) => !one.startsWith("probe"))).toEqual([]);
  },
);

test("a node stays in the standby that a failure has caused", () => {
  const stage = Stage.open(`${DEVICE}\n${db()} on-fail=standby\n${HOME}`);
  step(stage, () => stage.world.agents.die(stage.world.now, 7, "db"));
  step(stage, ON);
  step(stage, OFF);
  expect(stage.status("server6")).toContain("server7: standby (on-fail)");
});

const LED = `${DEVICE}
primitive p1 ocf:pacemaker:Stateful op monitor interval=2s role=Promoted op monitor interval=3s role=Unpromoted
clone led p1 meta promotable=true resource-stickiness=100
location lead led rule role=Promoted 10: defined #uname
location first led role=Promoted 20: server7
location second led role=Promoted 5: server6`;

test("nothing is promoted beside an instance that was promoted by hand", () => {
  const stage = Stage.open(LED);
  const { agents } = stage.world;
  expect(agents.promotedOn("p1")).toEqual([7]);
  step(stage, ON);
  stage.world.crash(stage.node("server7"));
  stage.pass(15);
  agents.startByHand(8, "p1", true);
  let most = 0;
  agents.watch.acted = () => {
    most = Math.max(most, agents.promotedOn("p1").length);
  };
  OFF(stage);
  stage.pass(30);
  expect([most, agents.promotedOn("p1").length]).toEqual([1, 1]);
});

test("a maintenance without any change leaves each instance in its role", () => {
  const stage = Stage.open(LED);
  const shown = stage.status("server6");
  const actions = actionsOn(stage, "p1");
  step(stage, ON);
  step(stage, OFF);
  expect(actions.sort()).toEqual(["probe 6", "probe 8"]);
  expect(stage.status("server6")).toBe(shown);
});

test("a parameter that was changed in maintenance restarts each instance", () => {
  const stage = Stage.open(LED);
  step(stage, ON);
  step(stage, configuring(LED.replace("Stateful", "Stateful params state=b")));
  const actions = actionsOn(stage, "p1");
  step(stage, OFF);
  expect(actions.filter((one) => one.startsWith("start")).length).toBe(3);
});

const SPARE = `${LED.replace("promotable=true", "promotable=true clone-max=2")}
location one led 50: server6
location other led 50: server7`;

test("a primary is found on a node that has had no instance", () => {
  const stage = Stage.open(SPARE);
  const { agents, now } = stage.world;
  expect(stage.hostsOf("p1")).toBe("server6 server7");
  step(stage, ON);
  agents.die(now, 7, "p1");
  agents.startByHand(8, "p1", true);
  OFF(stage);
  stage.pass(20);
  expect([agents.nodesOf("p1").length, agents.promotedOn("p1").length]).toEqual([2, 1]);
});

test("that primary is also found after the maintenance of only its former node", () => {
  const stage = Stage.open(SPARE);
  const { agents } = stage.world;
  step(stage, ofNode("server7", "on"));
  stage.pass(20);
  agents.die(stage.world.now, 7, "p1");
  agents.startByHand(8, "p1", true);
  ofNode("server7", "off")(stage);
  stage.pass(20);
  expect([agents.nodesOf("p1").length, agents.promotedOn("p1").length]).toEqual([2, 1]);
});

test("nothing is promoted beside such an instance if it has to reload", () => {
  const stage = Stage.open(LED);
  const { agents } = stage.world;
  step(stage, ON);
  stage.world.crash(stage.node("server7"));
  stage.pass(15);
  agents.startByHand(8, "p1", true);
  step(stage, configuring(LED.replace("Stateful", "Stateful params fake=b")));
  const actions = actionsOn(stage, "p1");
  const note = agents.durationOf;
  agents.durationOf = (run, id) =>
    note(run, id) ?? (id === 8 && run.action === "monitor" ? 2000 : undefined);
  let most = 0;
  agents.watch.acted = () => {
    most = Math.max(most, agents.promotedOn("p1").length);
  };
  OFF(stage);
  stage.pass(30);
  expect([most, agents.promotedOn("p1").length]).toEqual([1, 1]);
  expect(actions.filter((one) => /^(reload-agent|start) 8/.test(one)).length).toBe(1);
});

test.each([
  ["maintenance-mode", ON, OFF],
  [
    "is-managed",
    configuring("rsc_defaults is-managed=false"),
    configuring("rsc_defaults is-managed=true"),
  ],
])(
  "after %s, a replica that has once failed goes on, and its next failure counts",
  (_, on, off) => {
    const stage = Stage.open(LED);
    const fail = () => step(stage, () => stage.world.agents.die(stage.world.now, 8, "p1"));
    fail();
    const actions = actionsOn(stage, "p1");
    step(stage, on);
    step(stage, off);
    expect(actions.splice(0).sort()).toEqual(["probe 6", "probe 8"]);
    fail();
    expect(actions).toEqual(["stop 8", "start 8"]);
  },
);

test("a probe that fails on a node that leaves in maintenance has no consequences", () => {
  const stage = Stage.open(BASE);
  step(stage, ON);
  stage.world.agents.broken.add("8 db monitor");
  const actions = actionsOn(stage);
  step(stage, () => stage.world.terminate(stage.node("server8")));
  OFF(stage);
  stage.pass(30);
  expect(actions).toEqual(["probe 8", "probe 6"]);
  expect(stage.world.power.calls).toEqual([]);
});

/** Lets the monitors of a resource on server8 end with this code. */
function breakOn8({ world: { agents } }: Stage, rc: number, id = "db"): void {
  agents.exitOf = ({ resource, action, environment }, usual) => {
    const isThere = environment.OCF_RESKEY_CRM_meta_on_node === "server8";
    return resource === id && action === "monitor" && isThere ? rc : usual;
  };
}

test.each([1, 6].flatMap((rc) => WAYS.slice(0, 4).map(([way, on, off]) => [rc, way, on, off])))(
  "a probe that ends with %d on a passive node disturbs nothing after the maintenance of %s",
  (rc, _, on, off) => {
    const stage = Stage.open(BASE);
    const shown = stage.status("server6");
    step(stage, on);
    breakOn8(stage, rc);
    const actions = actionsOn(stage);
    step(stage, off);
    stage.pass(30);
    expect(actions.sort()).toEqual(["probe 6", "probe 7", "probe 8", "probe 8"]);
    expect(stage.status("server6")).toBe(shown);
  },
);

test("nor does it disturb a clone that is banned from that node", () => {
  const clone = "primitive c1 ocf:pacemaker:Dummy op monitor interval=2s\nclone all c1";
  const stage = Stage.open(`${DEVICE}\n${clone}\nlocation away all -inf: server8`);
  step(stage, ON);
  breakOn8(stage, 6, "c1");
  step(stage, OFF);
  stage.pass(30);
  expect(stage.hostsOf("c1")).toBe("server6 server7");
});

test("a second copy is found although its first probe fails", () => {
  const stage = Stage.open(BASE);
  const { agents } = stage.world;
  step(stage, ON);
  agents.running.get("db").add(8);
  let probes = 0;
  agents.exitOf = ({ resource, action, environment }, usual) => {
    const isThere = resource === "db" && environment.OCF_RESKEY_CRM_meta_on_node === "server8";
    return isThere && action === "monitor" && probes++ === 0 ? 1 : usual;
  };
  OFF(stage);
  stage.pass(30);
  expect(stage.hostsOf("db")).toMatch(/^server\d$/);
});

test.each([
  HOME,
  "location home db -inf: server7",
  "location home db resource-discovery=never -inf: server7",
])("after such a probe, a service that was moved there is stopped before it starts: %s", (line) => {
  const stage = Stage.open(`${BASE}\nlocation last db -500: server8`);
  step(stage, ON);
  moveByHand(stage, 7, 8);
  step(stage, configuring(line));
  breakOn8(stage, 1);
  const actions = actionsOn(stage);
  step(stage, OFF);
  stage.pass(30);
  expect(actions.filter((one) => /^(start|stop 8)/.test(one))[0]).toBe("stop 8");
  expect(stage.hostsOf("db")).toMatch(/^server[67]$/);
});

test("nothing starts without what it needs, if that was stopped by hand", () => {
  const disk = "primitive disk ocf:pacemaker:Dummy op monitor interval=2s\ngroup shop disk db";
  const stopped = db().replace("meta", "meta target-role=Stopped");
  const stage = Stage.open(`${DEVICE}\n${stopped}\n${disk}\n${HOME}`);
  const { agents } = stage.world;
  step(stage, ON);
  agents.die(stage.world.now, Number(stage.hostsOf("disk").at(-1)), "disk");
  step(stage, configuring(db()));
  const starts: string[] = [];
  agents.watch.acted = (_, resource, action) => action === "start" && starts.push(resource);
  step(stage, OFF);
  expect(starts).toEqual(["disk", "db"]);
});

/** Makes the agent find only what was started with the same `state`. Returns the stops and starts with their values. */
function byState(stage: Stage): string[] {
  const seen: string[] = [];
  let started = "a";
  stage.world.agents.exitOf = ({ resource, action, environment }, usual) => {
    const state = environment.OCF_RESKEY_state;
    if (resource !== "db") return usual;
    if (action === "start") started = state;
    if (action === "start" || action === "stop") seen.push(`${action} ${state}`);
    return action === "monitor" && usual === 0 && state !== started ? 7 : usual;
  };
  return seen;
}

function restartCluster(stage: Stage): void {
  step(stage, () => stage.world.terminate(stage.node("server7")));
  step(stage, () => stage.world.start(stage.node("server7")));
}

test.each([
  ["a refresh", (stage: Stage) => refresh(stage, "server6", "server7", "server8")],
  ["two refreshes", (stage: Stage) => [1, 2].map(() => refresh(stage, "server7"))],
  ["a restart of the cluster on its node", restartCluster],
])("what runs with former parameters is stopped in spite of %s", (_, forget) => {
  const stage = Stage.open(`${DEVICE}\n${db("params state=a")}\n${HOME}`);
  const seen = byState(stage);
  step(stage, ON);
  step(stage, configuring(db("params state=b")));
  forget(stage);
  step(stage, OFF);
  expect(seen).toEqual(["stop a", "start b"]);
});

test("a refresh still takes new parameters without a restart if they find the service", () => {
  const stage = Stage.open(`${DEVICE}\n${db("params state=a")}\n${HOME}`);
  const actions = actionsOn(stage);
  step(stage, ON);
  step(stage, configuring(db("params state=b")));
  refresh(stage, "server7");
  step(stage, OFF);
  expect(actions.filter((one) => !one.startsWith("probe"))).toEqual([]);
});

test.each([
  ["finds it", 0],
  ["fails", 1],
])("a node that leaves may run its service with the new parameters, if their probe %s", (_, rc) => {
  const stage = Stage.open(`${DEVICE}\n${db("params state=a")}\n${HOME}`);
  step(stage, ON);
  step(stage, configuring(db("params state=b")));
  stage.world.agents.exitOf = ({ action, environment }, usual) =>
    action !== "monitor" || usual !== 0 ? usual : environment.OCF_RESKEY_state === "a" ? 7 : rc;
  step(stage, () => stage.world.terminate(stage.node("server7")));
  stage.world.agents.exitOf = undefined;
  OFF(stage);
  stage.pass(30);
  expect(stage.world.power.calls.map(({ target }) => target)).toContain("server7");
  expect(stage.hostsOf("db")).toMatch(/^server[68]$/);
});

test("a replica whose failure was ignored is probed too", () => {
  const stage = Stage.open(LED.replace("role=Unpromoted", "role=Unpromoted on-fail=ignore"));
  const { broken } = stage.world.agents;
  step(stage, () => broken.add("8 p1 monitor"));
  step(stage, () => broken.clear());
  const actions = actionsOn(stage, "p1");
  step(stage, ON);
  step(stage, OFF);
  expect(actions.sort()).toEqual(["probe 6", "probe 8"]);
});

test("a blocked resource stays blocked, although a stopped one needs it", () => {
  const app = "primitive app ocf:pacemaker:Dummy\ngroup shop db app";
  const stage = Stage.open(`${DEVICE}\n${db()} on-fail=block\n${app}\n${HOME}`);
  step(stage, () => stage.world.agents.die(stage.world.now, 7, "db"));
  const shown = stage.status("server6");
  const actions = actionsOn(stage);
  step(stage, ON);
  step(stage, OFF);
  expect(actions.sort()).toEqual(["probe 6", "probe 8"]);
  expect(stage.status("server6")).toBe(shown);
});

const FENCING = `${DEVICE}\nlocation switch F inf: server7`;

test.each([
  ["while quorum needs its vote", FENCING],
  ["without fencing", NO_FENCING],
])("a node without a manager blocks a service that it may have got by hand, %s", (_, fencing) => {
  const stage = Stage.open(`${fencing}\n${db()}\n${HOME}`);
  step(stage, ON);
  step(stage, () => moveByHand(stage, 7, 8));
  stage.event(() => hang(stage, "server8", 600_000));
  stage.world.crash(stage.node("server6"));
  stage.pass(90);
  OFF(stage);
  stage.pass(60);
  expect(stage.hostsOf("db")).toBe("server8");
  expect(stage.status("server7")).toContain("db may be running on server8");
});

test.each([
  ["false", FENCING],
  ["false", NO_FENCING],
  ["true", FENCING],
])("it also blocks an instance of a clone, with globally-unique=%s", (unique, fencing) => {
  const clone = `clone one db meta clone-max=1 globally-unique=${unique}`;
  const stage = Stage.open(`${fencing}\n${db()}\n${clone}\nlocation home one 50: server7`);
  const { agents } = stage.world;
  const id = [...agents.running.keys()].find((one) => one.startsWith("db"));
  step(stage, ON);
  stage.event(() => agents.die(stage.world.now, 7, id));
  agents.startByHand(8, id);
  hang(stage, "server8", 600_000);
  stage.world.crash(stage.node("server6"));
  stage.pass(90);
  OFF(stage);
  stage.pass(60);
  expect(agents.nodesOf(id)).toEqual([8]);
});

test("a node without a manager does not block a service that a probe finds in its place", () => {
  const stage = Stage.open(`${NO_FENCING}\n${db()}\n${HOME}`);
  stage.event(() => hang(stage, "server8", 600_000));
  stage.pass(90);
  for (const change of [ON, OFF, () => stage.configure(db("meta target-role=Stopped"))]) {
    change(stage);
    stage.pass(10);
  }
  expect(stage.hostsOf("db")).toBe("");
});

test.each([
  ["without fencing", NO_FENCING, []],
  ["after the other managers have restarted", NO_FENCING, ["server6", "server7"]],
  ["while quorum needs the vote of that node", FENCING, []],
])("such a service is recovered %s", (_, fencing, restarted) => {
  const stage = Stage.open(`${fencing}\n${db()}\n${HOME}`);
  const { world } = stage;
  step(stage, ON);
  stage.event(() => hang(stage, "server8", 6_000_000));
  if (fencing === FENCING) world.crash(stage.node("server6"));
  stage.pass(90);
  step(stage, OFF);
  for (const name of restarted) {
    world.killManager(stage.node(name));
    stage.pass(60);
  }
  world.agents.die(world.now, 7, "db");
  stage.pass(20);
  expect(stage.hostsOf("db")).toBe("server7");
  expect(world.power.calls.map(({ target }) => target)).not.toContain("server8");
});

test("it moves beside a witness without a manager", () => {
  const stage = Stage.open(`${NO_FENCING}\n${db()}\n${HOME}\nlocation witness db -inf: server8`);
  step(stage, ON);
  stage.event(() => hang(stage, "server8", 6_000_000));
  stage.pass(90);
  step(stage, OFF);
  step(stage, configuring("location away db -inf: server7"));
  expect(stage.hostsOf("db")).toBe("server6");
});

test("what a probe has found does not count after the next maintenance", () => {
  const stage = Stage.open(`${NO_FENCING}\n${db()}\n${HOME}`);
  stage.event(() => hang(stage, "server8", 6_000_000));
  stage.pass(90);
  for (const change of [ON, OFF, ON, () => moveByHand(stage, 7, 8), OFF]) step(stage, change);
  stage.pass(60);
  expect(stage.hostsOf("db")).toBe("server8");
});

test("a node is probed for a service that was found elsewhere, when its manager is back", () => {
  const stage = Stage.open(`${NO_FENCING}\n${db()}\n${HOME}`);
  step(stage, ON);
  stage.event(() => hang(stage, "server8", 150_000));
  stage.pass(90);
  const actions = actionsOn(stage);
  step(stage, OFF);
  expect(actions.splice(0).sort()).toEqual(["probe 6", "probe 7"]);
  stage.pass(150);
  expect(actions).toEqual(["probe 8"]);
});

test.each([
  [true, [8]],
  [false, [6]],
])(
  "if a primary was moved by hand to a node without a manager (%p), only %p leads",
  (isMoved, leading) => {
    const stage = Stage.open(LED.replace(DEVICE, NO_FENCING));
    const { agents } = stage.world;
    step(stage, ON);
    if (isMoved) {
      agents.die(stage.world.now, 7, "p1");
      agents.startByHand(8, "p1", true);
    }
    stage.event(() => hang(stage, "server8", 6_000_000));
    stage.pass(90);
    step(stage, OFF);
    step(stage, configuring("location away led -inf: server7"));
    stage.pass(30);
    expect(agents.promotedOn("p1")).toEqual(leading);
  },
);

test("a blocked resource is not stopped beneath one that needs it", () => {
  const app = "primitive app ocf:pacemaker:Dummy\norder first Mandatory: db app";
  const away = "location away app resource-discovery=never -inf: server8";
  const stage = Stage.open(`${NO_FENCING}\n${db()}\n${HOME}\n${app}\n${away}`);
  stage.event(() => hang(stage, "server8", 600_000));
  stage.pass(90);
  step(stage, ON);
  stage.world.agents.broken.add("7 db monitor");
  step(stage, OFF);
  step(stage, configuring(db("meta target-role=Stopped")));
  stage.pass(10);
  expect(stage.status("server6")).toContain("db may be running on server8");
  expect(stage.hostsOf("db") !== "" || stage.hostsOf("app") === "").toBe(true);
});

test("a node without a manager blocks a service that is banned from it, but was moved there", () => {
  const stage = Stage.open(`${NO_FENCING}\n${db()}\n${HOME}\nlocation witness db -inf: server8`);
  step(stage, ON);
  step(stage, () => moveByHand(stage, 7, 8));
  stage.event(() => hang(stage, "server8", 600_000));
  stage.pass(90);
  OFF(stage);
  stage.pass(60);
  expect(stage.hostsOf("db")).toBe("server8");
});

test("that service stays blocked if the other nodes restart one after the other", () => {
  const stage = Stage.open(`${NO_FENCING}\n${db()}\n${HOME}`);
  step(stage, ON);
  step(stage, () => moveByHand(stage, 7, 8));
  stage.event(() => hang(stage, "server8", 6_000_000));
  stage.pass(90);
  OFF(stage);
  for (const name of ["server6", "server7"]) {
    stage.pass(60);
    stage.world.killManager(stage.node(name));
  }
  stage.pass(60);
  expect(stage.hostsOf("db")).toBe("server8");
});

test("a maintenance costs no quorum while that needs the vote of a node without a manager", () => {
  const stage = Stage.open(`${FENCING}\n${db()}\n${HOME}`);
  stage.world.crash(stage.node("server6"));
  stage.pass(40);
  hang(stage, "server8", 6_000_000);
  stage.pass(90);
  ON(stage);
  stage.pass(5);
  OFF(stage);
  stage.pass(90);
  expect(stage.hostsOf("db")).toBe("server7");
  expect(stage.world.power.calls.map(({ target }) => target)).toEqual(["server6"]);
});

test.each([
  "location nowhere db resource-discovery=never -inf: server8",
  "location only db resource-discovery=exclusive 100: server7",
  "location rule db resource-discovery=never rule 0: not_defined pingd and #uname eq server8",
  "property enable-startup-probes=false",
  "location witness db -inf: server8",
])("a node without a manager blocks nothing that is not expected there: %s", (line) => {
  const stage = Stage.open(`${NO_FENCING}\n${db()}\n${HOME}`);
  step(stage, () => stage.configure(line));
  step(stage, ON);
  step(stage, OFF);
  hang(stage, "server8", 6_000_000);
  stage.pass(90);
  stage.world.agents.die(stage.world.now, 7, "db");
  stage.pass(40);
  expect(stage.hostsOf("db")).toBe("server7");
});
