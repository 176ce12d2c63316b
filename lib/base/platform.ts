/** What the program needs from a host. The packages check the same before they install it (lib/features/install/package/check-host.sh). */

/** The oldest supported C library is glibc 2.28, that of RHEL 8. */
const OLDEST_GLIBC_MINOR = 28;
export const OLDEST_GLIBC: string = `2.${OLDEST_GLIBC_MINOR}`;

/** Where the program is below its prefix. SELinux takes this for a program in /usr, /usr/local and /opt alike. */
export const PROGRAM_FILE = "/libexec/quorate/bin/quorate";
/** A link to it. All releases have this path, so it also outlasts a downgrade. */
export const PROGRAM_LINK = "/lib/quorate/quorate";

export const NO_EXECUTABLE_MEMORY =
  "Quorate needs executable memory, which this process is denied: allow execmem in its SELinux domain (on Debian: setsebool -P allow_execmem on), or remove MemoryDenyWriteExecute from its unit, or raise its memory limit";

/** Returns why the program cannot run with this version of glibc; undefined if it can. */
export function libcProblem(version: string): string | undefined {
  const [major, minor = 0] = version.split(".").map(Number);
  if (major !== 2 || minor >= OLDEST_GLIBC_MINOR) return undefined;
  return `Quorate needs glibc ${OLDEST_GLIBC} or later, as in RHEL 8 or Debian 10, but this host has glibc ${version}`;
}
