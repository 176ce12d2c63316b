/**
 * Settings of the engine and its allocator for daemons. build.ts sets both for tools, where the time to start matters
 * most. A daemon calls one of these functions before it opens anything, because they restart the program.
 */

import { noteOpenFiles } from "../open-files.ts";
import { compileEarly } from "./jit-policy.ts";
import { restartWith } from "./restart.ts";

/** Undoes the settings for tools: freed memory is returned to the system, after the allocator's usual delay. */
const lowMemorySettings = { MIMALLOC_PURGE_DELAY: "100", MIMALLOC_SCAVENGER: "1" } as const;

/**
 * Never returns freed pages to the system. By default the allocator does so after 100 ms, and a busy process then has
 * to get and clear them again, which takes two thirds of the CPU time of an encrypted ring under load. Any other
 * delay causes ten wake-ups a second.
 */
export const noPurgeSettings = { MIMALLOC_PURGE_DELAY: "-1" } as const;

/** Applies the settings for a daemon that is mostly idle. */
export function useIdleDaemonSettings(): void {
  restartWith(lowMemorySettings);
  noteOpenFiles();
  compileEarly("manager");
}

/**
 * Applies the settings for a tool that simulates, and should need no more than this much memory. Otherwise the engine lets garbage grow with
 * the size of the machine. It does nothing when run from source, for example in a test.
 * @param paths the files that the tool is going to read: a restart closes inherited descriptors, such as that of `<(command)`
 */
export function useMemoryBudget(bytes: number, paths: readonly (string | undefined)[]): void {
  const isInherited = (path = ""): boolean => /^\/(dev|proc\/[^/]+)\/fd\//.test(path);
  if (!import.meta.url.includes("/$bunfs/") || paths.some(isInherited)) return;
  restartWith({ ...lowMemorySettings, BUN_JSC_forceRAMSize: String(bytes) });
}

/** Applies the settings for a daemon that allocates and frees buffers all the time. */
export function useBusyDaemonSettings(): void {
  restartWith({ ...lowMemorySettings, ...noPurgeSettings });
  noteOpenFiles();
  compileEarly("ring");
}
