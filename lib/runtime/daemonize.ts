/**
 * Starts daemons in the background: the command starts itself again, detached, and waits until the daemon reports over
 * a pipe that it is ready, so that the exit code of an init script is correct. If there is no service manager that
 * would restart the daemon, its parent is a small shell script that does. systemd gets the same reports.
 */

import { durationText } from "../base/duration-text.ts";
import { Exit } from "../base/exit.ts";
import { nodeFs } from "./engine/builtin.ts";
import { noteOpenFiles } from "./open-files.ts";
import { notifyStarted, REPORT_VARIABLE } from "./systemd.ts";

const REPORT_DESCRIPTOR = 3;
const READY = "ready";

/**
 * Delay before the first restart. By then the other nodes have noticed the failure, and the
 * node's resources have been stopped.
 */
const RESTART_SECONDS = 5;
/** After this many failures, each within STABLE_SECONDS of the start, the daemon is not restarted again. */
const MAX_FAILURES = 5;
const STABLE_SECONDS = 600;

/** A shell's exit code for a program that was ended by SIGTERM, which means that somebody wanted it to stop. */
const EXIT_SIGTERM = 143;

/**
 * Runs "$@" and restarts it if it was killed or failed. It is not restarted after a regular exit or SIGTERM, nor if its
 * pid file has been removed: a daemon that crashes leaves the file behind, and stopping the service removes it.
 */
const RESTART_SCRIPT = `pidfile=$1; shift; failures=0
while :; do
    began=$(date +%s)
    "$@"
    exit=$?
    [ $exit -gt 128 ] || [ $exit -eq ${Exit.software} ] || exit $exit
    [ $exit -ne ${EXIT_SIGTERM} ] || exit $exit
    unset ${REPORT_VARIABLE}; exec ${REPORT_DESCRIPTOR}>&-
    [ $(($(date +%s) - began)) -lt ${STABLE_SECONDS} ] || failures=0
    failures=$((failures + 1))
    [ $failures -lt ${MAX_FAILURES} ] || exit $exit
    sleep $((failures * ${RESTART_SECONDS}))
    [ -e "$pidfile" ] || exit $exit
done`;

/** Returns a command that runs the daemon `argv`, which holds `pidFile`, and restarts it when it fails. */
export function withRestarts(argv: readonly string[], pidFile: string): readonly string[] {
  return ["/bin/sh", "-c", RESTART_SCRIPT, "keeper", pidFile, ...argv];
}

export interface DaemonStart {
  /** 0 if the daemon has reported that it is ready, or that it is running and waiting for something. */
  readonly exit: number;
  /** What the daemon is waiting for or missing, or why it ended; empty if everything is fine. */
  readonly message: string;
  readonly pid: number;
}

/**
 * Starts `argv` as a daemon and waits until it reports or ends, or until `timeoutMs` has passed.
 * @param argv the whole command, such as [...daemonCommand("corosync"), "-f"].
 */
export async function startDaemon(
  argv: readonly string[],
  timeoutMs: number,
): Promise<DaemonStart> {
  const { spawn } = await import("node:child_process");
  const [program = "", ...args] = argv;
  noteOpenFiles();
  const child = spawn(program, args, {
    detached: true,
    stdio: ["ignore", "ignore", "ignore", "pipe"],
    env: { ...process.env, [REPORT_VARIABLE]: String(REPORT_DESCRIPTOR) },
  });
  const pid = child.pid ?? 0;
  let report = "";
  return new Promise((resolve) => {
    const finish = (exit: number, message: string) => {
      clearTimeout(timer);
      child.unref();
      const pipe = child.stdio[REPORT_DESCRIPTOR];
      if (pipe !== null && pipe !== undefined && "destroy" in pipe) pipe.destroy();
      resolve({ exit, message, pid });
    };
    const timer = setTimeout(
      () => finish(1, `not ready after ${durationText(timeoutMs, "exact")}`),
      timeoutMs,
    );
    child.stdio[REPORT_DESCRIPTOR]?.on("data", (data: Uint8Array) => {
      report += Buffer.from(data).toString("utf8");
      // For a failure, wait for the exit code, which follows.
      if (report.endsWith("\n") && report.startsWith(READY)) {
        finish(0, report.trimEnd().slice(`${READY}: `.length));
      }
    });
    child.on("error", (error) => finish(1, error.message));
    child.on("exit", (exit, signal) => {
      // The report may still be on its way.
      setTimeout(
        () =>
          finish(
            exit || 1,
            report.trimEnd() || (signal === null ? `exited with ${exit}` : `ended by ${signal}`),
          ),
        50,
      );
    });
  });
}

/** True in a process that was started by startDaemon and has not reported yet. */
export function isStartedAsDaemon(): boolean {
  return process.env[REPORT_VARIABLE] !== undefined;
}

function report(text: string): void {
  const descriptor = Number(process.env[REPORT_VARIABLE] ?? "");
  delete process.env[REPORT_VARIABLE];
  if (!Number.isInteger(descriptor) || descriptor < REPORT_DESCRIPTOR) return;
  try {
    nodeFs().writeSync(descriptor, `${text.replaceAll("\n", " ")}\n`);
    nodeFs().closeSync(descriptor);
  } catch {
    // Nobody is waiting any more.
  }
}

/** Reports to the waiting command or to systemd that this daemon is ready. Does nothing if nobody is waiting. */
export function reportReady(): void {
  report(READY);
  void notifyStarted("");
}

/** Reports to the waiting command why this daemon ends. systemd sees its exit code. */
export function reportFailure(reason: string): void {
  report(reason);
}

/** Reports to the waiting command or to systemd that this daemon is running, and what it is waiting for or missing. */
export function reportRunning(note: string): void {
  report(`${READY}: ${note}`);
  void notifyStarted(note.replaceAll("\n", " "));
}
