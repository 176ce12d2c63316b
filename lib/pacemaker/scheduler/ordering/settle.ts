/**
 * The fixpoint: relations change what is required and what can run until nothing changes any more (RULES.md "How relations
 * settle"). Only this file and its helpers in this folder change flags after creation.
 */
import { assert } from "../../../base/assert.ts";
import { table } from "../../../base/table.ts";
import { Role } from "../../status/roles.ts";
import { isWithin } from "../../status/tree.ts";
import { actionsOfTask, findActions } from "../actions/table.ts";
import { notifyKey, Task } from "../actions/task.ts";
import { singleLocation } from "../assign/tables.ts";
import { type Action, Flag, type Node, type Relation, type Rsc } from "../model.ts";
import type { Plan, RelationChange } from "../plan.ts";
import { hasRequiredPart } from "../variant/interleave.ts";
import { blockDependents } from "./blocked.ts";
import { Rel, relate } from "./relation.ts";
import { releaseRestarts, withholdsRestart } from "./restarts.ts";

/** The maximum depth of nested updates. No schedule needs this many, so exceeding it means a bug. */
const MAX_DEPTH = 5_000;

const completionTasks = table<string>({
  stop: Task.stopped,
  stopped: Task.stopped,
  start: Task.running,
  running: Task.running,
  promote: Task.promoted,
  promoted: Task.promoted,
  demote: Task.demoted,
  demoted: Task.demoted,
});

/** Returns the action that others have to wait for: for a collective's action, its completion ("…ed"). */
function completionOf(first: Action): Action {
  const { rsc } = first;
  if (rsc === undefined || rsc.variant === "primitive" || first.intervalMs > 0) return first;
  const completed = completionTasks[first.task];
  if (completed === undefined) return first;
  const notifies = rsc.notify && (rsc.variant === "clone" || rsc.variant === "bundle");
  if (!notifies) return actionsOfTask(rsc, completed)[0] ?? first;
  return findActions(rsc, notifyKey(rsc.id, "confirmed-post", completed))[0] ?? first;
}

/** Returns the node on which an action takes place, for comparing the two sides. */
function nodeOf(action: Action): Node | undefined {
  const { rsc } = action;
  if (rsc?.variant === "group" && action.task === Task.start) {
    return singleLocation(rsc, false) ?? action.node;
  }
  return action.node;
}

/** Returns the flags of an action as the other side sees them. */
function seenFlags(plan: Plan, action: Action, node: Node | undefined): number {
  const { rsc } = action;
  if (rsc === undefined) return action.flags;
  const kind = plan.kind(rsc);
  const anywhere = kind.flagsOf(plan, action, undefined);
  if (node === undefined || rsc.variant !== "clone") return anywhere;
  return kind.flagsOf(plan, action, node) | (anywhere & Flag.runnable);
}

/** Lets the kind of `owner` apply one property. */
function applyTo(
  plan: Plan,
  owner: Rsc,
  rel: Relation,
  first: Action,
  node: Node | undefined,
  firstFlags: number,
  filter: number,
  property: number,
  change: RelationChange,
): void {
  const made = plan.kind(owner).evaluate(plan, {
    first,
    then: rel.then,
    node,
    firstFlags,
    filter,
    property,
    source: rel.source,
  });
  change.first ||= made.first;
  change.then ||= made.then;
}

/** The properties that `then`'s resource applies, in order, with the flags that they may read. */
const thenProperties: readonly { readonly property: number; readonly filter: number }[] = [
  { property: Rel.firstImpliesThen, filter: Flag.optional },
  { property: Rel.restart, filter: Flag.optional | Flag.runnable },
  { property: Rel.thenImpliesFirst, filter: Flag.optional },
  { property: Rel.promotedImpliesFirst, filter: Flag.optional },
  { property: Rel.minimumRunnable, filter: Flag.runnable },
  { property: Rel.nestedRemote, filter: Flag.runnable },
  { property: Rel.unrunnableBlocks, filter: Flag.runnable },
  { property: Rel.unmigratableBlocksFirst, filter: Flag.runnable },
  { property: Rel.unrunnableUnmasksThen, filter: Flag.runnable },
  { property: Rel.plain, filter: Flag.runnable },
  { property: Rel.asymmetric, filter: Flag.runnable },
];

