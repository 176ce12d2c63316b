/** Settings of the configuration on simulated hosts. Each scene is played with its setting, which takes the place of `@`, and without it. */
import { expect, test } from "bun:test";
import { callParameters } from "../../lib/pacemaker/ocf/fence-agent.ts";
import { DEVICE, Stage } from "../sim/scenes/stage.ts";

/** A cluster that notes what its agents are asked to do. */
class Scene {
  stage;
  /** As "ACTION RESOURCE NODE", with the time and the whole request. */
  calls = [];
  fenceCalls = [];
  connections = [];
  /** Returns the exit code of a fence agent; undefined lets the simulated one answer. */
  fenceExit = () => undefined;

  constructor(options) {
    this.stage = new Stage({ nodes: 2, sharesWork: true, ...options }, 1);
    const { world } = this.stage;
    const { agents, power } = world;
    const [run, switchRun, remote] = [agents.run, power.run, world.performRemote];
    agents.run = (id, life, effect) => {
      const isProbe =
        effect.action === "monitor" && !(effect.environment.OCF_RESKEY_CRM_meta_interval > 0);
      const text = `${isProbe ? "probe" : effect.action} ${effect.resource} ${id}`;
      this.calls.push({ text, at: world.now / 1000, effect });
      return run.call(agents, id, life, effect);
    };
    power.run = (effect, then, from) => {
      const action = callParameters(effect.input).get("action");
      this.fenceCalls.push({ action, at: world.now / 1000, effect, from });
      const exit = this.fenceExit(action);
      if (exit === undefined) return switchRun.call(power, effect, then, from);
      const result = { timedOut: false, stdout: "", stderr: "", execMs: 10 };
      world.after(10, () => then({ kind: "job-done", job: effect.job, exit, ...result }));
    };
    world.performRemote = (sim, effect) => {
      if (effect.kind === "remote-open") this.connections.push(effect);
      remote.call(world, sim, effect);
    };
    for (const sim of world.nodes) if (sim.name !== options.absent) world.start(sim);
    this.stage.pass(2);
  }

  /** Changes the configuration, and forgets earlier calls. */
  change(text, seconds = 2) {
    this.calls = [];
    this.stage.event(() => this.stage.configure(text));
    return this.pass(seconds);
  }

  pass(seconds) {
    this.stage.pass(seconds);
    return this;
  }

  /** Returns the calls that match, by default those that change something. */
  did(pattern = /^(?!probe|monitor|meta-data)/) {
    return this.calls.map(({ text }) => text).filter((text) => pattern.test(text));
  }

  where(resource = "a") {
    return this.stage.world.agents.nodesOf(resource).join();
  }

  /** The service ends by itself. */
  kill(resource = "a", id = 6, seconds = 3) {
    this.calls = [];
    this.stage.world.agents.die(this.stage.world.now, id, resource);
    return this.pass(seconds);
  }

  crash(...names) {
    this.stage.event(() => names.map((name) => this.stage.world.crash(this.stage.node(name))));
    return this;
  }

  attribute(name, value) {
    this.stage.attribute("server6", "server6", name, value);
    return this.pass(1);
  }

  remove(id) {
    const root = this.stage.view("server6").doc.root;
    const find = (node) =>
      node.attrs.get("id") === id ? node : node.children.map(find).find(Boolean);
    this.stage.workload.request(
      this.stage.node("server6"),
      "cib_delete",
      "resources",
      find(root),
      "",
    );
    return this.pass(2);
  }

  /** Returns the seconds between the calls that match. */
  gaps(pattern) {
    const times = this.calls.filter(({ text }) => pattern.test(text)).map(({ at }) => at);
    return times.slice(1).map((at, n) => Math.round(at - times[n]));
  }
}

