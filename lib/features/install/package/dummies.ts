/**
 * Debian packages without files, under the names of the originals. Ansible and Puppet look for an installed package of the very name,
 * and do not count one that only provides it.
 */
import { conflictingDebianPackages, type PackageFacts, replacedPackages } from "./facts.ts";

/** Ends their versions, and sorts before every version of Debian that is based on the same release. */
export const DUMMY_MARK = "~quorate";

export interface Dummy {
  readonly name: string;
  readonly version: string;
}

export const DUMMIES: readonly Dummy[] = Object.entries(replacedPackages.debian)
  .filter(([name]) => conflictingDebianPackages.includes(name))
  .map(([name, version]) => ({ name, version: `${version}${DUMMY_MARK}` }));

/** Returns the file `control`. With Pre-Depends, dpkg refuses a dummy before it has replaced an original. */
export function dummyControl({ name, version }: Dummy, facts: PackageFacts): string {
  return `Package: ${name}
Version: ${version}
Architecture: all
Maintainer: ${facts.maintainer}
Pre-Depends: quorate
Section: admin
Priority: optional
Description: dummy package for Quorate
 Tells automation that ${name} is installed. The programs are in the
 package quorate.
`;
}

/**
 * Returns the scripts of a dummy, by name. It would inherit the conffiles of a removed original, such as corosync.conf, and its purge
 * would delete them. dpkg forgets those that it does not find while it unpacks, so they are diverted meanwhile, and no file is moved.
 */
export function dummyScripts({ name }: Dummy): Readonly<Record<string, string>> {
  const suffix = `.dummy-${name}`;
  const divert = "dpkg-divert --quiet --package quorate --no-rename";
  const script = (body: string): string => `#!/bin/sh\nset -e\n\n${body}\n`;
  const undivert = script(`LC_ALL=C dpkg-divert --list '*${suffix}' | while read -r _ _ path _; do
    ${divert} --remove "$path"
done`);
  // What is marked as obsolete belongs to Quorate's package.
  const preinst = script(`[ "$1" != abort-upgrade ] || exit 0
dpkg-query --show --showformat '\${Conffiles}\\n' ${name} | while read -r path _ mark; do
    if [ -e "$path" ] && [ -z "$mark" ]; then ${divert} --divert "$path${suffix}" --add "$path"; fi
done`);
  return { preinst, postinst: undivert, postrm: undivert };
}
