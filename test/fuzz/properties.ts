/** `npm run test:fuzz -- properties [--seed N] [--count SEEDS]`: runs the tests that use fast-check once with each seed. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { firstSeed } from "../sim/jobs.ts";

const root = join(import.meta.dir, "../..");

/** Returns the paths of these tests in the checkout. */
export const propertyTests = (): readonly string[] =>
  readdirSync(join(root, "test"), { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".test.ts"))
    .map((file) => `test/${file}`)
    .filter((path) => /^import fc from /m.test(readFileSync(join(root, path), "utf8")));

/** Returns whether all of them passed. */
export function runProperties(count: number): boolean {
  const files = propertyTests().map((path) => join(root, path));
  const first = firstSeed();
  let failed = 0;
  for (let seed = first; seed < first + count; seed++) {
    const argv = [process.execPath, "test", "--only-failures", "--timeout=60000", ...files];
    const done = Bun.spawnSync(argv, { env: { ...process.env, PROPERTY_SEED: String(seed) } });
    if (done.success) console.log(`seed ${seed}: ${files.length} files pass`);
    else {
      failed++;
      console.log(`seed ${seed} failed:\n${done.stderr}`);
    }
  }
  console.log(`${count} seeds, ${failed} failed`);
  return failed === 0;
}
