/** The simulations and fuzzers, as steps. A release runs them with fixed seeds, and `npm run test:search` with new ones. */
import { FOR_SOURCES } from "./engine.ts";
import { commandStep, type Step, scenesStep } from "./step.ts";

const SIMULATIONS = {
  ring: "--ring --seeds 1000",
  wide: "--wide --count 100",
  slow: "--slow --count 30",
  splits: "--splits --count 30",
  mixed: "--mixed --fencing --count 30",
  watchdog: "--watchdog --device --count 10",
  remote: "--fencing --remote --count 10",
  additions: "--additions --count 20",
};

const FUZZERS = [
  "datagrams",
  "requests",
  "device",
  "remote",
  "invitations",
  "http",
  "plans",
  "reference plans",
  "slow plans",
  "properties",
];

export const SEQUENCES = 10_000;

/**
 * Divides a search of small cases among steps with one process each, so that an interruption loses little.
 * @param timers those of all clusters; without it, each has its own
 */
export function smallSteps(
  title: string,
  words: string,
  shares: number,
  timers?: "new" | "old",
): readonly Step[] {
  const name = `sim: ${title}`;
  return Array.from({ length: shares }, (_, at) =>
    commandStep(
      shares === 1 ? name : `${name}, ${at + 1} of ${shares}`,
      `npm run test:sim -- --small ${words} --jobs 1 --slice ${at + 1}/${shares}`,
      { runsOn: "background", env: { TIMERS: timers ?? "" } },
    ),
  );
}

export const sequenceSteps = (seed: number): readonly Step[] =>
  smallSteps("sequences", `--sample ${SEQUENCES} --seed ${seed}`, 10, "new");

export function seededSteps(seed: number): readonly Step[] {
  return [
    ...Object.entries(SIMULATIONS).map(([name, words]) =>
      commandStep(`sim: ${name}`, `npm run test:sim -- ${words} --seed ${seed}`, {
        runsOn: "memory",
        env: FOR_SOURCES,
      }),
    ),
    ...FUZZERS.map((name) =>
      scenesStep(`fuzz: ${name}`, "fuzz", [name], {
        runsOn: "memory",
        env: { SEED: String(seed) },
      }),
    ),
  ];
}
