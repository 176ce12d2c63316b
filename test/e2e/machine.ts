/** The parts of this machine that a lab must leave unchanged: mounts, network, processes, /dev/shm and /run. */
import { readdirSync, readFileSync, readlinkSync } from "node:fs";

export interface Machine {
  readonly mounts: readonly string[];
  readonly links: readonly string[];
  readonly addresses: string;
  readonly network: string;
  readonly labProcesses: readonly string[];
  readonly sharedMemory: readonly string[];
  readonly run: readonly string[];
}

function names(folder: string): readonly string[] {
  try {
    return readdirSync(folder).sort();
  } catch {
    return [];
  }
}

/** Returns the processes that belong to the labs with these ids. */
export function labProcesses(labs: readonly string[]): readonly string[] {
  return names("/proc")
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => {
      try {
        const words = readFileSync(`/proc/${pid}/cmdline`, "latin1").split("\0");
        return labs.some((id) => words.includes(id)) ? [`${pid} ${words.join(" ")}`] : [];
      } catch {
        return [];
      }
    });
}

/** Returns the pids of all processes in a pid namespace, which is named as in `pid:[…]`. */
export function processesIn(space: string): readonly string[] {
  return names("/proc").filter((pid) => {
    try {
      return /^\d+$/.test(pid) && readlinkSync(`/proc/${pid}/ns/pid`) === space;
    } catch {
      return false;
    }
  });
}

/** Returns the pid of the process whose command line ends with these arguments. */
export function processOf(words: readonly string[]): string | undefined {
  const ending = `\0${words.join("\0")}\0`;
  return names("/proc").find((pid) => {
    try {
      return readFileSync(`/proc/${pid}/cmdline`, "latin1").endsWith(ending);
    } catch {
      return false;
    }
  });
}

/** Returns the current state. Only processes of the labs with these ids are included, as other labs may be running. */
export function machine(labs: readonly string[] = []): Machine {
  return {
    mounts: readFileSync("/proc/self/mountinfo", "utf8")
      .split("\n")
      .map((line) => line.split(" ").slice(3, 5).join(" "))
      .sort(),
    links: names("/sys/class/net"),
    addresses: readFileSync("/proc/net/fib_trie", "utf8"),
    network: readlinkSync("/proc/self/ns/net"),
    labProcesses: labProcesses(labs),
    sharedMemory: names("/dev/shm").filter((name) => name.startsWith("qb-")),
    run: names("/run").filter((name) => name !== "quorate-lab"),
  };
}