function shows(title, configuration, look, [withIt, withoutIt], options = {}) {
  test(title, () => {
    const seen = [title, ""].map((setting) => {
      const scene = new Scene(options);
      options.before?.(scene);
      const text = configuration.replace("@", setting);
      const fencing = text.includes("stonith:") ? "" : "property stonith-enabled=false\n";
      return look(scene.change(fencing + text, options.seconds));
    });
    expect(seen).toEqual([withIt, withoutIt]);
  });
}

const DUMMY = "ocf:pacemaker:Dummy";
const MONITOR = "op monitor interval=1s";
const HOME = "location home a 100: server6";
const A = `primitive a ${DUMMY} ${MONITOR}`;
const B = `primitive b ${DUMMY}`;
/** Something else keeps these lines valid without the setting. */
const OPTION = "property symmetric-cluster=true @";
const META = "meta description=x @";
const THREE = { nodes: 3, seconds: 4 };
const where = (scene) => scene.where();
const afterKill = (scene) => scene.kill().where();
const slowly = (action) => ({
  before: ({ stage }) => {
    stage.world.agents.durationOf = (run) => (run.action === action ? 2000 : undefined);
  },
  seconds: 6,
});
const foundOn = (...ids) => ({
  before: (s) => s.stage.world.agents.running.set("a", new Set(ids)),
});

// --- cluster options ---

shows("symmetric-cluster=false", `property a=b @\n${A}`, where, ["", "6"]);
shows("stop-all-resources=true", `${OPTION}\n${A}`, where, ["", "6"]);
shows("maintenance-mode=true", `${OPTION}\n${A}`, where, ["", "6"]);
shows("enable-startup-probes=false", `${OPTION}\n${A}`, (s) => s.did(/^probe/).length, [0, 2]);
shows(
  "cluster-name=paris",
  `${OPTION}\n${A}\nlocation site a rule -inf: #cluster-name eq paris`,
  where,
  ["", "6"],
);
shows(
  "start-failure-is-fatal=false",
  `${OPTION}\n${A} meta migration-threshold=3\n${HOME}`,
  (s) => s.did(/^start a 6/).length,
  [3, 1],
  { before: (s) => s.stage.world.agents.broken.add("6 a start"), seconds: 4 },
);
shows("stop-orphan-resources=false", `${OPTION}\n${A}`, (s) => s.remove("a").where(), ["6", ""]);
shows(
  "stop-orphan-actions=false",
  `${OPTION}\n${A}`,
  (s) =>
    s
      .change(`primitive a ${DUMMY}`)
      .change("property b=c")
      .did(/^monitor/).length > 0,
  [true, false],
);
shows(
  "placement-strategy=utilization",
  `${OPTION}\n${A} utilization cpu=2\n${HOME}\nnode 7: server7 utilization cpu=2`,
  where,
  ["7", "6"],
);

const health = (color) => (scene) => scene.attribute("#health-disk", color).where();
const PROGRESSIVE = `property node-health-strategy=progressive @\n${A}\n${HOME}`;
shows("node-health-strategy=migrate-on-red", `${OPTION}\n${A}`, health("red"), ["7", "6"]);
shows("node-health-red=-50", PROGRESSIVE, health("red"), ["6", "7"]);
shows("node-health-yellow=-200", PROGRESSIVE, health("yellow"), ["7", "6"]);
shows("node-health-green=-200", PROGRESSIVE, health("green"), ["7", "6"]);
shows("node-health-base=-200", PROGRESSIVE, where, ["", "6"]);
shows(
  "load-threshold=10%",
  OPTION,
  (scene) => {
    const { world } = scene.stage;
    const sim = scene.stage.node("server6");
    world.toManager(sim, { kind: "wall-clock", epochMs: world.epochMs(sim), loadAverage: 1 });
    scene.pass(1).change(`${A}\n${B}\n${HOME}\nlocation also b 100: server6`, 6);
    return scene.gaps(/^start/);
  },
  [[2], [0]],
  slowly("start"),
);

// --- fencing ---

