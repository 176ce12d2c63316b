/**
 * `npm run test:search -- [--seed N] [WORD…]` runs the simulations and fuzzers of a release with new seeds, or those with one of the words
 * in their name. The exit code is 1 if a seed fails.
 */
import { areCasesMissing } from "./reference/data.ts";
import { isReleaseMissing } from "./releases/build.ts";
import { firstSeed } from "./sim/jobs.ts";
import { answerHelp } from "./suite/help.ts";
import type { Step } from "./suite/routine.ts";
import { chosenSteps, openRoutine, refuse, runSteps } from "./suite/routine-command.ts";
import { seededSteps, sequencesStep } from "./suite/seeded-steps.ts";

const USAGE = "usage: npm run test:search -- [--seed N] [WORD…]";
answerHelp(USAGE);

const canRun = ({ name }: Step): boolean =>
  !(name.includes("reference") && areCasesMissing(name)) &&
  !(name.includes("mixed") && isReleaseMissing(name));

const words = process.argv
  .slice(2)
  .filter((word, at, all) => ![word, all[at - 1]].includes("--seed"));
const seed = firstSeed();
const steps = chosenSteps([...seededSteps(seed), sequencesStep(seed)], words, USAGE).filter(canRun);
if (steps.length === 0) process.exit(2);
const routine = openRoutine("search");
await runSteps(routine, steps);
console.log(routine.table(steps));
if (!steps.every((step) => routine.hasPassed(step)))
  refuse('The logs name the seeds that failed. Save each as a case: test/README.md "Seeds".', 1);
