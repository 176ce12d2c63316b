/** The difference of two texts, as the page shows it. */
import type { DifferenceLine } from "./change/schemas.ts";

/** Reads lines that begin with their mark, as `configurationDifference` and `quorate history diff` write them. */
export function differenceLines(lines: readonly string[]): readonly DifferenceLine[] {
  return lines.map((line) => {
    const mark = line[0] === "-" || line[0] === "+" ? line[0] : " ";
    return { mark, text: line.slice(1) };
  });
}
