/** While an operation takes long, the controller starts what is not related to it, and nothing else (lib/SAFETY.md "Safety rules" 28). */
import { describe, expect, test } from "bun:test";
import { parseXml } from "../../../lib/base/xml/parse.ts";
import { Hosts } from "../../../lib/features/rehearse/hosts.ts";
import { eventsOf, plansIn } from "../../../lib/pacemaker/history/plans.ts";
import { NO_FENCING, shown, takes } from "./holding.ts";
import { DEVICE, Stage } from "./stage.ts";

const DUMMY = "ocf:pacemaker:Dummy";
const LONG = ["start", "stop", "migrate_to", "notify"]
  .map((name) => `op ${name} interval=0 timeout=120s`)
  .join(" ");
const web = (more = "") => `primitive web ${DUMMY} ${more} op monitor interval=1s ${LONG}`;
const slow = (more = "") => `primitive slow ${DUMMY} ${more} op monitor interval=10s ${LONG}`;
const HOMES = "location web-home web 100: server7\nlocation slow-home slow 100: server8";
const BOTH = `${web()}\n${slow()}\n${HOMES}`;
const SLOW_S = 30;

function idOf(stage, resource) {
  return stage.world.agents.nodesOf(resource)[0];
}

/** Lets a resource fail whose next start takes long, and waits until that has begun. */
function beginSlowStart(stage, resource = "slow") {
  takes(stage, { [`${resource} start`]: SLOW_S * 1000 });
  stage.event(() => stage.world.agents.die(stage.world.now, idOf(stage, resource), resource));
  stage.untilLogged(`Initiating start operation ${resource}_start_0`);
  stage.pass(2);
}

function busy(configuration, options = {}) {
  const stage = Stage.open(configuration, options);
  beginSlowStart(stage);
  return stage;
}

/** Lets web fail, and returns the seconds until it runs again. */
function outage(stage) {
  stage.event(() => stage.world.agents.die(stage.world.now, idOf(stage, "web"), "web"));
  return stage.until("web is back", () => stage.hostsOf("web") !== "");
}

const stateOf = (stage, host = "server6") => stage.view(host).controller.state;
const untilIdle = (stage, host) => stage.until("idle", () => stateOf(stage, host) === "S_IDLE");
const untilStarted = (stage, resource) =>
  stage.untilLogged(`Initiating start operation ${resource}_start_0`);

test("a monitor that an earlier controller has begun is named as the cause of a plan", () => {
  const stage = Stage.open(`${NO_FENCING}\n${web()}\nlocation web-home web 100: server8`);
  const former = stage.world.nodes.find(({ name }) => stateOf(stage, name) === "S_IDLE");
  expect(former.name).not.toBe("server8");
  stage.event(() => stage.world.crash(former));
  stage.pass(30);
  const entries = [];
  stage.world.watch.recorded = ({ name }, entry) => name === "server8" && entries.push(entry);
  outage(stage);
  stage.pass(1);
  expect(plansIn(entries).map(({ cause }) => cause)).toEqual(["monitor of web on server8"]);
});

