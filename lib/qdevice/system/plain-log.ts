/** The log of small daemons: lines on the terminal in the foreground, otherwise in syslog. */
import type { LogEffect } from "../../base/core.ts";
import { severityOf } from "../../base/severity.ts";
import { epochMs } from "../../runtime/clock.ts";
import { openSyslog, traditionalStamp } from "../../runtime/syslog.ts";

/** Width of the column with the level. */
const LEVEL_WIDTH = 7;

/**
 * Returns a function that writes log lines.
 * @param terminal writes to stderr; undefined in the background.
 */
export function openPlainLog(
  name: string,
  terminal: ((text: string) => void) | undefined,
  isDebug: boolean,
): (record: LogEffect) => void {
  const syslog = terminal === undefined ? openSyslog(name, "daemon") : undefined;
  const most = severityOf[isDebug ? "debug" : "info"];
  return ({ level, text }) => {
    if (severityOf[level] > most) return;
    syslog?.write(level, text);
    terminal?.(`${traditionalStamp(epochMs())} ${level.padEnd(LEVEL_WIDTH)} ${text}\n`);
  };
}
