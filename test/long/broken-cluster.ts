/** The cluster of docs/fencing.md, and what goes wrong with it in docs/troubleshooting.md and docs/recovery.md. */
import { expect } from "bun:test";
import { hostNamed } from "../../lib/features/lab/spec.ts";
import { startBoard, stopBoard } from "../e2e/bmc.ts";
import { allOnline, settledHolder } from "../e2e/cluster.ts";
import type { Lab } from "../e2e/hosts.ts";
import { sectionOf } from "../e2e/manual.ts";
import { joinLine } from "./changing-hosts.ts";
import { asInstalled, installApache } from "./installed.ts";
import { followText, type Setting } from "./pages.ts";
import { sshLab } from "./ssh-hosts.ts";

/** Allows only ssh and replies. The ring is dropped first: its datagrams would pass as replies to those that the host sends. */
export const CLOSED_FIREWALL = `nft -f - <<END
flush ruleset
table inet filter {
  chain input {
    type filter hook input priority filter; policy drop;
    iif lo accept
    udp dport 5405-5412 drop
    ct state established,related accept
    tcp dport 22 accept
  }
}
END`;

/** A service whose process ignores SIGTERM if /etc/stuck exists at its start. */
const REPORTS = `cat > /etc/init.d/reports <<'END'
#!/bin/sh
runs() { kill -0 "$(cat /run/reports.pid)"; } 2> /dev/null
case $1 in
start) runs && exit; [ ! -e /etc/stuck ] || trap '' TERM
  setsid sleep infinity < /dev/null > /dev/null 2>&1 & echo $! > /run/reports.pid ;;
stop) runs || exit 0; kill "$(cat /run/reports.pid)"; sleep 1; ! runs ;;
status) runs || exit 3 ;;
esac
END
chmod +x /etc/init.d/reports`;

/** ipmi_sim does not list its ciphers, and switches the power at once. */
const device = (number: number) =>
  `primitive fence-server${number} stonith:fence_ipmilan params ip=172.25.12.10${number} username=admin password=secret lanplus=1 cipher=3 power_wait=0 pcmk_host_list=server${number} op monitor interval=60s`;

const CONFIGURATION = `crm configure <<END
${[6, 7, 8].map(device).join("\n")}
primitive address IPaddr2 params ip=172.25.12.200 op monitor interval=10s
primitive web apache op monitor interval=10s
group site address web
default-timeouts address web
rsc_defaults migration-threshold=3 failure-timeout=10min
END`;

export async function openCluster(name: string): Promise<Lab> {
  const lab = await sshLab(name, undefined, "--bare", "--autostart", ...asInstalled());
  await installApache(lab);
  await Promise.all(lab.spec.hosts.map((host) => startBoard(lab, host)));
  for (const host of lab.hosts) {
    await lab.must(host, `${REPORTS}; ssh-keyscan server6 > .ssh/known_hosts`);
  }
  await lab.must("server6", "quorate init --name web");
  for (const host of lab.hosts.slice(1)) await lab.must(host, await joinLine(lab, "server6"));
  await lab.must("server6", CONFIGURATION);
  return lab;
}

/** All nodes vote, `quorate check` has no complaint, and the web server answers a client. */
export async function expectHealthy(lab: Lab): Promise<void> {
  await allOnline(lab, "server6");
  await settledHolder(lab);
  expect(await lab.must("server8", "corosync-quorumtool -s")).toMatch(/Expected votes: +3\n/);
  await lab.until("server6", "crm_resource --wait && quorate check --quiet").catch(async () => {
    throw new Error((await lab.sh("server6", "quorate check")).text);
  });
}

const move = (resource: string, host: string) =>
  `crm resource move ${resource} ${host}; crm_resource --wait; crm resource clear ${resource}`;

/** Removes what an earlier section has added, and lets server7 run the web server. */
export async function reset(lab: Lab): Promise<void> {
  const remove = "crm resource stop reports && crm_resource --wait && crm configure delete reports";
  await lab.sh("server6", `${remove}; ${move("site", "server7")}`);
  await settledHolder(lab, (host) => host === "server7");
}

type Events = NonNullable<Setting["events"]>;

const CLUSTER_FILES =
  "/etc/corosync/{corosync.conf,authkey} /var/lib/corosync/* /var/lib/pacemaker/*/*";