describe("a service fails while another one starts", () => {
  test("it is back at once, and the controller is idle only when both are done", () => {
    const stage = busy(`${NO_FENCING}\n${BOTH}`);
    expect(outage(stage)).toBeLessThan(1.5);
    stage.pass(15);
    expect(shown(stage, "server7", "web").monitor).not.toContain("Held Back");
    // The recovery, and the plan that finds nothing more to do.
    expect(stage.count("Calculated transition")).toBe(2);
    expect(untilIdle(stage)).toBeGreaterThan(SLOW_S - 3);
    // The start is not repeated, and its monitor is not forgotten.
    expect([stage.count("slow_start_0 on"), stage.count("slow_monitor_10000 on")]).toEqual([0, 1]);
  });

  test("with concurrent-transitions=false, it waits", () => {
    const stage = busy(`${NO_FENCING} concurrent-transitions=false\n${BOTH}`);
    expect(outage(stage)).toBeGreaterThan(SLOW_S - 3);
  });

  const third = `primitive third ${DUMMY}`;
  const ping = "primitive c1 ocf:pacemaker:ping\nclone pings c1";
  const reads = (resource, name) =>
    `location ${resource}-reads ${resource} rule -inf: ${name} eq bad`;
  const sized = `${web("utilization cpu=1")}\n${slow("utilization cpu=1")}\n${HOMES}
    ${[6, 7, 8].map((id) => `node ${id}: server${id} utilization cpu=4`).join("\n")}`;

  test.each([
    ["an optional order", `${BOTH}\norder o Optional: web slow`],
    ["a colocation with a low score", `${BOTH}\ncolocation c -1: web slow`],
    ["a group", `${BOTH}\ngroup g web slow meta ordered=false`],
    ["a path", `${BOTH}\n${third}\norder o Optional: third slow\ncolocation c 1: third web`],
    ["a set", `${BOTH}\n${third}\norder o Optional: ( web slow ) third`],
    ["a tag", `${BOTH}\n${third}\ntag t third slow\norder o Optional: web t`],
    [
      "a template",
      `rsc_template t ${DUMMY} ${LONG}\n${web()}\nprimitive slow @t op monitor interval=10s
       order o Optional: web t`,
    ],
    ["capacity", `${sized}\nproperty placement-strategy=utilization`],
    ["an attribute that anything may set", `${BOTH}\n${reads("web", "link")}`],
    ["an attribute that it sets", `${web()}\n${slow("params name=up")}\n${reads("web", "up")}`],
    ["an attribute that it reads", `${web("params name=up")}\n${slow()}\n${reads("slow", "up")}`],
  ])("it waits if they are related by %s, and the status says so", (_, configuration) => {
    const stage = busy(`${NO_FENCING}\n${configuration}`);
    stage.event(() => stage.world.agents.die(stage.world.now, idOf(stage, "web"), "web"));
    stage.pass(20);
    expect(stage.count("Initiating")).toBe(0);
    const { explain, monitor } = shown(stage, "server7", "web");
    const waits = `must wait for operations in progress on ${stage.hostsOf("slow")}; the wait ends`;
    expect(explain).toContain(`web ${waits}`);
    expect(monitor).toContain(waits);
    expect(stage.until("web is back", () => stage.hostsOf("web") !== "")).toBeLessThan(SLOW_S);
    untilIdle(stage);
    stage.pass(1);
    expect(shown(stage, "server7", "web").monitor).not.toContain("Held Back");
  });

  test.each([
    ["the same node", `${web()}\n${slow()}\nlocation l { web slow } 100: server7`],
    ["a tag that no constraint uses", `${BOTH}\ntag t web slow`],
    ["utilization that is not used", sized],
    ["a rule on the name of the node", `${BOTH}\n${reads("web", "#uname")}`],
    [
      "a ping that both read",
      `${BOTH}\n${ping}\n${reads("web", "pingd")}\n${reads("slow", "pingd")}`,
    ],
    [
      "a permanent attribute",
      `${BOTH}\nnode 7: server7 attributes rack=4\n${reads("web", "rack")}`,
    ],
  ])("it does not wait because of %s", (_, configuration) => {
    expect(outage(busy(`${NO_FENCING}\n${configuration}`))).toBeLessThan(1.5);
  });

  test("on a remote node, it waits for what else runs there, but not for the members", () => {
    const far = `${NO_FENCING}\n${web()}\n${slow()}\nprimitive far ocf:pacemaker:remote
      location web-home web 100: far\nlocation slow-home slow 100:`;
    const options = { remoteHosts: ["far"] };
    expect(outage(busy(`${far} far`, options))).toBeGreaterThan(SLOW_S - 3);
    expect(outage(busy(`${far} server8`, options))).toBeLessThan(1.5);
  });

  test("it waits if both depend on the same ticket", () => {
    const stage = Stage.open(`${NO_FENCING}\n${BOTH}`);
    const granted = '<status><tickets><ticket_state id="site" granted="true"/></tickets></status>';
    stage.workload.request(stage.node("server6"), "cib_modify", "status", parseXml(granted), "");
    stage.pass(1);
    stage.configure("rsc_ticket one site: web\nrsc_ticket two site: slow");
    stage.pass(1);
    beginSlowStart(stage);
    expect(outage(stage)).toBeGreaterThan(SLOW_S - 3);
  });

  test("it does not wait for the machine of a guest node that is being recovered", () => {
    const stage = Stage.open(DEVICE, { remoteHosts: ["guest"] });
    const hosts = new Hosts(stage.world, [{ name: "guest", launcher: "slow" }]);
    const { watch } = stage.world.agents;
    watch.stopped = (id, resource) => hosts.stopped(id, resource);
    watch.acted = (id, resource, action, isDone) => hosts.acted(id, resource, action, isDone);
    stage.configure(`${web()}\n${slow("meta remote-node=guest")}\nprimitive inside ${DUMMY}
      location in inside inf: guest\nlocation out web resource-discovery=never -inf: guest`);
    stage.pass(10);
    const home = stage.hostsOf("inside");
    beginSlowStart(stage);
    expect(outage(stage)).toBeLessThan(1.5);
    expect(stage.untilRuns("inside", home)).toBeGreaterThan(SLOW_S - 3);
    expect(stage.count("Initiating stop operation slow")).toBe(0);
  });

  test.each(["batch-limit=1", "node-action-limit=1"])("%s counts both", (limit) => {
    const together = `${web()}\n${slow()}\nlocation l { web slow } inf: server7`;
    const stage = busy(`${NO_FENCING} ${limit}\n${together}`);
    stage.event(() => stage.world.agents.die(stage.world.now, 7, "web"));
    stage.pass(20);
    expect(shown(stage, "server8", "web").monitor).toContain("web must wait for operations");
    expect(stage.untilRuns("web", "server7")).toBeGreaterThan(SLOW_S - 3);
    expect(stage.count("Terminated")).toBe(0);
  });

  test("high load on their node does not make it wait", () => {
    const stage = busy(`${NO_FENCING}\n${web()}\n${slow()}\nlocation l { web slow } inf: server7`);
    stage.view("server6").controller.throttle.loads.set(7, { load: 3, cores: 2 });
    expect(outage(stage)).toBeLessThan(1.5);
  });

  test("a new controller keeps clear of the start, too", () => {
    const stage = busy(`${NO_FENCING}\n${BOTH}`);
    stage.event(() => stage.world.killManager(stage.node("server6")));
    stage.pass(8);
    expect(outage(stage)).toBeLessThan(1.5);
    untilIdle(stage, "server7");
    expect([stage.count("slow_start_0 on"), stage.count("slow_monitor_10000 on")]).toEqual([0, 1]);
  });

  test("the slow start still counts if it fails", () => {
    const stage = Stage.open(`${NO_FENCING}\n${BOTH}`);
    stage.world.agents.broken.add("8 slow start");
    stage.world.agents.failedStartsRun = true;
    beginSlowStart(stage);
    expect(outage(stage)).toBeLessThan(1.5);
    stage.untilRuns("slow", "server6");
    expect(stage.query("server6", "fail-count-slow#start_0")).toContain("server8=INFINITY");
  });

  test("the history has each plan with its own steps, cause and end", () => {
    const stage = Stage.open(`${NO_FENCING}\n${BOTH}`);
    const entries = [];
    stage.world.watch.recorded = ({ name }, entry) => name === "server7" && entries.push(entry);
    beginSlowStart(stage);
    outage(stage);
    untilIdle(stage);
    stage.pass(1);
    const [first, second, ...others] = plansIn(entries);
    expect([second.cause, second.steps.map((step) => step.split(/ +/)[1]), others]).toEqual([
      "monitor of web on server7",
      ["web"],
      [],
    ]);
    expect(eventsOf(second, entries).at(-1)).toMatchObject({ isComplete: true });
    expect(eventsOf(first, entries).slice(-2)).toMatchObject([
      { resource: "slow", operation: "start" },
      { kind: "plan-end", number: first.number },
    ]);
  });
});

