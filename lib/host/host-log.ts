/** Where corosync and the manager log on this host, and their newest lines. */

import { existsSync } from "node:fs";
import { inputs } from "../base/input-kinds.ts";
import { maskValues } from "../base/secrets.ts";
import { readConfig } from "../corosync/conf/config.ts";
import { diskErrorCode, readTextFile } from "../runtime/disk.ts";
import { parseEnvironmentFile } from "../runtime/environment-file.ts";
import { readLogTail } from "../runtime/log-tail.ts";
import { CLUSTER_JOURNAL } from "./evidence/journal.ts";
import { logFileOf } from "./manager-log.ts";
import { allSecrets } from "./secrets.ts";

const SETTINGS = ["/etc/sysconfig/pacemaker", "/etc/default/pacemaker"];
const END_BYTES = 32 * 1024;

/** Where daemons log: into a file, if they have one, and under their units into the journal. */
export interface DaemonLog {
  readonly path: string | undefined;
  readonly units: readonly string[];
}

/** Returns the manager's settings, also in a process that it has not started. */
function managerSettings(): Readonly<Record<string, string | undefined>> {
  const texts = SETTINGS.map((path) => readTextFile(path, inputs.other) ?? "");
  return {
    ...Object.fromEntries(parseEnvironmentFile(texts.join("\n")).variables),
    ...process.env,
  };
}

/** Returns the logs of corosync and the manager. As corosync's plugin, the manager has none of its own. */
export function daemonLogs(confFile: string): readonly DaemonLog[] {
  const { config } = readConfig(readTextFile(confFile, inputs.corosyncConf) ?? "", confFile);
  const ring = config?.logging.to_logfile === true ? config.logging.logfile : undefined;
  const manager = logFileOf(managerSettings());
  const isPlugin = config?.form === "legacy" && !existsSync(manager ?? "");
  if (ring !== undefined && (ring === manager || isPlugin))
    return [{ path: ring, units: CLUSTER_JOURNAL.names }];
  return [
    { path: ring, units: ["corosync"] },
    { path: manager, units: ["pacemaker"] },
  ];
}

/** Returns the files that the daemons write. */
function logFiles(confFile: string): readonly string[] {
  return daemonLogs(confFile).flatMap(({ path }) =>
    path !== undefined && existsSync(path) ? path : [],
  );
}

/** Returns the newest lines of the log files. Throws an error with a readable message if a file cannot be read. */
export function logFileEnds(confFile: string): readonly { path: string; text: string }[] {
  const secrets = allSecrets();
  return logFiles(confFile).map((path) => {
    try {
      return { path, text: maskValues(readLogTail(path, END_BYTES), secrets) };
    } catch (error) {
      throw new Error(`${path} cannot be read: ${diskErrorCode(error)}`);
    }
  });
}
