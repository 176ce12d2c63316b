/**
 * Ends a manager that hangs, so that the next one can take its resources over (lib/SAFETY.md "Safety rules" 9). The watcher is a shell of
 * the manager's own, so it depends neither on corosync nor on the init system. It counts its looks, not the time, which also passes while
 * the whole machine is paused: systemd's `WatchdogSec` would kill a healthy manager then, just when that has stale copies to stop.
 */
import { durationText } from "../../base/duration-text.ts";
import { limits } from "../../base/limits.ts";
import { shellQuote } from "../../base/shell-quote.ts";
import { removeFile } from "../../runtime/disk.ts";
import { fileExists } from "../../runtime/ffi/file.ts";
import { withKillableChildren } from "../../runtime/oom.ts";
import { COROSYNC_PID_FILE, sendSignal } from "../../runtime/pidfile.ts";
import { childEnvironment } from "../../runtime/systemd.ts";
import { daemonCommand } from "../../runtime/tools-folder.ts";

/** Tells the next manager why this one has ended. */
const KILLED_NOTE = "/run/pacemakerd.hung";
const BEAT_MS = 2000;
const LOOK_MS = 5000;

/**
 * The manager shows with SIGURG that it runs. Looks do not count while corosync is suspended too, which is a pause of the cluster on this
 * host. If the manager's starter has gone, the watcher starts the next one, unless another or a stop has removed `restartNote` by then.
 */
function script(starter: number, restartNote: string): string {
  return `manager=${process.pid} looks=0
trap 'looks=0' URG
inspect() { state= parent=; read -r line < "/proc/$1/stat" && set -- \${line##*) } && state=$1 parent=$2; }
while [ $looks -le ${limits.managerHangMs / LOOK_MS} ]; do
    sleep ${LOOK_MS / 1000} || exit
    inspect $$; [ "$parent" = $manager ] || exit
    ring=; read -r ring < ${COROSYNC_PID_FILE}; inspect "\${ring:-0}"
    case $state in [Tt]) looks=0 ;; esac
    looks=$((looks + 1))
done
inspect $manager
true > ${KILLED_NOTE}
[ "$parent" = ${starter} ] || true > ${restartNote}
kill -KILL $manager
[ "$parent" != ${starter} ] || exit
while inspect $$; [ "$parent" = $manager ]; do sleep 1; done
sleep 2
rm ${restartNote} && exec ${daemonCommand("pacemakerd").map(shellQuote).join(" ")} < /dev/null
`;
}

function startWatcher(text: string): Bun.Subprocess | undefined {
  try {
    // On the command line, the script would match every search for pacemakerd's process.
    return withKillableChildren(() =>
      Bun.spawn(["/bin/sh", "-s", "hang-watch"], {
        stdio: [Buffer.from(text), "ignore", "ignore"],
        env: childEnvironment(),
        detached: true,
      }),
    );
  } catch {
    // The host has no process or descriptor left, and the next beat tries again.
    return undefined;
  }
}

/** Has this process watched, until the returned function is called. */
export function watchForHang(restartNote: string, report: (text: string) => void): () => void {
  if (fileExists(KILLED_NOTE)) {
    const time = durationText(limits.managerHangMs, "seconds");
    report(`The previous pacemakerd did not respond for ${time}, and was ended with SIGKILL`);
    removeFile(KILLED_NOTE);
  }
  const text = script(process.ppid, restartNote);
  let watcher = startWatcher(text);
  const living = () =>
    watcher?.exitCode === null && watcher.signalCode === null ? watcher : undefined;
  const beats = setInterval(() => {
    watcher = living() ?? startWatcher(text);
    watcher?.kill("SIGURG");
  }, BEAT_MS);
  return () => {
    clearInterval(beats);
    const pid = living()?.pid;
    if (pid !== undefined) sendSignal(-pid, "SIGKILL");
  };
}
