/** The stop of a surplus copy waits for nothing but what uses that very copy. */
import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { serviceStatements } from "../../../lib/features/service/resources.ts";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { NO_FENCING } from "./holding.ts";
import { Migrating } from "./migrating.ts";
import { DEVICE, Stage } from "./stage.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const SLOW_MS = 18_000;
const SOON_S = 3;
const dummy = (id: string, more = "") => `primitive ${id} ocf:pacemaker:Dummy ${more}`;
const service = (more = {}) =>
  serviceStatements({
    name: "www",
    addresses: [{ ip: "192.0.2.10" }],
    units: ["nginx"],
    checks: [],
    isStateless: true,
    ...more,
  })
    .map(({ text }) => text)
    .join("\n");
const group = (reaction: string) => `${NO_FENCING}\n${dummy("www-address")}\n${dummy("www-service")}
  group www www-address www-service meta multiple-active=${reaction} resource-stickiness=100`;
const HOME = "location home www 50: server7\nlocation next www 20: server8";

function open(configuration: string, options = {}): Stage {
  const stage = Stage.open(`${configuration}\n${HOME}`, options);
  // Nothing makes a paused host give a service up.
  stage.world.agents.watch.started = () => {};
  return stage;
}

/** @param runs as "HOST RESOURCE ACTION" */
function slow({ world: { agents } }: Stage, ...runs: readonly string[]): void {
  const run = agents.run.bind(agents);
  agents.run = (nodeId, life, effect) => {
    const isSlow = runs.includes(`server${nodeId} ${effect.resource} ${effect.action}`);
    agents.durationOf = () => (isSlow ? SLOW_MS : undefined);
    return run(nodeId, life, effect);
  };
}

/** Returns when server7, which has the service, runs again. */
function pause(stage: Stage, meanwhile = () => {}): void {
  stage.world.freezeCorosync(stage.node("server7"), 8000);
  stage.world.stall(stage.node("server7"), 8000);
  stage.pass(7);
  expect(stage.hostsOf("www-address")).toBe("server7 server8");
  meanwhile();
  stage.pass(1);
  stage.event(() => {});
}

const untilSingle = (stage: Stage, id = "www-address") =>
  stage.until(`one copy of ${id}`, () => !stage.hostsOf(id).includes(" "));

function expectRecovery(stage: Stage): void {
  stage.pass(60);
  expect(stage.hostsOf("www-address")).toMatch(/^server\d$/);
  expect(stage.hostsOf("www-service")).toBe(stage.hostsOf("www-address"));
  expect(stage.status("server6")).not.toMatch(/Failed Resource|Held Back/);
}

describe.each([
  ["a stateless service", service()],
  ["a group without fencing", group("stop_start")],
  ["a group that keeps one copy", group("stop_unexpected")],
])("%s, after a pause of its host", (_, configuration) => {
  test("the new copy is still starting", () => {
    const stage = open(configuration);
    slow(stage, "server8 www-service start");
    pause(stage);
    expect(untilSingle(stage)).toBeLessThan(SOON_S);
    expect(untilSingle(stage, "www-service")).toBeLessThan(SOON_S);
    expectRecovery(stage);
  });

  test.each([
    ["transition-delay=20s", ""],
    ["concurrent-transitions=false", dummy("other", "meta stateless=true")],
    ["batch-limit=1", dummy("other", "meta stateless=true")],
  ])("plans wait with %s", (option, more) => {
    const stage = open(configuration);
    slow(stage, ...[6, 7, 8].map((id) => `server${id} other monitor`));
    pause(stage, () => stage.configure(`property ${option}\n${more}`));
    expect(untilSingle(stage)).toBeLessThan(SOON_S);
    stage.configure("property transition-delay=0");
    expectRecovery(stage);
  });

  test("another resource is being probed", () => {
    const stage = open(configuration);
    slow(stage, "server7 other monitor");
    pause(stage, () =>
      stage.configure(`${dummy("other", "meta stateless=true")}\ncolocation with 5: other www`),
    );
    expect(untilSingle(stage)).toBeLessThan(SOON_S);
    expectRecovery(stage);
  });

  test("its manager has died meanwhile, and the new one probes slowly", () => {
    const stage = open(configuration);
    pause(stage);
    slow(stage, "server7 www-service monitor");
    stage.world.killManager(stage.node("server7"));
    const found = stage.untilLogged("Probe found www-address active on server7");
    expect(untilSingle(stage) - found).toBeLessThan(1);
    expectRecovery(stage);
  });
});

