/**
 * Creates resource trees from the configuration: meta-attributes, flags, instances of clones, launchers (RULES.md "Resources").
 * Bundles are in bundles.ts.
 */

import { limits } from "../../base/limits.ts";
import { INFINITY, parseScore } from "../../base/score.ts";
import { mergeSort } from "../../base/sorting.ts";
import { parseIntervalMs } from "../../base/time/interval.ts";
import { isTrue, parseBoolean } from "../../base/truth.ts";
import { isObsoleteClass } from "../cib/classes.ts";
import { STATELESS } from "../cib/meta.ts";
import type { Clone, Group, Primitive, Resource } from "../cib/model.ts";
import { unpackBundle } from "./bundles.ts";
import { Discovery } from "./node-table.ts";
import { isConnection, setKind, toInteger } from "./nodes.ts";
import { resolveSets } from "./nvsets.ts";
import { parametersOf } from "./parameters.ts";
import type { StatusReader } from "./reader.ts";
import { parseRole, Role } from "./roles.ts";
import {
  type MultipleActive,
  type MutableNode,
  MutableResource,
  type Requirement,
  type ResourceState,
} from "./state.ts";
import { acceptsSplit, mayHaveStateless } from "./stateless.ts";
import { leavesOf, rootOf, topOf } from "./tree.ts";

/** Where a new resource belongs. */
interface Position {
  readonly parent?: MutableResource;
  /** Number of the clone instance that this resource is or belongs to. */
  readonly instance?: number;
}

/** Creates a resource and its descendants from the configuration; undefined if it is invalid and has to be ignored. */
export function unpackResource(
  reader: StatusReader,
  config: Resource,
  position: Position = {},
): MutableResource | undefined {
  const suffix = position.instance === undefined ? "" : `:${position.instance}`;
  const resource = new MutableResource(
    `${config.id}${suffix}`,
    config.id,
    config.kind,
    config,
    position.parent,
    reader.nodesByIndex.length,
  );
  resource.instance = position.instance;
  readMeta(reader, resource, position);
  readFlags(reader, resource);
  readUtilizationOf(reader, resource);
  if (!readVariant(reader, resource, position)) return undefined;
  if (reader.options.symmetric) allowEverywhere(reader, resource);
  else if (resource.remoteConnection && resource.meta.has("container")) {
    allowEverywhere(reader, resource);
  }
  return resource;
}

function readVariant(reader: StatusReader, resource: MutableResource, position: Position): boolean {
  const { config } = resource;
  switch (config.kind) {
    case "primitive":
      return true;
    case "group":
      return unpackGroup(reader, resource, config, position);
    case "clone":
      return unpackClone(reader, resource, config);
    case "bundle":
      return unpackBundle(reader, resource, config, (part, parent) =>
        unpackResource(reader, part, { parent }),
      );
  }
}

/**
 * Reads meta-attributes, in this order of precedence: own XML attributes, own sets, ancestors' sets, rsc_defaults, parent's
 * result.
 */
function readMeta(reader: StatusReader, resource: MutableResource, position: Position): void {
  const { config } = resource;
  const meta = new Map(config.xml.attrs);
  if (position.instance !== undefined) meta.set("clone", String(position.instance));
  const input =
    config.kind === "primitive"
      ? {
          resource: {
            class: config.standard,
            provider: config.provider,
            type: config.agent,
          },
        }
      : {};
  for (let at: MutableResource | undefined = resource; at !== undefined; at = at.parent) {
    resolveSets(reader.surroundings, at.config.meta, input, meta);
  }
  resolveSets(reader.surroundings, reader.cib.resourceDefaults, input, meta);
  for (const [name, value] of resource.parent?.meta ?? []) {
    if (!meta.has(name)) meta.set(name, value);
  }
  resource.meta = meta;
}

/** Returns a meta-attribute for which "default" means the same as not set. */
function metaText(resource: ResourceState, name: string): string | undefined {
  const text = resource.meta.get(name);
  return text === undefined || text.toLowerCase() === "default" ? undefined : text;
}

/** What has a role, or provides a node or fencing, has a state whatever its attributes say. */
function isStateless({ cib }: StatusReader, resource: ResourceState): boolean {
  if (resource.variant !== "primitive" || !isTrue(resource.meta.get(STATELESS))) return false;
  const { fenceDevice, remoteConnection, promotable, meta } = resource;
  const isPlain = !fenceDevice && !remoteConnection && !promotable && !meta.has("remote-node");
  return isPlain && rootOf(resource).variant !== "bundle" && mayHaveStateless(cib.doc.root);
}

