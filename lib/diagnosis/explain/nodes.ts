/** Why a node was chosen for a resource or not, and what would make it possible. */

import { INFINITY } from "../../base/score.ts";
import { type Remedy, stepKey } from "../../base/suggested-command.ts";
import type { Cause } from "../../pacemaker/scheduler/api.ts";
import type { NodeState, ResourceState } from "../../pacemaker/status/state.ts";
import { isBundled, leavesOf } from "../../pacemaker/status/tree.ts";
import { detailed, remediesFor } from "./bans.ts";
import { shortages } from "./capacity.ts";
import type {
  Decision,
  DetailedCause,
  NodeExplanation,
  NodeStateName,
  Reason,
  StatusCause,
} from "./explanation.ts";
import { lastFailure } from "./failures.ts";
import type { Inquiry } from "./inquiry.ts";
import { comingLocations } from "./locations.ts";
import { moveSteps } from "./move-steps.ts";
import { promoteOn } from "./promotion.ts";
import { allowOn, furtherStates, leave, nodeSteps, outsideNodes } from "./remedies.ts";
import { accountOf, type ScoreAccount } from "./scores.ts";

/** Returns why a node cannot be used at all; undefined if it can. */
export function stateOf({ schedule }: Inquiry, { index }: NodeState): NodeStateName | undefined {
  const node = schedule.nodes[index]!;
  const { connection } = node;
  // A plan fences a remote node again while its connection is failed, which the manager leaves out.
  if (node.remoteFenced && !node.online && connection !== undefined) return "not connected";
  if (node.unclean) return "unclean";
  if (connection !== undefined && connection.assigned === undefined) return "not connected";
  if (!node.online) return node.pending ? "pending" : "offline";
  if (node.shutdown) return "shutting down";
  if (node.standby || node.standbyOnFail) return "standby";
  if (node.maintenance) return "maintenance";
  return undefined;
}

/** Causes that say nothing about the node itself: the obstacles or the node's state explain them. */
const elsewhere: ReadonlySet<string> = new Set([
  "next-role",
  "removed",
  "too-active",
  "node-score",
  "unusable",
]);

function ownBans(
  inquiry: Inquiry,
  leaf: ResourceState,
  node: NodeState,
  { bans }: ScoreAccount,
): DetailedCause[] {
  // The probes of such a resource fail too, and no clean-up helps.
  const obsolete = bans.filter(({ kind }) => kind === "obsolete-class");
  if (obsolete.length > 0) return obsolete;
  const isCounted = bans.some(({ kind }) => kind === "failures");
  const own = bans.filter(
    (ban) =>
      !elsewhere.has(ban.kind) && !(ban.kind === "failed" && ban.on === node.name && isCounted),
  );
  // The scheduler does not look at the capacity of a node that it cannot use anyway.
  const isRuledOut = own.length > 0 || stateOf(inquiry, node) !== undefined;
  const isUnchecked =
    isRuledOut && !own.some(({ kind }) => kind === "utilization" || kind === "instances");
  if (isUnchecked && shortages(inquiry, leaf, node).length > 0) own.push({ kind: "utilization" });
  return own;
}

/** The answers so far by resource, as many chains can lead to one; undefined while it is asked. */
type Asked = Map<string, readonly Remedy[] | undefined>;

function distinct(all: readonly Remedy[]): Remedy[] {
  return [...new Map(all.map((r) => [stepKey(r), r])).values()];
}

/** Returns what allows a resource to run on a node. */
function remediesOn(
  inquiry: Inquiry,
  resource: ResourceState,
  node: NodeState,
  asked: Asked,
): readonly Remedy[] {
  const known = asked.get(resource.id);
  if (known !== undefined) return known;
  asked.set(resource.id, undefined);
  const all = ownBans(inquiry, resource, node, accountOf(inquiry, resource, node)).flatMap((ban) =>
    ban.kind === "colocation"
      ? companionRemedies(inquiry, ban, node, asked)
      : remediesFor(inquiry, ban, resource, node),
  );
  const found = distinct(all);
  asked.set(resource.id, found);
  return found;
}

/** Returns what lets another resource go along with one that is to run on a node. */
function companionRemedies(
  inquiry: Inquiry,
  cause: Extract<Cause, { kind: "colocation" }>,
  node: NodeState,
  asked: Asked,
): Remedy[] {
  const isOpen = ({ id }: ResourceState): boolean => asked.has(id) && asked.get(id) === undefined;
  const other = inquiry.resource(cause.other);
  if (other === undefined || isOpen(other)) return [];
  if (cause.score < 0) return [leave(inquiry, other, node)];
  const leaves = leavesOf(other).filter((leaf) => !isOpen(leaf));
  const there = leaves.find(({ id }) => inquiry.schedule.placements.get(id) === node.name);
  if (other.promotable && there !== undefined) return promoteOn(inquiry, there, node);
  const blocked = leaves.flatMap((leaf) => remediesOn(inquiry, leaf, node, asked));
  if (blocked.length > 0) return blocked;
  const places = leaves.flatMap(({ id }) => inquiry.schedule.placements.get(id) ?? []);
  // An instance without a node goes there by itself once the node can be used.
  if (places.length < leaves.length && other.variant !== "group") return [];
  const isElsewhere = places.length > 0 && !places.includes(node.name);
  return isElsewhere && cause.as === "dependent" ? moveSteps(inquiry, other, node) : [];
}

