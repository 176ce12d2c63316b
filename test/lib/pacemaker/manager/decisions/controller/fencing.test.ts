/** What the result of fencing means for a plan (lib/pacemaker/manager/node/fencer/FENCING.md "In a plan"). */
import { expect, test } from "bun:test";
import { Fencing } from "../../../../../../lib/pacemaker/manager/decisions/controller/fencing.ts";
import { Deaths } from "../../../../../../lib/pacemaker/manager/node/fencer/deaths.ts";
import { Operations } from "../../../../../../lib/pacemaker/manager/node/fencer/operations.ts";
import { OpStatus } from "../../../../../../lib/pacemaker/status/history.ts";
import { FENCING, Member } from "../../member.ts";
import { FAILED, fenced } from "../../node/fencer/operation.ts";

function open(lines = "", meeting = {}) {
  const member = new Member(`${FENCING}; ${lines}`).meet("abc").meet("ab", meeting);
  const { context, membership, trigger } = member;
  const [asked, confirmed] = [[], []];
  const deaths = new Deaths(context, membership);
  const fencer = {
    deaths,
    operations: new Operations(),
    isStillOff: () => false,
    ask: (ask) => `${asked.push(ask)}`,
  };
  const confirm = (_, failed, follows) => confirmed.push(failed ? `failed, ${follows}` : "done");
  const fencing = new Fencing(context, membership, fencer, { confirm, trigger });
  const attempt = (more = {}, name = "c"): void => {
    const attributes = new Map([["CRM_meta_priority_fencing_delay", "15"]]);
    expect(fencing.fire({ node: { name }, attributes })).toBe("pending");
    const operation = fenced(name, { id: `${asked.length}`, ...more });
    deaths.report(operation);
    fencing.ended(operation);
    fencing.announceDeaths();
  };
  return { member, fencing, attempt, asked, confirmed };
}

test.each([
  [{}, { needsQuorum: true, isRevocable: true }],
  [
    { ring: "abc", quorate: false },
    { needsQuorum: false, isRevocable: false },
  ],
])("in the membership %j, the request has %j", (meeting, expected) => {
  const { attempt, asked } = open("", meeting);
  attempt();
  expect(asked).toEqual([{ target: "c", action: "reboot", delayMs: 15_000, ...expected }]);
});

test("the plan goes on only when all members know that this node is off", () => {
  const { member, fencing, attempt, confirmed } = open();
  attempt();
  fencing.onNodeOff("b");
  expect(member.sent("node-off")).toMatchObject([{ node: "c" }]);
  expect([confirmed, fencing.isAnnouncing]).toEqual([[], true]);
  fencing.onNodeOff("c");
  expect([confirmed, fencing.isAnnouncing]).toEqual([["done"], false]);
});

test("a node that stays on the ring for 20 s is fenced again", () => {
  const { member, fencing, attempt, asked, confirmed } = open("", { ring: "abc" });
  attempt();
  member.wait(19_999);
  expect([confirmed, member.sent("node-off")]).toEqual([[], []]);
  member.wait(1);
  expect(confirmed).toEqual(["failed, restart"]);
  expect(fencing.holds).toMatchObject([{ reason: "fencing", nodes: ["c"] }]);
  attempt();
  expect(asked).toHaveLength(2);
});

test.each([
  ["", OpStatus.error, [0, 0, 0, 0, 0, 0, 0, 0, 0, 5, 10]],
  ["set stonith-max-attempts=2", OpStatus.error, [0, 5, 10, 20, 40, 80, 120, 120]],
  ["set cluster-recheck-interval=15s", OpStatus.noFenceDevice, [5, 10, 15, 15]],
])("with %p, failures of status %i are followed by pauses of %j s", (lines, status, pauses) => {
  const { member, fencing, attempt, confirmed } = open(lines);
  for (const seconds of pauses) {
    attempt({ ...FAILED, status });
    expect(fencing.holds[0].retryAt ?? 0).toBe(seconds);
    expect(confirmed.at(-1)).toBe(seconds > 0 ? "failed, wait" : "failed, restart");
  }
  expect(member.wait(1000 * pauses.at(-1)).triggers).toEqual(["Fencing is tried again"]);
  fencing.onNodeOff("c");
  expect(fencing.holds).toEqual([]);
});

test.each([
  ["its remote node is idle", true, ({ member }) => member.remote("r", "a").history("r", "stop=0")],
  [
    "its remote node is busy",
    false,
    ({ member }) => member.remote("r", "a").history("r", "start=0"),
  ],
  ["that has failed", false, ({ attempt }) => attempt(FAILED, "b")],
  [
    "it is only isolated",
    false,
    ({ member }) => Object.assign(member.context, { isIsolated: true }),
  ],
])("a side without quorum may fence itself if %s: %p", (_, expected, prepare) => {
  const made = open("", { quorate: false });
  prepare(made);
  expect(made.fencing.mayFenceItself(made.member.context.doc, [])).toBe(expected);
});

test.each([
  ["c", 1],
  ["b", 0],
])("after a failure against c, a plan that fences %s leaves %i holds", (name, count) => {
  const { fencing, attempt } = open();
  attempt(FAILED);
  const actions = [
    { operation: "stonith", node: { name } },
    { operation: "stop", node: { name: "c" } },
  ];
  fencing.spare({ synapses: [{ actions }] });
  expect(fencing.holds).toHaveLength(count);
});
