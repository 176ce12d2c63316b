/**
 * What the fuzzer of plans has found, and nobody has fixed yet. Each is saved as a configuration that begins with its reason, because a seed
 * changes its meaning with the fuzzer. Once one settles, its test fails: move the file to golden/standstill.
 */
import { expect, test } from "bun:test";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseXml } from "../../lib/base/xml/parse.ts";
import { tryOut } from "./plans/carry-out.ts";

const folder = join(import.meta.dir, "../golden/never-settles");

for (const file of readdirSync(folder).sort()) {
  const text = readFileSync(join(folder, file), "utf8");
  const reason = /^<!-- (.+) -->/.exec(text)?.[1];
  if (reason === undefined)
    throw new Error(`${file} must begin with a comment that gives its reason`);
  const root = parseXml(text, file);
  // Only this fault counts as the known failure, so another one is noticed.
  test.failing(`${file}: the plans settle although ${reason}`, () => {
    expect(tryOut(root).fault).not.toBe("never settles");
  });
}
