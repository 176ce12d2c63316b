/**
 * The Debian packages that tests use. Each command names those that it needs, and gets the missing ones from suite/apt.sh.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { shellQuote } from "../lib/base/shell-quote.ts";

/** For each package, a program or file by which it is recognized, also on other distributions. */
const SIGNS = {
  "apache2-bin": "apache2",
  chromium: "chromium",
  "cluster-glue": "stonith",
  corosync: "corosync",
  "corosync-qdevice": "corosync-qdevice",
  "corosync-qnetd": "corosync-qnetd",
  crmsh: "crm",
  curl: "curl",
  debootstrap: "debootstrap",
  e2fsprogs: "mke2fs",
  "fence-agents": "fence_ipmilan",
  fish: "fish",
  gcc: "gcc",
  ipmitool: "ipmitool",
  iproute2: "ip",
  "iputils-ping": "ping",
  keepalived: "keepalived",
  kmod: "modprobe",
  "libc6-dev": "/usr/include/stdio.h",
  "libcfg-dev": "/usr/include/corosync/cfg.h",
  "libcmap-dev": "/usr/include/corosync/cmap.h",
  "libcpg-dev": "/usr/include/corosync/cpg.h",
  "libquorum-dev": "/usr/include/corosync/quorum.h",
  "libvotequorum-dev": "/usr/include/corosync/votequorum.h",
  "libxml2-utils": "xmllint",
  lintian: "lintian",
  logrotate: "logrotate",
  "man-db": "man",
  mandoc: "mandoc",
  nftables: "nft",
  openipmi: "ipmi_sim",
  "openssh-server": "sshd",
  openssl: "openssl",
  pacemaker: "pacemakerd",
  "pacemaker-cli-utils": "crm_simulate",
  "pacemaker-common": "/usr/share/pacemaker/pacemaker.rng",
  pcs: "pcs",
  podman: "podman",
  postgresql: "pg_ctlcluster",
  procps: "pgrep",
  "prometheus-hacluster-exporter": "ha_cluster_exporter",
  psmisc: "fuser",
  python3: "/usr/bin/python3",
  "qemu-system-arm": "qemu-system-aarch64",
  "qemu-system-x86": "qemu-system-x86_64",
  "qemu-utils": "qemu-img",
  "redis-server": "redis-server",
  "resource-agents": "/usr/lib/ocf/resource.d/heartbeat/pgsql",
  rpm: "rpmbuild",
  rpmlint: "rpmlint",
  sbd: "sbd",
  snmp: "snmptrap",
  snmptrapd: "snmptrapd",
  strace: "strace",
  "xz-utils": "xz",
  zsh: "zsh",
} as const;

export type DebianPackage = keyof typeof SIGNS;

/** What tests type on the hosts of any lab. */
export const LAB: readonly DebianPackage[] = ["iproute2", "iputils-ping", "curl", "procps"];

/** The stack that Quorate replaces. */
export const ORIGINALS: readonly DebianPackage[] = [
  "corosync",
  "pacemaker",
  "pacemaker-cli-utils",
  "crmsh",
];

/** What it takes to compile a client of corosync's libraries. */
export const CLIENT_LIBRARIES: readonly DebianPackage[] = [
  "gcc",
  "libc6-dev",
  "libcfg-dev",
  "libcmap-dev",
  "libcpg-dev",
  "libquorum-dev",
  "libvotequorum-dev",
];

/** An ordinary user's search path lacks the directories with daemons. */
const PATH = `${process.env["PATH"] ?? ""}:/usr/sbin:/sbin`;
const APT = join(import.meta.dir, "suite/apt.sh");
const CACHE = join(import.meta.dir, "../node_modules/.cache/quorate");

const hasApt = () => Bun.which("apt-get", { PATH }) !== null;
const isThere = (sign: string) =>
  sign.startsWith("/") ? existsSync(sign) : Bun.which(sign, { PATH }) !== null;

export function absentPackages(wanted: readonly DebianPackage[]): readonly DebianPackage[] {
  return [...new Set(wanted)].filter((name) => !isThere(SIGNS[name]));
}

/** Returns which of the packages are missing and how to get them; undefined if all are there. */
export function whyNoPackages(wanted: readonly DebianPackage[]): string | undefined {
  const absent = absentPackages(wanted).join(" ");
  if (absent === "") return undefined;
  return hasApt()
    ? `packages are missing; as root, \`${shellQuote(APT)} install ${absent}\` installs them and enables no service`
    : `programs are missing, which Debian has in these packages: ${absent}`;
}

export const canInstall = (): boolean => process.getuid?.() === 0 && hasApt();

/** Installs the packages that are missing, if this user can. */
export async function installPackages(wanted: readonly DebianPackage[]): Promise<void> {
  const absent = absentPackages(wanted);
  if (absent.length === 0 || !canInstall()) return;
  console.log(`Installing, without enabling or starting any service: ${absent.join(" ")}`);
  await Bun.spawn([APT, "install", ...absent], { stdio: ["ignore", "inherit", "inherit"] }).exited;
}

/** For commands that do less without their packages: installs them, or says what is missing. */
export async function offerPackages(wanted: readonly DebianPackage[]): Promise<void> {
  await installPackages(wanted);
  const reason = whyNoPackages(wanted);
  if (reason !== undefined) console.log(`Not everything can run: ${reason}`);
}

/** For commands that cannot do without their packages: installs them, or says what is missing and ends the process. */
export async function requirePackages(wanted: readonly DebianPackage[]): Promise<void> {
  await installPackages(wanted);
  const reason = whyNoPackages(wanted);
  if (reason === undefined) return;
  console.error(`This cannot run: ${reason}`);
  process.exit(2);
}

/**
 * Returns a directory in the checkout whose usr/ has the files of these packages, and of those dependencies that the machine lacks;
 * undefined if they cannot be had. This needs no root, and also works for packages that conflict with installed ones.
 */
export function unpackedPackages(names: readonly string[]): string | undefined {
  const folder = join(CACHE, names.join("+"));
  if (existsSync(folder)) return folder;
  if (!hasApt()) return undefined;
  console.error(`Unpacking into ${CACHE}, without installing anything: ${names.join(" ")}`);
  Bun.spawnSync([APT, "unpack", folder, ...names], { stdio: ["ignore", 2, 2] });
  return existsSync(folder) ? folder : undefined;
}
