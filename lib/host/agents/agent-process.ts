/** The manager's end of a process that runs the jobs of built-in agents (agents/serving.ts). */
import { statSync } from "node:fs";
import type { AgentJob, JobAnswer } from "../../../agents/agent.ts";
import { parseJson } from "../../base/json.ts";
import { limits } from "../../base/limits.ts";
import { lineSplitter } from "../../base/line-splitter.ts";
import { MAX_TIMEOUT_MS, monotonicMs } from "../../runtime/clock.ts";
import { SERVING_SETTINGS } from "../../runtime/engine/process-settings.ts";
import { PipedProcess } from "../../runtime/piped-process.ts";
import { Capture, type RunningProgram, type RunResult } from "../../runtime/spawn.ts";
import type { ProcessOptions } from "../../runtime/start-process.ts";

/** This limits whatever a process collects, and how long it keeps the host's CA certificates. */
const LIFE_MS = 10 * 60_000;

interface RunningJob {
  readonly stdout: Capture;
  readonly stderr: Capture;
  end(exit: number | undefined, signal?: string): void;
}

/** Returns a text that changes when a file is replaced. */
function versionOf(path: string): string {
  try {
    const { ino, mtimeMs } = statSync(path);
    return `${ino} ${mtimeMs}`;
  } catch {
    return "";
  }
}

export class AgentProcess {
  /** When it confirmed that it takes our jobs, which an older program on disk does not. */
  readyAt: number | undefined;
  /** It has ended, or is about to. */
  isGone = false;
  private readonly piped: PipedProcess;
  private readonly program: string;
  private readonly version: string;
  private readonly startedAt = monotonicMs();
  private hasDoneLastJob = false;
  private job: RunningJob | undefined;

  /** @param options with the command that runs our program @throws an error of the system */
  constructor({ argv, env, cwd }: ProcessOptions) {
    this.program = argv[0] ?? "";
    this.version = versionOf(this.program);
    this.piped = new PipedProcess({
      argv: [...argv, "agent", "--ready=2"],
      env: { ...env, ...SERVING_SETTINGS },
      cwd,
      stdin: "",
      isAgent: true,
    });
    const { child } = this.piped;
    const linesOf = lineSplitter();
    void this.piped.read("stdout", (chunk) => {
      for (const line of linesOf(chunk)) this.onAnswer(parseJson(line) ?? {});
    });
    const onStderr = (chunk: Uint8Array): void => this.job?.stderr.add(chunk);
    void this.piped.read("stderr", onStderr);
    void child.exited.then(() => {
      if (this.job !== undefined) this.piped.readRest("stderr", onStderr);
      this.isGone = true;
      // Only an answer can say that an action has succeeded.
      this.job?.end(child.exitCode || undefined, child.signalCode?.toString());
      this.piped.close();
    });
  }

  get isUsable(): boolean {
    return !this.isGone && this.version === versionOf(this.program);
  }

  get mustBeReplaced(): boolean {
    return this.hasDoneLastJob || monotonicMs() - this.startedAt >= LIFE_MS;
  }

  /** Runs a job; the previous one must have ended. A timeout or `kill` ends the whole process. */
  run(job: AgentJob, timeoutMs: number): RunningProgram {
    const { promise: done, resolve } = Promise.withResolvers<RunResult>();
    const began = monotonicMs();
    const causes = { timedOut: false, killed: false };
    const abort = (cause: keyof typeof causes): void => {
      if (this.job !== running) return;
      causes[cause] = true;
      this.kill();
    };
    const timer = setTimeout(() => abort("timedOut"), Math.min(timeoutMs, MAX_TIMEOUT_MS));
    const running: RunningJob = {
      stdout: new Capture(limits.programOutputBytes, true),
      stderr: new Capture(limits.programOutputBytes, true),
      end: (exit, signal) => {
        clearTimeout(timer);
        this.job = undefined;
        const [stdout, stderr] = [running.stdout.text(), running.stderr.text()];
        const ms = Math.round(monotonicMs() - began);
        resolve({ exit, signal, ...causes, error: undefined, stdout, stderr, ms });
      },
    };
    this.job = running;
    this.piped.send(Buffer.from(`${JSON.stringify(job)}\n`), { isLast: false });
    return { pid: this.piped.child.pid, done, kill: () => abort("killed") };
  }

  /** Kills the process with its group. What an agent has left running has a session of its own. */
  kill(): void {
    if (this.isGone) return;
    this.isGone = true;
    try {
      process.kill(-this.piped.child.pid, "SIGKILL");
    } catch {
      // It has just ended by itself.
    }
  }

  private onAnswer({ isReady, out, err, exit, isLast }: JobAnswer): void {
    if (isReady) this.readyAt = monotonicMs();
    if (isLast) this.hasDoneLastJob = true;
    if (out) this.job?.stdout.add(Buffer.from(out));
    if (err) this.job?.stderr.add(Buffer.from(err));
    if (exit !== undefined && !this.isGone) this.job?.end(exit);
  }
}
