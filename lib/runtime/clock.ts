/** Clocks. Cores only get the monotonic one, as `now`. */
import type { Millis } from "../base/core.ts";

/** setTimeout accepts 31 bits, which is 24 days; a longer delay would expire immediately. */
export const MAX_TIMEOUT_MS = 2 ** 31 - 1;

/** Returns monotonic milliseconds since the process started. */
export function monotonicMs(): Millis {
  return performance.now();
}

/** Returns the wall clock time in milliseconds since the epoch. */
export function epochMs(): number {
  return Date.now();
}

/** Resolves after `ms`. */
export function sleepMs(ms: number): Promise<void> {
  return Bun.sleep(ms);
}

/** Resolves with undefined if the work takes longer, as it does on a disk that hangs. */
export function inTime<Result>(work: Promise<Result>, ms: number): Promise<Result | undefined> {
  const { promise: late, resolve } = Promise.withResolvers<undefined>();
  const timer = setTimeout(resolve, ms);
  return Promise.race([work, late]).finally(() => clearTimeout(timer));
}