const fenced = (scene) => scene.stage.world.power.calls.map(({ action }) => action);
const afterLoss = (look) => (scene) => look(scene.crash("server8").pass(8));
const timeoutsOf = (action) => (scene) =>
  [
    ...new Set(
      scene.fenceCalls
        .filter((call) => call.action === action)
        .map(({ effect }) => Math.round(effect.timeoutMs / 1000)),
    ),
  ][0];

shows(
  "stonith-action=off",
  `${OPTION}\n${DEVICE}`,
  afterLoss(fenced),
  [["off"], ["reboot"]],
  THREE,
);
shows(
  "stonith-timeout=7s",
  `${OPTION}\n${DEVICE}`,
  afterLoss(timeoutsOf("reboot")),
  [7, 60],
  THREE,
);
shows(
  "dc-deadtime=2s",
  `${OPTION}\n${DEVICE}`,
  (scene) => {
    scene.stage.world.power.calls.length = 0;
    scene.crash("server6", "server7").stage.start("server6", "server7");
    return fenced(scene.pass(6));
  },
  [["reboot"], []],
  { ...THREE, absent: "server8" },
);
shows(
  "concurrent-fencing=false",
  `${OPTION}\n${DEVICE} params mode=hangs pcmk_action_limit=2`,
  (s) => fenced(s.crash("server9", "server10").pass(12)).length,
  [1, 2],
  { nodes: 5, seconds: 3 },
);
shows(
  "pcmk_action_limit=2",
  `${DEVICE} params mode=hangs pcmk_host_check=none @`,
  (scene) => {
    for (const node of ["far1", "far2"]) scene.stage.fence("server6", "reboot", node);
    return fenced(scene.pass(3)).length;
  },
  [2, 1],
  { nodes: 1 },
);

/** How a device comes to be asked for each action. */
const causes = {
  reboot: ["", (stage) => stage.fence("server6", "reboot", "server7")],
  off: ["", (stage) => stage.fence("server6", "off", "server7")],
  on: ["", (stage) => stage.fence("server6", "on", "server7")],
  list: ["", (stage) => stage.fence("server6", "on", "server7")],
  status: ["pcmk_host_check=status", (stage) => stage.fence("server6", "on", "server7")],
  monitor: ["", () => {}],
};
for (const [action, [more, cause]] of Object.entries(causes)) {
  const device = `${DEVICE} params ${more} a=b @ op monitor interval=1h timeout=60s op start timeout=60s
    location near F inf: server6\nlocation only F -inf: server7`;
  const asked = (look) => (scene) => {
    cause(scene.stage);
    return look(scene.pass(5));
  };
  const callsOf = (word) => (scene) =>
    scene.fenceCalls.filter((call) => call.action === word && call.from === "server6").length;
  const failing = {
    before: (s) => Object.assign(s, { fenceExit: (a) => (a === action ? 1 : undefined) }),
  };
  const other = {
    before: (s) => Object.assign(s, { fenceExit: (a) => (a === "other" ? 0 : undefined) }),
  };
  shows(
    `pcmk_${action}_action=other`,
    device,
    asked((s) => callsOf("other")(s) > 0),
    [true, false],
    other,
  );
  shows(
    `pcmk_${action}_timeout=7s`,
    device,
    asked((s) => timeoutsOf(action)(s) === 7),
    [true, false],
  );
  shows(
    `pcmk_${action}_retries=3`,
    device,
    asked(callsOf(action)),
    [3, action === "status" ? 1 : 2],
    failing,
  );
}
shows(
  "pcmk_host_argument=port",
  `${DEVICE} params a=b @`,
  (scene) => {
    scene.stage.fence("server6", "on", "server7");
    const call = scene.pass(3).fenceCalls.find(({ action }) => action === "on");
    return /^(port|plug)=server7$/m.exec(call.effect.input)[1];
  },
  ["port", "plug"],
);

// --- resources ---

