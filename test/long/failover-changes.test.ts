/** `quorate failover` on a running cluster, while nodes, a quorum device and sbd come and go. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { VIRTUAL_ADDRESS } from "../../lib/features/lab/spec.ts";
import { AddressWatch } from "../e2e/address-watch.ts";
import { Lab, whyNotAsRoot } from "../e2e/hosts.ts";
import { CONF, interrupt, joinLine, NOTE, SLOW_MS, settled } from "./changing-hosts.ts";

const skip = whyNotAsRoot();
if (skip !== undefined) console.log(`e2e skipped: ${skip}`);
setDefaultTimeout(SLOW_MS);

describe.skipIf(skip !== undefined)("quorate failover", () => {
  let lab: Lab;
  const run = (line: string, host = "server6") => lab.must(host, line);
  const refusal = async (line: string) => {
    const { exit, stderr } = await lab.sh("server6", line);
    expect(exit).not.toBe(0);
    return stderr;
  };
  const inUse = async (key: string) =>
    (await run(`corosync-cmapctl -g ${key}`, "server7")).split(" = ")[1]!.trim();
  const delay = async () => (await run("crm_attribute -q -G -n takeover-delay -d ''")).trim();

  beforeAll(() => {
    lab = Lab.open(`failover${process.pid}`, "--bare", "--autostart");
  });
  afterAll(() => lab.down());

  test("init refuses a time that is too short before it writes anything", async () => {
    expect(await refusal("quorate init --failover 1s")).toContain("the least time is 2s");
    await run(`test ! -e ${CONF} && quorate init`);
    await run(await joinLine(lab, "server6"), "server7");
    await run("crm configure property stonith-enabled=false");
    await run(`crm -w configure primitive vip IPaddr2 params ip=${VIRTUAL_ADDRESS}`);
    await run("corosync-qnetd", "server8");
  });

  test("a device of a new cluster gets timeouts that fit the ring's", async () => {
    await run("quorate qdevice server8");
    expect(await inUse("quorum.device.timeout")).toBe("5000");
    expect(await run("quorate failover")).toContain("within 8.6 s");
  });

  test("a file without timers keeps corosync's defaults until it is asked", async () => {
    await run(`sed -Ei '/token|consensus|timeout/d' ${CONF}`);
    await run("crm corosync push && crm corosync reload");
    expect(await run("quorate failover")).toMatch(/within 16.4 s.* 5.40 s +the quorum device/s);
    expect(await run("quorate failover default")).toContain("within 8.6 s");
    expect(await inUse("runtime.config.totem.consensus")).toBe("4500");
  });

  test("a longer takeover-delay is not cut short unasked", async () => {
    await run("crm configure property takeover-delay=60s");
    expect(await refusal("quorate failover 3s")).toContain("is cut from 60s to 0.97s");
    expect(await delay()).toBe("60s");
  });

  test("the timers shrink and grow, also in a file without a version, and nothing stops", async () => {
    for (const host of ["server6", "server7"]) await run(`sed -i /config_version/d ${CONF}`, host);
    const calm =
      "grep -cE 'Members left|non-primary|A processor failed|not scheduled|Process pause' /var/log/cluster/corosync.log || true";
    const watch = await AddressWatch.start(lab);
    const look = async () => [
      await run(calm),
      await run(calm, "server7"),
      await watch.holdersInStep(),
    ];
    const before = await look();
    for (const [time, token, wait] of [
      ["3s", "530", "970ms"],
      ["30s", "5630", "7042ms"],
      ["default", "1500", ""],
      ["3s", "530", "970ms"],
    ]) {
      await run(`quorate failover ${time} --force`);
      expect([await inUse("runtime.config.totem.token"), await delay()]).toEqual([token, wait]);
      await lab.until("server7", "corosync-quorumtool | grep -c A,V, | grep -q 2");
    }
    await Bun.sleep(3000);
    expect(await look()).toEqual(before);
    await watch.stop();
    expect(await run("corosync-qnetd-tool -lv", "server8")).toMatch(/HB interval:\s+1060ms/);
    expect((await lab.sh("server6", "quorate check")).text).not.toMatch(/token|failover/);
  });

  test("the timers follow a device, and the time grows if that cannot keep it", async () => {
    expect(await refusal("quorate failover 2s")).toContain(
      "with a quorum device; the least time is 2.6s",
    );
    await run("quorate qdevice --remove --force && quorate failover 2s");
    expect((await lab.sh("server6", "quorate qdevice server8")).stderr).toContain(
      "now takes up to 2.6s",
    );
    expect(await inUse("quorum.device.timeout")).toBe("1250");
    await run("crm configure property takeover-delay=60s && quorate qdevice --remove --force");
    expect(await delay()).toBe("60s");
    expect((await lab.sh("server6", "quorate failover 3s")).stderr).toContain("is cut from 60s");
    await run(await joinLine(lab, "server6"), "server8");
    expect(await run("quorate failover", "server8")).toContain("within 3 s");
  });

  test("an interrupted change leaves a wait that covers both timers", async () => {
    await interrupt(lab, "server6", "quorate failover 10s", `test -e ${NOTE}`);
    await settled(lab, lab.hosts);
    expect(await delay()).toBe("14240ms");
    expect((await lab.sh("server6", "quorate check")).text).toContain("a failover can take");
    await run("quorate failover 3s");
  });

  test("nothing changes while a node is down", async () => {
    await lab.power("off", "server8");
    await lab.until("server6", "crm_mon -1 | grep -q OFFLINE");
    expect(await refusal("quorate failover 5s")).toContain("server8 does not answer");
    expect([await inUse("runtime.config.totem.token"), await delay()]).toEqual(["530", "970ms"]);
  });
});
