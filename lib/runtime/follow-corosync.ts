/**
 * Brings a daemon back that has ended because corosync has. systemd does that for its units, and
 * corosync for a manager that it has started; this is for daemons that run in the background.
 */
import { writeFileSync } from "node:fs";
import { COROSYNC_PID_FILE } from "./pidfile.ts";

/**
 * Runs "$@" once the pid file names another process. It gives up when that file is gone, as after
 * a regular stop, or when the note is. The last pause lets corosync start its own manager first.
 */
const SCRIPT = `note=$1 pidfile=$2 old=$3; shift 3
while [ -e "$note" ] && [ -e "$pidfile" ]; do
    pid=; read -r pid < "$pidfile"
    if [ "\${pid:-$old}" != "$old" ]; then
        sleep 1
        rm "$note" && exec "$@"
        exit
    fi
    sleep 0.5
done
rm -f "$note"`;

/** Returns the file that exists while a daemon waits for corosync. Removing it ends the wait. */
export function followerNote(daemon: string): string {
  return `/run/${daemon}.follows`;
}

/** Leaves a process behind that runs `argv` when another corosync than `lostPid` has started. */
export async function followCorosync(
  note: string,
  lostPid: number,
  argv: readonly string[],
  pidFile = COROSYNC_PID_FILE,
): Promise<void> {
  const { spawn } = await import("node:child_process");
  writeFileSync(note, "");
  const words = ["-c", SCRIPT, "follower", note, pidFile, String(lostPid), ...argv];
  spawn("/bin/sh", words, { detached: true, stdio: "ignore", env: process.env }).unref();
}
