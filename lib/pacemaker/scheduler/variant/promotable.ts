/** Which instances of a promotable clone are promoted (assign/RULES.md "Promotion"). */

import { addScores, INFINITY, parseScore, type Score } from "../../../base/score.ts";
import { mergeSort } from "../../../base/sorting.ts";
import { Role, roleText } from "../../status/roles.ts";
import { currentNode, leavesOf, roleOf, topOf, withoutInstance } from "../../status/tree.ts";
import type { Cause } from "../api.ts";
import { applyColocation } from "../assign/apply.ts";
import { colocationsAsDependent, colocationsAsPrimary, influences } from "../assign/colocations.ts";
import { factorOf, mergeScores } from "../assign/merge.ts";
import { routeFrom } from "../assign/routes.ts";
import { banEverywhere, hasHost, isUsable, singleLocation } from "../assign/tables.ts";
import { colocationCause, traceChanges, traceRole } from "../causes.ts";
import type { Node, Rsc, TicketUse } from "../model.ts";
import type { Plan } from "../plan.ts";
import { instanceComparator } from "./instances.ts";

/** Returns the part that corresponds to this one, in whichever instance is active on the node. */
function activeTwin(rsc: Rsc, node: Node): Rsc | undefined {
  for (const leaf of leavesOf(topOf(rsc))) {
    if (leaf.name === rsc.name && leaf.active.includes(node)) return leaf;
  }
  return undefined;
}

function isKnownAnywhere(rsc: Rsc): boolean {
  return rsc.known.size > 0;
}

/** Returns whether a promotion score on a node applies to this instance. */
function scoreApplies(rsc: Rsc, node: Node): boolean {
  const { allowed } = rsc;
  if (!allowed.has(node.index) || allowed.score(node.index) < 0) return false;
  if (!rsc.unique) {
    const twin = activeTwin(rsc, node);
    if (twin === rsc) return true;
    if (twin === undefined) {
      const known = leavesOf(topOf(rsc)).some(
        (leaf) => leaf.name === rsc.name && leaf.known.has(node.index),
      );
      if (known) return true;
    }
  }
  if (rsc.active.length === 0 && !isKnownAnywhere(rsc)) return true;
  return rsc.known.has(node.index) || rsc.active.includes(node);
}

/** Returns the node whose attributes hold the promotion score. */
function attributeNode(rsc: Rsc, node: Node): Node | undefined {
  if (rsc.meta.get("container-attribute-target") !== "host" || !node.isGuest) return node;
  const launcher = node.connection?.launcher;
  if (launcher === undefined) return node;
  return rsc.unassigned ? currentNode<Node>(launcher) : launcher.assigned;
}

/** Returns the attribute in which the agent of a primitive keeps its promotion score for a node. */
export function promotionAttribute(
  rsc: Rsc,
  node: Node,
): { name: string; text: string | undefined } {
  const attributes = attributeNode(rsc, node)?.attributes;
  const own = `master-${rsc.historyId ?? rsc.id}`;
  const name = rsc.unique || attributes?.has(own) ? own : `master-${withoutInstance(rsc.id)}`;
  return { name, text: attributes?.get(name) };
}

/** Returns the promotion score of an instance on a node; undefined if there is none. */
export function promotionScore(rsc: Rsc, node: Node): Score | undefined {
  if (rsc.children.length > 0) {
    let sum: Score | undefined;
    for (const member of rsc.children) {
      const score = promotionScore(member, node);
      if (score !== undefined) sum = (sum ?? 0) + score;
    }
    return sum;
  }
  const { text } = promotionAttribute(rsc, node);
  // Checked last, because it examines all other instances.
  if (text === undefined || !scoreApplies(rsc, node)) return undefined;
  return parseScore(text) ?? 0;
}

/** Adds promotion scores to node scores and priorities, once for each clone. */
export function addPromotionScores(plan: Plan, clone: Rsc): void {
  if (clone.promotionScoresAdded) return;
  clone.promotionScoresAdded = true;
  const add = (): void => {
    for (const instance of clone.children) {
      for (const node of plan.nodesByIndex) {
        if (!instance.allowed.has(node.index) || !isUsable(node)) continue;
        const score = promotionScore(instance, node);
        if (score === undefined) continue;
        if (score > 0) instance.allowed.add(node.index, score);
        if (score > instance.priority) instance.priority = score;
      }
    }
  };
  traceChanges(plan, clone, () => ({ kind: "promotion-score" }), add);
}

