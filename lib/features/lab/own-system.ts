/**
 * Hosts with a system of their own (`quorate lab up --root DIRECTORY`), such as debootstrap makes. They start its /sbin/init, and packages can
 * be installed on them. FOLDER is only read: all changes go to the disk of the host, and end with the lab.
 *
 * systemd needs a control group. Each host has its own, quorate-lab/NAME/HOST, in the hierarchy without controllers, so that it cannot
 * affect the rest of the machine.
 */

import { DENIED_CAPABILITIES } from "../../base/denied-capabilities.ts";
import { shellQuote } from "../../base/shell-quote.ts";
import type { LabHost, LabSpec } from "./spec.ts";
import { command } from "./steps.ts";

const GROUPS = "quorate-lab";

/** Mounts the folder as the root of a host. The disk below it, $R, stores what the host changes. */
export function mountOwnSystem(folder: string): string {
  return `mkdir -p "$R"/changes "$R"/work
mount -t overlay -o ${shellQuote(`lowerdir=${folder}`)},upperdir="$R"/changes,workdir="$R"/work root "$R"`;
}

/** Starts the init of the host as its pid 1. Until then, the shell keeps the words by which lib/features/lab/system/namespace.ts finds the process. */
export function startInit(spec: Pick<LabSpec, "name">, host: LabHost): string {
  const group = `/sys/fs/cgroup/${GROUPS}/${spec.name}/${host.name}`;
  const init = [
    "mount -t cgroup2 cgroup2 /sys/fs/cgroup",
    `exec setpriv --bounding-set ${DENIED_CAPABILITIES} env -i container=quorate-lab /sbin/init`,
  ].join("\n");
  return `echo ${host.name} > /etc/hostname
mount -t cgroup2 cgroup2 /sys/fs/cgroup
mkdir -p ${group}
echo $$ > ${group}/cgroup.procs
umount /sys/fs/cgroup
exec unshare --cgroup sh -euc ${shellQuote(init)} "$0" "$@"`;
}

/** Removes the control groups of a lab that has ended. @param folder an empty folder to mount them on */
export function removeGroups(spec: Pick<LabSpec, "name">, folder: string): string {
  const group = `${folder}/${GROUPS}/${spec.name}`;
  const script = [
    `${command("mount", "-t", "cgroup2", "cgroup2", folder)} 2> /dev/null || exit 0`,
    `[ ! -d ${shellQuote(group)} ] || ${command("find", group, "-depth", "-type", "d", "-exec", "rmdir", "{}", ";")}`,
    `rmdir ${shellQuote(`${folder}/${GROUPS}`)} 2> /dev/null || :`,
  ].join("\n");
  return command("unshare", "--mount", "sh", "-c", script);
}
