/**
 * The rules of lib/corosync/totem/PROTOCOL.md one by one, with a single core and handmade messages: tokens, timers, holding,
 * joins, pauses, limits and clean leaves.
 */
import { describe, expect, test } from "bun:test";
import type { TotemEffect } from "../../../../lib/corosync/totem/api.ts";
import { Reader } from "../../../../lib/wire/reader.ts";
import { isLaterRing, type RingSeq } from "../../../../lib/wire/ring-seq.ts";
import { Bench, edges, join, pair, timers, turn } from "./bench.ts";

describe("membership", () => {
  test("a node forms its own ring before it has received anything", () => {
    const bench = new Bench();
    expect(bench.ring.state).toBe("operational");
    expect(bench.ring.members).toEqual([7]);
    expect(bench.ring.ringId).toEqual({ rep: 7, seq: 5 });
  });

  test("the ring id is already on disk since GATHER, so the commit token does not wait for it", () => {
    const bench = new Bench();
    const gathered = bench.receive(join(9, [7, 9]));
    const committed = bench.receive(join(9, [7, 9]));
    expect(gathered.filter(({ kind }) => kind === "persist")).toHaveLength(1);
    expect(committed.filter(({ kind }) => kind === "persist")).toEqual([]);
    expect(committed.some((effect) => effect.kind === "send" && effect.to === 9)).toBe(true);
  });

  test("a ring id above what was written in GATHER is on disk before the commit token leaves", () => {
    const bench = new Bench();
    bench.receive(join(9, [7, 9]));
    const effects = bench.receive({ ...join(9, [7, 9]), ringSeq: 100 });
    const persist = effects.findIndex((effect) => effect.kind === "persist");
    const send = effects.findIndex((effect) => effect.kind === "send" && effect.to === 9);
    expect(persist).toBeGreaterThanOrEqual(0);
    expect(persist).toBeLessThan(send);
  });

  test("two nodes agree and form a ring; the first token is created once, in the third round", () => {
    const bench = new Bench();
    const token = pair(bench);
    expect(bench.ring.state).toBe("operational");
    expect(token.ringId).toEqual(bench.ring.ringId);
  });

  test("a repeated commit token does not create the first token too early", () => {
    const bench = new Bench();
    bench.receive(join(9, [7, 9]));
    bench.receive(join(9, [7, 9]));
    const first = bench.sent("commit-token")[0]!;
    const filled = { ...first, nodeId: 9, tokenSeq: 2, memberIndex: 2 };
    bench.receive(filled);
    bench.receive(filled);
    expect(bench.sent("orf-token")).toEqual([]);
  });

  test.each([
    ["an original, only after it has repeated its own", false, 0],
    ["a node that sends signs of life, at once", true, 1],
  ])("the completed commit token is repeated to %s", (_, isQuorate, early) => {
    const bench = new Bench();
    bench.receive(join(3, [3, 7]), 1);
    const entry = { ringId: { rep: 3, seq: 5 }, aru: 0, highDelivered: 0, receivedFlag: 1 };
    const token = { nodeId: 3, target: 7, tokenSeq: 1, ringId: { rep: 3, seq: 9 }, retransFlag: 0 };
    const filling = { memberIndex: 1, members: [3, 7], entries: [entry, entry] };
    bench.receive({ kind: "commit-token", ...token, ...filling }, 1);
    const sign = { kind: "hold-cancel", nodeId: 3, target: 0, ringId: { rep: 0, seq: 0 } };
    if (isQuorate) bench.receive(sign, 1);
    const repeatedAfter = (ms) => {
      bench.now += ms;
      bench.post({ kind: "timer", name: "retransmit" });
      return bench.sent("commit-token").length;
    };
    expect(repeatedAfter(timers.tokenRetransmitMs)).toBe(early);
    expect(repeatedAfter(timers.joinMs)).toBe(1);
  });

  test("a stale join of a member, or one that lists us as failed, does not disturb a ring", () => {
    const bench = new Bench();
    pair(bench);
    bench.receive(join(9, [7, 9]));
    expect(bench.ring.state).toBe("operational");
    bench.receive({ ...join(9, [7, 9], [7]), ringSeq: 99 });
    expect(bench.ring.state).toBe("operational");
  });

  test("a join from before our ring was formed does not mark its sender as failed, but its repetition does", () => {
    const bench = new Bench();
    pair(bench);
    bench.receive(join(8, [8]), 1);
    const listsUsAsFailed = join(8, [7, 8, 9], [7, 9]);
    bench.receive(listsUsAsFailed, 1);
    bench.post({ kind: "timer", name: "join" });
    expect(bench.sent("join")).toMatchObject([{ proc: [7, 8, 9], failed: [] }]);
    bench.now += timers.tokenMs / 2;
    bench.receive(listsUsAsFailed, 1);
    expect(bench.sent("join")).toMatchObject([{ proc: [7, 8, 9], failed: [8] }]);
  });

  test("a clean leave needs no timeout, and is not logged as a failure", () => {
    const bench = new Bench();
    pair(bench);
    const leave = { ...join(9, [7], [9]), nodeId: 0, ringSeq: bench.ring.ringId.seq };
    bench.receive(leave);
    expect(bench.ring.members).toEqual([7]);
    const lines = bench.effects.flatMap((effect) => (effect.kind === "log" ? [effect.text] : []));
    expect(lines.some((line) => line.includes("Failed to receive the leave message"))).toBe(false);
  });

  test("after it has left, a node neither sends nor reacts", () => {
    const bench = new Bench();
    bench.post({ kind: "leave" });
    expect(bench.sent("join")).toMatchObject([{ nodeId: 0, systemFrom: 7, failed: [7] }]);
    expect(bench.receive(join(9, [7, 9]))).toEqual([]);
    expect(bench.post({ kind: "timer", name: "token" })).toEqual([]);
  });

  test("joins with node id 0 or too many members, and our own, are dropped", () => {
    const bench = new Bench();
    const many = Array.from({ length: 384 }, (_, index) => index + 1000);
    bench.receive(join(9, [0, 9]));
    bench.receive(join(7, [7, 9]));
    expect(bench.ring.state).toBe("operational");
    bench.receive(join(9, many));
    expect(bench.sent("join")[0]?.proc.length ?? 0).toBeLessThanOrEqual(384);
  });
});

