import { afterAll, expect, test } from "bun:test";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startedByScript } from "../../../lib/host/host-health.ts";

const folder = mkdtempSync(join(tmpdir(), "boot-"));
afterAll(() => rmSync(folder, { recursive: true }));

test.each([
  ["755", ["corosync"]],
  ["644", []],
])("an rc.local with the mode %s starts %j", (mode, services) => {
  const path = join(folder, mode);
  writeFileSync(path, "#!/bin/sh\nservice corosync start\n# service pacemaker start\n", { mode });
  expect(startedByScript(path)).toEqual(services);
});
