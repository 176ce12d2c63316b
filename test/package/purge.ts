/** The purge of the originals' packages would delete the files of Quorate's cluster. */
import type { Lab } from "../e2e/hosts.ts";
import type { Packages } from "./builds.ts";
import { derivedSystem } from "./debian.ts";
import { installCommand } from "./manual.ts";
import { ARE_KEPT, edit, SHARED_SETTINGS, systemWithAllOriginals } from "./settings.ts";
import { configure, onAll, onDebian } from "./stage.ts";

const CIB = "/var/lib/pacemaker/cib/cib.xml";
const CONF = "/etc/corosync/corosync.conf";
const LEFTOVERS = "dpkg --list | grep ^.c";

/** logrotate stands for a package that has nothing to do with the cluster. */
const system = (): string =>
  derivedSystem(systemWithAllOriginals(), "aptitude", "apt-get install aptitude logrotate");

const refused = (command: string): string =>
  `if ${command} > /root/said 2>&1; then exit 1; fi; tail -20 /root/said; grep 'Quorate refuses the purge' /root/said`;

const runner =
  (lab: Lab, packages: Packages) =>
  (...lines: readonly string[]): Promise<void> =>
    onAll(lab, packages, `set -ex; ${lines.join("\n")}`);

export async function refusePurge(packages: Packages): Promise<void> {
  await onDebian(packages, { count: 1, system: system() }, async (lab) => {
    const run = runner(lab, packages);
    await run(installCommand(packages.current.debian));
    // Debian's own corosync.conf is no cluster, but a quorum device is a part of one.
    await run("apt-get purge pacemaker-cli-utils", "systemctl enable corosync-qnetd");
    await run(refused("apt-get purge corosync-qnetd"), "systemctl disable corosync-qnetd");
    await configure(lab);
    await run(refused("apt-get purge corosync"));
    await run(edit(`${SHARED_SETTINGS} ${CIB}`), "systemctl enable corosync pacemaker sbd");
    const purges = [
      "apt purge '~c'",
      "apt-get purge pacemaker",
      "apt-get remove --purge sbd",
      "apt-get autoremove --purge pacemaker-common",
      "aptitude -y purge '~c'",
    ];
    for (const purge of purges) await run(refused(purge), ARE_KEPT);
    // aptitude leaves packages selected for a purge, which no later run may carry out.
    for (const other of ["apt-get purge logrotate", "apt-get autoremove --purge"]) {
      await run("echo corosync purge | dpkg --set-selections", other, ARE_KEPT);
    }
    await run(`eval "$(grep '^ *apt install' /root/said)"`, ARE_KEPT);
    await run(`if ${LEFTOVERS}; then exit 1; fi`, "systemctl is-enabled corosync pacemaker sbd");
    await run("apt-get purge quorate", `test -e ${CONF}`, `test ! -e ${CIB}`);
    await run("if ls /etc/apt/apt.conf.d | grep quorate; then exit 1; fi");
  });
}

/** `quorate adopt` makes the same installation. */
export async function refusePurgeBesideArchive(packages: Packages): Promise<void> {
  await onDebian(packages, { count: 1, system: system() }, async (lab) => {
    const run = runner(lab, packages);
    await configure(lab);
    await run(`tar -C /root -xf ${packages.current.archive}`, "/root/quorate-*/install", edit(CIB));
    await run(refused("apt-get purge pacemaker-common"), refused("aptitude -y purge sbd"));
    await run("apt-get remove pacemaker-common", refused("apt purge '~c'"), ARE_KEPT);
    await run("quorate uninstall", "apt purge '~c'", `test ! -e ${CIB}`);
  });
}
