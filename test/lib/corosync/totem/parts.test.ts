/** The pure parts of the ring: sequences, sort queue, flow control, retransmission, membership, timers. */
import { describe, expect, test } from "bun:test";
import { account, allowance } from "../../../../lib/corosync/totem/flow.ts";
import { companions, fillEntry, sameMembers } from "../../../../lib/corosync/totem/membership.ts";
import { answerRequests, listGaps } from "../../../../lib/corosync/totem/retransmit.ts";
import {
  BEFORE_FIRST,
  earlier,
  isBefore,
  later,
  ringText,
} from "../../../../lib/corosync/totem/sequence.ts";
import { SORT_QUEUE_SLOTS, SortQueue } from "../../../../lib/corosync/totem/sort-queue.ts";
import { totemTimers } from "../../../../lib/corosync/totem/timers.ts";
import type { CommitToken, RetransmitEntry } from "../../../../lib/wire/totem.ts";
import { storedMessage } from "../../support/stored-message.ts";

const ringId = { rep: 1, seq: 8 };

describe("sequence numbers", () => {
  test("wrap: the first aru of a ring comes before zero", () => {
    expect(isBefore(BEFORE_FIRST, 0)).toBe(true);
    expect(isBefore(0, BEFORE_FIRST)).toBe(false);
    expect(isBefore(0xfffffff0, 5)).toBe(true);
    expect(isBefore(5, 6)).toBe(true);
    expect(isBefore(6, 6)).toBe(false);
    expect([earlier(0xfffffff0, 5), later(0xfffffff0, 5)]).toEqual([0xfffffff0, 5]);
  });

  test("a ring id is printed with its sequence in hex", () => {
    expect(ringText({ rep: 6, seq: 13 })).toBe("6.d");
  });
});

describe("sort queue", () => {
  test("accepts each number once, in any order, within its window", () => {
    const queue = new SortQueue();
    expect([
      queue.add(storedMessage(2)),
      queue.add(storedMessage(1)),
      queue.add(storedMessage(2)),
    ]).toEqual([true, true, false]);
    expect(queue.add(storedMessage(0))).toBe(false);
    expect(queue.add(storedMessage(SORT_QUEUE_SLOTS))).toBe(true);
    expect(queue.add(storedMessage(SORT_QUEUE_SLOTS + 1))).toBe(false);
  });

  test("drops released numbers, which makes room for new ones", () => {
    const queue = new SortQueue();
    for (const seq of [1, 2, 3]) queue.add(storedMessage(seq));
    queue.release(2);
    expect(queue.get(2)).toBeUndefined();
    expect(queue.get(3)?.message.seq).toBe(3);
    expect(queue.add(storedMessage(2))).toBe(false);
    expect(queue.add(storedMessage(SORT_QUEUE_SLOTS + 2))).toBe(true);
    queue.release(1);
    queue.release(2 + 2 * SORT_QUEUE_SLOTS);
    expect(queue.released).toBe(2);
  });

  test("works when 32-bit numbers wrap", () => {
    const queue = new SortQueue();
    queue.reset(0xfffffffe);
    expect([
      queue.add(storedMessage(0xffffffff)),
      queue.add(storedMessage(0)),
      queue.add(storedMessage(1)),
    ]).toEqual([true, true, true]);
    queue.release(0);
    expect(queue.get(0xffffffff)).toBeUndefined();
    expect(queue.get(1)?.message.seq).toBe(1);
  });
});

describe("flow control", () => {
  const limits = { windowSize: 50, maxMessages: 17 };

  test("a node sends at most max_messages per visit of the token, and the ring at most the window per rotation", () => {
    expect(allowance(limits, 0, 0, 100, { sent: 0, backlog: 0 })).toBe(17);
    expect(allowance(limits, 45, 0, 100, { sent: 0, backlog: 0 })).toBe(5);
    expect(allowance(limits, 70, 0, 100, { sent: 0, backlog: 0 })).toBe(0);
  });

  test("if all nodes have a backlog, each gets its share of the window", () => {
    expect(allowance(limits, 0, 1000, 10, { sent: 0, backlog: 10 })).toBe(17);
    expect(allowance(limits, 0, 1000, 100, { sent: 0, backlog: 100 })).toBe(5);
  });

  test("the token's sums contain this node's share exactly once", () => {
    const memory = { sent: 3, backlog: 7 };
    expect(account(10, 20, 5, 2, memory)).toEqual({ fcc: 12, backlog: 15 });
    expect(memory).toEqual({ sent: 5, backlog: 2 });
    expect(account(12, 15, 0, 0, memory)).toEqual({ fcc: 7, backlog: 13 });
  });

  test("sums wrap like those of the originals", () => {
    expect(account(0, 0, 0, 0, { sent: 1, backlog: 1 })).toEqual({
      fcc: 0xffffffff,
      backlog: 0xffffffff,
    });
  });
});