test.each(["server7", "server8"])("a slow stop on %s holds up only the copy there", (host) => {
  const stage = open(group("stop_start"));
  slow(stage, `${host} www-service stop`);
  pause(stage);
  expect(untilSingle(stage)).toBeLessThan(SOON_S);
  expect(stage.hostsOf("www-address")).toBe(host);
  // It is restarted all the same, and so announced again.
  stage.untilLogged(`stop operation www-address_stop_0 on ${host}`);
  expect(stage.hostsOf("www-service")).toBe("");
  expectRecovery(stage);
});

test("the address does not wait for its unit, and the copy that clients use goes on", () => {
  const stage = open(service());
  slow(stage, "server8 www-service start", "server7 www-service stop");
  pause(stage);
  expect(stage.untilRuns("www-address", "server8")).toBeLessThan(SOON_S);
  expectRecovery(stage);
  expect(stage.log).not.toMatch(/stop operation www-address.* on server8/);
});

test("the scheduler chooses the copy that stays, and a start of the other one is cancelled", () => {
  const stage = open(`${service()}\nlocation best www 500: server7`);
  slow(stage, "server8 www-service start");
  pause(stage);
  expect(stage.untilRuns("www-address", "server7")).toBeLessThan(SOON_S);
  expect(stage.untilRuns("www-service", "server7")).toBeLessThan(SOON_S);
  expectRecovery(stage);
  expect(stage.log).not.toMatch(/stop operation www-address.* on server7/);
});

test("what uses the service from a third node stops before the last copy", () => {
  const stage = open(`${group("stop_start")}\n${dummy("app")}
    order first Mandatory: www app\nlocation third app inf: server6`);
  pause(stage, () => slow(stage, "server6 app stop"));
  expect(untilSingle(stage)).toBeLessThan(SOON_S);
  stage.pass(5);
  expect(stage.hostsOf("www-address")).toBe("server8");
  stage.untilLogged("stop operation www-address_stop_0 on server8");
  expect(stage.hostsOf("app")).toBe("");
  expectRecovery(stage);
});

test.each(["stop", "monitor"])(
  "a third node is busy with a %s of what uses the service",
  (action) => {
    const stage = open(`${group("stop_start")}\n${dummy("app")}
    order first Mandatory: www app\nlocation third app inf: server6`);
    pause(stage, () => {
      slow(stage, `server6 app ${action}`);
      if (action === "stop") stage.configure(dummy("app", "meta target-role=Stopped"));
      else stage.workload.cleanUp(stage.node("server6"), { name: "server6" }, "app");
    });
    expect(stage.untilRuns("www-address", "server8")).toBeLessThan(SOON_S);
  },
);

test("attributes change faster than plans are made", () => {
  const stage = open(group("stop_start"));
  pause(stage, () => {
    stage.node("server6").planMs = 400;
    stage.configure("property transition-delay=20s");
  });
  for (let count = 0; count < 10; count++) {
    stage.attribute("server8", "server8", "load", String(count));
    stage.pass(0.3);
  }
  expect(stage.hostsOf("www-address")).toBe("");
});

test("a stop that fails holds up only what needs it on its own host", () => {
  const stage = open(group("stop_start"));
  pause(stage, () => stage.world.agents.broken.add("7 www-service stop"));
  stage.pass(10);
  expect([stage.hostsOf("www-address"), stage.hostsOf("www-service")]).toEqual([
    "server7",
    "server7",
  ]);
});

