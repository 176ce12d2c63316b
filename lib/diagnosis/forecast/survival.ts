/** Answers for each running service whether it would run again if its node lost power now. */

import { listText } from "../../base/list-text.ts";
import { scheduleStatus } from "../../pacemaker/scheduler/schedule.ts";
import { comingRuleChanges } from "../../pacemaker/simulate/timed-changes.ts";
import { holdReasonText, holdsOf, isStale, kindOf } from "../../pacemaker/status/holds.ts";
import { Role } from "../../pacemaker/status/roles.ts";
import {
  absentChecks,
  allServices,
  isCloned,
  isStoppedOnPurpose,
  isWatcher,
  rolesServed,
  serves,
  whyUnfit,
} from "../../pacemaker/status/services.ts";
import type { ClusterStatus, NodeState, ResourceState } from "../../pacemaker/status/state.ts";
import { leavesOf } from "../../pacemaker/status/tree.ts";
import { turnHolds } from "../../pacemaker/status/turns.ts";
import { type LossFacts, NodeLoss } from "./node-loss.ts";
import type { TakeoverObstacle } from "./obstacles/obstacle.ts";
import { quorumObstacles } from "./obstacles/quorum.ts";
import { lossObstacles, pastObstacles } from "./takeover-obstacles.ts";

export interface Survival {
  readonly service: string;
  /** The node whose loss the answer is about. Of the nodes of a clone, it is the worst to lose. */
  readonly node: string;
  readonly answer: "yes" | "no" | "unknown";
  /** Where the service would run, if the answer is yes. */
  readonly to?: string | undefined;
  /** Why the answer is no, or why it is not known. */
  readonly obstacles: readonly TakeoverObstacle[];
}

type Answer = Omit<Survival, "service" | "node">;
type Parts = readonly ResourceState[];

/** The loss of each node needs several plans. Within these limits, all take about a second. */
const MOST_RESOURCES = 500;
const MOST_WORK = 12_000;
const WORST_FIRST = ["no", "unknown", "yes"];

function unknown(kind: TakeoverObstacle["kind"], text: string): Answer {
  return { answer: "unknown", obstacles: [{ kind, text, remedies: [] }] };
}

/** A guest is lost with the node that runs its machine or its container. */
function hostOf(node: NodeState): NodeState {
  return (node.isGuest && node.connection?.launcher?.active[0]) || node;
}

/** Returns the nodes of a service. What runs once, or is promoted, counts before its replicas. */
function hostsOf(parts: Parts): readonly NodeState[] {
  const serving = parts.filter(serves);
  const promoted = serving.filter(({ role }) => role === Role.promoted);
  const single = serving.filter((part) => !isCloned(part) && !part.remoteConnection);
  const main = [promoted, single].find(({ length }) => length > 0) ?? serving;
  return [...new Set(main.flatMap(({ active }) => active.map(hostOf)))].filter(
    ({ online }) => online,
  );
}

/** Returns why the status is no basis for a forecast about a service. */
function whyUnsettled(status: ClusterStatus, parts: Parts): string | undefined {
  const unsure = status.nodes.find(
    ({ unclean, pending, online, shutdown }) => unclean || (online && (pending || shutdown)),
  );
  if (unsure !== undefined) return `${unsure.name} is joining, leaving or unclean`;
  const busy = parts.find(({ pendingAction = "monitor" }) => pendingAction !== "monitor");
  if (busy !== undefined) return `the ${busy.pendingAction} of ${busy.name} has not ended`;
  const hold = holdsOf(status).find(
    (one) =>
      isStale(one) ||
      kindOf(one).affects === "plans" ||
      parts.some(({ name }) => one.resources?.includes(name)),
  );
  return hold && holdReasonText(hold);
}

/** The forecast gives a new replica a promotion score. Its agent may not, if it has no data. */
function lacksReplica(parts: Parts, heir: NodeState): boolean {
  const isThere = ({ active }: ResourceState): boolean =>
    active.some((node) => hostOf(node).name === heir.name);
  return parts.some(
    ({ role, name }) =>
      role === Role.promoted && !parts.some((part) => part.name === name && isThere(part)),
  );
}

function forecastAnswer(loss: NodeLoss, service: string, parts: Parts): Answer {
  const after = allServices(loss.after).get(service) ?? [];
  const survivors = after.filter(({ active }) =>
    active.every((node) => hostOf(node).name !== loss.node),
  );
  const missing = rolesServed(parts).difference(rolesServed(survivors));
  const [heir] = hostsOf(survivors.filter((part) => !isWatcher(part)));
  if (missing.size > 0 || heir === undefined) {
    return { answer: "no", obstacles: lossObstacles(loss, service, parts) };
  }
  const answer = answerWith(heir, parts, after);
  const doubts = pastObstacles(
    loss,
    survivors.filter((part) => !isWatcher(part)),
  );
  if (doubts.length === 0 || answer.answer === "no") return answer;
  return { answer: "unknown", obstacles: [...doubts, ...answer.obstacles] };
}

