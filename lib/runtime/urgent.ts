/** For the small processes on which the watchdog depends: sbd, its helpers for disks, and the manager's keeper. */
import { parseBoolean } from "../base/truth.ts";
import { writeFileBytes } from "./ffi/file.ts";
import { lockProcess } from "./ffi/memory-lock.ts";
import { moveToRootGroup, useRealtimeScheduling } from "./ffi/scheduling.ts";
import type { Variables } from "./service-settings.ts";

/**
 * Makes sure that neither a busy machine nor a lack of memory delays this process. Returns a warning for what the system does not allow.
 * @param variables those of sbd; without them, the process stays in the control group of its parent
 */
export function becomeUrgent(variables?: Variables): readonly string[] {
  const choice = variables === undefined ? "no" : variables["SBD_MOVE_TO_ROOT_CGROUP"] || "auto";
  const leaves = parseBoolean(choice);
  const isUnknown = leaves === undefined && choice !== "auto";
  // The kernel must not end this process to get memory: the watchdog would reset the machine.
  writeFileBytes("/proc/self/oom_score_adj", new TextEncoder().encode("-1000"));
  return [
    ...(lockProcess() ? [] : ["Could not lock the program in memory"]),
    ...(isUnknown
      ? [`SBD_MOVE_TO_ROOT_CGROUP must be yes, no or auto, not "${choice}": using auto`]
      : []),
    ...(leaves !== true || moveToRootGroup() ? [] : ["Could not move to the root control group"]),
    ...(useRealtimeScheduling("max", leaves === undefined)
      ? []
      : ["Could not get realtime priority"]),
  ];
}