describe("the configuration changes during a start", () => {
  test("an order that was deleted still counts", () => {
    const stage = busy(`${NO_FENCING}\n${BOTH}\norder o Optional: web slow`);
    stage.replace(`${NO_FENCING}\n${BOTH}`);
    stage.pass(1);
    expect(outage(stage)).toBeGreaterThan(SLOW_S - 5);
  });

  test("under a new name, the resource does not start beside itself; others go on", () => {
    const stage = busy(`${NO_FENCING}\n${BOTH}`);
    stage.replace(`${NO_FENCING}\n${BOTH.replaceAll("slow", "renamed")}`);
    stage.pass(1);
    expect(outage(stage)).toBeLessThan(1.5);
    expect(untilStarted(stage, "renamed")).toBeGreaterThan(SLOW_S - 5);
  });

  test("a new resource is probed and started", () => {
    const stage = busy(`${NO_FENCING}\n${BOTH}`);
    stage.event(() => stage.configure(`primitive new ${DUMMY}`));
    expect(untilStarted(stage, "new")).toBeLessThan(1);
  });
});

test("the rest of a group goes on when its start ends, while another one still runs", () => {
  const stage = busy(`${NO_FENCING}\n${BOTH}\nprimitive after ${DUMMY}\ngroup g slow after`);
  takes(stage, { "web start": 100_000 });
  outage(stage);
  expect(untilStarted(stage, "after")).toBeLessThan(SLOW_S);
});

