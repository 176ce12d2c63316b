/** For the small processes on which the watchdog depends: sbd, its helpers for disks, and the manager's keeper. */
import { parseBoolean } from "../../base/truth.ts";
import { lockProcess } from "../../runtime/ffi/memory-lock.ts";
import { moveToRootGroup, useRealtimeScheduling } from "../../runtime/ffi/scheduling.ts";
import { neverBeKilled } from "../../runtime/oom.ts";
import type { Variables } from "../../runtime/service-settings.ts";

/**
 * Makes sure that neither a busy machine nor a lack of memory delays this process. Returns a warning for what the system does not allow.
 * @param variables those of sbd; without them, the process stays in the control group of its parent
 */
export function becomeUrgent(variables?: Variables): readonly string[] {
  const choice = variables === undefined ? "no" : variables["SBD_MOVE_TO_ROOT_CGROUP"] || "auto";
  const leaves = parseBoolean(choice);
  const isUnknown = leaves === undefined && choice !== "auto";
  neverBeKilled();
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
