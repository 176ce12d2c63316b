/**
 * `npm test [WORD…]` runs the stages of suite/stages.ts, or the jobs with one of the words in their name; `--quick` runs the quick ones,
 * and installs nothing; `--long` runs the long ones instead. The last line is always `N passed, N failed`, and the exit code is 1 if anything failed.
 */
import { chmodSync, mkdtempSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { absentPackages, canInstall, installPackages, whyNoPackages } from "./packages.ts";
import { HOW_TO_GET_CASES, hasCases } from "./reference/data.ts";
import { type Job, runJob, type Tally } from "./suite/job.ts";
import { cleanUpAtEnd, onInterrupt } from "./suite/leftovers.ts";
import {
  BUILD,
  filesByStage,
  jobsOf,
  LONG_JOBS,
  namesOf,
  STAGES,
  type Stage,
} from "./suite/stages.ts";

/** How many jobs with hosts run at once, beside one other job for each core. */
const HOST_LANES = 2;

const isQuick = process.argv.includes("--quick");
const isLong = process.argv.includes("--long");
const words = process.argv.slice(2).filter((word) => word !== "--quick" && word !== "--long");
const files = filesByStage();

const offered = STAGES.filter((stage) =>
  isQuick ? stage.isQuick : isLong === (stage.isLong === true),
);
const names = offered.flatMap((stage) => namesOf(stage, files.get(stage) ?? []));
const unknown = words.find((word) => !names.some((name) => name.includes(word)));
if (unknown !== undefined) {
  const lines = names.map((name) => `  ${name}`);
  console.error([`No job has "${unknown}" in its name. The jobs are:`, ...lines].join("\n"));
  process.exit(64);
}
const chosen = offered.flatMap((stage) =>
  jobsOf(stage, files.get(stage), words).map((job) => ({ stage, job })),
);
const stages = [...new Set(chosen.map(({ stage }) => stage))];

const started = performance.now();
const secondsSince = (time: number) => `${((performance.now() - time) / 1000).toFixed(1)} s`;
const total = { passed: 0, failed: 0, skipped: 0 };

function report(name: string, { passed, failed, skipped }: Tally, begun: number): void {
  total.passed += passed;
  total.failed += failed;
  total.skipped += skipped;
  const rest = skipped > 0 ? `, ${skipped} skipped` : "";
  console.log(`${name}: ${passed} passed, ${failed} failed${rest} (${secondsSince(begun)})`);
}

/** Installs the packages of all chosen stages at once. If apt fails, so does the run. A user without the rights is shown the command. */
async function providePackages(): Promise<void> {
  const wanted = stages.flatMap(({ packages }) => packages ?? []);
  await installPackages(wanted);
  const reason = whyNoPackages(wanted);
  if (reason === undefined) return;
  for (const { name, packages = [] } of stages) {
    const absent = absentPackages(packages).join(" ");
    if (absent !== "") console.log(`${name}: tests are skipped that need ${absent}`);
  }
  console.log(reason);
  if (canInstall()) report("packages", { passed: 0, failed: 1, skipped: 0 }, started);
}

const folder = mkdtempSync(join(tmpdir(), "quorate-test-"));
chmodSync(folder, 0o755);
const cleanUp = cleanUpAtEnd(folder);
const interruption = new AbortController();
let begunJobs = 0;

async function run(job: Job): Promise<void> {
  const begun = performance.now();
  const outcome = await runJob(job, join(folder, String(begunJobs++)), {
    interruption: interruption.signal,
  });
  if (outcome === undefined) return;
  report(job.name, outcome, begun);
  for (const line of outcome.lines) console.log(line);
}

const installed = isQuick ? Promise.resolve() : providePackages();
onInterrupt(async () => {
  interruption.abort();
  console.log("\ninterrupted; cleaning up");
  await Promise.all([cleanUp(), installed]);
});
const needsBuild = stages.some((stage) => stage === BUILD || stage.needsBuild);
const built = needsBuild ? run(jobsOf(BUILD)[0]!) : undefined;

/** Long jobs come first, and then those that can run while packages are being installed. */
function rank({ stage, job }: (typeof chosen)[number]): number {
  if (LONG_JOBS.test(job.name)) return 0;
  return stage.packages === undefined ? 1 : 2;
}

/** Runs the jobs of some stages from one queue, several at once. */
async function runQueue(isWanted: (stage: Stage) => boolean, lanes: number): Promise<void> {
  const queue = chosen
    .filter(({ stage }) => stage !== BUILD && isWanted(stage))
    .sort((a, b) => rank(a) - rank(b));
  const lane = async () => {
    for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
      if (next.stage.packages !== undefined) await installed;
      if (next.stage.needsBuild) await built;
      await run(next.job);
    }
  };
  await Promise.all(Array.from({ length: lanes }, lane));
}

await Promise.all([
  installed,
  built,
  runQueue(({ runsOn }) => runsOn === "hosts", HOST_LANES),
  runQueue(({ runsOn }) => runsOn !== "hosts", availableParallelism()),
]);
if (!interruption.signal.aborted) {
  await cleanUp();
  if (!hasCases && !isLong) console.log(HOW_TO_GET_CASES);
  console.log(`all of it took ${secondsSince(started)}; ${total.skipped} skipped`);
  console.log(`${total.passed} passed, ${total.failed} failed`);
  process.exit(total.failed === 0 ? 0 : 1);
}
