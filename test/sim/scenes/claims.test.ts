/** No refresh, rename, deletion or restart makes the cluster forget what may be running (lib/pacemaker/manager/BEHAVIOUR.md "Claims"). */
import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { CIB_FOLDER } from "../../../lib/simulator/disk.ts";
import { dummy, SimulatedHost, UNFENCED } from "../../lib/support/simulated-host.ts";
import { isReleaseMissing } from "../../releases/build.ts";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { installBeside } from "../releases.ts";
import { NO_FENCING, shown, takes } from "./holding.ts";
import { FAULTS } from "./migrating.ts";
import { DEVICE, Stage } from "./stage.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const FILE = `${CIB_FOLDER}/quorate.claims`;
const OTHERS = ["server6", "server8"];
const on7 = (id, agent = "ocf:pacemaker:Dummy") =>
  `primitive ${id} ${agent}\nlocation home-${id} ${id} 100: server7`;
const on8 = (id, agent) => on7(id, agent).replace("server7", "server8");
const ip = (last) => `ocf:heartbeat:IPaddr2 params ip=192.0.2.${last}`;

function change(stage, text) {
  stage.configure(text);
  stage.pass(2);
}

const cutOff = (stage) => FAULTS["is cut off"](stage, "server7");
const refresh = (stage, id) =>
  stage.workload.cleanUp(stage.node("server6"), stage.node("server7"), id);

function restartManagers(stage) {
  for (const name of OTHERS) {
    stage.world.killManager(stage.node(name));
    stage.pass(30);
  }
}

function reboot(stage) {
  for (const name of OTHERS) stage.world.crash(stage.node(name));
  stage.start(...OTHERS);
  stage.pass(30);
}

/** Returns a list that collects the moments at which both resources run. */
function together(stage, ...ids) {
  const found = [];
  stage.world.agents.watch.started = () => {
    if (ids.every((id) => stage.hostsOf(id) !== "")) found.push(stage.world.now);
  };
  return found;
}

const LOSSES = {
  "is cut off": cutOff,
  "stops its cluster": (stage) => stage.world.terminate(stage.node("server7")),
  "is cut off during a refresh": (stage) => {
    refresh(stage, "db");
    stage.until("no history", () => !stage.status("server6").includes("db"));
    cutOff(stage);
  },
  "is cut off while the others are down": (stage) => {
    for (const name of OTHERS) stage.world.crash(stage.node(name));
    cutOff(stage);
    stage.start(...OTHERS);
  },
};
const AMNESIAS = { "their managers restart": restartManagers, "they reboot": reboot };

function lostInMaintenance(loss = cutOff, options = NO_FENCING) {
  const stage = Stage.open(`${options}\n${on7("db")}`);
  change(stage, "property maintenance-mode=true");
  loss(stage);
  stage.pass(30);
  change(stage, "property maintenance-mode=false");
  stage.pass(10);
  return stage;
}

function expectHeld(stage, id = "db") {
  expect(stage.hostsOf("db")).toBe("server7");
  expect(shown(stage, "server6", id).check).toContain(`${id} may be running on server7`);
}

function confirm(stage, id = "db") {
  stage.world.crash(stage.node("server7"));
  stage.event(() => stage.fence("server6", "confirm", "server7"));
  stage.until(`${id} runs`, () => stage.hostsOf(id) !== "", 10);
}

