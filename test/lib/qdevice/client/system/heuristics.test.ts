import { expect, test } from "bun:test";
import { HeuristicsRunner } from "../../../../../lib/qdevice/client/system/heuristics.ts";

const scripts = (...texts) => ({
  commands: texts.map((text) => ({ line: `/bin/sh -c "${text}"` })),
});
const HANGS = "exec sleep 600";

test.each([
  [["exit 0", "exit 0"], 60_000, "pass"],
  [["exit 0", "exit 2"], 60_000, "fail"],
  [[HANGS], 1, "fail"],
])(
  "the commands %j with %d ms replace an earlier run, and %s",
  async (texts, timeoutMs, result) => {
    const runner = new HeuristicsRunner();
    const { promise, resolve } = Promise.withResolvers();
    runner.run(scripts(), 60_000, () => resolve("outdated"));
    runner.run(scripts(...texts), timeoutMs, resolve);
    expect(await promise).toBe(result);
  },
);
