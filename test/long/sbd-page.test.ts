/** Follows docs/fencing.md "Watchdogs and sbd", and then replaces a lost disk as docs/recovery.md says. */
import { expect, test } from "bun:test";
import { Lab, whyNotAsRoot } from "../e2e/hosts.ts";
import { sectionOf } from "../e2e/manual.ts";
import { whyNoLoopDevices, whyNoWatchdogs } from "../e2e/rights.ts";
import { SharedDisk } from "../e2e/shared-disk.ts";
import { joinLine, SLOW_MS } from "./changing-hosts.ts";
import { followText } from "./pages.ts";
import { NOTING_AGENT, noted } from "./ssh-hosts.ts";

const skip = whyNotAsRoot() ?? whyNoWatchdogs() ?? whyNoLoopDevices();
if (skip !== undefined) console.log(`the guide to sbd is skipped: ${skip}`);

test.skipIf(skip !== undefined)(
  "sbd is set up, fences, and gets a new disk without stopping a service",
  async () => {
    const disks = [new SharedDisk(), new SharedDisk()];
    const binds = disks.flatMap(({ folder }) => ["--bind", folder]);
    const lab = Lab.open(
      `sbdpage${process.pid}`,
      "--bare",
      "--autostart",
      "--resource-agents",
      ...binds,
    );
    const world = { lab, facts: {} };
    const links = disks.map(({ path }, at) => `ln -s ${path} /dev/disk/by-id/sbd-${at + 1}`);
    const udev = `mkdir -p /dev/disk/by-id; ${links.join("; ")}; touch /run/noted`;
    const pids = () => lab.hosts.map((host) => lab.pidOf(host));
    try {
      for (const host of lab.hosts) {
        await lab.must(host, `${udev}; sed -i '1a ${udev}' /etc/rc.local; ${NOTING_AGENT}`);
      }
      await lab.must("server6", "quorate init");
      for (const host of lab.hosts.slice(1)) await lab.must(host, await joinLine(lab, "server6"));
      const first = pids();
      await followText(sectionOf("fencing", "Watchdogs and sbd"), world, {});
      const second = pids();
      expect(second.map((pid, at) => pid === first[at])).toEqual([true, true, false]);

      const service = "crm configure primitive web lsb:noting op monitor interval=10s";
      await lab.must("server6", `${service} && crm_resource --wait`);
      await lab.must("server6", "quorate check standby --quiet", SLOW_MS);
      const events = {
        "the sbd disk fails": async () => {
          disks[0]!.vanish();
          // Longer than the watchdog's timeout, so that a node that would reset itself has done so.
          await Bun.sleep(25_000);
        },
      };
      await followText(sectionOf("recovery", "An sbd disk is lost"), world, { events });
      expect(await noted(lab)).toEqual(["start"]);
      expect(pids()).toEqual(second);
      await lab.must("server6", "stonith_admin --reboot server7", SLOW_MS);
      expect(lab.pidOf("server7")).not.toBe(second[1]);
      await lab.until("server6", "crm sbd status && crm resource status web | grep 'running on'");
    } finally {
      lab.down();
      for (const disk of disks) disk.remove();
    }
  },
  600_000,
);
