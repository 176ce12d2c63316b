/** Assigns one primitive: colocations, recording of scores, best node (RULES.md "Assigning a primitive"). */
import { INFINITY } from "../../../base/score.ts";
import { Role, roleText } from "../../status/roles.ts";
import { currentNode } from "../../status/tree.ts";
import { colocationCause, traceChanges } from "../causes.ts";
import { banFromUnguarded } from "../criteria/unguarded.ts";
import type { Colocation, Node, Rsc } from "../model.ts";
import type { Plan } from "../plan.ts";
import { applyColocation } from "./apply.ts";
import { colocationsAsDependent, colocationsAsPrimary } from "./colocations.ts";
import { commit } from "./commit.ts";
import { firstNode } from "./compare-nodes.ts";
import { mergeDependent } from "./merge.ts";
import { noteScores } from "./notes.ts";
import { routeFrom } from "./routes.ts";
import { banEverywhere, hasUsableNode, isUsable } from "./tables.ts";
import { checkCapacity } from "./utilization.ts";

/** Applies one colocation in which the resource is the dependent. */
function applyDependency(plan: Plan, rsc: Rsc, c: Colocation): void {
  const revertible = c.dependentRole === Role.promoted || (c.score < 0 && c.score > -INFINITY);
  const archive = revertible ? rsc.allowed.copy() : undefined;
  if (c.primary.unassigned) plan.kind(c.primary).assign(plan, c.primary, undefined, true);
  const apply = (): void => {
    applyColocation(plan, rsc, c.primary, c);
    if (archive !== undefined && !hasUsableNode(plan, rsc.allowed)) rsc.allowed = archive;
  };
  traceChanges(plan, rsc, () => colocationCause(c, "dependent"), apply);
}

/**
 * Returns whether a cycle has led to a clone that avoids the resource. The clone's table then has
 * the resource's own stickiness, which would come back negated and drive it away in every plan.
 */
function isEcho({ score, dependent }: Colocation): boolean {
  return score < 0 && dependent.variant === "clone" && !dependent.unassigned;
}

function applyColocations(plan: Plan, rsc: Rsc): void {
  const asDependent = [...colocationsAsDependent(plan, rsc)];
  const asPrimary = [...colocationsAsPrimary(plan, rsc)];
  const route = routeFrom(plan, asPrimary, "dependent");
  const isMandatory = (c: Colocation): boolean => Math.abs(c.score) >= INFINITY;
  for (const mandatory of [true, false]) {
    for (const c of asDependent) {
      if (isMandatory(c) === mandatory) applyDependency(plan, rsc, c);
    }
    for (const c of asPrimary) {
      if (isMandatory(c) === mandatory && !isEcho(c)) mergeDependent(plan, rsc, c, route);
    }
  }
}

/** Applies the next role: bans the resource everywhere if it should be stopped, and keeps its role if quorum is frozen. */
function applyNextRole(plan: Plan, rsc: Rsc): void {
  if (rsc.nextRole === Role.stopped) {
    traceChanges(
      plan,
      rsc,
      () => ({ kind: "next-role", role: roleText(rsc.nextRole) }),
      () => banEverywhere(plan, rsc),
    );
  } else if (rsc.nextRole > rsc.role && !plan.quorate && plan.noQuorumPolicy === "freeze") {
    rsc.nextRole = rsc.role;
  }
}

/**
 * Returns whether a live migration that is under way goes on. Any other choice would stop the resource, so its stickiness counts for the target.
 * Differs: Pacemaker counts none while a resource is on two nodes.
 */
function finishesMigration(
  { partialTarget, allowed, stickiness }: Rsc,
  bestScore: number,
): boolean {
  if (partialTarget === undefined || !allowed.has(partialTarget.index)) return false;
  const score = allowed.score(partialTarget.index);
  return isUsable(partialTarget) && score >= 0 && score + Math.max(stickiness, 0) >= bestScore;
}

/** Returns the best node; undefined if the table is empty. */
function bestNode(plan: Plan, rsc: Rsc, prefer: Node | undefined): Node | undefined {
  const table = rsc.allowed;
  const best = firstNode(plan, table, currentNode<Node>(rsc));
  const bestScore = best === undefined ? -INFINITY : table.score(best.index);
  if (prefer !== undefined && table.has(prefer.index)) {
    const score = table.score(prefer.index);
    if (score >= bestScore && isUsable(prefer) && score >= 0) return prefer;
  }
  if (finishesMigration(rsc, bestScore)) return rsc.partialTarget;
  if (best === undefined || bestScore <= 0 || !isUsable(best)) return best;
  if (rsc.parent?.variant === "clone" && rsc.parent.unique) return best;
  const current = currentNode<Node>(rsc);
  if (current === undefined || !isUsable(current) || current.baseScore < 0) return best;
  if (table.has(current.index) && table.score(current.index) === bestScore) return current;
  return best;
}

function choose(plan: Plan, rsc: Rsc, prefer: Node | undefined, final: boolean): void {
  if (!rsc.managed) {
    rsc.nextRole = rsc.role;
    commit(plan, rsc, currentNode<Node>(rsc), true, true);
    return;
  }
  if (plan.options.stopAllResources) {
    commit(plan, rsc, undefined, true, true);
    return;
  }
  const capable = traceChanges(
    plan,
    rsc,
    () => ({ kind: "utilization" }),
    () => checkCapacity(plan, rsc),
  );
  if (!rsc.unassigned) return;
  commit(plan, rsc, bestNode(plan, rsc, prefer ?? capable), false, final);
}

/** Brings a remote node up if its connection got a node; otherwise takes it down. */
function settleConnection(plan: Plan, rsc: Rsc): void {
  if (!rsc.remoteConnection) return;
  const node = plan.nodes.find((n) => n.connection === rsc);
  if (node === undefined) return;
  if (rsc.assigned !== undefined && rsc.nextRole !== Role.stopped) {
    node.online = true;
    if (!node.seen) node.unclean = false;
  } else node.shutdown = true;
}

/** Bans a container or address from the nodes of its own bundle, where it would have to wait for the node that it provides. */
function banFromOwnNodes(rsc: Rsc): void {
  for (const { node } of rsc.parent?.bundle?.replicas ?? []) {
    if (node !== undefined && rsc.allowed.has(node)) rsc.allowed.setScore(node, -INFINITY);
  }
}

/** Assigns a primitive, after its parent and the resources that it depends on. */
export function assignPrimitive(
  plan: Plan,
  rsc: Rsc,
  prefer: Node | undefined,
  final: boolean,
): Node | undefined {
  const { parent } = rsc;
  if (parent !== undefined && !parent.assigning) {
    plan.kind(parent).assign(plan, parent, prefer, final);
  }
  if (!rsc.unassigned) return rsc.assigned;
  if (rsc.assigning) return undefined;
  rsc.assigning = true;
  banFromOwnNodes(rsc);
  applyColocations(plan, rsc);
  banFromUnguarded(plan, rsc, plan.unguarded);
  applyNextRole(plan, rsc);
  noteScores(plan, "primitive", rsc);
  if (plan.options.fencingEnabled && !plan.fencingPossible && !rsc.stateless) rsc.managed = false;
  choose(plan, rsc, prefer, final);
  rsc.assigning = false;
  settleConnection(plan, rsc);
  return rsc.assigned;
}
