/** What the name of a service stands for, and whether that service works: for commands, the web UI and alerts alike. */

import { Exit } from "../../base/exit.ts";
import { causeAttribute, FITNESS } from "../../base/fitness.ts";
import { listText } from "../../base/list-text.ts";
import { memoized } from "../../base/memoized.ts";
import { visibleText } from "../../base/visible-text.ts";
import { attr } from "../../base/xml/node.ts";
import { nvpairValue } from "../cib/attributes.ts";
import { SERVICE_MARK } from "../cib/meta.ts";
import { FITNESS_AGENT } from "../cib/service-agents.ts";
import { HIDDEN_STATE, isQuorumHidden } from "./hidden.ts";
import { reasonWithCause } from "./history.ts";
import { targetRoleOf } from "./resources.ts";
import { Role } from "./roles.ts";
import type { ClusterStatus, FailedOperation, NodeState, ResourceState } from "./state.ts";
import { parseTimerNews, TIMERS_ATTRIBUTE } from "./timers.ts";
import { leavesOf, rootOf, topOf } from "./tree.ts";

/** After an operation of a service, the cluster gets this long to begin the start of its check. */
const CHECK_START_S = 30;

export function runsAgent({ config }: ResourceState, agent: string): boolean {
  return (
    config.kind === "primitive" && `${config.standard}:${config.provider}:${config.agent}` === agent
  );
}

/** Returns the service to which a primitive belongs; undefined if it was configured in another way. */
export function serviceOf({ config, removed }: ResourceState): string | undefined {
  return removed ? undefined : nvpairValue(config.xml, "meta_attributes", SERVICE_MARK);
}

const byService = memoized(({ resources }: ClusterStatus) =>
  Map.groupBy(
    resources.flatMap((one) => leavesOf(one)),
    serviceOf,
  ),
);

export function addedServices(status: ClusterStatus): readonly string[] {
  return [...byService(status).keys()].flatMap((name) => name ?? []);
}

/** Returns the primitives of a service, with each instance of those that are cloned. */
export function serviceParts(status: ClusterStatus, name: string): readonly ResourceState[] {
  return byService(status).get(name) ?? [];
}

/** Returns the primitives by service. Groups, clones, bundles and single resources count too. */
export const allServices = memoized(
  ({ resources }: ClusterStatus): ReadonlyMap<string, readonly ResourceState[]> => {
    const isHelper = (leaf: ResourceState): boolean =>
      leaf.removed || leaf.fenceDevice || runsAgent(leaf, "ocf:quorate:Hook");
    return Map.groupBy(
      resources.flatMap(leavesOf).filter((leaf) => serviceOf(leaf) ?? !isHelper(leaf)),
      (leaf) => serviceOf(leaf) ?? rootOf(leaf).name,
    );
  },
);

/** Returns what to add to "there is no service NAME" if that is the name of a unit, which people know better; otherwise "". */
export function unitHint(status: ClusterStatus, name: string): string {
  const bare = (unit: string): string => unit.replace(/\.(service|timer)$/, "");
  const runsIt = ({ config }: ResourceState): boolean =>
    config.kind === "primitive" &&
    config.standard === "systemd" &&
    bare(config.agent) === bare(name);
  const [owner] = [...allServices(status)].find(([, parts]) => parts.some(runsIt)) ?? [];
  return owner === undefined ? "" : `; that unit belongs to ${owner}`;
}

/** Returns whether a primitive or an instance runs, so that clients can use it. */
export function serves(leaf: ResourceState): boolean {
  const { active, removed, failed, failureIgnored, startPending, pendingAction } = leaf;
  if (removed || (failed && !failureIgnored)) return false;
  return active.some(({ unclean }) => !unclean) && !startPending && pendingAction !== "stop";
}

/** Returns the names of what serves clients. One instance of a clone or a bundle is enough. */
export function rolesServed(leaves: readonly ResourceState[]): ReadonlySet<string> {
  return new Set(
    leaves.filter(serves).flatMap((leaf) => {
      const { name } = rootOf(leaf).variant === "bundle" ? rootOf(leaf) : leaf;
      return leaf.role === Role.promoted ? [name, `the primary of ${name}`] : [name];
    }),
  );
}

export const isCloned = (part: ResourceState): boolean => topOf(part).variant === "clone";

