/** Settings of the engine for processes that run longer than a tool. */

import { isCompiled } from "../command-line.ts";
import { noteOpenFiles } from "../open-files.ts";
import { compileEarly } from "./jit-policy.ts";
import { restartWith } from "./restart.ts";

/**
 * The engine's helper threads end when they are idle, and it aborts if the host refuses a new one. So each thread compiles and collects
 * for itself.
 */
const WITHOUT_HELPER_THREADS = {
  BUN_JSC_useConcurrentJIT: "0",
  BUN_JSC_useConcurrentGC: "0",
  BUN_JSC_numberOfGCMarkers: "1",
  BUN_JSC_useWarmUpMarkedBlocks: "0",
};

/**
 * The variables for a process that runs one monitor after another. Each check has to look up its
 * server's name and to see its certificate anew.
 */
export const SERVING_SETTINGS = {
  ...WITHOUT_HELPER_THREADS,
  BUN_FEATURE_FLAG_DISABLE_DNS_CACHE: "1",
  BUN_FEATURE_FLAG_DISABLE_FETCH_TLS_SESSION_CACHE: "1",
};

/**
 * Lets this process outlast a host that refuses new threads. Call it before anything is opened, as it restarts the program. It does
 * nothing when run from source, for example in a test.
 */
export function needNoNewThreads(settings: Readonly<Record<string, string>> = {}): void {
  if (!isCompiled()) return;
  restartWith({ ...WITHOUT_HELPER_THREADS, ...settings });
  // Files and names are read by a pool of threads, which stay once they are made. Without any, such a call would never return.
  void Bun.file("/proc/self/comm")
    .text()
    .catch(() => {});
}

function asDaemon(): void {
  noteOpenFiles();
  // A root shell with umask 077 must not hide the logs and the configuration from haclient.
  process.umask(0o022);
}

/** Applies the settings for a daemon that is mostly idle; call it before anything is opened, as it restarts the program. */
export function useIdleDaemonSettings(): void {
  needNoNewThreads();
  asDaemon();
  compileEarly("manager");
}

/**
 * Applies the settings for corosync; call it before anything is opened, as it restarts the program. Memory that is locked cannot return
 * to the system, and the allocator's attempts take a sixth of an idle ring's processor time.
 */
export function useBusyDaemonSettings(): void {
  needNoNewThreads({ MIMALLOC_PURGE_DELAY: "-1" });
  asDaemon();
  compileEarly("ring");
}

/**
 * Applies the settings for a tool that simulates, and should need no more than this much memory. Otherwise the engine lets garbage grow with
 * the size of the machine. It does nothing when run from source, for example in a test.
 * @param paths the files that the tool is going to read: a restart closes inherited descriptors, such as that of `<(command)`
 */
export function useMemoryBudget(bytes: number, paths: readonly (string | undefined)[]): void {
  const isInherited = (path = ""): boolean => /^\/(dev|proc\/[^/]+)\/fd\//.test(path);
  if (!isCompiled() || paths.some(isInherited)) return;
  restartWith({ BUN_JSC_forceRAMSize: String(bytes) });
}
