/** Clones (assign/RULES.md "Clones"). Promotion is in promotable.ts. */
import { MUST_PROBE } from "../../status/activity.ts";
import { Discovery } from "../../status/node-table.ts";
import { Role } from "../../status/roles.ts";
import { isActive, leavesOf } from "../../status/tree.ts";
import { makeNotifications } from "../actions/notify.ts";
import { byNumber, isOutdated } from "../actions/probes.ts";
import { Task } from "../actions/task.ts";
import {
  addAsDependent,
  addAsPrimary,
  colocationsAsDependent,
  colocationsAsPrimary,
} from "../assign/colocations.ts";
import { mergeDependent } from "../assign/merge.ts";
import { noteScores } from "../assign/notes.ts";
import { routeFrom } from "../assign/routes.ts";
import { order } from "../constraints/ordering.ts";
import { addLocationScores } from "../criteria/criteria.ts";
import type { Node, Rsc } from "../model.ts";
import { Rel } from "../ordering/relation.ts";
import type { Plan, VariantScheduler } from "../plan.ts";
import { makePromoteDemote, makeStartStop } from "./collective-actions.ts";
import { assignInstances, sortInstances } from "./instances.ts";
import { collectiveFlags, evaluateCollective } from "./interleave.ts";
import { addPromotionScores, chooseRoles, resetPriorities } from "./promotable.ts";

function assign(plan: Plan, clone: Rsc, prefer: Node | undefined, final: boolean): undefined {
  if (!clone.unassigned || clone.assigning) return;
  clone.assigning = true;
  if (clone.promotable) addPromotionScores(plan, clone);
  for (const c of colocationsAsDependent(plan, clone)) {
    plan.kind(c.primary).assign(plan, c.primary, prefer, final);
  }
  const asPrimary = colocationsAsPrimary(plan, clone);
  const route = routeFrom(plan, asPrimary, "dependent");
  for (const c of asPrimary) mergeDependent(plan, clone, c, route);
  noteScores(plan, "clone", clone, true);
  clone.children = sortInstances(plan, clone, clone.children);
  const traits = clone.clone!;
  assignInstances(plan, clone, clone.children, traits);
  if (clone.promotable) chooseRoles(plan, clone);
  clone.unassigned = false;
  clone.assigning = false;
}

function createConstraints(plan: Plan, clone: Rsc): void {
  const own = (first: string, then: string, flags: number): void =>
    order(plan, clone, first, clone, then, flags);
  own(Task.stopped, Task.start, Rel.plain);
  own(Task.start, Task.running, Rel.unrunnableBlocks);
  own(Task.stop, Task.stopped, Rel.unrunnableBlocks);
  if (clone.promotable) {
    own(Task.demoted, Task.stop, Rel.plain);
    own(Task.running, Task.promote, Rel.unrunnableBlocks);
  }
  const ordered = clone.clone?.ordered === true;
  if (ordered) clone.children = byNumber(clone);
  clone.children.forEach((instance, i) => {
    plan.kind(instance).createConstraints(plan, instance);
    order(plan, clone, Task.start, instance, Task.start, Rel.unrunnableBlocks | Rel.graphsFirst);
    order(plan, instance, Task.start, clone, Task.running, Rel.graphsThen);
    order(plan, clone, Task.stop, instance, Task.stop, Rel.graphsFirst);
    order(plan, instance, Task.stop, clone, Task.stopped, Rel.graphsThen);
    if (!ordered) return;
    for (const later of clone.children.slice(i + 1)) {
      order(plan, instance, Task.start, later, Task.start, Rel.plain);
      order(plan, later, Task.stop, instance, Task.stop, Rel.plain);
    }
  });
  if (clone.promotable) orderPromotion(plan, clone, own, ordered);
}