shows("target-role=Stopped", `${A} ${META}`, where, ["", "6"]);
const AWAY = "location away a 100: server7";
const isWatched = (scene) => [scene.where(), scene.did(/^monitor/).length > 0];
shows(
  "is-managed=false",
  `${A} ${META}\n${AWAY}`,
  isWatched,
  [
    ["6", true],
    ["7", true],
  ],
  foundOn(6),
);
shows(
  "maintenance=true",
  `${A} ${META}\n${AWAY}`,
  isWatched,
  [
    ["6", false],
    ["7", true],
  ],
  foundOn(6),
);
shows("resource-stickiness=200", `${A} ${META}\n${AWAY}`, where, ["6", "7"], foundOn(6));
shows(
  "multiple-active=stop_only",
  `${A} ${META}`,
  (s) => s.did(/^stop/).length === 2 && s.did(/^start/).length,
  [0, 1],
  foundOn(6, 7),
);
shows(
  "multiple-active=block",
  `${A} ${META}`,
  (s) => s.stage.world.agents.nodesOf("a").length,
  [2, 1],
  foundOn(6, 7),
);
shows(
  "priority=10",
  `property placement-strategy=minimal\nnode 6: server6 utilization cpu=1
    ${A} utilization cpu=1\n${B} ${META} utilization cpu=1`,
  (s) => s.did(),
  [["start b 6"], ["start a 6"]],
);
shows("migration-threshold=1", `${A} ${META}\n${HOME}`, afterKill, ["7", "6"]);
shows(
  "failure-timeout=4s",
  `${A} ${META} migration-threshold=1\n${HOME}`,
  (s) => s.kill().pass(5).where(),
  ["6", "7"],
);
shows(
  "critical=false",
  `${A} ${META} migration-threshold=1\n${B}\ncolocation near inf: a b`,
  (s) => [s.kill().where(), s.where("b")],
  [
    ["", "6"],
    ["7", "7"],
  ],
);
shows("allow-migrate=true", `${A} ${META}`, (s) => s.change(AWAY).did(/^(migrate|start)/), [
  ["migrate_to a 6", "migrate_from a 7"],
  ["start a 7"],
]);
shows(
  "allow-unhealthy-nodes=true",
  `property node-health-strategy=migrate-on-red\n${A} ${META}\n${HOME}`,
  health("red"),
  ["6", "7"],
);
shows(
  "requires=quorum",
  `${DEVICE} params mode=hangs\n${A} ${META}\nlocation away a 100: server8`,
  afterLoss((s) => s.where() !== ""),
  [true, false],
  THREE,
);

// --- clones ---

/** The audit lets only these two names run on several nodes. */
const [C1, P1] = ["c1", "p1"].map((id) => `primitive ${id} ${DUMMY} ${MONITOR}`);
const CLONE = `${C1}\nclone c c1 ${META}`;
const starts = (scene) => scene.did(/^start/).sort();
const PROMOTABLE = `${C1}\nclone c c1 meta promotable=true @\nlocation best c rule $role=Promoted 10: defined #uname`;
const promoted = (scene) => scene.did(/^promote/).length;
shows("clone-max=1", CLONE, (s) => s.where("c1"), ["6", "6,7"]);
shows("globally-unique=true", CLONE, starts, [
  ["start c1:0 6", "start c1:1 7"],
  ["start c1 6", "start c1 7"],
]);
shows(
  "clone-node-max=2",
  `${CLONE} globally-unique=true clone-max=4`,
  (s) => starts(s).length,
  [4, 2],
);
shows("notify=true", CLONE, (s) => s.did(/^notify/).length, [2, 0]);
shows("ordered=true", CLONE, (s) => s.gaps(/^start/), [[2], [0]], slowly("start"));
shows("clone-min=3", `${CLONE}\n${B}\norder first Mandatory: c b`, (s) => s.where("b"), ["", "6"]);
shows(
  "interleave=true",
  `${C1}\nclone base c1\n${P1}\nclone c p1 ${META}\norder first Mandatory: base c`,
  (s) =>
    s
      .kill("c1")
      .did(/^stop p1/)
      .sort(),
  [["stop p1 6"], ["stop p1 6", "stop p1 7"]],
);
shows("promotable=true", PROMOTABLE.replace("promotable=true", "description=x"), promoted, [1, 0]);
shows("promoted-max=2", PROMOTABLE, promoted, [2, 1]);
shows(
  "promoted-node-max=2",
  PROMOTABLE.replace("@", "globally-unique=true clone-max=4 clone-node-max=2 promoted-max=4 @"),
  promoted,
  [4, 2],
  { seconds: 3 },
);

