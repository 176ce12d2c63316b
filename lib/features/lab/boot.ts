/**
 * Starts a lab and its hosts. Everything runs in one outer container (mount, network, pid, UTS and IPC namespaces, and a user
 * namespace for ordinary users). When that ends, everything in it is gone, so nothing is left on the machine. Each host is a
 * container inside it, with its own root (the machine's /usr read-only, a copy of /etc, its own /var, /dev and /run), network and
 * host name. With `--root`, a host has a system of its own instead (own-system.ts).
 *
 * The disk of a host (DISK/HOST) is a file system in the memory of the outer container. Like a real disk it survives a power cut
 * (`kill HOST`); /run, /dev/shm and /tmp do not.
 */
import { shellQuote } from "../../base/shell-quote.ts";
import { installSteps } from "../install/layout.ts";
import type { InstallStep } from "../install/steps.ts";
import { connectHost } from "./cable.ts";
import { bootScript, hostsFile, labConfiguration, webFiles } from "./configuration.ts";
import { mountOwnSystem, removeGroups, startInit } from "./own-system.ts";
import { MOUNT_KERNEL_FILES, standIns } from "./reset-protection.ts";
import {
  BINARY_FOLDER,
  BOOT_SCRIPT,
  type LabHost,
  type LabSpec,
  labNetwork,
  OUTSIDE_ADDRESS,
  PROGRAMS,
} from "./spec.ts";
import { command, type LabStep, writeFile } from "./steps.ts";
import { powerLog, switchFolder, switchSteps } from "./switch.ts";

/** Returns the folder of the disks, which is only visible in the outer container. */
function diskFolder(spec: Pick<LabSpec, "home">): string {
  return `${spec.home}/disk`;
}

/** Returns the disk of a host. Each one is a separate file system, so that it can fill up without affecting the others. */
export function diskOf(spec: Pick<LabSpec, "home">, host: string): string {
  return `${diskFolder(spec)}/${host}`;
}

/** The file that a container creates in the folder of the disks when it is up: ready, ready.server6, … */
const READY = "ready";

/** Returns the file that exists when the lab, or the given host, is up. */
export function readyFile(spec: Pick<LabSpec, "home">, host?: string): string {
  return `${spec.home}/disk/${READY}${host === undefined ? "" : `.${host}`}`;
}

/** The end of a boot script: pid 1 becomes a small shell that reaps orphaned processes until it is killed. */
const REAP =
  'exec sh -c \'sleep infinity & while kill -0 $! 2> /dev/null; do wait; done\' "$0" "$@"';

/** Makes IPv6 addresses usable immediately: in a lab there are no duplicates to detect. */
const NO_ADDRESS_DETECTION = "sysctl -qw net.ipv6.conf.default.accept_dad=0 2>/dev/null || :";

/**
 * Without an address of its own, a bridge uses that of a connected host. It would change when that host is turned off, and the
 * others would not reach the outside until they notice.
 */
const OUTSIDE_MAC = "52:54:00:ac:19:fa";

/** Lays a directory over /usr. It is named as `.`, because commas and colons have a meaning in the options of a mount. */
export function addToUsr(folder: string): string {
  return `(${command("cd", folder)} && mount -t overlay -o ro,lowerdir=.:/usr usr /usr)`;
}

/** Hosts mount a directory for their own agents at /usr/lib/ocf, which a machine without cluster software does not have. */
function provideAgentFolder(spec: LabSpec): string {
  const layer = `${diskFolder(spec)}/lib`;
  return `[ -d /usr/lib/ocf ] || {
    ${command("mkdir", "-p", `${layer}/ocf`)}
    (${command("cd", layer)} && mount -t overlay -o ro,lowerdir=.:/usr/lib lib /usr/lib) 2>/dev/null || :
}`;
}

