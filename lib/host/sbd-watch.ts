/** Finds out how sbd runs on this host, ours or the original. Other nodes rely on it, and it can be started and ended at any time. */

import type { SbdEvent, SbdMode } from "../pacemaker/manager/api/fencer.ts";
import { kernelText } from "../runtime/ffi/file.ts";
import { pidOfSbd } from "../runtime/pidfile.ts";
import { serviceVariables } from "../runtime/service-settings.ts";

const LOOK_MS = 2000;
/** How our helper for a disk, and the original's, appear in the list of processes. */
const DISK_READER = /\0serve-disk\0|^sbd: watcher: \//;

/** Its disks can also be named by options or by its environment. */
function hasDisks(pid: number): boolean {
  if ((serviceVariables("sbd")["SBD_DEVICE"] ?? "") !== "") return true;
  const children = kernelText(`/proc/${pid}/task/${pid}/children`).trim().split(" ");
  return children.some((child) => DISK_READER.test(kernelText(`/proc/${child}/cmdline`)));
}

let known: { readonly pid: number; readonly mode: SbdMode } | undefined;

/** Returns how sbd runs. Its settings are read once for each process, as they take effect only at its start. */
export function sbdMode(): SbdMode {
  const pid = pidOfSbd(known?.pid);
  if (pid === undefined) return "none";
  if (known?.pid !== pid) known = { pid, mode: hasDisks(pid) ? "disks" : "watchdog" };
  return known.mode;
}

/** Reports how sbd runs, at once and after each change, until the returned function is called. */
export function watchSbd(
  post: (event: SbdEvent) => void,
  watchdog: { readonly foundMs: number | undefined },
): () => void {
  let reported: SbdEvent | undefined;
  const look = () => {
    const mode = sbdMode();
    const spareMs = mode === "none" ? watchdog.foundMs : undefined;
    if (mode === reported?.mode && spareMs === reported.spareMs) return;
    reported = { kind: "sbd", mode, spareMs };
    post(reported);
  };
  look();
  const timer = setInterval(look, LOOK_MS);
  return () => clearInterval(timer);
}