test("migration-limit counts the migrations of all plans", () => {
  const live = "meta allow-migrate=true";
  const stage = Stage.open(
    `${NO_FENCING} migration-limit=1\n${web(live)}\n${slow(live)}\n${HOMES}`,
  );
  takes(stage, { "slow migrate_to": SLOW_S * 1000 });
  stage.configure("location slow-away slow inf: server6");
  stage.pass(2);
  stage.event(() => stage.configure("location web-away web inf: server6"));
  expect(stage.untilLogged("Initiating migrate_to operation web")).toBeGreaterThan(SLOW_S - 3);
  untilIdle(stage);
  expect([stage.hostsOf("web"), stage.hostsOf("slow")]).toEqual(["server6", "server6"]);
});

test("after a clean-up during a start, the status still shows the start", () => {
  const stage = busy(`${NO_FENCING}\n${BOTH}`);
  stage.workload.cleanUp(stage.node("server6"), stage.node("server8"), "slow");
  stage.pass(2);
  expect(stage.status("server6")).toMatch(/slow.*Starting server8/);
});

test("a slow probe holds up its own resource and moves, but no recovery", () => {
  const stage = Stage.open(`${NO_FENCING}\n${web()}\nprimitive mover ${DUMMY}`);
  takes(stage, { "slow monitor": 15_000 });
  stage.configure(slow());
  stage.pass(1);
  stage.configure(`location away mover -inf: ${stage.hostsOf("mover")}`);
  expect(outage(stage)).toBeLessThan(1.5);
  expect(stage.untilLogged("Initiating stop operation mover")).toBeGreaterThan(13);
  expect(untilStarted(stage, "slow")).toBeGreaterThan(13);
});

test.each([
  ["server7", "at once", 0, 2],
  ["server8", "after its own operation", SLOW_S - 3, 2 * SLOW_S],
  ["server6", "last, as the controller", SLOW_S - 3, 2 * SLOW_S],
])("%s shuts down %s", (host, _, least, most) => {
  const stage = busy(`${NO_FENCING}\n${BOTH}`);
  takes(stage, {});
  stage.event(() => stage.world.terminate(stage.node(host)));
  const left = stage.until("it has left", () => !stage.world.view(stage.node(host)));
  expect([left > least, left < most]).toEqual([true, true]);
});

test("a stream of new operations does not starve an action that waits for all of them", () => {
  const other = `${slow().replace("slow", "other")}\nlocation reads web rule -inf: link eq bad`;
  const stage = busy(`${NO_FENCING}\n${BOTH}\n${other}`);
  takes(stage, { "slow start": SLOW_S * 1000, "other start": SLOW_S * 1000 });
  stage.world.agents.die(stage.world.now, 7, "web");
  for (const resource of ["other", "slow", "other"]) {
    stage.pass(15);
    stage.world.agents.die(stage.world.now, idOf(stage, resource), resource);
    stage.pass(5);
  }
  expect(stage.count("web_start_0 on")).toBe(1);
});

