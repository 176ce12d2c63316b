/**
 * What starts the stand-in of `quorate adopt` after a reboot: a service, and a copy of the binary, since the one that was started may
 * lie in /tmp. All of it is on the disk before the node takes part in a change.
 */
import { existsSync, readFileSync, rmSync } from "node:fs";
import { dirname } from "node:path";
import { disableAtBoot, enableAtBoot, writeForBoot } from "../../../runtime/at-boot.ts";
import { makeFolder, syncFolder } from "../../../runtime/disk.ts";
import { ownBinary } from "../../install/system/own-binary.ts";

const SERVICE = {
  name: "quorate-adopt",
  description: "Finish an interrupted quorate adopt (Quorate)",
};
export const STAND_IN_PROGRAM = `/usr/local/lib/${SERVICE.name}/quorate`;

export function isInstalledAtBoot(): boolean {
  return existsSync(STAND_IN_PROGRAM);
}

/** Has this program run with these arguments at every boot. Rejects if a file cannot be written. */
export async function installAtBoot(words: readonly string[]): Promise<void> {
  const home = dirname(STAND_IN_PROGRAM);
  makeFolder(home);
  if (ownBinary() !== STAND_IN_PROGRAM) {
    writeForBoot(STAND_IN_PROGRAM, readFileSync(ownBinary()), 0o755);
  }
  syncFolder(dirname(home));
  await enableAtBoot(SERVICE, [STAND_IN_PROGRAM, ...words]);
}

export async function removeAtBoot(): Promise<void> {
  await disableAtBoot(SERVICE);
  rmSync(dirname(STAND_IN_PROGRAM), { recursive: true, force: true });
}
