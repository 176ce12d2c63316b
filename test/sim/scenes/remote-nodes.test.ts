/** Services on remote nodes stop with their cluster, are never taken for stopped while they may run, and are left alone in maintenance. */
import { describe, expect, test } from "bun:test";
import { isReleaseMissing } from "../../releases/build.ts";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { install } from "../releases.ts";
import { Stage } from "./stage.ts";

const NO_FENCING = "property stonith-enabled=false";
const FENCING = "primitive F stonith:fence_sim";
const MEMBERS = ["server6", "server7", "server8"];
const FAR = 500;
/** db runs on the remote node, which server6 is connected to, and needs the disk there. `crm resource manage` has left its mark. */
const SERVICES = `primitive far ocf:pacemaker:remote op monitor interval=5s timeout=5s op start timeout=5s interval=0
primitive disk ocf:pacemaker:Dummy
primitive db ocf:pacemaker:Dummy meta is-managed=true op monitor interval=10s op start timeout=300s interval=0
location line far 100: server6
location near disk 100: server6
location local disk -inf: far
location home db 100: far
order first Mandatory: disk db`;

class Scene {
  stops = [];

  constructor(configuration) {
    this.stage = Stage.open(`${configuration}\n${SERVICES}`, { remoteHosts: ["far"] });
    this.world = this.stage.world;
    this.far = this.world.remotes.find("far");
    const { watch } = this.world.agents;
    const { started } = watch;
    watch.stopped = (_, resource) => this.stops.push(resource);
    watch.started = (id, resource) => {
      if (resource === "c1") return;
      expect([resource, ...this.world.agents.nodesOf(resource)]).toEqual([resource, id]);
      started(id, resource);
    };
    expect(this.db).toEqual([FAR]);
  }

  get db() {
    return this.world.agents.nodesOf("db");
  }

  cut(side, others) {
    this.world.network.partition(new Set(side), new Set(others));
  }

  shutDown(...names) {
    for (const name of names) {
      this.world.terminate(this.stage.node(name));
      this.stage.until(`${name} has left`, () => !this.world.view(this.stage.node(name)), 60);
      this.world.crash(this.stage.node(name));
      // If the ring has not heard of it, it takes until its timers have expired.
      this.stage.pass(5);
    }
  }

  powerOff() {
    for (const name of MEMBERS) this.world.crash(this.stage.node(name));
  }

  /** Lets time pass, and expects that db stays on the remote node, also in the status. */
  staysFor(seconds, host = "server6") {
    for (let left = seconds; left > 0; left--) {
      this.stage.pass(1);
      expect(this.db).toEqual([FAR]);
      expect(this.stage.status(host, { inactive: true })).toMatch(/db\s.* far/);
    }
  }
}

describe("what runs on a remote node stops before what it depends on", () => {
  test.each(["stop", "freeze", "ignore"])("when the last member shuts down, with %s", (policy) => {
    const scene = new Scene(`${NO_FENCING} no-quorum-policy=${policy}`);
    scene.shutDown("server8", "server7");
    expect(scene.db).toEqual(policy === "stop" ? [] : [FAR]);
    scene.shutDown("server6");
    expect(scene.stops).toEqual(["db", "disk"]);
  });

  test("when the member that is connected loses corosync", () => {
    const scene = new Scene(NO_FENCING);
    scene.world.killCorosync(scene.stage.node("server6"));
    scene.stage.pass(20);
    expect([scene.stops.slice(0, 2), scene.db]).toEqual([["db", "disk"], [FAR]]);
  });

  test("when quorum is lost, even during a long start", () => {
    const scene = new Scene(NO_FENCING);
    const { agents } = scene.world;
    agents.durationOf = ({ action }) => (action === "start" ? 200_000 : undefined);
    agents.die(scene.world.now, FAR, "db");
    scene.stage.until("db starts again", () => scene.db.length > 0);
    agents.durationOf = undefined;
    scene.stops = [];
    scene.cut([6, FAR], [7, 8]);
    scene.stage.pass(20);
    expect(scene.stops).toEqual(["db", "disk"]);
  });
});

describe("a member without quorum stops its own resources in time", () => {
  test("if its remote node is out of reach, which the others then take over", () => {
    const scene = new Scene(NO_FENCING);
    scene.cut([6], [7, 8, FAR]);
    scene.stage.pass(30);
    scene.stage.expectLog("server6: No quorum: leaving remote node far to the other nodes");
    expect(scene.stage.hostsOf("disk")).toMatch(/^server[78]$/);
    expect(scene.db).toEqual([FAR]);
  });

  test("if a stop on its remote node fails", () => {
    const scene = new Scene(NO_FENCING);
    scene.world.agents.broken.add(`${FAR} db stop`);
    scene.cut([6, FAR], [7, 8]);
    scene.stage.pass(30);
    scene.stage.expectLog("server6 error: Could not stop db on far: it may STILL BE RUNNING there");
    expect(scene.stage.hostsOf("disk")).toMatch(/^server[78]$/);
    expect(scene.db).toEqual([FAR]);
  });
});

