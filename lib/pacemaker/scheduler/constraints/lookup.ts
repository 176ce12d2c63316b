/** What names in constraints stand for (RULES.md "Names in constraints"). */
import type { ResourceSet } from "../../cib/model.ts";
import { isAnonymousClone, isBundled, leavesOf, topOf } from "../../status/tree.ts";
import type { Rsc } from "../model.ts";
import type { Plan } from "../plan.ts";

/**
 * Returns an instance of the primitive with this id in an anonymous clone. Pacemaker knows the id
 * only from histories on nodes that are up (case promoted-ordering). A constraint would then come
 * and go with a clean-up, or with a guest node that it stops itself.
 */
function clonedPrimitive(plan: Plan, id: string): Rsc | undefined {
  const found = plan.resources
    .flatMap((rsc) => leavesOf(rsc))
    .find((leaf) => leaf.name === id && !leaf.removed && isAnonymousClone(topOf(leaf)));
  const isKnown = plan.options.isOurCluster || plan.historiesNamed(id).length > 0;
  return found !== undefined && (isKnown || isBundled(found)) ? found : undefined;
}

/** Returns the resource that a constraint names. What is inside a clone stands for the clone. */
export function constraintResource(plan: Plan, id: string | undefined): Rsc | undefined {
  if (id === undefined) return undefined;
  const found = plan.find(id) ?? clonedPrimitive(plan, id);
  if (found === undefined) return undefined;
  const top = topOf(found);
  return top.variant === "clone" ? top : found;
}

/** Returns the ids behind a template or tag; undefined if the name is neither. */
export function expansionOf(plan: Plan, id: string): readonly string[] | undefined {
  const { cib } = plan.status;
  return cib.templates.get(id) ?? cib.tags.get(id);
}

/** Expands a name in a constraint to resource ids: itself, or those behind its template or tag. */
export function expandName(plan: Plan, id: string): readonly string[] {
  if (constraintResource(plan, id) !== undefined) return [id];
  return expansionOf(plan, id) ?? [id];
}

/** Returns the members of a set, with templates and tags expanded in place. */
export function expandMembers(plan: Plan, set: ResourceSet): readonly string[] {
  return set.members.flatMap((id) => expandName(plan, id));
}

/** Returns whether a name is a template or a tag and not a resource. */
export function isCollection(plan: Plan, id: string | undefined): id is string {
  if (id === undefined || constraintResource(plan, id) !== undefined) return false;
  return expansionOf(plan, id) !== undefined;
}
