/** The programs that `quorate maintain` runs on its host. */

import { messageOf } from "../../../base/error.ts";
import { writeBytes } from "../../../runtime/ffi/file.ts";
import { sendSignal } from "../../../runtime/pidfile.ts";
import { PipedProcess } from "../../../runtime/piped-process.ts";
import { programPath } from "../../../runtime/spawn.ts";

/** How long to wait for remaining output: a daemon started by the command may never close the pipe. */
const LAST_OUTPUT_MS = 500;
/** The kernel reads no more of the first line of a script. */
const FIRST_LINE_BYTES = 256;

export interface Work {
  /** Resolves to how it has failed, as the rest of a sentence; to undefined if it has not. */
  readonly done: Promise<string | undefined>;
  signal(name: NodeJS.Signals): void;
}

/** The terminal can be gone, or the disk of the output full. The work goes on without them. */
export function ifWritable(write: () => void): void {
  try {
    write();
  } catch {
    // There is nobody to tell.
  }
}

/** Returns why a program cannot be started, as far as that can be told without trying. */
export async function whyNotStartable(name: string): Promise<string | undefined> {
  const path = programPath(name);
  if (path === undefined) return "no such program";
  const head = await Bun.file(path).slice(0, FIRST_LINE_BYTES).text();
  if (/^#!.*\r\n/.test(head)) return "its lines end in CR LF, as on Windows";
  const interpreter = /^#![ \t]*(\/\S+)/.exec(head)?.[1];
  if (interpreter === undefined || programPath(interpreter) !== undefined) return undefined;
  return `its interpreter ${interpreter} does not exist`;
}

/** zypper's exit code for patches that are installed, and need a reboot. */
const ZYPPER_REBOOT = 102;

/** Starts a program that a lost terminal cannot harm. Its output passes through us, so that writing never fails. */
export function startWork([name = "", ...words]: readonly string[]): Work {
  let pid: number | undefined;
  const run = async (): Promise<string | undefined> => {
    const piped = new PipedProcess({
      argv: [programPath(name) ?? name, ...words],
      isInteractive: true,
      sparesBackground: true,
    });
    const { child } = piped;
    const relay = (fd: number) => (bytes: Uint8Array) => ifWritable(() => writeBytes(fd, bytes));
    pid = child.pid;
    const output = Promise.all([piped.read("stdout", relay(1)), piped.read("stderr", relay(2))]);
    const exit = await child.exited;
    pid = undefined;
    await Promise.race([output, Bun.sleep(LAST_OUTPUT_MS)]);
    piped.close();
    if (child.signalCode) return `got ${child.signalCode}`;
    const isDone = exit === 0 || (exit === ZYPPER_REBOOT && /(^|\/)zypper$/.test(name));
    return isDone ? undefined : `has failed with exit code ${exit}`;
  };
  return {
    done: run().catch((error: unknown) => `could not be started (${messageOf(error)})`),
    // On a terminal, it has no group of its own.
    signal: (signal) =>
      void (pid !== undefined && (sendSignal(-pid, signal) || sendSignal(pid, signal))),
  };
}

/** Has a command run if this process ends without having called the function that is returned. */
export function runIfKilled(argv: readonly string[]): () => void {
  const { child: watcher } = new PipedProcess({
    argv: ["/bin/sh", "-c", 'read -r _ || exec "$@" > /dev/null 2>&1', "sh", ...argv],
    stdin: "",
  });
  return () => watcher.kill("SIGKILL");
}
