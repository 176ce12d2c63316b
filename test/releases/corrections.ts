/**
 * The tests of the latest release that today's program may fail (`npm run test:compat`). The list is emptied after each release.
 * A better result is no reason for an entry, and neither is a new refusal of what has worked: those are breaks.
 */

export interface Correction {
  /** The release's test file, below test/. */
  readonly file: string;
  /** The whole titles, as the run prints them. Each must fail. */
  readonly tests: readonly string[];
  /** Which wrong result was corrected, or why the test is about something that is not promised, such as wording or the inside of the program. */
  readonly reason: string;
}

/** Where source files are today that those tests import. */
export const MOVED_FILES: Readonly<Record<string, string>> = {};

export const CORRECTIONS: readonly Correction[] = [];