describe("ring numbers", () => {
  const onDisk = (effects: readonly TotemEffect[]) =>
    effects.flatMap((e) => (e.kind === "persist" ? [new Reader(e.data as Uint8Array).u64()] : []));

  test("that of a foreign sender that does not take part raises nothing, in the ring or on disk", () => {
    for (const ringSeq of edges) {
      const bench = new Bench();
      const written = [...onDisk(bench.receive({ ...join(9, [9]), ringSeq }))];
      written.push(...onDisk(bench.post({ kind: "timer", name: "consensus" })));
      expect(bench.ring.members).toEqual([7]);
      expect(bench.ring.ringId.seq).toBeLessThan(20);
      for (const seq of written) expect(seq).toBeLessThan(20);
    }
  });

  test("from whichever ring a member comes, there is a later one that it can join", () => {
    for (const ringSeq of edges) {
      const bench = new Bench();
      bench.receive({ ...join(9, [7, 9]), ringSeq });
      const effects = bench.receive({ ...join(9, [7, 9]), ringSeq });
      const { seq } = bench.sent("commit-token")[0]!.ringId;
      expect(isLaterRing(seq, ringSeq)).toBe(true);
      expect(isLaterRing(seq, 5)).toBe(true);
      expect(onDisk(effects)).toEqual(seq === 9 ? [] : [seq]);
    }
  });

  test("a node starts with any number on its disk, and can form the next ring", () => {
    for (const stored of edges) {
      const bench = new Bench(stored);
      expect(bench.ring.members).toEqual([7]);
      const first = bench.ring.ringId.seq;
      bench.post({ kind: "interface", up: true, address: "10.0.0.7" });
      expect(bench.ring.state).toBe("operational");
      expect(isLaterRing(bench.ring.ringId.seq, first)).toBe(true);
    }
  });

  test("a commit token of an earlier ring is refused, one of any later ring is accepted", () => {
    const entry = { ringId: { rep: 3, seq: 5 }, aru: 0, highDelivered: 0, receivedFlag: 1 };
    const stateAfter = (seq: RingSeq) => {
      const bench = new Bench(100);
      bench.receive(join(3, [3, 7]), 1);
      const members = [3, 7];
      const token = { nodeId: 3, target: 7, tokenSeq: 1, ringId: { rep: 3, seq }, retransFlag: 0 };
      const entries = [entry, { ...entry, receivedFlag: 0 }];
      bench.receive({ kind: "commit-token", ...token, memberIndex: 1, members, entries }, 1);
      return bench.ring.state;
    };
    expect([stateAfter(9), stateAfter(101)]).toEqual(["gather", "gather"]);
    for (const seq of edges) expect(stateAfter(seq)).toBe("commit");
  });
});