// --- operations ---

const OPERATION = `primitive a ${DUMMY} op monitor interval=2s @`;
const monitors = (scene) => scene.did(/^monitor/);
const firstMonitor = (scene) => scene.pass(8).gaps(/^(start|monitor)/)[0];
shows("interval=3s", `primitive a ${DUMMY} op monitor @`, (s) => s.pass(3).gaps(/^monitor/), [
  [3],
  [],
]);
shows("timeout=1s", `primitive a ${DUMMY} op start @\n${HOME}`, where, ["", "6"], slowly("start"));
shows("enabled=false", OPERATION, (s) => monitors(s).length > 0, [false, true]);
shows("role=Stopped", OPERATION, (s) => monitors(s)[0], ["monitor a 7", "monitor a 6"]);
shows("on-fail=stop", OPERATION, afterKill, ["", "6"]);
shows("start-delay=5s", OPERATION, firstMonitor, [5, 0]);
shows(
  "interval-origin=2017-01-01T00:00:07Z",
  OPERATION.replace("2s", "10s"),
  (s) => Math.round(s.pass(8).calls.find(({ text }) => text.startsWith("monitor")).at),
  [7, 2],
);

// --- guest nodes and remote nodes ---

const FAR = { remoteHosts: ["far"], seconds: 3 };
const GUEST = `${A} meta remote-node=far @`;
const connection = (member) => (scene) => scene.connections[0]?.[member];
shows("remote-node=far", `${A} ${META}`, connection("node"), ["far", undefined], FAR);
shows("remote-addr=192.0.2.9", GUEST, connection("address"), ["192.0.2.9", "far"], FAR);
shows("remote-port=4000", GUEST, connection("port"), [4000, 3121], FAR);
shows(
  "remote-connect-timeout=7s",
  GUEST,
  (s) => connection("timeoutMs")(s) <= 7000,
  [true, false],
  FAR,
);
shows(
  "remote-allow-migrate=true",
  `${GUEST} allow-migrate=true\n${B}\nlocation inside b inf: far`,
  (s) => s.change(AWAY, 4).stage.count("operation far_migrate_to"),
  [1, 0],
  FAR,
);
shows(
  "fence-remote-without-quorum=true",
  `${OPTION} no-quorum-policy=freeze\n${DEVICE}\nprimitive far ocf:pacemaker:remote ${MONITOR}
    location near far 100: server6\n${B} ${MONITOR} on-fail=fence\nlocation inside b inf: far`,
  (s) => s.crash("server7", "server8").pass(4).kill("b", 500).stage.count("Requesting fencing") > 0,
  [true, false],
  { ...FAR, ...THREE },
);

shows(
  "container-attribute-target=host",
  `${A} meta remote-node=far\nnode 6: server6 attributes rack=100\n${HOME}
    ${B} ${META}\nlocation outside b 50: server7\nlocation racks b rule rack: #uname eq far`,
  (s) => s.change("property b=c").where("b"),
  ["500", "7"],
  FAR,
);

test("PCMK_remote_port is the port of connections that name none", () => {
  const scene = new Scene({ ...FAR, nodes: 1 });
  const sim = scene.crash("server6").stage.node("server6");
  sim.settings = { remotePort: 4000 };
  scene.stage.start("server6");
  scene.pass(2).change("property stonith-enabled=false\nprimitive far ocf:pacemaker:remote");
  expect(connection("port")(scene)).toBe(4000);
});
