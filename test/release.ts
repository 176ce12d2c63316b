/**
 * `.ci/release` runs the steps of suite/release-steps.ts, and keeps their results (test/README.md "A release"). The exit code is 1 unless
 * the chosen steps have passed, and 2 if this machine or this checkout cannot run them.
 */
import { openSync } from "node:fs";
import { messageOf } from "../lib/base/error.ts";
import { lockFile } from "../lib/runtime/ffi/record-lock.ts";
import { requirePackages } from "./packages.ts";
import { requireCases } from "./reference/data.ts";
import { LATEST_RELEASE, releaseName } from "./releases/build.ts";
import { requireJudges } from "./suite/demands.ts";
import { releaseSteps } from "./suite/release-steps.ts";
import { RESULTS_FILE, Results } from "./suite/results.ts";
import type { Result } from "./suite/routine.ts";
import { chosenSteps, commandLine, packagesOf, refuse, runSteps } from "./suite/routine-command.ts";
import { ROOT } from "./suite/stages.ts";
import type { Step } from "./suite/step.ts";

const USAGE = `usage: .ci/release [--turns [--minutes N]] [--full] [WORD…]
       .ci/release --status [--full]
Runs the gate of a release on this commit, as root. A second call runs only what has not passed on it.
The results are in ${RESULTS_FILE}. Commit that file, so that another clone goes on from it.
  --turns      run the other steps instead: those that have not passed since the latest release
  --minutes N  go on with those whose result is oldest, and begin no step after N minutes
  WORD         run the steps with this word in their name instead, even if they have passed
  --status     only print the table; the exit code is 0 if this commit can be released
  --full       repeat the scenes in every combination, which takes many hours and has results of its own`;

/** One for the machine: two calls would rebuild each other's program, or make each other's hosts miss their timeouts. */
const LOCK = "/run/quorate-release.lock";

const { values, positionals: words } = commandLine(USAGE, {
  turns: { type: "boolean", default: false },
  minutes: { type: "string" },
  status: { type: "boolean", default: false },
  full: { type: "boolean", default: false },
});
const hasBudget = values.minutes !== undefined;
const minutes = Number(values.minutes ?? Infinity);
if (hasBudget && !(values.turns && minutes > 0 && words.length === 0))
  refuse(`--minutes needs --turns and a number above 0, and takes no word.\n${USAGE}`, 64);
if (values.status && (values.turns || words.length > 0))
  refuse(`--status judges all steps, so it takes no word and no --turns.\n${USAGE}`, 64);

const store = values.full ? "release-full" : "release";

function openResults(): Results {
  const file = values.full ? `.cache/${store}/results.md` : RESULTS_FILE;
  try {
    return new Results(ROOT, releaseName(LATEST_RELEASE), file);
  } catch (error) {
    refuse(`This cannot run: ${messageOf(error)}`, 2);
  }
}

const results = openResults();
const steps = releaseSteps({ isFull: values.full });
const isWanted = ({ isGate = false }: Step): boolean =>
  values.turns ? !isGate : isGate || values.status || words.length > 0;
const chosen = chosenSteps(steps.filter(isWanted), words);
const table = (): string => results.table(words.length > 0 ? chosen : steps);

const whyStop = (): string | undefined =>
  performance.now() > minutes * 60_000 ? "the time is over" : results.whyVoid();

let hasDropped = false;

function onResult(step: Step, result: Result): void {
  const why = results.keep(step, result);
  if (why === undefined) return;
  console.log(`${step.name}: its result is dropped, because ${why}`);
  hasDropped = true;
}

if (values.status) console.log(table());
else {
  if (results.commit === undefined)
    refuse("A result belongs to a commit. Commit or remove what `git status` lists.", 2);
  // Whatever would only be skipped is demanded here, and not after hours.
  requireJudges();
  requireCases();
  if (!lockFile(openSync(LOCK, "w")))
    refuse("Another call of .ci/release is running on this machine. Wait for its end.", 2);
  const isWorthIt = (step: Step): boolean => hasBudget || !results.hasPassed(step);
  const due = words.length > 0 ? chosen : results.due(chosen).filter(isWorthIt);
  await requirePackages(packagesOf(due));
  await runSteps(due, store, { whyStop, onResult }, table);
}
// Within a budget, a step whose turn has not come is no failure.
const isFine = (step: Step): boolean =>
  results.hasPassed(step) || (hasBudget && results.resultOf(step) === undefined);
const hasBuilt = (step: Step): boolean =>
  step.needs === undefined ||
  (results.resultOf(step.needs)?.verdict !== "FAILED" && hasBuilt(step.needs));
process.exit(!hasDropped && chosen.every((step) => isFine(step) && hasBuilt(step)) ? 0 : 1);
