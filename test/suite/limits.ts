/** How long one test may take. These limits only catch a test that hangs. */

/** The limit of a test that does not set its own; it allows for a busy machine. */
export const TEST_LIMIT_MS = 120_000;

/** Simulations and fuzzers take what the labs leave of the processor, and have run ten times as long as they do alone. */
export const COMPUTING_LIMIT_MS = 600_000;
