/** The init script of corosync on a host that lacks the program. */
import { expect, test } from "bun:test";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { corosyncInitScript } from "../../../../lib/features/install/init-script.ts";

test.each([
  ["deinstall ok config-files", 0],
  ["install reinstreq half-installed", 0],
  ["install ok installed", 5],
  ["", 5],
])("if dpkg says %p of the package, a start exits with %i", (state, exit) => {
  const programs = mkdtempSync(join(tmpdir(), "init-script-"));
  writeFileSync(join(programs, "dpkg-query"), `#!/bin/sh\necho ${state}\n`, { mode: 0o755 });
  // With an option, the script does not turn to this machine's systemd.
  const done = Bun.spawnSync(["sh", "-c", corosyncInitScript(programs), "corosync", "start", "-f"]);
  rmSync(programs, { recursive: true });
  expect(done.exitCode).toBe(exit);
});