test("a membership ends before the stops are delivered", () => {
  const stage = open(group("stop_start"), { nodes: 4, failoverMs: 3000 });
  pause(stage, () => stage.configure("property transition-delay=20s"));
  const { computation } = stage.view("server6").controller;
  const { finished } = computation;
  computation.finished = (...words) => {
    computation.finished = finished;
    stage.world.killManager(stage.node("server9"));
    computation.finished(...words);
  };
  expect(untilSingle(stage)).toBeLessThan(SOON_S);
  expect(computation.finished).toBe(finished);
});

test("an instance of a globally unique clone is on two hosts", () => {
  const stage = open(`${NO_FENCING}\n${dummy("u")}
    clone www u meta globally-unique=true clone-max=1`);
  stage.world.freezeCorosync(stage.node("server7"), 8000);
  stage.world.stall(stage.node("server7"), 8000);
  stage.pass(7);
  expect(stage.hostsOf("u:0")).toBe("server7 server8");
  stage.event(() => stage.configure("property transition-delay=20s"));
  expect(untilSingle(stage, "u:0")).toBeLessThan(SOON_S);
});

test.each([
  ["multiple-active=block", group("block"), ""],
  ["an unmanaged dependent", group("stop_start"), dummy("www-service", "meta is-managed=false")],
  ["maintenance", service(), "property maintenance-mode=true"],
])("both copies stay with %s", (_, configuration, change) => {
  const stage = open(configuration);
  pause(stage, () => stage.configure(change));
  stage.pass(10);
  expect(stage.hostsOf("www-address")).toBe("server7 server8");
});

test.each(["hangs", "fails"])("the fencing of the paused host %s", (mode) => {
  const stage = open(`${service()}\n${dummy("db")}\nlocation data db 100: server7
    colocation near 5: db www\n${DEVICE} params mode=${mode}\nlocation f F 100: server6`);
  slow(stage, "server8 www-service start");
  pause(stage);
  expect(stage.untilRuns("www-address", "server8")).toBeLessThan(SOON_S);
});

test("systemd is still starting the new unit, and takes long to stop the old one", () => {
  const stage = open(service(), { hasSystemd: true });
  stage.node("server8").systemd.startMs.set("nginx.service", SLOW_MS);
  stage.node("server7").systemd.stopMs.set("nginx.service", 5000);
  pause(stage);
  expect(stage.untilRuns("www-address", "server8")).toBeLessThan(SOON_S);
  expect(stage.untilRuns("www-service", "server8")).toBeLessThan(SOON_S + 5);
  expectRecovery(stage);
});

test("after a split of a pair, one address stops while a unit is still starting", () => {
  const pair = { nodes: 2, isTwoNode: true };
  const stage = open(service({ acceptsSplit: true, needsNoQuorum: true }), pair);
  slow(stage, "server6 www-service start");
  stage.world.network.partition(new Set([6]), new Set([7]));
  stage.untilRuns("www-service", "server6 server7");
  stage.event(() => stage.world.network.heal());
  expect(untilSingle(stage)).toBeLessThan(SOON_S);
  expectRecovery(stage);
});

