/** Nodes that must stop do so, in order and in time, even if the scheduler fails or never ends. */
import { describe, expect, test } from "bun:test";
import { serviceStatements } from "../../../lib/features/service/resources.ts";
import { NO_FENCING, takes } from "./holding.ts";
import { DEVICE, Stage } from "./stage.ts";

const dummy = (id: string, more = "") => `primitive ${id} ocf:pacemaker:Dummy ${more}`;
/** Declared against their order, and disk was reloaded last: neither may decide. */
const services = (
  fake = 1,
) => `${dummy("web")}\n${dummy("db")}\n${dummy("disk", `params fake=${fake}`)}
  ${dummy("own")}\n${dummy("free", "meta requires=nothing")}
  primitive p1 ocf:pacemaker:Stateful params fake=7 op demote timeout=77s interval=0
  clone copies p1 meta promotable=true notify=true
  group stack disk db
  order first Mandatory: copies:promote stack:start
  order second Mandatory: ( db ) ( web )
  location only free rule -inf: #uname ne server7
  location home { stack web own free } 100: server7`;

class Scene {
  readonly stage: Stage;
  /** "ACTION RESOURCE" of what begins on server7, and "down RESOURCE". */
  readonly steps: string[] = [];
  readonly twice: string[] = [];

  constructor(options = NO_FENCING, nodes = 3) {
    this.stage = Stage.open(options, { survivesBugs: true, nodes });
    const { stage } = this;
    stage.attribute("server7", "server7", "master-p1", "100");
    stage.attribute("server8", "server8", "master-p1", "10");
    for (const text of [services(), services(2), dummy("own", "meta is-managed=false")]) {
      stage.configure(text);
      stage.pass(4);
    }
    const { agents } = stage.world;
    agents.watch.acting = (id, resource, action) => {
      if (id === 7 && /stop|demote/.test(action)) this.steps.push(`${action} ${resource}`);
      const others = action === "promote" ? agents.promotedOn(resource) : agents.nodesOf(resource);
      const isSingle = action === "promote" || (action === "start" && !/p1|free/.test(resource));
      if (isSingle && others.length > 0) this.twice.push(resource);
    };
    agents.watch.stopped = (id, resource) => id === 7 && this.steps.push(`down ${resource}`);
    takes(stage, { "web stop": 100, "db stop": 100 });
    stage.event(() => {});
  }

  get left(): string {
    const all = [...this.stage.world.agents.running.keys()].sort();
    return all.filter((id) => this.stage.world.agents.isRunning(7, id)).join(" ");
  }

  expectOrder(): void {
    const stops = ["web", "db", "disk"].flatMap((id) => [`stop ${id}`, `down ${id}`]);
    const steps = new Set(
      this.steps.filter((step) => !/free|p1/.test(step) || /demote/.test(step)),
    );
    expect([...steps]).toEqual([...stops, "demote p1"]);
    expect(this.twice).toEqual([]);
  }
}

function breakScheduler(stage: Stage, host: string, how: string): void {
  const { context } = stage.view(host);
  const effect = context.effect.bind(context);
  context.effect = (one) => {
    if (one.kind !== "compute") effect(one);
    else if (how === "throws") effect({ ...one, cib: {} });
    else if (how === "gets no input") throw new TypeError("a bug");
  };
}

const cutOff = ({ world }: Stage) => world.network.partition(new Set([7]), new Set([6, 8]));
const hasLeft = (stage: Stage) => stage.world.view(stage.node("server7")) === undefined;

