/** Runs the tests of the alert rules in docs/monitoring with Prometheus's own tool. */
import { expect, test } from "bun:test";
import { join } from "node:path";
import { ROOT } from "../e2e/hosts.ts";
import { unpackedPackages } from "../packages.ts";

/** Debian 12 has it only in the package of the server, which must not be installed for a test. */
function findPromtool(): string | undefined {
  const installed = Bun.which("promtool");
  if (installed !== null) return installed;
  const unpacked = unpackedPackages(["prometheus"]);
  return unpacked === undefined ? undefined : join(unpacked, "usr/bin/promtool");
}

const promtool = findPromtool();
if (promtool === undefined) console.log("the alert rules are skipped: promtool is missing");

test.skipIf(promtool === undefined)(
  "each alert fires when its test says so",
  () => {
    const tests = join(ROOT, "docs/monitoring/alerts.test.yml");
    const { stdout, stderr, exitCode } = Bun.spawnSync([promtool ?? "", "test", "rules", tests]);
    expect(`${stdout}${stderr}`).toContain("SUCCESS");
    expect(exitCode).toBe(0);
  },
  60_000,
);
