/**
 * Adds inputs that an order calls for, but that are missed while the graph is written action by action (RULES.md "Inputs in the graph").
 *
 * Difference: the originals miss them, and so break the order.
 */

import { leavesOf } from "../../status/tree.ts";
import { actionsOfTask } from "../actions/table.ts";
import type { Action, Relation } from "../model.ts";
import { Rel, relate } from "../ordering/relation.ts";
import type { Plan } from "../plan.ts";
import { originalTask } from "../variant/interleave.ts";
import { isInput, printedInputs } from "./inputs.ts";
import type { Synapse } from "./model.ts";

/** A group that can only start in part never completes, so whatever is serialized after it has to wait for the members themselves. */
function serializeParts({ first, then, flags, source }: Relation): void {
  if (first.rsc === undefined || first.rsc.variant === "primitive") return;
  const task = originalTask(first);
  for (const part of leavesOf(first.rsc).flatMap((leaf) => actionsOfTask(leaf, task))) {
    if (part.inGraph) relate(part, then, flags, source);
  }
}

/** Marks the missed inputs of an action, and returns whether there were any. */
function markMissed(action: Action): boolean {
  for (const rel of action.before) {
    if (rel.has(Rel.serialize) && !rel.first.inGraph) serializeParts(rel);
  }
  let hasMissed = false;
  for (const rel of action.before) {
    // Whether the notifications of a clone happen is only known when it is the clone's turn.
    if (rel.printed || rel.source === undefined || !rel.first.inGraph || !isInput(rel)) continue;
    rel.printed = true;
    hasMissed = true;
  }
  return hasMissed;
}

/** Returns the synapses with all inputs. */
export function withMissedInputs(plan: Plan, synapses: readonly Synapse[]): readonly Synapse[] {
  return synapses.map((synapse) => {
    const action = plan.actions[synapse.actions[0]!.id - 1]!;
    return markMissed(action) ? { ...synapse, inputs: printedInputs(action) } : synapse;
  });
}