describe("a node that sends but does not answer", () => {
  function sendMergeDetect(bench: Bench): void {
    bench.receive({
      kind: "merge-detect",
      nodeId: 9,
      target: 0,
      systemFrom: 9,
      ringId: { rep: 9, seq: 5 },
    });
  }

  test("is waited for once, then ignored until it lists us", () => {
    const bench = new Bench();
    sendMergeDetect(bench);
    expect(bench.ring.state).toBe("gather");
    bench.pass(timers.consensusMs);
    bench.post({ kind: "timer", name: "consensus" });
    sendMergeDetect(bench);
    expect(bench.ring.state).toBe("operational");
    expect(bench.sent("join")).toMatchObject([{ target: 9, proc: [7, 9, 7], failed: [] }]);
    bench.receive(join(9, [9]));
    expect(bench.ring.state).toBe("operational");
    bench.receive(join(9, [7, 9]), 1);
    expect(bench.ring.state).toBe("gather");
  });

  test("agrees with its join, whatever its target, unless it only asks whether we receive it", () => {
    const agree = (proc: readonly number[], target: number) => {
      const bench = new Bench();
      bench.receive({ ...join(9, proc), target });
      bench.receive({ ...join(9, proc), target });
      return bench.sent("commit-token").length === 1;
    };
    // The originals leave the target undefined on udpu.
    for (const target of [0, 7, 9, 12345]) expect(agree([9, 7], target)).toBe(true);
    expect(agree([7, 9, 9], 7)).toBe(false);
  });

  test("is waited for again after a while", () => {
    const bench = new Bench();
    sendMergeDetect(bench);
    bench.post({ kind: "timer", name: "consensus" });
    bench.pass(5 * timers.consensusMs);
    sendMergeDetect(bench);
    expect(bench.ring.state).toBe("gather");
  });
});

test("a ring whose token refers to messages that do not exist is formed again", () => {
  const bench = new Bench();
  let token = pair(bench);
  bench.post({ kind: "sync-complete", ringId: bench.ring.ringId });
  token = { ...token, seq: token.seq + 5 };
  for (let visit = 0; visit < 20 && bench.ring.state === "operational"; visit++) {
    bench.now += timers.consensusMs / 2;
    token = turn(bench, token, token.seq - 5);
  }
  expect(bench.ring.state).toBe("gather");
});

