/** What administrators do with the packages, on hosts with a bare Debian. A scene throws an error at the first thing that is wrong. */

import { VIRTUAL_ADDRESS } from "../../lib/features/lab/spec.ts";
import { type Lab, OUTSIDE, until } from "../e2e/hosts.ts";
import { commandsOf } from "../e2e/manual.ts";
import type { Packages } from "./builds.ts";
import { debianSystem, derivedSystem, ORIGINALS } from "./debian.ts";
import { useDpkg } from "./dpkg.ts";
import { useDummies } from "./dummies.ts";
import { installCommand } from "./manual.ts";
import { upgradeAllProcesses } from "./processes.ts";
import { refusePurge, refusePurgeBesideArchive } from "./purge.ts";
import { rpmScenes } from "./rpm.ts";
import { check } from "./run.ts";
import { keepSettingsWithApt } from "./settings.ts";
import {
  ADD_ADDRESS,
  configure,
  INSTALL_MS,
  OutageWatch,
  onAll,
  onDebian,
  settled,
  withToolsInPlace,
} from "./stage.ts";
import { passIdleSbd, takeOverWithSbd, useWatchdogs } from "./takeover.ts";

/** Lists all files with their type, mode and owner, except for the logs and caches of apt, dpkg and journald. */
const LIST_FILES = `find / -xdev \\( -path /var/cache -o -path /var/lib/apt -o -path /var/lib/dpkg -o -path /var/log/apt \\
  -o -path /var/log/journal -o -path /tmp \\) -prune -o -printf '%M %u:%g %p\\n' | sort -k 3`;

/** Returns the files in `after` that are not in `before`, with a + in front, and those only in `before`, with a -. */
function difference(before: string, after: string): readonly string[] {
  const [old, now] = [before, after].map((text) => new Set(text.trimEnd().split("\n")));
  return [
    ...[...now!].filter((line) => !old!.has(line)).map((line) => `+${line}`),
    ...[...old!].filter((line) => !now!.has(line)).map((line) => `-${line}`),
  ];
}

const SERVICES = "corosync pacemaker quorate-web";
const START = [
  ...commandsOf("reference/packages", "Without quorate init"),
  "systemctl enable --now pacemaker",
].join(" && ");

/** Waits for the cluster after the commands of the manual that start it on all hosts. */
async function startCluster(lab: Lab, packages: Packages): Promise<void> {
  await configure(lab);
  await onAll(lab, packages, START);
  await settled(lab, lab.hosts[0]!);
}

/** A file that may be there after a purge: the configuration that the administrator wrote, and the accounts. */
const KEPT =
  /^[+-]\S+ \S+ \/etc\/(corosync|corosync\/(corosync\.conf|authkey)|(passwd|group|shadow|gshadow)-?)$/;
/** Data and configuration, which a removal keeps. */
const DATA =
  /^\+\S+ \S+ \/(etc|var\/lib\/(corosync|pacemaker|systemd)|var\/log\/(pacemaker|corosync|cluster))(\/|$)/;

/** What playbooks do first. It changes nothing, or fails with the reason. */
async function askForOriginals(lab: Lab, packages: Packages): Promise<void> {
  const first = lab.hosts[0]!;
  const state =
    "pgrep -ox corosync; pgrep -ox pacemakerd; dpkg-query -W quorate; crm --version; ls /etc/corosync /etc/default /etc/init.d; dpkg-divert --list | sort";
  const before = await lab.must(first, state);
  await onAll(lab, packages, `apt-get install ${ORIGINALS} && apt-get dist-upgrade`);
  const version = "$(apt-cache madison corosync | awk '{ print $3; exit }')";
  const exact = `apt-get install corosync=${version} 2>&1 | grep 'would remove Quorate'`;
  await onAll(lab, packages, exact);
  const [dummies] = commandsOf("migrate", "Scripts, roles and tutorials").filter((line) =>
    line.includes("dummy"),
  );
  await onAll(lab, packages, `${dummies} && apt-get install ${ORIGINALS} && apt-get dist-upgrade`);
  // What Ansible and Puppet look at.
  await lab.must(first, "apt-cache policy corosync | grep 'Candidate: .*~quorate'");
  await lab.must(first, "dpkg-query --status crmsh | grep 'install ok installed'");
  await onAll(lab, packages, "apt purge '~i~Vquorate'");
  check((await lab.must(first, state)) === before, "asking for the originals has changed the host");
}