interface Choice {
  readonly chosen: string | undefined;
  readonly best: ScoreAccount | undefined;
  readonly stays: boolean;
  /** The scores have decided. */
  readonly isFree: boolean;
}

function decide(
  inquiry: Inquiry,
  leaf: ResourceState,
  node: NodeState,
  account: ScoreAccount,
  choice: Choice,
): Decision {
  if (node.name === choice.chosen) return { kind: "chosen" };
  const withDetail = (cause: DetailedCause): DetailedCause => detailed(inquiry, cause, leaf, node);
  const bans = ownBans(inquiry, leaf, node, account).map(withDetail);
  const state = stateOf(inquiry, node);
  if (state !== undefined) {
    const outside = outsideNodes(inquiry.status).find((one) => one.node === node.name);
    const also = furtherStates(inquiry.status, state, node);
    return {
      kind: "node",
      state,
      by: bans,
      ...(also.length > 0 && { also }),
      ...(outside && { outside }),
    };
  }
  const { score } = account;
  if (score === undefined) return { kind: "not-allowed" };
  if (score <= -INFINITY) {
    return bans.length === 0 ? { kind: "held" } : { kind: "forbidden", by: bans };
  }
  const against = account.reasons
    .filter(({ change }) => change < 0)
    .map(({ cause }) => withDetail(cause));
  if (score < 0) return { kind: "negative", score, by: against };
  // An unmanaged resource stays where it is, whatever its scores are.
  if (choice.chosen === undefined || !choice.isFree) return { kind: "held" };
  const missing = (choice.best?.score ?? 0) - score;
  if (missing <= 0) {
    const strategy = inquiry.status.options.placementStrategy;
    return { kind: "equal", stays: choice.stays, strategy };
  }
  const best = inquiry.planned(leaf.id)?.assigned ?? node;
  const inFavour = advantages(choice.best, account).map((cause) => {
    const there = detailed(inquiry, cause, leaf, best);
    const { detail } = there;
    return detail === undefined ? there : { ...there, detail: `on ${best.name}, ${detail}` };
  });
  return { kind: "lower", by: missing, because: [...inFavour, ...against] };
}

/** Returns the rules that add more to one node than to another. */
function advantages(
  better: ScoreAccount | undefined,
  worse: ScoreAccount,
): (Cause | StatusCause)[] {
  const keyOf = (reason: Reason): string => JSON.stringify(reason);
  const shared = new Set(worse.reasons.map(keyOf));
  const inFavour = (better?.reasons ?? []).filter((r) => r.change > 0 && !shared.has(keyOf(r)));
  return inFavour.map(({ cause }) => cause);
}

/** Returns what makes a resource able to run on a node about which this was decided. */
function remediesAfter(
  inquiry: Inquiry,
  leaf: ResourceState,
  node: NodeState,
  decision: Decision,
): readonly Remedy[] {
  switch (decision.kind) {
    case "node": {
      // The rules that forbid this node would still do so once it is back.
      const others = remediesOn(inquiry, leaf, node, new Map());
      const own = nodeSteps(inquiry, decision.state, node);
      const isAllowed =
        inquiry.status.options.symmetric || accountOf(inquiry, leaf, node).score !== undefined;
      return [...own, ...(isAllowed ? [] : [allowOn(leaf, node)]), ...others];
    }
    case "not-allowed":
      return [allowOn(leaf, node)];
    case "forbidden":
      return remediesOn(inquiry, leaf, node, new Map());
    case "negative":
    case "lower":
    case "equal":
      return moveSteps(inquiry, leaf, node);
    case "chosen":
    case "held":
      return [];
  }
}

/** Returns whether a node counts for a resource: the nodes inside bundles exist only for what runs in them. */
function counts(leaf: ResourceState, node: NodeState): boolean {
  const isInside = node.connection !== undefined && isBundled(node.connection);
  if (isInside && !isBundled(leaf)) return false;
  return leaf.allowed.has(node.index) || !(isInside || leaf.exclusiveDiscovery);
}

/** Returns an explanation for each node, in name order. */
export function explainNodes(inquiry: Inquiry, leaf: ResourceState): NodeExplanation[] {
  // A removed resource runs nowhere, whatever the nodes are like.
  const nodes = inquiry.status.nodes.filter((node) => !leaf.removed && counts(leaf, node));
  const chosen = inquiry.schedule.placements.get(leaf.id);
  const accounts = new Map(nodes.map((node) => [node.name, accountOf(inquiry, leaf, node)]));
  const choice: Choice = {
    chosen,
    best: chosen === undefined ? undefined : accounts.get(chosen),
    stays: leaf.active.some(({ name }) => name === chosen),
    isFree: inquiry.planned(leaf.id)?.managed !== false,
  };
  return nodes.map((node) => {
    const account = accounts.get(node.name)!;
    const decision = decide(inquiry, leaf, node, account, choice);
    const coming = comingLocations(inquiry, leaf, node);
    return {
      node: node.name,
      score: account.score,
      decision,
      lastFailure: lastFailure(inquiry.status, leaf, node, inquiry.live.evidence),
      reasons: account.reasons,
      ...(coming.length > 0 && { coming }),
      remedies: distinct(remediesAfter(inquiry, leaf, node, decision)),
    };
  });
}
