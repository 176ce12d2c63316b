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
  [250, "exact", "0.25 s"],
  [150_000, "exact", "150 s"],
  [12_000, "tenths", "12.0 s"],
  [1500, "hundredths", "1.50 s"],
  [12_000, "offset", "12.0 s"],
  [119_600, "offset", "2 min 0 s"],
  [500, "mark", "0.5 s"],
  [120_000, "mark", "2 min"],
] as const)("%d ms in the form %s is %s", (ms, form, text) => {
  expect(durationText(ms, form)).toBe(text);
});
