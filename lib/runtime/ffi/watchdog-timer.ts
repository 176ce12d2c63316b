/**
 * Sets and reads the timeout after which a watchdog device resets the machine (linux/watchdog.h). All other
 * functions of the device only need writes.
 */
import { openProcess } from "./kernel-events.ts";
import { openLibc } from "./libc.ts";

const { ioctl, syscall, close } = openLibc({
  ioctl: { args: ["i32", "u64", "ptr"], returns: "i32" },
  syscall: { args: ["i64", "i64", "i64", "i64"], returns: "i64" },
  close: { args: ["i32"], returns: "i32" },
});

const SET_TIMEOUT = 0xc0045706n;
const GET_TIMEOUT = 0x80045707n;
/** The same on all architectures. */
const SYS_PIDFD_GETFD = 438;

/**
 * Requests a timeout. Returns the one that the device uses, which may differ; undefined if it
 * does not support timeouts.
 */
export function setWatchdogSeconds(fd: number, seconds: number): number | undefined {
  const value = new Int32Array([seconds]);
  return ioctl(fd, SET_TIMEOUT, value) === 0 ? value[0] : undefined;
}

/**
 * Returns the timeout of a watchdog that another process has open as `fd`. A watchdog can be opened only once, so this borrows that
 * descriptor, which neither feeds nor disarms it. Returns undefined before Linux 5.6, or without the right to trace the process.
 */
export function watchdogSecondsOf(pid: number, fd: number): number | undefined {
  let process: number;
  try {
    process = openProcess(pid);
  } catch {
    return undefined;
  }
  const copy = Number(syscall(SYS_PIDFD_GETFD, process, fd, 0));
  close(process);
  if (copy < 0) return undefined;
  const value = new Int32Array(1);
  const result = ioctl(copy, GET_TIMEOUT, value);
  close(copy);
  return result === 0 ? value[0] : undefined;
}
