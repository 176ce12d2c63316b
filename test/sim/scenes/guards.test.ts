/** Self-fencing counts only for a node that has said that it is guarded, and a node that was never seen is fenced first. */
import { expect, test } from "bun:test";
import { element } from "../../../lib/base/xml/node.ts";
import { managerNodes } from "../../../lib/pacemaker/cib/protocol-settings.ts";
import { DEVICE, Stage, WEB } from "./stage.ts";

const SBD = `primitive D stonith:fence_sbd\nproperty no-quorum-policy=freeze\n${WEB}`;

function setSbd(stage, name, mode) {
  if (mode === "disks") stage.world.power.withSbd.add(name);
  else stage.world.power.withSbd.delete(name);
  stage.world.toManager(stage.node(name), { kind: "sbd", mode });
  stage.pass(1);
}

/** No node has sbd, so the service was placed before fencing was enabled. */
function withoutSbd() {
  const stage = Stage.open(`${SBD}\nproperty stonith-enabled=false`);
  stage.configure("property stonith-enabled=true");
  stage.pass(2);
  return stage;
}

function cutOff(stage) {
  stage.event(() => stage.world.network.partition(new Set([7]), new Set([6, 8])));
}

const isTakenOver = (stage) => /^server[68]$/.test(stage.hostsOf("web"));

test.each([[[]], [["watchdog"]], [["disks", "none"]]])(
  "a message on the disks does not fence a node whose sbd was %j",
  (modes) => {
    const stage = withoutSbd();
    for (const mode of modes) setSbd(stage, "server7", mode);
    cutOff(stage);
    stage.untilLogged("Peer server7 was not terminated");
    stage.expectLog(
      "server6 error: Cannot use D to fence (reboot) server7: server7 runs no sbd {any}",
    );
    expect([stage.hostsOf("web"), stage.world.power.calls]).toEqual(["server7", []]);
  },
);

test("the next level fences a node without sbd", () => {
  const stage = Stage.open(`${SBD}\n${DEVICE}\nfencing_topology D F`);
  cutOff(stage);
  stage.until("web runs elsewhere", () => isTakenOver(stage));
  expect(stage.world.power.calls.map(({ device }) => device)).toEqual(["F"]);
});

test("what a node has said about its sbd is known after a restart of the others", () => {
  const stage = withoutSbd();
  for (const { name } of stage.world.nodes) setSbd(stage, name, "disks");
  for (const name of ["server6", "server8"]) stage.world.crash(stage.node(name));
  cutOff(stage);
  stage.start("server6", "server8");
  stage.until("web runs elsewhere", () => isTakenOver(stage));
  expect(stage.node("server7").isUp).toBe(false);
});

/** server8 has never been started. */
function withoutThird(configuration, options = {}) {
  const stage = new Stage(options, 1);
  stage.start("server6", "server7");
  stage.pass(6);
  stage.event(() => stage.configure(configuration));
  return stage;
}

test("a node of corosync.conf that was never seen is listed, and fenced before services start", () => {
  const stage = withoutThird(`${DEVICE}\n${WEB}`);
  expect(stage.status("server6")).toContain("Node server8: UNCLEAN (offline)");
  stage.untilRuns("web", "server7");
  expect(stage.count("Peer server8 was terminated")).toBeGreaterThan(0);
});

test.each(["ignore", "IGNORE"])(
  "with no-quorum-policy=%s, a single node fences them first",
  (policy) => {
    const stage = new Stage({}, 1);
    stage.start("server6");
    stage.pass(6);
    stage.configure(`${DEVICE}\n${WEB}\nproperty no-quorum-policy=${policy}`);
    stage.untilRuns("web", "server6");
    expect(stage.world.power.calls.map(({ target }) => target).sort()).toEqual([
      "server7",
      "server8",
    ]);
  },
);

test("it is spared if it joins within dc-deadtime", () => {
  const stage = withoutThird(`${DEVICE}\n${WEB}`);
  stage.pass(5);
  stage.start("server8");
  stage.untilRuns("web", "server7");
  expect(stage.world.power.calls).toEqual([]);
});

test.each(["stonith-enabled=false", "startup-fencing=false"])(
  "nothing waits for it with %s",
  (option) => {
    const stage = withoutThird(`${DEVICE}\n${WEB}\nproperty ${option}`);
    expect(stage.untilRuns("web", "server7")).toBeLessThan(5);
    expect(stage.world.power.calls).toEqual([]);
  },
);

test("its entry does not come back once it is deleted", () => {
  const stage = withoutThird("property stonith-enabled=false");
  const nodes = () => managerNodes(stage.view("server6").doc.root);
  expect(nodes()).toContain("server8");
  const entry = element("node", { id: "8" });
  stage.workload.request(stage.node("server6"), "cib_delete", "nodes", entry, "");
  stage.pass(2);
  stage.world.crash(stage.node("server7"));
  stage.start("server7");
  stage.pass(5);
  expect(nodes()).not.toContain("server8");
});

test.each([
  [SBD, {}],
  [`${WEB}\nproperty stonith-watchdog-timeout=-1`, { watchdogMs: 5000 }],
])("it has never said that it fences itself (%#)", (configuration, options) => {
  const stage = withoutThird(configuration, options);
  for (const name of configuration === SBD ? ["server6", "server7"] : [])
    setSbd(stage, name, "disks");
  stage.untilLogged("Peer server8 was not terminated");
  expect(stage.hostsOf("web")).toBe("");
  stage.fence("server6", "confirm", "server8");
  stage.untilRuns("web", "server7");
});

test.each([
  ["server7", true],
  ["server6 server8", false],
])("fence_watchdog with the hosts %s decides whose watchdog is relied on", (hosts, isListed) => {
  const device = `primitive watchdog stonith:fence_watchdog params pcmk_host_list="${hosts}" op monitor interval=10s`;
  const stage = Stage.open(`${device}\n${WEB}\nproperty stonith-watchdog-timeout=-1`, {
    watchdogMs: 5000,
  });
  expect(stage.status("server6")).toMatch(/fence_watchdog\):\s+Started/);
  stage.world.crash(stage.node("server7"));
  stage.pass(45);
  expect([isTakenOver(stage), stage.world.power.calls]).toEqual([isListed, []]);
});
