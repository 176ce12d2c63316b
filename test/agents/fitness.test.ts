/** What ocf:quorate:Fitness concludes from a series of checks (docs/reference/services.md "Health"). */
import { expect, test } from "bun:test";
import {
  forOthers,
  NO_MEMORY,
  withResult,
  withSilence,
} from "../../agents/ocf/quorate/fitness-verdict.ts";

const FOUND = { "+": "fit", "-": "failing", x: "dead" };

/** One check every 2 s. Returns the memory and the time after each. */
function play(results: string, isHolder: boolean) {
  let memory = NO_MEMORY;
  return [...results].map((one, at) => {
    memory = withResult(memory, 2000 * at, { found: FOUND[one], isHolder, riseMs: 3000 });
    return { memory, now: 2000 * at };
  });
}

test.each([
  ["the holder is fit as soon as it passes", true, "+-+x+", "31303"],
  ["another node needs longer than the holder", false, "+++-+++", "??31113"],
  [
    "a node that flaps attracts nothing for a minute",
    false,
    `-+-${"+".repeat(31)}`,
    `11111${"2".repeat(28)}3`,
  ],
])("%s", (_, isHolder, results, scores) => {
  expect(
    play(results, isHolder)
      .map(({ memory }) => `${memory.score ?? "?"}`[0])
      .join(""),
  ).toBe(scores);
});

test.each([
  ["+".repeat(30), "-", "retry", 0],
  ["+", "-", "retry", 16],
  ["+-+", "-", "retry", 30],
  ["+-+-+", "-", "retry", 60],
  ["+-+", "x", "retry", 30],
  ["+x".repeat(20).concat("+"), "x", "retry", 300],
  ["", "-", "retry", 300],
  ["", "x", "retry", 60],
  ["-", "+", "forget", 600],
])(
  "after %p, a lasting %p leads to %s for the other nodes in %i s",
  (before, lasting, what, seconds) => {
    const told = play(before + lasting.repeat(400), true)
      .slice(before.length)
      .map(({ memory, now }) => forOthers(memory, now));
    expect([told.find(Boolean), 2 * told.findIndex(Boolean)]).toEqual([what, seconds]);
  },
);

test.each([
  ["that has answered", "+", [20, 62, 144]],
  ["that may still be starting", "", [300, 902, 2104]],
])("a silent unit %s is restarted ever more rarely while others pass", (_, before, seconds) => {
  let { memory = NO_MEMORY } = play(before, false).at(-1) ?? {};
  const restarts = [];
  for (let now = 0; restarts.length < 3; now += 2000) {
    const dead = withResult(memory, now, { found: "dead", isHolder: false, riseMs: 3000 });
    memory = withSilence(dead, now, true);
    if (memory.restarts > restarts.length) restarts.push(now / 1000);
  }
  expect(restarts).toEqual(seconds);
});
