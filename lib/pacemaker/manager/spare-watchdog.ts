/**
 * The watchdog that sbd's settings name on a host where sbd does not run (fencer/FENCING.md "Watchdog"). Packages install such settings
 * on hosts that never use them, so it is left alone until `stonith-watchdog-timeout` says that the cluster relies on watchdogs.
 */
import type { PacemakerdConfig } from "./api.ts";
import { watchdogTimeout } from "./fencer/self-fencing.ts";
import type { Replica } from "./replica.ts";

/** Returns the settings for a manager that starts: with the spare watchdog in use, if its stored configuration relies on it. */
export function withSpareWatchdog(config: PacemakerdConfig): PacemakerdConfig {
  const { spareWatchdog, stored } = config;
  const isNeeded = stored.cib !== undefined && watchdogTimeout(stored.cib) !== undefined;
  return spareWatchdog !== undefined && isNeeded ? { ...config, watchdog: spareWatchdog } : config;
}

/** Puts the spare watchdog to use once it is needed. It stays in use until this manager ends. */
export function considerSpareWatchdog(replica: Replica): void {
  const { context, controller, membership, doc } = replica;
  const { spareWatchdog } = context.config;
  if (spareWatchdog === undefined || context.watchdog !== undefined) return;
  // Resources may be running, so the others hear of it only once it is armed. Without quorum, that would reset this node.
  if (controller.quorate !== true || watchdogTimeout(doc) === undefined) return;
  context.watchdog = spareWatchdog;
  context.log("notice", "The cluster relies on watchdogs: using the one in the settings of sbd");
  replica.watchdog.begin();
  context.multicast({ kind: "anew", label: membership.label });
}
