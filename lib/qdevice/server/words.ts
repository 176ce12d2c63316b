/** The words in which both ends of the protocol show their state, as in the originals where those have them. */
import type { HeuristicsResult, QnetdAlgorithm, QnetdTieBreaker } from "../../wire/qnetd.ts";

export const algorithmNames: Readonly<Record<QnetdAlgorithm, string>> = {
  test: "Test",
  ffsplit: "Fifty-Fifty split",
  "2nodelms": "2 Node LMS",
  lms: "LMS",
};

export const NOT_LISTED =
  "The newest corosync.conf that the quorum device has seen does not list this node";

export function tieBreakerText(tieBreaker: QnetdTieBreaker): string {
  return typeof tieBreaker === "number"
    ? `Node with node ID ${tieBreaker}`
    : `Node with ${tieBreaker} node ID`;
}

export function heuristicsText(result: HeuristicsResult | undefined): string {
  return result === undefined ? "Undefined" : result === "pass" ? "Pass" : "Fail";
}