/** Returns the script for pid 1 of the lab: creates the disks, the bridge and the lab's own address. */
function bootLab(spec: LabSpec): string {
  return [
    "umask 022",
    ...(spec.usr === undefined ? [] : [addToUsr(spec.usr)]),
    command("mount", "-t", "tmpfs", "-o", "mode=755", "quorate-lab", diskFolder(spec)),
    ...spec.hosts.flatMap(({ name }) => [
      command("mkdir", diskOf(spec, name)),
      command("mount", "-t", "tmpfs", "-o", "mode=755", name, diskOf(spec, name)),
    ]),
    provideAgentFolder(spec),
    "mount -t sysfs sysfs /sys 2>/dev/null || :",
    "ip link set lo up",
    `ip link add lab0 address ${OUTSIDE_MAC} type bridge mcast_snooping 0`,
    NO_ADDRESS_DETECTION,
    `ip addr add ${OUTSIDE_ADDRESS}/${labNetwork.bits} brd ${labNetwork.broadcast} dev lab0`,
    "ip link set lab0 up",
    "exec < /dev/null > /dev/null 2>&1",
    command("touch", `${diskFolder(spec)}/${READY}`),
    REAP,
  ].join("\n");
}

/** Creates the device nodes that programs expect. Where creating them is not permitted, those of the machine are mounted. */
const CREATE_DEVICES = `mount -t tmpfs -o mode=755 dev "$R"/dev
mkdir "$R"/dev/pts "$R"/dev/shm "$R"/dev/.nodes
node() {
    mknod -m 666 "$R"/dev/$1 c $2 $3 2>/dev/null && return
    touch "$R"/dev/.nodes/$1
    mount --bind /dev/$1 "$R"/dev/.nodes/$1
    ln -s .nodes/$1 "$R"/dev/$1
}
node null 1 3; node zero 1 5; node full 1 7; node random 1 8; node urandom 1 9; node tty 5 0
ln -s pts/ptmx "$R"/dev/ptmx
ln -s /proc/self/fd "$R"/dev/fd
ln -s fd/0 "$R"/dev/stdin; ln -s fd/1 "$R"/dev/stdout; ln -s fd/2 "$R"/dev/stderr
mount -t devpts -o newinstance,ptmxmode=0666,mode=620 devpts "$R"/dev/pts
mount -t tmpfs -o mode=1777 shm "$R"/dev/shm`;

/** Returns the commands for the first boot of a disk: they create the folders below / and copy the machine's /etc. */
function formatDisk(spec: LabSpec): string {
  const removeConfiguration =
    spec.stack === "quorate"
      ? `rm -rf "$R"/etc/corosync "$R"/etc/pacemaker "$R"/etc/init.d/corosync "$R"/etc/init.d/pacemaker* ` +
        `"$R"/etc/rc?.d/[SK]??corosync* "$R"/etc/rc?.d/[SK]??pacemaker* ` +
        `"$R"/etc/default/corosync "$R"/etc/default/pacemaker "$R"/etc/sysconfig/pacemaker "$R"/etc/default/sbd`
      : ":";
  // An ordinary user has only one id in the container, so files cannot belong to any other account.
  const reduceAccounts = spec.unprivileged
    ? `sed -i '/^[^:]*:[^:]*:0:/!d' "$R"/etc/passwd "$R"/etc/group; echo haclient:x:0: >> "$R"/etc/group; ` +
      `echo hacluster:x:0:0::/:/usr/sbin/nologin >> "$R"/etc/passwd`
    : ":";
  return `mkdir -p "$R"/proc "$R"/sys "$R"/dev "$R"/run "$R"/tmp "$R"/root "$R"/home "$R"/opt "$R"/mnt "$R"/srv "$R"${PROGRAMS} "$R"${BINARY_FOLDER}
mkdir -p "$R"/var/lib "$R"/var/log "$R"/var/cache "$R"/var/spool "$R"/var/www/html "$R"/var/tmp
chmod 700 "$R"/root; chmod 1777 "$R"/var/tmp
ln -s /run "$R"/var/run; ln -s /run/lock "$R"/var/lock
for d in /bin /sbin /lib /lib32 /lib64 /libx32; do [ ! -L $d ] || ln -s "$(readlink $d)" "$R"$d; done
cp -a /etc "$R"/ 2>/dev/null || :
rm -rf "$R"/etc/network "$R"/etc/cron* "$R"${BOOT_SCRIPT} "$R"/etc/resolv.conf "$R"/etc/mtab
${removeConfiguration}
${reduceAccounts}
touch "$R"/.formatted`;
}