/** It checks or notifies each node, and goes on with that whatever is done to its service. */
export function isWatcher(part: ResourceState): boolean {
  return part.parent?.variant === "clone" && attr(part.config.xml, "provider") === "quorate";
}

/** Returns the other resources that a name stands for, if it is that of a service. */
export function restOfService(status: ClusterStatus, name: string): readonly ResourceState[] {
  const tops = new Set(
    serviceParts(status, name)
      .filter((part) => !isWatcher(part))
      .map((part) => topOf(part)),
  );
  // A group that somebody has put a part into is not the service's.
  const isOwn = (top: ResourceState): boolean =>
    top.name.startsWith(`${name}-`) || leavesOf(top).every((leaf) => serviceOf(leaf) === name);
  return [...tops].filter((top) => top.name !== name && isOwn(top));
}

/** Returns the other resources that get a meta-attribute when the service gets it. What is not cloned stops with the addresses anyway. */
export function switchedWith(
  status: ClusterStatus,
  name: string,
  attribute: string,
): readonly ResourceState[] {
  if (attribute === "target-role") return restOfService(status, name).filter(isCloned);
  return attribute === "maintenance" || attribute === "is-managed"
    ? restOfService(status, name)
    : [];
}

/** Returns whether a primitive is meant to be stopped, itself or with its service. The name of a service is that of the group with its addresses. */
export function isStoppedOnPurpose({ resources }: ClusterStatus, part: ResourceState): boolean {
  const name = isWatcher(part) ? undefined : serviceOf(part);
  const whole = name === undefined ? [] : resources.filter((top) => top.name === name);
  return [part, ...whole].some((one) => targetRoleOf(one) === Role.stopped);
}

/** Returns the parts that do not work on a node. */
function lackingOn(
  parts: readonly ResourceState[],
  node: NodeState | undefined,
): readonly ResourceState[] {
  const works = (part: ResourceState): boolean =>
    part.active.length === 1 && part.active[0] === node && serves(part);
  const working = new Set(parts.filter(works).map(({ name }) => name));
  return parts.filter((part) => !working.has(part.name) && !isWatcher(part));
}

const nodeOfService = (parts: readonly ResourceState[]): NodeState | undefined =>
  (parts.find((part) => !isCloned(part)) ?? parts.find(({ active }) => active.length > 0))
    ?.active[0];

/** Returns the node on which all parts of a service run; undefined if there is none. */
export function servingNode(parts: readonly ResourceState[]): string | undefined {
  const node = nodeOfService(parts);
  return lackingOn(parts, node).length === 0 ? node?.name : undefined;
}

/** Returns the node attribute of a Fitness resource. */
export function fitnessAttribute(part: ResourceState): string | undefined {
  return runsAgent(part, FITNESS_AGENT)
    ? nvpairValue(part.config.xml, "instance_attributes", "attribute")
    : undefined;
}

/** Returns why a node is not fit for a service, as far as is known. */
export function whyUnfit(
  parts: readonly ResourceState[],
  { attributes }: NodeState,
): string | undefined {
  const name = parts
    .flatMap((part) => fitnessAttribute(part) ?? [])
    .find((one) => Number(attributes.get(one)) < FITNESS.unproven);
  return name && (attributes.get(causeAttribute(name)) ?? `${name} fails`);
}

export interface ServiceHealth {
  /** "degraded": it works, without one of its addresses, or its hook fails on a repeat. "unhealthy": it runs on a node that is not fit, or without its check. */
  readonly condition:
    | "healthy"
    | "degraded"
    | "unhealthy"
    | "starting"
    | "down"
    | "stopping"
    | "stopped";
  readonly node?: string | undefined;
  /** What is wrong with it. If it is "stopping": the jobs that still do its work. */
  readonly cause?: string | undefined;
  /** Its check does not run on its node, so nobody knows whether it works. */
  readonly isUnchecked?: true;
}

export function newestFailure(
  status: ClusterStatus,
  parts: readonly ResourceState[],
): FailedOperation | undefined {
  return status.failures
    .filter(({ resource }) => parts.includes(resource))
    .toSorted((a, b) => (b.operation.lastRcChange ?? 0) - (a.operation.lastRcChange ?? 0))[0];
}

