/** For tests that need a program of the machine, or its administrator: a test that is skipped says why. */
import { existsSync } from "node:fs";
import { resolve } from "node:path";

/** Returns whether a program is missing, and prints what is skipped then. */
export function isMissing(program: string, skipped: string): boolean {
  const isAbsent = Bun.which(program) === null;
  if (isAbsent) console.log(`skipped: ${skipped}, which needs ${program}`);
  return isAbsent;
}

/** Returns whether a file or directory is missing, and prints what is skipped then. */
export function isPathMissing(path: string, skipped: string): boolean {
  const isAbsent = !existsSync(path);
  if (isAbsent) console.log(`skipped: ${skipped}, which needs ${resolve(path)}`);
  return isAbsent;
}

/** Returns whether this is an ordinary user, and prints what is skipped then. */
export function isNotRoot(skipped: string): boolean {
  const isOrdinary = process.getuid?.() !== 0;
  if (isOrdinary) console.log(`skipped: ${skipped}, which needs root`);
  return isOrdinary;
}

/** Root runs parts of the program as other users. Returns whether this one is missing or cannot read the checkout, and prints what is skipped then. */
export function isUserMissing(user: string, skipped: string): boolean {
  if (process.getuid?.() !== 0) return false;
  const trial = `setpriv --reuid=${user} --regid="$(id -g ${user})" --clear-groups test -x "$0" -a -r "$1"`;
  const { success } = Bun.spawnSync(["sh", "-c", trial, process.execPath, import.meta.path]);
  if (!success)
    console.log(
      `skipped: ${skipped}, for which root needs a user ${user} who can read the checkout`,
    );
  return !success;
}
