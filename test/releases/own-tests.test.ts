/** `npm run test:hosts -- compat:` finds a break with the latest release's own tests, and holds the list of corrections to the truth. */
import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { shellQuote } from "../../lib/base/shell-quote.ts";
import { COMPUTING_LIMIT_MS } from "../suite/limits.ts";
import { isReleaseMissing, LATEST_RELEASE, releaseDirectory } from "./build.ts";
import { filesOf, layTree, problemsIn, runFile } from "./own-tests.ts";

test.each([
  ["passed", [], []],
  ["failed", [], ["BREAK: f: t"]],
  ["failed", ["t"], []],
  ["failed", ["u"], ["BREAK: f: t", "LISTED, BUT DOES NOT FAIL: f: u"]],
  ["passed", ["t"], ["LISTED, BUT DOES NOT FAIL: f: t"]],
  ["skipped", ["t"], []],
])("a test has %s, and %j is listed", (kind, tests, problems) => {
  const corrections = [
    { file: "f", tests, reason: "" },
    { file: "one that was not chosen", tests: ["t"], reason: "" },
  ];
  expect(problemsIn([{ file: "f", title: "t", kind }], corrections)).toEqual(problems);
});

describe.skipIf(isReleaseMissing("breaks that are planted"))("the latest release's tests", () => {
  /** It runs the built program, but needs no hosts. */
  const FILE = "e2e/terminal.test.ts";
  let tree: string;
  beforeAll(() => {
    tree = mkdtempSync(join(tmpdir(), "own-tests-"));
    layTree(releaseDirectory(LATEST_RELEASE), tree);
  }, COMPUTING_LIMIT_MS);
  afterAll(() => rmSync(tree, { recursive: true }));

  async function problemsOf(file: string, titles?: string): Promise<readonly string[]> {
    const { results } = await runFile(tree, file, mkdtempSync(join(tree, "run-")), titles);
    return problemsIn(results, []);
  }

  test("are found by their names, and by what they import", () => {
    const files = filesOf(releaseDirectory(LATEST_RELEASE));
    expect(files).toEqual(
      expect.arrayContaining([FILE, "e2e/readme.test.ts", "long/guide.test.ts"]),
    );
    expect(files).not.toContain("e2e/upgrade.test.ts");
  });

  test(
    "notice another exit code of today's program",
    async () => {
      const title = "users' text is neither markup nor a format";
      expect(await problemsOf(FILE, title)).toEqual([]);
      const program = join(tree, "dist/quorate");
      const moved = join(mkdtempSync(join(tree, "dist-")), "quorate");
      renameSync(program, moved);
      const script = `#!/bin/sh\n${shellQuote(moved)} "$@"\nexit $(($? == 64 ? 2 : $?))\n`;
      writeFileSync(program, script, { mode: 0o755 });
      expect(await problemsOf(FILE, title)).toEqual([
        expect.stringContaining(`BREAK: ${FILE}: ${title}`),
      ]);
    },
    COMPUTING_LIMIT_MS,
  );

  test.each([
    ["does not load", 'import "./missing.ts";'],
    ["ends its process", "process.exit(0);"],
  ])("count as broken if their file %s", async (_, text) => {
    const file = "planted.test.ts";
    writeFileSync(join(tree, "test", file), text);
    expect(await problemsOf(file)).toEqual([`BREAK: ${file}: (outside of its tests)`]);
  });
});