/** Returns what is known of the node to which the plan gives a service. */
function answerWith(heir: NodeState, parts: Parts, after: Parts): Answer {
  if (lacksReplica(parts, heir)) {
    const text = `${heir.name} has no replica yet, and its agent may refuse to promote a new one`;
    return unknown("not-computed", text);
  }
  const check = absentChecks(after, heir)[0]?.[0];
  if (check !== undefined) return unknown("unfit", `${check.name} does not run on ${heir.name}`);
  const unfit = whyUnfit(after, heir);
  if (unfit === undefined) return { answer: "yes", to: heir.name, obstacles: [] };
  // A check that moves with its service has not run there since it failed.
  return whyUnfit(after.filter(isCloned), heir) === undefined
    ? unknown("unfit", `${heir.name} was not fit when it was last tried: ${unfit}`)
    : { ...unknown("unfit", `${heir.name} is not fit: ${unfit}`), answer: "no" };
}

/**
 * Returns the answers in the order of the configuration. A service that does not run has none.
 * @param facts undefined if corosync does not tell them
 */
export function survivalOf(
  status: ClusterStatus,
  facts: LossFacts | undefined,
): readonly Survival[] {
  return worstSurvivals(survivalsByNode(status, facts));
}

/** Returns the worst answer for each service. */
export function worstSurvivals(all: Iterable<Survival>): readonly Survival[] {
  const rank = ({ answer }: Survival): number => WORST_FIRST.indexOf(answer);
  return [...Map.groupBy(all, ({ service }) => service).values()].map(
    (same) => same.toSorted((a, b) => rank(a) - rank(b))[0]!,
  );
}

/** Yields an answer for each node of each service. One step simulates the loss of one node at most. */
export function* survivalsByNode(
  status: ClusterStatus,
  facts: LossFacts | undefined,
): Generator<Survival> {
  const services = [...allServices(status)].map(([service, all]) => {
    const parts = all.filter((part) => !isWatcher(part) && !isStoppedOnPurpose(status, part));
    return { service, parts, hosts: hostsOf(parts) };
  });
  const members = new Set(services.flatMap(({ hosts }) => hosts.filter((one) => !one.isRemote)));
  const losses = new Map(
    [...members].map((node) => [node, facts && new NodeLoss(status, facts, node.name)]),
  );
  const size = status.resources.flatMap(leavesOf).length;
  const isLarge = size > MOST_RESOURCES || size * status.nodes.length * members.size > MOST_WORK;

  const answerFor = (service: string, parts: Parts, node: NodeState): Answer => {
    const [loss, unsettled] = [losses.get(node), whyUnsettled(status, parts)];
    if (unsettled !== undefined) return unknown("unsettled", unsettled);
    if (node.isRemote) return unknown("not-computed", "the loss of a remote node is not computed");
    if (loss === undefined) return unknown("no-votes", "corosync does not tell the votes");
    if (!isLarge) return forecastAnswer(loss, service, parts);
    const obstacles = quorumObstacles(loss, parts);
    if (obstacles.length > 0) return { answer: "no", obstacles };
    return unknown("not-computed", "only the quorum is computed for a cluster of this size");
  };
  for (const { service, parts, hosts } of services)
    for (const node of hosts)
      yield { service, node: node.name, ...answerFor(service, parts, node) };
}

/** Returns when time alone can change the answers, in epoch seconds; undefined if it cannot. */
export function forecastExpiry(status: ClusterStatus): number | undefined {
  const isLarge = status.resources.flatMap(leavesOf).length > MOST_RESOURCES;
  const recheck = isLarge ? undefined : scheduleStatus(status).recheckBy;
  // The scheduler names no time for a date_spec.
  const rule = comingRuleChanges(status)[0]?.at;
  const turns = turnHolds(status).map(({ until }) => until);
  const times = [recheck, rule, ...turns].flatMap((at) => (at && at >= status.now ? at : []));
  return times.length > 0 ? Math.min(...times) + 1 : undefined;
}

export function obstaclesText({ obstacles }: Survival): string {
  return obstacles.map(({ text }) => text).join("; ");
}

/** Returns whether something speaks against the takeover, but only what may not hold. */
export function isDoubtful({ answer, obstacles }: Survival): boolean {
  const isOpen = ({ isDoubtful }: TakeoverObstacle): boolean => isDoubtful === true;
  return answer === "no" ? obstacles.every(isOpen) : obstacles.some(isOpen);
}

/** Returns a sentence, without its full stop, about services that have the same answer. */
export function survivalText(same: readonly Survival[]): string {
  const first = same[0]!;
  const names = same.map(({ service }) => service);
  const services = listText(names, 5);
  const node = same.every((one) => one.node === first.node) ? first.node : "their node";
  const texts = {
    yes: `${services} would run on ${first.to} if ${node} were lost`,
    no: `${services} would not run again if ${node} were lost`,
    unknown: `it is not known whether ${services} would run again if ${node} were lost`,
  };
  const doubt = `${services} may not run again if ${node} were lost`;
  return [isDoubtful(first) ? doubt : texts[first.answer], obstaclesText(first)]
    .filter((text) => text !== "")
    .join(": ");
}
