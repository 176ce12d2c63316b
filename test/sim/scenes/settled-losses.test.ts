/** A lost node hears of no later change, a takeover is final, and a doubt is about one instance. */
import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { DEVICE, Stage } from "./stage.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const dummy = (id: string, more = "") =>
  `primitive ${id} ocf:pacemaker:Dummy ${more} op monitor interval=5s`;
const web = (more = "meta stateless=true") =>
  `${dummy("web", more)}\nlocation home web 100: server7\nlocation next web 50: server8`;
const BROKEN = `${DEVICE} params mode=fails`;

function cutOff(stage: Stage): void {
  stage.event(() => stage.world.network.partition(new Set([7]), new Set([6, 8])));
  stage.pass(10);
}

function restartManagers(stage: Stage, ...names: string[]): void {
  for (const name of names) {
    stage.world.killManager(stage.node(name));
    stage.pass(5);
  }
}

describe.each([[[]], [["server6", "server8"]]])("after restarts of the managers on %p", (names) => {
  test("a policy that a node has never seen starts no second copy", () => {
    const stage = Stage.open(`${BROKEN}\n${web()}\nproperty no-quorum-policy=freeze`);
    cutOff(stage);
    stage.configure("property no-quorum-policy=stop");
    stage.pass(2);
    restartManagers(stage, ...names);
    stage.pass(10);
    expect(stage.hostsOf("web")).toBe("server7");
    expect(stage.status("server6")).toContain("web may be running on server7");
  });

  test.each([
    ["no-quorum-policy=ignore", web(), "property no-quorum-policy=ignore"],
    [
      "the end of accept-split",
      `${web("meta stateless=true accept-split=true")}\nproperty no-quorum-policy=ignore`,
      web(),
    ],
  ])("a dead node does not get its service back with %s", (_, first, change) => {
    const stage = Stage.open(first);
    stage.world.crash(stage.node("server7"));
    stage.untilRuns("web", "server8");
    stage.configure(change);
    stage.pass(2);
    restartManagers(stage, ...names);
    stage.event(() => stage.world.terminate(stage.node("server8")));
    stage.untilRuns("web", "server6", 20);
  });
});

test("a service that becomes stateless after the loss of its node still waits for fencing", () => {
  const stage = Stage.open(`${BROKEN}\n${web("")}`);
  stage.configure("property maintenance-mode=true");
  stage.pass(2);
  cutOff(stage);
  stage.configure(`${web()}\nproperty maintenance-mode=false`);
  stage.pass(15);
  expect(stage.hostsOf("web")).toBe("server7");
});

describe("a node in maintenance is lost, without fencing", () => {
  const open = (lost: string, meta = "") => {
    const stage = Stage.open(`property stonith-enabled=false
      ${dummy("p1")} op monitor interval=4s role=Promoted
      clone led p1 meta promotable=true ${meta}
      location any led rule $role=Promoted 10: defined #uname
      location lead led rule $role=Promoted 100: #uname eq server6
      location rather led -10: server8`);
    stage.attribute("server6", lost, "maintenance", "on");
    stage.pass(2);
    stage.event(() => stage.world.crash(stage.node(lost)));
    stage.pass(10);
    return stage;
  };

  test("with a replica: the primary is still recovered", () => {
    const stage = open("server7");
    const { world } = stage;
    world.agents.die(world.now, 6, "p1");
    stage.until("a new primary", () => world.agents.promotedOn("p1").length === 1, 20);
    expect(stage.status("server6")).toContain("p1 may be running on server7");
  });

  test("with the primary: a replica is recovered, and none is promoted", () => {
    const stage = open("server6");
    const { world } = stage;
    world.agents.die(world.now, 7, "p1");
    stage.until("a restart", () => world.agents.isRunning(7, "p1"), 20);
    stage.pass(10);
    expect(world.agents.promotedOn("p1")).toEqual([]);
  });
});

test("an instance out of reach counts against clone-max, and the other is recovered", () => {
  const stage = Stage.open(`property stonith-enabled=false
    ${dummy("c1")}
    clone two c1 meta clone-max=2
    location six two 100: server6
    location seven two 100: server7`);
  const { world } = stage;
  stage.attribute("server6", "server7", "maintenance", "on");
  stage.pass(2);
  cutOff(stage);
  world.agents.die(world.now, 6, "c1");
  stage.pass(15);
  expect(stage.hostsOf("c1")).toBe("server6 server7");
});

test("a stop that was ignored is no reason to wait for a node that has shut down", () => {
  const stage = Stage.open(web("meta stateless=true op stop interval=0 on-fail=ignore"));
  const { world } = stage;
  world.agents.exitOf = ({ resource, action }, usual) =>
    resource === "web" && (action === "stop" || usual === 7) ? 1 : usual;
  stage.event(() => world.terminate(stage.node("server7")));
  stage.untilRuns("web", "server8", 20);
  world.agents.exitOf = undefined;
  stage.pass(25);
  world.agents.die(world.now, 8, "web");
  stage.untilRuns("web", "server8", 10);
});

