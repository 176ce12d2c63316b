/** The files that an administrator can have edited. No installation, upgrade, removal or way back may change or lose one. */
import { commandsOf } from "../e2e/manual.ts";
import type { Packages } from "./builds.ts";
import { debianSystem, derivedSystem, ORIGINALS } from "./debian.ts";
import { installCommand } from "./manual.ts";
import { configure, onAll, onDebian } from "./stage.ts";

const VARIABLES =
  "{corosync,corosync-qdevice,corosync-qnetd,corosync-notifyd,pacemaker,sbd,crm_mon}";

/** Words for bash: what our daemons read, and what the originals read again after the way back. */
export const SHARED_SETTINGS = [
  `/etc/{default,sysconfig}/${VARIABLES}`,
  "/etc/corosync/{corosync.conf,authkey,uidgid.d/own,service.d/own}",
  "/etc/corosync/{qdevice/net,qnetd}/{certificate.pem,nssdb/cert9.db}",
  "/etc/pacemaker/authkey",
  "/etc/crm/{crm.conf,profiles.yml}",
  "/etc/logrotate.d/{corosync,pacemaker}",
  "/var/lib/pacemaker/lrm/secrets/database/password",
].join(" ");

export const OWN_SETTINGS =
  "/etc/pam.d/quorate /etc/needrestart/conf.d/quorate.conf /etc/quorate/web-{tokens.json,certificate.pem} /etc/crm/text-layout";

const describe = (files: string): string =>
  `{ stat -c '%n %a %U %G' ${files}; sha256sum ${files}; }`;

/** Returns a script that adds a comment to each file, which it creates if need be, and notes what is there. */
export const edit = (files: string): string => `for file in ${files}; do
  mkdir -p "\${file%/*}"; echo '# Edited' >> "$file"; echo "$file" >> /root/edited
done; ${describe("$(cat /root/edited)")} > /root/settings`;

export const ARE_KEPT = `diff /root/settings <(set +ex; ${describe("$(cat /root/edited)")})`;

const MORE_ORIGINALS = "sbd corosync-qdevice corosync-qnetd";

export function systemWithAllOriginals(): string {
  return derivedSystem(
    debianSystem(),
    "originals",
    `echo force-unsafe-io > /etc/dpkg/dpkg.cfg.d/lab; apt-get update; apt-get install ${ORIGINALS} ${MORE_ORIGINALS}
    systemctl disable corosync pacemaker corosync-qdevice corosync-qnetd`,
  );
}

export async function keepSettingsWithApt(packages: Packages): Promise<void> {
  const { current, released } = packages;
  await onDebian(packages, { count: 1, system: systemWithAllOriginals() }, async (lab) => {
    // Where dpkg asks about an edited file, the administrator takes the default.
    const keeping = (line: string): Promise<void> =>
      onAll(lab, packages, `set -e; yes '' | { ${line}; }; ${ARE_KEPT}`);
    await configure(lab);
    await keeping(edit(`${SHARED_SETTINGS} /var/lib/pacemaker/cib/cib.xml`));
    await keeping(installCommand(current.debian));
    await keeping(edit(OWN_SETTINGS));
    await keeping("apt install ./dummy/*.deb");
    await keeping(`${installCommand(released.debian)} --allow-downgrades`);
    await keeping(installCommand(current.debian));
    await keeping("apt purge '~i~Vquorate'");
    await keeping("apt remove quorate");
    await keeping(installCommand(current.debian));
    const [unpin = "", , originals = ""] = commandsOf("migrate", "Go back");
    // This CIB is only a comment, so the originals' packages must start nothing.
    await keeping("printf '#!/bin/sh\\nexit 101\\n' | install /dev/stdin /usr/sbin/policy-rc.d");
    await keeping(`${unpin}; ${originals} ${MORE_ORIGINALS}; test ! -L /usr/sbin/corosync`);
  });
}