function startedBecomesUnpromoted(rsc: Rsc): void {
  if (rsc.role === Role.started) rsc.role = Role.unpromoted;
  for (const c of rsc.children) startedBecomesUnpromoted(c);
}

/** Adds the locations of a resource that have the role Promoted to the priority of an instance. */
function addPromotedLocations(plan: Plan, instance: Rsc, rsc: Rsc, node: Node): void {
  let total = 0;
  const before = instance.priority;
  for (const location of rsc.locations) {
    if (location.role !== Role.promoted) continue;
    for (const entry of location.nodes) {
      if (entry.node !== node) continue;
      const soFar = addScores(before, total);
      total = addScores(total, entry.score);
      const cause = { kind: "location", constraint: location.id } as const;
      traceRole(plan, instance, () => cause, soFar, addScores(before, total));
    }
  }
  instance.priority = addScores(before, total);
}

/** Sets how much an instance should be promoted on its assigned node. */
function setPriority(plan: Plan, clone: Rsc, instance: Rsc): void {
  startedBecomesUnpromoted(instance);
  instance.promotionPriority = 0;
  const node = singleLocation(instance, false);
  if (node === undefined) return;
  const next = roleOf(instance, false);
  switch (next) {
    case Role.started:
    case Role.unknown:
      instance.priority = promotionScore(instance, node) ?? -1;
      break;
    case Role.unpromoted:
    case Role.stopped:
      instance.priority = -INFINITY;
      break;
  }
  const score = instance.priority;
  const isForbidden = next === Role.unpromoted || next === Role.stopped;
  traceRole(
    plan,
    instance,
    () => (isForbidden ? { kind: "next-role", role: roleText(next) } : { kind: "promotion-score" }),
    undefined,
    score,
  );
  for (const rsc of [instance, clone]) addPromotedLocations(plan, instance, rsc, node);
  for (const c of colocationsAsDependent(plan, instance)) {
    const before = instance.priority;
    applyColocation(plan, instance, c.primary, c);
    traceRole(plan, instance, () => colocationCause(c, "dependent"), before, instance.priority);
  }
  const isFurther =
    roleOf(instance, true) !== Role.promoted || singleLocation(instance, true) !== node;
  if (
    plan.unguarded.includes(node) &&
    isFurther &&
    leavesOf(instance).some((r) => r.needsFencing)
  ) {
    traceRole(plan, instance, () => ({ kind: "unguarded" }), instance.priority, -INFINITY);
    instance.priority = -INFINITY;
  }
  instance.promotionPriority = next === Role.promoted ? INFINITY : instance.priority;
}

/** Returns the ticket that keeps all instances from being promoted. */
function forbiddingTicket(clone: Rsc): TicketUse | undefined {
  return clone.ticketUses.find(
    (use) => use.role === Role.promoted && (!use.granted || use.standby),
  );
}

/**
 * Adds the promotion priorities to the scores of the clone, which decide together, with the preferences of what depends on the
 * promoted role.
 */
function combineScores(plan: Plan, clone: Rsc): void {
  const candidates = clone.children.flatMap((instance) => {
    const node = singleLocation(instance, false);
    if (node === undefined || instance.promotionPriority < 0) return [];
    return [{ instance, node, score: instance.promotionPriority }];
  });
  const trace = (cause: Cause): void => {
    for (const candidate of candidates) {
      const score = clone.allowed.score(candidate.node.index);
      traceRole(plan, candidate.instance, () => cause, candidate.score, score);
      candidate.score = score;
    }
  };
  for (const { instance, node } of candidates) {
    if (clone.allowed.has(node.index)) clone.allowed.add(node.index, instance.promotionPriority);
  }
  trace({ kind: "collective", of: clone.id });
  const asPrimary = colocationsAsPrimary(plan, clone).filter(
    (c) => c.primaryRole === Role.promoted,
  );
  const route = routeFrom(plan, asPrimary, "dependent");
  for (const c of asPrimary) {
    if (!influences(c)) continue;
    clone.allowed = mergeScores(plan, c.dependent, clone, clone.allowed, c, factorOf(c), {
      nonNegative: true,
      active: true,
      route,
    });
    trace(colocationCause(c, "primary"));
  }
  const ticket = forbiddingTicket(clone);
  if (ticket === undefined) return;
  banEverywhere(plan, clone);
  trace({ kind: "ticket", ticket: ticket.ticket, standby: ticket.granted });
}

