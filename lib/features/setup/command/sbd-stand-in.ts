/** Starts the process that finishes a change of sbd if the command is killed (sbd-finish.ts). */
import type { NamedNode } from "../../../control/command/named-nodes.ts";
import { selfCommand } from "../../../runtime/command-line.ts";
import { PipedProcess } from "../../../runtime/piped-process.ts";
import type { Carried } from "./carry-over.ts";
import type { SbdFacts, SbdPlan } from "./sbd-plan.ts";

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

export class StandIn {
  private readonly piped: PipedProcess;

  /** @throws an error of the system */
  constructor(private readonly usesAgent: boolean) {
    const argv = [...selfCommand(), "join", "--finish-sbd"];
    this.piped = new PipedProcess({ argv, cwd: "/", stdin: "" });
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
