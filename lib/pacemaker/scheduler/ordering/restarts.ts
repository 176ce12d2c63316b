/** Decides whether what is ordered after a clone restarts: only if the clone really starts something (RULES.md "How relations settle"). */
import { isTrue } from "../../../base/truth.ts";
import { leavesOf } from "../../status/tree.ts";
import { actionsOfTask } from "../actions/table.ts";
import { Task } from "../actions/task.ts";
import type { Action, Relation } from "../model.ts";
import type { Plan } from "../plan.ts";
import type { Update } from "./blocked.ts";

/** Returns the required starts behind the "running" of a clone or the end of its notifications; none for any other action. */
function startsBehind(first: Action): readonly Action[] {
  if (first.rsc?.variant !== "clone") return [];
  if (first.task !== Task.running && first !== first.rsc.notifications.start?.postDone) return [];
  return leavesOf(first.rsc).flatMap((leaf) =>
    actionsOfTask(leaf, Task.start).filter((start) => !start.optional),
  );
}

/** A running instance that has lost its partner to interleave with is not held up, in the one plan that stops it: case clone-interleave-2. */
function isHeldUp({ runnable, rsc }: Action): boolean {
  return !runnable && (rsc!.assigned !== undefined || rsc!.active.length === 0);
}

/**
 * Returns whether a relation must not require its second action for now, because it follows a clone that starts nothing. It would
 * do so in every new plan. A required action never becomes optional again, so a stopped instance that may yet turn out to have no
 * partner does not count until partners are known.
 */
export function withholdsRestart(plan: Plan, rel: Relation): boolean {
  const starts = startsBehind(rel.first);
  if (starts.length === 0) return false;
  const mayLackPartner = !plan.partnersKnown && isTrue(rel.first.rsc!.meta.get("interleave"));
  const isWithheld = starts.every(
    (start) => isHeldUp(start) || (mayLackPartner && start.rsc!.active.length === 0),
  );
  if (isWithheld) plan.withheldRestarts.add(rel);
  return isWithheld;
}

/** An instance that loses its partner may be the partner of another one, whose clone has had its turn. */
function settlePartners(plan: Plan, update: Update): void {
  const clones = new Set([...plan.withheldRestarts].map(({ first }) => first.rsc!));
  const starts = [...clones].flatMap((clone) => actionsOfTask(clone, Task.start));
  const instances = [...clones].flatMap((clone) => leavesOf(clone));
  const countAssigned = (): number => instances.filter((rsc) => rsc.assigned !== undefined).length;
  let before: number;
  do {
    before = countAssigned();
    for (const start of starts) update(plan, start);
  } while (countAssigned() < before);
  plan.partnersKnown = true;
}

/** Applies the withheld relations whose clone does start something. Returns whether there were any. */
export function releaseRestarts(plan: Plan, update: Update): boolean {
  if (!plan.partnersKnown) settlePartners(plan, update);
  const due = [...plan.withheldRestarts].filter((rel) => !withholdsRestart(plan, rel));
  for (const rel of due) {
    plan.withheldRestarts.delete(rel);
    update(plan, rel.then);
  }
  return due.length > 0;
}
