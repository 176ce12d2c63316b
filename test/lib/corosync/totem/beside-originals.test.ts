/** Nodes 3 and 5 behave as originals do, and 5 has a bad link. Node 7 must get a ring with 3 before it has to give up quorum. */
import { expect, test } from "bun:test";
import { Bench, join, timers } from "./bench.ts";

const ALL = [3, 5, 7];

/** Takes node 7 from GATHER into a ring, as its last member. */
function form(bench, members, seq) {
  const common = { nodeId: members.at(-2), target: 7, ringId: { rep: 3, seq }, retransFlag: 0 };
  const entry = { ringId: bench.ring.ringId, aru: 0, highDelivered: 0, receivedFlag: 1 };
  const commit = { ...common, tokenSeq: 2, members, entries: members.map(() => entry) };
  for (const memberIndex of [members.length - 1, members.length])
    bench.receive({ kind: "commit-token", ...commit, memberIndex });
  const idle = { seq: 0, aru: 0, aruAddr: 0, backlog: 0, fcc: 0, entries: [] };
  for (const tokenSeq of [1, 4, 7, 10])
    bench.receive({ kind: "orf-token", ...common, ...idle, tokenSeq });
  expect(bench.ring.members).toEqual(members);
}

function afterLostToken() {
  const bench = new Bench();
  bench.receive(join(3, ALL), 1);
  form(bench, ALL, 9);
  bench.pass(timers.tokenMs);
  bench.post({ kind: "timer", name: "token" });
  return bench;
}

/** Both agree shortly before the consensus timer, but no commit token comes. Returns our next join. */
function waitInVain(bench, ringSeq, lostMs) {
  bench.pass(timers.consensusMs - 100);
  for (const id of [3, 5]) bench.receive({ ...join(id, ALL), ringSeq });
  bench.post({ kind: "ping-lost", nodeId: 5, ms: lostMs });
  bench.pass(100);
  bench.post({ kind: "timer", name: "consensus" });
  bench.pass(5 * timers.joinMs);
  bench.post({ kind: "timer", name: "join" });
  return bench.sent("join")[0];
}

const MUCH = 10 * timers.consensusMs;

test("the join that leaves out the worst link has the number of the ring that the others commit to", () => {
  // They have raised their number in an attempt that we have missed.
  expect(waitInVain(afterLostToken(), 13, MUCH)).toMatchObject({ failed: [5], ringSeq: 17 });
});

test.each([
  [0, [3]],
  [timers.tokenMs / 4, []],
])("after %d ms of lost pings, its report of a failure makes us fail %j", (ms, failed) => {
  const bench = afterLostToken();
  bench.post({ kind: "ping-lost", nodeId: 5, ms });
  bench.receive({ ...join(5, ALL, [3]), ringSeq: 9 });
  bench.post({ kind: "timer", name: "join" });
  expect(bench.sent("join")).toMatchObject([{ failed }]);
});

test("if 3 lets it in again at once, it is left out in time, although another link has lost as much", () => {
  const bench = afterLostToken();
  waitInVain(bench, 9, MUCH);
  form(bench, [3, 7], 21);
  bench.receive({ ...join(3, ALL), ringSeq: 21 });
  bench.post({ kind: "ping-lost", nodeId: 3, ms: MUCH });
  expect(waitInVain(bench, 21, 0)).toMatchObject({ failed: [5] });
});
