/** Where this tree is meant to do worse than the latest release (versus.ts). The list is emptied after each release. */

export interface Difference {
  readonly reason: string;
  /** Each as `START, EVENT…: MEASURE`. */
  readonly cases: readonly string[];
}

export const DIFFERENCES: readonly Difference[] = [];
