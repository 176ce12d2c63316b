/** A node whose only fencing is a guard that it lacks gets no further service that needs fencing. */
import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { DEVICE, Stage, WEB } from "./stage.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const WATCHDOGS = "property stonith-watchdog-timeout=-1";
const SBD = "primitive D stonith:fence_sbd";
const HELD = "nothing can fence server7";
const DB = "primitive db ocf:pacemaker:Dummy\nlocation db-home db 100: server7";

/** Starts a cluster in which one node has no watchdog. The first node is the controller. */
function withoutWatchdog(configuration: string, lacking = "server7", options = {}): Stage {
  const stage = new Stage({ watchdogMs: 5000, ...options }, 1);
  stage.node(lacking).hasWatchdog = false;
  stage.start("server6", "server7", "server8");
  stage.pass(6);
  change(stage, `${WATCHDOGS}\n${configuration}`);
  return stage;
}

function change(stage: Stage, text: string): void {
  stage.configure(text);
  stage.pass(12);
}

function setSbd(stage: Stage, name: string, mode: "disks" | "none"): void {
  if (mode === "disks") stage.world.power.withSbd.add(name);
  else stage.world.power.withSbd.delete(name);
  stage.world.toManager(stage.node(name), { kind: "sbd", mode });
  stage.pass(3);
}

/** web runs on server7, whose sbd then ends. */
function afterSbdHasEnded(configuration = WEB): Stage {
  const stage = Stage.open(SBD);
  for (const { name } of stage.world.nodes) setSbd(stage, name, "disks");
  change(stage, configuration);
  setSbd(stage, "server7", "none");
  return stage;
}

const elsewhere = expect.stringMatching(/^server[68]$/);

test("a service stays away from a node that has booted without its watchdog, until it has one", () => {
  const stage = Stage.open(`${WATCHDOGS}\n${WEB}`, { watchdogMs: 5000 });
  const reboot = (hasWatchdog: boolean): void => {
    stage.world.terminate(stage.node("server7"));
    stage.pass(8);
    stage.world.crash(stage.node("server7"));
    stage.node("server7").hasWatchdog = hasWatchdog;
    stage.start("server7");
    stage.pass(15);
  };
  reboot(false);
  expect(stage.hostsOf("web")).toEqual(elsewhere);
  expect(stage.status("server8")).toContain(HELD);
  reboot(true);
  expect(stage.hostsOf("web")).toBe("server7");
  expect(stage.status("server8")).not.toContain("Held Back");
});

test("a watchdog that appears later is used without a restart", () => {
  const stage = withoutWatchdog(WEB);
  expect(stage.hostsOf("web")).toEqual(elsewhere);
  stage.world.toManager(stage.node("server7"), { kind: "sbd", mode: "none", spareMs: 5000 });
  stage.untilRuns("web", "server7", 10);
  stage.world.network.partition(new Set([7]), new Set([6, 8]));
  stage.until("web runs elsewhere", () => /^server[68]$/.test(stage.hostsOf("web")));
});

test("a controller without a watchdog still runs services on the others, and fences them", () => {
  const stage = withoutWatchdog(WEB, "server6");
  expect(stage.hostsOf("web")).toBe("server7");
  stage.world.crash(stage.node("server7"));
  stage.untilRuns("web", "server8", 60);
});

test.each([
  ["a device that may know it", DEVICE, "server7"],
  ["a device that lists it", `${DEVICE} params pcmk_host_map=SERVER7:server7`, "server7"],
  ["a device for other nodes", `${DEVICE} params pcmk_host_list=server6`, elsewhere],
  ["a stopped device", `${DEVICE} meta target-role=Stopped`, elsewhere],
  ["the device for watchdogs", "primitive watchdog stonith:fence_watchdog", elsewhere],
  ["no fencing", "property stonith-enabled=false", "server7"],
  ["services that need no fencing", "rsc_defaults requires=quorum", "server7"],
])("a node without a watchdog, with %s", (_, configuration, host) => {
  expect(withoutWatchdog(`${configuration}\n${WEB}`).hostsOf("web")).toEqual(host);
});