function whyDown(
  status: ClusterStatus,
  parts: readonly ResourceState[],
  lacking: ResourceState,
): string {
  const lost = parts
    .flatMap((part) => (isCloned(part) ? [] : part.active))
    .find(({ unclean }) => unclean);
  if (lost !== undefined) return `${lost.name} is out of reach, and may still run it`;
  if (isQuorumHidden(status)) return `${HIDDEN_STATE}, so it may run`;
  if (!status.quorate && status.noQuorumPolicy !== "ignore" && lacking.requires !== "nothing") {
    return "this part of the cluster has no quorum; the service may run in another part";
  }
  const last = newestFailure(status, parts);
  // The checks of an import ban a node, as in keepalived.
  const failing = [...Map.groupBy(parts.filter(isWatcher), ({ name }) => name)].find(
    ([name, copies]) => {
      const nodes = copies.flatMap(({ active }) => active);
      return nodes.length > 0 && nodes.every(({ attributes }) => attributes.get(name) === "0");
    },
  );
  if (last === undefined && failing !== undefined) return `${failing[0]} fails on all nodes`;
  return last === undefined ? `${lacking.name} is not running` : failureText(last);
}

/** @param cause what the resource has logged, which only commands show */
export function failureText(
  { operation, resource, node, xml }: FailedOperation,
  cause?: string,
): string {
  const reason = reasonWithCause(attr(xml, "exit-reason"), cause);
  return `the ${operation.task} of ${resource.name} has failed on ${node.name}${reason ? `: ${reason}` : ""}`;
}

/** Returns the instances of each cloned check that does not run on a node. Nothing else keeps a service from running without one. */
export function absentChecks(
  parts: readonly ResourceState[],
  node: NodeState,
): readonly (readonly ResourceState[])[] {
  const isCheck = (part: ResourceState): boolean =>
    isWatcher(part) &&
    runsAgent(part, FITNESS_AGENT) &&
    ["url", "script"].some((name) => nvpairValue(part.config.xml, "instance_attributes", name));
  return [...Map.groupBy(parts.filter(isCheck), ({ name }) => name).values()].filter(
    (copies) => !copies.some((one) => one.active.includes(node) && serves(one)),
  );
}

/** Returns the health of a service that runs on a node where a check does not; undefined if that means nothing. */
function withoutCheck(
  status: ClusterStatus,
  parts: readonly ResourceState[],
  copies: readonly ResourceState[],
  node: NodeState,
): ServiceHealth | undefined {
  const check = copies[0]!;
  const unhealthy = (cause: string): ServiceHealth => ({
    condition: "unhealthy",
    node: node.name,
    cause,
    isUnchecked: true,
  });
  if (targetRoleOf(check) === Role.stopped) return unhealthy(`its check ${check.name} is stopped`);
  const failures = status.failures.filter(({ resource }) => resource.name === check.name);
  const own = failures.find((one) => one.node === node);
  if (own !== undefined) return unhealthy(failureText(own));
  // On a node that is being emptied, the check may stop before the service does.
  if (node.standby || node.shutdown) return undefined;
  // A refresh erases what is known of a check, which goes on running and keeps its score.
  const isProbed = copies.some(({ known }) => known.has(node.index));
  if (!isProbed && node.attributes.has(fitnessAttribute(check) ?? "")) return undefined;
  const isPending = copies.some(({ pendingNode }) => pendingNode === node);
  if (!isPending && failures[0] !== undefined) return unhealthy(failureText(failures[0]));
  const cause = `its check ${check.name} does not run there`;
  const hasJustChanged = status.histories
    .filter((one) => one.node === node && parts.some(({ name }) => name === one.id))
    .flatMap(({ operations }) => operations)
    .some(({ lastRcChange = 0 }) => status.now - lastRcChange < CHECK_START_S);
  return isPending || hasJustChanged
    ? { condition: "starting", node: node.name, cause }
    : unhealthy(cause);
}

/** Returns the health of a service whose parts all run on a node. */
function runningHealth(
  status: ClusterStatus,
  parts: readonly ResourceState[],
  node: NodeState,
): ServiceHealth {
  const gaps = absentChecks(parts, node).flatMap(
    (copies) => withoutCheck(status, parts, copies, node) ?? [],
  );
  const unchecked = gaps.find(({ isUnchecked }) => isUnchecked);
  if (unchecked !== undefined) return unchecked;
  const unfit = whyUnfit(parts, node);
  if (unfit !== undefined) return { condition: "unhealthy", node: node.name, cause: unfit };
  const cause = whyDegraded(status, parts, node);
  return gaps[0] ?? { condition: cause ? "degraded" : "healthy", node: node.name, cause };
}