describe("a promotable clone, after a pause of its primary", () => {
  function paused(more: string, ...slowly: readonly string[]): Stage {
    const stage = Stage.open(`${NO_FENCING}\n${dummy("p1")}
      clone copies p1 meta promotable=true notify=true
      location all copies rule role=Promoted 10: defined #uname
      location first copies role=Promoted 500: server7
      location second copies role=Promoted 100: server8\n${more}`);
    stage.world.agents.watch.started = () => {};
    slow(stage, ...slowly);
    stage.world.freezeCorosync(stage.node("server7"), 8000);
    stage.world.stall(stage.node("server7"), 8000);
    stage.pass(7.9);
    expect(stage.world.agents.promotedOn("p1")).toEqual([7, 8]);
    stage.event(() => {});
    return stage;
  }

  const untilOnePrimary = (stage: Stage) =>
    stage.until("one primary", () => stage.world.agents.promotedOn("p1").length === 1);

  test("one primary is demoted while a related resource starts, and all instances hear of it", () => {
    const stage = paused(
      `${dummy("app")}\nlocation apart app inf: server6\norder after Mandatory: copies:promote app:start
      ${dummy("ip")}\ncolocation with inf: ip copies:Promoted
      order up Mandatory: copies:promote ip:start symmetrical=false
      order down Mandatory: copies:demote ip:stop symmetrical=false`,
      "server6 app start",
    );
    expect(untilOnePrimary(stage)).toBeLessThan(SOON_S);
    expect(untilSingle(stage, "ip")).toBeLessThan(SOON_S);
    stage.pass(60);
    expect([stage.count("p1_stop_0"), stage.count("demote operation p1_demote_0 on")]).toEqual([
      0, 1,
    ]);
    for (const type of ["pre", "post"])
      expect(stage.count(`notify operation p1_${type}_notify_demote_0`)).toBe(3);
    expect(stage.hostsOf("ip")).toBe("server7");
  });

  test("a replica on a third node is stopping", () => {
    const stage = paused("", "server6 p1 stop");
    stage.configure("location off copies -inf: server6");
    expect(untilOnePrimary(stage)).toBeLessThan(SOON_S);
  });

  test("what uses the primary that stays is slow to stop", () => {
    const stage = paused(
      `${dummy("fs")}\ncolocation with inf: fs copies:Promoted\norder o Mandatory: copies:promote fs:start`,
    );
    slow(stage, "server7 fs stop");
    expect(untilOnePrimary(stage)).toBeLessThan(SOON_S);
  });

  test("a promotion that goes on is cancelled", () => {
    const stage = paused("", "server8 p1 promote");
    expect(untilOnePrimary(stage)).toBeLessThan(SOON_S);
    expect(stage.count("p1_stop_0 on server7")).toBe(0);
  });

  test("a slow notification is awaited, and so the later ones are sent", () => {
    const stage = paused("");
    slow(stage, "server6 p1 notify");
    stage.untilLogged("p1_post_notify_demote_0 on server7");
    expect(stage.count("was lost")).toBe(0);
  });
});

test("an instance above clone-max stops while a related resource starts", () => {
  const stage = open(`${NO_FENCING}\n${dummy("c1")}\nclone www c1 meta clone-max=1
    ${dummy("app")}\ncolocation near 5: app www`);
  slow(stage, "server8 app start", "server6 app start");
  stage.world.freezeCorosync(stage.node("server7"), 8000);
  stage.world.stall(stage.node("server7"), 8000);
  stage.pass(7.9);
  expect(stage.hostsOf("c1")).toBe("server7 server8");
  stage.event(() => {});
  expect(untilSingle(stage, "c1")).toBeLessThan(SOON_S);
});

test("a clone-max that is lowered waits for related operations, like any change", () => {
  const stage = open(`${NO_FENCING}\n${dummy("c1")}\nclone www c1`);
  slow(stage, "server7 app start");
  stage.configure(`${dummy("app")}\ncolocation near 5: app www\nlocation a app 500: server7`);
  stage.untilLogged("start operation app_start_0");
  stage.configure("clone www c1 meta clone-max=2");
  stage.pass(5);
  expect(stage.hostsOf("c1")).toBe("server6 server7 server8");
  stage.untilRuns("c1", "server7 server8");
});