describe.each(["throws", "never ends", "gets no input"])("the scheduler %s", (how) => {
  test("a node without quorum has stopped before the others take over", () => {
    const scene = new Scene();
    breakScheduler(scene.stage, "server7", how);
    cutOff(scene.stage);
    scene.stage.pass(20);
    scene.expectOrder();
    expect(scene.left).toBe("free own");
    expect(scene.stage.hostsOf("web")).toMatch(/^server[68]$/);
    expect(scene.stage.count("without the scheduler")).toBe(1);
    expect(scene.stage.status("server7")).toContain("the scheduler on server7");
  });

  test("so has a member of a minority whose controller is another node", () => {
    const scene = new Scene(NO_FENCING, 5);
    breakScheduler(scene.stage, "server6", how);
    scene.stage.world.network.partition(new Set([6, 7]), new Set([8, 9, 10]));
    scene.stage.pass(20);
    scene.expectOrder();
    expect(scene.left).toBe("free own");
  });

  test("a node whose corosync has died stops everything, and its manager ends", () => {
    const scene = new Scene();
    breakScheduler(scene.stage, "server7", how);
    scene.stage.world.killCorosync(scene.stage.node("server7"));
    scene.stage.until("it has ended", () => hasLeft(scene.stage), 4);
    scene.expectOrder();
    expect(scene.left).toBe("own");
  });

  test.each(["server7", "server6"])("a node shuts down cleanly, as does %s", (host) => {
    const scene = new Scene(DEVICE);
    const { stage } = scene;
    breakScheduler(stage, "server6", how);
    for (const name of new Set([host, "server7"])) stage.world.terminate(stage.node(name));
    stage.pass(25);
    expect(scene.steps).toEqual([]);
    stage.until("it has left", () => hasLeft(stage) && !stage.world.view(stage.node(host)), 10);
    stage.pass(5);
    scene.expectOrder();
    expect([scene.left, stage.world.power.cuts]).toEqual(["own", 0]);
  });
});

test("with no-quorum-policy=demote, the instance stays up; its agent gets what it is used to", () => {
  const scene = new Scene(`${NO_FENCING} no-quorum-policy=demote`);
  const { stage } = scene;
  let given = {};
  stage.world.agents.exitOf = ({ action, environment }, usual) => {
    if (action === "demote") given = environment;
    return usual;
  };
  breakScheduler(stage, "server7", "throws");
  cutOff(stage);
  stage.pass(20);
  scene.expectOrder();
  expect(scene.left).toBe("free own p1");
  expect(given).toMatchObject({
    OCF_RESKEY_fake: "7",
    OCF_RESKEY_CRM_meta_timeout: "77000",
    OCF_RESKEY_CRM_meta_promoted_max: "1",
  });
});

test("a stop that fails is killed, and the rest follows", () => {
  const scene = new Scene();
  scene.stage.world.agents.broken.add("7 db stop").add("7 p1 demote");
  breakScheduler(scene.stage, "server7", "throws");
  cutOff(scene.stage);
  scene.stage.pass(20);
  expect([scene.left, scene.twice]).toEqual(["free own", []]);
});

test("if the configuration cannot even be read, everything stops", () => {
  const scene = new Scene();
  breakScheduler(scene.stage, "server7", "throws");
  scene.stage.view("server7").context.settings.cachedResources.of = () => {
    throw new TypeError("a bug");
  };
  cutOff(scene.stage);
  scene.stage.pass(20);
  expect(scene.left).toBe("");
});

test("what is starting when corosync dies is not forgotten", () => {
  const scene = new Scene();
  const { stage } = scene;
  takes(stage, { "db start": 15_000 });
  stage.configure(dummy("db", "params state=new"));
  stage.untilLogged("Initiating start operation db_start_0");
  stage.pass(0.5);
  breakScheduler(stage, "server7", "throws");
  stage.world.killCorosync(stage.node("server7"));
  stage.until("it has ended", () => hasLeft(stage), 4);
  expect(scene.left).toBe("own");
});

test("a remote node's service stops before its connection and what it needs", () => {
  const stage = Stage.open(
    `${NO_FENCING}\nprimitive far ocf:pacemaker:remote\n${dummy("disk")}\n${dummy("db")}
    location near { far disk } 100: server7
    location local disk -inf: far
    location home db 100: far
    order first Mandatory: disk db`,
    { remoteHosts: ["far"], survivesBugs: true },
  );
  breakScheduler(stage, "server7", "never ends");
  cutOff(stage);
  stage.pass(20);
  for (const id of ["disk", "far"]) {
    stage.expectLog(`server7: Result of stop operation for db on far: ok | {any}
      server7: Initiating stop operation ${id}_stop_0 on server7 | {any}`);
  }
});

