/** `quorate adopt` on clusters that pcs has set up, with Pacemaker 2.1 and 3.0: with remote nodes, a quorum device, sbd and watchdogs. */
import { afterEach, describe, expect, setDefaultTimeout, test } from "bun:test";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { whyNotAsRoot } from "../e2e/hosts.ts";
import { whyNoLoopDevices, whyNoWatchdogs } from "../e2e/rights.ts";
import { settingsFor } from "../matrix.ts";
import { need } from "../package/run.ts";
import { RealCluster } from "./real-clusters.ts";

const skip = whyNotAsRoot() ?? whyNoWatchdogs() ?? whyNoLoopDevices();
if (skip !== undefined) console.log(`e2e of quorate adopt on real clusters skipped: ${skip}`);
setDefaultTimeout(1_200_000);

const SET_UP = "pcs cluster setup real";
const START = "pcs cluster start --all --wait=200";
const POWER = "pcs stonith create power fence_lab";
const create = (id, node) => [
  `pcs resource create ${id} ocf:test:Note`,
  `pcs constraint location ${id} prefers ${node}=100`,
];

let cluster: RealCluster | undefined;
let cleanUp = () => {};
afterEach(() => {
  cluster?.lab.down();
  cleanUp();
  [cluster, cleanUp] = [undefined, () => {}];
});

const DEBIANS = [
  [13, "3.0.0"],
  [12, "2.1.5"],
];

describe.skipIf(skip !== undefined)("on Debian", () => {
  test.each(settingsFor(0, DEBIANS))(
    "%d: three nodes are adopted, changed, failed over and given back",
    async (release, original) => {
      cluster = await RealCluster.boot("a3", release, 3, 3);
      await cluster.run(`${SET_UP} server6 server7 server8 --enable`, START, POWER);
      await cluster.run(
        ...create("web", "server8"),
        "pcs resource create db ocf:test:Note promotable",
      );
      await cluster.shows("Promoted: . server");

      const agent = "/usr/lib/ocf/resource.d/test/Note";
      await cluster.run("pcs property set maintenance-mode=true", "crm_resource --wait");
      await cluster.lab.must("server8", `mv ${agent} /root`);
      const [refusal] = await cluster.adopt("");
      expect(refusal.text).toMatch(
        /server8: Quorate would not find the agent ocf:test:Note.*\nNothing was changed/,
      );
      await cluster.lab.must("server8", `mv /root/Note ${agent}`);
      await cluster.run("pcs property unset maintenance-mode");

      await cluster.handOver("", "quorate");
      await cluster.run(...create("mail", "server7"), "pcs resource ban web server7");
      await cluster.shows("mail.*Started server7");
      cluster.lab.verb("kill", "server8");
      await cluster.shows("web.*Started server6");
      expect(cluster.lab.verb("log")).toMatch(/ reboot server8 /);
      await cluster.shows("Online: . server6 server7 server8");
      await cluster.handOver("--back", original);
      await cluster.run("pcs resource disable mail --wait");
    },
  );

  test.each(settingsFor(1, DEBIANS))(
    "%d: remote and guest nodes keep their services and attributes",
    async (release, original) => {
      cluster = await RealCluster.boot("ar", release, 4, 2);
      await cluster.run(
        `${SET_UP} server6 server7`,
        START,
        POWER,
        "pcs cluster node add-remote server8",
      );
      await cluster.run(
        "pcs resource create machine ocf:test:Note",
        "pcs cluster node add-guest server9 machine",
      );
      await cluster.run("pcs constraint location machine avoids server8");
      await cluster.shows("RemoteOnline: . server8");
      await cluster.run(...create("far", "server8"), ...create("inside", "server9"));
      await cluster.run("pcs resource meta far maintenance=false is-managed=true");
      await cluster.run(
        "crm_attribute --node server8 --lifetime reboot --name colour --update red",
      );
      await cluster.shows("inside.*Started server9");
      await cluster.shows("far.*Started server8");
      for (const [options, version] of [
        ["", "quorate"],
        ["--back", original],
        ["", "quorate"],
      ]) {
        await cluster.handOver(options, version);
        expect(await cluster.run("attrd_updater -Q -n colour -N server8")).toContain('value="red"');
      }
      expect(cluster.lab.verb("log")).not.toMatch(/ (reboot|off) /);
    },
  );

  test.each(settingsFor(2, DEBIANS))(
    "%d: two nodes with a quorum device and sbd on a disk are still fenced",
    async (release, original) => {
      const folder = mkdtempSync(join(tmpdir(), "disk-"));
      need(["truncate", "-s", "4M", `${folder}/file`]);
      const loop = need(["losetup", "--find", "--show", `${folder}/file`]).trim();
      cleanUp = () => {
        need(["losetup", "-d", loop]);
        rmSync(folder, { recursive: true });
      };
      const disk = `${folder}/disk`;
      need(["cp", "-a", loop, disk]);
      cluster = await RealCluster.boot("aq", release, 3, 2, "--bind", folder);
      // Debian runs the server as a user of its own, which pcs does not know.
      await cluster.lab.must(
        "server8",
        "pcs qdevice setup model net; chown -R coroqnetd: /etc/corosync/qnetd; pcs qdevice start net",
      );
      await cluster.run(
        `${SET_UP} server6 server7 --enable`,
        `sbd -d ${disk} -1 15 -4 30 create`,
        `pcs stonith sbd enable device=${disk} --no-watchdog-validation`,
        START,
        "pcs --request-timeout=150 quorum device add model net host=server8 algorithm=ffsplit",
        `pcs stonith create disk fence_sbd devices=${disk} power_timeout=60`,
        ...create("web", "server7"),
      );
      await cluster.shows("web.*Started server7");
      await cluster.handOver("", "quorate");
      expect(await cluster.lab.must("server8", "corosync-qnetd-tool -lv")).toMatch(
        /TLS active:\s+Yes \(client/,
      );
      await cluster.lab.power("off", "server7");
      await cluster.shows("web.*Started server6");
      await cluster.lab.power("on", "server7");
      await cluster.shows("Online: . server6 server7");
      await cluster.handOver("--back", original);
      for (const node of cluster.nodes) await cluster.awaits("pgrep -f '^sbd: watcher: /'", node);
    },
  );

  test.each(settingsFor(3, DEBIANS))(
    "%d: watchdogs alone still fence, and no handover resets a node",
    async (release, original) => {
      cluster = await RealCluster.boot("aw", release, 3, 3);
      await cluster.run(
        `${SET_UP} server6 server7 server8 --enable`,
        "pcs stonith sbd enable SBD_WATCHDOG_TIMEOUT=15 --no-watchdog-validation",
        START,
        "pcs property set stonith-watchdog-timeout=30",
        ...create("web", "server8"),
        "pcs constraint location web avoids server7",
      );
      await cluster.shows("web.*Started server8");
      await cluster.handOver("", "quorate");
      // A node that can stop its services need not be reset.
      await cluster.lab.must("server8", "touch /run/stuck");
      const pid = cluster.lab.pidOf("server8");
      cluster.lab.verb("cut", "server8");
      await cluster.shows("web.*Started server6");
      expect(cluster.lab.pidOf("server8")).not.toBe(pid);
      cluster.lab.verb("mend", "server8");
      await cluster.shows("Online: . server6 server7 server8");
      await cluster.handOver("--back", original);
      const before = await cluster.notes();
      // Longer than the watchdog's timeout.
      await Bun.sleep(20_000);
      expect(await cluster.notes()).toEqual(before);
    },
  );
});
