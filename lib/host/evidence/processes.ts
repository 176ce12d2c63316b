/** Finds the processes of a service: those that hang, and the files to which they append. */
import { constants, readdirSync, readFileSync, readlinkSync } from "node:fs";
import { uptime } from "node:os";
import { durationText } from "../../base/duration-text.ts";
import { table } from "../../base/table.ts";
import { RESOURCE_MARK, statFields, TICKS_PER_SECOND } from "../../runtime/resource-processes.ts";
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

export interface HostProcess {
  readonly pid: number;
  readonly parent: number;
  readonly state: string;
  readonly ageMs: number;
  readonly resource: string | undefined;
  readonly groups: string;
}

function read(pid: number, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, "utf8");
  } catch {
    return "";
  }
}

export function allProcesses(): readonly HostProcess[] {
  const mark = new RegExp(`(?:^|\0)${RESOURCE_MARK}=([^\0]*)`);
  const now = uptime();
  return readdirSync("/proc").flatMap((name) => {
    const fields = /^\d+$/.test(name) ? statFields(name) : undefined;
    if (fields === undefined) return [];
    const [pid, state = ""] = [Number(name), fields[0]];
    return {
      pid,
      state,
      parent: Number(fields[1]),
      ageMs: (now - Number(fields[19]) / TICKS_PER_SECOND) * 1000,
      resource: mark.exec(read(pid, "environ"))?.[1],
      groups: read(pid, "cgroup"),
    };
  });
}

function withDescendants(all: readonly HostProcess[], pids: readonly number[]): HostProcess[] {
  const own = new Set(pids);
  for (let before = -1; before !== own.size; ) {
    before = own.size;
    for (const { pid, parent } of all) if (own.has(parent)) own.add(pid);
  }
  return all.filter(({ pid }) => own.has(pid));
}

function processesOfService(all: readonly HostProcess[], service: WatchedService): HostProcess[] {
  const isOwn = ({ resource, groups }: HostProcess): boolean =>
    service.unit ? groups.split(/[/\n]/).includes(service.unit) : resource === service.resource;
  return withDescendants(
    all,
    all.filter(isOwn).map(({ pid }) => pid),
  );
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

export function tracesOf(all: readonly HostProcess[], service: WatchedService): ServiceTraces {
  const own = processesOfService(all, service).slice(0, MOST_PROCESSES);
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
export function hangingLines(
  all: readonly HostProcess[],
  service: WatchedService,
  { action, runMs, pid: agent }: SlowAction,
  at: number,
): readonly EvidenceLine[] {
  const ofService = processesOfService(all, service);
  // The process of built-in agents is also the parent of what it has started for other resources.
  const related = all.filter(({ resource = service.resource }) => resource === service.resource);
  // A unit has no agent: the commands of its action are in the unit, and its stop waits for all that is there.
  const awaited =
    agent === undefined
      ? ofService.filter(({ ageMs }) => action === "stop" || ageMs <= runMs)
      : withDescendants(related, [agent]).filter(
          ({ pid }) => pid !== agent || action !== "monitor",
        );
  const isLast = ({ pid, ageMs }: HostProcess): boolean =>
    !related.some(({ parent }) => parent === pid) &&
    (ageMs >= Math.min(HANGS_AFTER_MS, runMs / 2) || !BETWEEN_ATTEMPTS.test(read(pid, "comm")));
  const stuck = ofService.filter(({ state }) => state === "D" || state === "T");
  const hanging = new Set([...stuck, ...awaited.filter(isLast).reverse()]);
  return [...hanging].slice(0, MOST_HANGING).map(({ pid, state, ageMs }) => {
    const command = read(pid, "cmdline").replaceAll("\0", " ").trim() || read(pid, "comm").trim();
    const wait = read(pid, "wchan").replace(/^0$/, "");
    const facts = `state ${state}, ${STATES[state] ?? "asleep"}${wait && ` in ${wait}`}`;
    const age = durationText(Math.round(ageMs / 1000) * 1000, "exact");
    return { at, source: `process ${pid} (${facts}, ${age} old)`, text: command };
  });
}