function requirementOf(reader: StatusReader, resource: ResourceState): Requirement {
  const { options } = reader;
  const asked = resource.meta.get("requires")?.toLowerCase();
  if (resource.stateless) return asked === "nothing" && acceptsSplit(resource) ? asked : "quorum";
  switch (asked) {
    case "nothing":
    case "quorum":
      return asked;
    case "fencing":
      return options.fencingEnabled ? "fencing" : "quorum";
    case "unfencing":
      if (resource.fenceDevice || !options.fencingEnabled) return "quorum";
      return "unfencing";
  }
  if (resource.fenceDevice || resource.remoteConnection) return "quorum";
  if (reader.unfencingInUse) return "unfencing";
  if (options.fencingEnabled) return "fencing";
  return options.noQuorumPolicy === "ignore" ? "nothing" : "quorum";
}

function multipleActiveOf(text: string | undefined): MultipleActive {
  switch (text?.toLowerCase()) {
    case "block":
      return "block";
    case "stop_only":
      return "stop_only";
    case "stop_unexpected":
      return "stop_unexpected";
    default:
      return "stop_start";
  }
}

function thresholdOf(text: string | undefined): number {
  if (text === undefined) return INFINITY;
  const value = parseScore(text);
  return value === undefined || value < 0 ? INFINITY : value;
}

/** Order matters: is-managed, then maintenance, then the cluster's maintenance-mode. */
function readManaged(reader: StatusReader, resource: MutableResource): void {
  const { options } = reader;
  resource.managed = !options.maintenanceMode;
  const managed = metaText(resource, "is-managed");
  if (managed !== undefined) resource.managed = isTrue(managed);
  if (isTrue(resource.meta.get("maintenance")) || options.maintenanceMode) {
    resource.managed = false;
    resource.maintenance = true;
  }
}

function readFlags(reader: StatusReader, resource: MutableResource): void {
  const { config, meta } = resource;
  resource.fenceDevice = config.kind === "primitive" && config.standard === "stonith";
  resource.remoteConnection = config.kind === "primitive" && isConnection(config);
  const guest = resource.remoteConnection && meta.has("container");
  resource.priority = parseScore(meta.get("priority") ?? "") ?? 0;
  resource.critical = parseBoolean(meta.get("critical")) ?? true;
  resource.notify = isTrue(meta.get("notify"));
  resource.migratable =
    parseBoolean(meta.get("allow-migrate")) ?? (resource.remoteConnection && !guest);
  readManaged(reader, resource);
  if (resource.parent !== undefined) {
    const top = topOf(resource);
    if (top.variant === "clone") {
      resource.unique = top.unique;
      resource.promotable = top.promotable;
    }
  }
  const stickiness = metaText(resource, "resource-stickiness");
  resource.stickiness = stickiness === undefined ? 0 : (parseScore(stickiness) ?? 0);
  resource.migrationThreshold = thresholdOf(metaText(resource, "migration-threshold"));
  resource.failureTimeoutMs = parseIntervalMs(meta.get("failure-timeout") ?? "0") ?? 0;
  resource.multipleActive = multipleActiveOf(meta.get("multiple-active"));
  resource.stateless = isStateless(reader, resource);
  resource.requires = requirementOf(reader, resource);
  if (resource.remoteConnection && !guest) {
    const text = parametersOf(reader.surroundings, resource, undefined).get("reconnect_interval");
    if (text !== undefined) {
      resource.reconnectMs = parseIntervalMs(text) ?? 0;
      resource.failureTimeoutMs = resource.reconnectMs;
    }
  }
  const target = targetRoleOf(resource);
  if (target !== undefined) resource.nextRole = target;
}

/** Returns the limit that `target-role` sets: Stopped, or Unpromoted for a promotable clone. Started and Promoted set none. */
export function targetRoleOf(resource: ResourceState): Role | undefined {
  const text = resource.meta.get("target-role");
  const role = text === undefined ? undefined : parseRole(text);
  if (role === Role.stopped) return role;
  if (role === Role.unpromoted && topOf(resource).promotable) return role;
  return undefined;
}

