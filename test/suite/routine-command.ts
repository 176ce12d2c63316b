/** What `.ci/release` and `npm run test:search` share as commands. */

import { join } from "node:path";
import { messageOf } from "../../lib/base/error.ts";
import { onInterrupt } from "./leftovers.ts";
import { Routine, type Step } from "./routine.ts";
import { ROOT } from "./stages.ts";

export function refuse(text: string, exit: number): never {
  console.error(text);
  process.exit(exit);
}

/** @param store the directory in .cache for its results and logs */
export function openRoutine(store: string): Routine {
  try {
    return new Routine(ROOT, join(ROOT, ".cache", store), console.log);
  } catch (error) {
    refuse(`This needs a clone: ${messageOf(error)}`, 2);
  }
}

/** Returns the steps with one of the words in their name, or all if there are no words. An unknown word ends the process. */
export function chosenSteps(
  steps: readonly Step[],
  words: readonly string[],
  usage: string,
): readonly Step[] {
  const unknown = words.find((word) => !steps.some(({ name }) => name.includes(word)));
  if (unknown?.startsWith("-")) refuse(`The option ${unknown} is unknown.\n${usage}`, 64);
  if (unknown !== undefined) {
    const names = steps.map(({ name }) => `  ${name}`);
    refuse(["The steps are:", ...names, `No step has "${unknown}" in its name.`].join("\n"), 64);
  }
  return steps.filter(
    ({ name }) => words.length === 0 || words.some((word) => name.includes(word)),
  );
}

/** Runs the steps. After Ctrl-C, it prints their table and ends the process. */
export async function runSteps(routine: Routine, steps: readonly Step[]): Promise<void> {
  const interruption = new AbortController();
  const running = routine.run(steps, interruption.signal);
  onInterrupt(async () => {
    interruption.abort();
    console.log("\ninterrupted; cleaning up");
    await running;
    console.log(routine.table(steps));
  });
  await running;
  // The handler ends the process.
  if (interruption.signal.aborted) await new Promise(() => {});
  console.log(`This call took ${(performance.now() / 60_000).toFixed(1)} minutes.`);
}
