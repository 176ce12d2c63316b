/**
 * Debian as hosts of a lab, with systemd. debootstrap makes each system once, in /var/cache/quorate-debian. In a bare one, the packages
 * that the scenes install are in its cache, but not installed, so that the hosts need no other network than their own.
 */
import { existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { need } from "./run.ts";

export const SUITES = { 12: "bookworm", 13: "trixie" } as const;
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

/** Returns the folder of a system, and has `make` fill it the first time. Another recipe gives another name, so none is ever outdated. */
function cachedSystem(name: string, recipe: string, make: (folder: string) => void): string {
  const folder = join(home, `${name}-${Bun.hash.crc32(recipe)}`);
  if (existsSync(folder)) return folder;
  console.log(`${folder} is made now; the next run finds it there`);
  const fresh = `${folder}.new`;
  rmSync(fresh, { recursive: true, force: true });
  mkdirSync(home, { recursive: true });
  make(fresh);
  renameSync(fresh, folder);
  return folder;
}

function runInside(folder: string, script: string): void {
  need(["cp", "/etc/resolv.conf", join(folder, "etc/resolv.conf")]);
  need(["chroot", folder, "env", "DEBIAN_FRONTEND=noninteractive", "sh", "-ec", script]);
}

/** Returns the folder with a bare system: without a cluster. */
export function debianSystem(release: DebianRelease = 12): string {
  return cachedSystem(SUITES[release], `${SYSTEM} ${ORIGINALS}`, (folder) => {
    need(["debootstrap", "--variant=minbase", `--include=${SYSTEM}`, SUITES[release], folder]);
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
