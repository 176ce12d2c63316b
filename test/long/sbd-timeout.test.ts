/** The cluster goes by the timeout that sbd runs with, whatever its settings file says by now. */
import { afterEach, describe, expect, setDefaultTimeout, test } from "bun:test";
import { Lab, whyNotAsRoot } from "../e2e/hosts.ts";
import { whyNoLoopDevices, whyNoWatchdogs } from "../e2e/rights.ts";
import { SharedDisk } from "../e2e/shared-disk.ts";
import { whyNoPackages } from "../packages.ts";

const skip = whyNotAsRoot() ?? whyNoWatchdogs() ?? whyNoLoopDevices() ?? whyNoPackages(["sbd"]);
if (skip !== undefined) console.log(`skipped: sbd's timeout: ${skip}`);
setDefaultTimeout(300_000);

/** Starts Debian's sbd. With `-c -c`, it does not wait for a cluster before it opens the watchdog. */
const original = (options, device = "/dev/watchdog") => `mkdir -p /etc/default
  printf 'SBD_WATCHDOG_DEV=${device}\\nSBD_WATCHDOG_TIMEOUT=90\\nSBD_PACEMAKER=no\\nSBD_SYNC_RESOURCE_STARTUP=no\\n' > /etc/default/sbd
  (set -a; . /etc/default/sbd; setsid /usr/sbin/sbd ${options} -p /run/sbd.pid watch > /dev/null 2>&1 &)
  until test -s /run/sbd.pid; do sleep 0.1; done`;
const STATED = "crm node attribute server6 show '#watchdog'";
const EDIT = "sed -i s/TIMEOUT=90/TIMEOUT=10/ /etc/default/sbd";

describe.skipIf(skip !== undefined)("after an edit of the file", () => {
  let lab: Lab;
  let disk: SharedDisk;

  function open(hosts: number): void {
    disk = new SharedDisk();
    lab = Lab.open(
      `sbdt${process.pid}`,
      `${hosts}`,
      "--bare",
      "--originals",
      "--bind",
      disk.folder,
    );
  }

  async function openMember(start: string): Promise<void> {
    open(1);
    await lab.must("server6", `crm cluster init -y && crm cluster stop && ${start}; ${EDIT}`);
    await lab.must("server6", "crm cluster start");
    await lab.until("server6", "crm -F configure property stonith-watchdog-timeout=-1");
  }

  afterEach(() => {
    lab.down();
    disk.remove();
  });

  test.each([
    ["its environment", original(""), "90"],
    ["its command line", original("-1 70"), "70"],
    ["its open watchdog", `${original("-c -c")}; sleep 3`, "90"],
  ])("a member states the timeout that sbd has from %s", async (_source, start, stated) => {
    await openMember(start);
    await lab.until("server6", STATED);
    expect(await lab.must("server6", STATED)).toContain(`value=${stated}`);
  });

  test("a member whose sbd has no watchdog states none", async () => {
    await openMember(`${original("-c -c", "/dev/null")}; sleep 3`);
    await lab.until("server6", "grep 'cannot rely on this one' /var/log/*/*.log");
    await lab.must("server6", "crm_resource --wait");
    expect((await lab.sh("server6", STATED)).stdout).not.toMatch(/value=\d/);
  });

  test.each([
    ["Debian's", () => original("-c -c")],
    [
      "our",
      () => `sbd -d ${disk.path} -1 90 create; mkdir -p /etc/default
        printf 'SBD_DEVICE=${disk.path}\\nSBD_WATCHDOG_TIMEOUT=90\\n' > /etc/default/sbd; sbd start`,
    ],
  ])("a remote node with %s sbd accepts only a longer timeout", async (_whose, start) => {
    open(2);
    const key = "mkdir -p /etc/pacemaker /etc/default; printf %4000s lab > /etc/pacemaker/authkey";
    await lab.must("server7", `${key}; ${start()}; ${EDIT}; service pacemaker_remote start`);
    await lab.must(
      "server6",
      `set -e; ${key}; echo SBD_WATCHDOG_DEV=/dev/watchdog > /etc/default/pacemaker; crm cluster init -y
      crm -F configure property stonith-watchdog-timeout=100
      crm -F configure primitive server7 ocf:pacemaker:remote op monitor interval=3s`,
    );
    await lab.until("server6", "crm_mon -1 | grep 'RemoteOnline.*server7'");
    const refusal = "grep -h 'leaving it' /var/log/*/*.log";
    expect(await lab.must("server7", `sleep 2; ${refusal}; true`)).toBe("");
    await lab.must("server6", "crm -F configure property stonith-watchdog-timeout=20");
    await lab.until("server7", refusal);
    expect(await lab.must("server7", refusal)).toContain("the watchdog takes 90s");
  });
});