describe("retransmission", () => {
  test("messages that we have are sent again up to the limit, the other requests stay in the token", () => {
    const queue = new SortQueue();
    for (const seq of [1, 2, 4]) queue.add(storedMessage(seq));
    const entries = [1, 2, 3, 4].map((seq) => ({ ringId, seq }));
    const foreign = { ringId: { rep: 1, seq: 4 }, seq: 1 };
    const answer = answerRequests(queue, ringId, [foreign, ...entries], 2);
    expect(answer.resend.map((item) => item.message.seq)).toEqual([1, 2]);
    expect(answer.entries.map((entry) => entry.seq)).toEqual([1, 3, 4]);
  });

  test("a gap is requested once, from the fifth visit of the token on", () => {
    const queue = new SortQueue();
    queue.add(storedMessage(2));
    const entries: RetransmitEntry[] = [];
    for (let visit = 1; visit <= 4; visit++) listGaps(queue, ringId, entries, 0, 3, 5);
    expect(entries).toEqual([]);
    listGaps(queue, ringId, entries, 0, 3, 5);
    listGaps(queue, ringId, entries, 0, 3, 5);
    expect(entries.map((entry) => entry.seq)).toEqual([1, 3]);
  });

  test("a token never carries more than 30 entries", () => {
    const entries: RetransmitEntry[] = [];
    listGaps(new SortQueue(), ringId, entries, 0, 100, 1);
    expect(entries).toHaveLength(30);
  });

  test("an absurd sequence number in a token costs no more time than the window", () => {
    const entries: RetransmitEntry[] = [];
    listGaps(new SortQueue(), ringId, entries, 0, 0x7fffffff, 5);
    expect(entries).toEqual([]);
  });
});

describe("commit token", () => {
  const old = { rep: 1, seq: 4 };
  const empty = { ringId: { rep: 0, seq: 0 }, aru: 0, highDelivered: 0, receivedFlag: 0 };
  const blank: CommitToken = {
    kind: "commit-token",
    nodeId: 1,
    target: 0,
    tokenSeq: 0,
    ringId,
    retransFlag: 0,
    memberIndex: 0,
    members: [1, 2, 3],
    entries: [empty, empty, empty],
  };
  const entry = (aru: number, ring = old) => ({
    ringId: ring,
    aru,
    highDelivered: aru,
    receivedFlag: 1,
  });

  test("members below the highest aru of the same old ring are marked as incomplete", () => {
    const first = fillEntry(blank, 1, entry(5));
    const second = fillEntry(first, 2, entry(9));
    const third = fillEntry(second, 3, entry(2, { rep: 3, seq: 1 }));
    expect(third.entries.map((item) => item.receivedFlag)).toEqual([0, 1, 1]);
    expect([third.memberIndex, third.tokenSeq, third.nodeId]).toEqual([3, 3, 3]);
  });

  test("companions are former members that come from our old ring; low is their lowest aru", () => {
    const token = {
      ...blank,
      entries: [{ ...entry(5), receivedFlag: 0 }, entry(9), entry(2, { rep: 3, seq: 1 })],
    };
    expect(companions(token, [1, 2, 3, 4], old, 9)).toEqual({
      transitional: [1, 2],
      incomplete: true,
      low: 5,
    });
    expect(companions(token, [], old, 9).transitional).toEqual([]);
  });

  test("sets of members are compared regardless of order", () => {
    expect(sameMembers([3, 1], [1, 3, 3])).toBe(true);
    expect(sameMembers([3, 1], [1])).toBe(false);
  });
});

describe("timers", () => {
  test("are those of corosync 3 with three nodes", () => {
    const timers = totemTimers({ nodes: 3 });
    expect([timers.tokenMs, timers.tokenRetransmitMs, timers.holdMs, timers.consensusMs]).toEqual([
      3650, 869, 685, 4380,
    ]);
    expect(totemTimers({ nodes: 2 }).tokenRetransmitMs).toBe(714);
  });

  test.each([
    [3, 4500, 12_000],
    [3, 10_000, 12_000],
    [3, 10_001, 10_001],
    [0, 4500, 12_000],
    [2, 4500, 4500],
  ])("with token 10000 and %d listed nodes, consensus %d counts as %d", (nodes, consensus, ms) => {
    const timers = totemTimers({ nodes, consensus, token: 10_000, token_coefficient: 0 });
    expect(timers.consensusMs).toBe(ms);
  });

  test("are those of corosync 1.4 in the legacy form", () => {
    const timers = totemTimers({ legacy: true, nodes: 3 });
    expect([timers.tokenMs, timers.tokenRetransmitMs, timers.holdMs, timers.consensusMs]).toEqual([
      1000, 238, 180, 1200,
    ]);
    expect(timers.tokenWarningPercent).toBe(0);
  });
});