function readUtilizationOf(reader: StatusReader, resource: MutableResource): void {
  if (resource.config.utilization.length === 0) return;
  const found = new Map<string, string>();
  resolveSets(reader.surroundings, resource.config.utilization, {}, found);
  resource.utilization = new Map([...found].map(([name, value]) => [name, toInteger(value)]));
}

/** Allows a resource and its descendants on every node, with the node's base score, unless they have a score there already. */
function allowEverywhere(reader: StatusReader, resource: MutableResource): void {
  for (const node of reader.nodesByIndex) {
    if (node.baseDiscovery === Discovery.never) continue;
    allowOn(resource, node);
  }
}

/** Allows a resource on a node. A bundled one already has the only node where it can run. */
function allowOn(resource: MutableResource, node: MutableNode): void {
  if (resource.exclusiveDiscovery) return;
  if (!resource.allowed.has(node.index)) resource.allowed.set(node.index, node.baseScore);
  for (const c of resource.children) allowOn(c, node);
}

function addToTable(resource: MutableResource, node: number, base: number, score: number): void {
  if (!resource.allowed.has(node)) resource.allowed.set(node, base);
  resource.allowed.add(node, score);
  for (const c of resource.children) addToTable(c, node, base, score);
}

/** Adds a score for one node to a resource and all its descendants. */
export function addNodeScore(
  resource: MutableResource,
  node: { readonly index: number; readonly baseScore: number },
  score: number,
): void {
  addToTable(resource, node.index, node.baseScore, score);
}

/** Bans a resource and its descendants from a node because of a failure there. */
export function banAfterFailure(
  reader: StatusReader,
  resource: MutableResource,
  node: MutableNode,
): void {
  addNodeScore(resource, node, -INFINITY);
  reader.scores.push({ resource, node, reason: "failed", failedOn: node });
}

/** Bans a resource that no node can run. A file has no probes that would find that out. */
export function banIfObsolete(reader: StatusReader, resource: MutableResource): void {
  for (const one of resource.children) banIfObsolete(reader, one);
  const isRkt = resource.replicaContainer && resource.parent?.bundle?.technology === "rkt";
  if (!isRkt && !isObsoleteClass(resource.standard)) return;
  for (const node of reader.nodesByIndex) addNodeScore(resource, node, -INFINITY);
  reader.scores.push({ resource, node: undefined, reason: "obsolete-class" });
}

function unpackGroup(
  reader: StatusReader,
  resource: MutableResource,
  config: Group,
  position: Position,
): boolean {
  resource.ordered = parseBoolean(resource.meta.get("ordered")) ?? true;
  resource.collocated = parseBoolean(resource.meta.get("collocated")) ?? true;
  for (const member of config.members) {
    const instance = position.instance === undefined ? {} : { instance: position.instance };
    const unpacked = unpackResource(reader, member, { parent: resource, ...instance });
    if (unpacked !== undefined) resource.children.push(unpacked);
  }
  return resource.children.length > 0;
}

function count(text: string | undefined, fallback: number): number {
  return text === undefined ? fallback : Math.max(0, toInteger(text));
}

/** Returns whether all agents are of a class that can run several times on one node. */
function canBeUnique(config: Primitive | Group): boolean {
  const primitives = config.kind === "group" ? config.members : [config];
  return primitives.every((p) => p.standard === "ocf" || p.standard === "stonith");
}

/** Returns how many instances a clone gets. Each takes time in every plan, and a huge clone-max only means "as many as possible". */
function instanceCount(reader: StatusReader, id: string, max: number, nodeMax: number): number {
  const room = reader.nodesByIndex.length * Math.min(nodeMax, limits.cloneInstancesPerNode);
  const most = Math.max(limits.cloneInstances, room);
  if (max <= most) return max;
  const text = `Clone ${id} gets only ${most} instances, as clone-max=${max} is above the limit; without clone-max it gets one for each node`;
  reader.messages.push({ level: "warning", source: "clone_unpack", text });
  return most;
}

