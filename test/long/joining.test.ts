/** What a new host gets from a cluster, when it is refused, and how it gets along with the latest release. */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Lab, whyNotAsRoot } from "../e2e/hosts.ts";
import { Programs } from "../e2e/programs.ts";
import { whyNoLoopDevices, whyNoWatchdogs } from "../e2e/rights.ts";
import { SharedDisk } from "../e2e/shared-disk.ts";
import { isReleaseMissing, LATEST_RELEASE } from "../releases/build.ts";
import { CLOSE_RING_PORT, CONF, interrupt, joinLine, SLOW_MS, settled } from "./changing-hosts.ts";

const skip = whyNotAsRoot() ?? whyNoWatchdogs() ?? whyNoLoopDevices();
if (skip !== undefined) console.log(`joining skipped: ${skip}`);
setDefaultTimeout(2 * SLOW_MS);

describe.skipIf(skip !== undefined)("a cluster with fencing", () => {
  let disk: SharedDisk;
  let lab: Lab;

  beforeAll(async () => {
    disk = new SharedDisk();
    lab = Lab.open(`joining${process.pid}`, "3", "--bare", "--bind", disk.folder);
    await lab.must(
      "server6",
      `ln -s ${disk.path} /run/disk; sbd -d /run/disk -1 10 create; mkdir -p /etc/default /etc/pacemaker
       printf 'SBD_DEVICE=/run/disk\\nSBD_OPTS="-n server6"\\n' > /etc/default/sbd; echo secret > /etc/pacemaker/authkey
       quorate init --name web && crm -F configure primitive power stonith:fence_lab pcmk_host_list=server6,server7`,
    );
  });
  afterAll(() => {
    lab.down();
    disk.remove();
  });

  test("a host without the sbd disk is refused even by force; with it, it gets the settings and keys", async () => {
    const line = await joinLine(lab, "server6");
    const refused = await lab.sh("server7", `${line} --force`);
    expect(refused.stderr).toContain("server7 cannot read the sbd disk /run/disk");
    await lab.must("server7", `test ! -e ${CONF} -a ! -e /etc/default/sbd`);
    await lab.must("server7", `ln -s ${disk.path} /run/disk; ${line}`);
    expect(await lab.must("server7", "cat /etc/pacemaker/authkey")).toBe("secret\n");
    expect(await lab.must("server7", "test -e /run/sbd.pid && sbd list")).toContain("server7");
  });

  test("a host that no device covers needs --force, and keeps its own path to the disk", async () => {
    const line = await joinLine(lab, "server7");
    await lab.must(
      "server8",
      `mkdir -p /etc/default; echo SBD_DEVICE=${disk.path} > /etc/default/sbd`,
    );
    expect((await lab.sh("server8", line)).stderr).toContain("no fence device could fence server8");
    expect((await lab.sh("server8", `${line} --force`)).text).toMatch(
      /^warning: no fence.*Online: /s,
    );
    expect(await lab.must("server8", "cat /etc/default/sbd")).not.toContain("/run/disk");
  });

  test("a node that is lost can be removed once it is confirmed down, or fenced", async () => {
    await settled(lab, lab.hosts);
    lab.verb("kill", "server8");
    await lab.until("server6", "crm_mon -1 | grep -q UNCLEAN");
    const refused = await lab.sh("server6", "quorate remove --force server8");
    expect(refused.stderr).toContain("may still run resources");
    await lab.must("server6", "stonith_admin --confirm server8 && quorate remove server8");
    lab.verb("kill", "server7");
    await lab.until("server6", "crm_mon -1 | grep -q 'OFFLINE.*server7'");
    expect(await lab.must("server6", "quorate remove server7")).toContain("Online: server6\n");
  });
});

test.skipIf(skip !== undefined).each([1, 2])(
  "a host that never arrives in a cluster of %d is taken out, without fencing or a loss of quorum",
  async (count) => {
    const lab = Lab.open(`unseen${process.pid}`, String(count + 1), "--bare");
    const [members, newcomer] = [lab.hosts.slice(0, -1), lab.hosts.at(-1)];
    try {
      await lab.must("server6", "quorate init --name web");
      for (const host of members.slice(1)) await lab.must(host, await joinLine(lab, "server6"));
      await lab.must(
        "server6",
        `crm configure primitive power stonith:fence_lab; crm configure property stonith-enabled=true
         crm configure primitive d ocf:pacemaker:Dummy && crm_resource --wait`,
      );
      await lab.must(newcomer, CLOSE_RING_PORT);
      await interrupt(lab, newcomer, await joinLine(lab, "server6"), "[ -e /run/corosync.pid ]");
      await lab.until("server6", `! grep -q ${newcomer} ${CONF}`, SLOW_MS);
      await settled(lab, members);
      expect(await lab.must("server6", "crm_mon -1")).not.toContain(newcomer);
      await lab.must(newcomer, `test ! -e ${CONF}`);
      const history = await lab.must("server6", "quorate history --resource d --kind operation");
      expect(history).toContain("d started");
      expect(history).not.toContain("d stopped");
    } finally {
      lab.down();
    }
  },
);

test.skipIf(skip !== undefined)(
  "a host gets the settings of the watchdog, and needs one",
  async () => {
    const lab = Lab.open(`guarded${process.pid}`, "2", "--bare");
    const setDevice = (path) =>
      `mkdir -p /etc/default; echo SBD_WATCHDOG_DEV=${path} > /etc/default/pacemaker`;
    try {
      await lab.must(
        "server6",
        `${setDevice("/dev/watchdog")}; echo SBD_WATCHDOG_TIMEOUT=30 >> /etc/default/pacemaker`,
      );
      await lab.must("server6", "quorate init --name web");
      const line = await joinLine(lab, "server6");
      const refused = await lab.sh("server7", `${setDevice("/dev/missing")}; ${line} --force`);
      expect(refused.stderr).toContain("server7 has no watchdog /dev/missing");
      await lab.must("server7", `rm /etc/default/pacemaker; ${line}`);
      expect(await lab.must("server7", "cat /etc/default/pacemaker")).toContain('TIMEOUT="30"');
      await lab.until("server7", "ls -l /proc/[0-9]*/fd 2> /dev/null | grep -q watchdog");
    } finally {
      lab.down();
    }
  },
);

const mixed = "hosts join in both directions, and either release changes the key";
describe.skipIf(skip !== undefined || isReleaseMissing(mixed))("with the latest release", () => {
  test(mixed, async () => {
    const folder = mkdtempSync(join(tmpdir(), "programs-"));
    const lab = Lab.open(`mixed${process.pid}`, "3", "--bare", "--bind", folder);
    try {
      await new Programs(lab, folder).install("server7", LATEST_RELEASE);
      await lab.must("server6", "quorate init --name web");
      await lab.must("server7", await joinLine(lab, "server6"));
      await lab.must("server8", await joinLine(lab, "server7"));
      await settled(lab, lab.hosts);
      for (const host of ["server6", "server7"]) await lab.must(host, "quorate rekey");
      await settled(lab, lab.hosts);
      await lab.must("server6", "quorate remove server8");
      await lab.until("server8", `test ! -e ${CONF}`);
      await lab.must("server8", await joinLine(lab, "server6"));
      await settled(lab, lab.hosts);
    } finally {
      lab.down();
      rmSync(folder, { recursive: true });
    }
  });
});