describe("token", () => {
  test("of another ring, or one that has already been here, is dropped", () => {
    const bench = new Bench();
    const token = pair(bench);
    const before = bench.ring.statistics["orf_token_rx"];
    bench.receive({ ...token, ringId: { rep: 9, seq: 999 }, tokenSeq: 500 }, 1);
    bench.receive({ ...token, tokenSeq: 1 }, 1);
    expect(bench.ring.statistics["orf_token_rx"]).toBe(before!);
  });

  test("is sent again if there is no answer, and its loss starts a new ring", () => {
    const bench = new Bench();
    pair(bench);
    bench.post({ kind: "timer", name: "retransmit" });
    expect(bench.sent("orf-token")).toHaveLength(1);
    expect(bench.timers.get("retransmit")).toBe(timers.joinMs / 2);
    bench.post({ kind: "timer", name: "token" });
    expect(bench.ring.state).toBe("gather");
    expect(bench.timers.has("token")).toBe(false);
    expect(bench.timers.get("consensus")).toBe(timers.consensusMs);
    bench.post({ kind: "timer", name: "consensus" });
    expect(bench.ring.members).toEqual([7]);
  });

  test("is held by an idle representative until there is a message to send", () => {
    const bench = new Bench();
    let token = pair(bench);
    bench.post({ kind: "sync-complete", ringId: bench.ring.ringId });
    for (let visit = 0; visit < 31; visit++) token = turn(bench, token);
    expect(bench.sent("orf-token")).toEqual([]);
    expect(bench.timers.get("hold")).toBe(timers.holdMs);
    bench.post({ kind: "multicast", group: "a", body: new Uint8Array(10) });
    expect(bench.sent("orf-token")).toHaveLength(1);
    expect(bench.timers.has("hold")).toBe(false);
  });

  test("is held after two pauses, unless the ring is new or a member has sent without asking", () => {
    const bench = new Bench();
    let token = pair(bench);
    const { ringId } = bench.ring;
    bench.post({ kind: "sync-complete", ringId });
    const holdAfterMessage = (isAsked: boolean) => {
      if (isAsked) bench.receive({ kind: "hold-cancel", nodeId: 9, target: 0, ringId }, 1);
      const seq = token.seq + 1;
      const message = { nodeId: 9, target: 0, systemFrom: 9, ringId, seq, encapsulated: 2 };
      bench.receive({ kind: "mcast", ...message, payload: new Uint8Array(4) }, 1);
      token = { ...token, seq };
      for (let visit = 0; visit < 3; visit++) {
        token = turn(bench, token);
        bench.post({ kind: "timer", name: "hold" }, 1);
        token = bench.sent("orf-token")[0] ?? token;
      }
      token = turn(bench, token);
      const heldMs = bench.timers.get("hold");
      bench.post({ kind: "timer", name: "hold" }, 1);
      token = bench.sent("orf-token")[0]!;
      return heldMs;
    };
    expect(holdAfterMessage(true)).toBeLessThanOrEqual(16);
    bench.pass(5000);
    expect(holdAfterMessage(true)).toBe(timers.holdMs);
    expect(holdAfterMessage(false)).toBeLessThanOrEqual(16);
    bench.pass(590_000);
    expect(holdAfterMessage(true)).toBeLessThanOrEqual(16);
    bench.pass(10_000);
    expect(holdAfterMessage(true)).toBe(timers.holdMs);
  });

  test("that was held to the end in the former ring does not make the next one pause for long", () => {
    const bench = new Bench();
    bench.post({ kind: "timer", name: "hold" }, 1);
    let token = pair(bench);
    const { ringId } = bench.ring;
    bench.post({ kind: "sync-complete", ringId });
    const seq = token.seq + 1;
    const message = { nodeId: 9, target: 0, systemFrom: 9, ringId, seq, encapsulated: 2 };
    bench.receive({ kind: "mcast", ...message, payload: new Uint8Array(4) }, 1);
    token = turn(bench, { ...token, seq });
    bench.pass(5000);
    for (let visit = 0; visit < 4; visit++) token = turn(bench, token);
    expect(bench.timers.get("hold")).toBe(timers.holdMs);
  });

  test("is released once when another member has something to send", () => {
    const bench = new Bench();
    let token = pair(bench);
    bench.post({ kind: "sync-complete", ringId: bench.ring.ringId });
    for (let visit = 0; visit < 31; visit++) token = turn(bench, token);
    const { ringId } = bench.ring;
    bench.receive({ kind: "hold-cancel", nodeId: 9, target: 0, ringId }, 1);
    expect(bench.sent("orf-token")).toHaveLength(1);
    bench.receive({ kind: "hold-cancel", nodeId: 9, target: 0, ringId }, 1);
    expect(bench.sent("orf-token")).toEqual([]);
  });

  test("carries at most max_messages of ours, numbered without a gap", () => {
    const bench = new Bench();
    const token = pair(bench);
    bench.post({ kind: "sync-complete", ringId: bench.ring.ringId });
    for (let count = 0; count < 40; count++) {
      bench.post({ kind: "multicast", group: "a", body: new Uint8Array(1300) });
    }
    const passed = turn(bench, token);
    const numbers = bench.sent("mcast").map((message) => message.seq);
    expect(numbers).toEqual(Array.from({ length: 17 }, (_, index) => token.seq + 1 + index));
    expect(passed).toMatchObject({ seq: token.seq + 17, fcc: 17 });
    expect(passed.backlog).toBeGreaterThan(17);
  });
});

describe("messages", () => {
  test("sent while services synchronise are delivered before those that were already waiting", () => {
    const bench = new Bench();
    const token = pair(bench);
    bench.post({ kind: "sync-complete", ringId: bench.ring.ringId });
    bench.post({ kind: "multicast", group: "a", body: new Uint8Array([1]) });
    bench.post({ kind: "timer", name: "token" });
    bench.post({ kind: "timer", name: "consensus" });
    const first = [
      ...bench.post({ kind: "multicast", group: "a", body: new Uint8Array([2]) }),
      ...bench.post({ kind: "timer", name: "hold" }),
    ];
    const bodies = (effects: readonly TotemEffect[]) =>
      effects.flatMap((effect) => (effect.kind === "deliver" ? [effect.body[0]] : []));
    expect(bodies(first)).toEqual([2]);
    const ofEarlierRing = { kind: "sync-complete", ringId: token.ringId } as const;
    expect(bodies(bench.post(ofEarlierRing))).toEqual([]);
    expect(bodies(bench.post({ kind: "sync-complete", ringId: bench.ring.ringId }))).toEqual([1]);
    expect(token.ringId).not.toEqual(bench.ring.ringId);
  });

  test("that are too large are refused with a log line, and others reduce the room in the queue", () => {
    const bench = new Bench();
    const effects = bench.post({
      kind: "multicast",
      group: "a",
      body: new Uint8Array(1024 * 1024 + 1),
    });
    expect(effects).toMatchObject([{ kind: "log", level: "error" }]);
    const before = bench.ring.queueRoom(1000);
    bench.post({ kind: "timer", name: "token" });
    bench.post({ kind: "multicast", group: "a", body: new Uint8Array(500_000) }, 1);
    expect(bench.ring.queueRoom(1000)).toBeLessThan(before);
  });
});