/** A boot passes over a host without corosync.conf, and a start by hand fails with the reason. */
async function startUnconfigured(lab: Lab, host: string): Promise<void> {
  await lab.must(
    host,
    "! systemctl start pacemaker && systemctl status corosync | grep corosync.conf.example",
  );
  await lab.must(host, "crm cluster start 2>&1 | grep corosync.conf.example");
  await lab.power("off", host);
  await lab.power("on", host);
  await until(
    `${host} has booted`,
    60_000,
    async () => (await lab.sh(host, "systemctl is-active multi-user.target")).exit === 0,
  );
  await lab.must(host, "! systemctl is-failed corosync pacemaker");
}

async function installAndRemove(packages: Packages): Promise<void> {
  await onDebian(packages, 3, async (lab) => {
    const [first = "", second = "", third = ""] = lab.hosts;
    const before = await lab.must(first, LIST_FILES);
    await onAll(lab, packages, installCommand(packages.current.debian));
    await startUnconfigured(lab, third);
    const idle = await lab.sh(
      first,
      `systemctl is-active ${SERVICES}; systemctl is-enabled quorate-web`,
    );
    check(!/^(active|enabled)$/m.test(idle.stdout), `a service started by itself:\n${idle.text}`);
    await lab.must(first, "systemctl is-enabled corosync && systemctl is-enabled pacemaker");
    await startCluster(lab, packages);
    await lab.must(first, ADD_ADDRESS);
    await settled(lab, second, "service");
    await lab.must(first, "logrotate --debug /etc/logrotate.conf");
    await lab.must(first, "systemctl enable --now quorate-web");
    await lab.must(
      OUTSIDE,
      `curl -fsk https://${lab.spec.hosts[0]!.address}:7630/ | grep -q '<html'`,
    );

    lab.verb("kill", third);
    lab.verb("start", third);
    await settled(lab, third, "service");

    const watch = new OutageWatch(lab);
    await lab.must(first, "apt-get remove quorate");
    const left = await lab.sh(first, "pidof quorate corosync pacemakerd; ip -o addr");
    check(!/^\d+( \d+)*$/m.test(left.stdout), `a daemon is still running:\n${left.text}`);
    check(!left.stdout.includes(`${VIRTUAL_ADDRESS}/`), `the service still runs:\n${left.text}`);
    const removed = difference(before, await lab.must(first, LIST_FILES)).filter(
      (line) => !DATA.test(line),
    );
    check(removed.length === 0, `a removal changed:\n${removed.join("\n")}`);
    await lab.must(first, "apt-get purge quorate");
    const purged = difference(before, await lab.must(first, LIST_FILES)).filter(
      (line) => !KEPT.test(line),
    );
    check(purged.length === 0, `a purge left:\n${purged.join("\n")}`);
    const failed = await lab.must(first, "systemctl --failed --plain --no-legend");
    check(failed === "", `systemd has failed units:\n${failed}`);
    check(watch.outageMs() < MAX_OUTAGE_MS, `the service was away for ${watch.outageMs()} ms`);
  });
}

/** The agent for the lab's power switch, with the installed program. */
const INSTALL_FENCE_LAB = `printf '#!/bin/sh\\nexec quorate lab fence "$@"\\n' > /usr/sbin/fence_lab; chmod 755 /usr/sbin/fence_lab`;

