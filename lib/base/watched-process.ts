/** The line with which the recurring monitor of a built-in agent names a process of its resource, so that the manager notices its end. */

const MARK = "quorate-watch-process:";
const LINE = new RegExp(`^${MARK}([1-9]\\d{0,8})(?: (/.*))?$`, "gm");
/** Each costs the manager descriptors. */
const MOST = 4;

export interface WatchedProcess {
  readonly pid: number;
  /** The file that names it, and will name its successor. */
  readonly pidFile?: string | undefined;
}

export function processLine(pid: number, pidFile?: string): string {
  return `${MARK}${pid}${pidFile?.startsWith("/") ? ` ${pidFile}` : ""}`;
}

/** Returns the processes that the standard output of a monitor names. */
export function processesIn(stdout: string): readonly WatchedProcess[] {
  const lines = [...stdout.matchAll(LINE)].slice(0, MOST);
  return lines.map(([, pid, pidFile]) => ({ pid: Number(pid), pidFile }));
}