describe("an unmanaged resource starts nowhere else", () => {
  const cases = Object.keys(LOSSES).flatMap((a) => Object.keys(AMNESIAS).map((b) => [a, b]));
  test.each(cases)("if its node %s, and %s", (loss, amnesia) => {
    const stage = lostInMaintenance(LOSSES[loss]);
    AMNESIAS[amnesia](stage);
    expectHeld(stage);
    confirm(stage);
    reboot(stage);
    expect(stage.hostsOf("db")).toMatch(/^server[68]$/);
  });

  test("if only the corosync of its node returns", () => {
    const stage = lostInMaintenance();
    stage.node("server7").managerBlockedUntil = Number.POSITIVE_INFINITY;
    stage.world.killManager(stage.node("server7"));
    stage.world.network.heal();
    stage.pass(60);
    expectHeld(stage);
  });

  test("if nobody fences its node at the start", () => {
    const options = `${DEVICE}\nproperty startup-fencing=false`;
    const stage = Stage.open(`${options}\n${on7("db")}`);
    change(stage, "property maintenance-mode=true");
    LOSSES["stops its cluster"](stage);
    stage.pass(5);
    reboot(stage);
    change(stage, "property maintenance-mode=false");
    stage.pass(10);
    expectHeld(stage);
  });

  test.each(["", "stop-orphan-resources=false"])("under a new name %s", (option) => {
    const stage = lostInMaintenance(cutOff, `${NO_FENCING} ${option}`);
    stage.replace(on7("data"));
    stage.pass(10);
    reboot(stage);
    expect(stage.hostsOf("data")).toBe("");
    expectHeld(stage, "data");
    confirm(stage, "data");
  });

  test("until its node returns", () => {
    const stage = lostInMaintenance();
    reboot(stage);
    stage.world.network.heal();
    stage.pass(20);
    stage.event(() => stage.world.crash(stage.node("server7")));
    stage.until("db moves", () => /^server[68]$/.test(stage.hostsOf("db")), 30);
  });
});

test.each([
  ["its stop has failed", "", (stage) => stage.configure("location ban db -inf: server7"), "stop"],
  ["on-fail=block applies", "op monitor interval=1s on-fail=block", () => {}, "monitor"],
])("a resource starts nowhere else if %s, and only its node stays up", (_, op, begin, action) => {
  const stage = Stage.open(`${NO_FENCING}\n${on7("db", `ocf:pacemaker:Dummy ${op}`)}`);
  stage.world.agents.broken.add(`7 db ${action}`);
  begin(stage);
  stage.pass(3);
  LOSSES["is cut off while the others are down"](stage);
  stage.pass(40);
  expectHeld(stage);
});

test("a service that was deleted in maintenance mode is left running after a full stop", () => {
  const stage = Stage.open(`${NO_FENCING}\n${on7("db")}`);
  change(stage, "property maintenance-mode=true");
  stage.replace(on8("web"));
  stage.pass(2);
  for (const sim of stage.world.nodes) stage.world.terminate(sim);
  stage.pass(20);
  stage.start("server6", "server7", "server8");
  stage.pass(10);
  change(stage, "property maintenance-mode=false");
  stage.pass(10);
  expect([stage.hostsOf("db"), stage.hostsOf("web")]).toEqual(["server7", "server8"]);
});

test("a member that has missed the confirmation does not bring the claim back", () => {
  const stage = Stage.open(`${NO_FENCING}\n${on7("db")}`, { nodes: 5 });
  change(stage, "property maintenance-mode=true");
  stage.world.crash(stage.node("server7"));
  stage.pass(10);
  change(stage, "property maintenance-mode=false");
  stage.world.crash(stage.node("server9"));
  stage.pass(10);
  confirm(stage);
  stage.pass(2);
  for (const sim of stage.world.nodes) stage.world.crash(sim);
  stage.start("server9", "server6", "server8");
  stage.until("db runs", () => stage.hostsOf("db") !== "", 40);
});

test("after a power cut of all nodes, a managed resource starts without its node", () => {
  const stage = Stage.open(`${NO_FENCING}\n${on7("db")}`);
  stage.world.crash(stage.node("server7"));
  reboot(stage);
  expect(stage.hostsOf("db")).toMatch(/^server[68]$/);
});