describe("a node that cannot receive", () => {
  test("declares itself failed and continues alone", () => {
    const bench = new Bench();
    let token = pair(bench);
    bench.post({ kind: "sync-complete", ringId: bench.ring.ringId });
    token = turn(bench, { ...token, seq: token.seq + 1 });
    for (let visit = 0; visit <= timers.failRecvConst && bench.ring.state !== "gather"; visit++) {
      const entries = visit < 5 ? [] : [{ ringId: token.ringId, seq: token.seq }];
      const passed = { ...token, nodeId: 9, target: 7, tokenSeq: token.tokenSeq + 1, entries };
      bench.receive(passed, 1);
      bench.post({ kind: "timer", name: "hold" }, 1);
      token = bench.sent("orf-token")[0] ?? {
        ...passed,
        aruAddr: 7,
        tokenSeq: passed.tokenSeq + 1,
      };
    }
    expect(bench.ring.state).toBe("gather");
    expect(bench.ring.statistics["gather_entered"]).toBeGreaterThan(0);
    bench.post({ kind: "timer", name: "join" });
    expect(bench.sent("join")).toMatchObject([{ proc: [7, 9], failed: [7] }]);
    bench.receive({ ...join(9, [7, 9], [7]), ringSeq: bench.ring.ringId.seq });
    expect(bench.ring.members).toEqual([7]);
    expect(bench.ring.state).toBe("operational");
  });
});

describe("pauses of the process", () => {
  test("joins from before a pause are ignored for a moment, and the pause is logged", () => {
    const bench = new Bench();
    pair(bench);
    bench.now += timers.tokenMs * 2;
    const old = { ...join(8, [8]), ringSeq: 1 };
    const effects = bench.receive(old, 1);
    expect(effects).toMatchObject([
      { kind: "log", text: "Process pause detected for 6000 ms, flushing membership messages." },
    ]);
    expect(bench.ring.state).toBe("operational");
    bench.now += 50;
    bench.receive(old, 1);
    expect(bench.ring.state).toBe("gather");
  });

  describe("after one that is longer than the others wait", () => {
    function woken() {
      const bench = new Bench();
      const token = pair(bench);
      bench.now += 2 * (timers.tokenMs + timers.consensusMs);
      bench.post({ kind: "timer", name: "pause" });
      const answer = { ...join(9, [7, 9]), ringSeq: bench.ring.ringId.seq };
      return { bench, token, answer, isAwaited: () => bench.ring.isAwaited(bench.now) };
    }

    test("a token that has queued up is dropped", () => {
      const { bench, token } = woken();
      turn(bench, token);
      expect(bench.effects).toEqual([]);
    });

    test("joins that have queued up are no answer, even if a slow host reads them late", () => {
      const { bench, answer, isAwaited } = woken();
      bench.now += 100;
      bench.receive(answer, 1);
      bench.now += 100;
      bench.receive(answer, 1);
      expect(isAwaited()).toBe(false);
      bench.now += 100;
      bench.receive(answer, 1);
      expect(isAwaited()).toBe(true);
    });

    test("a pong is an answer for a token timeout", () => {
      const { bench, isAwaited } = woken();
      bench.post({ kind: "ping-answered", nodeId: 9 });
      expect(isAwaited()).toBe(true);
      bench.pass(timers.tokenMs);
      expect(isAwaited()).toBe(false);
    });

    test("a member that has had a ring without this node does not wait for it", () => {
      const { bench, answer, isAwaited } = woken();
      bench.now += 100;
      bench.receive({ ...answer, ringSeq: 99 }, 1);
      bench.post({ kind: "ping-answered", nodeId: 9 });
      expect(isAwaited()).toBe(false);
    });
  });
});
