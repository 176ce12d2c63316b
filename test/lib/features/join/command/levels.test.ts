import { expect, test } from "bun:test";
import { levelRefusal } from "../../../../../lib/features/join/command/levels.ts";

const speaking = (lowest: number) => ({
  version: `0.${lowest - 2}.0`,
  lowest,
  highest: lowest + 1,
});
const request = (lowest: number) => ({ name: "new", force: true, program: speaking(lowest) });
const at = (level: number) => ({ level, programs: new Map([["member", speaking(6)]]) });

test.each([
  [6, 6],
  [6, 7],
  [5, 6],
  [7, 7],
])("a host whose lowest level is %p joins at level %d", (lowest, level) => {
  expect(levelRefusal(request(lowest), at(level))).toBeUndefined();
});

test.each([
  [5, 7, /levels 5 to 6, .* "quorate protocol lower 6"/],
  [4, 6, /levels 4 to 5, .* Upgrade Quorate on new$/],
  [7, 6, /levels 7 to 8, .* at level 6. Install the nodes' version/],
  [8, 7, /levels 8 to 9, .* at level 7. Install the nodes' version/],
])("a host whose lowest level is %p is refused at level %d", (lowest, level, why) => {
  expect(levelRefusal(request(lowest), at(level))).toMatch(why);
});

test("no host joins while the level is unknown", () => {
  expect(levelRefusal(request(6), undefined)).toContain("is not known");
});