describe("a new name waits for the old one", () => {
  test("after a refresh, with crm", async () => {
    const host = new SimulatedHost([UNFENCED, dummy("db")]);
    expect((await host.crm("configure rename db data")).err).toContain("is running");
    host.durations.set("monitor db", 5);
    await host.crm("resource refresh db");
    await host.crm("configure rename db data");
    expect([host.running(3), host.running(10)]).toEqual(["db", "data"]);
  });

  test.each([
    ["a resource without parameters", "ocf:pacemaker:Dummy", "ocf:pacemaker:Dummy"],
    ["a unit", "systemd:nginx", "service:nginx.service"],
    ["an address", `${ip(1)} nic=eth0`, "ocf:heartbeat:IPaddr params ip=192.0.2.1"],
  ])("of %s, even after two refreshes", (_, before, after) => {
    const stage = Stage.open(`${NO_FENCING}\n${on7("db", before)}`);
    const both = together(stage, "db", "data");
    takes(stage, { "db monitor": 3000, "db stop": 8000 });
    refresh(stage, "db");
    stage.replace(on8("data", after));
    stage.pass(0.5);
    refresh(stage, "");
    stage.pass(6);
    expect(shown(stage, "server6", "data").check).toContain("data must wait until the same");
    stage.untilRuns("data", "server8");
    stage.pass(2);
    expect([both, shown(stage, "server6", "data").check]).toEqual([[], ""]);
  });

  test("on a node whose manager has died", () => {
    const stage = Stage.open(`${NO_FENCING}\n${on7("db")}`);
    stage.node("server7").managerBlockedUntil = stage.world.now + 60_000;
    stage.world.killManager(stage.node("server7"));
    stage.pass(25);
    const both = together(stage, "db", "data");
    stage.replace(on8("data"));
    stage.pass(10);
    expectHeld(stage, "data");
    stage.untilRuns("data", "server8");
    expect(both).toEqual([]);
  });

  test("but a resource that was there before does not", () => {
    const stage = Stage.open(`${NO_FENCING}\n${on7("db")}\n${on7("web")}`);
    takes(stage, { "db stop": 15_000 });
    stage.event(() => stage.replace(on8("web")));
    expect(stage.untilRuns("web", "server8")).toBeLessThan(2);
  });

  test("nor one that has always shared its unit", () => {
    const web = on8("web", "systemd:nginx");
    const stage = Stage.open(`${NO_FENCING}\n${on7("db", "systemd:nginx")}\n${web}`);
    change(stage, "node 7: server7 attributes maintenance=on");
    stage.replace(web);
    stage.pass(2);
    stage.event(() => stage.replace(web.replace("server8", "server6")));
    expect(stage.untilRuns("web", "server6")).toBeLessThan(2);
  });

  test("and is probed only then", () => {
    const stage = Stage.open(`${NO_FENCING}\n${on7("db", ip(1))}`);
    takes(stage, { "db stop": 3000 });
    stage.event(() => stage.replace(on7("data", ip(1))));
    expect(stage.untilLogged("Initiating monitor operation data_monitor_0")).toBeGreaterThan(3);
    stage.untilRuns("data", "server7");
  });

  test("nor one with another address", () => {
    const stage = Stage.open(`${NO_FENCING}\n${on7("db", ip(1))}`);
    takes(stage, { "db stop": 15_000 });
    stage.event(() => stage.replace(on8("web", ip(2))));
    expect(stage.untilRuns("web", "server8")).toBeLessThan(2);
  });
});

test("two resources that swap their addresses both stop before either starts", () => {
  const stage = Stage.open(`${NO_FENCING}\n${on7("a", ip(1))}\n${on8("b", ip(2))}`);
  takes(stage, { "a stop": 5000 });
  stage.event(() =>
    stage.replace(`${on7("a", `${ip(2)} state=2`)}\n${on8("b", `${ip(1)} state=1`)}`),
  );
  stage.pass(4);
  expect([stage.hostsOf("a"), stage.hostsOf("b")]).toEqual(["server7", ""]);
  stage.pass(4);
  expect([stage.hostsOf("a"), stage.hostsOf("b")]).toEqual(["server7", "server8"]);
});

test.each([
  ["waits for the one that gives it up", 3, 5],
  ["does not if they swap", 2, 0],
])("a reload that takes an address %s", (_, last, seconds) => {
  const stage = Stage.open(`${NO_FENCING}\n${on7("a", ip(1))}\n${on8("b", ip(2))}`);
  takes(stage, { "a reload-agent": 5000 });
  stage.event(() => stage.replace(`${on7("a", ip(last))}\n${on8("b", ip(1))}`));
  expect(Math.round(stage.untilLogged("Initiating reload-agent operation b_"))).toBe(seconds);
});

