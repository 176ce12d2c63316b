/** Where this tree is meant to do worse than the latest release (versus.ts). The list is emptied after each release. */

export interface Difference {
  readonly reason: string;
  /** Each as `START, EVENT…: MEASURE`. */
  readonly cases: readonly string[];
}

export const DIFFERENCES: readonly Difference[] = [
  {
    reason:
      "Without quorum, the holder repeats its hook 5 s after a join, since the other host may have served alone. If a split comes within that time, the holder has the last word. When it is then stopped, the route returns with the other side's next repeat, after a minute.",
    cases: ["stop6 boot6 cut7 stop7", "stop7 boot7 cut7 stop6"].flatMap((events) =>
      ["address", "unit"].map((thing) => `pair, ${events}: milliseconds without the ${thing}`),
    ),
  },
];
