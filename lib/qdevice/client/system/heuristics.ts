/** Runs the commands of the heuristics: all at the same time, and all must end with 0 in time. */
import type { Heuristics } from "../../../corosync/conf/device.ts";
import { type RunningProgram, runProgram } from "../../../runtime/spawn.ts";
import type { HeuristicsResult } from "../../../wire/qnetd.ts";
import { commandWords } from "../heuristics.ts";

export class HeuristicsRunner {
  private running: readonly RunningProgram[] = [];

  /** Ends an earlier run and starts this one. */
  run({ commands }: Heuristics, timeoutMs: number, done: (result: HeuristicsResult) => void): void {
    this.stop();
    const programs = commands.map(({ line }) =>
      runProgram({ argv: commandWords(line), timeoutMs, outputBytes: 0 }),
    );
    this.running = programs;
    void Promise.all(programs.map((program) => program.done)).then((results) => {
      if (this.running !== programs) return;
      this.running = [];
      done(results.every(({ exit }) => exit === 0) ? "pass" : "fail");
    });
  }

  stop(): void {
    for (const program of this.running) program.kill();
    this.running = [];
  }
}
