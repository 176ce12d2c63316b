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

export const CORRECTIONS: readonly Correction[] = [
  {
    file: "cmd/pacemaker/refresh.test.ts",
    tests: ["a refresh on a node without a manager fails, and says what to do"],
    reason:
      "The refusal offered to confirm a node as off, although its corosync can be in the ring.",
  },
  {
    file: "lib/features/check/trouble.test.ts",
    tests: ["the advice for a member leaves out stonith_admin --confirm"],
    reason:
      "The status offered to confirm a node as off without knowing whether it sends. It now refers to `quorate check`, which knows.",
  },
  {
    file: "lib/crm/shell.test.ts",
    tests: [
      "a concurrent change is not overwritten, and the message names both versions",
      "a commit after the node attribute site has changed succeeds: false",
    ],
    reason:
      "A script's commit was refused for a change that it does not touch, where the original commits both. Both changes are now kept.",
  },
  {
    file: "lib/features/service/command/service.test.ts",
    tests: ["add > so is Open vSwitch"],
    reason: "Wording: a pulled cable is now noticed in some of the cases that get the warning.",
  },
  {
    file: "lib/features/check/trouble.test.ts",
    tests: [
      "a failure comes first with its output, and what follows from it is folded",
      "without a failure, the resource that holds the others back comes first, with its obstacle",
    ],
    reason:
      "Errors that were folded into one line could be left out. Each now has its own line, as with 0.5.0.",
  },
  {
    file: "lib/manual/findings-page.test.ts",
    tests: ["(outside of its tests)"],
    reason:
      "It reads an inner table, whose rows now have one id each. Today's copy makes the same calls of `quorate help`.",
  },
  {
    file: "lib/features/apply/command/apply.test.ts",
    tests: ['a comment after "tag t db" is named'],
    reason: "0.5.0 and crmsh load a tag with a comment after it, so its refusal was a break.",
  },
  {
    file: "long/service.test.ts",
    tests: [
      "docs/first-cluster.md does what it says",
      "a package is upgraded on each node, and its unit runs on one",
    ].map((title) => `quorate service > ${title}`),
    reason:
      "Wording: the summary of a plan now counts the instances of clones. The second test fails only because the first no longer gets to its failover.",
  },
  {
    file: "long/firewall.test.ts",
    tests: ["nftables", "ufw", "firewalld"].map(
      (firewall) => `${firewall} > a remote node runs a service, and a node is fenced`,
    ),
    reason:
      "For a fenced node behind an open firewall, the check advised to allow the ring's port. It now says that the host is up, and that its cluster is most likely stopped.",
  },
  {
    file: "long/crm-sbd.test.ts",
    tests: ["(outside of its tests)"],
    reason:
      "Three of the tests below run into their time limit, and their commands fail only afterwards.",
  },
  {
    file: "long/crm-sbd.test.ts",
    tests: [
      "SIGINT to the command when maintenance mode has begun leaves no maintenance mode",
      "SIGKILL to the command when the manager here has left leaves no maintenance mode",
      "SIGKILL to the command when corosync here has left leaves no maintenance mode",
      "a command that is repeated at once waits for the stand-in of the first",
      "disks replace the watchdogs, and can be added, retimed and removed",
      "the disk then fences a node, and no change is made without it",
      "purge leaves nothing that relies on sbd",
    ].map((title) => `sbd through crm > ${title}`),
    reason:
      "A hidden process finished an interrupted change, and so could end the administrator's maintenance mode. The last three tests fail only because they share a cluster with the others, which leave it stopped.",
  },
];
