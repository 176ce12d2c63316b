/** What may be active on a node is not forgotten with its history, even where the configuration wants no probes. */
import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { isReleaseMissing } from "../../releases/build.ts";
import { COMPUTING_LIMIT_MS } from "../../suite/limits.ts";
import { installBeside } from "../releases.ts";
import { NO_FENCING, takes } from "./holding.ts";
import { DEVICE, Stage } from "./stage.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const FAR = `primitive far ocf:pacemaker:remote op monitor interval=5s
location line far 100: server8`;
const GUEST = `primitive box ocf:pacemaker:Dummy meta remote-node=far
location line box 100: server8`;
const service = (id: string): string =>
  `primitive ${id} ocf:pacemaker:Dummy op monitor interval=5s timeout=90s op start interval=0 timeout=90s op stop interval=0 timeout=90s`;

/** The ways to place a resource on a node that is not to be probed. */
const BLIND = {
  "resource-discovery=never": (id: string, node: string) =>
    `location home-${id} ${id} resource-discovery=never 100: ${node}`,
  "enable-startup-probes=false": (id: string, node: string) =>
    `location home-${id} ${id} 100: ${node}\nproperty enable-startup-probes=false`,
};

/** Returns the names of the hosts on which a resource really runs. */
function hostsOf({ world }: Stage, id: string): string {
  const all = [...world.nodes, ...world.remotes.hosts];
  return all.flatMap((host) => (world.agents.isRunning(host.id, id) ? host.name : [])).join(" ");
}

/** Fails as soon as a resource starts while it runs elsewhere. */
function open(configuration: string, remoteHosts: readonly string[] = []): Stage {
  const stage = Stage.open(configuration, { remoteHosts });
  const { agents } = stage.world;
  agents.watch.started = (nodeId, id) => {
    if (["up", "slow"].includes(id)) expect([id, ...agents.nodesOf(id)]).toEqual([id, nodeId]);
  };
  return stage;
}

const away = (id: string): string => `location away-${id} ${id} 500: server7`;

describe.each(Object.entries(BLIND))("with %s", (_, home) => {
  test.each([DEVICE, NO_FENCING])("the member with the connection dies (%s)", (fencing) => {
    const stage = open(`${fencing}\n${FAR}\n${service("up")}\n${home("up", "far")}`, ["far"]);
    takes(stage, { "slow start": 40_000 });
    stage.configure(`${service("slow")}\n${home("slow", "far")}`);
    stage.untilLogged("Initiating start operation slow_start_0 on far");
    stage.pass(1);
    takes(stage, {});
    stage.world.crash(stage.node("server8"));
    stage.untilLogged("Connected to remote node far");
    stage.configure(`${away("up")}\n${away("slow")}`);
    stage.pass(60);
    expect([hostsOf(stage, "up"), hostsOf(stage, "slow")]).toEqual(["server7", "server7"]);
  });

  test.each([
    ["a member", "server8", ""],
    ["the member with the connection to a guest", "far", GUEST],
  ])("the manager of %s restarts", (_, node, more) => {
    const lines = `${NO_FENCING}\n${more}\n${service("up")}\n${home("up", node)}`;
    const stage = open(lines, more === "" ? [] : ["far"]);
    expect(hostsOf(stage, "up")).toBe(node);
    stage.world.killManager(stage.node("server8"));
    stage.configure(away("up"));
    stage.pass(40);
    expect(hostsOf(stage, "up")).toBe("server7");
  });

  test.each(["server8", "far"])("a running resource is cleaned up on %s", (name) => {
    const lines = `${NO_FENCING}\n${FAR}\n${service("up")}\n${home("up", name)}`;
    const stage = open(`${lines}\nrsc_defaults resource-stickiness=1000`, ["far"]);
    stage.configure(away("up"));
    stage.pass(2);
    stage.workload.cleanUp(stage.node("server6"), { name }, "up");
    stage.pass(10);
    expect(hostsOf(stage, "up")).toBe(name);
    expect(stage.status("server6")).toMatch(new RegExp(`up\\s.*Started ${name}\n`));
  });
});

test("a clone is probed where it ran before its discovery became exclusive to another node", () => {
  const clone = `${service("up")}\nclone all up meta clone-max=1\nlocation home all 100: server8`;
  const stage = open(`${NO_FENCING}\n${clone}`);
  stage.world.killManager(stage.node("server8"));
  stage.configure("location only all resource-discovery=exclusive 500: server7");
  stage.pass(40);
  expect(hostsOf(stage, "up")).toBe("server7");
});

test("resource-discovery=never and a clean-up end the failures of an agent that cannot work on a node", () => {
  const stage = open(NO_FENCING);
  const { agents } = stage.world;
  agents.failureRateOf = ({ environment }) =>
    environment.OCF_RESKEY_CRM_meta_on_node === "server8" ? 1 : undefined;
  stage.configure(`${service("db")}\n${away("db")}`);
  stage.untilLogged("Initiating stop operation db_stop_0 on server8");
  stage.configure("location never db resource-discovery=never -inf: server8");
  stage.pass(5);
  stage.event(() => stage.workload.cleanUp(stage.node("server6"), { name: "server8" }, "db"));
  stage.pass(10);
  expect([stage.count("db_monitor_0 on server8"), hostsOf(stage, "db")]).toEqual([0, "server7"]);
});

test.each(["start", "stop"])(
  "a %s that outlasts its connection is never shown as stopped",
  (task) => {
    const slow = `${service("slow")}\nlocation home slow 100: far`;
    const idle = `${service("idle")} meta target-role=Stopped`;
    const stage = open(`${DEVICE}\n${FAR}\n${idle}\n${task === "stop" ? slow : ""}`, ["far"]);
    takes(stage, { [`slow ${task}`]: 60_000, "idle monitor": 5000 });
    stage.configure(task === "stop" ? away("slow") : slow);
    stage.untilLogged(`Initiating ${task} operation slow_${task}_0 on far`);
    stage.pass(1);
    takes(stage, { "idle monitor": 5000 });
    stage.event(() => stage.world.crash(stage.node("server8")));
    stage.configure(away("slow"));
    const shown = (): string => stage.status("server6", { inactive: true });
    for (let second = 0; second < 50; second++) {
      // Each new membership publishes the history again.
      if (second === 30) stage.start("server8");
      stage.pass(1);
      expect(shown()).toMatch(/slow\s.* far/);
      expect(shown()).toMatch(/idle\s.*Stopped/);
    }
    expect(shown()).toMatch(/slow\s.*Started far \(Monitoring\)/);
    expect(stage.count("slow_start_0")).toBe(0);
    stage.pass(30);
    expect(hostsOf(stage, "slow")).toBe("server7");
    expect(shown()).toMatch(/slow\s.*Started server7\n/);
  },
);

test.skipIf(isReleaseMissing("lost histories beside the latest release"))(
  "the probe is made through a member with the latest release, too",
  () => {
    const stage = new Stage({ remoteHosts: ["far"] }, 1);
    installBeside(stage.world, ["server7"]);
    stage.start("server6", "server7", "server8");
    stage.pass(6);
    const home = BLIND["resource-discovery=never"]("up", "far");
    stage.configure(`${DEVICE}\n${FAR}\nlocation next far 50: server7\n${service("up")}\n${home}`);
    stage.pass(12);
    expect(hostsOf(stage, "up")).toBe("far");
    stage.event(() => stage.world.crash(stage.node("server8")));
    stage.untilLogged("server7: Connected to remote node far");
    stage.configure(away("up"));
    stage.pass(10);
    expect(hostsOf(stage, "up")).toBe("server7");
  },
);
