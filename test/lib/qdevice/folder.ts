import { afterAll } from "bun:test";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";

/** Returns an empty folder that is removed after the tests of the calling file. */
export function temporaryFolder(): string {
  const folder = mkdtempSync(`${tmpdir()}/quorate-device-`);
  afterAll(() => rmSync(folder, { recursive: true }));
  return folder;
}
