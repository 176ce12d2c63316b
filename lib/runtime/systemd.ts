/** Detects systemd, and notifies it of the state of a service with `Type=notify`. */
import { lazy } from "../base/lazy.ts";
import { nodeFs } from "./engine/builtin.ts";
import { fileExists, kernelText } from "./ffi/file.ts";

/** Environment variable with the path of the socket on which systemd waits. */
const SOCKET_VARIABLE = "NOTIFY_SOCKET";
/** The same without systemd: the file descriptor on which whoever has started a daemon waits (daemonize.ts). */
export const REPORT_VARIABLE = "QUORATE_STARTUP_REPORT";
/** An abstract address starts with "@". systemd itself uses a file for its services. */
const SOCKET_PATH = /^\//;
const MESSAGE_BYTES = 4096;
/** Messages within `WatchdogSec`: a process can then stand still for nearly all of that time. */
const SIGNS_OF_LIFE = 10;
const LONGEST_PAUSE_MS = 60_000;

let socketPath: string | undefined;

/** True if systemd is this machine's init system. Otherwise there are no units, whatever files exist. */
export function hasSystemd(): boolean {
  return fileExists("/run/systemd/system");
}

/** Returns this process's service; "" if there is none. The first answer stays, also if it leaves that control group. */
export const ownUnit: () => string = lazy(
  () => /\/([^/\n]+\.service)$/m.exec(kernelText("/proc/self/cgroup"))?.[1] ?? "",
);

/** True if what this process writes to stderr goes to systemd's journal, which also gets what goes to syslog. */
export function isStderrJournal(): boolean {
  const stream = process.env["JOURNAL_STREAM"];
  if (stream === undefined) return false;
  const { dev, ino } = nodeFs().fstatSync(2);
  return stream === `${dev}:${ino}`;
}

/** Returns this process's environment for a program that it starts, which must not report to systemd or its starter in its name. */
export function childEnvironment(): Record<string, string> {
  const environment: Record<string, string> = {};
  for (const [name, value] of Object.entries(process.env)) {
    if (value !== undefined && name !== SOCKET_VARIABLE && name !== REPORT_VARIABLE)
      environment[name] = value;
  }
  return environment;
}

async function notify(message: string): Promise<void> {
  socketPath ??= process.env[SOCKET_VARIABLE];
  // Programs that this service starts must not answer for it.
  delete process.env[SOCKET_VARIABLE];
  if (socketPath === undefined || !SOCKET_PATH.test(socketPath)) return;
  // Loaded here, since most tools never need it.
  const { closeFd, datagramClient, sendMessage } = await import("./ffi/socket.ts");
  const fd = datagramClient(socketPath, MESSAGE_BYTES);
  if (fd === undefined) return;
  sendMessage(fd, Buffer.from(message));
  closeFd(fd);
}

/**
 * Notifies systemd that this service has started. `systemctl status` shows `status` until the next call. Does nothing if systemd did not
 * start this process, or does not wait for it.
 */
export function notifyStarted(status: string): Promise<void> {
  return notify(`READY=1\nSTATUS=${status}`);
}

/** Tells systemd regularly that this thread runs, if the unit has `WatchdogSec`. Returns a function that stops this. */
export function reportAlive(): () => void {
  const { WATCHDOG_USEC: microseconds, WATCHDOG_PID: pid } = process.env;
  delete process.env["WATCHDOG_USEC"];
  delete process.env["WATCHDOG_PID"];
  const everyMs = Math.min(Number(microseconds) / 1000 / SIGNS_OF_LIFE, LONGEST_PAUSE_MS);
  if (!(everyMs > 0) || Number(pid ?? process.pid) !== process.pid) return () => {};
  const timer = setInterval(() => void notify("WATCHDOG=1"), everyMs);
  return () => clearInterval(timer);
}
