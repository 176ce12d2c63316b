import { expect, test } from "bun:test";
import { copyFileSync, mkdtempSync, realpathSync, renameSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { replacedProcesses } from "../../../lib/host/replaced-program.ts";

test("a process is found once its program has been replaced, also by a process that runs that one", async () => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "replaced-")));
  const program = join(folder, "sleep");
  copyFileSync("/bin/sleep", program);
  const child = Bun.spawn([program, "60"]);
  const pids = (path: string) => replacedProcesses(path).map(({ pid }) => pid);
  try {
    expect(pids(program)).toEqual([]);
    copyFileSync("/bin/sleep", `${program}.new`);
    renameSync(`${program}.new`, program);
    expect(pids(program)).toEqual([child.pid]);
    expect(pids(`${program} (deleted)`)).toEqual([child.pid]);
    expect(pids(join(folder, "other"))).toEqual([]);
  } finally {
    child.kill();
    await child.exited;
    rmSync(folder, { recursive: true });
  }
});
