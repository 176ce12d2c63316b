/**
 * Finds and kills the processes of a resource that its agent could not stop. Agents start daemons that outlive
 * them, so a process belongs to the resource if its environment contains the mark that every agent gets. Some
 * servers overwrite their environment with their title; these are recognised by a parent that belongs to the
 * resource, or by the agent's pid file.
 */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { sleepMs } from "./clock.ts";

/** Environment variable with the name of the resource. */
export const RESOURCE_MARK = "QUORATE_RESOURCE";

/**
 * A pid file is only trusted if it was written when the process started; later the pid may belong to another process.
 */
const PID_FILE_SECONDS = 60;
export const TICKS_PER_SECOND = 100;
/** Interval and number of checks for processes that a killed one has started in the meantime. */
const CHECK_INTERVAL_MS = 50;
const MAX_CHECKS = 40;

interface Process {
  readonly pid: number;
  readonly parent: number;
  /** Start time in seconds since the machine booted. */
  readonly started: number;
  /** "mine", "other": according to its environment; "unknown": it has overwritten that. */
  readonly mark: "mine" | "other" | "unknown";
}

function markOf(pid: string, resource: string): Process["mark"] {
  const words = readFileSync(`/proc/${pid}/environ`, "latin1").split("\0");
  if (words.includes(`${RESOURCE_MARK}=${Buffer.from(resource).toString("latin1")}`)) return "mine";
  return words.some((word) => /^\w+=/.test(word)) ? "other" : "unknown";
}

/** Returns the fields of /proc/PID/stat from the state on; undefined if the process has ended. */
export function statFields(pid: string): readonly string[] | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, "latin1");
    // The name before it may contain anything, even brackets.
    const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    return fields[0] === "Z" || fields[0] === "X" ? undefined : fields;
  } catch {
    return undefined;
  }
}

/** Returns when a process started, in ticks since the boot, which tells it from a later one with the same id; undefined if it has ended. */
export function startTimeOf(pid: number): number | undefined {
  const fields = statFields(String(pid));
  return fields && Number(fields[19]);
}

/** Returns the session of a process; undefined if it has ended. */
export function sessionOf(pid: number): number | undefined {
  const fields = statFields(String(pid));
  return fields && Number(fields[3]);
}

function readProcess(pid: string, resource: string): Process | undefined {
  const fields = statFields(pid);
  if (fields === undefined) return undefined;
  try {
    return {
      pid: Number(pid),
      parent: Number(fields[1]),
      started: Number(fields[19]) / TICKS_PER_SECOND,
      mark: markOf(pid, resource),
    };
  } catch {
    // It has just ended.
    return undefined;
  }
}

/** Returns this process and all its ancestors. */
function selfAndAncestors(all: ReadonlyMap<number, Process>): ReadonlySet<number> {
  const line = new Set([0, 1]);
  for (let pid = process.pid; !line.has(pid); pid = all.get(pid)?.parent ?? 0) line.add(pid);
  return line;
}

/** Returns the process for which a pid file was written, if it is still running. */
function fromPidFile(path: string, all: ReadonlyMap<number, Process>): number | undefined {
  try {
    const found = all.get(Number.parseInt(readFileSync(path, "latin1"), 10));
    const booted = Number(/^btime (\d+)$/m.exec(readFileSync("/proc/stat", "latin1"))?.[1]);
    if (found === undefined || found.mark === "other") return undefined;
    const age = statSync(path).mtimeMs / 1000 - (booted + found.started);
    return Math.abs(age) <= PID_FILE_SECONDS ? found.pid : undefined;
  } catch {
    return undefined;
  }
}

/** Returns the pids of a resource's processes. `pidFiles` are those that its agent writes. */
export function processesOf(resource: string, pidFiles: readonly string[]): readonly number[] {
  const all = new Map<number, Process>();
  for (const name of readdirSync("/proc")) {
    const found = /^\d+$/.test(name) ? readProcess(name, resource) : undefined;
    if (found !== undefined) all.set(found.pid, found);
  }
  const spared = selfAndAncestors(all);
  const own = new Set<number>();
  for (const { pid, mark } of all.values()) if (mark === "mine") own.add(pid);
  for (const path of pidFiles) {
    const pid = fromPidFile(path, all);
    if (pid !== undefined) own.add(pid);
  }
  for (let before = -1; before !== own.size; ) {
    before = own.size;
    for (const { pid, parent, mark } of all.values()) {
      if (mark === "unknown" && own.has(parent)) own.add(pid);
    }
  }
  return [...own].filter((pid) => !spared.has(pid));
}

/** Kills all processes of a resource. Returns how many were killed, and which are still there after two seconds. */
export async function killProcesses(
  resource: string,
  pidFiles: readonly string[],
): Promise<{ readonly ended: number; readonly left: readonly number[] }> {
  const seen = new Set<number>();
  for (let check = 0; ; check++) {
    const left = processesOf(resource, pidFiles);
    if (left.length === 0 || check === MAX_CHECKS) return { ended: seen.size - left.length, left };
    for (const pid of left) {
      seen.add(pid);
      try {
        process.kill(pid, "SIGKILL");
      } catch {
        // It has just ended.
      }
    }
    await sleepMs(CHECK_INTERVAL_MS);
  }
}
