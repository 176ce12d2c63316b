/** Says what the processes of a service do: which of them hang, and to which files they append. */
import { constants, readdirSync, readlinkSync } from "node:fs";
import { uptime } from "node:os";
import { durationText } from "../../base/duration-text.ts";
import { SECRET_MASK } from "../../base/secrets.ts";
import { table } from "../../base/table.ts";
import {
  type HostProcess,
  processesOf,
  processesOfUnit,
  processFile,
  withDescendants,
} from "../../runtime/resource-processes.ts";
import type { EvidenceLine, WatchedService } from "../../wire/evidence.ts";

const MOST_HANGING = 3;
const MOST_PROCESSES = 50;
const MOST_DESCRIPTORS = 200;
/** An agent that tries something again and again is mostly found in these, which say nothing while they are young. */
const BETWEEN_ATTEMPTS = /^(sleep|(ba|da)?sh)\n/;
const HANGS_AFTER_MS = 5000;
const STATES = table<string>({
  D: "blocked in the kernel",
  T: "stopped by a signal",
  R: "running",
});

/** Many clients take a password as `-u user:KEY` or `-a KEY`, also under the name of a wrapper. */
const PASSWORD_OPTION = /( -u ?[^\s:]+:| -a (?![-/]))\S+/g;

const read = (pid: number, name: string): string => processFile(pid, name) ?? "";

function family(pids: readonly number[], all: readonly HostProcess[]): readonly HostProcess[] {
  const own = withDescendants(pids, all);
  return all.filter(({ pid }) => own.has(pid));
}

/** Returns the processes of a service, and all that they have started. */
export function processesOfService(
  all: readonly HostProcess[],
  { resource, unit }: WatchedService,
  pidFiles: readonly string[],
): readonly HostProcess[] {
  return family(unit ? processesOfUnit(unit, all) : processesOf(resource, pidFiles, all), all);
}

function appendedFiles(pid: number): readonly string[] {
  try {
    return readdirSync(`/proc/${pid}/fd`)
      .slice(0, MOST_DESCRIPTORS)
      .filter((fd) => {
        const flags = /flags:\s*(\d+)/.exec(read(pid, `fdinfo/${fd}`))?.[1] ?? "0";
        return Number.parseInt(flags, 8) & constants.O_APPEND || fd === "1" || fd === "2";
      })
      .map((fd) => readlinkSync(`/proc/${pid}/fd/${fd}`))
      .filter((path) => /^\/(?!dev\/|proc\/)/.test(path));
  } catch {
    // It has just ended.
    return [];
  }
}

/** The programs and log files of a running service. After a crash, /proc no longer has them. */
export interface ServiceTraces {
  readonly programs: readonly string[];
  readonly files: readonly string[];
}

export function tracesOf(ofService: readonly HostProcess[]): ServiceTraces {
  const own = ofService.slice(0, MOST_PROCESSES);
  return {
    programs: [...new Set(own.flatMap(({ pid }) => read(pid, "comm").trim() || []))],
    files: [...new Set(own.flatMap(({ pid }) => appendedFiles(pid)))],
  };
}

/** An action that is about to time out. */
export interface SlowAction {
  readonly action: string;
  readonly runMs: number;
  /** The process of its agent; a unit has none. */
  readonly pid?: number | undefined;
}

/** Returns the processes for which an action waits: those that wait for no other, and those of the service that cannot run. */
export async function hangingLines(
  all: readonly HostProcess[],
  service: WatchedService,
  pidFiles: Promise<readonly string[]>,
  { action, runMs, pid: agent }: SlowAction,
  at: number,
): Promise<readonly EvidenceLine[]> {
  const now = uptime();
  const ageOf = ({ started }: HostProcess): number => (now - started) * 1000;
  // The process of built-in agents is also the parent of what it has started for other resources.
  const related = all.filter(({ resource = service.resource }) => resource === service.resource);
  // A unit has no agent: the commands of its action are in the unit, and its stop waits for all that is there.
  const awaited =
    agent === undefined
      ? processesOfService(all, service, []).filter(
          (one) => action === "stop" || ageOf(one) <= runMs,
        )
      : family([agent], related).filter(({ pid }) => pid !== agent || action !== "monitor");
  const isLast = (one: HostProcess): boolean =>
    !related.some(({ parent }) => parent === one.pid) &&
    (ageOf(one) >= Math.min(HANGS_AFTER_MS, runMs / 2) ||
      !BETWEEN_ATTEMPTS.test(read(one.pid, "comm")));
  const lineOf = (one: HostProcess): readonly [number, EvidenceLine] => {
    const { pid, state } = one;
    const command = read(pid, "cmdline").replaceAll("\0", " ").trim() || read(pid, "comm").trim();
    const wait = read(pid, "wchan").replace(/^0$/, "");
    const facts = `state ${state}, ${STATES[state] ?? "asleep"}${wait && ` in ${wait}`}`;
    const age = durationText(Math.round(ageOf(one) / 1000) * 1000, "exact");
    const text = command.replace(PASSWORD_OPTION, `$1${SECRET_MASK}`);
    return [pid, { at, source: `process ${pid} (${facts}, ${age} old)`, text }];
  };
  // These are about to be killed, so they are read before anything is waited for.
  const last = awaited.filter(isLast).reverse().slice(0, MOST_HANGING).map(lineOf);
  const stuck = processesOfService(all, service, await pidFiles)
    .filter(({ state }) => state === "D" || state === "T")
    .slice(0, MOST_HANGING)
    .map(lineOf);
  return [...new Map([...stuck, ...last]).values()].slice(0, MOST_HANGING);
}
