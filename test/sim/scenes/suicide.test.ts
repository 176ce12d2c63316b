/** With no-quorum-policy=suicide, nothing is left running on the remote nodes of a member. */
import { expect, test } from "bun:test";
import { DEVICE, Stage, WEB } from "./stage.ts";

const FAR = 500;
const MEMBERS_ONLY = `${DEVICE} params pcmk_host_list="server6 server7 server8"`;
const SERVICES = `property no-quorum-policy=suicide
primitive far ocf:pacemaker:remote op monitor interval=5s timeout=5s
primitive db ocf:pacemaker:Dummy op monitor interval=10s
location line far 100: server6
location home db 100: far`;

function open(configuration: string, options = {}): Stage {
  const stage = Stage.open(`${SERVICES}\n${configuration}`, { remoteHosts: ["far"], ...options });
  expect(stage.hostsOf("db")).toBe(`server${FAR}`);
  return stage;
}

/** The other members die. Returns the seconds until the last one has fenced itself. */
function loseQuorum(stage: Stage): number {
  stage.event(() => {
    for (const name of ["server7", "server8"]) stage.world.crash(stage.node(name));
  });
  return stage.until("server6 is off", () => !stage.node("server6").isUp, 90);
}

const fenced = (stage: Stage): readonly string[] => stage.world.power.calls.map((c) => c.target);

test.each([DEVICE, MEMBERS_ONLY])("the service is stopped first, with %s", (device) => {
  const stage = open(device);
  expect(loseQuorum(stage)).toBeLessThan(10);
  expect([stage.hostsOf("db"), fenced(stage)]).toEqual(["", ["server6"]]);
});

test("it is stopped before a watchdog resets the member", () => {
  const stage = open("property stonith-watchdog-timeout=-1", { watchdogMs: 10_000 });
  loseQuorum(stage);
  expect(stage.hostsOf("db")).toBe("");
});

test("a remote node that cannot stop it is fenced first", () => {
  const stage = open(DEVICE);
  stage.world.agents.broken.add(`${FAR} db stop`);
  expect(loseQuorum(stage)).toBeLessThan(12);
  expect([stage.hostsOf("db"), fenced(stage)]).toEqual(["", ["far", "server6"]]);
});

test("so is one that still runs something after stonith-timeout", () => {
  const stage = open(`${DEVICE}\nproperty stonith-timeout=20s\nrsc_defaults requires=nothing`);
  expect(loseQuorum(stage)).toBeLessThan(32);
  expect([stage.hostsOf("db"), fenced(stage)]).toEqual(["", ["far", "server6"]]);
});

test("the member fences itself even if it can neither stop nor fence the remote node", () => {
  const stage = open(MEMBERS_ONLY);
  stage.world.agents.broken.add(`${FAR} db stop`);
  expect(loseQuorum(stage)).toBeLessThan(12);
  expect(stage.count("it may STILL BE RUNNING there")).toBe(1);
});

test("a remote node in maintenance is left alone", () => {
  const stage = open(DEVICE);
  stage.attribute("server6", "far", "maintenance", "true");
  stage.pass(3);
  expect(loseQuorum(stage)).toBeLessThan(10);
  expect([stage.hostsOf("db"), fenced(stage)]).toEqual([`server${FAR}`, ["server6"]]);
});

test("a remote node on the side with quorum is not fenced, and keeps its service", () => {
  const stage = open(DEVICE);
  stage.world.network.partition(new Set([6]), new Set([7, 8, FAR]));
  stage.pass(90);
  expect(stage.hostsOf("db")).toBe(`server${FAR}`);
  expect(new Set(fenced(stage))).toEqual(new Set(["server6"]));
});

test.each([false, true])(
  "a guest is asked to stop it, and is never fenced (fails: %p)",
  (fails) => {
    const stage = Stage.open(
      `${DEVICE}
property no-quorum-policy=suicide
primitive vm ocf:pacemaker:Dummy meta remote-node=far
primitive db ocf:pacemaker:Dummy
location line vm 100: server6
location home db 100: far`,
      { remoteHosts: ["far"] },
    );
    expect(stage.hostsOf("db")).toBe(`server${FAR}`);
    if (fails) stage.world.agents.broken.add(`${FAR} db stop`);
    expect(loseQuorum(stage)).toBeLessThan(12);
    expect([stage.count("Could not stop db"), fenced(stage)]).toEqual([Number(fails), ["server6"]]);
    if (!fails) expect(stage.hostsOf("db")).toBe("");
  },
);

test.each([false, true])(
  "a majority does not fence itself after a second loss; a pause delays its ring: %p",
  (pauses) => {
    const stage = Stage.open(`${DEVICE}\nproperty no-quorum-policy=suicide\n${WEB}`, { nodes: 5 });
    stage.event(() => stage.world.crash(stage.node("server9")));
    stage.pass(4);
    stage.world.crash(stage.node("server10"));
    if (pauses) stage.world.freezeCorosync(stage.node("server8"), 5000);
    stage.pass(45);
    expect(stage.count("No ring can be formed") > 0).toBe(pauses);
    expect(fenced(stage).toSorted()).toEqual(["server10", "server9"]);
    expect(stage.hostsOf("web")).toBe("server7");
  },
);

test.each([60, 5000])(
  "a stateless service that was just cleaned up stops before its host fences itself, with probes of %d ms",
  (probeMs) => {
    const stage = Stage.open(`${DEVICE} params mode=hangs
    primitive db ocf:pacemaker:Dummy
    primitive ip ocf:pacemaker:Dummy meta stateless=true
    location home ip 100: server7
    property no-quorum-policy=fence`);
    const { world } = stage;
    world.agents.durationOf = ({ action }) => (action === "monitor" ? probeMs : undefined);
    stage.event(() => world.network.partition(new Set([7]), new Set([6, 8])));
    stage.pass(0.5);
    stage.workload.cleanUp(stage.node("server7"), stage.node("server7"), "ip");
    stage.untilLogged("Result of stop operation for ip on server7: ok", 20);
    stage.untilLogged("server7: Requesting fencing (reboot) of node server7", 20);
    stage.until("a takeover", () => /^server[68]$/.test(stage.hostsOf("ip")), 20);
  },
);
