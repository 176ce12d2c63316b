/**
 * Removes what tests leave on the machine when they fail, hang or are interrupted: processes, labs and loop devices.
 *
 * Each job has a temporary directory, whose path its processes inherit in a variable. That identifies them, even in a session or a
 * container of their own, and distinguishes them from those of another run.
 */
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { constants } from "node:os";
import { basename, dirname, join } from "node:path";
import { labFolder, readLab, stopLab } from "../../lib/features/lab/system/lab.ts";
import { sendSignal } from "../../lib/runtime/pidfile.ts";

export const MARK = "QUORATE_TEST_DIRECTORY";

/** How often to look again for processes that were started meanwhile, or have not ended yet. */
const ROUNDS = 200;
const ROUND_MS = 25;

/** Returns the text of a file in /proc or /sys, which is empty if it has gone or belongs to another user. */
function textOf(path: string): string {
  try {
    return readFileSync(path, "latin1");
  } catch {
    return "";
  }
}

/** Returns the living processes with the mark, and those in their sessions, which may have been given another environment. */
function processesOf(folder: string, sessions: Set<number>): readonly number[] {
  const living = readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => {
      const stat = textOf(`/proc/${pid}/stat`);
      const [state, , , session] = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
      return stat === "" || state === "Z" ? [] : [{ pid: Number(pid), session: Number(session) }];
    });
  for (const { pid, session } of living) {
    if (`\0${textOf(`/proc/${pid}/environ`)}`.includes(`\0${MARK}=${folder}/`))
      sessions.add(session);
  }
  return living.filter(({ session }) => sessions.has(session)).map(({ pid }) => pid);
}

/** Removes the labs whose id is in one of these command lines. */
async function removeLabs(commandLines: string): Promise<void> {
  const uid = process.getuid?.() ?? 0;
  const labs = dirname(labFolder("lab", uid));
  const ids = commandLines.split("\0");
  for (const name of ids.includes("quorate-lab") && existsSync(labs) ? readdirSync(labs) : []) {
    try {
      if (ids.includes(readLab(name, uid).id)) await stopLab(name, uid);
    } catch {
      // The lab of another run has just ended.
    }
  }
}

function detachLoopDevices(folder: string): void {
  for (const name of existsSync("/sys/block") ? readdirSync("/sys/block") : []) {
    if (textOf(`/sys/block/${name}/loop/backing_file`).startsWith(`${folder}/`))
      Bun.spawnSync(["losetup", "--detach", `/dev/${name}`]);
  }
}

/**
 * Has a folder that cannot be in the job's temporary directory removed if the job is killed. Returns a function that withdraws this.
 */
export function claimFolder(path: string): () => void {
  const mark = process.env[MARK];
  if (mark === undefined) return () => {};
  const claim = `${mark}.claim-${basename(path)}`;
  writeFileSync(claim, path);
  return () => rmSync(claim);
}

/** Returns the paths in a directory, or none if it is a file or has gone. */
function pathsIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder).map((name) => join(folder, name));
  } catch {
    return [];
  }
}

/** @param folder that of one job, or the one above it */
function removeClaimedFolders(folder: string): void {
  const paths = [folder, ...pathsIn(folder).filter((path) => basename(path) !== "tmp")].flatMap(
    pathsIn,
  );
  const claims = paths.filter((path) => basename(path).startsWith("tmp.claim-"));
  for (const path of claims.map(textOf))
    if (path !== "") rmSync(path, { recursive: true, force: true });
}

/** Ends everything that was started by the jobs in this directory. @param session that of a job whose first process may have ended */
export async function endLeftovers(folder: string, session?: number): Promise<void> {
  const sessions = new Set(session === undefined ? [] : [session]);
  let commandLines = "";
  for (let round = 0; round < ROUNDS; round++) {
    const pids = processesOf(folder, sessions);
    if (pids.length === 0) break;
    for (const pid of pids) commandLines += textOf(`/proc/${pid}/cmdline`);
    for (const pid of pids) sendSignal(pid, "SIGKILL");
    await Bun.sleep(ROUND_MS);
  }
  await removeLabs(commandLines);
  detachLoopDevices(folder);
  removeClaimedFolders(folder);
}

/**
 * Starts a process that cleans up after all jobs in a directory, and removes it, as soon as this process ends, however it ends.
 * Returns a function that has it do so at once.
 */
export function cleanUpAtEnd(folder: string): () => Promise<void> {
  const cleaner = Bun.spawn([process.execPath, import.meta.path, folder], {
    stdio: ["pipe", "ignore", "inherit"],
    detached: true,
  });
  return async () => {
    await cleaner.stdin.end();
    await cleaner.exited;
  };
}

/** Has Ctrl-C, and the like, end this process only after `cleanUp`. */
export function onInterrupt(cleanUp: () => unknown): void {
  let isEnding = false;
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.on(signal, async () => {
      if (isEnding) return;
      isEnding = true;
      await cleanUp();
      process.exit(128 + constants.signals[signal]);
    });
  }
}

if (import.meta.main) {
  const folder = process.argv[2]!;
  await Bun.stdin.text();
  await endLeftovers(folder);
  rmSync(folder, { recursive: true, force: true });
}
