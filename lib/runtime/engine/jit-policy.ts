/**
 * Controls when the engine compiles code to machine code. build.ts delays that by a factor of 25, as a tool that only
 * runs for a moment gains nothing from it; processes that run longer call this.
 */

/** Factors for the engine's own thresholds, by what the process does. */
const FACTORS = {
  /** An idle ring runs its code only a few times a second: with 10, it takes a third more processor time, and 4 MB less. */
  ring: 1,
  worker: 10,
  /** Much more code, which runs less often: with 10, a manager makes a quarter fewer changes a second in its first minute. */
  manager: 2,
} as const;

/** Makes the engine compile code early. Only affects the calling thread. */
export function compileEarly(work: keyof typeof FACTORS): void {
  Bun.unsafe.setJITPolicy(FACTORS[work]);
}
