/**
 * A side that must stop makes its plans without waiting for operations. Such a plan repeats a start that is under way, and does not keep
 * what is optionally ordered after it. So its starts wait here, until the result of that one replaces the plan.
 */
import type { CibDoc } from "../../cib/document.ts";
import type { GraphAction } from "../../scheduler/graph/model.ts";
import { relationsIn } from "./relations.ts";
import { BRINGS_UP } from "./stopping-units.ts";
import type { Unfinished } from "./unfinished.ts";

/** What another plan has sent. Both are undefined if this controller has not seen the instruction. */
export type EarlierOperation = Pick<Unfinished, "operation" | "resource">;

export function waitsForEarlierStart(
  doc: CibDoc,
  { operation, primitive }: GraphAction,
  earlier: () => readonly EarlierOperation[],
): boolean {
  if (primitive === undefined || !BRINGS_UP.includes(operation)) return false;
  const circleOf = (id: string): string => relationsIn(doc).circleOf(id);
  return earlier().some(
    (one) =>
      one.resource === undefined ||
      (BRINGS_UP.includes(one.operation!) && circleOf(one.resource) === circleOf(primitive.id)),
  );
}
