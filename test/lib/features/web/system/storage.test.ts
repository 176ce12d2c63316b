/** Tests how the disks of sbd and DRBD are read, above all those that do not answer. */
import { expect, test } from "bun:test";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { StorageSource } from "../../../../../lib/features/web/system/storage.ts";

test("a disk that does not answer delays nobody for long, and is not read a second time meanwhile", async () => {
  const folder = mkdtempSync(join(tmpdir(), "storage-"));
  try {
    const log = join(folder, "log");
    const source = new StorageSource(
      ["sh", "-c", `echo started >> ${log}; sleep 0.6; echo there`],
      0,
    );
    expect(await source.read(200)).toMatchObject({ isDone: false });
    expect(await source.read(50)).toMatchObject({ isDone: false });
    const last = await source.read(5000);
    expect(last).toMatchObject({ isDone: true, output: btoa("there\n") });
    expect(readFileSync(log, "utf8")).toBe("started\n");
  } finally {
    rmSync(folder, { recursive: true });
  }
});

test("programs that fail or do not exist have no output", async () => {
  for (const command of [["false"], ["/nonexistent/drbdsetup"]]) {
    const { isDone, output } = await new StorageSource(command, 0).read();
    expect({ isDone, output }).toEqual({ isDone: false, output: undefined });
  }
});
