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
    file: "lib/join/command/services.test.ts",
    tests: [
      "a new cluster of quorate needs fencing: true",
      "a new cluster of crm needs fencing: false",
    ],
    reason:
      "They ask an inner function for an option by its former name. The stored option is the same.",
  },
  {
    file: "lib/join/command/admission.test.ts",
    tests: ['the nodes a with "" answer a request with {}'],
    reason:
      "It expects a warning in a cluster at level 6, which this version does not speak. At level 7, both versions refuse that host.",
  },
  {
    file: "lib/shell/levels/checks.test.ts",
    tests: ["a default timeout that is not a time is reported"],
    reason: "The release marks it as a known bug, which is fixed.",
  },
  {
    file: "lib/shell/levels/wizards.test.ts",
    tests: ["a template does not replace a running resource"],
    reason: "The release marks it as a known bug, which is fixed.",
  },
  {
    file: "lib/check/mistakes/examples.test.ts",
    tests: ["failover-not-kept: takeover-delay was lost with the rest of the configuration"],
    reason:
      "The default of takeover-delay now follows the ring, so a configuration without it has no fault.",
  },
  {
    file: "lib/check/mistakes/examples.test.ts",
    tests: ["default-as-property: an option of old versions"],
    reason:
      "It reads its example with the inner function of load update, which now moves that option to rsc_defaults. check still reports it.",
  },
  {
    file: "lib/check/tried-explanations.test.ts",
    tests: ["a probe on a node beyond clone-max makes no further instance"],
    reason:
      "It counts paragraphs of quorate explain, whose text now folds equal instances. The JSON has them all.",
  },
  {
    file: "lib/pacemaker/explain/remedies.test.ts",
    tests: ["the remedies for a node let the resource run there: > health"],
    reason: "That advice did harm: it let the service run on a node with a failing disk.",
  },
  {
    file: "lib/web/why.test.ts",
    tests: [
      '{"kind":"discovery","constraint":"l"} in words',
      '{"kind":"collective","of":"C"} in words',
      "a resource away from home > the columns add up, and the node that is off has its reason",
      "a resource that follows another one says so",
    ],
    reason: "They compare the wording of sentences in the web UI.",
  },
  {
    file: "lib/check/mistakes/examples.test.ts",
    tests: [
      "utilization-fits-nowhere: the nodes state no capacity, varied: add primitive room NodeUtilization",
    ],
    reason: "NodeUtilization does not set that capacity, so the service never runs.",
  },
  {
    file: "lib/check/mistakes/examples.test.ts",
    tests: [
      "each mistake has an id of its own, and an example",
      "docs/reference/mistakes.md has each mistake with its level and a source, and no other",
    ],
    reason: "They list all ids, and container-probed-before-daemon is new.",
  },
  {
    file: "lib/crm/golden.test.ts",
    tests: ["help of every level"],
    reason: "The help has one more command, text-layout.",
  },
  {
    file: "lib/crm/language.test.ts",
    tests: [
      "a comment in the CIB hides nothing",
      "what the shell's language cannot express is shown as XML",
    ],
    reason:
      "show left out the comments of an object, so that an edit lost them, and printed XML for a value with quotes. crmsh does neither.",
  },
  {
    file: "lib/tools/corosync/ring-knowledge.test.ts",
    tests: [
      '{"twoNode":true} and {"quorum.auto_tie_breaker_node":"highest"}, beside a node that only votes and a dead one',
      '{"lastManStanding":true} and {}, beside a node that only votes and a dead one',
      '{"autoTieBreaker":true} and {}, beside a node that only votes and a dead one',
      '{"autoTieBreaker":true} and {"quorum.auto_tie_breaker_node":"highest"}, beside a node that only votes and a dead one',
      '{"autoTieBreaker":true} and {"quorum.auto_tie_breaker_node":"7  5"}, beside a node that only votes and a dead one',
      "without votequorum, each node has one vote; if it is silent, nothing is assumed",
    ],
    reason: "They compare the whole result of an inner function, which now has two more timers.",
  },
  {
    file: "lib/rehearse/examples.test.ts",
    tests: [
      "flawed/slow-order: the advice names the flaw and nothing else, and its commands mend it",
      "flawed/moves-back: the advice names the flaw and nothing else, and its commands mend it",
    ],
    reason:
      "The advice is the same, but the simulated outage in its text differs in the last digit.",
  },
  {
    file: "long/failover-changes.test.ts",
    tests: [
      "quorate failover > a cluster that has never used it keeps the defaults, and sees where its time goes",
    ],
    reason: "The default takeover-delay was a second too short for a partial network failure.",
  },
  {
    file: "long/service.test.ts",
    tests: [
      "quorate service > a unit whose stop hangs holds up no move, and is killed later",
      "quorate service > a service that does not start is reported with its cause",
      "quorate service > the failures of a removed service do not ban the next one of its name",
    ],
    reason:
      "crm_resource --wait ended while a unit was still stopping, and now waits for it. The other two tests need the address that the first one then leaves in use.",
  },
];
