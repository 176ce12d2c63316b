/** A release's own tests of its manual and of commands on hosts: which they are, a tree in which they run today's program, and what their results mean. */
import { chmodSync, cpSync, existsSync, readFileSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { attr, type XmlElement } from "../../lib/base/xml/node.ts";
import { parseXml } from "../../lib/base/xml/parse.ts";
import { DATA } from "../reference/data.ts";
import { runJob, skipNotes } from "../suite/job.ts";
import { COMPUTING_LIMIT_MS } from "../suite/limits.ts";
import { ROOT } from "../suite/stages.ts";
import type { Correction } from "./corrections.ts";

/** What the release gives to the tree. Its tests import agents/ and lib/ to enter lab hosts. Without cmd/ and build.ts, they cannot run or build its program. */
const OF_RELEASE = [
  "test",
  "docs",
  "agents",
  "lib",
  "README.md",
  "CHANGELOG.md",
  "bunfig.toml",
  "package.json",
  "tsconfig.json",
];

/** Fills an empty folder with the tests and pages of a release, and with today's dist/ where they expect their own. */
export function layTree(release: string, tree: string): void {
  const copy = (from: string, name: string): void =>
    cpSync(join(from, name), join(tree, name), { recursive: true, verbatimSymlinks: true });
  // Some tests act as another user.
  chmodSync(tree, 0o755);
  for (const name of OF_RELEASE) copy(release, name);
  copy(ROOT, "dist");
  symlinkSync(join(release, "node_modules"), join(tree, "node_modules"));
}

/** Tests on hosts whose subject is a command, although they read no page. */
const OF_COMMANDS =
  /^e2e\/(compare|fencing-tools|ring-tools|terminal|trouble|walkthrough|web)\.|^long\/(adopt|apply|crm-.*|failover-changes|hasty-scripts|join|keepalived|maintain|puppet|standby)\./;
/** This one is about the checkout, not about the program. */
const OF_CHECKOUT = /^long\/contributing\./;
/** These run the release before, which today's program need not work with. Today's suite has their successors. */
const OF_FORMER_RELEASE = /^long\/(conversion|downgrade)\./;

const transpiler = new Bun.Transpiler({ loader: "ts" });

/** Returns whether a test imports the helper that reads the manual, itself or through other helpers. @param file below test/ */
function readsManual(root: string, file: string): boolean {
  const found = new Set([`test/${file}`]);
  for (const path of found) {
    if (!/^test\/.*\.ts$/.test(path)) continue;
    for (const one of transpiler.scanImports(readFileSync(join(root, path)))) {
      if (one.path.startsWith(".")) found.add(join(dirname(path), one.path));
    }
  }
  return found.has("test/e2e/manual.ts");
}

/** Returns the test files of a release that type its manual or its commands on hosts, below test/. */
export function filesOf(release: string): readonly string[] {
  return [...new Bun.Glob("{e2e,long}/**/*.test.ts").scanSync(join(release, "test"))]
    .filter((file) => !OF_CHECKOUT.test(file) && !OF_FORMER_RELEASE.test(file))
    .filter((file) => OF_COMMANDS.test(file) || readsManual(release, file))
    .sort();
}

const SHARE_COUNT = 8;

/** Each step takes its share of the files. The names are known before the release is built. */
export const SHARES: Readonly<Record<string, (files: readonly string[]) => readonly string[]>> =
  Object.fromEntries(
    Array.from({ length: SHARE_COUNT }, (_, share) => [
      `hosts ${share + 1} of ${SHARE_COUNT}`,
      (files) => files.filter((_file, at) => at % SHARE_COUNT === share),
    ]),
  );

export interface TestResult {
  readonly file: string;
  readonly title: string;
  readonly kind: "passed" | "failed" | "skipped";
}

/** The title of a failure that belongs to no test, as when a file does not load. */
const OUTSIDE = "(outside of its tests)";

function resultsIn(el: XmlElement, titles: readonly string[] = []): readonly TestResult[] {
  const [name = "", path = ""] = [attr(el, "name"), attr(el, "file")];
  if (el.name !== "testcase") {
    const isGroup = el.name === "testsuite" && name !== path;
    return el.children.flatMap((one) => resultsIn(one, isGroup ? [...titles, name] : titles));
  }
  // Such a file gets the title OUTSIDE, like one that has crashed.
  if (name === "(unhandled error)") return [];
  const has = (child: string): boolean => el.children.some((one) => one.name === child);
  const kind = has("failure") ? "failed" : has("skipped") ? "skipped" : "passed";
  return [{ file: path.replace(/^test\//, ""), title: [...titles, name].join(" > "), kind }];
}

/**
 * Runs a test file in a tree. Returns its results and what it has to say about them.
 * @param folder a directory for this run alone, which is created
 * @param titles a pattern for the tests that run
 */
export async function runFile(
  tree: string,
  file: string,
  folder: string,
  titles = ".",
): Promise<{ results: readonly TestResult[]; lines: readonly string[] }> {
  const [report, log] = [`${folder}/results.xml`, `${folder}/log`];
  const options = [
    `--timeout=${COMPUTING_LIMIT_MS}`,
    `--test-name-pattern=${titles}`,
    "--reporter=junit",
    `--reporter-outfile=${report}`,
  ];
  const command = ["env", "-C", tree, "bun", "test", ...options, `./test/${file}`];
  const env = { QUORATE_REFERENCE: DATA, MATRIX: "sample" };
  const job = { name: file, work: { command }, env };
  const outcome = (await runJob(job, folder, { log }))!;
  const results = existsSync(report) ? resultsIn(parseXml(readFileSync(report, "utf8"))) : [];
  const output = readFileSync(log, "utf8");
  const isUnexplained = outcome.failed > 0 && !results.some(({ kind }) => kind === "failed");
  const isBroken = results.length === 0 || isUnexplained || /^# Unhandled error/m.test(output);
  return {
    results: isBroken ? [...results, { file, title: OUTSIDE, kind: "failed" }] : results,
    lines: outcome.failed > 0 ? outcome.lines : skipNotes(output),
  };
}

/** Returns a line for each failure that is not listed, and for each listed test of these files that has not failed. */
export function problemsIn(
  results: readonly TestResult[],
  corrections: readonly Correction[],
): readonly string[] {
  const nameOf = ({ file, title }: Omit<TestResult, "kind">): string => `${file}: ${title}`;
  const namesOf = (wanted: TestResult["kind"]): ReadonlySet<string> =>
    new Set(results.filter(({ kind }) => kind === wanted).map(nameOf));
  const listed = new Set(
    corrections
      .filter(({ file }) => results.some((one) => one.file === file))
      .flatMap(({ file, tests }) => tests.map((title) => nameOf({ file, title }))),
  );
  const failed = namesOf("failed");
  const needless = listed.difference(failed).difference(namesOf("skipped"));
  return [
    ...[...failed.difference(listed)].map((name) => `BREAK: ${name}`),
    ...[...needless].map((name) => `LISTED, BUT DOES NOT FAIL: ${name}`),
  ];
}