test.each([
  ["quickly", 10],
  ["slowly", 2000],
])(
  "a fence device that answers %s goes on where its manager is restarted, so nothing moves for the balance",
  (_, callMs) => {
    const lines = `primitive bmc stonith:fence_sim\n${dummy("db")}`;
    const stage = Stage.open(`${lines}\nlocation first bmc 100: server7`, {
      nodes: 2,
      isTwoNode: true,
    });
    stage.replace(lines);
    stage.pass(3);
    expect(stage.hostsOf("db")).toBe("server6");
    stage.world.power.callMs = callMs;
    stage.event(() => restartManagers(stage, "server7"));
    stage.untilLogged("Probe found bmc active on server7");
    stage.pass(5);
    expect(stage.log).not.toMatch(/Initiating (start|stop)/);
  },
);

describe("failures after an early monitor", () => {
  const open = (more: string) => {
    const stage = Stage.open(`${DEVICE}
      primitive app systemd:app ${more} op monitor interval=60s
      location home app 100: server7`);
    const { world } = stage;
    const crash = () => {
      const sim = stage.node(stage.hostsOf("app"));
      world.agents.die(world.now, sim.id, "app");
      world.toManager(sim, { kind: "noticed", resource: "app", what: "x", cause: "accident" });
    };
    const failStarts = (fails: (nodeId: number) => boolean) => {
      world.agents.failureRateOf = ({ resource, action }, nodeId) =>
        Number(resource === "app" && action === "start" && fails(nodeId));
    };
    return { stage, crash, failStarts };
  };

  test("a failed start that the cluster takes back is no cleanup, so its doubt stays", () => {
    const { stage, crash, failStarts } = open("");
    stage.untilRuns("app", "server7");
    stage.pass(5);
    failStarts((nodeId) => nodeId === 7);
    crash();
    stage.pass(70);
    expect(stage.log).toContain("Forgetting the failures of app");
    expect(stage.recorded("server6").filter(({ kind }) => kind === "cleanup")).toEqual([]);
  });

  test("move the service at once if another node can run it", () => {
    const { stage, crash, failStarts } = open("meta resource-stickiness=1000");
    failStarts((nodeId) => nodeId === 7);
    crash();
    stage.until("a move", () => /^server[68]$/.test(stage.hostsOf("app")), 2);
  });

  test("ban no node for good if the service keeps crashing until its regular monitor", () => {
    const { stage, crash } = open("meta migration-threshold=2");
    for (let count = 0; count < 6; count++) {
      crash();
      stage.pass(4);
    }
    expect(stage.hostsOf("app")).toBe("");
    stage.untilRuns("app", "server7", 40);
  });

  test("fence nobody if starts fail for a while with on-fail=fence", () => {
    const { stage, crash, failStarts } = open("op start interval=0 timeout=60s on-fail=fence");
    failStarts(() => true);
    crash();
    stage.pass(8);
    failStarts(() => false);
    stage.untilRuns("app", "server7", 2);
    expect(stage.world.power.cuts).toBe(0);
  });

  test("are forgotten only once, so a start that keeps failing bans the nodes", () => {
    const { stage, crash, failStarts } = open("");
    failStarts(() => true);
    crash();
    stage.pass(150);
    expect(stage.count("Initiating start operation app_")).toBe(6);
  });
});

describe("a primary on a lost node shows as promoted", () => {
  const open = (more = "") =>
    Stage.open(`property stonith-enabled=false
      ${dummy("p1")} op monitor interval=4s role=Promoted ${more}
      clone led p1 meta promotable=true
      location lead led rule $role=Promoted 100: #uname eq server7`);
  const SHOWN = "Promoted server7 (UNCLEAN)";

  test("after its demotion has failed", () => {
    const stage = open("op demote interval=0 on-fail=block");
    stage.world.agents.broken.add("7 p1 demote");
    stage.configure("location lead led rule $role=Promoted -inf: #uname eq server7");
    stage.pass(5);
    cutOff(stage);
    expect(stage.status("server6")).toContain(SHOWN);
  });

  test("if the node is lost during a refresh in maintenance mode", () => {
    const stage = open();
    stage.configure("property maintenance-mode=true");
    stage.pass(3);
    stage.world.agents.durationOf = () => 3000;
    stage.workload.cleanUp(stage.node("server6"), stage.node("server7"), "p1");
    stage.pass(1);
    cutOff(stage);
    stage.configure("property maintenance-mode=false");
    stage.pass(15);
    expect(stage.status("server6")).toContain(SHOWN);
  });
});
