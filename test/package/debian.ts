/**
 * Debian as hosts of a lab, with systemd. debootstrap makes each system once, in /var/cache/quorate-debian. In a bare one, the packages
 * that the scenes install are in its cache, but not installed, so that the hosts need no other network than their own.
 */
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { check, need } from "./run.ts";

export const SUITES = { 11: "bullseye", 12: "bookworm", 13: "trixie" } as const;
export type DebianRelease = keyof typeof SUITES;

const home = "/var/cache/quorate-debian";

/** What a usual installation of Debian has, besides the smallest one. */
const SYSTEM = "apt-utils,systemd-sysv,dbus,iproute2,iputils-ping,openssl,logrotate,procps";

/** The packages that the manual names for the way back. */
export const ORIGINALS = "corosync pacemaker crmsh";

/** Nobody answers questions here, and the recommended packages would be 130. */
const APT_SETTINGS = `APT::Get::Assume-Yes "true";
APT::Install-Recommends "false";
Dpkg::Use-Pty "false";
`;

/**
 * Goes before a command that runs programs in another system. Our variables, such as TMPDIR
 * and LANG, name files that do not exist there. Only the way to the mirror stays.
 */
export const IN_OTHER_SYSTEM: readonly string[] = [
  "env",
  "-i",
  "PATH=/usr/sbin:/usr/bin:/sbin:/bin",
  "HOME=/root",
  "DEBIAN_FRONTEND=noninteractive",
  ...Object.entries(process.env)
    .filter(([name]) => /^(https?|no)_proxy$/i.test(name))
    .map(([name, value]) => `${name}=${value}`),
];

/** Jobs run side by side, and two of them may miss the same system. */
function oneAtATime(lockFile: string, work: () => void): void {
  const lock = openSync(lockFile, "w");
  try {
    check(Bun.spawnSync(["flock", "0"], { stdin: lock }).success, `cannot lock ${lockFile}`);
    work();
  } finally {
    closeSync(lock);
  }
}

/** Returns the folder of a system, and has `make` fill it the first time. Another recipe gives another name, so none is ever outdated. */
function cachedSystem(name: string, recipe: string, make: (folder: string) => void): string {
  const folder = join(home, `${name}-${Bun.hash.crc32(recipe)}`);
  if (existsSync(folder)) return folder;
  mkdirSync(home, { recursive: true });
  oneAtATime(`${folder}.lock`, () => {
    if (existsSync(folder)) return;
    console.log(`${folder} is made now; the next run finds it there`);
    const fresh = `${folder}.new`;
    rmSync(fresh, { recursive: true, force: true });
    make(fresh);
    renameSync(fresh, folder);
  });
  return folder;
}

function runInside(folder: string, script: string): void {
  need(["cp", "/etc/resolv.conf", join(folder, "etc/resolv.conf")]);
  need([...IN_OTHER_SYSTEM, "chroot", folder, "sh", "-ec", script]);
}

/** Returns the folder with the smallest system in which Node starts. */
export function minimalSystem(): string {
  const options = ["--variant=minbase", "--include=libatomic1"];
  return cachedSystem("bookworm-minimal", options.join(" "), (folder) => {
    need([...IN_OTHER_SYSTEM, "debootstrap", ...options, SUITES[12], folder]);
  });
}

/** Returns the folder with a bare system: without a cluster. */
export function debianSystem(release: DebianRelease = 12): string {
  return cachedSystem(SUITES[release], `${SYSTEM} ${ORIGINALS}`, (folder) => {
    const options = ["--variant=minbase", `--include=${SYSTEM}`];
    need([...IN_OTHER_SYSTEM, "debootstrap", ...options, SUITES[release], folder]);
    writeFileSync(join(folder, "etc/apt/apt.conf.d/99lab"), APT_SETTINGS);
    runInside(folder, `apt-get update; apt-get install --download-only ${ORIGINALS} rpm apache2`);
  });
}

/** Returns the folder with a copy of the system `base` in which `script` has run. Packages that it installs start no service. */
export function derivedSystem(base: string, name: string, script: string): string {
  return cachedSystem(name, `${base} ${script}`, (folder) => {
    need(["cp", "-a", base, folder]);
    const policy = join(folder, "usr/sbin/policy-rc.d");
    writeFileSync(policy, "#!/bin/sh\nexit 101\n", { mode: 0o755 });
    runInside(folder, script);
    rmSync(policy);
  });
}

const SERVICES = `apt-get update; apt-get install nginx haproxy postgresql resource-agents kmod psmisc curl
systemctl disable nginx haproxy postgresql`;

/** Returns a system with real services, which are disabled. Their packages are in apt's cache. */
export function systemWithServices(): string {
  return derivedSystem(debianSystem(), "bookworm-services", SERVICES);
}

const STOCK = `apt-get update; apt-get install mariadb-server redis-server postfix apache2 memcached keepalived nftables ansible-core openssh-server perl
systemctl disable mariadb redis-server postfix apache2 memcached keepalived ssh`;

/** Returns the same with more of Debian's services, and with keepalived and Ansible. */
export function systemWithStockServices(): string {
  return derivedSystem(systemWithServices(), "bookworm-stock", STOCK);
}

const NETWORKS = `apt-get update; apt-get install network-manager netplan.io ifupdown bridge-utils isc-dhcp-client dnsmasq-base curl
systemctl disable NetworkManager NetworkManager-wait-online networking`;

/** Returns a system with NetworkManager, networkd with netplan, and ifupdown, all disabled, and a DHCP server. */
export function systemWithNetworkManagers(): string {
  return derivedSystem(debianSystem(), "bookworm-networks", NETWORKS);
}

const RPM_TOOLS = "apt-get update; apt-get install rpm dnf zypper createrepo-c libgnutls30";

/** Returns a system with rpm, dnf and zypper. */
export function systemWithRpmTools(): string {
  return derivedSystem(debianSystem(), "bookworm-rpm", RPM_TOOLS);
}

/** Reads the value of the variable DEBIAN. */
export function debianRelease(text: string): DebianRelease {
  if (!Object.hasOwn(SUITES, text))
    throw new Error(`DEBIAN=${text} is unknown; use ${Object.keys(SUITES).join(", ")}`);
  return Number(text) as DebianRelease;
}
