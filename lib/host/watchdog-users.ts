/** Who has a watchdog open, and with which timeout. Only one program can, and opening it for a try would arm it. */

import { nodeFs } from "../runtime/engine/builtin.ts";
import { kernelText } from "../runtime/ffi/file.ts";
import { watchdogSecondsOf } from "../runtime/ffi/watchdog-timer.ts";

/** Returns nothing for a process that has ended meanwhile. */
function unlessGone<Found>(read: () => Found): Found | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

/** Both names lead to the first watchdog. */
const deviceOf = (path: string): string => path.replace(/watchdog0$/, "watchdog");

/** Returns the descriptors of a process, each with its file. */
function openFiles(pid: number | string): readonly (readonly [fd: string, path: string])[] {
  const fs = nodeFs();
  const open = unlessGone(() => fs.readdirSync(`/proc/${pid}/fd`)) ?? [];
  return open.map((fd) => [fd, unlessGone(() => fs.readlinkSync(`/proc/${pid}/fd/${fd}`)) ?? ""]);
}

/** Returns the timeout of the watchdog that a process has open, as the device tells it; undefined if it has none, or that is unknown. */
export function watchdogMsOf(pid: number): number | undefined {
  const [fd, path] = openFiles(pid).find(([, one]) => /^\/dev\/watchdog\d*$/.test(one)) ?? [];
  if (path === undefined) return undefined;
  const number = /\d+$/.exec(path)?.[0] ?? "0";
  const seconds =
    watchdogSecondsOf(pid, Number(fd)) ??
    Number(kernelText(`/sys/class/watchdog/watchdog${number}/timeout`));
  return seconds > 0 ? 1000 * seconds : undefined;
}

/** Returns the program that has a watchdog open, unless it is the cluster's own. */
export function otherWatchdogUser(path: string): string | undefined {
  const fs = nodeFs();
  const wanted = deviceOf(fs.realpathSync(path));
  for (const pid of fs.readdirSync("/proc").filter((name) => /^\d+$/.test(name))) {
    if (!openFiles(pid).some(([, one]) => deviceOf(one) === wanted)) continue;
    const name = unlessGone(() => fs.readFileSync(`/proc/${pid}/comm`, "utf8").trim());
    const program = unlessGone(() => fs.readlinkSync(`/proc/${pid}/exe`)) ?? "";
    const isOwn = program === process.execPath || /\/(quorate|sbd)( \(deleted\))?$/.test(program);
    if (name !== undefined && !isOwn) return `${name} (process ${pid})`;
  }
  return undefined;
}