function unpackClone(reader: StatusReader, resource: MutableResource, config: Clone): boolean {
  if (config.child === undefined) return false;
  const meta = new Map(resource.meta);
  const promotable = config.isMaster || isTrue(meta.get("promotable"));
  let nodeMax = count(meta.get("clone-node-max"), 1);
  let max = count(meta.get("clone-max"), Math.max(1, reader.nodesByIndex.length));
  let unique = parseBoolean(meta.get("globally-unique")) ?? nodeMax > 1;
  const askedUnique = unique;
  if (promotable) {
    const primitives = config.child.kind === "group" ? config.child.members : [config.child];
    if (primitives.some((p) => p.standard !== "ocf")) return false;
  }
  if (unique && !canBeUnique(config.child)) {
    unique = false;
    max = Math.min(max, Math.max(1, reader.nodesByIndex.length));
  }
  if (!unique) nodeMax = 1;
  resource.unique = unique;
  resource.promotable = promotable;
  const promotedMax = meta.get("promoted-max") ?? meta.get("master-max");
  const promotedNodeMax = meta.get("promoted-node-max") ?? meta.get("master-node-max");
  resource.clone = {
    max,
    nodeMax,
    promotedMax: promotable ? count(promotedMax, 1) : 0,
    promotedNodeMax: promotable ? count(promotedNodeMax, 1) : 0,
    min: count(meta.get("clone-min"), 0),
    interleave: isTrue(meta.get("interleave")),
    ordered: isTrue(meta.get("ordered")),
  };
  if (!meta.has("resource-stickiness")) {
    meta.set("resource-stickiness", "1");
    resource.stickiness = 1;
  }
  meta.set("globally-unique", unique ? "true" : "false");
  meta.set("clone-max", String(max));
  resource.meta = meta;
  const instances = instanceCount(reader, config.id, max, nodeMax);
  for (let i = 0; i < instances; i++) {
    if (addInstance(reader, resource, i) === undefined) return false;
  }
  if (!unique && askedUnique) keepLeadingMembersUnique(resource);
  if (max === 0) {
    const only = addInstance(reader, resource, 0);
    if (only === undefined) return false;
    markRemoved(only);
  }
  return true;
}

/**
 * If a clone has to be anonymous because of one member, the members before it stay unique in all instances except the first
 * (case force-anon-clone-max).
 */
function keepLeadingMembersUnique(clone: MutableResource): void {
  for (const instance of clone.children.slice(1)) {
    for (const member of instance.children) {
      if (member.config.kind !== "primitive" || !canBeUnique(member.config)) break;
      member.unique = true;
    }
  }
}

function markRemoved(resource: MutableResource): void {
  resource.removed = true;
  for (const c of resource.children) markRemoved(c);
}

/** Creates the next instance of a clone and appends it to the children. */
function addInstance(
  reader: StatusReader,
  clone: MutableResource,
  instance: number,
): MutableResource | undefined {
  const config = clone.config.kind === "clone" ? clone.config.child : undefined;
  if (config === undefined) return undefined;
  const created = unpackResource(reader, config, { parent: clone, instance });
  if (created !== undefined) clone.children.push(created);
  return created;
}

/** Adds an instance beyond clone-max, for a history that belongs to no other. */
export function addRemovedInstance(
  reader: StatusReader,
  clone: MutableResource,
): MutableResource | undefined {
  const created = addInstance(reader, clone, clone.children.length);
  if (created === undefined) return undefined;
  markRemoved(created);
  reader.register(created);
  return created;
}

/** Sorts top-level resources by descending priority; the order of equal ones does not change. */
export function sortByPriority(resources: readonly MutableResource[]): MutableResource[] {
  return mergeSort(resources, (a, b) => b.priority - a.priority);
}

/** Links launchers with what they launch, and connections with their nodes. */
export function linkLaunchers(reader: StatusReader): void {
  for (const resource of reader.resources) {
    for (const leaf of leavesOf(resource)) {
      const container = leaf.meta.get("container");
      const launcher = container === undefined ? undefined : reader.findResource(container);
      if (launcher !== undefined && launcher !== leaf) {
        leaf.launcher = launcher;
        if (!launcher.launched.includes(leaf)) launcher.launched.push(leaf);
      }
    }
    linkConnection(reader, resource);
  }
}

/** Links a top-level connection with its node. */
export function linkConnection(reader: StatusReader, resource: MutableResource): void {
  if (!resource.remoteConnection) return;
  const node = reader.nodeByName(resource.id);
  if (node === undefined) return;
  node.connection = resource;
  if (resource.launcher !== undefined) node.kind = "guest";
  if (node.isGuest) node.unclean = false;
  setKind(node);
}
