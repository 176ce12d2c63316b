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
    file: "lib/crm/host-levels.test.ts",
    tests: ["a start waits for the manager only if it is due: corosync was running already"],
    reason:
      "The command said that the cluster had started where only corosync ran. It now looks for the manager, with the same exit code.",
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
