/** Settings of Bun for tests that compute. They trade memory for about a fifth of the processor time. */
import { availableParallelism, totalmem } from "node:os";

/** In a simulation, the last tier of the compiler costs a quarter more processor time than it saves. */
export const WITHOUT_LAST_TIER = { BUN_JSC_useFTLJIT: "0" };

/** Garbage is hardly collected below this size. A job then takes up to three times as much, and there is one job for each core. */
const HEAP_BYTES = Math.min(512 * 2 ** 20, Math.floor(totalmem() / availableParallelism() / 16));

/** Not for tests of the built program, which must run it as users do. */
export const FOR_SOURCES = {
  ...WITHOUT_LAST_TIER,
  BUN_JSC_largeHeapSize: String(HEAP_BYTES),
  MIMALLOC_ALLOW_THP: "1",
  MIMALLOC_PURGE_DELAY: "-1",
};
