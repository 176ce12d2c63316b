/**
 * Hosts without a power switch. A host that has lost quorum and does not stop is reset by its watchdog before any other host
 * starts its resources. The watchdogs are the lab's; power.test.ts shows that they cannot reset the machine.
 */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { existsSync } from "node:fs";
import { VIRTUAL_ADDRESS } from "../../lib/features/lab/spec.ts";
import { AddressWatch } from "./address-watch.ts";
import { allOnline, startNodes } from "./cluster.ts";
import { Lab, until, whyNot } from "./hosts.ts";
import { whyNoWatchdogs } from "./rights.ts";

const skip = whyNot() ?? whyNoWatchdogs();
if (skip !== undefined) console.log(`skipped: watchdogs: ${skip}`);

setDefaultTimeout(120_000);

const SETTINGS = "SBD_WATCHDOG_DEV=/dev/watchdog\\nSBD_WATCHDOG_TIMEOUT=5\\n";

describe.skipIf(skip !== undefined)("a host with a watchdog", () => {
  let lab: Lab;
  const log = () => lab.verb("log");
  const holder = (wanted: (hosts: readonly string[]) => boolean) =>
    until(
      "the address is where it should be",
      60_000,
      async () => {
        const hosts = await lab.holders(VIRTUAL_ADDRESS);
        return wanted(hosts) ? hosts[0] : undefined;
      },
      async () => `${await lab.holders(VIRTUAL_ADDRESS)}\n${log()}`,
    );

  beforeAll(async () => {
    lab = Lab.open(`wd${process.pid}`, "3", "--autostart", "--originals");
    // The daemons that started with the hosts do not have these settings yet.
    await allOnline(lab, "server6");
    await Promise.all(lab.hosts.map((host) => lab.must(host, "service corosync stop")));
    for (const host of lab.hosts) {
      await lab.must(host, `mkdir -p /etc/default; printf '${SETTINGS}' > /etc/default/pacemaker`);
    }
    await startNodes(lab);
    await allOnline(lab, "server6");
    const configure = (line: string) => lab.must("server6", `crm configure ${line}`);
    await configure("property stonith-watchdog-timeout=10 no-quorum-policy=freeze");
    await configure(`primitive webip IPaddr params ip=${VIRTUAL_ADDRESS} op monitor interval=10s`);
  });

  test("is reset before others take over if it is cut off and keeps running", async () => {
    const cut = (await holder((hosts) => hosts.length === 1))!;
    const watch = await AddressWatch.start(lab);
    lab.verb("cut", cut);
    const isReset = () => log().includes(`${cut} reboot ${cut} watchdog done`);
    // The host may rejoin and get the address again before the others have waited long enough.
    await holder((hosts) => hosts.length === 1 && isReset());
    lab.verb("mend", cut);
    await allOnline(lab, "server6");
    expect(await watch.stop()).toEqual([]);
  });

  test("disables its watchdog when it is stopped", async () => {
    const before = log();
    await lab.must("server8", "service corosync stop");
    await Bun.sleep(8000);
    expect(log()).toBe(before);
    await lab.must("server8", "service corosync start");
    await allOnline(lab, "server6");
  });

  test("resets itself when an administrator fences it", async () => {
    await lab.must("server8", "touch /run/before");
    await lab.must("server6", "stonith_admin -B server8");
    await lab.until("server8", "test ! -e /run/before");
  });

  test.skipIf(!existsSync("/usr/sbin/sbd"))(
    "stays up as long as Debian's sbd finds it healthy",
    async () => {
      await Promise.all(lab.hosts.map((host) => lab.must(host, "service corosync stop")));
      const before = log();
      const start =
        "set -a; . /etc/default/sbd; (/usr/sbin/sbd -p /run/sbd.pid watch > /dev/null 2>&1 &)";
      for (const host of lab.hosts) {
        const settings = `${SETTINGS}SBD_PACEMAKER=yes\\n`;
        await lab.must(host, `rm /etc/default/pacemaker; printf '${settings}' > /etc/default/sbd`);
        await lab.must(host, `${start}; service corosync start`);
      }
      await allOnline(lab, "server6");
      expect(await lab.must("server6", "stonith_admin -L")).toContain("watchdog");
      // sbd resets a host 9 s after it was last healthy.
      await Bun.sleep(11_000);
      expect(log()).toBe(before);
    },
  );

  afterAll(() => {
    lab?.down();
  });
});