test("a clone leaves the node out, and a primary makes way for its dependent", () => {
  const stage = withoutWatchdog(`primitive c1 ocf:pacemaker:Dummy
clone all c1
${DB}
primitive ip ocf:pacemaker:Dummy meta requires=quorum
location ip-home ip 100: server7
colocation together inf: db ip`);
  expect(stage.hostsOf("c1").split(" ").sort()).toEqual(["server6", "server8"]);
  expect(stage.hostsOf("db")).toEqual(elsewhere);
});

describe("when the sbd of a node has ended", () => {
  test("what runs there stays, and a further service comes only when sbd is back", () => {
    const stage = afterSbdHasEnded();
    change(stage, DB);
    expect([stage.hostsOf("web"), stage.hostsOf("db")]).toEqual(["server7", elsewhere]);
    expect(stage.status("server6")).toContain(HELD);
    setSbd(stage, "server7", "disks");
    stage.untilRuns("db", "server7", 10);
  });

  test.each([0, 10])("a new dependent with priority %d pulls nothing away", (priority) => {
    const stage = afterSbdHasEnded();
    const db = `primitive db ocf:pacemaker:Dummy meta priority=${priority}`;
    change(stage, `${db}\ncolocation together inf: db web`);
    expect([stage.hostsOf("web"), stage.hostsOf("db")]).toEqual(["server7", ""]);
  });

  test("an instance that runs there is not promoted", () => {
    const stage = afterSbdHasEnded(
      "primitive p1 ocf:pacemaker:Stateful\nclone all p1 meta promotable=true",
    );
    const primary = (): string => /Promoted: \[ (\S+) \]/.exec(stage.status("server6"))?.[1] ?? "";
    change(stage, "location first all role=Promoted 1000: server6");
    expect(primary()).toBe("server6");
    change(stage, "location better all role=Promoted 5000: server7");
    expect([primary(), stage.hostsOf("p1")]).toEqual([
      "server6",
      expect.stringContaining("server7"),
    ]);
    setSbd(stage, "server7", "disks");
    stage.until("server7 is promoted", () => primary() === "server7", 10);
  });

  test("a member of a group that runs there can be restarted", () => {
    const db = "primitive db ocf:pacemaker:Dummy";
    const stage = afterSbdHasEnded(`${WEB}\n${db}\ngroup both web db`);
    change(stage, `${db} meta target-role=Stopped`);
    expect([stage.hostsOf("web"), stage.hostsOf("db")]).toEqual(["server7", ""]);
    change(stage, `${db} meta target-role=Started`);
    expect([stage.hostsOf("web"), stage.hostsOf("db")]).toEqual(["server7", "server7"]);
  });
});

test.each([
  [true, "server500"],
  [false, expect.stringMatching(/^server[68]$/)],
])("a remote node that can reset itself (%p)", (canReset, host) => {
  const stage = withoutWatchdog("", "server7", { remoteHosts: ["far"] });
  stage.world.remotes.find("far")!.lease.guard = { hasDisks: false, canReset };
  change(
    stage,
    `primitive far ocf:pacemaker:remote
primitive db ocf:pacemaker:Dummy meta resource-stickiness=1000
location db-home db 100: far`,
  );
  expect(stage.hostsOf("db")).toEqual(host);
  expect(stage.status("server6").includes("nothing can fence far")).toBe(!canReset);
});

test("the last node, which has only withdrawn its word, takes over the services", () => {
  const configuration = `${WATCHDOGS}
${WEB}
primitive db ocf:pacemaker:Dummy
location db-home db 100: server6`;
  const stage = Stage.open(configuration, { nodes: 2, hasDevice: true, watchdogMs: 5000 });
  change(stage, "primitive db ocf:pacemaker:Dummy meta is-managed=false");
  stage.world.terminate(stage.node("server7"));
  stage.pass(20);
  expect(stage.hostsOf("web")).toBe("server6");
  change(stage, "primitive more ocf:pacemaker:Dummy");
  expect(stage.hostsOf("more")).toBe("server6");
});
