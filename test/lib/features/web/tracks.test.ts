/** What the board draws for one line, and the small texts around it. */
import { expect, test } from "bun:test";
import { ageText } from "../../../../lib/features/web/ages.ts";
import { nodeText } from "../../../../lib/features/web/node-text.ts";
import type { CellCondition } from "../../../../lib/features/web/now/snapshot-schema.ts";
import { spokenCount, subject } from "../../../../lib/features/web/now/words.ts";
import { isUnusual, mainCell, trackParts, wayOf } from "../../../../lib/features/web/tracks.ts";

const NODE = {
  id: "a",
  condition: "online",
  isController: true,
  isVoter: true,
  running: 0,
  since: 0,
} as const;

test.each<[CellCondition[], CellCondition, string, boolean, number | undefined]>([
  [["started", "closed"], "started", "alone none", false, undefined],
  [["unpromoted", "promoted"], "promoted", "first last", false, 1],
  [["failed", "started"], "failed", "first last", true, 1],
  [["can-run", "starting"], "starting", "first last", true, 1],
  [["closed", "cannot-run"], "blocked", "none none", true, undefined],
])(
  "%j, ten minutes after it has left the first node, is %s",
  (cells, main, parts, isMarked, columns) => {
    const row = {
      id: "web",
      kind: "primitive",
      section: "services",
      about: "",
      cells,
      since: 0,
      cameFrom: "a",
    } as const;
    expect([
      mainCell(row),
      trackParts(row).join(" "),
      isUnusual(row, 600_000),
      wayOf(row, [NODE])?.columns,
    ]).toEqual([main, parts, isMarked, columns]);
  },
);

test.each([
  ["standby", "in standby for 5 s, controller"],
  ["joining", "joining, controller"],
  ["leaving", "shutting down, controller"],
] as const)("a controller in the condition %s", (condition, text) => {
  expect(nodeText({ ...NODE, condition }, 5000)).toBe(text);
});

test.each([
  [-1, "0 s"],
  [60, "1 min"],
  [3600, "1 h"],
  [172_799, "47 h 59 min"],
  [172_800, "2 d"],
])("%d seconds are %s", (seconds, text) => {
  expect(ageText(seconds * 1000)).toBe(text);
});

test("a sentence has room for three names, or for 60 letters", () => {
  expect(["abc", "abcd"].map((names) => subject([...names], "nodes"))).toEqual([
    "a, b and c are",
    "four nodes are",
  ]);
  expect([59, 60, 61].map((letters) => spokenCount(["x".repeat(letters), "b"], 3))).toEqual([
    2, 1, 1,
  ]);
});
