/**
 * Settings for tools that work on a large input for a second or so. Each of their many functions runs some ten
 * thousand times. That is enough to make the engine's fast compiler worthwhile, and it should start early. The
 * optimising compilers took a third of the CPU time and only finished when the work was done; they can only be
 * switched off when a process starts.
 */
import { compileEarly } from "./jit-policy.ts";
import { noPurgeSettings } from "./process-settings.ts";
import { restartWith } from "./restart.ts";

/** Above this size restarting (0.05 s) always pays off; the CIB of a running cluster with 1 MB takes 0.2 s. */
const LONG_INPUT_BYTES = 512 * 1024;

const settings = {
  BUN_JSC_useDFGJIT: "0",
  // The rest is so quick to compile that handing it to another thread takes longer.
  BUN_JSC_useConcurrentJIT: "0",
  // Nearly everything that such a tool allocates is needed until it ends, so there is no young garbage to look for.
  BUN_JSC_useGenerationalGC: "0",
  MIMALLOC_ALLOW_THP: "1",
  ...noPurgeSettings,
} as const;

/**
 * Prepares this process for an input file: if it is large, the program restarts itself (see `restartWith`). Call it
 * before anything is printed. It does nothing when run from source, for example in a test.
 */
export function prepareForInput(path: string): void {
  if (!import.meta.url.includes("/$bunfs/")) return;
  // A pipe has a size of 0 or infinity.
  const { size } = Bun.file(path);
  if (size < LONG_INPUT_BYTES || !Number.isFinite(size)) return;
  if (restartWith(settings)) compileEarly("largeInput");
}
