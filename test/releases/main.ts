/** `npm run test:compat`: runs the latest release's own tests of commands and of its manual against today's program (README.md). */
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { offerPackages } from "../packages.ts";
import { answerHelp } from "../suite/help.ts";
import { runJob } from "../suite/job.ts";
import { cleanUpAtEnd, onInterrupt } from "../suite/leftovers.ts";
import { BUILD, jobsOf, ROOT, STAGES } from "../suite/stages.ts";
import { temporaryFolder } from "../suite/temporary.ts";
import { isReleaseMissing, LATEST_RELEASE, releaseDirectory } from "./build.ts";
import { CORRECTIONS } from "./corrections.ts";
import { layTree, type Part, partsOf, problemsIn, runPart, unchangedSince } from "./own-tests.ts";

/** How many parts with hosts run at once, beside one that computes. */
const HOST_LANES = 2;

answerHelp(`usage: npm run test:compat -- [--changed] [WORD…]
  WORD       only the parts and test files with this word in their name; the parts are commands, rehearsals and hosts
  --changed  leave out the files that today's suite has unchanged, with their helpers, data and pages`);
if (isReleaseMissing("the latest release's own tests")) {
  console.log("nothing has run; 1 skipped\n0 passed, 0 failed");
  process.exit(0);
}
const release = releaseDirectory(LATEST_RELEASE);
const all = partsOf(release);

function chosenBy(words: readonly string[], isLeftOut = (_: string) => false): readonly Part[] {
  const hasWord = (text: string) => words.length === 0 || words.some((w) => text.includes(w));
  return all
    .map((part) => {
      const files = part.files.filter((f) => hasWord(`${part.name}: ${f}`) && !isLeftOut(f));
      return { ...part, files };
    })
    .filter(({ files }) => files.length > 0);
}

const words = process.argv.slice(2).filter((word) => word !== "--changed");
const unknown = words.find((word) => chosenBy([word]).length === 0);
if (unknown !== undefined) {
  const names = all.map(({ name }) => `  ${name}\n`).join("");
  console.error(`The parts are:\n${names}No part or test file has "${unknown}" in its name.`);
  process.exit(64);
}
const isLeftOut = process.argv.includes("--changed") ? unchangedSince(release) : () => false;
const chosen = chosenBy(words, isLeftOut);
const stages = chosen.flatMap(({ files }) =>
  files.map((file) => STAGES.find((stage) => stage.files?.test(file))),
);
await offerPackages([...new Set(stages.flatMap((stage) => stage?.packages ?? []))]);

const started = performance.now();
const secondsSince = (time: number) => `${((performance.now() - time) / 1000).toFixed(1)} s`;
const folder = temporaryFolder("quorate-compat-");
// Lab hosts have a /tmp of their own, and some tests show them their checkout.
mkdirSync(join(ROOT, ".cache"), { recursive: true });
const tree = mkdtempSync(join(ROOT, ".cache/compat-"));
process.on("exit", () => rmSync(tree, { recursive: true, force: true }));
const cleanUp = cleanUpAtEnd(folder);
const interruption = new AbortController();
onInterrupt(() => {
  interruption.abort();
  return cleanUp();
});

const total = { passed: 0, skipped: 0 };
const problems = CORRECTIONS.filter(
  ({ file }) => !all.some(({ files }) => files.includes(file)),
).map(({ file }) => `LISTED, BUT NEVER RUN: ${file}`);

async function lane(queue: Part[]): Promise<void> {
  for (let part = queue.shift(); part !== undefined; part = queue.shift()) {
    const begun = performance.now();
    const own = join(folder, String(chosen.indexOf(part)));
    const outcome = await runPart(tree, part, own, interruption.signal);
    if (outcome === undefined) return;
    const found = problemsIn(outcome.results, CORRECTIONS);
    const {
      passed = [],
      failed = [],
      skipped = [],
    } = Object.groupBy(outcome.results, (r) => r.kind);
    total.passed += passed.length;
    total.skipped += skipped.length;
    problems.push(...found);
    const counts = `${passed.length} passed, ${failed.length} failed, ${skipped.length} skipped`;
    const verdict = found.length === 0 && failed.length > 0 ? "; all failures are listed" : "";
    console.log(`${part.name}: ${counts}${verdict} (${secondsSince(begun)})`);
    if (verdict === "") for (const line of outcome.lines) console.log(line);
  }
}

const built = await runJob(jobsOf(BUILD)[0]!, join(folder, "build"));
if (built?.failed === 0) {
  layTree(release, tree);
  const onHosts = chosen.filter(({ isOnHosts }) => isOnHosts);
  await Promise.all([
    lane(chosen.filter(({ isOnHosts }) => !isOnHosts)),
    ...Array.from({ length: HOST_LANES }, () => lane(onHosts)),
  ]);
} else problems.push(built?.lines.join("\n") ?? "");
if (!interruption.signal.aborted) {
  await cleanUp();
  for (const line of problems) console.log(line);
  if (problems.length > 0)
    console.log(
      "Repair each break, or list it in test/releases/corrections.ts if users gain by it.",
    );
  console.log(`all of it took ${secondsSince(started)}; ${total.skipped} skipped`);
  console.log(`${total.passed} passed, ${problems.length} failed`);
  process.exit(problems.length === 0 ? 0 : 1);
}
