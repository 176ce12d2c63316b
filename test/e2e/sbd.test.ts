/**
 * Hosts that share a disk, one with our sbd and one with Debian's. Both use the same disk, and each can fence the other. The disk is a
 * file, and all watchdogs are the lab's; power.test.ts shows that they cannot reset the machine.
 */
import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { existsSync } from "node:fs";
import { allOnline, startNodes } from "./cluster.ts";
import { Lab, until, whyNot } from "./hosts.ts";
import { whyNoLoopDevices, whyNoWatchdogs } from "./rights.ts";
import { SharedDisk } from "./shared-disk.ts";

const needs = ["/usr/sbin/sbd", "/usr/sbin/fence_sbd", "/usr/lib/stonith/plugins/external/sbd"];
const missing = needs.find((path) => !existsSync(path));
const skip =
  whyNot() ?? whyNoWatchdogs() ?? whyNoLoopDevices() ?? (missing && `it needs ${missing}`);
if (skip !== undefined) console.log(`skipped: shared disks: ${skip}`);

setDefaultTimeout(90_000);

/** Debian's program, whose watchers for corosync and Pacemaker have nothing to watch here. */
const ORIGINAL = "/usr/sbin/sbd";
const ORIGINAL_SETTINGS = "SBD_PACEMAKER=no SBD_SYNC_RESOURCE_STARTUP=no";
const OURS = "/opt/quorate/bin/sbd";

describe.skipIf(skip !== undefined)("hosts with a shared disk", () => {
  let disk: SharedDisk;
  let lab: Lab;
  /** Returns whether a host is on, and with a file whether it has been since that was created; undefined if not. */
  const isUp = async (host: string, since = "/") => {
    const done = await lab.sh(host, `ls ${since}`).catch(() => undefined);
    return done?.exit === 0 ? true : undefined;
  };
  const MARK = "/run/before";

  beforeAll(async () => {
    disk = new SharedDisk();
    lab = Lab.open(`sbd${process.pid}`, "2", "--originals", "--bind", disk.folder);
    await lab.must("server6", `sbd -d ${disk.path} -1 3 create`);
    const settings = `SBD_DEVICE=${disk.path}`;
    for (const host of lab.hosts) {
      await lab.must(host, `mkdir -p /etc/default; echo ${settings} > /etc/default/sbd`);
      await lab.must(host, `touch ${MARK}`);
    }
    // If both want the same slot and Debian's loses, its second try takes longer than this watchdog allows, and it gives up.
    await lab.must("server7", `${ORIGINAL} -d ${disk.path} allocate server7`);
    const original = `SBD_DEVICE=${disk.path} ${ORIGINAL_SETTINGS} ${ORIGINAL} -p /run/sbd.pid watch`;
    await Promise.all([
      lab.must("server6", "sbd watch"),
      lab.must("server7", `${original} > /dev/null 2>&1`),
    ]);
  });

  test("both programs see the same slots, and read each other's messages", async () => {
    const list = await lab.must("server6", "sbd list");
    expect(list.split("\n").map((line) => line.split("\t")[1])).toContainAllValues([
      "server6",
      "server7",
      undefined,
    ]);
    expect(await lab.must("server7", `${ORIGINAL} -d ${disk.path} list`)).toBe(list);
    const dump = await lab.must("server6", "sbd dump");
    expect(await lab.must("server7", `${ORIGINAL} -d ${disk.path} dump`)).toBe(dump);
    // Returns early if the other host has emptied its mailbox.
    const sent = await lab.sh("server6", "sbd message server7 test");
    expect(sent).toMatchObject({ exit: 0, text: "" });
    await lab.must("server7", `${ORIGINAL} -d ${disk.path} message server6 test & sleep 2`);
    expect(await lab.must("server7", "sbd list")).not.toContain("test");
  });

  test("ours fences a host with Debian's, through fence_sbd", async () => {
    const device = `devices=${disk.path}\nsbd_path=${OURS}\nplug=server7\n`;
    const fence = (action: string) => lab.sh("server6", "fence_sbd", `${device}action=${action}\n`);
    expect(await fence("status")).toMatchObject({ exit: 0, stdout: "Status: ON\n" });
    expect(await fence("off")).toMatchObject({ exit: 0, stdout: "Success: Powered OFF\n" });
    expect(await isUp("server7", MARK)).toBeUndefined();
    expect(await fence("status")).toMatchObject({ exit: 2, stdout: "Status: OFF\n" });
    await lab.power("on", "server7");
  });

  test("Debian's fences a host with ours, which has gone down when the message counts as delivered", async () => {
    await lab.must("server7", `${ORIGINAL} -d ${disk.path} message server6 reset`);
    expect(lab.verb("log")).toMatch(/server6 reboot server6 (watchdog|sysrq) asked/);
    expect(await isUp("server6", MARK)).toBeUndefined();
  });

  test("a disk that vanishes resets nobody while the cluster is healthy", async () => {
    await until("server6 is back", 20_000, () => isUp("server6"));
    await startNodes(lab);
    await allOnline(lab, "server6");
    const before = lab.verb("log");
    disk.vanish();
    // Without the cluster's support, their watchdogs would reset both after 7 s.
    await Bun.sleep(12_000);
    disk.restore();
    await lab.must("server6", "corosync-quorumtool -s | grep 'Quorate:.*Yes'");
    expect(lab.verb("log")).toBe(before);
  });

  test("the cluster fences a host through external/sbd", async () => {
    await lab.must("server7", `touch ${MARK}`);
    const device = `stonith:external/sbd params sbd_device=${disk.path}`;
    await lab.must("server6", `crm configure primitive fencing ${device}`);
    await until("the device is there", 20_000, async () =>
      (await lab.sh("server6", "stonith_admin -l server7")).stdout.includes("fencing")
        ? true
        : undefined,
    );
    await lab.must("server6", "stonith_admin -B server7");
    expect(await isUp("server7", MARK)).toBeUndefined();
    await until("server7 is back", 20_000, () => isUp("server7"));
    await startNodes(lab, ["server7"]);
  });

  test("the daemon starts and stops with the cluster", async () => {
    await lab.must("server7", "sbd list");
    expect((await lab.sh("server7", "sbd stop")).stderr).toContain("stop corosync first");
    await lab.must("server7", "service corosync stop");
    expect((await lab.sh("server7", "ls /run/sbd.pid")).exit).not.toBe(0);
  });

  afterAll(() => {
    lab?.down();
    disk?.remove();
  });
});
