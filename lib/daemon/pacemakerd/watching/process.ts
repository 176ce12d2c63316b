/** Reports the end of a process, which need not be our child, and who is behind it. */
import { readFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { Errno } from "../../../base/errno.ts";
import type { WatchedProcess } from "../../../base/watched-process.ts";
import { collectedStatus, openProcess } from "../../../runtime/ffi/kernel-events.ts";
import { SystemError } from "../../../runtime/ffi/libc.ts";
import { closeFd } from "../../../runtime/ffi/socket.ts";
import { whenReadable } from "../../../runtime/readable.ts";
import type { Listener, Unwatch } from "./listener.ts";

/** SIGHUP, SIGINT, SIGQUIT and SIGTERM: how scripts ask a daemon to end. */
const POLITE_SIGNALS = [1, 2, 3, 15];
/** Wait statuses after such a request. Shells and Java exit with 128 + the signal. */
const ORDERLY = [0, ...POLITE_SIGNALS.flatMap((signal) => [signal, (128 + signal) << 8])];
const SUCCESSOR_MS = 250;

/** Returns the wait status of a process that its parent has not collected yet. */
function zombieStatus(pid: number): number | undefined {
  try {
    const fields = readFileSync(`/proc/${pid}/stat`, "latin1").split(") ").at(-1)?.split(" ");
    return fields?.[0] === "Z" ? Number(fields.at(-1)) : undefined;
  } catch {
    return undefined;
  }
}

async function pidIn(pidFile: string): Promise<number | undefined> {
  const pid = Number.parseInt(await readFile(pidFile, "latin1").catch(() => ""), 10);
  return pid > 0 ? pid : undefined;
}

/** After a restart by somebody else, the watch passes to the process that the pid file names. */
export function watchProcess({ pid, pidFile }: WatchedProcess, listener: Listener): Unwatch {
  let isOver = false;
  let fd: number | undefined;
  let cancel: Unwatch | undefined;
  const awaitSuccessor = (file: string): void => {
    const timer = setTimeout(async () => {
      const next = (await pidIn(file)) ?? pid;
      if (isOver) return;
      if (next === pid) awaitSuccessor(file);
      else cancel = watchProcess({ pid: next, pidFile }, listener);
    }, SUCCESSOR_MS).unref();
    cancel = () => clearTimeout(timer);
  };
  const close = (): void => {
    cancel?.();
    if (fd !== undefined) closeFd(fd);
    fd = undefined;
  };
  const ended = async (): Promise<void> => {
    const status = fd === undefined ? undefined : (zombieStatus(pid) ?? collectedStatus(fd));
    close();
    // Without a status, only the pid file tells: a daemon that crashes leaves it behind.
    const isOrderly =
      status === undefined
        ? pidFile !== undefined && (await pidIn(pidFile)) !== pid
        : ORDERLY.includes(status);
    if (isOver) return;
    if (pidFile !== undefined) awaitSuccessor(pidFile);
    listener.noticed(`process ${pid} has ended`, isOrderly ? "request" : "accident");
  };
  try {
    fd = openProcess(pid);
    cancel = whenReadable(fd, () => void ended(), listener.failed);
  } catch (error) {
    if (error instanceof SystemError && error.errno === Errno.ESRCH) void ended();
    else listener.failed(error);
  }
  return () => {
    isOver = true;
    close();
  };
}
