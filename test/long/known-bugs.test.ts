/** The entries of docs/reference/known-bugs.md that need a host with systemd. */
import { describe } from "bun:test";
import { dirname } from "node:path";
import type { Host } from "../e2e/host.ts";
import { BINARY, Lab, whyNotAsRoot } from "../e2e/hosts.ts";
import { knownBug } from "../known-bugs/known-bug.ts";
import { debianSystem } from "../package/debian.ts";

const skip = whyNotAsRoot();
if (skip !== undefined) console.log(`skipped: known bugs on hosts: ${skip}`);

/** The start and the stop of this unit last as long as /run/hold exists. */
const SLOW_UNIT = `cat > /etc/systemd/system/slow.service <<END
[Service]
ExecStartPre=/bin/sh -c "while test -e /run/hold; do sleep 1; done"
ExecStart=/bin/sleep infinity
ExecStop=/bin/sh -c "while test -e /run/hold; do sleep 1; done"
END`;

async function onNewCluster<Outcome>(play: (host: Host) => Promise<Outcome>): Promise<Outcome> {
  const words = ["1", "--root", debianSystem(), "--bind", dirname(BINARY)];
  const lab = Lab.open(`bugs${process.pid}`, ...words);
  try {
    const host = lab.host("server6");
    await host.until("it has booted", "systemctl is-active multi-user.target");
    await host.must(`${SLOW_UNIT}\n${BINARY} install --systemd && crm cluster init -y`);
    return await play(host);
  } finally {
    lab.down();
  }
}

async function managerReturns(host: Host): Promise<boolean> {
  return (await host.sh("sleep 20; pidof pacemakerd")).exit === 0;
}

describe.skipIf(skip !== undefined)("on a host", () => {
  knownBug("A cancelled stop of corosync leaves no manager", {
    play: () =>
      onNewCluster(async (host) => {
        await host.must("crm -w configure primitive slow systemd:slow");
        await host.must("touch /run/hold; systemctl stop --no-block corosync");
        await host.until("the stop has begun", "systemctl is-active slow | grep deactivating");
        await host.must("systemctl start --no-block corosync; rm /run/hold");
        return await managerReturns(host);
      }),
    today: false,
    right: true,
  });

  knownBug("A crashed manager waits for a unit that is starting", {
    play: () =>
      onNewCluster(async (host) => {
        await host.must(
          `crm cluster stop && sed -i 's/ver: 0/ver: 1/' /etc/corosync/corosync.conf`,
        );
        await host.must("crm cluster start && touch /run/hold");
        await host.until("it is configured", "crm configure primitive slow systemd:slow");
        await host.until("the start has begun", "systemctl is-active slow | grep activating");
        await host.must("systemctl kill --kill-who=main -s KILL pacemaker");
        const during = await managerReturns(host);
        await host.must("rm /run/hold");
        await host.until("the manager is back", "pidof pacemakerd");
        return during;
      }),
    today: false,
    right: true,
  });

  knownBug("Without file descriptors, corosync keeps a core busy", {
    play: () =>
      onNewCluster(async (host) => {
        // The state shows a process that never sleeps, however busy the machine is.
        const states = await host.must(`pid=$(cat /run/corosync.pid); prlimit -p $pid --nofile=3:
          timeout 5 corosync-cmapctl > /dev/null
          for n in $(seq 50); do cut -d ' ' -f 3 /proc/$pid/stat; sleep 0.1; done`);
        return { isBusy: states.split("R").length > 45 };
      }),
    today: { isBusy: true },
    right: { isBusy: false },
  });
});
