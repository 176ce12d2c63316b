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
