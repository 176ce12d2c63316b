/**
 * Where today's program differs from the latest release on purpose (README.md "Differences"). Both lists are emptied after each release.
 * What any release has stored must still open, so nothing here excuses that.
 */

interface Intended {
  /** What users gain, which wrong result was corrected, or why the release's manual does not promise it, as for wording. */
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

/** The tests of the latest release that today's program may fail (`npm run test:hosts -- compat:`). */
export const CORRECTIONS: readonly Correction[] = [];

/** The facts in the fixtures of the latest release that today's program may lack. */
export const CORRECTED: readonly CorrectedFact[] = [
  {
    lost: /^quorate explain .* \| \[\]\.nodes\[\]( \| lost: verdict:object$|\.verdict\b)/,
    reason: "It repeated `decision`, and is not in the manual.",
    step: "a node's `verdict` in `quorate explain`",
  },
  {
    lost: /^quorate explain .* \| \[\]\.nodes\[\]\.remedies\[\] \| lost:( (kind|action|constraint|other|away|lockedTo|more):\w+)+$/,
    reason: "Of a remedy, the manual promises only `command` and `note`.",
    step: "of a node's remedy in `quorate explain`",
  },
  {
    lost: /^crm_ticket --constraints .* \| \. \| lost: output:string$/,
    reason: "It repeated the other members as XML, and is not in the manual.",
    step: "`output` of `crm_ticket --query-xml` or `--constraints`",
  },
];
