/** What the timers cost and gain by the size of the cluster, in simulated time: `npm run bench simulated`. Each figure is the worst of some seeds. */
import { addressS, formingS, losing, powerCut, rejoinS } from "../sim/scenes/networks.ts";
import { TIMERS } from "../sim/timers.ts";

const SIZES = [3, 8, 16, 32];
const SEEDS = [1, 2, 3];
const LOSS_RATE = 0.05;
const TITLES = [
  "fencing begins",
  "a booted host is a member",
  "a stateless address moves",
  "forms, 5 % loss",
  "fencing begins, 5 % loss",
];

function seconds(options, seed: number): number[] {
  const { stage, victim, fencingS } = powerCut(options, seed);
  return [
    fencingS,
    rejoinS(stage, victim),
    addressS(options, seed),
    formingS(options, seed, LOSS_RATE),
    powerCut(options, seed, losing(LOSS_RATE)).fencingS,
  ];
}

export async function run(): Promise<void> {
  console.log(`| nodes | timers | ${TITLES.join(" | ")} |\n${"|---".repeat(TITLES.length + 2)}|`);
  for (const [age, timers] of Object.entries(TIMERS)) {
    for (const nodes of SIZES) {
      const runs = SEEDS.map((seed) => seconds({ nodes, ...timers }, seed));
      const worst = TITLES.map(
        (_, at) => `${Math.max(...runs.map((one) => one[at])).toFixed(1)} s`,
      );
      console.log(`| ${nodes} | ${age} | ${worst.join(" | ")} |`);
    }
  }
}
