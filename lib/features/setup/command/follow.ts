/** Stops the cluster on this host after the managers of several nodes have ended (SETUP.md "Stopping several nodes"). */

import { CrmError } from "../../../base/error.ts";
import type { Session } from "../../../cli/tool.ts";
import { connectCpg } from "../../../client/cpg.ts";
import { beforeRestart } from "../../../crm/host-services.ts";
import { selfCommand } from "../../../runtime/command-line.ts";
import { lockPidFile, type PidFile, signalDaemon } from "../../../runtime/pidfile.ts";
import { startBackground } from "../../../runtime/spawn.ts";
import { openSyslog } from "../../../runtime/syslog.ts";
import { serviceHere } from "../../../shell/service-here.ts";
import { MANAGER_GROUP } from "../../../wire/cpg.ts";
import { IpcError } from "../../../wire/ipc/transport.ts";
import type { ManagerProcess, SetupTask } from "../../../wire/setup-task.ts";

const PID_FILE = "/run/quorate-follow.pid";
const WAITING = "waiting";
const POLL_MS = 200;
const REPLACE_MS = 5000;
/** The default of `shutdown-escalation`. */
export const STOP_MS = 20 * 60_000;

type Follow = SetupTask & { do: "follow" | "follow-here" };

/** Returns whether a condition has come true in time. */
export async function waitUntil(
  session: Session,
  limitMs: number,
  isDone: () => Promise<boolean>,
): Promise<boolean> {
  const end = session.now() + limitMs;
  while (!(await isDone())) {
    if (session.now() > end) return false;
    await session.sleep(POLL_MS);
  }
  return true;
}

/** Locks a pid file; undefined if another process has held it all the time. */
export async function awaitLock(
  session: Session,
  path: string,
  limitMs: number,
): Promise<PidFile | undefined> {
  const locks: PidFile[] = [];
  await waitUntil(session, limitMs, async () => {
    const lock = lockPidFile(path);
    return typeof lock !== "number" && locks.push(lock) > 0;
  });
  return locks[0];
}

/** Returns the managers on the ring. @throws IpcError if corosync does not run */
export async function managersOnRing(session: Session): Promise<readonly ManagerProcess[]> {
  const cpg = await connectCpg(session.ipc);
  const all = await cpg.processes().finally(() => cpg.close());
  return all.flatMap(({ group, nodeId, pid }) => (group === MANAGER_GROUP ? { nodeId, pid } : []));
}

/** Returns those of the managers that have not ended. @throws IpcError if corosync does not run */
export async function remainingManagers(
  session: Session,
  managers: readonly ManagerProcess[],
): Promise<readonly ManagerProcess[]> {
  const running = await managersOnRing(session);
  return managers.filter((one) =>
    running.some(({ nodeId, pid }) => nodeId === one.nodeId && pid === one.pid),
  );
}

/** Starts a process that outlives the manager. It replaces an earlier one, whose command has given up. @throws CrmError */
export async function followInBackground(task: Follow): Promise<void> {
  const input = JSON.stringify({ ...task, do: "follow-here" });
  const answer = await startBackground([...selfCommand(), "join", "--task"], input);
  if (answer !== WAITING) throw new CrmError("no process could be started to stop the cluster");
}

/** A shell command that waits for the last moments of a stop, which go on after the node has left the ring. */
export const AFTER_FOLLOWING = `for turn in $(seq 50); do [ ! -e ${PID_FILE} ] || sleep 0.2; done`;

export const cancelFollowing = (): void => signalDaemon(PID_FILE, "SIGTERM");

/** The process in the background. Nobody reads more than its first line, so it logs what fails. */
export async function followHere(session: Session, { managers, restarts }: Follow): Promise<void> {
  cancelFollowing();
  const lock = await awaitLock(session, PID_FILE, REPLACE_MS);
  if (lock === undefined) return;
  session.print(`${WAITING}\n`);
  try {
    const haveEnded = async () => (await remainingManagers(session, managers)).length === 0;
    // A restart must not leave the cluster down because one node cannot stop.
    if (!(await waitUntil(session, STOP_MS, haveEnded)) && !restarts) {
      throw new CrmError("some of the managers that were to stop still run");
    }
    const stop = serviceHere(session, "stop");
    // The manager has logged what it could not stop.
    await (restarts ? beforeRestart(stop, session, () => {}) : stop);
    if (restarts) await serviceHere(session, "start");
  } catch (error) {
    if (!(error instanceof CrmError || error instanceof IpcError)) throw error;
    const log = openSyslog("quorate", "daemon");
    log.write("error", `crm cluster ${restarts ? "restart" : "stop"}: ${error.message}`);
    log.close();
  } finally {
    lock.drop();
  }
}