/** Cluster programs of the machine that have no link of the same name to our binary. */
const MORE_ORIGINALS = ["cibsecret", "crm_report", "pacemaker_remote"];

/** Hides the machine's own cluster programs. Otherwise agents and scripts could call them without anyone noticing that ours are missing. */
function hideOriginals(spec: LabSpec): string {
  const names = [...spec.tools, ...MORE_ORIGINALS].join(" ");
  return `for t in ${names}; do
    [ ! -f "$R"/usr/sbin/$t ] || mount --bind /dev/null "$R"/usr/sbin/$t
done`;
}

/** Returns the commands that mount the machine's programs and libraries read-only. */
function systemMounts(spec: LabSpec): string {
  const lines = [
    "for d in /usr /bin /sbin /lib /lib32 /lib64 /libx32 /nix /gnu; do",
    "    [ -d $d ] && [ ! -L $d ] || continue",
    `    mkdir -p "$R"$d; mount --rbind $d "$R"$d; mount -o remount,bind,ro "$R"$d 2>/dev/null || :`,
    "done",
    ...(spec.binaryFolder === undefined
      ? []
      : [
          `mount --rbind ${shellQuote(spec.binaryFolder)} "$R"${BINARY_FOLDER}`,
          `mount -o remount,bind,ro "$R"${BINARY_FOLDER} 2>/dev/null || :`,
        ]),
  ];
  // Fence agents must be in /usr/sbin, which belongs to the machine, so ours is mounted over it.
  const agents = `${switchFolder(spec)}/sbin`;
  lines.push(
    `[ ! -d ${shellQuote(agents)} ] || (${command("cd", agents)} && mount -t overlay -o ro,lowerdir=.:/usr/sbin agents "$R"/usr/sbin) || :`,
  );
  if (spec.stack === "quorate") {
    lines.push(copyAgents(spec));
    if (!spec.originals) lines.push(hideOriginals(spec));
  }
  return lines.join("\n");
}

/**
 * Copies the machine's resource agents to each host, so that agents can be added and changed there. Agents that are also built in are
 * left out, since an installed agent has precedence over a built-in one. With `originals` they are kept for the machine's own tools.
 */
function copyAgents(spec: LabSpec): string {
  const folder = `"$R"/usr/lib/ocf`;
  const hidden = spec.originals ? [] : spec.builtinAgents;
  const files = hidden.map((name) => `${folder}/resource.d/${name.replace(":", "/")}`);
  return `if [ -d /usr/lib/ocf ]; then
    mount -t tmpfs -o mode=755,size=64m ocf ${folder}
    cp -a /usr/lib/ocf/. ${folder}/ 2>/dev/null || :
    rm -f ${files.join(" ")}
fi`;
}

/** Returns the commands for shared folders. They run last, so that no other mount covers these folders. */
function bindMounts({ binds }: LabSpec): string {
  return binds
    .map(
      (path) =>
        `mkdir -p "$R"${shellQuote(path)}; mount --rbind ${shellQuote(path)} "$R"${shellQuote(path)}`,
    )
    .join("\n");
}

/** Returns the commands that build the root of a host from its disk and the machine's programs. */
function mountMachineSystem(spec: LabSpec): string {
  return `mount --bind "$R" "$R"
[ -e "$R"/.formatted ] || {
${formatDisk(spec)}
}
${systemMounts(spec)}`;
}

