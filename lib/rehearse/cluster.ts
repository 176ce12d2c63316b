/** Turns a configuration that exists somewhere into a cluster for the simulator: the same nodes, timers, votes, resources and constraints. */
import type { Millis } from "../base/core.ts";
import { CrmError, isRejection } from "../base/error.ts";
import { Exit } from "../base/exit.ts";
import { parseScore } from "../base/score.ts";
import type { LocalInstant } from "../base/time/instant.ts";
import { parseTimeoutMs } from "../base/time/interval.ts";
import {
  attr,
  childrenOf,
  element,
  withAttr,
  withChildren,
  type XmlElement,
} from "../base/xml/node.ts";
import { writeXml } from "../base/xml/write.ts";
import { agentName, primitivesOf } from "../check/facts.ts";
import type { CorosyncConfig } from "../corosync/conf/config.ts";
import { propertyOf } from "../crm/settings.ts";
import { nvpairValue } from "../pacemaker/cib/attributes.ts";
import { type CibDoc, cibDoc, withSection } from "../pacemaker/cib/document.ts";
import type { Primitive } from "../pacemaker/cib/model.ts";
import { upgradeRoot } from "../pacemaker/cib/upgrade.ts";
import type { AgentInfo } from "../pacemaker/ocf/metadata.ts";
import { type DurationOf, pastDurations } from "../pacemaker/simulate/timetable.ts";
import { intervalOf, operationsOf } from "../pacemaker/status/operations.ts";
import type { ClusterStatus, ResourceState } from "../pacemaker/status/state.ts";
import { readStatus } from "../pacemaker/status/status.ts";
import { leavesOf, rootOf, topOf } from "../pacemaker/status/tree.ts";
import type { KnownCluster, SimulatedNode } from "../simulator/configuration.ts";
import {
  type ActionTries,
  actionKey,
  actionTimes,
  type KnownFailure,
  knownFailures,
  type UnreliableAction,
  unreliableActions,
} from "./past.ts";
import { ringConfig, ringNodes, simulatedConf } from "./ring.ts";

const DEFAULT_RANK = "10";
const DEFAULT_WATCHDOG_MS = 5000;

/** A cluster as it is rehearsed. Workers receive it as JSON. */
export interface RehearsedCluster extends KnownCluster {
  /** Services that people notice: primitives that are not fence devices. */
  readonly services: readonly string[];
  /** Services that are of use only while an instance is promoted. */
  readonly promotable: readonly string[];
  /** On how many nodes a service may run, or be promoted, at the same time; without an entry, on all. */
  readonly most: Readonly<Record<string, number>>;
  /** How long actions take in milliseconds, by `actionKey`. */
  readonly times: Readonly<Record<string, Millis>>;
  /** Services for which that is only estimated. */
  readonly estimated: readonly string[];
  readonly knownFailures: readonly KnownFailure[];
  /** Actions that have failed now and then, and so do here. */
  readonly unreliable: readonly UnreliableAction[];
  /** The longest interval of a monitor: later than that, the cluster notices nothing new. */
  readonly longestMonitorMs: Millis;
  /** Each node has a watchdog with this timeout. */
  readonly watchdogMs?: Millis;
}

/** A cluster with more nodes × services is large: everything takes long there, above all the start. */
const LARGE = 1000;
const HUGE = 20_000;

/** Returns how much there is to do in a cluster: the number of nodes × services. */
export const sizeOf = ({ nodes, services }: RehearsedCluster) => nodes.length * services.length;

export const isLarge = (cluster: RehearsedCluster) => sizeOf(cluster) > LARGE;

/** Returns whether a cluster is so large that its failures share a few starts, and each depends on those before it. */
export const isHuge = (cluster: RehearsedCluster) => sizeOf(cluster) > HUGE;

/** Each node remembers what it has found out about each resource. */
const BYTES_PER_HISTORY = 50_000;
const LEAST_BYTES = 300_000_000;

/** Returns about how much memory a simulation of this cluster takes, in bytes. */
export const memoryFor = (cluster: RehearsedCluster) =>
  LEAST_BYTES + BYTES_PER_HISTORY * sizeOf(cluster);

/** What is known about a cluster besides its CIB. */
export interface ClusterKnowledge {
  readonly config?: CorosyncConfig | undefined;
  /** Its time, on which rules can depend. */
  readonly now?: LocalInstant;
  /** Meta-data by `agentName`. */
  readonly agents?: ReadonlyMap<string, AgentInfo>;
  /** How long actions took, from the cluster's history; what the status remembers counts first. */
  readonly recorded?: DurationOf;
  /** How often actions have failed, from the cluster's history, by `actionKey`. */
  readonly tries?: ReadonlyMap<string, ActionTries>;
  /** How long actions take according to the user, by `actionKey`. */
  readonly takes?: Readonly<Record<string, Millis>>;
}

