/** What the screen "What if" shows: what would happen, and where everything would be afterwards. */
import type { TimetableView } from "../timetable.ts";

/** Nodes that stay together. */
export interface PredictedSide {
  readonly nodes: readonly string[];
  readonly isQuorate: boolean;
  /** Its votes, and what it does: "2 of 3 votes: goes on". */
  readonly text: string;
}

export type PredictedCell = "started" | "promoted" | "unpromoted" | "none";

/** Where a service is afterwards. */
export interface PredictedRow {
  readonly id: string;
  /** In the order of the nodes. */
  readonly cells: readonly PredictedCell[];
  /** Where it is now. */
  readonly before: readonly PredictedCell[];
}

export interface PredictedLoss {
  readonly id: string;
  /** Why it does not come back. */
  readonly reason: string;
}

/** What happens if yet another node dies afterwards. */
export interface PredictedNext {
  readonly node: string;
  readonly text: string;
  readonly isBad: boolean;
}

export interface Prediction {
  readonly headline: string;
  readonly detail: string;
  /** Dangers, such as a service that would run twice. */
  readonly warnings: readonly string[];
  /** Empty unless the cluster is split or has lost votes. */
  readonly sides: readonly PredictedSide[];
  readonly timetable: TimetableView;
  readonly nodes: readonly { readonly name: string; readonly isUp: boolean }[];
  readonly rows: readonly PredictedRow[];
  readonly losses: readonly PredictedLoss[];
  readonly next: readonly PredictedNext[];
  /** The same in a shell; undefined if no command can do it. */
  readonly command?: string;
}
