/**
 * Under systemd, a corosync that starts the manager does so through pacemaker.service. That unit is then active while the manager runs,
 * and its stop and start act on it, as they do where Pacemaker is a service of its own.
 */
import { realpathSync, writeFileSync } from "node:fs";
import { MANAGER_ENVIRONMENT } from "../../base/manager-environment.ts";
import { environmentFileText } from "../../runtime/environment-file.ts";
import { fileExists } from "../../runtime/ffi/file.ts";
import { serviceVariables } from "../../runtime/service-settings.ts";
import { childEnvironment, ownUnit } from "../../runtime/systemd.ts";

const UNIT = "pacemaker.service";
/** systemd sets these for each service. */
const OF_SYSTEMD =
  /^(INVOCATION_ID|JOURNAL_STREAM|SYSTEMD_EXEC_PID|RUNTIME_DIRECTORY|(WATCHDOG|MEMORY_PRESSURE)_\w+)$/;

function isMasked(): boolean {
  const paths = ["/etc", "/run"].map((top) => `${top}/systemd/system/${UNIT}`);
  return paths.some((path) => fileExists(path) && realpathSync(path) === "/dev/null");
}

/**
 * Passes the environment on to the unit, and returns the command that starts it. Returns undefined if the manager has to be corosync's
 * child: without systemd, in a unit that has no folder for the file, or if pacemaker.service is masked.
 */
export function prepareManagerUnit(
  added: Readonly<Record<string, string>>,
): readonly string[] | undefined {
  if (ownUnit() !== "corosync.service" || isMasked()) return undefined;
  // The unit reads the files itself, so that a restart of it alone sees their changes.
  const ofFiles = { ...serviceVariables("corosync"), ...serviceVariables("pacemaker") };
  const inherited = Object.entries(childEnvironment()).filter(
    ([name]) => !OF_SYSTEMD.test(name) && !Object.hasOwn(ofFiles, name),
  );
  const text = environmentFileText(new Map([...inherited, ...Object.entries(added)]));
  try {
    writeFileSync(MANAGER_ENVIRONMENT, text, { mode: 0o600 });
  } catch {
    return undefined;
  }
  // It must not cancel a stop of corosync that is already queued.
  return ["systemctl", "start", "--no-block", "--job-mode=fail", UNIT];
}