test.each([
  ["an order of stops", "order o Mandatory: db:stop www:stop symmetrical=false"],
  ["a set", `${dummy("b")}\norder o Optional: [ www b ] db`],
])("what the scheduler leaves running is not stopped: %s", (_, order) => {
  const stage = open(
    `${group("stop_start")}\n${dummy("db")}\nlocation d db inf: server6\n${order}`,
  );
  pause(stage, () => stage.configure("property transition-delay=5s"));
  expect(untilSingle(stage)).toBeLessThan(SOON_S);
  stage.pass(30);
  expect(stage.count("db_stop_0")).toBe(0);
});

test("a known copy does not stop for one that is only claimed", () => {
  const stage = open(`${service()}\nlocation best www 500: server7`);
  pause(stage, () => {
    stage.world.agents.die(stage.world.now, 7, "www-address");
    slow(stage, "server7 www-address monitor");
    stage.world.killManager(stage.node("server7"));
  });
  stage.untilLogged("monitor operation www-address_monitor_0 on server7");
  stage.pass(5);
  expect(stage.hostsOf("www-address")).toBe("server8");
  expect(stage.count("www-address_stop_0 on server8")).toBe(0);
});

test("nor if the probe answers while the plan is being made", () => {
  const stage = open(group("stop_start"));
  pause(stage, () => {
    for (const id of ["www-address", "www-service"]) stage.world.agents.die(stage.world.now, 7, id);
    stage.world.agents.durationOf = (_, nodeId) => (nodeId === 7 ? 700 : undefined);
    stage.node("server6").planMs = 600;
    stage.world.killManager(stage.node("server7"));
  });
  expectRecovery(stage);
  expect(stage.count("_stop_0 on server8")).toBe(0);
});

test("the plan that ends a copy is logged, with its cause", () => {
  const stage = open(group("stop_start"));
  pause(stage);
  untilSingle(stage);
  stage.expectLog(`server6 error: Resource www-address is active on 2 nodes (attempting recovery): server7 server8
    server6: Transition {number} is caused by a new membership`);
});

describe("what only looks like a second copy is not stopped", () => {
  const refresh = (stage: Stage, name: string, resource: string) =>
    stage.workload.cleanUp(stage.node("server6"), { name }, resource);

  function migrating(step, more = ""): Stage {
    const ends = { source: "server7", target: "server8", victim: "server8" };
    const scene = new Migrating({ ...ends, fault: "is left alone", isFencing: false, step, more });
    scene.interrupt();
    return scene.stage;
  }

  function expectOnly(stage: Stage, resource: string): void {
    stage.pass(70);
    expect(stage.hostsOf(resource)).toBe("server8");
    expect(stage.count(`stop operation ${resource}_stop_0 on server8`)).toBe(0);
  }

  test("the source of a migration returns from a pause, and the machine has arrived", () => {
    const stage = migrating("early in migrate_to");
    stage.pass(19);
    stage.world.freezeCorosync(stage.node("server7"), 7000);
    stage.world.stall(stage.node("server7"), 7000);
    expectOnly(stage, "vm");
  });

  test("the target of a migration is refreshed before the stop on the source", () => {
    const stage = migrating("in migrate_from", `${dummy("other")}\nlocation o other 100: server6`);
    stage.configure("property transition-delay=5s");
    stage.pass(3.5);
    slow(stage, "server8 vm monitor");
    refresh(stage, "server8", "vm");
    refresh(stage, "server6", "other");
    expectOnly(stage, "vm");
  });

  test("the former host has booted, and is refreshed before its probe", () => {
    const stage = open(`${NO_FENCING}\n${dummy("www", "meta resource-stickiness=1000")}`);
    stage.world.crash(stage.node("server7"));
    stage.untilRuns("www", "server8");
    slow(stage, "server8 db start", "server7 www monitor");
    stage.configure(`${dummy("db")}\ncolocation near inf: db www`);
    stage.pass(1);
    stage.world.start(stage.node("server7"));
    stage.untilLogged("server7: Members: server6 server7 server8");
    stage.pass(1);
    refresh(stage, "server7", "www");
    refresh(stage, "server8", "www");
    expectOnly(stage, "www");
  });
});
