/** The environment variables that fence agents get beyond those of other agents. */
import { serviceVariables } from "../../runtime/service-settings.ts";

/**
 * Returns the settings of sbd, in which fence_sbd looks for its disks and options. They are read for each call and never loaded into the
 * manager: SBD_WATCHDOG_DEV has another meaning there, and packages install the file on hosts that never use it.
 */
export function fenceEnvironment(): Readonly<Record<string, string>> {
  const settings = Object.entries(serviceVariables("sbd")).flatMap(([name, value = ""]) =>
    name.startsWith("SBD_") ? [[name, value] as const] : [],
  );
  return Object.fromEntries(settings);
}
