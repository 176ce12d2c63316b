/** The heading above what needs a person. */

import type { Snapshot } from "./now/snapshot-schema.ts";
import { capital, numberWord } from "./now/words.ts";

/** Returns "Two things need you" or, if nothing does, whether a node may fail. */
export function needsText({ concerns, outlooks }: Pick<Snapshot, "concerns" | "outlooks">): string {
  const count = concerns.length;
  if (count > 0)
    return `${capital(numberWord(count))} ${count === 1 ? "thing needs" : "things need"} you`;
  if (outlooks.length === 0) return "Nothing needs you";
  return outlooks.every(({ isSafe }) => isSafe)
    ? "Any one node may fail"
    : "Not every node may fail";
}
