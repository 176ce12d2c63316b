/** A node that has provably been off is not fenced again, however soon its corosync is back. */
import { describe, expect, test } from "bun:test";
import { DEVICE, Stage, WEB } from "./stage.ts";

const NEVER = Number.POSITIVE_INFINITY;

/** server7 has the service, and will start no further manager. */
function open(configuration = DEVICE, options = {}): Stage {
  const stage = Stage.open(`${configuration}\n${WEB}`, options);
  stage.node("server7").managerBlockedUntil = NEVER;
  return stage;
}

/** From now on, corosync says nothing of its boot, like the original and 0.2.0. */
function useOlderCorosync({ world: { startOptions } }: Stage): void {
  const ofCorosync = startOptions.ofCorosync.bind(startOptions);
  startOptions.ofCorosync = (sim) => ({ ...ofCorosync(sim), boot: undefined });
}

/** Each call of the device does this at once, and answers 15 s later. */
function slowDevice({ world }: Stage, act: () => void, mode: "lies" | "fails" = "lies"): number[] {
  const calls: number[] = [];
  world.power.mode = mode;
  world.power.relay = (call, _from, pass) => {
    if (!call.input?.includes("action=reboot")) return pass(call);
    calls.push(world.now);
    world.after(10, act);
    world.after(15_000, () => pass(call));
  };
  return calls;
}

function reboot({ world }: Stage, bootMs: number): void {
  const sim = world.nodes[1]!;
  world.crash(sim);
  world.after(bootMs, () => world.start(sim));
}

function expectTakeover(stage: Stage, limit = 60): void {
  stage.until("web runs elsewhere", () => /^server[68]$/.test(stage.hostsOf("web")), limit);
  stage.pass(60);
  expect(stage.hostsOf("web")).toMatch(/^server[68]$/);
}

describe.each([100, 2000, 10_000])("a host that boots in %d ms without a manager", (bootMs) => {
  test.each(["crash", "killManager"] as const)("is reset once by a slow device (%s)", (loss) => {
    const stage = open();
    const calls = slowDevice(stage, () => reboot(stage, bootMs));
    stage.event(() => stage.world[loss](stage.node("server7")));
    expectTakeover(stage);
    expect(calls).toHaveLength(1);
  });

  test("is reset once by a quick device", () => {
    const stage = open();
    stage.world.power.bootMs = [bootMs, bootMs];
    stage.event(() => stage.world.killManager(stage.node("server7")));
    expectTakeover(stage);
    expect(stage.world.power.cuts).toBe(1);
  });

  test("is reset once if its corosync states no boot, but was seen to leave", () => {
    const stage = open();
    useOlderCorosync(stage);
    const calls = slowDevice(stage, () => reboot(stage, bootMs));
    stage.event(() => stage.world.killManager(stage.node("server7")));
    expectTakeover(stage);
    expect(calls).toHaveLength(1);
  });
});

test("a manager that comes late joins without another reset", () => {
  const stage = open();
  stage.node("server7").managerBlockedUntil = stage.world.now + 60_000;
  const calls = slowDevice(stage, () => reboot(stage, 2000));
  stage.event(() => stage.world.crash(stage.node("server7")));
  stage.untilRuns("web", "server8", 40);
  stage.untilRuns("web", "server7", 60);
  expect(calls).toHaveLength(1);
});

test("a device that resets the host and then fails is not used again", () => {
  const stage = open(`${DEVICE} params pcmk_reboot_retries=1`);
  const calls = slowDevice(stage, () => reboot(stage, 2000), "fails");
  stage.event(() => stage.world.crash(stage.node("server7")));
  expectTakeover(stage);
  expect(calls.filter((at) => at > calls[0]! + 45_000)).toEqual([]);
  expect(stage.count("Requesting fencing")).toBe(1);
});

test("a node that nobody has seen since the cluster started is reset once", () => {
  const stage = open();
  for (const sim of stage.world.nodes) stage.world.crash(sim);
  const calls = slowDevice(stage, () => reboot(stage, 2000));
  stage.event(() => stage.start("server6", "server8"));
  expectTakeover(stage, 90);
  expect(calls).toHaveLength(1);
});

test("such a node stays in the cluster if its manager is back before the device answers", () => {
  const stage = Stage.open(`${DEVICE}\n${WEB}`);
  for (const sim of stage.world.nodes) stage.world.crash(sim);
  const calls = slowDevice(stage, () => reboot(stage, 2000));
  stage.event(() => stage.start("server6", "server8"));
  stage.untilLogged("Peer server7 was terminated");
  stage.pass(30);
  expect([stage.hostsOf("web"), stage.count("allegedly"), calls.length]).toEqual(["server7", 0, 1]);
});

test("a lost node whose corosync states no boot is reset once more, and no more", () => {
  const stage = open();
  useOlderCorosync(stage);
  const calls = slowDevice(stage, () => reboot(stage, 2000));
  stage.event(() => stage.world.crash(stage.node("server7")));
  expectTakeover(stage, 90);
  expect(calls).toHaveLength(2);
});

test.each(["crash", "killManager"] as const)(
  "the cluster does not wait for ever for a host that its watchdog has reset (%s)",
  (loss) => {
    const stage = open("property stonith-watchdog-timeout=20s", { watchdogMs: 5000 });
    stage.event(() => stage.world[loss](stage.node("server7")));
    stage.pass(loss === "crash" ? 10 : 0);
    stage.start("server7");
    expectTakeover(stage);
    expect(stage.count("Fence operation for server7 failed")).toBe(0);
  },
);

describe("a switch that lies is not believed about a node", () => {
  function expectNoTakeover(stage: Stage): void {
    stage.untilLogged("server7 was reported as fenced, but is still on the ring");
    expect(stage.hostsOf("web")).toBe("server7");
  }

  function restartCorosync(stage: Stage): void {
    stage.world.killCorosync(stage.node("server7"));
    stage.world.after(6000, () => stage.world.start(stage.node("server7")));
  }

  test("whose corosync alone has restarted", () => {
    const stage = open();
    slowDevice(stage, () => restartCorosync(stage));
    stage.event(() => stage.world.killManager(stage.node("server7")));
    expectNoTakeover(stage);
  });

  test.each([false, true])("that was only cut off (older corosync: %p)", (isOlder) => {
    const stage = Stage.open(`${DEVICE}\n${WEB}`);
    const { world } = stage;
    if (isOlder) {
      useOlderCorosync(stage);
      reboot(stage, 100);
      stage.pass(30);
    }
    stage.node("server7").managerBlockedUntil = NEVER;
    slowDevice(stage, () => world.network.heal());
    stage.event(() => world.killManager(stage.node("server7")));
    world.network.partition(new Set([7]), new Set([6, 8]));
    expectNoTakeover(stage);
  });

  test("that has run a manager since its new boot", () => {
    const stage = Stage.open(`${DEVICE}\n${WEB}`);
    const sim = stage.node("server7");
    slowDevice(stage, () => reboot(stage, 100));
    stage.event(() => stage.world.crash(sim));
    stage.untilLogged("Members: server6 server7 server8");
    sim.managerBlockedUntil = NEVER;
    stage.world.killManager(sim);
    stage.untilLogged("Peer server7 was terminated");
    stage.pass(3);
    expect(stage.count("server7 is off")).toBe(0);
  });
});