test("a chain of reloads begins at its end", () => {
  const chain = (first) => ["a", "b", "c"].map((id, at) => on7(id, ip(first + at))).join("\n");
  const stage = Stage.open(`${NO_FENCING}\n${chain(1)}`);
  takes(stage, { "c reload-agent": 5000 });
  stage.event(() => stage.replace(chain(2)));
  expect(stage.untilLogged("Initiating reload-agent operation b_")).toBeGreaterThan(5);
  stage.untilLogged("Initiating reload-agent operation a_");
});

test("a resource that is never probed is still found after its node has left the ring", () => {
  const stage = Stage.open(`${NO_FENCING} enable-startup-probes=false\n${on7("db")}`);
  change(stage, "property maintenance-mode=true");
  stage.world.terminate(stage.node("server7"));
  stage.pass(10);
  stage.start("server7");
  stage.replace(on8("db"));
  stage.pass(10);
  change(stage, "property maintenance-mode=false");
  stage.untilRuns("db", "server8");
});

test.each([
  ["a power cut", (stage) => stage.world.crash(stage.node("server7"))],
  ["a crash of corosync", (stage) => stage.world.killCorosync(stage.node("server7"))],
  [
    "a split and a restart",
    (stage) => {
      cutOff(stage);
      stage.pass(15);
      stage.world.terminate(stage.node("server7"));
    },
  ],
])("after %s, a node that runs nothing is only probed, however long that takes", (_, leave) => {
  const stage = Stage.open(
    `${NO_FENCING}\n${on7("db", "ocf:pacemaker:Dummy meta resource-stickiness=1000")}`,
  );
  leave(stage);
  stage.pass(20);
  stage.world.network.heal();
  takes(stage, { "db monitor": 2000 });
  stage.event(() => stage.start("server7"));
  stage.untilLogged("Result of probe operation for db on server7: not running");
  expect([stage.count("Initiating stop"), stage.hostsOf("db")]).toEqual([0, "server6"]);
});

describe("the file", () => {
  test("that is damaged leaves the knowledge of the others", () => {
    const stage = lostInMaintenance();
    for (const name of OTHERS) stage.world.crash(stage.node(name));
    stage.node("server6").disk.persist(FILE, Buffer.from("v1\n{"));
    stage.start(...OTHERS);
    stage.pass(30);
    expectHeld(stage);
  });

  test("is not used after rounds that have not written it", () => {
    const stage = lostInMaintenance();
    const old = OTHERS.map((name) => stage.node(name).disk.read(FILE));
    confirm(stage);
    restartManagers(stage);
    for (const [at, name] of OTHERS.entries()) {
      stage.world.crash(stage.node(name));
      stage.node(name).disk.persist(FILE, old[at]);
    }
    stage.start(...OTHERS);
    stage.until("db runs", () => stage.hostsOf("db") !== "", 40);
  });
});

test.skipIf(isReleaseMissing("claims beside the latest release"))(
  "what a node with the latest release keeps is remembered by the others",
  () => {
    const stage = new Stage({}, 1);
    installBeside(stage.world, ["server7"]);
    stage.start("server6", "server7", "server8");
    stage.pass(6);
    change(stage, `${NO_FENCING}\n${on7("db")}`);
    change(stage, "property maintenance-mode=true");
    cutOff(stage);
    stage.pass(10);
    change(stage, "property maintenance-mode=false");
    reboot(stage);
    expectHeld(stage);
  },
);

test.each([0, 5000])(
  "a stop that fails after %i ms is remembered by the nodes that leave at the same time",
  (ms) => {
    const stage = Stage.open(`${NO_FENCING} dc-deadtime=2s\n${on8("web")}`);
    stage.untilRuns("web", "server8");
    const { world } = stage;
    takes(stage, { "web stop": ms });
    world.agents.failureRateOf = ({ action }) => Number(action === "stop");
    stage.event(() => {
      for (const sim of world.nodes) world.terminate(sim);
    });
    const others = ["server6", "server7"];
    stage.until("they have left", () => others.every((n) => !stage.node(n).node.corosync), 30);
    FAULTS["is cut off"](stage, "server8");
    for (const name of others) world.crash(stage.node(name));
    stage.event(() => stage.start(...others));
    stage.pass(60);
    expect(stage.hostsOf("web")).toBe("server8");
  },
);
