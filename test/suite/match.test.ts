/** The walkthrough must pass on every day of the month. */
import { expect, test } from "bun:test";
import { compare } from "../e2e/match.ts";

test.each(["Fri Jan  1 01:11:49 2027", "Thu Dec 31 23:59:59 2026"])("%s is a date", (date) => {
  expect(compare(`Last updated: ${date}`, "Last updated: {date}").difference).toBeUndefined();
});
