/** Whole nodes under faults, while they are upgraded and downgraded between the latest release and this tree. */
import { expect, setDefaultTimeout, test } from "bun:test";
import { isReleaseMissing } from "../releases/build.ts";
import { COMPUTING_LIMIT_MS } from "../suite/limits.ts";
import { simulate } from "./run.ts";

setDefaultTimeout(COMPUTING_LIMIT_MS);

const skip = isReleaseMissing("the simulation of mixed releases");

test.skipIf(skip).each([
  ["", 1, {}],
  [" --fencing", 11, { fencing: true }],
])("five seeds with --mixed%s", (flag, first, options) => {
  for (let seed = first; seed < first + 5; seed++) {
    const run = () => simulate(seed, { nodes: 3, minutes: 0.6, mixed: true, ...options });
    expect(
      run,
      `npm run test:sim -- --seed ${seed} --minutes 0.6 --mixed${flag} --log`,
    ).not.toThrow();
  }
});
