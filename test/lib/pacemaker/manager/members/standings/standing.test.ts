/** The table of ARCHITECTURE.md "Node states", row by row. */
import { expect, test } from "bun:test";
import { nextStanding } from "../../../../../../lib/pacemaker/manager/members/standings/standing.ts";

const RING = { place: "ring" };
const AWAY = { place: "away" };
const NEVER_SEEN = { recorded: "nothing", hadManager: false };
const FENCING = { fencingEnabled: true };
const INQUORATE = { quorate: false };

/** Each step is a second, and what changes then. Returns the states, with their deadlines. */
function play(...steps) {
  let facts = {
    place: "group",
    recorded: "up",
    isConfigured: true,
    hadManager: true,
    quorate: true,
    isQuorumUnique: true,
    fencingEnabled: false,
    startupFencing: true,
    noQuorumPolicy: "stop",
    stopsWithoutQuorum: true,
    deadtimeMs: 30_000,
    takeoverDelayMs: 3000,
    runsNothing: () => false,
  };
  let standing: ReturnType<typeof nextStanding> | undefined;
  const states = steps.map(([second, change]) => {
    facts = { ...facts, ...change, now: second * 1000 };
    const isAlone = facts.place === "away" && facts.quorate;
    facts.inquorateSince = isAlone ? (facts.inquorateSince ?? facts.now) : undefined;
    facts.loss = { stops: facts.stopsWithoutQuorum && facts.isQuorumUnique };
    standing = nextStanding(standing, facts, { ...facts, options: facts });
    return standing.until === undefined
      ? standing.is
      : `${standing.is} until ${standing.until / 1000}`;
  });
  return states.join(", ");
}

test.each([
  ["member, no-manager until 21, unclean, member", [0], [1, RING], [21], [22, { place: "group" }]],
  ["member, lost until 4, presumed-down", [0], [1, AWAY], [4]],
  ["member, unclean, down", [0, FENCING], [1, AWAY], [2, { recorded: "down" }]],
  ["member, presumed-down", [0, { isQuorumUnique: false }], [1, AWAY]],
  ["member, presumed-down", [0, { noQuorumPolicy: "ignore" }], [1, { ...AWAY, ...INQUORATE }]],
  ["member, lost, lost until 103", [0], [1, { ...AWAY, ...INQUORATE }], [100, { quorate: true }]],
  [
    "member, lost until 4, presumed-down, lost, lost until 63",
    [0],
    [1, AWAY],
    [4],
    [50, INQUORATE],
    [60, { quorate: true }],
  ],
  ["member, unclean, lost until 4", [0, FENCING], [1, AWAY], [2, { fencingEnabled: false }]],
  ["member, lost until 4, lost", [0], [1, AWAY], [4, { awaitsManager: true }]],
  ["member, lost until 4, no-manager until 22, unclean", [0], [1, AWAY], [2, RING], [22]],
  [
    "member, lost until 4, presumed-down, no-manager until 25, voter",
    [0],
    [1, AWAY],
    [4],
    [5, RING],
    [25],
  ],
  ["no-manager until 20, voter", [0, { ...RING, ...NEVER_SEEN }], [20]],
  ["no-manager until 30, unclean", [0, { ...RING, recorded: "nothing" }], [30]],
  ["unseen until 30, unclean", [0, { ...AWAY, ...NEVER_SEEN, ...FENCING }], [30]],
  ["unseen until 30, presumed-down", [0, { ...AWAY, ...NEVER_SEEN, ...INQUORATE }], [30]],
  ["presumed-down", [0, { ...AWAY, ...NEVER_SEEN }]],
  ["down, unseen until 130", [0, { ...AWAY, ...FENCING, recorded: "down" }], [100, NEVER_SEEN]],
  [
    "member, lost until 4, presumed-down, lost, lost until 63",
    [0, { hasQuorumDevice: true }],
    [1, AWAY],
    [4],
    [50, INQUORATE],
    [60, { quorate: true }],
  ],
  [
    "unseen until 30, lost until 13, presumed-down",
    [0, { ...AWAY, ...NEVER_SEEN, ...INQUORATE, hasQuorumDevice: true }],
    [10, { quorate: true }],
    [13],
  ],
  [
    "down, pending until 30, voter, down",
    [0, { ...AWAY, recorded: "down" }],
    [10, RING],
    [30],
    [31, AWAY],
  ],
  [
    "down, reported-off until 5, pending until 22",
    [0, { ...AWAY, recorded: "down", offAt: 0 }],
    [2, RING],
    [5],
  ],
  [
    "member, left-running until 21, left-running, left-running",
    [0],
    [1, { ...RING, recorded: "left-running" }],
    [21],
    [99, AWAY],
  ],
])("%s", (expected, ...steps) => {
  expect(play(...steps)).toBe(expected);
});

const NO_STARTUP = { ...FENCING, startupFencing: false };
const UNSEEN = { ...AWAY, ...NEVER_SEEN };

test.each([
  ["startup-fencing=false spares no lost member", "member, unclean", [0, NO_STARTUP], [1, AWAY]],
  ["it spares a node that was never seen", "presumed-down", [0, { ...UNSEEN, ...NO_STARTUP }]],
  ["two_node proves nothing", "unseen until 30", [0, { ...UNSEEN, isQuorumUnique: false }]],
  [
    "nor does a policy that stops nothing",
    "unseen until 30",
    [0, { ...UNSEEN, stopsWithoutQuorum: false }],
  ],
  ["nor unknown quorum", "unseen until 30", [0, { ...UNSEEN, quorate: undefined }]],
  [
    "a removed node is not awaited",
    "presumed-down",
    [0, { ...UNSEEN, ...INQUORATE, isConfigured: false }],
  ],
  ["another member has just lost it", "lost until 3", [0, { ...AWAY, isJustLost: true }]],
  ["it was lost long ago", "presumed-down", [0, AWAY]],
  ["it may have had the device's vote", "lost until 3", [0, { ...UNSEEN, hasQuorumDevice: true }]],
  ["its manager died first", "no-manager until 20, lost until 4", [0, RING], [1, AWAY]],
  [
    "it never had a manager",
    "no-manager until 20, presumed-down",
    [0, { ...RING, ...NEVER_SEEN }],
    [1, AWAY],
  ],
  [
    "stateless services",
    "member, unclean until 4, unclean",
    [0, { ...FENCING, hasStateless: true }],
    [1, AWAY],
    [4],
  ],
  [
    "ignore, before quorum is known",
    "member, lost",
    [0, { noQuorumPolicy: "ignore" }],
    [1, { ...AWAY, quorate: undefined }],
  ],
  [
    "a takeover is not undone by a late manager",
    "presumed-down, presumed-down",
    [0, AWAY],
    [1, { awaitsManager: true }],
  ],
  [
    "a short dc-deadtime",
    "no-manager until 20",
    [0, { ...RING, recorded: "nothing", deadtimeMs: 5000 }],
  ],
  [
    "fencing is enabled after a takeover",
    "presumed-down, no-manager until 21, unclean",
    [0, AWAY],
    [1, { ...RING, ...FENCING }],
    [21],
  ],
  [
    "confirmed off on the ring",
    "no-manager until 20, pending until 20",
    [0, RING],
    [1, { recorded: "down", offAt: 1000 }],
  ],
  [
    "an early report",
    "reported-off until 5, reported-off until 5",
    [0, { ...RING, recorded: "down", offAt: 0 }],
    [4.999],
  ],
])("%s: %s", (_, expected, ...steps) => {
  expect(play(...steps)).toBe(expected);
});