/** Applies a property to an action without a resource. */
function applyWithoutResource(rel: Relation, property: number, firstFlags: number): RelationChange {
  const { then } = rel;
  const before = then.flags;
  switch (property) {
    case Rel.firstImpliesThen:
      if ((firstFlags & Flag.optional) === 0) then.optional = false;
      break;
    case Rel.unrunnableBlocks:
      if ((firstFlags & Flag.runnable) === 0) then.runnable = false;
      break;
    case Rel.minimumRunnable:
      if ((firstFlags & Flag.runnable) !== 0) {
        then.runnableFirsts++;
        if (then.runnableFirsts >= then.requiredRunnable) then.runnable = true;
      }
      // The change is determined at the end of the update.
      return { first: false, then: false };
  }
  return { first: false, then: then.flags !== before };
}

function applyBack(
  plan: Plan,
  rel: Relation,
  node: Node | undefined,
  firstFlags: number,
  change: RelationChange,
): void {
  const { first } = rel;
  if (first.rsc !== undefined) {
    applyTo(
      plan,
      first.rsc,
      rel,
      first,
      node,
      firstFlags,
      Flag.optional,
      Rel.thenImpliesFirst,
      change,
    );
  } else if ((firstFlags & Flag.optional) === 0 && first.runnable) {
    first.runnable = false;
    change.first = true;
  }
}

/** Returns whether a relation makes its second action impossible, because the first is the stop of a blocked resource. */
export function waitsForBlockedStop(rel: Relation): boolean {
  const { first } = rel;
  return (
    rel.has(Rel.firstImpliesThen | Rel.thenImpliesFirst | Rel.restart) &&
    first.rsc !== undefined &&
    !first.rsc.managed &&
    first.rsc.blocked &&
    !first.runnable &&
    first.task === Task.stop
  );
}

function evaluate(plan: Plan, rel: Relation, firstFlags: number): RelationChange {
  const change: RelationChange = { first: false, then: false };
  const { first, then } = rel;
  let { node } = then;
  if (rel.has(Rel.firstImpliesThenSameNode)) {
    rel.flags = (rel.flags & ~Rel.firstImpliesThenSameNode) | Rel.firstImpliesThen;
    node = first.node;
  }
  for (const { property, filter } of thenProperties) {
    if ((rel.flags & property) === 0) continue;
    const isUp = (firstFlags & Flag.runnable) !== 0;
    if (property === Rel.firstImpliesThen && isUp && withholdsRestart(plan, rel)) continue;
    if (property === Rel.thenImpliesFirst) {
      applyBack(plan, rel, node, firstFlags, change);
      continue;
    }
    if (then.rsc === undefined) {
      const made = applyWithoutResource(rel, property, firstFlags);
      change.then ||= made.then;
      continue;
    }
    let asked: number = property;
    if (property === Rel.nestedRemote) {
      if ((firstFlags & Flag.runnable) === 0 && (first.rsc?.active.length ?? 0) > 0) {
        rel.flags = Rel.none;
        return change;
      }
      asked = Rel.unrunnableBlocks;
    }
    applyTo(plan, then.rsc, rel, first, node, firstFlags, filter, asked, change);
  }
  if (first.runnable && rel.has(Rel.graphsThen) && !first.optional) then.alwaysInGraph = true;
  if (rel.has(Rel.graphsFirst) && !then.optional) first.alwaysInGraph = true;
  if (waitsForBlockedStop(rel) && then.runnable) {
    then.runnable = false;
    change.then = true;
  }
  return change;
}

function updateAfter(plan: Plan, action: Action): void {
  for (let i = action.after.length - 1; i >= 0; i--) updateAction(plan, action.after[i]!.then);
}

/** Applies one relation; returns whether `then` changed. */
function applyRelation(plan: Plan, rel: Relation): boolean {
  const { first, then } = rel;
  if (rel.flags === Rel.none) return false;
  const firstNode = nodeOf(first);
  const thenNode = nodeOf(then);
  if (
    rel.has(Rel.sameNode) &&
    firstNode !== undefined &&
    thenNode !== undefined &&
    firstNode !== thenNode
  ) {
    rel.flags = Rel.none;
    return false;
  }
  if (rel.has(Rel.thenCancelsFirst) && !then.optional) {
    first.optional = true;
    if (first.task === Task.reload && first.rsc !== undefined) first.rsc.reload = false;
  }
  const related =
    first.rsc !== undefined && then.rsc !== undefined && isWithin(then.rsc, first.rsc);
  const effective =
    first.rsc !== undefined && then.rsc !== undefined && !related ? completionOf(first) : first;
  if (effective !== first) {
    if (!relate(effective, then, rel.flags, rel.source)) return false;
    rel.flags = Rel.none;
    return true;
  }
  const firstFlags = seenFlags(plan, first, thenNode);
  if (then.rsc !== undefined) seenFlags(plan, then, firstNode);
  const change = evaluate(plan, rel, firstFlags);
  if (change.first) {
    updateAfter(plan, first);
    updateAction(plan, first);
  }
  return change.then;
}