const degradedHistories = memoized(({ histories }: ClusterStatus) =>
  histories.filter(({ operations }) => operations.at(-1)?.rc === Exit.degraded),
);

function whyDegraded(
  status: ClusterStatus,
  parts: readonly ResourceState[],
  node: NodeState,
): string | undefined {
  const last = degradedHistories(status)
    .find((one) => one.node === node && parts.some(({ name }) => name === one.id))
    ?.operations.at(-1);
  return last && (attr(last.xml, "exit-reason") || "its agent says so");
}

/** Returns the health of a service that was stopped on purpose, as a whole or in part. */
function afterStop(status: ClusterStatus, parts: readonly ResourceState[]): ServiceHealth {
  const [node] = parts.flatMap((part) => {
    if (!part.managed || !isStoppedOnPurpose(status, part)) return [];
    const nodes = [...part.active, ...(part.pendingAction === "stop" ? [part.pendingNode] : [])];
    return nodes.filter((one) => one?.online);
  });
  return node === undefined ? { condition: "stopped" } : { condition: "stopping", node: node.name };
}

/** Returns the health of a service whose stop waits for the job of a timer. That is no outage: the job is its work, and goes on. */
function whileJobRuns(
  { nodes }: ClusterStatus,
  lacking: readonly ResourceState[],
): ServiceHealth | undefined {
  if (lacking.some(({ failed, failureIgnored }) => failed && !failureIgnored)) return undefined;
  for (const { name, online, attributes } of nodes) {
    const waits = online ? parseTimerNews(attributes.get(TIMERS_ATTRIBUTE)).waits : [];
    const jobs = waits.flatMap(({ resource, job }) =>
      lacking.some((part) => part.name === resource) ? visibleText(job) : [],
    );
    if (jobs.length > 0)
      return { condition: "stopping", node: name, cause: `it waits for ${listText(jobs)} to end` };
  }
  return undefined;
}

/** @param parts of a service, or of any group */
export function serviceHealth(
  status: ClusterStatus,
  parts: readonly ResourceState[],
): ServiceHealth {
  const node = nodeOfService(parts);
  const lacking = lackingOn(parts, node?.unclean ? undefined : node);
  const [first] = lacking;
  const twice = lacking.find(({ active }) => active.length > 1);
  if (twice !== undefined) {
    return {
      condition: "down",
      cause: `${twice.name} is active on ${listText(twice.active.map(({ name }) => name))}, and clients may reach either`,
    };
  }
  if (first === undefined && node !== undefined) return runningHealth(status, parts, node);
  const waiting = whileJobRuns(status, lacking);
  if (waiting !== undefined) return waiting;
  if (first === undefined || lacking.some((part) => targetRoleOf(part) === Role.stopped))
    return afterStop(status, parts);
  const isStarting = lacking.some(
    ({ startPending, pendingNode }) => startPending && pendingNode === node,
  );
  return {
    condition: isStarting ? "starting" : "down",
    node: node?.name,
    cause: whyDown(status, parts, first),
  };
}

/** Returns the condition to show. No monitor runs in maintenance, so nobody knows it is healthy. */
export function shownCondition(
  { condition }: ServiceHealth,
  parts: readonly ResourceState[],
): ServiceHealth["condition"] | "maintenance" {
  const isUnwatched = parts.some((part) => part.maintenance && !isCloned(part));
  return condition === "healthy" && isUnwatched ? "maintenance" : condition;
}

/** Returns the state of a service as a sentence without its full stop. */
export function healthText(name: string, health: ServiceHealth): string {
  const { condition, node, cause, isUnchecked } = health;
  const texts = {
    healthy: `runs on ${node}`,
    degraded: `runs on ${node}, but not all of it: ${cause}`,
    unhealthy: `runs on ${node}, but ${isUnchecked ? "is not known to" : "does not"} work: ${cause}`,
    starting: `is starting on ${node}`,
    down: `is down: ${cause}`,
    stopping: `is stopping on ${node}${cause ? `: ${cause}` : ""}`,
    stopped: "is stopped on purpose",
  };
  return `${name} ${texts[condition]}`;
}