describe("what may run on a remote node that nobody can reach", () => {
  test("is shown there and stays there through a restart of all members, until the node is confirmed down", () => {
    const scene = new Scene(NO_FENCING);
    scene.cut([FAR], [6, 7, 8]);
    scene.staysFor(40);
    expect(scene.stage.status("server6")).toMatch(/far: UNCLEAN/);
    scene.shutDown(...MEMBERS);
    scene.stage.start(...MEMBERS);
    scene.staysFor(40);
    scene.world.remotes.crash(scene.far);
    scene.stage.fence("server7", "confirm", "far");
    scene.stage.until("db runs on a member", () => scene.db.length > 0, 10);
    scene.powerOff();
    scene.stage.start(...MEMBERS);
    scene.stage.until("db runs again", () => scene.db.length > 0, 60);
  });

  test("is remembered after a power cut, even if the member that was connected does not return", () => {
    const scene = new Scene(`${NO_FENCING}\nprimitive c1 ocf:pacemaker:Dummy\nclone all c1`);
    scene.powerOff();
    scene.cut([FAR], [6, 7, 8]);
    scene.stage.start("server7", "server8");
    scene.staysFor(60, "server7");
    expect(scene.world.agents.nodesOf("c1")).toEqual([7, 8, FAR]);
    scene.world.network.heal();
    scene.stage.untilLogged("Connected to remote node far");
    scene.stage.pass(10);
    expect([scene.stage.status("server7").includes("UNCLEAN"), scene.db]).toEqual([false, [FAR]]);
  });

  test.skipIf(isReleaseMissing("remote nodes after a downgrade"))(
    "is remembered after a power cut and a downgrade",
    () => {
      const scene = new Scene(`${NO_FENCING} protocol-level-limit=9`);
      scene.powerOff();
      scene.cut([FAR], [6, 7, 8]);
      for (const sim of scene.world.nodes) install(sim, "release");
      scene.stage.start(...MEMBERS);
      scene.staysFor(40);
    },
    COMPUTING_LIMIT_MS,
  );

  test("starts elsewhere after a restart of all members only when the node is fenced", () => {
    const scene = new Scene(FENCING);
    scene.powerOff();
    scene.cut([FAR], [6, 7, 8]);
    scene.stage.start(...MEMBERS);
    scene.stage.until("db runs on a member", () => scene.db.some((id) => id !== FAR));
    expect(scene.stage.count("far is off")).toBeGreaterThan(0);
  });

  test("does not include what the last member has stopped, whatever the others remember", () => {
    const scene = new Scene(NO_FENCING);
    scene.shutDown("server8");
    scene.world.crash(scene.stage.node("server7"));
    scene.stage.pass(10);
    scene.shutDown("server6");
    scene.world.remotes.crash(scene.far);
    scene.stage.start("server7", "server6", "server8");
    scene.stage.until("db runs on a member", () => scene.db.length > 0, 60);
  });

  test("stays when the manager that is connected is killed", () => {
    const scene = new Scene(NO_FENCING);
    scene.cut([FAR], [6, 7, 8]);
    scene.world.killManager(scene.stage.node("server6"));
    scene.staysFor(40, "server7");
  });
});

describe.each([NO_FENCING, FENCING])(
  "with %s, pacemaker-remoted ends at once and nothing is touched",
  (fencing) => {
    const meta = (value) =>
      SERVICES.split("\n")[0].replace(" op ", ` meta is-managed=${value} op `);
    test.each([
      ["in maintenance mode", (isOn) => `property maintenance-mode=${isOn}`],
      ["with an unmanaged connection", (isOn) => meta(!isOn)],
      ["in maintenance of its node", (isOn) => `node far:remote attributes maintenance=${isOn}`],
    ])("%s", (_, maintenance) => {
      const scene = new Scene(fencing);
      const { stage, far } = scene;
      stage.configure(maintenance(true));
      stage.pass(2);
      scene.world.remotes.shutDown(far);
      stage.until("the daemon has ended", () => far.isDaemonDown, 1);
      scene.staysFor(40);
      scene.world.remotes.boot(far);
      stage.configure(maintenance(false));
      scene.staysFor(15);
      expect([scene.stops, stage.count("is off"), far.current !== undefined]).toEqual([
        [],
        0,
        true,
      ]);
    });
  },
);

