/**
 * Runs programs: agents, fence agents, alerts, helpers. Each gets its own process group (Differs: also its own session,
 * as Bun only offers both together), /dev/null as stdin, and pipes for its output.
 *
 * A program is finished when its process has ended, not when its pipes are closed: an agent
 * that starts a daemon leaves them open.
 */

import { limits } from "../base/limits.ts";
import { MAX_TIMEOUT_MS, monotonicMs } from "./clock.ts";
import { diskErrorCode } from "./disk.ts";
import { PipedProcess } from "./piped-process.ts";
import type { ProcessOptions } from "./start-process.ts";

export interface RunOptions extends ProcessOptions {
  /** Counted from the start of the process; undefined: no limit. */
  readonly timeoutMs?: number;
  /** Time between SIGTERM and SIGKILL after a timeout; 0 (default) kills immediately, as the original does. */
  readonly graceMs?: number;
  /** Bytes kept of stdout and of stderr; the rest is read and discarded. Of an agent the last ones are kept, which have its error. */
  readonly outputBytes?: number;
  /** After a timeout or `kill`, only kill the process itself, not its whole group. */
  readonly killOnlyProcess?: boolean;
}

export interface RunResult {
  /** Exit code; undefined if the program was ended by a signal or could not be started. */
  readonly exit: number | undefined;
  readonly signal: string | undefined;
  readonly timedOut: boolean;
  /** `kill` was called before it ended. */
  readonly killed: boolean;
  /** errno name if the program could not be started: ENOENT, EACCES, … */
  readonly error: string | undefined;
  readonly stdout: string;
  readonly stderr: string;
  readonly ms: number;
}

export interface RunningProgram {
  /** 0 if it could not be started. */
  readonly pid: number;
  readonly done: Promise<RunResult>;
  /** Kills the whole group immediately. */
  kill(): void;
}

/**
 * After the process has ended: for how many looks its pipes must be silent, and how many we take in total. Looks are counted instead of
 * time, because time also passes while this thread is too busy to read.
 */
const LOOK_MS = 5;
const QUIET_LOOKS = 4;
const MOST_LOOKS = 100;
/** Most agents end sooner, and their output fits into the pipes. A stream costs more than their start. */
const UNREAD_MS = 200;

export class Capture {
  private readonly chunks: Uint8Array[] = [];
  private readonly limit: number;
  private readonly keepsEnd: boolean;
  private bytes = 0;

  constructor(limit: number, keepsEnd = false) {
    this.limit = limit;
    this.keepsEnd = keepsEnd;
  }

  add(chunk: Uint8Array): void {
    while (this.keepsEnd && this.chunks.length > 0 && this.bytes + chunk.length > this.limit)
      this.bytes -= this.chunks.shift()!.length;
    const room = this.limit - this.bytes;
    if (room <= 0) return;
    const kept = chunk.length <= room ? chunk : chunk.subarray(0, room);
    this.chunks.push(kept);
    this.bytes += kept.length;
  }

  text(): string {
    return Buffer.concat(this.chunks).toString("utf8");
  }
}

/** Starts a program that outlives this one. Returns the first line that it prints; "" if it ends or fails before that. */
export async function startBackground(argv: readonly string[], input = ""): Promise<string> {
  let piped: PipedProcess;
  try {
    piped = new PipedProcess({ argv, cwd: "/", stdin: input });
  } catch {
    return "";
  }
  piped.send(Buffer.from(input));
  const line = await new Promise<string>((resolve) => {
    let text = "";
    const take = (data: Uint8Array) => {
      text += Buffer.from(data).toString();
      if (text.includes("\n")) resolve(text.slice(0, text.indexOf("\n")));
    };
    void piped.read("stdout", take).then(() => resolve(text));
  });
  piped.close();
  return line;
}

class Run implements RunningProgram {
  readonly pid: number;
  readonly done: Promise<RunResult>;
  private readonly options: RunOptions;
  private readonly piped: PipedProcess | undefined;
  private readonly stdout: Capture;
  private readonly stderr: Capture;
  private readonly started = monotonicMs();
  private resolve: (result: RunResult) => void = () => {};
  private timers: NodeJS.Timeout[] = [];
  private timedOut = false;
  private killed = false;
  private ended = false;
  private finished = false;
  private quietLooks = 0;

