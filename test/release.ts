/**
 * `.ci/release [WORD…]` runs the steps of suite/release-steps.ts, or those with one of the words in their name, unless they have passed
 * on this program and their own files. `--full` takes the full matrices, and `--status` only prints the table.
 * The exit code is 1 unless all have passed, and 2 if this machine cannot run them.
 */
import { whyNoNamespaces } from "./e2e/rights.ts";
import { requirePackages } from "./packages.ts";
import { requireCases } from "./reference/data.ts";
import { RELEASES, whyNoRelease } from "./releases/build.ts";
import { answerHelp } from "./suite/help.ts";
import { releaseSteps } from "./suite/release-steps.ts";
import { chosenSteps, openRoutine, refuse, runSteps } from "./suite/routine-command.ts";
import { STAGES } from "./suite/stages.ts";

const USAGE = `usage: .ci/release [--status] [--full] [WORD…]
Runs all tests that a release needs, as root. A second call runs only what has not passed.
  WORD      only the steps with this word in their name
  --full    repeat the scenes in every combination, which takes many hours
  --status  only print the table of the results`;
answerHelp(USAGE);
const routine = openRoutine("release");

// Whatever would only be skipped is demanded here, because a step that has passed is not repeated when more could run.
const noHistory = whyNoRelease(RELEASES[0]);
if (noHistory !== undefined) refuse(`This cannot run: ${noHistory}`, 2);

const steps = releaseSteps(process.argv.includes("--full"));
const words = process.argv.slice(2).filter((word) => word !== "--status" && word !== "--full");
const chosen = chosenSteps(steps, words, USAGE);

if (!process.argv.includes("--status")) {
  const denied = whyNoNamespaces();
  if (denied !== undefined) refuse(`This cannot run: ${denied}`, 2);
  requireCases();
  await requirePackages(STAGES.flatMap(({ packages }) => packages ?? []));
  await runSteps(routine, chosen);
}
console.log(routine.table(chosen));
if (chosen.length < steps.length) console.log(`A release needs all ${steps.length} steps.`);
process.exit(chosen.every((step) => routine.hasPassed(step)) ? 0 : 1);
