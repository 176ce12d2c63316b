/** Durations in Quorate's own texts. */
import { expect, test } from "bun:test";
import { durationText } from "../../../lib/base/duration-text.ts";

test.each([
  [800, "measured", "0.8 s"],
  [9960, "measured", "10 s"],
  [119_000, "measured", "119 s"],
  [150_000, "measured", "2.5 min"],
  [150_000, "seconds", "150 s"],
  [150_000, "age", "2 min"],
] as const)("%d ms in the form %s is %s", (ms, form, text) => {
  expect(durationText(ms, form)).toBe(text);
});