test.each(["throws", "never ends"])("the status names the change if the scheduler %s", (how) => {
  const { stage } = new Scene();
  breakScheduler(stage, "server6", how);
  stage.configure("colocation spread -100: web own free");
  stage.pass(15);
  const status = stage.status("server7").replace(/\s+/g, " ");
  expect(status).toContain("changed since the last plan: rsc_colocation spread (epoch ");
});

test("the status names the last change even if one plan has been made since", () => {
  const { stage } = new Scene();
  breakScheduler(stage, "server6", "never ends");
  stage.attribute("server7", "server7", "any", "1");
  stage.pass(15);
  const status = stage.status("server7").replace(/\s+/g, " ");
  expect(status).toMatch(/the last change of the configuration is epoch \d+/);
});

test("with quorum, nothing stops", () => {
  const scene = new Scene();
  breakScheduler(scene.stage, "server6", "throws");
  scene.stage.attribute("server7", "server7", "any", "1");
  scene.stage.pass(70);
  expect(scene.steps).toEqual([]);
});

describe("plans are late on a node without quorum", () => {
  const FREE = "meta stateless=true accept-split=true requires=nothing";
  const www = { name: "www", addresses: [{ ip: "192.0.2.10" }], units: ["nginx"], checks: [] };
  const service = (more) =>
    serviceStatements({ ...www, isStateless: true, ...more }).map(({ text }) => text);

  /** Returns the stage on which server7 has just been cut off. */
  function late(lines: readonly string[], names: string): Stage {
    const stage = Stage.open("");
    stage.world.agents.watch.started = () => {};
    stage.configure([...lines, `location home { ${names} } 50: server7`].join("\n"));
    stage.pass(10);
    stage.node("server7").planMs = 2000;
    stage.event(() => cutOff(stage));
    return stage;
  }

  test.each([false, true])("a service that needs none goes on; everywhere: %p", (isEverywhere) => {
    const stage = late(service({ acceptsSplit: true, needsNoQuorum: true, isEverywhere }), "www");
    stage.pass(20);
    expect(stage.hostsOf("www-service")).toContain("server7");
    expect(stage.count("server7: Initiating stop")).toBe(0);
  });

  test.each([
    ["Mandatory: base user", "base user"],
    ["Mandatory: user base", "base"],
    ["Optional: base user", "base"],
    ["0: base user", "base"],
    ["Serialize: base user", "base"],
    ["Mandatory: base user symmetrical=false", "base"],
    ["Mandatory: ( base ) ( user )", "base user"],
  ])("only base needs quorum; with the order %p, these stop: %s", (order, stopped) => {
    const lines = [dummy("base", "meta stateless=true"), dummy("user", FREE), `order o ${order}`];
    const stage = late(lines, "base user");
    // The scheduler has not answered yet.
    stage.untilLogged("without the scheduler");
    stage.pass(1);
    const down = ["base", "user"].filter((id) => !stage.world.agents.isRunning(7, id));
    expect(down.join(" ")).toBe(stopped);
  });

  test("a slow probe is no second copy of what needs none", () => {
    const stage = Stage.open(`${dummy("user", FREE)}\nlocation home user 50: server7`, {
      nodes: 5,
    });
    stage.world.agents.watch.started = () => {};
    stage.world.network.partition(new Set([6, 7]), new Set([8, 9, 10]));
    stage.pass(10);
    takes(stage, { "user monitor": 5000 });
    stage.event(() => stage.world.killManager(stage.node("server6")));
    stage.pass(20);
    expect(stage.count("stop operation user_stop_0 on server7")).toBe(0);
  });

  test("the address of a service does not wait for the stop of its unit", () => {
    const stage = late(service({ isOfEarlierRelease: true }), "www");
    takes(stage, { "www-service stop": 15_000 });
    stage.until("it has moved", () => /server[68]/.test(stage.hostsOf("www-address")));
    expect(stage.hostsOf("www-address")).not.toContain("server7");
  });
});
