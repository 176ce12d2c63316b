/** The manager returns, also while a unit of the cluster takes long to start or to stop. */
import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { dirname } from "node:path";
import type { Host } from "../e2e/host.ts";
import { BINARY, Lab, whyNotAsRoot } from "../e2e/hosts.ts";
import { debianSystem } from "../package/debian.ts";

const skip = whyNotAsRoot();
if (skip !== undefined) console.log(`skipped: slow units: ${skip}`);
setDefaultTimeout(300_000);

/** The start and the stop of this unit last as long as /run/hold exists. */
const SLOW_UNIT = `cat > /etc/systemd/system/slow.service <<END
[Service]
ExecStartPre=/bin/sh -c "while test -e /run/hold; do sleep 1; done"
ExecStart=/bin/sleep infinity
ExecStop=/bin/sh -c "while test -e /run/hold; do sleep 1; done"
END`;
const WITHOUT_VER_0 = "sed -i 's/ver: 0/ver: 1/' /etc/corosync/corosync.conf";

async function onNewCluster(play: (host: Host) => Promise<void>): Promise<void> {
  const words = ["1", "--root", debianSystem(), "--bind", dirname(BINARY)];
  const lab = Lab.open(`units${process.pid}`, ...words);
  try {
    const host = lab.host("server6");
    await host.until("it has booted", "systemctl is-active multi-user.target");
    await host.must(`${SLOW_UNIT}\n${BINARY} install --systemd && crm cluster init -y`);
    await play(host);
  } finally {
    lab.down();
  }
}

describe.skipIf(skip !== undefined)("on a host", () => {
  test("a start of corosync that cancels its stop brings the manager back", () =>
    onNewCluster(async (host) => {
      await host.must("crm -w configure primitive slow systemd:slow");
      await host.must("touch /run/hold; systemctl stop --no-block corosync");
      await host.until("the stop has begun", "systemctl is-active slow | grep deactivating");
      const before = await host.must("pgrep -ox pacemakerd");
      await host.must("systemctl start --no-block corosync; rm /run/hold");
      await host.until("the manager has ended", `test ! -e /proc/${before.trim()}`);
      await host.until(
        "the service runs",
        "systemctl is-active pacemaker && systemctl is-active slow",
      );

      for (const stop of ["systemctl stop pacemaker", "pacemakerd --shutdown"]) {
        await host.must(stop);
        await host.until("its unit has stopped", "systemctl is-active pacemaker | grep inactive");
        await host.must("systemctl start corosync");
        expect((await host.sh("systemctl is-active pacemaker")).stdout).toBe("inactive\n");
        await host.must("systemctl start pacemaker");
        expect(await host.must("systemctl show -p Wants corosync")).toContain("pacemaker");
      }

      await host.must("crm cluster disable");
      expect((await host.sh("systemctl is-enabled pacemaker")).stdout).toBe("disabled\n");
      await host.must(`crm cluster stop && ${WITHOUT_VER_0} && systemctl start corosync; sleep 2`);
      expect((await host.sh("systemctl is-active pacemaker")).stdout).toBe("inactive\n");
    }));

  test("without ver: 0, a crashed manager does not wait for a unit that is starting", () =>
    onNewCluster(async (host) => {
      await host.must(`crm cluster stop && ${WITHOUT_VER_0}`);
      await host.must("crm cluster start && touch /run/hold");
      await host.until("it is configured", "crm configure primitive slow systemd:slow");
      await host.until("the start has begun", "systemctl is-active slow | grep activating");
      await host.must("systemctl kill --kill-who=main -s KILL pacemaker; sleep 1");
      await host.until("the manager is back", "crmadmin --pacemakerd", 20_000);
      expect((await host.sh("systemctl is-active slow")).stdout).toBe("activating\n");
    }));
});
