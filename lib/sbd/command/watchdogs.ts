/** `sbd query-watchdog` and `test-watchdog`: which watchdogs this machine has, and whether one works. */
import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import type { Session, ToolResult } from "../../cli/tool.ts";
import { isTerminal } from "../../runtime/terminal.ts";
import { armWatchdog } from "../../runtime/watchdog.ts";
import { requireStoppedCluster } from "../system/service.ts";

const SYS_FOLDER = "/sys/class/watchdog";

async function attributeOf(session: Session, path: string): Promise<string | undefined> {
  if (!session.exists(path)) return undefined;
  return new TextDecoder().decode(await session.readFile(path)).trim();
}

/** Returns the watchdogs that the kernel offers, without opening any: that would arm it. */
export async function describeWatchdogs(session: Session, folder = SYS_FOLDER): Promise<string> {
  const names = session.exists(folder) ? await session.listFolder(folder) : [];
  const parts = await Promise.all(
    names.map(async (name, at) => {
      const identity = await attributeOf(session, `${folder}/${name}/identity`);
      const timeout = await attributeOf(session, `${folder}/${name}/timeout`);
      const isSoft = identity === "Software Watchdog";
      return [
        `\n[${at + 1}] /dev/${name}`,
        `Identity: ${identity ?? "unknown"}`,
        ...(timeout === undefined ? [] : [`Timeout: ${timeout} s`]),
        ...(isSoft ? ["It depends on the kernel: if that hangs, nothing resets the machine."] : []),
      ];
    }),
  );
  return `${["", `Discovered ${names.length} watchdog devices:`, ...parts.flat()].join("\n")}\n`;
}

/**
 * Arms a watchdog and waits for it to reset this machine, if the user on the terminal agrees. Returns only if it does not.
 * @param seconds its timeout.
 */
export async function testWatchdog(
  session: Session,
  path: string | undefined,
  seconds: number,
): Promise<ToolResult> {
  if (path === undefined) throw new CrmError("no watchdog is configured (SBD_WATCHDOG_DEV)");
  requireStoppedCluster();
  if (!isTerminal("stdin") || !isTerminal("stdout")) {
    throw new CrmError("this can reset the machine, so it must be started on a terminal");
  }
  session.print(
    `If ${path} works, it resets this machine in ${seconds} s. No service is stopped.\n`,
  );
  const { TypedInput } = await import("../../runtime/typing/typed-input.ts");
  if (!(await new TypedInput().confirm("Reset this machine? "))) {
    return { exit: Exit.error, out: "Nothing was done.\n" };
  }
  const device = armWatchdog(path, seconds);
  // Devices count in whole seconds, and some are late.
  await session.sleep(2000 * seconds);
  device.release();
  throw new CrmError(`${path} has not reset this machine, so it is no protection`);
}
