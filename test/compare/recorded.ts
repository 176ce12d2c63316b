/** The quick selection of scenarios, which `npm run test:all` replays against results of the original that are recorded in test/golden/compare. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Run } from "./facts.ts";
import { kindOf } from "./judge.ts";
import { type Scenario, writtenScenarios } from "./scenario.ts";
import type { Side } from "./side.ts";

/** They need neither systemd nor the distribution's agents, and leave nothing to chance. */
const QUICK = ["operations-recovery", "collective-promotion", "fencing-failed-stop"];

export const quickScenarios = (): readonly Scenario[] =>
  writtenScenarios().filter(({ name }) => QUICK.includes(name));

const fileOf = ({ name }: Scenario) => join(import.meta.dir, `../golden/compare/${name}.json`);

export function recordedRun(scenario: Scenario): Run {
  return JSON.parse(readFileSync(fileOf(scenario), "utf8"));
}

/** Records the latest run of the original. Its surroundings are left out, since the hosts of a replay are no Debian with systemd. */
export async function record(original: Side): Promise<void> {
  for (const scenario of quickScenarios()) {
    if (original.count(scenario) === 0) await original.play(scenario);
    const run = original
      .runs(scenario)
      .at(-1)
      ?.map(({ step, facts }) => {
        const kept = Object.entries(facts).filter(([key]) => kindOf(key) !== "surroundings");
        return { step, facts: Object.fromEntries(kept.sort()) };
      });
    mkdirSync(dirname(fileOf(scenario)), { recursive: true });
    writeFileSync(fileOf(scenario), `${JSON.stringify(run, undefined, 1)}\n`);
  }
}
