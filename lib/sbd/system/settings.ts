/** The settings of sbd: environment variables from /etc/default/sbd or /etc/sysconfig/sbd, which options can override. */
import { CrmError } from "../../base/error.ts";
import { parseBoolean } from "../../base/truth.ts";
import type { Variables } from "../../runtime/service-settings.ts";
import type { InquisitorConfig, StopAction } from "../api.ts";

const DEFAULT_WATCHDOG = "/dev/watchdog";
const NO_WATCHDOG = "/dev/null";
const START_LIMIT_SECONDS = 120;

export interface DaemonSettings {
  readonly config: InquisitorConfig;
  /** Undefined if this machine must do without one. */
  readonly watchdog: string | undefined;
  /** Whether to write unsaved data to the disks before the machine is stopped. */
  readonly isFlushed: boolean;
  /** Whether a healthy cluster keeps this machine alive without its disks. */
  readonly asksCluster: boolean;
}

/** Returns the devices in the value of SBD_DEVICE. */
export function devicesIn(text: string | undefined): readonly string[] {
  return (text ?? "")
    .split(";")
    .map((path) => path.trim())
    .filter((path) => path !== "");
}

/** Returns the watchdog that these settings name; undefined if this machine must do without one. */
export function watchdogIn(variables: Variables): string | undefined {
  const path = variables["SBD_WATCHDOG_DEV"] || DEFAULT_WATCHDOG;
  return path === NO_WATCHDOG ? undefined : path;
}

function startDelay(text: string): InquisitorConfig["startDelay"] {
  // "1" means yes, as sbd(8) says.
  if (text !== "1" && /^\d{1,5}$/.test(text)) return 1000 * Number(text);
  const isDelayed = parseBoolean(text);
  if (isDelayed !== undefined) return isDelayed ? "msgwait" : 0;
  throw new CrmError(`SBD_DELAY_START must be yes, no or a number of seconds, not "${text}"`);
}

function timeoutActions(text: string | undefined): {
  readonly lastResort: StopAction;
  readonly isFlushed: boolean;
} {
  let lastResort: StopAction = "reboot";
  let isFlushed = true;
  for (const word of (text ?? "").split(",").map((one) => one.trim())) {
    if (word === "flush" || word === "noflush") isFlushed = word === "flush";
    else if (word === "reboot" || word === "off" || word === "crashdump") lastResort = word;
    else if (word !== "") throw new CrmError(`SBD_TIMEOUT_ACTION: "${word}" is not an action`);
  }
  return { lastResort, isFlushed };
}

/**
 * Returns the settings of the daemon. Throws CrmError for a wrong value: a daemon that ignores one might not protect the services as
 * its administrator expects.
 */
export function daemonSettings(
  devices: readonly string[],
  variables: Variables,
  startSeconds = START_LIMIT_SECONDS,
): DaemonSettings {
  const mode = variables["SBD_STARTMODE"] || "always";
  if (!["always", "clean", "0", "1"].includes(mode)) {
    throw new CrmError(`SBD_STARTMODE must be always or clean, not "${mode}"`);
  }
  const asksCluster = parseBoolean(variables["SBD_PACEMAKER"] || "yes");
  if (asksCluster === undefined) {
    throw new CrmError(`SBD_PACEMAKER must be yes or no, not "${variables["SBD_PACEMAKER"]}"`);
  }
  const { lastResort, isFlushed } = timeoutActions(variables["SBD_TIMEOUT_ACTION"]);
  return {
    config: {
      devices,
      isCleanStart: mode === "clean" || mode === "1",
      startDelay: startDelay(variables["SBD_DELAY_START"] || "no"),
      startLimitMs: 1000 * startSeconds,
      lastResort,
    },
    watchdog: watchdogIn(variables),
    isFlushed,
    asksCluster,
  };
}
