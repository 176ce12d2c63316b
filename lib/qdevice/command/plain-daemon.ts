/**
 * What corosync-qdevice and corosync-qnetd have in common as programs: start in the background or in the foreground, a pid file,
 * and `-S name=value,…` for rare settings.
 */
import { CrmError, messageOf } from "../../base/error.ts";
import { didYouMean } from "../../base/nearest.ts";
import { hasName } from "../../base/table.ts";
import type { OptionSpec, ParsedOptions, Session, ToolResult } from "../../cli/tool.ts";
import {
  isStartedAsDaemon,
  reportFailure,
  reportReady,
  startDaemon,
} from "../../runtime/daemonize.ts";
import { needNoNewThreads } from "../../runtime/engine/process-settings.ts";
import { lockPidFile, pidOfDaemon } from "../../runtime/pidfile.ts";
import { daemonCommand } from "../../runtime/tools-folder.ts";

const START_MS = 30_000;
const EXIT_FAILED = 1;
const EXIT_STOPPED = 3;

export const daemonOptions: readonly OptionSpec[] = [
  { key: "foreground", short: ["f"], kind: "flag", help: "Stay in the foreground, and log there" },
  { key: "debug", short: ["d"], kind: "count", help: "Log the reasons for all decisions as well" },
  {
    key: "pid",
    long: ["pid"],
    kind: "flag",
    help: "Print the daemon's process id and exit, with 3 if it is stopped",
  },
];

/** Returns the part of a description that lists the settings of -S. */
export function settingsText(defaults: Readonly<Record<string, string>>): string {
  const rows = Object.entries(defaults).map(([name, value]) => `    ${name}  ${value}`);
  return `The settings of -S, with their defaults:\n${rows.join("\n")}`;
}

export const settingsOption: OptionSpec = {
  key: "settings",
  short: ["S"],
  kind: "list",
  value: "NAME=VALUE",
  help: "Change rare settings, separated by commas; see the manual",
};

/**
 * Returns the settings with those of the command line.
 * @param accepted names that the original has and that have no effect here
 * @throws CrmError for a name that does not exist
 */
export function readSettingsOption<Names extends string>(
  options: ParsedOptions,
  defaults: Readonly<Record<Names, string>>,
  accepted: readonly string[],
): Readonly<Record<Names, string>> {
  const found: Record<string, string> = { ...defaults };
  for (const pair of options.list("settings").flatMap((text) => text.split(","))) {
    const at = pair.indexOf("=");
    const name = at < 0 ? pair : pair.slice(0, at);
    if (accepted.includes(name)) continue;
    if (at < 0 || !hasName(defaults, name)) {
      const hint = didYouMean(name, Object.keys(defaults));
      throw new CrmError(`-S ${pair}: expected NAME=VALUE with a known name${hint}`, EXIT_FAILED);
    }
    found[name] = pair.slice(at + 1);
  }
  return found as Readonly<Record<Names, string>>;
}

/** Returns a number from the settings. @throws CrmError */
export function numberSetting(name: string, text: string): number {
  if (/^\d+(\.\d+)?$/.test(text)) return Number(text);
  throw new CrmError(`-S ${name}=${text}: expected a number`, EXIT_FAILED);
}

export interface PlainDaemon {
  readonly name: string;
  readonly pidFile: string;
  /**
   * Runs until the daemon ends, and returns its exit code.
   * @param terminal writes to stderr; undefined in the background
   */
  readonly run: (
    terminal: ((text: string) => void) | undefined,
    onReady: () => void,
  ) => Promise<number>;
}

/** Starts the daemon as the options say, or only says which process it is. In the background, returns when it is ready. */
export async function runPlainDaemon(
  daemon: PlainDaemon,
  options: ParsedOptions,
  session: Session,
): Promise<ToolResult> {
  const failure = (text: string) => ({ exit: EXIT_FAILED, err: `${daemon.name}: ${text}\n` });
  if (options.flag("pid")) {
    const pid = pidOfDaemon(daemon.pidFile);
    return pid === undefined ? { exit: EXIT_STOPPED } : { exit: 0, out: `${pid}\n` };
  }
  if (!options.flag("foreground")) {
    const argv = [...daemonCommand(daemon.name), "-f", ...options.words];
    const { exit, message } = await startDaemon(argv, START_MS);
    return exit === 0 ? { exit } : failure(message);
  }
  needNoNewThreads();
  const pidFile = lockPidFile(daemon.pidFile);
  if (typeof pidFile === "number") {
    const text = `Another instance is running, as process ${pidFile}`;
    reportFailure(text);
    return failure(text);
  }
  const terminal = isStartedAsDaemon() ? undefined : (text: string) => session.warn(text);
  try {
    return { exit: await daemon.run(terminal, () => reportReady()) };
  } catch (error) {
    const text = messageOf(error);
    reportFailure(text);
    return failure(text);
  } finally {
    pidFile.drop();
  }
}
