/** The simulations and fuzzers, as steps. A release runs them with fixed seeds, and `npm run test:search` with new ones. */
import { propertyTests } from "../fuzz/properties.ts";
import { FOR_SOURCES } from "./engine.ts";
import type { Step } from "./routine.ts";
import { commandStep } from "./step.ts";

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

export const SEQUENCES = 10_000;

const FUZZERS = {
  datagrams: "--count 300000",
  requests: "requests --count 30000",
  device: "device --count 300000",
  remote: "remote --count 300000",
  invitations: "invitations --count 20000",
  http: "http --count 100000",
  plans: "plans --count 2000",
  "reference plans": "plans --reference --count 1000",
  properties: "properties --count 1",
};

/** The search divides the sequences among all cores. */
export const sequencesStep = (seed: number): Step =>
  commandStep(
    "sim: sequences",
    `npm run test:sim -- --small --sample ${SEQUENCES} --seed ${seed}`,
    {
      runsOn: "machine",
    },
  );

export function seededSteps(seed: number): readonly Step[] {
  return [
    ...Object.entries(SIMULATIONS).map(([name, words]) =>
      commandStep(`sim: ${name}`, `npm run test:sim -- ${words} --seed ${seed}`, {
        runsOn: "memory",
        env: FOR_SOURCES,
        // The command also imports the simulation of managers.
        ...(name === "ring" && { reads: ["test/sim/ring/main.ts"] }),
      }),
    ),
    ...Object.entries(FUZZERS).map(([name, words]) =>
      commandStep(`fuzz: ${name}`, `npm run test:fuzz -- ${words} --seed ${seed}`, {
        runsOn: "memory",
        ...(name === "properties" && { reads: ["test/fuzz/main.ts", ...propertyTests()] }),
      }),
    ),
  ];
}
