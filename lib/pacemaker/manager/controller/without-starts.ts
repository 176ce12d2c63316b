/** Takes starts and promotions out of a plan, with all that comes after them. */
import type { GraphAction, Synapse } from "../../scheduler/graph/model.ts";

export function bringsUp({ kind, operation, attributes }: GraphAction): boolean {
  const meant = operation === "notify" ? attributes.get("CRM_meta_notify_operation") : operation;
  return kind === "rsc_op" && (meant === "start" || meant === "promote");
}

/** Returns the steps that have no such start, and wait for none. */
export function withoutStarts(
  synapses: readonly Synapse[],
  isStart: (action: GraphAction) => boolean = bringsUp,
): readonly Synapse[] {
  const dropped = new Set<number>();
  const isDropped = ({ actions, inputs }: Synapse): boolean =>
    actions.some(isStart) || inputs.some(({ id }) => dropped.has(id));
  let kept = synapses;
  for (let next = kept.filter(isDropped); next.length > 0; next = kept.filter(isDropped)) {
    for (const { id } of next.flatMap(({ actions }) => actions)) dropped.add(id);
    kept = kept.filter(({ actions }) => !actions.some(({ id }) => dropped.has(id)));
  }
  const acts = kept.some(({ actions }) => actions.some(({ kind }) => kind !== "pseudo_event"));
  return acts ? kept : [];
}
