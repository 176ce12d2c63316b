/**
 * What the engine reserves at its start. Its defaults add up to 6 GB for each process, which a host
 * with `vm.overcommit_memory=2` takes from its services. The program starts with these variables
 * (lib/features/install/program/start-environment.ts).
 */
export const RESERVATIONS = {
  /** The shapes of objects, for all threads. This cannot grow: it holds about 500,000. */
  BUN_JSC_structureHeapSizeInKB: String(64 * 1024),
  /** Machine code. When it is full, further code is interpreted. */
  BUN_JSC_jitMemoryReservationSize: String(32 * 1024 * 1024),
  /** The last tier of the compiler costs a tool more than it saves, and holds a daemon up. */
  BUN_JSC_useFTLJIT: "0",
  /** The steps in which the heap grows, in kB. */
  MIMALLOC_ARENA_RESERVE: String(32 * 1024),
  /** Milliseconds between searches for free memory inside of pages, which cost an idle daemon much. */
  MIMALLOC_PURGE_HOLES_MIN_INTERVAL: "10000",
} as const;
