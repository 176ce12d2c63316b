/** What the screen "Why" shows, and what scripts get from /api/why/RESOURCE. Times are in epoch milliseconds. */
import type { NodeStateName } from "../../pacemaker/explain/explanation.ts";
import type { Advice } from "../snapshot.ts";

/** A column: a node, and what the cluster thinks of it for this resource. */
export interface WhyNode {
  readonly name: string;
  /** "usable", or why nothing can run there now. */
  readonly state: NodeStateName | "usable";
  readonly isChosen: boolean;
  /** It is running there now. */
  readonly isCurrent: boolean;
  /** The sum of what the factors add; missing if no constraint allows the node. ±1000000 stands for ±INFINITY. */
  readonly score?: number;
  /** Nothing speaks against the node itself, but an obstacle holds the resource back. */
  readonly isHeld: boolean;
  /** What follows from that, in a few words: "next, 3 behind". */
  readonly result: string;
}

/** A row: one rule, and what it adds to the score of each node. */
export interface WhyFactor {
  readonly title: string;
  readonly detail: string;
  /** In the order of the nodes. */
  readonly changes: readonly number[];
}

/** Something that an administrator can do. */
export interface WhyOption {
  readonly title: string;
  /** What it costs, and what it leaves behind. */
  readonly text: string;
  /** All of it is necessary, in this order. */
  readonly advice: readonly Advice[];
}

export interface WhyObstacle {
  readonly text: string;
  readonly advice: readonly Advice[];
}

/** A resource that goes along. */
export interface WhyCompanion {
  readonly id: string;
  readonly text: string;
  /** Where it is running. */
  readonly nodes: readonly string[];
}

export interface WhyMove {
  readonly at: number;
  readonly text: string;
}

/** A resource that the same name stands for: a member of the group, or an instance of the clone. */
export interface WhyPart {
  readonly id: string;
  readonly isRunning: boolean;
}

export interface WhyView {
  /** The primitive or instance that is explained. */
  readonly resource: string;
  /** The groups and clones that it is in, the outermost first. */
  readonly within: readonly string[];
  /** Everything that the name stands for, if that is more than one. */
  readonly parts: readonly WhyPart[];
  readonly headline: string;
  readonly detail: string;
  readonly obstacles: readonly WhyObstacle[];
  readonly nodes: readonly WhyNode[];
  readonly factors: readonly WhyFactor[];
  /** Why it is promoted or not; "" if it has no such role. */
  readonly promotion: string;
  /** The last failure on each node, in words. */
  readonly failures: readonly string[];
  readonly options: readonly WhyOption[];
  /** In the sequence in which they start, with the resource itself. */
  readonly companions: readonly WhyCompanion[];
  readonly companionText: string;
  /** The newest first. */
  readonly moves: readonly WhyMove[];
  /** The same in a shell. */
  readonly command: string;
}

/** Returns what one rule adds, as people read it. */
export function changeText(change: number): string {
  if (change >= 1_000_000) return "always";
  if (change <= -1_000_000) return "never";
  return change > 0 ? `+${change}` : String(change).replace("-", "−");
}