/** Returns the script for pid 1 of a host: it builds the root, changes to it and reports that the host is up. */
function bootHost(spec: LabSpec, host: LabHost): string {
  return `umask 022
R=${shellQuote(diskOf(spec, host.name))}
hostname ${host.name}
${spec.root === undefined ? mountMachineSystem(spec) : mountOwnSystem(spec.root)}
${MOUNT_KERNEL_FILES}
mount -t tmpfs -o mode=755 run "$R"/run
mount -t tmpfs -o mode=1777 tmp "$R"/tmp
${CREATE_DEVICES}
${standIns(spec, host)}
${bindMounts(spec)}
mkdir -p "$R"/run/lock "$R"/.before
cd "$R"
pivot_root . .before
cd /
ip link set lo up
touch /.before${shellQuote(readyFile(spec, host.name))}
exec < /dev/null > /dev/null 2>&1
umount -l /.before
rmdir /.before
${NO_ADDRESS_DETECTION}
${spec.root === undefined ? REAP : startInit(spec, host)}`;
}

/** Returns one step of an installation as shell commands. */
function installCommand(step: InstallStep): string {
  switch (step.kind) {
    case "group":
      return `grep -q '^${step.name}:' /etc/group || echo '${step.name}:x:799:' >> /etc/group`;
    case "user":
      return `grep -q '^${step.name}:' /etc/passwd ||
        echo "${step.name}:x:799:$(sed -n 's/^${step.group}:[^:]*:\\([0-9]*\\):.*/\\1/p' /etc/group)::${step.home}:/usr/sbin/nologin" >> /etc/passwd`;
    case "directory": {
      const create = `${command("mkdir", "-p", step.path)}\n${command("chmod", step.mode.toString(8), step.path)}`;
      if (step.group === undefined) return create;
      return `${create}\n${command("chgrp", step.group, step.path)} 2>/dev/null || :`;
    }
    case "file":
      return writeFile(step.path, step.text, step.mode);
    case "copy":
      return command("install", "-m", step.mode.toString(8), step.from, step.path);
    case "link":
      return command("ln", "-sfn", step.target, step.path);
  }
}

/** A minimal `service` command for machines without Debian's init-system-helpers. */
const SERVICE_COMMAND = `#!/bin/sh
[ -x "/etc/init.d/$1" ] || { echo "$1: unrecognized service" >&2; exit 1; }
name=$1; shift
exec "/etc/init.d/$name" "$@"
`;

/** Creates the folders of Debian's packages, for hosts that run the originals. */
const CREATE_ORIGINAL_FOLDERS = `mkdir -p /var/lib/corosync /var/log/corosync /var/log/cluster /etc/corosync
mkdir -p /var/lib/pacemaker/cib /var/lib/pacemaker/cores /var/lib/pacemaker/pengine /var/lib/pacemaker/blackbox
mkdir -p /var/log/pacemaker /var/log/crmsh
chown -R hacluster:haclient /var/lib/pacemaker /var/log/pacemaker 2>/dev/null || :
chmod 750 /var/lib/pacemaker /var/lib/pacemaker/*; chmod 770 /var/log/pacemaker`;

/** Returns the commands that set up a host after its first boot. */
function setUpHost(spec: LabSpec, host: LabHost, key: string): string {
  const names = [
    writeFile("/etc/hosts", hostsFile(spec), 0o644),
    writeFile("/etc/hostname", `${host.name}\n`, 0o644),
  ];
  if (spec.root !== undefined) return names.join("\n");
  const lines = [
    ...names,
    "rm -rf /etc/apache2; mkdir -p /etc/httpd /etc/apache2 /var/log/httpd",
    ...webFiles(host.name).map(([path, mode, text]) => writeFile(path, text, mode)),
    ...(spec.unprivileged
      ? []
      : ["[ ! -e /usr/lib/apache2/modules/mod_mpm_prefork.so ] || touch /etc/httpd/use-apache"]),
    "[ -x /usr/sbin/service ] || {",
    "mkdir -p /opt/lab/bin",
    writeFile("/opt/lab/bin/service", SERVICE_COMMAND, 0o755),
    "}",
    `for t in ${["quorate", ...spec.tools].join(" ")}; do ln -sfn ${BINARY_FOLDER}/quorate ${PROGRAMS}/$t; done`,
    spec.stack === "original"
      ? CREATE_ORIGINAL_FOLDERS
      : installSteps({
          prefix: "/opt/quorate",
          programs: PROGRAMS,
          root: "",
          init: "sysv",
          tools: [],
          binary: undefined,
        })
          .map(installCommand)
          .join("\n"),
  ];
  if (spec.autostart) lines.push(writeFile(BOOT_SCRIPT, bootScript(spec), 0o755));
  if (!spec.bare) {
    lines.push(
      writeFile("/etc/corosync/corosync.conf", labConfiguration(spec), 0o644),
      `printf %s ${shellQuote(key)} | base64 -d > /etc/corosync/authkey`,
      "chmod 400 /etc/corosync/authkey",
    );
  }
  return lines.join("\n");
}

