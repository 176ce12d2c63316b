/** Tells an administrator how to finish a change of sbd that has ended early (SETUP.md "Changing sbd"). */

import { shellQuote } from "../../../base/shell-quote.ts";
import type { SbdSetupRequest } from "../../../crm/setup-port.ts";
import type { ClusterStatus } from "../../../pacemaker/status/state.ts";
import { connectedNodes, HOLD_PREFIX } from "../../adopt/hold.ts";
import { type SbdPlan, WATCHDOG_SECONDS } from "./sbd-plan.ts";

export const PURGE_STEPS: readonly string[] = [
  "crm -F sbd purge  # unless sbd is not set up any more",
];

/**
 * Returns the commands that lead to the planned state, wherever the change has ended. They are changes of sbd themselves, so they let
 * the cluster rely on it only when all nodes are guarded. The same command would not always do: a cluster that has stopped relying on
 * its watchdogs has no sbd to configure, and a disk can be added only once.
 */
export function stepsTo(
  { kind, watchdog }: SbdSetupRequest,
  { devices, timeouts, keepsDevices, enablesFencing }: SbdPlan,
  isFencing: boolean,
): readonly string[] {
  const configure = (settings: Readonly<Record<string, number>>): string =>
    `crm -F sbd configure ${Object.entries(settings)
      .map(([name, seconds]) => `${name}-timeout=${seconds}`)
      .join(" ")}`;
  const device = (option: string): string => (watchdog ? ` ${option}${shellQuote(watchdog)}` : "");
  if (keepsDevices) return [`${configure({ ...timeouts })}${device("watchdog-device=")}`];
  const disks = devices.map((path) => `-s ${shellQuote(path)}`).join(" ") || "-S";
  // Disks store their timeouts, while init takes the former or the default one for watchdogs alone.
  const needsTimeout =
    devices.length === 0 && (kind === "configure" || timeouts.watchdog !== WATCHDOG_SECONDS);
  return [
    `crm -F cluster init sbd ${disks}${device("-w ")} -y`,
    ...(needsTimeout ? [configure({ watchdog: timeouts.watchdog })] : []),
    ...(enablesFencing || isFencing ? [] : ["crm configure property stonith-enabled=false"]),
  ];
}

/** Returns the commands that do what `endMaintenance` would have done. */
export function maintenanceSteps(status: ClusterStatus): readonly string[] {
  const holds = `cibadmin --delete-all --force --xpath '//meta_attributes[starts-with(@id,"${HOLD_PREFIX}")]'`;
  return ["crm maintenance off", ...(connectedNodes(status).length > 0 ? [holds] : [])];
}

export function adviceText(steps: readonly string[]): string {
  const how =
    'Run "crm cluster restart" on each node that does not come online, and then these commands, each only after the one before has succeeded:';
  return [how, ...steps].join("\n    ");
}
