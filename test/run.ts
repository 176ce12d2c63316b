/**
 * `npm test` and its relatives: runs the jobs that suite/choice.ts chooses. The last line is always `N passed, N failed`, and the exit
 * code is 1 if anything failed.
 */
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { lazy } from "../lib/base/lazy.ts";
import { canInstall, offerPackages, whyNoPackages } from "./packages.ts";
import { HOW_TO_GET_CASES, hasCases } from "./reference/data.ts";
import { type ChosenJob, choose, comesFirst, USAGE } from "./suite/choice.ts";
import { answerHelp } from "./suite/help.ts";
import { type Job, runJob, type Tally } from "./suite/job.ts";
import { cleanUpAtEnd, onInterrupt } from "./suite/leftovers.ts";
import { BUILD, jobsOf } from "./suite/stages.ts";
import { temporaryFolder } from "./suite/temporary.ts";

/** How many jobs with hosts run at once, beside one other job for each core. */
const HOST_LANES = 2;

answerHelp(USAGE);
const choice = choose(process.argv.slice(2));
if (typeof choice === "string") {
  console.error(choice);
  process.exit(64);
}
const { chosen, installs } = choice;
const stages = [...new Set(chosen.map(({ stage }) => stage))];

const started = performance.now();
const secondsSince = (time: number) => `${((performance.now() - time) / 1000).toFixed(1)} s`;
const total = { passed: 0, failed: 0, skipped: 0 };
const failedJobs: string[] = [];

function report(name: string, { passed, failed, skipped }: Tally, begun: number): void {
  total.passed += passed;
  total.failed += failed;
  total.skipped += skipped;
  if (failed > 0) failedJobs.push(name);
  const rest = skipped > 0 ? `, ${skipped} skipped` : "";
  console.log(`${name}: ${passed} passed, ${failed} failed${rest} (${secondsSince(begun)})`);
}

const packages = stages.flatMap((stage) => stage.packages ?? []);

/** Installs the packages of all chosen stages at once. If apt fails, so does the run. A user without the rights is shown the command. */
async function providePackages(): Promise<void> {
  await offerPackages(packages);
  if (canInstall() && whyNoPackages(packages) !== undefined)
    report("packages", { passed: 0, failed: 1, skipped: 0 }, started);
}

const folder = temporaryFolder("quorate-test-");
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

const installed = installs ? providePackages() : Promise.resolve();
onInterrupt(async () => {
  interruption.abort();
  console.log("\ninterrupted; cleaning up");
  await Promise.all([cleanUp(), installed]);
});
const build = lazy(() => run(jobsOf(BUILD)[0]!));

/** Runs jobs until the queue is empty. Several lanes share a queue. */
async function lane(queue: ChosenJob[]): Promise<void> {
  for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
    if (next.stage.packages !== undefined) await installed;
    if (next.stage === BUILD || next.stage.needsBuild) await build();
    if (next.stage !== BUILD) await run(next.job);
  }
}

const {
  first = [],
  hosts = [],
  others = [],
} = Object.groupBy(chosen, ({ stage }) => {
  if (comesFirst(stage)) return "first";
  return stage.runsOn === "hosts" ? "hosts" : "others";
});
const cores = Array.from({ length: availableParallelism() }, () => lane(first));
await Promise.all([
  installed,
  ...cores.map((core) => core.then(() => lane(others))),
  ...Array.from({ length: HOST_LANES }, () => Promise.race(cores).then(() => lane(hosts))),
]);
if (!interruption.signal.aborted) {
  await cleanUp();
  if (!hasCases && stages.some(({ suite }) => suite === "rest")) console.log(HOW_TO_GET_CASES);
  for (const name of failedJobs) console.log(`failed, see above: ${name}`);
  console.log(`all of it took ${secondsSince(started)}; ${total.skipped} skipped`);
  console.log(`${total.passed} passed, ${total.failed} failed`);
  process.exit(total.failed === 0 ? 0 : 1);
}
