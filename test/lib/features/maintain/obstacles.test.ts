/** Whether the cluster can do without node a (docs/reference/nodes.md "Maintenance turns"). */
import { expect, test } from "bun:test";
import { quorumOutlook } from "../../../../lib/features/maintain/command/observer.ts";
import {
  type Hindrance,
  NodeOutlook,
  type QuorumOutlook,
} from "../../../../lib/features/maintain/obstacles.ts";
import { readStatus } from "../../../../lib/pacemaker/status/status.ts";
import { controllerOf, docOf, PINNED, replicas, THEN } from "./clusters.ts";

function outlook(lines: string, quorum: QuorumOutlook = "kept"): NodeOutlook {
  const status = readStatus(docOf(lines), THEN);
  return new NodeOutlook(status, status.nodes[0], { quorum, controller: controllerOf(status) });
}

const text = (all: readonly Hindrance[]) =>
  all.map((one) => `${one.kind}: ${one.text.replace(/[:;].*/, "")}`).join(", ");
const FENCING = "set stonith-enabled=true; primitive F stonith:fence_x";
const BUSY = "the cluster has actions to finish";
const UNSURE = "c is joining, leaving or unclean";
const held = (more: object) =>
  `run db a; transient b '#quorate-held=${JSON.stringify([{ reason: "fencing", nodes: ["c"], ...more }])}'`;

test.each([
  ["run db a", undefined],
  ["run db a; state c offline", undefined],
  ["run db a; transient b '#quorate-set-aside=lost-1.xml'", undefined],
  ["run db b; state a offline", "a has not joined the cluster"],
  [`run db a; ${FENCING}; state c unclean`, UNSURE],
  [`run db a; ${FENCING}; state c pending`, UNSURE],
  ["run db a; state c shutdown", UNSURE],
  ["run db a; state a standby", BUSY],
  ["op db_start_0@a=193", `${BUSY} (start of db on a)`],
  [held({}), "fencing of c fails"],
  [held({ until: THEN + 1 }), "fencing of c fails"],
  [
    held({ reason: "stopping", resources: ["db"] }),
    "the stop of db on c has not ended (stop-wait)",
  ],
])("with %s, it waits for: %p", (lines, expected) => {
  expect(outlook(lines).uncertainty()).toBe(expected);
});

test.each([
  ["abc", "abc", false, "kept"],
  ["abc", "ab", false, "lost-for-now"],
  ["abcd", "abc", false, "lost-for-now"],
  ["abcde", "abcd", false, "kept"],
  ["ab", "ab", false, "lost"],
  ["ab", "ab", true, "kept"],
  ["ab", "a", true, "lost"],
])("of %s, with %s up and two_node %p, quorum is %s", (all, up, isTwoNode, expected) => {
  const nodes = new Map([...all].map((name, at) => [name, { id: at + 1, votes: 1 }]));
  expect(quorumOutlook({ nodes, expected: all.length, isTwoNode }, [...up], "a")).toBe(expected);
});

test.each([
  ["kept", "stop", ""],
  ["lost-for-now", "stop", "passes: the cluster would lose its quorum without a"],
  ["lost", "stop", "stays: the cluster would lose its quorum without a"],
  ["lost", "freeze", "stays: the cluster would lose its quorum without a"],
  ["lost", "ignore", ""],
])("quorum is %s, with the policy %s: %p", (quorum, policy, expected) => {
  expect(text(outlook(`set no-quorum-policy=${policy}`, quorum).ringObstacles())).toBe(expected);
});

const BAN = "location l F -inf: c";
const ONLY_A = "no node but a can fence b";

test.each([
  ["", ""],
  [BAN, `stays: ${ONLY_A}`],
  ["location l F rule -inf: '#uname' ne a", `stays: ${ONLY_A} and c`],
  ["op F_start_0@c=1; failcount F c INFINITY", `stays: ${ONLY_A}`],
  [`${BAN}; nodes d; state d offline`, `lags: ${ONLY_A}`],
  [`${BAN}; nodes d`, ""],
  [`${BAN}; primitive G stonith:fence_x params pcmk_host_list=b`, ""],
  [`${BAN}; primitive G stonith:fence_x params pcmk_host_list=a`, `stays: ${ONLY_A}`],
  [`${BAN}; location m F -inf: a`, ""],
  [`${BAN}; set stonith-enabled=false`, ""],
  ["state c offline", ""],
])("a fence device with %p: %p", (lines, expected) => {
  expect(text(outlook(`${FENCING}; ${lines}`).ringObstacles())).toBe(expected);
});

test.each([
  ["run db a", ""],
  [`run db a; ${PINNED}`, "stays: db could run nowhere but on a"],
  [PINNED, ""],
  ["run db a; state b standby; state c offline", "stays: db could run nowhere but on a"],
  ["run db a; defaults is-managed=false", "stays: db would stay on a"],
  ["run db b; defaults is-managed=false", ""],
  ["clone dbs db; run db a; run db b; run db c", ""],
  [`${FENCING}; run F a; ${BAN}; location m F -inf: b`, ""],
])("services with %s: %p", (lines, expected) => {
  expect(text(outlook(lines).serviceObstacles())).toBe(expected);
});

test.each([
  ["a", [9, 1, 1], undefined, ""],
  ["a", [9, 1, 0], undefined, "lags: pg on c must catch up"],
  ["b", [1, 9, -1], undefined, "lags: pg on c must catch up"],
  ["b", [-1, 9, -1], undefined, ""],
  ["a", [9, 1, "-INFINITY"], undefined, ""],
  [
    "a",
    [9, "-INFINITY", "-INFINITY"],
    undefined,
    "lags: pg on b and pg on c must catch up, stays: the primary of pg could run nowhere but on a",
  ],
  ["a", [9, 9, 5], "linbit:drbd", "lags: pg on c must catch up"],
  ["b", [0, 0, 0], undefined, ""],
])("the primary on %s, with the scores %j of %p: %p", (primary, scores, agent, expected) => {
  expect(text(outlook(replicas(primary, scores, agent)).serviceObstacles())).toBe(expected);
});

test.each([
  [[0, 9, 1], 3, ["pg"]],
  [[0, 9, 1], 2, []],
  [[1, 9, 0], 3, []],
])(
  "back with the scores %j, when %i were ready before, it is behind in %j",
  (scores, pg, expected) => {
    expect(outlook(replicas("b", scores)).behind({ replicas: { pg } })).toEqual(expected);
  },
);

test.each([
  ["a", 0, ["db"]],
  ["a", 1, []],
  ["b", 0, []],
])("a failure on %s, %i s before the work has ended, counts for %j", (on, seconds, expected) => {
  expect(outlook(`op db_start_0@${on}=1`).failedSince(THEN + seconds)).toEqual(expected);
});
