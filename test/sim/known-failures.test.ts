/** Seeds that fail, and that nobody has fixed yet. Once one passes, its test fails: keep it as an ordinary test then. */
import { expect, setDefaultTimeout, test } from "bun:test";
import { COMPUTING_LIMIT_MS } from "../suite/limits.ts";
import { WideRun } from "./wide/run.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

// Only the named error counts as the known failure, so another one is noticed.
// `rejoin` in lib/pacemaker/manager/replica.ts pauses before it joins again, and stops nothing meanwhile.
test.failing("without fencing, a manager that has hung through a takeover ends its copy as soon as it runs again", () => {
  expect(() => new WideRun(20106, {}).run()).not.toThrow(/r2 has run on nodes 7 500 at once/);
});

test.failing("a side without quorum slows down plans whose fencing fails while probes are under way", () => {
  expect(() => new WideRun(20138, {}).run()).not.toThrow(/server6 plans in a loop/);
});