/** Everything that `docs/fencing.md` asks an administrator to type, on hosts that have nothing but Debian. */
async function firstCluster(packages: Packages): Promise<void> {
  await onDebian(packages, 3, async (lab) => {
    const started = performance.now();
    const [first = "", ...others] = lab.hosts;
    await onAll(
      lab,
      packages,
      `${installCommand(packages.current.debian)} && apt-get install -y apache2`,
    );
    await onAll(lab, packages, `systemctl disable --now apache2; ${INSTALL_FENCE_LAB}`);
    let said = await lab.must(first, "quorate init --name web");
    for (const host of others) {
      const [join = ""] = /quorate join \S+ \S+/.exec(said) ?? [];
      await lab.must(host, join);
      said = await lab.must(first, "quorate invite");
    }
    await lab.must(
      first,
      `crm configure primitive power stonith:fence_lab
      crm configure primitive address IPaddr2 params ip=${VIRTUAL_ADDRESS} op monitor interval=10s
      crm configure primitive service apache op monitor interval=10s
      crm configure group site address service`,
    );
    await settled(lab, first, "service");
    // With -q, grep could close the pipe early, and curl would repeat its request for that error.
    const page = `curl -fs --retry 5 --retry-all-errors http://${VIRTUAL_ADDRESS}/ | grep -i '<html'`;
    await lab.must(OUTSIDE, page);
    console.log(
      `  from a bare Debian to a fenced web server: ${Math.round((performance.now() - started) / 1000)} s`,
    );
    const holder = await lab.must(first, "crm_resource --locate --resource service");
    const lost = lab.hosts.find((host) => holder.includes(host)) ?? first;
    lab.verb("kill", lost);
    await lab.must(
      OUTSIDE,
      page.replace("--retry 5", "--retry 60 --retry-delay 1 --connect-timeout 1"),
    );
  });
}

/** For how long a service may be away while it moves from one host to another on this busy machine. */
const MAX_OUTAGE_MS = 3000;

const [UPGRADE] = commandsOf("upgrade", "Node by node");
const [LOWER, DOWNGRADE] = commandsOf("upgrade", "Downgrade");

/** Installs another version on all hosts, and restarts one after the other. Each makes a change while the versions are mixed. */
async function changeVersion(
  lab: Lab,
  packages: Packages,
  { version, debian }: Packages["current"],
  restart: string,
): Promise<void> {
  const daemons = "pgrep -ox corosync && pgrep -ox pacemakerd";
  const running = await lab.must(lab.hosts[0]!, daemons);
  await onAll(lab, packages, withToolsInPlace(`${installCommand(debian)} --allow-downgrades`));
  check((await lab.must(lab.hosts[0]!, daemons)) === running, "the package restarted the cluster");
  for (const host of lab.hosts) {
    await lab.must(host, restart);
    for (const other of lab.hosts) await settled(lab, other, "service");
    const said = await lab.must(
      host,
      "/proc/$(pgrep -ox pacemakerd)/exe --version; /proc/$(pgrep -ox corosync)/exe --version",
    );
    check(
      said.split(`Quorate ${version}`).length === 3,
      `${host} does not run ${version}:\n${said}`,
    );
    await lab.must(host, `crm_attribute --name ${host}-${version} --update done`);
  }
}

async function upgradeAndDowngrade(packages: Packages): Promise<void> {
  const { current, released } = packages;
  await onDebian(packages, 3, async (lab) => {
    const first = lab.hosts[0]!;
    await onAll(lab, packages, installCommand(released.debian));
    await startCluster(lab, packages);
    await lab.must(first, ADD_ADDRESS);
    await settled(lab, first, "service");
    const watch = new OutageWatch(lab);
    await changeVersion(lab, packages, current, UPGRADE);
    await lab.must(first, LOWER);
    await changeVersion(lab, packages, released, DOWNGRADE);
    for (const host of lab.hosts) {
      const changes =
        (await lab.must(host, "cibadmin --query --scope crm_config")).split('value="done"').length -
        1;
      check(changes === 2 * lab.hosts.length, `${host} has only ${changes} of the changes`);
    }
    const outage = Math.round(watch.outageMs());
    console.log(`  the address was away for at most ${outage} ms`);
    check(outage < MAX_OUTAGE_MS, "that is too long");
  });
}

/** Returns what the administrator has configured, in the same form for both kinds of programs. */
async function configurationOf(lab: Lab, host: string): Promise<string> {
  return await lab.must(
    host,
    "cibadmin --query --scope resources; cibadmin --query --scope constraints",
  );
}