test("a refused connection is not shown as proof that the daemon is down", () => {
  const scene = new Scene(NO_FENCING);
  scene.world.remotes.crash(scene.far);
  scene.world.remotes.open = (member, { link }) =>
    scene.world.after(1, () =>
      member.post({ kind: "remote-closed", link, failure: "refused", detail: "" }),
    );
  scene.stage.pass(30);
  expect(scene.stage.status("server6")).toContain(
    "far cannot be reached, or pacemaker-remoted does not run there",
  );
});

test("a connection that cannot move stays where it is, is monitored, and moves after a clean-up", () => {
  const scene = new Scene(FENCING);
  const { stage } = scene;
  scene.cut([7], [FAR]);
  stage.configure("location line far 200: server7");
  scene.staysFor(45);
  stage.expectLog(`server7 error: Result of migrate_from operation for far on server7: Timed Out {any}
    server6: Result of monitor operation for far on server6: ok {any}`);
  expect([stage.count("Result of migrate_from"), stage.count("Requesting fencing")]).toEqual([
    1, 0,
  ]);
  scene.world.network.heal();
  stage.workload.cleanUp(stage.node("server6"), stage.node("server7"), "far");
  stage.until("server7 is connected", () => scene.far.current?.member.id === 7, 10);
  scene.staysFor(5);
});

test("a remote host that is lost during its first probes is fenced when its monitor fails, long before the probes time out", () => {
  const more = [1, 2, 3, 4].map((n) => `primitive s${n} ocf:pacemaker:Dummy`).join("\n");
  const scene = new Scene(
    `${FENCING}\n${more}\nproperty node-action-limit=4\nop_defaults timeout=120s`,
  );
  const { stage, world } = scene;
  world.agents.durationOf = ({ action }) => (action === "monitor" ? 2000 : undefined);
  world.crash(stage.node("server6"));
  stage.until("far is probed", () => stage.count("_monitor_0 on far") > 0);
  world.remotes.crash(scene.far);
  stage.until("db runs on a member", () => scene.db.some((id) => id !== FAR), 20);
});

test("a service that has migrated to a remote node counts as running there", () => {
  const scene = new Scene(NO_FENCING);
  scene.world.agents.watch.started = () => {};
  scene.stage.configure(`primitive vm ocf:pacemaker:Dummy meta allow-migrate=true
location vm-home vm 100: server7`);
  scene.stage.untilRuns("vm", "server7");
  scene.stage.pass(2);
  scene.stage.configure("location vm-home vm 100: far");
  scene.stage.pass(3);
  expect(scene.stage.count("Result of migrate_from operation for vm on far: ok")).toBe(1);
  scene.cut([FAR], [6, 7, 8]);
  scene.stage.pass(30);
  expect(scene.world.agents.nodesOf("vm")).toEqual([FAR]);
});

describe("a remote node that has never been connected", () => {
  const added = (device) => {
    const stage = Stage.open(device, { remoteHosts: ["far"] });
    const far = stage.world.remotes.find("far");
    stage.world.remotes.crash(far);
    stage.world.network.partition(new Set([FAR]), new Set([6, 7, 8]));
    stage.configure(`primitive far ocf:pacemaker:remote op start timeout=5s interval=0`);
    stage.pass(60);
    stage.configure("primitive db ocf:pacemaker:Dummy");
    return stage;
  };
  const isRunning = (stage) => stage.world.agents.nodesOf("db").length > 0;

  test("is fenced once, and holds nothing up afterwards", () => {
    const stage = added(FENCING);
    stage.until("db runs", () => isRunning(stage), 60);
    stage.pass(120);
    expect(stage.status("server6")).not.toContain("UNCLEAN");
    expect(stage.count("Requesting fencing (reboot) of node far")).toBe(1);
  });

  test("can be confirmed down if no device knows it, and is used when it comes", () => {
    const stage = added(`${FENCING} params pcmk_host_list="${MEMBERS.join(" ")}"`);
    expect(stage.status("server6")).toContain("far: UNCLEAN");
    stage.fence("server7", "confirm", "far");
    stage.until("db runs", () => isRunning(stage), 10);
    expect(stage.status("server6")).not.toContain("UNCLEAN");
    stage.world.network.heal();
    stage.world.remotes.boot(stage.world.remotes.find("far"));
    stage.workload.cleanUp(stage.node("server6"), stage.node("server7"), "far");
    stage.untilLogged("Connected to remote node far");
  });
});