/** Returns the commands that configure the network of a host. */
function configureNetwork(host: LabHost): string {
  return [
    `ip addr add ${host.address}/${labNetwork.bits} brd ${labNetwork.broadcast} dev eth0`,
    "ip link set eth0 up",
    `ip route add default via ${OUTSIDE_ADDRESS}`,
  ].join("\n");
}

/** Runs the boot script of the host in the background. */
const START_SERVICES = `if [ -x ${BOOT_SCRIPT} ]; then
    setsid ${BOOT_SCRIPT} < /dev/null > /var/log/boot.log 2>&1 &
fi`;

/** Returns the steps that boot a host from its disk and connect it to the network. */
export function startHostSteps(spec: LabSpec, host: LabHost): readonly LabStep[] {
  return [
    {
      // Without this file, nobody enters the host before it has changed to its own root.
      kind: "script",
      title: `reset the ready file of ${host.name}`,
      place: { at: "lab" },
      script: command("rm", "-f", readyFile(spec, host.name)),
    },
    {
      kind: "boot",
      title: `boot ${host.name}`,
      place: { at: "host", host: host.name },
      script: bootHost(spec, host),
    },
    {
      kind: "script",
      title: `connect ${host.name} to the bridge`,
      place: { at: "lab", peer: host.name },
      script: connectHost(spec, host),
    },
    {
      kind: "script",
      title: `configure the address ${host.address} of ${host.name}`,
      place: { at: "host", host: host.name },
      // The init of a host's own system starts its services itself.
      script: `${configureNetwork(host)}\n${spec.root === undefined ? START_SERVICES : ""}`,
    },
  ];
}

/** Returns the steps that start a lab. `key` is the key of the ring, 128 bytes in base64, which all hosts share. */
export function upSteps(spec: LabSpec, key: string): readonly LabStep[] {
  return [
    {
      kind: "script",
      title: `create ${spec.home}`,
      place: { at: "machine" },
      script: command("mkdir", "-p", diskFolder(spec)),
    },
    { kind: "boot", title: "start the lab", place: { at: "lab" }, script: bootLab(spec) },
    ...switchSteps(spec),
    ...spec.hosts.flatMap((host): readonly LabStep[] => [
      ...startHostSteps(spec, host),
      {
        kind: "script",
        title: `set up ${host.name}`,
        place: { at: "host", host: host.name },
        script: setUpHost(spec, host, key),
      },
    ]),
    ...(spec.autostart ? spec.hosts : []).map(
      (host): LabStep => ({
        kind: "script",
        title: `start the cluster on ${host.name}`,
        place: { at: "host", host: host.name },
        // At the start of a lab this is not run in the background, so that the cluster can be used right away.
        script: `${BOOT_SCRIPT} < /dev/null > /var/log/boot.log 2>&1 || :`,
      }),
    ),
  ];
}

/** Returns the steps that remove a lab: killing the outer container ends all processes and mounts in it. */
export function downSteps(spec: Pick<LabSpec, "home" | "name" | "root">): readonly LabStep[] {
  return [
    { kind: "kill", title: `stop the lab "${spec.name}"`, place: { at: "lab" } },
    {
      kind: "script",
      title: `remove ${spec.home}`,
      place: { at: "machine" },
      script: `${spec.root === undefined ? ":" : removeGroups(spec, `${spec.home}/disk`)}\nrmdir ${shellQuote(`${spec.home}/disk`)} 2>/dev/null || :\n${command("rm", "-f", `${spec.home}/lab.json`, powerLog(spec))}\nrmdir ${shellQuote(spec.home)}`,
    },
  ];
}
