/** The lines of the board: between which nodes a resource can run, and the way that it came. */
import type { CellCondition, NodeRow, ResourceRow } from "./now/snapshot-schema.ts";

/** Where a cell is on its line: at one of the ends, between them, outside, or the only one. */
export type TrackPart = "first" | "middle" | "last" | "alone" | "none";

/** Returns the part of the line in each cell. */
export function trackParts({ cells }: ResourceRow): readonly TrackPart[] {
  const isStop = cells.map((cell) => cell !== "cannot-run" && cell !== "closed");
  const [first, last] = [isStop.indexOf(true), isStop.lastIndexOf(true)];
  return cells.map((_, i) => {
    if (i < first || i > last || first < 0) return "none";
    if (first === last) return "alone";
    return i === first ? "first" : i === last ? "last" : "middle";
  });
}

/** What there is to say about a resource, the most important first. */
const IMPORTANCE: readonly CellCondition[] = [
  "failed",
  "blocked",
  "stopped-by-hand",
  "unmanaged",
  "starting",
  "stopping",
  "promoted",
  "started",
  "unpromoted",
  "can-run",
];

/** Returns the cells as they are shown: a resource that no node can run has a mark on the first node that is there. */
export function shownCells({ cells }: Pick<ResourceRow, "cells">): readonly CellCondition[] {
  const at = cells.indexOf("cannot-run");
  return at < 0 || cells.some((cell) => IMPORTANCE.includes(cell))
    ? cells
    : cells.with(at, "blocked");
}

/** Returns how a resource is; undefined for groups, which have no cells of their own. */
export function mainCell(row: Pick<ResourceRow, "cells">): CellCondition | undefined {
  const cells = shownCells(row);
  return IMPORTANCE.find((condition) => cells.includes(condition));
}

/** The way of a resource that has moved: the column where it ends, and how many columns to the left it began (negative: right). */
export interface Way {
  readonly to: number;
  readonly columns: number;
}

/** Returns the way of a recent move; undefined if there was none, or if it cannot be drawn. */
export function wayOf(
  { cells, cameFrom }: ResourceRow,
  nodes: readonly NodeRow[],
): Way | undefined {
  const from = nodes.findIndex(({ id }) => id === cameFrom);
  const ends = (["promoted", "started", "starting"] as const).map((cell) => cells.indexOf(cell));
  const to = ends.find((at) => at >= 0);
  return from < 0 || to === undefined || to === from ? undefined : { to, columns: to - from };
}

/** How long something counts as new. */
const NEW_MS = 600_000;

/** Returns whether a resource has changed lately. */
export const isNew = ({ since }: ResourceRow, now: number) =>
  since !== undefined && now - since < NEW_MS;

const UNUSUAL: ReadonlySet<string> = new Set([
  "failed",
  "blocked",
  "starting",
  "stopping",
  "unmanaged",
  "stopped-by-hand",
]);

/** Returns whether a resource is worth a look: it moved lately, does not run, or is not left alone by trouble. */
export function isUnusual(row: ResourceRow, now: number): boolean {
  const { cells } = row;
  if (cells.length === 0) return false;
  const runs = cells.some((cell) => ["started", "promoted", "unpromoted"].includes(cell));
  return !runs || isNew(row, now) || cells.some((cell) => UNUSUAL.has(cell));
}
