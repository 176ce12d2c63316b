/** Gives each test of a plain `bun test` the time that `npm test` allows, instead of five seconds. bunfig.toml has no setting for that. */
import { setDefaultTimeout } from "bun:test";
import { readFileSync } from "node:fs";
import { TEST_LIMIT_MS } from "./limits.ts";

// Bun hides its own options from process.argv.
if (!readFileSync("/proc/self/cmdline", "utf8").includes("\0--timeout")) {
  Bun.plugin({
    name: "time limit",
    setup(build) {
      // Bun forgets the limit after each file.
      build.onResolve({ filter: /\.test\.ts$/ }, () => void setDefaultTimeout(TEST_LIMIT_MS));
    },
  });
}
