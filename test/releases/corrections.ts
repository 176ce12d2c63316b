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
export const MOVED_FILES: Readonly<Record<string, string>> = {
  "lib/features/web/backend/standby-result.ts": "lib/control/command/standby-result.ts",
};

export const CORRECTIONS: readonly Correction[] = [
  {
    file: "lib/tools/corosync/ring-knowledge.test.ts",
    tests: [
      '{"twoNode":true} and {"quorum.auto_tie_breaker_node":"highest"}',
      '{"lastManStanding":true} and {}',
      '{"autoTieBreaker":true} and {}',
      '{"autoTieBreaker":true} and {"quorum.auto_tie_breaker_node":"highest"}',
      '{"autoTieBreaker":true} and {"quorum.auto_tie_breaker_node":"7  5"}',
    ].map((settings) => `${settings}, beside a node that only votes and a dead one`),
    reason: "They compare the whole result of an inner function, which has got one more member.",
  },
  {
    file: "lib/features/join/command/new-member.test.ts",
    tests: [
      "a host joins, and it has no level in common",
      "a call that ends with closed is explained",
      "the request has the chosen addresses, and force true",
      "the request has the chosen addresses, and force false",
    ],
    reason:
      "They compare hints and a member of the request that were for members with 0.3.0 or older. Such a join still fails with the same exit code.",
  },
  {
    file: "lib/tools/manager/protocol-level.test.ts",
    tests: ['with the comment "<!--# the old one-->", lowering to 8 warns of its loss: true'],
    reason: "It takes the lowest level for that of 0.4.0. At level 8, no comment is lost.",
  },
];