function orderPromotion(
  plan: Plan,
  clone: Rsc,
  own: (first: string, then: string, flags: number) => void,
  ordered: boolean,
): void {
  own(Task.stopped, Task.start, Rel.plain);
  own(Task.stopped, Task.promote, Rel.plain);
  own(Task.demoted, Task.stop, Rel.plain);
  own(Task.demoted, Task.start, Rel.plain);
  own(Task.demoted, Task.promote, Rel.plain);
  own(Task.running, Task.promote, Rel.plain);
  own(Task.demote, Task.demoted, Rel.plain);
  let previous: Rsc | undefined;
  for (const instance of clone.children) {
    order(plan, instance, Task.demote, instance, Task.promote, Rel.plain);
    order(plan, clone, Task.promote, instance, Task.promote, Rel.plain);
    order(plan, instance, Task.promote, clone, Task.promoted, Rel.plain);
    if (ordered && previous !== undefined) {
      order(plan, previous, Task.promote, instance, Task.promote, Rel.plain);
    }
    order(plan, clone, Task.demote, instance, Task.demote, Rel.graphsFirst);
    order(plan, instance, Task.demote, clone, Task.demoted, Rel.graphsThen);
    if (ordered && previous !== undefined) {
      order(plan, instance, Task.demote, previous, Task.demote, Rel.plain);
    }
    previous = instance;
  }
}

function createActions(plan: Plan, clone: Rsc): void {
  for (const instance of clone.children) plan.kind(instance).createActions(plan, instance);
  makeStartStop(plan, clone, clone.children);
  if (!clone.promotable) return;
  for (const instance of clone.children) plan.kind(instance).createActions(plan, instance);
  makePromoteDemote(plan, clone);
  resetPriorities(clone);
}

function isKnownOn(instance: Rsc, node: Node): boolean {
  if (instance.known.has(node.index)) return true;
  if (instance.variant === "primitive") return false;
  return leavesOf(instance).some((leaf) => leaf.known.has(node.index));
}

function isPlannedOn(instance: Rsc, node: Node): boolean {
  if (instance.variant === "primitive") return instance.assigned === node;
  return leavesOf(instance).some((leaf) => leaf.assigned === node);
}

/** Returns the instance to probe on a node: one known there, otherwise one that will run there, otherwise the first. */
function instanceToProbe(clone: Rsc, node: Node): Rsc | undefined {
  let planned: Rsc | undefined;
  for (const instance of clone.children) {
    // Once all instances are taken, a further history gets a removed one, which is never probed.
    const isSpare = instance.removed && leavesOf(instance).some((leaf) => isOutdated(leaf, node));
    if (isKnownOn(instance, node) && !(isSpare && !isActive(instance, false))) return instance;
    if (planned === undefined && isPlannedOn(instance, node)) planned = instance;
  }
  return planned ?? clone.children[0];
}

function createProbe(plan: Plan, clone: Rsc, node: Node): boolean {
  if (clone.exclusiveDiscovery) {
    const { allowed } = clone;
    if (!allowed.has(node.index) || allowed.mode(node.index) !== Discovery.exclusive) {
      allowed.remove(node.index);
      if (!node.attributes.has(MUST_PROBE)) return false;
    }
  }
  clone.children = byNumber(clone);
  if (clone.unique) {
    let made = false;
    for (const instance of clone.children) {
      if (plan.kind(instance).createProbe(plan, instance, node)) made = true;
    }
    return made;
  }
  const chosen = instanceToProbe(clone, node);
  return chosen !== undefined && plan.kind(chosen).createProbe(plan, chosen, node);
}

export const clone: VariantScheduler = {
  assign,
  createConstraints,
  createActions,
  createProbe,

  applyLocation(plan, rsc, location) {
    if (location.role === Role.unknown || location.role === rsc.nextRole) {
      addLocationScores(rsc, location);
    }
    for (const c of rsc.children) plan.kind(c).applyLocation(plan, c, location);
  },

  collectAsDependent(plan, rsc, subject, into) {
    addAsDependent(rsc.asDependent, into);
    const { parent } = rsc;
    if (parent !== undefined) plan.kind(parent).collectAsDependent(plan, parent, subject, into);
  },

  collectAsPrimary(plan, rsc, subject, into) {
    addAsPrimary(rsc.asPrimary, into);
    const { parent } = rsc;
    if (parent !== undefined) plan.kind(parent).collectAsPrimary(plan, parent, subject, into);
  },

  flagsOf(plan, action, node) {
    return collectiveFlags(plan, action, action.rsc!.children, node);
  },

  evaluate: evaluateCollective,

  addToGraph(plan, rsc, emit) {
    for (let i = rsc.actions.length - 1; i >= 0; i--) {
      collectiveFlags(plan, rsc.actions[i]!, rsc.children, undefined);
    }
    if (rsc.notify) makeNotifications(plan, rsc, rsc.notifications);
    for (const c of rsc.children) plan.kind(c).addToGraph(plan, c, emit);
    for (let i = rsc.actions.length - 1; i >= 0; i--) emit(rsc.actions[i]!);
  },
};