/** Attributes that the cluster itself keeps; it starts without them. */
const OWN_ATTRIBUTES = /^(#|fail-count-|last-failure-|shutdown$|standby$|maintenance$)/;

/**
 * Returns the attributes that agents would set, by name. As no agent runs here, each node keeps those that it has now, but
 * promotable services rank all candidates equally. Whatever ocf:pacemaker:ping looks for can be reached.
 */
function agentAttributes(
  { nodes, cib }: ClusterStatus,
  node: string,
  promotable: readonly string[],
): ReadonlyMap<string, string> {
  const known = nodes.find(({ name }) => name === node)?.attributes ?? new Map<string, string>();
  const pings = cib.resources
    .flatMap(primitivesOf)
    .filter(({ agent }) => agent === "ping" || agent === "pingd")
    .map(({ xml }) => {
      const parameter = (name: string) => nvpairValue(xml, "instance_attributes", name);
      const hosts = (parameter("host_list") ?? "").split(/\s+/).length;
      const value = hosts * Number(parameter("multiplier") ?? "1");
      return [parameter("name") ?? "pingd", String(value)] as const;
    });
  const ranks = promotable.map((service) => [`master-${service}`, DEFAULT_RANK] as const);
  const own = [...known].filter(([name]) => !OWN_ATTRIBUTES.test(name));
  // The primary has the highest rank. It would keep it here after another node has taken over, and be promoted again.
  const levelled = own.map(([name, value]) => {
    const isCandidate = name.startsWith("master-") && (parseScore(value) ?? 0) > 0;
    return [name, isCandidate ? DEFAULT_RANK : value] as const;
  });
  return new Map([...pings, ...ranks, ...levelled]);
}

/** Returns the nodes section with the ids of the ring, and with the attributes that agents would set. */
function simulatedNodes(
  known: XmlElement | undefined,
  status: ClusterStatus,
  nodes: readonly SimulatedNode[],
  promotable: readonly string[],
): XmlElement {
  const others = known?.children.filter(
    (one) => !["member", undefined].includes(attr(one, "type")),
  );
  const entries = nodes.map(({ id, name }) => {
    const own = known?.children.find((one) => attr(one, "uname") === name);
    const node = withAttr(own ?? element("node", { id: "", uname: name }), "id", String(id));
    const configured = childrenOf(node, "instance_attributes").flatMap((set) => set.children);
    const names = new Set(configured.map((pair) => attr(pair, "name")));
    const added = [...agentAttributes(status, name, promotable)].filter(([key]) => !names.has(key));
    if (added.length === 0) return node;
    const pairs = added.map(([key, value], at) =>
      element("nvpair", { id: `rehearsed-${id}-${at}`, name: key, value }),
    );
    const set = element("instance_attributes", { id: `rehearsed-${id}` }, pairs);
    return withChildren(node, [...node.children, set]);
  });
  return element("nodes", {}, [...entries, ...(others ?? [])]);
}

function longestMonitor(leaves: readonly ResourceState[]): Millis {
  const operations = leaves.flatMap((leaf) => operationsOf(leaf));
  return Math.max(0, ...operations.map(intervalOf));
}

/** Returns an entry of `most` for a service that may not run everywhere. */
function mostOf(leaf: ResourceState): [[name: string, nodes: number]] | undefined {
  const { promotable, clone } = topOf(leaf);
  if (promotable) return [[leaf.name, clone?.promotedMax ?? 1]];
  const { variant } = rootOf(leaf);
  return variant === "primitive" || variant === "group" ? [[leaf.name, 1]] : undefined;
}

/** Returns the timeout of the watchdogs if nodes fence themselves; the others wait for twice as long. */
function watchdogTimeout({ cib, options }: ClusterStatus): Pick<RehearsedCluster, "watchdogMs"> {
  if (!options.haveWatchdog) return {};
  const waitMs = parseTimeoutMs(propertyOf(cib.doc.root, "fencing-watchdog-timeout") ?? "0") ?? 0;
  if (waitMs === 0) return {};
  return { watchdogMs: waitMs > 0 ? waitMs / 2 : DEFAULT_WATCHDOG_MS };
}

function servicesOf({ cib }: ClusterStatus): readonly Primitive[] {
  return cib.resources.flatMap(primitivesOf).filter(({ standard }) => standard !== "stonith");
}

/** Prepares a cluster. @throws CrmError if the configuration cannot be used */
export function rehearsedCluster(
  doc: CibDoc,
  { config, agents, recorded, takes, tries = new Map(), now }: ClusterKnowledge = {},
): RehearsedCluster {
  const upgraded = upgradeRoot(doc.root);
  if (isRejection(upgraded)) throw new CrmError(upgraded.text, Exit.configError);
  const { root } = upgraded;
  const nodes = ringNodes(root, config);
  if (nodes.length === 0) {
    throw new CrmError("the configuration has no nodes; name a corosync.conf too", Exit.dataError);
  }
  const status = readStatus(cibDoc(root), now ?? 0);
  const leaves = status.resources.flatMap((resource) => leavesOf(resource));
  const promotable = [
    ...new Set(leaves.filter((leaf) => topOf(leaf).promotable).map(({ name }) => name)),
  ];
  const services = servicesOf(status);
  const past = pastDurations(doc);
  const { times, estimated } = actionTimes(
    services,
    (...asked) => past(...asked) ?? recorded?.(...asked),
    (primitive) => agents?.get(agentName(primitive)),
  );
  const names = services.map(({ id }) => id);
  const conf = simulatedConf(nodes, config);
  // Two files that do not belong together can contradict each other.
  ringConfig(conf, "the nodes of the CIB with this corosync.conf");
  const clean = withSection(root, "status", () => element("status"));
  return {
    nodes: nodes.map(({ id, name, address }) => ({ id, name, address })),
    conf,
    startsAt: now,
    cib: writeXml(
      withSection(clean, "nodes", (known) => simulatedNodes(known, status, nodes, promotable)),
    ),
    services: names,
    promotable,
    most: Object.fromEntries(leaves.flatMap((leaf) => mostOf(leaf) ?? [])),
    estimated: estimated.filter((name) => takes?.[actionKey(name, "start")] === undefined),
    times: { ...Object.fromEntries(times), ...takes },
    knownFailures: knownFailures(status),
    unreliable: unreliableActions(names, tries),
    longestMonitorMs: longestMonitor(leaves),
    ...watchdogTimeout(status),
  };
}