  constructor(options: RunOptions) {
    this.options = options;
    const limit = options.outputBytes ?? limits.programOutputBytes;
    this.stdout = new Capture(limit, options.isAgent);
    this.stderr = new Capture(limit, options.isAgent);
    this.done = new Promise((resolve) => {
      this.resolve = resolve;
    });
    try {
      this.piped = new PipedProcess(options);
    } catch (error) {
      this.pid = 0;
      this.finish(undefined, undefined, diskErrorCode(error));
      return;
    }
    this.pid = this.piped.child.pid;
    this.watch(this.piped);
  }

  kill(): void {
    if (this.ended) return;
    this.killed = true;
    this.signal("SIGKILL");
  }

  private watch(piped: PipedProcess): void {
    const { child } = piped;
    const collect = (capture: Capture) => (chunk: Uint8Array) => {
      this.quietLooks = 0;
      capture.add(chunk);
    };
    const [out, err] = [collect(this.stdout), collect(this.stderr)];
    let closed: Promise<unknown> | undefined;
    const read = (): Promise<unknown> => {
      closed ??= Promise.all([piped.read("stdout", out), piped.read("stderr", err)]);
      return closed;
    };
    if (this.options.isAgent) this.timers.push(setTimeout(read, UNREAD_MS));
    else void read();
    piped.send(Buffer.from(this.options.stdin ?? ""));
    void child.exited.then(() => {
      const [exit, signal] = [child.exitCode ?? undefined, child.signalCode?.toString()];
      if (closed === undefined && piped.readRest("stdout", out) && piped.readRest("stderr", err)) {
        this.finish(exit, signal);
        return;
      }
      this.onExit(exit, signal);
      void read().then(() => this.finish(exit, signal));
    });
    if (this.options.timeoutMs !== undefined) {
      const ms = Math.min(this.options.timeoutMs, MAX_TIMEOUT_MS);
      this.timers.push(setTimeout(() => this.onTimeout(), ms));
    }
  }

  private onTimeout(): void {
    if (this.ended) return;
    this.timedOut = true;
    const grace = this.options.graceMs ?? 0;
    if (grace <= 0) {
      this.signal("SIGKILL");
      return;
    }
    this.signal("SIGTERM");
    this.timers.push(setTimeout(() => this.signal("SIGKILL"), grace));
  }

  /** Signals the group, but only while its leader exists, so that the number cannot belong to another group yet. */
  private signal(signal: "SIGTERM" | "SIGKILL"): void {
    if (this.ended || this.pid <= 0) return;
    try {
      process.kill(this.options.killOnlyProcess === true ? this.pid : -this.pid, signal);
    } catch {
      // It has just ended by itself.
    }
  }

  /** The process has ended; its last output may still be in the pipes. */
  private onExit(exit: number | undefined, signal: string | undefined): void {
    this.ended = true;
    let looks = 0;
    const look = () => {
      if (++this.quietLooks > QUIET_LOOKS || ++looks > MOST_LOOKS) this.finish(exit, signal);
      else this.timers.push(setTimeout(look, LOOK_MS));
    };
    look();
  }

  private finish(exit: number | undefined, signal: string | undefined, error?: string): void {
    if (this.finished) return;
    this.finished = true;
    this.ended = true;
    for (const timer of this.timers) clearTimeout(timer);
    this.piped?.close();
    this.resolve({
      exit: signal === undefined ? exit : undefined,
      signal,
      timedOut: this.timedOut,
      killed: this.killed,
      error,
      stdout: this.stdout.text(),
      stderr: this.stderr.text(),
      ms: Math.round(monotonicMs() - this.started),
    });
  }
}

/** Starts a program. Never throws: errors are in the result. */
export function runProgram(options: RunOptions): RunningProgram {
  return new Run(options);
}

/** Returns the path of a program; undefined if there is none. cron's PATH lacks sbin. */
export function programPath(name: string): string | undefined {
  return Bun.which(name, { PATH: `${process.env["PATH"] ?? ""}:/usr/sbin:/sbin` }) ?? undefined;
}