/** Sets the final promotion priorities, and returns the instances in the order of promotion. */
function sortForPromotion(plan: Plan, clone: Rsc): Rsc[] {
  clone.rolesBegun = true;
  combineScores(plan, clone);
  for (const instance of clone.children) {
    const node = singleLocation(instance, false);
    if (!instance.managed && instance.nextRole === Role.promoted) {
      instance.promotionPriority = INFINITY;
    } else if (node === undefined) instance.promotionPriority = -INFINITY;
    else if (instance.promotionPriority >= 0) {
      instance.promotionPriority = clone.allowed.score(node.index);
    }
  }
  const byInstance = instanceComparator(plan, clone);
  return mergeSort(clone.children, (a, b) => {
    if (a.promotionPriority !== b.promotionPriority) {
      return b.promotionPriority - a.promotionPriority;
    }
    const role = roleOf(b, true) - roleOf(a, true);
    return role !== 0 ? role : byInstance(a, b);
  });
}

/** Returns the node where an instance can be promoted, or undefined. */
function promotionNode(clone: Rsc, rsc: Rsc): Node | undefined {
  for (const c of rsc.children) if (promotionNode(clone, c) === undefined) return undefined;
  const node = singleLocation(rsc, false);
  if (node === undefined) return undefined;
  if (!rsc.managed) {
    if (roleOf(rsc, true) !== Role.promoted) return undefined;
  } else if (rsc.priority < 0 || !isUsable(node) || !hasHost(node)) return undefined;
  const table = clone.allowed;
  if (!table.has(node.index)) return undefined;
  const limit = clone.clone?.promotedNodeMax ?? 1;
  return !rsc.managed || table.count(node.index) < limit ? node : undefined;
}

function promote(rsc: Rsc): void {
  if (rsc.nextRole === Role.unknown) rsc.nextRole = Role.promoted;
  for (const c of rsc.children) promote(c);
}

function keepUnpromoted(rsc: Rsc): void {
  rsc.nextRole = singleLocation(rsc, false) === undefined ? Role.stopped : Role.unpromoted;
  for (const c of rsc.children) keepUnpromoted(c);
}

function notePromotion(plan: Plan, instance: Rsc): void {
  if (plan.settings.traceScores !== true) return;
  plan.note({
    step: "promotion",
    resource: instance.id,
    node: singleLocation(instance, false)?.name,
    score: instance.promotionPriority,
  });
}

const stays = ({ role, failed }: Rsc): boolean => role === Role.promoted && !failed;

/** Chooses the roles of all instances once they are assigned. */
export function chooseRoles(plan: Plan, clone: Rsc): void {
  clone.allowed.clearCounts();
  for (const instance of clone.children) setPriority(plan, clone, instance);
  clone.children = sortForPromotion(plan, clone);
  const max = clone.clone?.promotedMax ?? 0;
  let promoted = 0;
  for (const instance of clone.children) {
    notePromotion(plan, instance);
    let node: Node | undefined;
    const outOfReach = stays(instance) ? 0 : (clone.clone?.promotedOutOfReach ?? 0);
    // The primaries that stay do not make room for those out of reach.
    const later = outOfReach > 0 ? clone.children.slice(clone.children.indexOf(instance) + 1) : [];
    const unreached = outOfReach + later.filter(stays).length;
    if (instance.promotionPriority >= 0 && (promoted + unreached < max || !clone.managed)) {
      node = promotionNode(clone, instance);
    }
    const frozen =
      instance.role < Role.promoted && !plan.quorate && plan.noQuorumPolicy === "freeze";
    if (node === undefined || frozen) {
      keepUnpromoted(instance);
      continue;
    }
    clone.allowed.addCount(node.index, 1);
    promoted++;
    promote(instance);
  }
}

/** Restores the configured priorities once the actions exist. */
export function resetPriorities(clone: Rsc): void {
  for (const instance of clone.children) instance.priority = clone.priority;
}
