/** Finds the processes that still run the program which an installation has replaced. */

import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import type { ReplacedProcess } from "../wire/host-health.ts";

/** The kernel adds this to the path of a program whose file is gone. */
const DELETED = " (deleted)";

function replacedProcess(pid: string, program: string): readonly ReplacedProcess[] {
  try {
    if (readlinkSync(`/proc/${pid}/exe`) !== program + DELETED) return [];
    const groups = readFileSync(`/proc/${pid}/cgroup`, "utf8");
    const service = /\/system\.slice\/([\w-]+)\.service(\/|$)/m.exec(groups)?.[1];
    return [{ pid: Number(pid), ...(service !== undefined && { service }) }];
  } catch {
    // The process has ended, or belongs to the kernel or to another user.
    return [];
  }
}

export function replacedProcesses(program = process.execPath): readonly ReplacedProcess[] {
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => replacedProcess(pid, program.replace(DELETED, "")));
}
