/** The search of all small cases fails again if a fix of a second copy is taken back. */
import { expect, test } from "bun:test";
import { join } from "node:path";
import { TAKEN_BACK } from "../sim/small/mutants.ts";
import { COMPUTING_LIMIT_MS } from "../suite/limits.ts";

const script = join(import.meta.dir, "../sim/small/mutants.ts");

test.each([...TAKEN_BACK])(
  "the search fails unless $name",
  async ({ name, violation }) => {
    const child = Bun.spawn([process.execPath, script, name], { stdin: "ignore" });
    expect(await new Response(child.stdout).text()).toMatch(violation);
  },
  COMPUTING_LIMIT_MS,
);