function powerEvents(lab: Lab): Events {
  const unplug = async (name: string) => {
    await stopBoard(lab, hostNamed(lab.spec, name));
    await lab.power("off", name);
  };
  const plugIn = async (name: string) => {
    await startBoard(lab, hostNamed(lab.spec, name));
    await lab.power("on", name);
    await lab.until("server6", `crm_mon -1 | grep -q ' Online:.*${name}'`);
  };
  return {
    "server7 loses its power, with its BMC": () => unplug("server7"),
    "server7 has power again": () => plugIn("server7"),
    "server7 loses its power, and its BMC has another password": async () => {
      await lab.must("server6", "cibsecret stash fence-server7 password; crm_resource --wait");
      await unplug("server7");
      await startBoard(lab, hostNamed(lab.spec, "server7"), "changed");
      // A device that ran on server7 is tried on both other nodes. A start that is under way would fail after the manual's cleanup.
      const count = (text: string) => `$(crm_mon -1 | grep -c 'fence-server7${text}')`;
      await lab.until(
        "server6",
        `[ ${count(".*Started server[68]")} = 1 ] || [ ${count(" start on")} = 2 ]`,
      );
    },
    "server7 and server8 lose their power, with their BMCs": () =>
      Promise.all([unplug("server7"), unplug("server8")]),
    "server7 and server8 return, one at a time": async () => {
      await plugIn("server7");
      await plugIn("server8");
    },
    "server8 is installed again": async () => {
      await lab.must("server8", "mv /etc/rc.local /root");
      await lab.must("server6", "stonith_admin --reboot server8");
      await lab.until("server8", `rm -rf ${CLUSTER_FILES}; mv /root/rc.local /etc`);
      await lab.until("server6", "crm_mon -1 | grep -q 'OFFLINE.*server8'");
    },
  };
}

function resourceEvents(lab: Lab): Events {
  const run = (line: string) => lab.must("server6", line);
  const failStop = async (onFail: string) => {
    await lab.must("server8", "touch /etc/stuck");
    await run(`crm configure <<END
primitive reports lsb:reports op monitor interval=10s op stop on-fail=${onFail}
location near reports 100: server8
END
crm_resource --wait`);
    await lab.must("server8", "test -e /run/reports.pid && rm /etc/stuck");
    await run("crm configure delete near; crm resource move reports server6");
    await lab.until("server6", "quorate history --since 1min | grep -q 'reports failed'");
  };
  return {
    "reports does not stop on server8": () => failStop("block"),
    "a failed stop gets server8 fenced": () => failStop("fence"),
    "the service is fixed": () => lab.until("server8", "crm_mon -1 | grep 'server8: standby$'"),
    "all nodes are in standby": () =>
      run("crm node standby server6 server7 server8; crm_resource --wait"),
    "site was moved to server7": () => run("crm resource move site server7"),
    "Apache's configuration on server7 has a mistake": () =>
      lab.sh("server7", "echo 'Lisen 8080' >> /etc/apache2/apache2.conf; crm resource restart web"),
    "someone deletes the web server": async () => {
      await run("crm resource meta web set priority 1");
      await lab.must(
        "server7",
        "crm resource stop web; crm_resource --wait; crm configure delete web",
      );
    },
  };
}

/** Leaves nothing of the cluster but the backup that the guide makes. */
async function reinstallAll(lab: Lab): Promise<void> {
  await lab.must("server6", "cibsecret stash fence-server6 password");
  await followText(sectionOf("first-week", "Back up the cluster"), { lab, facts: {} }, {});
  await lab.must("server6", "crm cluster stop --all");
  for (const host of lab.hosts) await lab.must(host, `rm -rf ${CLUSTER_FILES}`);
  for (const host of lab.hosts.slice(1)) await lab.must(host, "scp server6:/root/backup.tgz /root");
}

export function breakages(lab: Lab): Events {
  const restartAllWith = async (damage: string) => {
    await lab.must("server6", "crm cluster stop --all");
    for (const host of lab.hosts) {
      await lab.must(host, `cd /var/lib/pacemaker/cib && { ${damage}; } && crm cluster start`);
    }
  };
  return {
    ...powerEvents(lab),
    ...resourceEvents(lab),
    "the cluster is stopped on server8": () => lab.must("server8", "crm cluster stop"),
    "the cluster is stopped on server7 and server8": async () => {
      for (const host of ["server8", "server7"]) await lab.must(host, "crm cluster stop");
    },
    "server8 starts behind a closed firewall": async () => {
      await lab.must("server8", `crm cluster stop; ${CLOSED_FIREWALL}`);
      await lab.must("server8", "nft insert rule inet filter input tcp dport 80 accept");
      await lab.must("server8", "crm cluster start");
    },
    "server8 starts with another key": () =>
      lab.must("server8", "crm cluster stop && corosync-keygen && crm cluster start"),
    "a log fills the disk of server8": async () => {
      const room =
        "mount -o remount,size=20m / && fallocate -l $(df -B1 --output=avail / | tail -n 1) /var/log/debug.log";
      await lab.must("server8", room);
      await lab.must("server6", "crm resource meta web set priority 2");
    },
    "all hosts are installed again, and have the backup": () => reinstallAll(lab),
    "all nodes lose their configuration": () => restartAllWith("rm -r *"),
    "the configuration is damaged on all nodes": () =>
      restartAllWith("rm -f *.raw* quorate.seq; echo junk > cib.xml"),
  };
}
