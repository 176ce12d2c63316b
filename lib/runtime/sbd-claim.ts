/**
 * The manager's claim on sbd (lib/SAFETY.md "Safety rules" 23): a file that it creates before its first agent, and removes when it ends and
 * nothing needs sbd any more. So the claim also stays after a crash. A boot ends it, together with the services.
 * On a remote node, it exists while services may be running.
 */
import { existsSync, symlinkSync, writeFileSync } from "node:fs";
import { removeFile } from "./disk.ts";
import { isLackOfDescriptors } from "./disk-error.ts";
import { fileExists } from "./ffi/file.ts";
import { PACEMAKERD_PID_FILE, pidOfDaemon } from "./pidfile.ts";

const CLAIM_FILE = "/run/pacemakerd.needs-sbd";

export function claimSbd(): void {
  try {
    writeFileSync(CLAIM_FILE, "");
  } catch (error) {
    if (!isLackOfDescriptors(error)) throw error;
    // Only the existence of the claim counts, and a link is made without a descriptor.
    if (!existsSync(CLAIM_FILE)) symlinkSync("/dev/null", CLAIM_FILE);
  }
}

export function releaseSbd(): void {
  removeFile(CLAIM_FILE);
}

/** Returns whether services may be running here without a manager, which could tell the other nodes that sbd has ended. */
export function isSbdClaimLeft(): boolean {
  return fileExists(CLAIM_FILE) && pidOfDaemon(PACEMAKERD_PID_FILE) === undefined;
}
