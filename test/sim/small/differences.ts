/** Where this tree is meant to do worse than the latest release (versus.ts). The list is emptied after each release. */

export interface Difference {
  readonly reason: string;
  /** Each as `START, EVENT…: MEASURE`. */
  readonly cases: readonly string[];
}

export const DIFFERENCES: readonly Difference[] = [
  {
    reason:
      "A device's list of hosts is read before a fencing, so the node that is cut off has the time to stop its services before it is reset.",
    cases: [
      "fenced, cut6to7: stop of db",
      "promotable, cut6to7: demote of p1",
      "promotable, cut6to7: stop of p1",
      "promotable, cut7and8: stop of p1",
    ],
  },
];