async function takeOverAndGoBack(packages: Packages): Promise<void> {
  await onDebian(packages, 2, async (lab) => {
    const first = lab.hosts[0]!;
    await onAll(lab, packages, `apt-get install ${ORIGINALS}`);
    await configure(lab);
    await onAll(
      lab,
      packages,
      "systemctl stop pacemaker; systemctl restart corosync && systemctl start pacemaker",
    );
    await settled(lab, first);
    await lab.must(first, `${ADD_ADDRESS}\ncrm configure location here service 100: ${first}`);
    await settled(lab, first, "service");
    const before = await configurationOf(lab, first);
    for (const line of commandsOf("migrate", "With packages")) {
      await onAll(lab, packages, line.replace(/\S+\.deb/, `./${packages.current.debian}`));
    }
    await settled(lab, first, "service");
    check(
      (await lab.must(first, "crm --version")).includes("Quorate"),
      "the originals are still there",
    );
    check((await configurationOf(lab, first)) === before, "the configuration has changed");
    await lab.must(first, `test "$(crm options text-layout)" = 4.4.1`);
    await askForOriginals(lab, packages);
    for (const line of commandsOf("migrate", "Go back")) await onAll(lab, packages, line);
    await settled(lab, first, "service");
    check(
      !(await lab.must(first, "crm --version")).includes("Quorate"),
      "the originals are not back",
    );
    check(
      (await configurationOf(lab, first)) === before,
      "the configuration has changed on the way back",
    );
    await onAll(lab, packages, "apt-get purge quorate");
    await settled(lab, first, "service");
  });
}

/** Ubuntu runs needrestart in this mode after each `apt`. */
async function updateLibrary(packages: Packages): Promise<void> {
  const install = "apt-get update; apt-get install needrestart";
  const system = derivedSystem(debianSystem(), "needrestart", install);
  await onDebian(packages, { count: 1, system }, async (lab) => {
    const host = lab.hosts[0]!;
    await onAll(lab, packages, installCommand(packages.current.debian));
    await startCluster(lab, packages);
    await lab.must(host, "systemctl start quorate-web");
    const daemons = `systemctl show --property=MainPID ${SERVICES}`;
    const running = await lab.must(host, daemons);
    const said = await lab.must(
      host,
      `cd /usr/lib/x86_64-linux-gnu; cp -p libpthread.so.0 new; mv new libpthread.so.0
      needrestart -l -r a 2>&1`,
      INSTALL_MS,
    );
    check((await lab.must(host, daemons)) === running, `a service was restarted:\n${said}`);
    const deferred = said.split("being deferred")[1] ?? "";
    check(
      SERVICES.split(" ").every((name) => deferred.includes(`${name}.service`)),
      `needrestart has not noticed the update:\n${said}`,
    );
  });
}

/** What nearly every user does, and so runs after each change of the program. */
export const gateScenes = {
  "install, start, remove and purge": installAndRemove,
  "upgrade a running cluster from the latest release node by node, and downgrade it":
    upgradeAndDowngrade,
};

export const scenes: Readonly<Record<string, (packages: Packages) => Promise<void>>> = {
  "the first cluster of the guide": firstCluster,
  ...gateScenes,
  "install over corosync, reconfigure and remove with dpkg alone": useDpkg,
  "the dummy corosync calls corosync.conf changed, and never touches it": useDummies,
  "after an upgrade, no process runs the replaced program": upgradeAllProcesses,
  "an update of a library restarts no service": updateLibrary,
  "take over from corosync and Pacemaker, and go back": takeOverAndGoBack,
  "apt keeps every edited setting": keepSettingsWithApt,
  "apt refuses to purge the originals' leftovers, and its advice gives a clean list": refusePurge,
  "apt refuses to purge the originals beside the archive's installation": refusePurgeBesideArchive,
  ...rpmScenes,
  ...Object.fromEntries(
    ([13, 12] as const).map((release) => [
      `take over from sbd on Debian ${release}, beside pcs and DLM`,
      (packages: Packages) => takeOverWithSbd(packages, release),
    ]),
  ),
  "start with the links of an unused sbd, in both directions": passIdleSbd,
  "fence a remote node by its watchdog alone": useWatchdogs,
};
