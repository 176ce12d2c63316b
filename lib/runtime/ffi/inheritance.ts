/**
 * Gives a child process other limits and priorities than ours. Bun runs none of our code between fork and exec, so this process takes them
 * on for the moment in which it starts the child.
 */
import { openLibc } from "./libc.ts";

const libc = openLibc({
  getrlimit: { args: ["i32", "ptr"], returns: "i32" },
  setrlimit: { args: ["i32", "ptr"], returns: "i32" },
  getpriority: { args: ["i32", "u32"], returns: "i32" },
  setpriority: { args: ["i32", "u32", "i32"], returns: "i32" },
  sched_getscheduler: { args: ["i32"], returns: "i32" },
  sched_getparam: { args: ["i32", "ptr"], returns: "i32" },
  sched_setscheduler: { args: ["i32", "i32", "ptr"], returns: "i32" },
  umask: { args: ["u32"], returns: "u32" },
  unshare: { args: ["i32"], returns: "i32" },
  poll: { args: ["ptr", "u64", "i32"], returns: "i32" },
  fcntl: { args: ["i32", "i32", "i32"], returns: "i32" },
});

const RLIMIT_CORE = 4;
const RLIMIT_NOFILE = 7;
const PRIO_PROCESS = 0;
const SCHED_OTHER = 0;
const CLONE_FS = 0x200;
const F_GETFD = 1;
const POLLNVAL = 0x20;
/** Pacemaker's: others can neither read nor write what an agent creates. */
const AGENT_UMASK = 0o026;
/** Descriptors that the start of a child and our other threads may need meanwhile. */
const SPARE_DESCRIPTORS = 16;

type Undo = () => void;

/** Sets a soft limit, at most to the hard one. */
function setSoftLimit(resource: number, wanted?: bigint): Undo {
  const before = new BigUint64Array(2);
  libc.getrlimit(resource, before);
  const hard = before[1]!;
  const soft = wanted === undefined || wanted > hard ? hard : wanted;
  libc.setrlimit(resource, new BigUint64Array([soft, hard]));
  return () => libc.setrlimit(resource, before);
}

/** Returns whether enough descriptors in a row are free from `first` on, with one system call. */
function areFree(first: number): boolean {
  // A struct pollfd has the descriptor in its first word, and the result at the top of its second.
  const list = new Int32Array(2 * SPARE_DESCRIPTORS);
  for (let at = 0; at < SPARE_DESCRIPTORS; at++) list[2 * at] = first + at;
  libc.poll(list, SPARE_DESCRIPTORS, 0);
  return list.every((word, at) => at % 2 === 0 || word >>> 16 === POLLNVAL);
}

/** Returns the lowest limit from `wanted` on below which we have descriptors to spare. It is higher only with a great many clients. */
function workableLimit(wanted: number): number {
  // The kernel hands out the lowest free descriptor, so those just below the limit are used last.
  if (wanted >= SPARE_DESCRIPTORS && areFree(wanted - SPARE_DESCRIPTORS)) return wanted;
  let free = 0;
  let next = 0;
  while (free < SPARE_DESCRIPTORS) if (libc.fcntl(next++, F_GETFD, 0) < 0) free++;
  return Math.max(wanted, next);
}

/** Nice value and scheduling class belong to the calling thread alone. */
function setNormalPriority(): Undo {
  const nice = libc.getpriority(PRIO_PROCESS, 0);
  const policy = libc.sched_getscheduler(0);
  if (nice === 0 && policy === SCHED_OTHER) return () => {};
  const priority = new Int32Array(1);
  libc.sched_getparam(0, priority);
  libc.sched_setscheduler(0, SCHED_OTHER, new Int32Array(1));
  libc.setpriority(PRIO_PROCESS, 0, 0);
  return () => {
    libc.setpriority(PRIO_PROCESS, 0, nice);
    libc.sched_setscheduler(0, policy, priority);
  };
}

function setUmask(): Undo {
  // Other threads may be creating files, and keep theirs.
  libc.unshare(CLONE_FS);
  const before = libc.umask(AGENT_UMASK);
  return () => libc.umask(before);
}

function during<T>(changes: readonly Undo[], start: () => T): T {
  try {
    return start();
  } finally {
    for (const undo of changes) undo();
  }
}

/** Sets the soft limit of open files of this process itself. */
export function limitOpenFiles(limit: number): void {
  setSoftLimit(RLIMIT_NOFILE, BigInt(limit));
}

/** Calls `start`, whose child gets this soft limit of open files. */
export function withOpenFiles<T>(limit: number | undefined, start: () => T): T {
  if (limit === undefined) return start();
  return during([setSoftLimit(RLIMIT_NOFILE, BigInt(workableLimit(limit)))], start);
}

/** Calls `start`, whose child gets the priority, umask and limit of core files that Pacemaker gives to agents. */
export function withAgentState<T>(start: () => T): T {
  return during([setNormalPriority(), setUmask(), setSoftLimit(RLIMIT_CORE)], start);
}
