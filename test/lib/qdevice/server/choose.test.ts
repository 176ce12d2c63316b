/** Who gets the vote of the quorum device. The cases are those that were measured with Debian's corosync-qnetd, and their opposites. */
import { describe, expect, test } from "bun:test";
import { type ConnectedNode, choose } from "../../../../lib/qdevice/server/choose.ts";

type Details = Partial<ConnectedNode>;

/** Returns connected nodes, one list of ids for each ring; `details` adds to single nodes. */
function nodes(
  rings: readonly (readonly number[])[],
  configured: readonly number[],
  details: Readonly<Record<number, Details>> = {},
): readonly ConnectedNode[] {
  return rings.flatMap((members, at) =>
    members.map((nodeId) => ({
      nodeId,
      configured,
      members,
      ringId: { rep: members[0]!, seq: 9 + at },
      heuristics: undefined,
      tieBreaker: "lowest",
      keepActivePartition: true,
      decision: undefined,
      ...details[nodeId],
    })),
  );
}

const pass: Details = { heuristics: "pass" };
const fail: Details = { heuristics: "fail" };

describe("ffsplit", () => {
  const four = [6, 7, 8, 9];
  const chosen = (
    rings: readonly (readonly number[])[],
    configured = four,
    details: Readonly<Record<number, Details>> = {},
    active: readonly number[] = configured,
  ) => choose("ffsplit", nodes(rings, configured, details), active)?.nodes;

  test("everybody who is on one ring with most nodes gets the vote", () => {
    expect(chosen([four])).toEqual(four);
    expect(chosen([[6], [7, 8, 9]])).toEqual([7, 8, 9]);
  });

  test("of two equal halves, the one with the lowest id wins, or as the tie breaker says", () => {
    expect(
      chosen([
        [7, 9],
        [6, 8],
      ]),
    ).toEqual([6, 8]);
    const highest = Object.fromEntries(four.map((id) => [id, { tieBreaker: "highest" as const }]));
    expect(
      chosen(
        [
          [7, 9],
          [6, 8],
        ],
        four,
        highest,
      ),
    ).toEqual([7, 9]);
    const named = Object.fromEntries(four.map((id) => [id, { tieBreaker: 8 }]));
    expect(
      chosen(
        [
          [7, 9],
          [6, 8],
        ],
        four,
        named,
      ),
    ).toEqual([6, 8]);
  });

  test("the healthier half wins, and keeps the vote when both are equal again", () => {
    const sick = { 6: fail, 7: pass, 8: pass, 9: pass };
    expect(
      chosen(
        [
          [6, 7],
          [8, 9],
        ],
        four,
        sick,
      ),
    ).toEqual([8, 9]);
    const healthy = { ...sick, 6: pass };
    expect(
      chosen(
        [
          [6, 7],
          [8, 9],
        ],
        four,
        healthy,
        [8, 9],
      ),
    ).toEqual([8, 9]);
    const without = { ...healthy, 7: { ...pass, keepActivePartition: false } };
    expect(
      chosen(
        [
          [6, 7],
          [8, 9],
        ],
        four,
        without,
        [8, 9],
      ),
    ).toEqual([6, 7]);
  });

  test("less than half of the nodes never wins, and with an odd number only a majority does", () => {
    expect(chosen([[6]])).toEqual([]);
    expect(chosen([[6], [7]], [6, 7, 8])).toEqual([]);
  });

  test("nobody is chosen while nodes contradict each other", () => {
    const [six, seven] = nodes([[6, 7]], [6, 7]);
    const alone = { ...six!, members: [6], ringId: { rep: 6, seq: 13 } };
    expect(choose("ffsplit", [alone, seven!], [6, 7])).toBeUndefined();
    const other = { ...seven!, configured: [6, 7, 8] };
    expect(choose("ffsplit", [six!, other], [6, 7])).toBeUndefined();
  });
});

test("a node that has connected but not reported its members does not hold up the others on its ring", () => {
  const [six, seven] = nodes([[6, 7]], [6, 7]);
  const fresh = { ...seven!, members: [] };
  expect(choose("ffsplit", [six!, fresh], [])?.nodes).toEqual([6, 7]);
  const elsewhere = { ...fresh, ringId: { rep: 7, seq: 13 } };
  expect(choose("ffsplit", [six!, elsewhere], [])).toBeUndefined();
});

