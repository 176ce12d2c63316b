/** What the plan for fencing a healthy node says about votes. */
import { expect, test } from "bun:test";
import { fencingWarnings } from "../../../../lib/features/web/change/fencing.ts";

function ring(votes: number, needed: number) {
  const nodes = ["a", "b"].map((name, id) => ({
    id,
    name,
    isMember: true,
    isLocal: name === "a",
    votes: 1,
    links: [],
  }));
  const quorum = { isQuorate: true, ringId: "", votes, needed, expected: 3, highestExpected: 3 };
  return { nodes, quorum };
}

test("a fencing that costs the quorum says so instead of the scheduler's plan", () => {
  expect(fencingWarnings(["b"], ring(3, 2))).toEqual({ notes: [] });
  expect(fencingWarnings(["b"], ring(2, 1))).toEqual({ notes: [] });
  expect(fencingWarnings(["b"], ring(2, 2)).price?.headline).toBe(
    "Without b, the cluster loses its quorum.",
  );
  expect(fencingWarnings(["a"], ring(3, 2)).notes[0]).toStartWith("This page comes from a.");
  expect(fencingWarnings(["b"], undefined).notes[0]).toStartWith("The votes are not known");
});

test("a part without quorum says that the node that it would fence may be healthy", () => {
  const { nodes, quorum } = ring(1, 2);
  const apart = {
    nodes: nodes.map((node) => ({ ...node, isMember: node.isLocal })),
    quorum: { ...quorum, isQuorate: false },
  };
  expect(fencingWarnings(["b"], apart).price).toMatchObject({
    headline: "This part has no quorum, so b may be healthy.",
    isInterrupting: true,
  });
});
