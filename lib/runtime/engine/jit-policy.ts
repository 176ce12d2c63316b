/**
 * Controls when the engine compiles code to machine code. build.ts delays that by a factor of 25, as a tool that only
 * runs for a moment gains nothing from it; processes that run longer call this.
 */

/** Factors for the engine's own thresholds, by what the process does. */
const FACTORS = {
  /**
   * With 1, a ring is slowest in its first seconds of load: 6,000 messages of 64 bytes per second instead of 13,000. With 100, it remains a
   * third slower with large messages.
   */
  ring: 10,
  worker: 10,
  /** Much more code, which runs less often: with 10, a manager makes a quarter fewer changes a second in its first minute. */
  manager: 2,
} as const;

/** Makes the engine compile code early. Only affects the calling thread. */
export function compileEarly(work: keyof typeof FACTORS): void {
  Bun.unsafe.setJITPolicy(FACTORS[work]);
}
