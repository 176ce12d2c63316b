/** What the name of a service stands for, and whether that service works: for commands, the web UI and alerts alike. */

import { Exit } from "../../base/exit.ts";
import { causeAttribute, FITNESS } from "../../base/fitness.ts";
import { listText } from "../../base/list-text.ts";
import { memoized } from "../../base/memoized.ts";
import { attr } from "../../base/xml/node.ts";
import { nvpairValue } from "../cib/attributes.ts";
import { SERVICE_MARK } from "../cib/meta.ts";
import { FITNESS_AGENT } from "../cib/service-agents.ts";
import { targetRoleOf } from "./resources.ts";
import { Role } from "./roles.ts";
import type { ClusterStatus, FailedOperation, NodeState, ResourceState } from "./state.ts";
import { leavesOf, rootOf, topOf } from "./tree.ts";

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
  /** "degraded": it works, without one of its addresses, or its hook fails on a repeat. "unhealthy": it runs on a node that is not fit. */
  readonly condition:
    | "healthy"
    | "degraded"
    | "unhealthy"
    | "starting"
    | "down"
    | "stopping"
    | "stopped";
  readonly node?: string | undefined;
  readonly cause?: string | undefined;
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
  if (last === undefined) return `${lacking.name} is not running`;
  const reason = attr(last.xml, "exit-reason");
  return `the ${last.operation.task} of ${last.resource.name} has failed on ${last.node.name}${reason ? `: ${reason}` : ""}`;
}

function whyDegraded(
  status: ClusterStatus,
  parts: readonly ResourceState[],
  node: NodeState,
): string | undefined {
  const histories = status.histories.filter(
    (one) => one.node === node && parts.some(({ name }) => name === one.id),
  );
  const last = histories
    .flatMap(({ operations }) => operations.at(-1) ?? [])
    .find(({ rc }) => rc === Exit.degraded);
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
  if (first === undefined && node !== undefined) {
    const [unfit, degraded] = [whyUnfit(parts, node), whyDegraded(status, parts, node)];
    return {
      condition: unfit ? "unhealthy" : degraded ? "degraded" : "healthy",
      node: node.name,
      cause: unfit ?? degraded,
    };
  }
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
export function healthText(name: string, { condition, node, cause }: ServiceHealth): string {
  const texts = {
    healthy: `runs on ${node}`,
    degraded: `runs on ${node}, but not all of it: ${cause}`,
    unhealthy: `runs on ${node}, but does not work: ${cause}`,
    starting: `is starting on ${node}`,
    down: `is down: ${cause}`,
    stopping: `is stopping on ${node}`,
    stopped: "is stopped on purpose",
  };
  return `${name} ${texts[condition]}`;
}
