/** The recorder of an address finds every planted overlap, takes no clean move for one, and fails if it has missed something. */
import {
  afterAll,
  beforeAll,
  beforeEach,
  describe,
  expect,
  setDefaultTimeout,
  test,
} from "bun:test";
import { VIRTUAL_ADDRESS } from "../../lib/features/lab/spec.ts";
import { AddressWatch } from "./address-watch.ts";
import { Lab, OUTSIDE, until, whyNot } from "./hosts.ts";

const skip = whyNot(["iproute2"]);
if (skip !== undefined) console.log(`skipped: the recorder of addresses: ${skip}`);
setDefaultTimeout(120_000);

describe.skipIf(skip !== undefined)("the recorder of an address", () => {
  let lab: Lab;
  let watch: AddressWatch;
  const add = (host: string) => lab.must(host, `ip addr replace ${VIRTUAL_ADDRESS}/24 dev eth0`);
  const remove = (host: string) => lab.must(host, `ip addr flush to ${VIRTUAL_ADDRESS}`);
  const signal = (name: string) => lab.must(OUTSIDE, `kill -${name} ${watch.pid}`);
  const findings = async () =>
    (await watch.stop()).map((text) => text.replace(/\d\d:\d\d:\d\d\.\d{6}/g, "TIME"));
  /** While Bun waits in `expect().rejects`, it misses what has already arrived on a pipe. */
  const failure = () => watch.stop().catch(String);
  const holdFor50Ms = (host: string) =>
    lab.must(
      host,
      `a="${VIRTUAL_ADDRESS}/24 dev eth0"; ip addr add $a; sleep 0.05; ip addr del $a`,
    );

  beforeAll(() => {
    lab = Lab.open(`watch${process.pid}`, "2", "--bare");
  });
  afterAll(() => lab?.down());
  beforeEach(async () => {
    await remove("server7");
    await add("server6");
    watch = await AddressWatch.start(lab);
  });

  describe.each([
    ["at once", "CONT"],
    ["only when all is over", "STOP"],
  ])("if it reads %s", (_when, first) => {
    test("finds an overlap of 50 ms, with hosts, times and step", async () => {
      await watch.step("planted");
      await signal(first);
      await holdFor50Ms("server7");
      await signal("CONT");
      await watch.step("afterwards");
      expect(await findings()).toEqual([
        `${VIRTUAL_ADDRESS} was on server6 from TIME (start) to the end, and on server7 from TIME (planted) to TIME (planted)`,
      ]);
    });

    test("accepts quick moves, and sees each", async () => {
      const way = ["server6", "server7", "server6", "server6", "server7"];
      await signal(first);
      for (const [at, next] of way.slice(1).entries()) {
        await remove(way[at]);
        await add(next);
      }
      await signal("CONT");
      expect(await watch.holdersInStep()).toEqual(way);
      await watch.step("at rest");
      expect(await watch.holdersInStep()).toEqual(["server7"]);
      expect(await findings()).toEqual([]);
    });
  });

  test("sees both sides of a split", async () => {
    lab.verb("partition", "server7/server6");
    await holdFor50Ms("server7");
    lab.verb("heal");
    expect(await findings()).toEqual([expect.stringMatching(/server6 .* server7 /)]);
  });

  test("knows that a power cut ends the address, and hears the host again after its boot", async () => {
    lab.verb("kill", "server6");
    await add("server7");
    lab.verb("start", "server6");
    await watch.step("booted");
    await holdFor50Ms("server6");
    expect(await findings()).toEqual([
      expect.stringMatching(/server7 .* server6 from TIME .booted/),
    ]);
  });

  test("counts the address on another interface, until the host is gone", async () => {
    await lab.must("server7", `ip addr add ${VIRTUAL_ADDRESS}/32 dev lo`);
    lab.verb("kill", "server7");
    await until("the kernel has removed the namespace", 60_000, async () =>
      (await lab.must(OUTSIDE, "ip netns list-id")).trim().includes("\n") ? undefined : true,
    );
    lab.verb("start", "server7");
    expect(await findings()).toEqual([expect.stringMatching(/on server7 from .* to TIME/)]);
  });

  test("fails if its process is lost", async () => {
    await signal("KILL");
    expect(await failure()).toMatch("the recorder has ended");
  });

  test("fails if the kernel has dropped events", async () => {
    await signal("STOP");
    await lab.must("server7", "printf 'link set lo alias %s\\n' {1..5000} | ip -batch -");
    await signal("CONT");
    expect(await failure()).toMatch("No buffer space available");
  });
});
