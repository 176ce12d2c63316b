/**
 * Where today's program differs from the latest release on purpose (README.md "Differences"). Both lists are emptied after each release.
 * What any release has stored must still open, so nothing here excuses that.
 */

interface Intended {
  /** What users gain, which wrong result was corrected, or why the release's manual does not promise it, as for wording or an inner function. */
  readonly reason: string;
  /** If a program that follows the release's manual breaks: words of its step under "Before you upgrade" in CHANGELOG.md. */
  readonly step?: string;
}

export interface Correction extends Intended {
  /** The release's test file, below test/. */
  readonly file: string;
  /** The whole titles, as the run prints them. Each must fail. */
  readonly tests: readonly string[];
}

export interface CorrectedFact extends Intended {
  /** Matches the line of the failure: `SECTION | KEY | lost: WORDS`. */
  readonly lost: RegExp;
}

/** Where source files are today that those tests import. */
export const MOVED_FILES: Readonly<Record<string, string>> = {};

/** The tests of the latest release that today's program may fail (`npm run test:compat`). */
export const CORRECTIONS: readonly Correction[] = [
  {
    file: "lib/features/service/earlier-scripts.test.ts",
    tests: ["(outside of its tests)"],
    reason:
      "It imports the table of the ids of 0.3.0. Queries answer only for resources that exist, so none reports a state for an id that no command can change. Today's copy has all its other tests.",
    step: "In scripts and load balancers, replace such an id",
  },
];

/** The facts in the fixtures of the latest release that today's program may lack. */
export const CORRECTED: readonly CorrectedFact[] = [
  {
    lost: /^findings \| (agent-needs-upgrade|hold-other-version) \| /,
    reason: "Only nodes of 0.3.0 and earlier could cause these findings.",
  },
  {
    lost: /^quorate service add brief .* \| exit \| /,
    reason: "A service with data could run twice without fencing.",
    step: "Set up fencing, add `--stateless`, or pass `--force`",
  },
];
