/**
 * Adds orderings, whose actions need not exist yet, with the equivalents that live migration needs (RULES.md "Live
 * migration").
 */
import { isWithin } from "../../status/tree.ts";
import { parseKey, Task } from "../actions/task.ts";
import type { Action, OrderingSide, Rsc } from "../model.ts";
import { Rel } from "../ordering/relation.ts";
import type { Plan } from "../plan.ts";

/** Adds an ordering between any two sides (`Action.side`, `Rsc.side`). */
export function addOrdering(
  plan: Plan,
  first: OrderingSide,
  then: OrderingSide,
  flags: number,
): void {
  if (first.action === undefined && first.rsc === undefined) return;
  if (then.action === undefined && then.rsc === undefined) return;
  plan.orderings.push({ first, then, flags, source: undefined });
  addMigrationEquivalents(plan, first, then, flags);
}

/**
 * Orders a probe before the start and the reload of its resource (or of its clone). There is one such ordering for each
 * resource and node, so consecutive ones share an object.
 */
export function orderProbe(plan: Plan, probe: Action, target: Rsc, flags: number): void {
  if (flags !== Rel.plain) {
    addOrdering(plan, probe.side, target.side(Task.start), flags);
    addOrdering(plan, probe.side, target.side(Task.reload), Rel.plain);
    return;
  }
  const position = plan.orderings.length;
  let fan = target.probeFan;
  if (fan === undefined || fan.position !== position) {
    fan = { position, target, probes: [] };
    target.probeFan = fan;
    plan.probeFans.push(fan);
  }
  fan.probes.push(probe);
}

/** Orders the task of one resource before that of another (or the same). */
export function order(
  plan: Plan,
  first: Rsc,
  firstTask: string,
  then: Rsc,
  thenTask: string,
  flags: number,
): void {
  addOrdering(plan, first.side(firstTask), then.side(thenTask), flags);
}

/** Orders an action before a task of a resource. */
export function orderActionBefore(
  plan: Plan,
  first: Action,
  then: Rsc,
  thenTask: string,
  flags: number,
): void {
  addOrdering(plan, first.side, then.side(thenTask), flags);
}

/** Orders a task of a resource before an action. */
export function orderTaskBefore(
  plan: Plan,
  first: Rsc,
  firstTask: string,
  then: Action,
  flags: number,
): void {
  addOrdering(plan, first.side(firstTask), then.side, flags);
}

function taskOf(side: OrderingSide): string | undefined {
  if (side.action !== undefined) return side.action.task;
  if (side.task !== undefined) return side.task;
  return side.key === undefined ? undefined : parseKey(side.key)?.task;
}

/** Adds orderings for the two halves of a live migration, which the other resource's actions must be ordered against too. */
function addMigrationEquivalents(
  plan: Plan,
  first: OrderingSide,
  then: OrderingSide,
  flags: number,
): void {
  const f = first.rsc;
  const t = then.rsc;
  if (f === undefined || t === undefined || f === t || flags === Rel.none) return;
  if (!f.migratable && !t.migratable) return;
  if (isWithin(f, t) || isWithin(t, f)) return;
  const firstTask = taskOf(first);
  const thenTask = taskOf(then);
  const add = (one: string, two: string, properties: number): void => {
    plan.orderings.push({
      first: f.side(one),
      then: t.side(two),
      flags: properties,
      source: undefined,
    });
  };
  const unlessMigrating = Rel.plain | (f.migratable ? Rel.firstNotMigrating : 0);
  if (firstTask === Task.start && thenTask === Task.start) {
    if (f.migratable && t.migratable) add(Task.migrateFrom, Task.migrateTo, Rel.plain);
    // The starts of a clone follow all of its stops, and so the migrations too.
    const isSameClone = f.parent?.variant === "clone" && f.parent === t.parent;
    if (t.migratable && !isSameClone) add(Task.start, Task.migrateTo, unlessMigrating);
  } else if (firstTask === Task.stop && thenTask === Task.stop && t.migratable) {
    add(Task.stop, Task.migrateTo, unlessMigrating);
    if (t.partialTarget !== undefined) add(Task.stop, Task.migrateFrom, unlessMigrating);
  } else if (firstTask === Task.promote && thenTask === Task.start && t.migratable) {
    add(Task.promote, Task.migrateTo, Rel.plain);
  } else if (firstTask === Task.demote && thenTask === Task.stop && t.migratable) {
    add(Task.demote, Task.migrateTo, Rel.plain);
    if (t.partialTarget !== undefined) add(Task.demote, Task.migrateFrom, Rel.plain);
  }
}
