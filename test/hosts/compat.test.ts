/**
 * Runs the latest release's own tests on hosts against today's program (releases/README.md), and reports each of them as a
 * test here. FILES=WORD chooses the files with this word in their path.
 */
import { expect, test } from "bun:test";
import { existsSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { BINARY, ROOT } from "../e2e/hosts.ts";
import { LATEST_RELEASE, releaseDirectory, whyNoRelease } from "../releases/build.ts";
import { CORRECTIONS } from "../releases/corrections.ts";
import { filesOf, layTree, problemsIn, runFile, SHARES } from "../releases/own-tests.ts";
import { claimFolder } from "../suite/leftovers.ts";
import { chosenScenes } from "../suite/scenes.ts";

const ADVICE = "repair each break, or list it in test/releases/corrections.ts if users gain by it";

/** It runs while this file loads, because only its results say which tests there are. */
async function testFile(tree: string, file: string): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "c"));
  const { results, lines } = await runFile(tree, file, folder);
  const problems = problemsIn(results, CORRECTIONS);
  const hasSkips = results.some(({ kind }) => kind === "skipped");
  if (problems.length > 0 || hasSkips) console.log(lines.join("\n"));
  rmSync(folder, { recursive: true });
  for (const { title, kind } of results) {
    const name = `${file}: ${title}`;
    test.skipIf(kind === "skipped")(name, () => {
      expect(problems.includes(`BREAK: ${name}`), ADVICE).toBe(false);
    });
  }
  test(`${file}: exactly the listed tests fail`, () => {
    expect(problems, ADVICE).toEqual([]);
  });
}

async function testShares(shares: readonly string[]): Promise<void> {
  const release = releaseDirectory(LATEST_RELEASE);
  const all = filesOf(release);
  test("each file with a correction is run", () => {
    expect(CORRECTIONS.map(({ file }) => file).filter((file) => !all.includes(file))).toEqual([]);
  });
  const word = process.env["FILES"] ?? "";
  if (!all.some((file) => file.includes(word)))
    throw new Error(`FILES: the release has no test file with "${word}" in its path`);
  // Lab hosts have a /tmp of their own, and some tests show them their checkout.
  mkdirSync(join(ROOT, ".cache"), { recursive: true });
  const tree = mkdtempSync(join(ROOT, ".cache/compat-"));
  const withdraw = claimFolder(tree);
  try {
    layTree(release, tree);
    for (const file of shares.flatMap((share) => SHARES[share]!(all)))
      if (file.includes(word)) await testFile(tree, file);
  } finally {
    rmSync(tree, { recursive: true, force: true });
    withdraw();
  }
}

const shares = chosenScenes(Object.keys(SHARES));
const why =
  whyNoRelease() ??
  (existsSync(BINARY) ? undefined : `${BINARY} is missing; \`npm run build\` makes it`);
if (why === undefined) await testShares(shares);
else {
  console.log(`skipped: the latest release's own tests: ${why}`);
  for (const share of shares) test.skip(share, () => {});
}
