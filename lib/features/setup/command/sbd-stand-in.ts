/** Starts the process that finishes a change of sbd if the command is killed (sbd-finish.ts), and keeps other changes apart from both. */
import { CrmError } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import type { Session } from "../../../cli/tool.ts";
import type { NamedNode } from "../../../control/command/named-nodes.ts";
import { selfCommand } from "../../../runtime/command-line.ts";
import { pidOfDaemon } from "../../../runtime/pidfile.ts";
import { PipedProcess } from "../../../runtime/piped-process.ts";
import type { Carried } from "./carry-over.ts";
import { awaitLock, waitUntil } from "./follow.ts";
import type { Setup } from "./nodes.ts";
import type { SbdFacts, SbdPlan } from "./sbd-plan.ts";

/** A child does not inherit a lock, so each of the two has its own. */
const COMMAND_LOCK = "/run/quorate-sbd-change.pid";
export const STAND_IN_LOCK = "/run/quorate-sbd-finish.pid";
export const STAND_IN_START_MS = 30_000;
const OTHER_CHANGE_MS = 10 * 60_000;

/** The part of a change that restarts the cluster, as data: a stand-in can repeat it. */
export interface SbdRestart {
  /** This host first. */
  readonly nodes: readonly NamedNode[];
  readonly hosts: readonly (readonly [string, SbdFacts])[];
  /** None: sbd is purged. */
  readonly plan?: SbdPlan;
}

/** How far the command has come. The stand-in reads one line for each step, and the end of its input tells it that the command has gone. */
export interface SbdProgress {
  readonly usesAgent: boolean;
  /** What is left to do before maintenance mode can end. */
  readonly restart?: SbdRestart;
  readonly members?: Carried;
  readonly remote?: Carried;
}

/** Makes a change when no other is in progress on this host, whose maintenance mode it would take for the administrator's. @throws CrmError */
export async function asOnlyChange(setup: Setup, change: () => Promise<void>): Promise<void> {
  const take = async (path: string) => {
    if (pidOfDaemon(path) !== undefined) setup.info("waiting for an earlier change of sbd to end");
    const lock = await awaitLock(setup.session, path, OTHER_CHANGE_MS);
    if (lock !== undefined) return lock;
    const text = `nothing was changed: process ${pidOfDaemon(path)} is still changing sbd. Run this command again when it has ended`;
    throw new CrmError(text, Exit.timeout);
  };
  const lock = await take(COMMAND_LOCK);
  try {
    (await take(STAND_IN_LOCK)).drop();
    await change();
  } finally {
    lock.drop();
  }
}

export class StandIn {
  private readonly piped: PipedProcess;

  /** @throws an error of the system */
  constructor(private readonly usesAgent: boolean) {
    const argv = [...selfCommand(), "join", "--finish-sbd"];
    this.piped = new PipedProcess({ argv, cwd: "/", stdin: "" });
  }

  /** From now on, the stand-in ends maintenance mode if the command does not. @throws CrmError */
  async begin(session: Session): Promise<void> {
    const hasLock = async () => pidOfDaemon(STAND_IN_LOCK) === this.piped.child.pid;
    if (!(await waitUntil(session, STAND_IN_START_MS, hasLock)))
      throw new CrmError("no process could be started to finish the change if this one is killed");
    this.tell({});
  }

  tell(progress: Omit<SbdProgress, "usesAgent">): void {
    const line = JSON.stringify({ ...progress, usesAgent: this.usesAgent });
    this.piped.send(Buffer.from(`${line}\n`), { isLast: false });
  }

  dismiss(): void {
    this.piped.child.kill("SIGKILL");
    this.piped.close();
  }
}