describe("fencing", () => {
  const FENCED = `${DEVICE}\nlocation switch F 100: server6\n${BOTH}`;

  test.each(["", "property batch-limit=1"])("waits for no start on another node %s", (limit) => {
    const stage = busy(`${FENCED}\n${limit}`);
    stage.event(() => stage.world.crash(stage.node("server7")));
    expect(stage.untilLogged("Peer server7 was terminated")).toBeLessThan(10);
    expect(stage.untilRuns("web", "server8") < 10).toBe(limit === "");
    expect(stage.count("Requesting fencing")).toBe(1);
  });

  test("waits for no related start, but the recovery does", () => {
    const stage = busy(`${FENCED}\norder o Optional: web slow`);
    stage.event(() => stage.attribute("server6", "server7", "terminate", "true"));
    expect(stage.untilLogged("Peer server7 was terminated")).toBeLessThan(5);
    expect(stage.untilRuns("web", "server8")).toBeGreaterThan(SLOW_S - 3);
  });

  test("holds up everything else, and is requested once", () => {
    const stage = Stage.open(FENCED);
    stage.world.power.mode = "hangs";
    stage.event(() => stage.world.crash(stage.node("server8")));
    stage.untilLogged("Requesting fencing");
    stage.world.agents.die(stage.world.now, 7, "web");
    stage.pass(20);
    expect([stage.count("Initiating"), stage.count("Requesting fencing")]).toEqual([0, 1]);
  });

  test("is announced to a clone that has to wait", () => {
    const stage = Stage.open(
      `${DEVICE}\n${slow().replace("slow", "c1")}\nclone all c1 meta notify=true`,
    );
    beginSlowStart(stage, "c1");
    const heard = [];
    stage.world.agents.durationOf = ({ action, environment }) => {
      if (action === "notify") heard.push(environment.OCF_RESKEY_CRM_meta_notify_stop_uname);
    };
    stage.event(() => stage.world.crash(stage.node("server7")));
    stage.untilLogged("Peer server7 was terminated", 10);
    stage.pass(2);
    expect([stage.count("c1_post_notify_stop_0 on server8"), heard]).toEqual([1, ["server7"]]);
  });

  test("of a former target of a migration: a service stays up if its software is gone there", () => {
    const stage = Stage.open(
      `${DEVICE}\n${web("meta allow-migrate=true")}\nlocation home web 100: server7`,
    );
    stage.configure("location home web 100: server8");
    stage.untilRuns("web", "server8");
    stage.pass(2);
    stage.world.crash(stage.node("server8"));
    stage.configure("location home web 100: server7");
    stage.untilRuns("web", "server7");
    stage.pass(2);
    stage.world.agents.exitOf = ({ resource }, usual) =>
      resource === "web" && usual === 7 ? 5 : usual;
    stage.event(() => stage.start("server8"));
    stage.pass(10);
    const counts = ["web_monitor_0 on server8", "web_stop_0"].map((text) => stage.count(text));
    expect(counts).toEqual([1, 0]);
  });

  test("devices that hang take no service's place under a node's limit of jobs", () => {
    const stage = Stage.open(FENCED);
    stage.world.power.relay = (call, _, pass) => {
      if (!call.resource.startsWith("hangs") || call.action !== "monitor") pass(call);
    };
    stage.configure("property node-action-limit=1");
    const device = (id) =>
      `primitive ${id} stonith:fence_sim params pcmk_host_list=none op start interval=0 timeout=120s`;
    stage.configure(`${device("hangs1")}\n${device("hangs2")}\nprimitive late ${DUMMY}
      location together { hangs1 hangs2 late } inf: server7`);
    expect(stage.untilRuns("late", "server7")).toBeLessThan(5);
    expect(stage.status("server6")).toMatch(/hangs1.*Starting/);
  });

  test("a device that hangs at its start holds up nothing else", () => {
    const stage = Stage.open(`${FENCED}\nlocation reads web rule -inf: link eq bad`);
    stage.world.power.relay = (call, _, pass) => {
      if (call.resource !== "hangs" || call.action !== "monitor") pass(call);
    };
    stage.configure(
      "primitive hangs stonith:fence_sim params pcmk_host_list=none op start interval=0 timeout=120s",
    );
    untilStarted(stage, "hangs");
    stage.pass(1);
    expect(outage(stage)).toBeLessThan(1.5);
    stage.event(() => stage.world.crash(stage.node("server8")));
    expect(untilStarted(stage, "slow")).toBeLessThan(15);
    expect(stage.status("server6")).toMatch(/hangs.*Starting/);
  });
});
