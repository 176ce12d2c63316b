/**
 * The manager's claim on sbd (lib/SAFETY.md "Safety rules" 23): a file that it creates before its first agent, and removes when it ends and
 * nothing needs sbd any more. So the claim also stays after a crash. A boot ends it, together with the services.
 * On a remote node, it exists while services may be running.
 */
import { removeFile } from "./disk.ts";
import { fileExists } from "./ffi/file.ts";
import { makeMark } from "./mark.ts";
import { PACEMAKERD_PID_FILE, pidOfDaemon } from "./pidfile.ts";

const CLAIM_FILE = "/run/pacemakerd.needs-sbd";

export function claimSbd(): void {
  makeMark(CLAIM_FILE);
}

export function releaseSbd(): void {
  removeFile(CLAIM_FILE);
}

/** Returns whether services may be running here without a manager, which could tell the other nodes that sbd has ended. */
export function isSbdClaimLeft(): boolean {
  return fileExists(CLAIM_FILE) && pidOfDaemon(PACEMAKERD_PID_FILE) === undefined;
}
