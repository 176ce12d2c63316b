/** The command of `quorate maintain` runs as in a shell. */

import { expect, test } from "bun:test";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { startWork } from "../../../../lib/features/maintain/system/work.ts";
import { runProgram } from "../../../../lib/runtime/spawn.ts";

test("it can open /dev/stderr, and what it leaves behind can go on writing", async () => {
  const folder = mkdtempSync(`${tmpdir()}/work-`);
  const script =
    'set -e; cd "$0"; : > /dev/stderr; mkfifo go end; (read _ < go; (echo late) && r=0 || r=1; echo $r > end) &';
  expect(await startWork(["sh", "-c", script, folder]).done).toBeUndefined();
  const { stdout } = await runProgram({ argv: ["sh", "-c", "echo > go; cat end"], cwd: folder })
    .done;
  rmSync(folder, { recursive: true });
  expect(stdout).toBe("0\n");
});