/** Returns whether the flags of an action depend on parts of its resource. */
function isCollective(action: Action): boolean {
  return action.rsc !== undefined && action.rsc.variant !== "primitive";
}

/**
 * Returns whether a relation only puts two actions in sequence, as most do (a probe and a start). It changes neither of them,
 * nor the flags that they derive from their parts. Clones of groups and bundles are excluded, because their parts have parts
 * themselves.
 */
function isSequenceOnly(rel: Relation): boolean {
  if (rel.flags !== Rel.plain || isCollective(rel.first)) return false;
  const { rsc } = rel.then;
  if (rsc === undefined || rsc.variant === "primitive" || rsc.variant === "group") return true;
  return rsc.variant === "clone" && rsc.children[0]?.variant === "primitive";
}

/**
 * Whether an action has to check its parts for the next relation that only gives a sequence: yes, no, or only on the node of
 * the first action.
 */
type PartCheck = "due" | "done" | "on node";

/** Does all that a mere sequence requires: its second action checks its parts, only once while nothing else happens. */
function checkParts(plan: Plan, { first, then }: Relation, check: PartCheck): PartCheck {
  if (check === "done" || !isCollective(then)) return "done";
  seenFlags(plan, then, nodeOf(first));
  if (check === "on node") return check;
  // The action on the node can be required even if the newest one, wherever it is, is not.
  return then.rsc!.variant === "clone" && then.optional && hasRequiredPart(then)
    ? "on node"
    : "done";
}

/** Updates an action according to everything before it, and then everything after it. */
export function updateAction(plan: Plan, then: Action): void {
  plan.updateDepth++;
  assert(plan.updateDepth < MAX_DEPTH, `ordering does not settle at ${then.key}`);
  const before = then.flags;
  if (then.requiredRunnable > 0) {
    then.runnableFirsts = 0;
    then.runnable = false;
  }
  let changed = false;
  let check: PartCheck = "due";
  for (let i = then.before.length - 1; i >= 0; i--) {
    const rel = then.before[i]!;
    if (isSequenceOnly(rel)) {
      check = checkParts(plan, rel, check);
      continue;
    }
    check = "due";
    if (applyRelation(plan, rel)) changed = true;
  }
  if (then.requiredRunnable > 0) changed = then.flags !== before;
  if (changed) {
    if ((before & Flag.runnable) !== 0 && !then.runnable) blockDependents(plan, then, updateAction);
    updateAction(plan, then);
    updateAfter(plan, then);
  }
  plan.updateDepth--;
}

/**
 * Requires the promotion of every instance that really starts. Otherwise an order would restart a promoted instance and leave it
 * unpromoted. Whether a start can run is only known once everything else has settled. Returns whether there was any.
 */
function requirePromotions(plan: Plan): boolean {
  const isDue = ({ task, optional, rsc, node }: Action): boolean =>
    task === Task.promote &&
    optional &&
    rsc?.variant === "primitive" &&
    rsc.managed &&
    rsc.nextRole === Role.promoted &&
    node !== undefined &&
    actionsOfTask(rsc, Task.start, node).some((start) => start.runnable && !start.optional);
  const due = plan.actions.filter(isDue);
  for (const promote of due) {
    promote.optional = false;
    updateAction(plan, promote);
    updateAfter(plan, promote);
  }
  return due.some((promote) => !promote.optional);
}

/** Settles all flags: blocked colocations first, then every action, newest first. */
export function settleFlags(plan: Plan, afterBlocking: () => void): void {
  plan.update = (action) => updateAction(plan, action);
  const count = plan.actions.length;
  for (let i = count - 1; i >= 0; i--) blockDependents(plan, plan.actions[i]!, updateAction);
  afterBlocking();
  for (let i = count - 1; i >= 0; i--) {
    const action = plan.actions[i]!;
    if (action.before.length > 0 || action.requiredRunnable > 0) updateAction(plan, action);
  }
  while (releaseRestarts(plan, updateAction) || requirePromotions(plan));
}
