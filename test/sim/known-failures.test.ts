/** Seeds that fail for a known reason, which nobody has fixed yet. Once one passes, its test fails: keep it as an ordinary test then. */
import { expect, setDefaultTimeout, test } from "bun:test";
import { COMPUTING_LIMIT_MS } from "../suite/limits.ts";
import { SlowRun } from "./slow/run.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

// Only the named error counts as the known failure, so another one is noticed.
test.failing("two resources with an optional colocation stop swapping nodes, although none has room for both", () => {
  expect(() => new SlowRun(5421313, { plain: true }).run()).not.toThrow(
    /rest: controller \w+ is busy/,
  );
});
