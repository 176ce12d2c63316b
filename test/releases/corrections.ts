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

export const CORRECTIONS: readonly Correction[] = [
  {
    file: "lib/join/command/admission.test.ts",
    tests: ['the nodes a with "" answer a request with {}'],
    reason:
      "It expects a warning in a cluster at level 6, which this version does not speak. At level 7, both versions refuse that host.",
  },
];
