/** Small texts and signs that the page makes from the state. */
import { expect, test } from "bun:test";
import { ageText, ago, clockAt, literally, withTimes } from "../../../../lib/features/web/ages.ts";
import { latencyText, linksTitle, spareText } from "../../../../lib/features/web/facts.ts";
import { matches } from "../../../../lib/features/web/find.ts";
import { nodeText } from "../../../../lib/features/web/node-text.ts";
import { quorumSign, signPicture, votesText } from "../../../../lib/features/web/quorum-sign.ts";
import { snapshotWith } from "./now/clusters.ts";

test("ages have one unit, hours also minutes", () => {
  const [minute, hour, day] = [60_000, 3_600_000, 86_400_000];
  expect([-5, 41_900, minute, 1.8 * hour, 3 * hour, 47 * hour, 3.9 * day].map(ageText)).toEqual([
    "0 s",
    "41 s",
    "1 min",
    "1 h 48 min",
    "3 h",
    "47 h",
    "3 d",
  ]);
});

test("times in a text become ages and times of day", () => {
  const text = `lost ${ago(1000)} ago, fenced at ${clockAt(5000)}`;
  expect(withTimes(text, 61_000, (at) => `<${at}>`)).toBe("lost 1 min ago, fenced at <5000>");
});

test("what only looks like a time in a hook's output stays text", () => {
  const text = literally(`{ago 1} at ${clockAt(5)}`, [clockAt(5)]);
  expect(withTimes(text, 9000, String)).toBe("{\u2060ago 1} at 5");
});

test("a node says how it is, and for how long if that is not usual", () => {
  const node = { id: "a", isController: true, isVoter: true, running: 1, since: 1000 } as const;
  expect(nodeText({ ...node, condition: "online" }, 9000)).toBe("online, controller");
  expect(nodeText({ ...node, isController: false, condition: "off" }, 43_000)).toBe(
    "fenced 42 s ago",
  );
  expect(nodeText({ ...node, condition: "standby" }, 61_000)).toBe(
    "in standby for 1 min, controller",
  );
});

test("the facts say how many votes are to spare", () => {
  const votes = [true, true, false];
  expect(spareText({ votes, votesNeeded: 2, isQuorate: true })).toBe("none to spare");
  expect(spareText({ votes: [true, ...votes], votesNeeded: 2, isQuorate: true })).toBe(
    "1 to spare",
  );
  expect(spareText({ votes, votesNeeded: 3, isQuorate: false })).toBe("3 needed");
  expect(spareText({ votes, isQuorate: true })).toBe("");
});

test("the vote of a quorum device counts towards those to spare", () => {
  const pair = { votes: [true, true], votesPresent: 3, votesNeeded: 2, isQuorate: true };
  expect(spareText(pair)).toBe("1 to spare");
});

test("latencies are a range", () => {
  expect([[], [0.23], [0.21, 0.34], [0.4, 0.1, 12.3]].map(latencyText)).toEqual([
    "",
    "0.2 ms",
    "0.2 and 0.3 ms",
    "0.1 to 12 ms",
  ]);
});

test("the sign has a disc for each vote, and strokes for many", () => {
  expect(quorumSign([true, false]).map(({ shape, isPresent }) => `${shape} ${isPresent}`)).toEqual([
    "disc true",
    "disc false",
  ]);
  expect(quorumSign([true, true, true, true]).every(({ shape }) => shape === "stroke")).toBe(true);
  expect(votesText([true, true, false])).toBe("2 of 3 votes");
  expect(signPicture([true, false], true).match(/<circle/g)).toHaveLength(2);
  expect(signPicture([], true)).toContain("</svg>");
});

test("a search finds names by their beginning first, then by any part, then by what they are about", () => {
  const state = snapshotWith([]);
  expect(matches(state, "d").map(({ name }) => name)).toEqual([
    "db",
    "dns",
    "a",
    "b",
    "c",
    "mail",
    "ip",
    "www",
  ]);
  expect(matches(state, "b").map(({ path }) => path)).toEqual(["/nodes/b", "/why/web", "/why/db"]);
  expect(matches(state, "nothing")).toEqual([]);
});

test.each([
  ["bc", "Links"],
  ["abc", "Links between b and c"],
  ["abcd", "Links between the 3 remaining nodes"],
])("the links of the nodes %s while a is lost: %s", (names, title) => {
  const nodes = [...names].map(
    (id) => ({ id, isVoter: true, condition: id === "a" ? "silent" : "online" }) as const,
  );
  expect(linksTitle(nodes)).toBe(title);
});
