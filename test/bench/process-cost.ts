/** The processor time and peak memory of whole processes. */

/** A run that takes longer is stopped and counts as not measured. */
const PATIENCE_MS = 150_000;

export interface Cost {
  readonly seconds: number;
  readonly megabytes: number;
}

/** Returns the processor time and peak memory of a whole process; undefined if it fails or takes too long. */
function cost(program: string, args: readonly string[], exit: number): Cost | undefined {
  const done = Bun.spawnSync([program, ...args], {
    stdout: "ignore",
    stderr: "ignore",
    timeout: PATIENCE_MS,
  });
  if (done.exitCode !== exit || done.resourceUsage === undefined) return undefined;
  const { cpuTime, maxRSS } = done.resourceUsage;
  return { seconds: Number(cpuTime.total) / 1e6, megabytes: Number(maxRSS) / 2 ** 20 };
}

/** How often each program runs, unless a single run already takes long. */
const RUNS = 5;
const LONG_SECONDS = 2;

/** Returns the lowest cost of several runs, because other work on the machine can only add to the processor time. */
function cheapest(runs: readonly Cost[]): Cost | undefined {
  if (runs.length === 0) return undefined;
  return {
    seconds: Math.min(...runs.map((c) => c.seconds)),
    megabytes: Math.min(...runs.map((c) => c.megabytes)),
  };
}

/** Runs the programs in turn, so that both meet the same conditions. A program that has failed once is not run again. */
export function measured(
  programs: readonly string[],
  args: readonly string[],
  exit = 0,
): readonly (Cost | undefined)[] {
  const runs = programs.map((): Cost[] => []);
  const done = programs.map(() => false);
  for (let run = 0; run < RUNS; run++) {
    programs.forEach((program, i) => {
      if (done[i]) return;
      const one = cost(program, args, exit);
      if (one !== undefined) runs[i]!.push(one);
      done[i] = one === undefined || one.seconds > LONG_SECONDS;
    });
  }
  return runs.map(cheapest);
}