describe("lms", () => {
  const three = [6, 7, 8];
  const chosen = (
    rings: readonly (readonly number[])[],
    details: Readonly<Record<number, Details>> = {},
  ) => choose("lms", nodes(rings, three, details), three)?.nodes;

  test("the largest part wins, down to the last node", () => {
    expect(chosen([[6], [7, 8]])).toEqual([7, 8]);
    expect(chosen([[6], [7], [8]])).toEqual([6]);
    expect(chosen([[8]])).toEqual([8]);
  });

  test("a node whose heuristics fail does not win a tie between the others", () => {
    expect(chosen([[6], [7], [8]], { 6: fail, 7: pass, 8: pass })).toEqual([7]);
  });

  test("of equal parts, one that already had the vote keeps it", () => {
    const details = { 6: { decision: "nack" }, 7: { decision: "ack" }, 8: { decision: "ack" } };
    expect(chosen([[6], [7], [8]], details as Readonly<Record<number, Details>>)).toEqual([7]);
  });

  test("nodes that have just connected cannot take the vote from others", () => {
    expect(chosen([[6], [7, 8]], { 6: { decision: "ack" } })).toEqual([6]);
    expect(chosen([[6], [7, 8]], { 6: { decision: "ack" }, 7: { decision: "nack" } })).toEqual([
      7, 8,
    ]);
  });

  test("a tie breaker that names a missing node still decides", () => {
    const named = Object.fromEntries(three.map((id) => [id, { tieBreaker: 9 }]));
    expect(chosen([[6], [7], [8]], named)).toEqual([6]);
  });
});

test("2nodelms: the healthier node wins, then the one that the tie breaker names", () => {
  const chosen = (details: Readonly<Record<number, Details>>) =>
    choose("2nodelms", nodes([[6], [7]], [6, 7], details), [])?.nodes;
  expect(chosen({})).toEqual([6]);
  expect(chosen({ 7: pass })).toEqual([7]);
  expect(chosen({ 6: fail })).toEqual([7]);
});

const HALF = { members: [6, 7] };
const ack: Details = { decision: "ack" };
const nack: Details = { decision: "nack" };

// Each word has the connected nodes of one ring, out of 6 to 9.
test.each([
  ["ffsplit", "6 89", { 6: { ...HALF, ...pass } }, [8, 9], "more of them are connected"],
  [
    "ffsplit",
    "6 89",
    { 6: { ...HALF, ...pass }, 8: fail },
    [6],
    "more of them are connected and healthy",
  ],
  [
    "ffsplit",
    "6 9",
    { 6: { members: [6, 7, 8], ...fail } },
    [6],
    "they are more than half of the nodes",
  ],
  ["ffsplit", "6 89", { 8: fail, 9: fail }, [8, 9], "no other half is connected"],
  [
    "ffsplit",
    "67 89",
    { 6: { tieBreaker: 8 } },
    [8, 9],
    "both halves are equal, and they have node 8",
  ],
  ["ffsplit", "57 89", {}, [], "neither half has the lowest node id"],
  ["lms", "6 78", { 6: pass }, [7, 8], "more of them are connected"],
  ["lms", "6 78", { 6: { ...pass, ...ack }, 7: nack }, [7, 8], "more of them are connected"],
  ["lms", "6 78", { 6: pass, 7: fail }, [6], "more of them are connected and healthy"],
  ["lms", "6 78", { 6: nack }, [7, 8], "more of them are connected and healthy"],
  ["lms", "67 89", { 6: { tieBreaker: "highest" } }, [8, 9], "they have the highest node id"],
  ["lms", "6 7 8", { 6: { tieBreaker: 7 } }, [7], "they have node 7"],
  ["lms", "6 7", { 6: { members: [] }, 7: fail }, [7], "no other nodes are connected"],
  ["2nodelms", "7", { 7: fail }, [7], "no other node is connected"],
  ["2nodelms", "6 7", { 7: ack }, [6], "they have the lowest node id"],
  ["2nodelms", "6 7", { 7: pass }, [7], "it is healthier"],
  ["test", "6 7", { 6: HALF }, [6, 7], "the algorithm is test"],
  ...["ffsplit", "lms", "2nodelms"].map((name) => [
    name,
    "6",
    { 6: { members: [] } },
    [],
    "no node has reported its ring",
  ]),
])("%s with the rings %s and %j chooses %j: %s", (algorithm, words, details, winners, reason) => {
  const rings = words.split(" ").map((word) => [...word].map(Number));
  expect(choose(algorithm, nodes(rings, [6, 7, 8, 9], details), [])).toEqual({
    nodes: winners,
    reason,
  });
});

test.each([
  [{ members: [7] }, undefined],
  [{ members: [7, 8] }, undefined],
  [{ members: [7, 6] }, [6, 7]],
  [{ configured: [7] }, undefined],
  [{ configured: [7, 8] }, undefined],
  [{ ringId: { rep: 6, seq: 13 } }, undefined],
])("if node 7 on the ring of 6 and 7 reports %j, the choice is %j", (details, winners) => {
  expect(choose("ffsplit", nodes([[6, 7]], [6, 7], { 7: details }), [])?.nodes).toEqual(winners);
});

test.each(["ffsplit", "lms"])(
  "%s: one node that had the vote keeps it for its half",
  (algorithm) => {
    const halves = nodes(
      [
        [6, 7],
        [8, 9],
      ],
      [6, 7, 8, 9],
      { 6: nack, 9: ack },
    );
    expect(choose(algorithm, halves, [9]).nodes).toEqual([8, 9]);
  },
);
