/**
 * Determines the state of the cluster from a CIB and the time (RULES.md). The order of the steps determines that of the
 * intents, and so the ids of actions: nodes and tickets first, then histories, then remote nodes.
 *
 * Example: `const status = readStatus(doc, now); status.nodes.filter((n) => n.online)`. The document must have been upgraded
 * to the newest schema (lib/pacemaker/cib/upgrade.ts).
 */

import { asLocal, type Instant } from "../../base/time/instant.ts";
import { isTrue } from "../../base/truth.ts";
import { attr, child, childrenOf, type XmlElement } from "../../base/xml/node.ts";
import { type CibDoc, cibDoc, withEmptyStatus } from "../cib/document.ts";
import { readCib } from "../cib/read.ts";
import { upgradedIfPossible } from "../cib/upgrade.ts";
import { hasFenceDevice, NO_FENCE_DEVICE, withDevicesAlone } from "./fencing-setup.ts";
import { holdInstances } from "./held-instances.ts";
import { readMemberState, readRemoteFenced, readRemoteState } from "./node-state.ts";
import { readImpliedNodes, readNodes, setKind } from "./nodes.ts";
import { type ClusterOptions, readOptions } from "./options.ts";
import { readOverdueStops } from "./overdue-stops.ts";
import { StatusReader } from "./reader.ts";
import { type LauncherStops, readResourceHistory, stopLaunchers } from "./resource-state.ts";
import {
  banIfObsolete,
  linkConnection,
  linkLaunchers,
  sortByPriority,
  unpackResource,
} from "./resources.ts";
import { Role } from "./roles.ts";
import type {
  ClusterStatus,
  MutableNode,
  MutableResource,
  NodeState,
  ResourceState,
} from "./state.ts";
import { IDLE_FENCING, mayHaveStateless } from "./stateless.ts";
import { leavesOf } from "./tree.ts";
import { readUnreached } from "./unreached.ts";

/** Reads options, nodes and resources. */
function openReader(doc: CibDoc, now: Instant, changed?: Partial<ClusterOptions>): StatusReader {
  const cib = readCib(doc);
  const time = asLocal(now);
  const { options, changesAt } = readOptions(cib.propertySets, doc.root, time);
  const inForce = { ...options, ...changed };
  const reader: StatusReader = new StatusReader(cib, inForce, {
    cib,
    time,
    recheckAt: (at) => reader.recheckAt(at),
  });
  if (changesAt !== undefined) reader.recheckAt(changesAt);
  readNodes(reader);
  readResources(reader);
  return reader;
}

function isFencingIdle({ options, fencingPossible, resources }: StatusReader): boolean {
  if (!options.fencingEnabled || fencingPossible) return false;
  const services = resources.flatMap(leavesOf).filter(({ variant }) => variant === "primitive");
  return services.length > 0 && services.every(({ stateless }) => stateless);
}

/** Returns a reader with the configured resources of a `<cib>`; undefined if they cannot be read. */
export function configurationReader(root: XmlElement, now: Instant): StatusReader | undefined {
  try {
    return openReader(upgradedIfPossible(cibDoc(withEmptyStatus(root))), now);
  } catch {
    // The scheduler reports that. A manager needs its options to stop services without one.
    return undefined;
  }
}

/** Returns `options.isFencingIdle` of a `<cib>`, mostly without reading its resources. */
export function needsNoFencing(root: XmlElement, now: Instant): boolean {
  if (!mayHaveStateless(root) || hasFenceDevice(root)) return false;
  const reader = configurationReader(root, now);
  return reader !== undefined && isFencingIdle(reader);
}

/** Returns the primitives of a `<cib>`, with the meta-attributes of their group, clone, template and the defaults. */
export function configuredPrimitives(root: XmlElement, now: Instant): readonly ResourceState[] {
  return configurationReader(root, now)?.resources.flatMap(leavesOf) ?? [];
}

export function configuredDevices(root: XmlElement, now: Instant): readonly ResourceState[] {
  const primitives = configuredPrimitives(withDevicesAlone(cibDoc(root)).root, now);
  return primitives.filter(({ fenceDevice }) => fenceDevice);
}

function readResources(reader: StatusReader): void {
  const configs = readImpliedNodes(reader);
  const { resources } = reader;
  for (const config of configs) {
    const resource = unpackResource(reader, config);
    if (resource === undefined) continue;
    // Immediately, as a bundle bans all resources that were read before it from its nodes.
    resources.push(resource);
    reader.register(resource);
    if (leavesOf(resource).some((leaf) => leaf.fenceDevice)) reader.hasFenceDevice = true;
  }
  linkLaunchers(reader);
  for (const resource of resources) banIfObsolete(reader, resource);
  resources.splice(0, resources.length, ...sortByPriority(resources));
  if (reader.options.fencingEnabled && !reader.fencingPossible) {
    reader.messages.push(NO_FENCE_DEVICE);
  }
}

function readTickets(reader: StatusReader, xml: XmlElement): void {
  for (const state of childrenOf(xml, "ticket_state")) {
    const id = attr(state, "id");
    if (id === undefined || id === "") continue;
    const lastGranted = Number.parseInt(attr(state, "last-granted") ?? "", 10);
    reader.tickets.set(id, {
      id,
      granted: isTrue(attr(state, "granted")),
      standby: isTrue(attr(state, "standby")),
      lastGranted: Number.isNaN(lastGranted) ? undefined : lastGranted,
      attributes: new Map([...state.attrs].filter(([name]) => name !== "id")),
    });
  }
}

/** First pass: reads tickets and the states of cluster nodes in document order. */
function readNodeStates(reader: StatusReader): void {
  for (const xml of reader.cib.status?.children ?? []) {
    if (xml.name === "tickets") readTickets(reader, xml);
    if (xml.name !== "node_state") continue;
    const node = reader.findNode(attr(xml, "id"), attr(xml, "uname"));
    if (node === undefined) continue;
    if (node.isRemote) readRemoteFenced(node, xml);
    else readMemberState(reader, node, xml);
  }
}

/** Returns whether the node's history can be read in this pass. */
function isReadyForHistory(reader: StatusReader, node: NodeState): boolean {
  const { options } = reader;
  if (node.isGuest) {
    const { connection } = node;
    // The guest is online in whatever role its launcher runs.
    const launcherRole = connection?.launcher?.role ?? Role.unknown;
    return connection?.role === Role.started && launcherRole >= Role.started;
  }
  if (node.isRemote) {
    return (
      node.connection !== undefined &&
      (options.shutdownLock || node.connection.role === Role.started)
    );
  }
  // Only a node that has shut down has locks. Without fencing, nothing could ever stop what the history of a lost one shows.
  return options.fencingEnabled || node.online || (options.shutdownLock && !node.expectedUp);
}

function readHistory(
  reader: StatusReader,
  node: MutableNode,
  xml: XmlElement,
  stops: LauncherStops,
): void {
  node.historyRead = true;
  if (node.isRemote) readRemoteState(reader, node, xml);
  const lrm = child(xml, "lrm");
  const list = lrm === undefined ? undefined : child(lrm, "lrm_resources");
  let launched = false;
  for (const entry of list === undefined ? [] : childrenOf(list, "lrm_resource")) {
    const resource = readResourceHistory(reader, node, entry, stops);
    if (resource?.removedLaunched === true) launched = true;
  }
  if (launched && list !== undefined) linkRemovedLaunched(reader, list);
}

/** Links removed resources with the resource that launched them, by name. The node of such a connection is a guest. */
function linkRemovedLaunched(reader: StatusReader, list: XmlElement): void {
  for (const entry of childrenOf(list, "lrm_resource")) {
    const id = attr(entry, "id");
    const container = attr(entry, "container");
    if (id === undefined || container === undefined) continue;
    const launcher = reader.findResource(container);
    const resource = reader.findResource(id);
    if (launcher === undefined || resource?.removedLaunched !== true) continue;
    if (resource.launcher !== undefined) continue;
    resource.launcher = launcher;
    launcher.launched.push(resource);
    linkConnection(reader, resource);
  }
}

function readHistories(reader: StatusReader): void {
  const states = (reader.cib.status?.children ?? []).filter((xml) => xml.name === "node_state");
  // With locks, a remote node does not wait for its connection, and would count as offline if it came before its host.
  const isRemote = (xml: XmlElement) => Number(isTrue(attr(xml, "remote_node")));
  if (reader.options.shutdownLock) states.sort((a, b) => isRemote(a) - isRemote(b));
  const stops: LauncherStops = [];
  const pass = (force: boolean): boolean => {
    let processed = false;
    for (const xml of states) {
      const id = attr(xml, "id");
      const name = attr(xml, "uname");
      if (id === undefined || name === undefined) continue;
      const node = reader.findNode(id, name);
      if (node === undefined || node.historyRead) continue;
      if (!force && !isReadyForHistory(reader, node)) continue;
      readHistory(reader, node, xml, stops);
      processed = true;
    }
    return processed;
  };
  while (pass(false));
  pass(reader.options.fencingEnabled);
  stopLaunchers(reader, stops);
}

function finishRemoteNodes(reader: StatusReader): void {
  for (const node of reader.nodes) {
    if (!node.isRemote) continue;
    if (node.shutdown && node.connection !== undefined) {
      node.connection.nextRole = Role.stopped;
    }
    if (!node.historyRead) readRemoteState(reader, node, undefined);
  }
}

/** A remote node without a connection is not unclean just because it has no status. */
function clearUnconnected(reader: StatusReader): void {
  for (const node of reader.nodes) {
    if (node.isRemote && node.connection === undefined) node.unclean = false;
  }
}

function forgetPending(resource: MutableResource): void {
  resource.pendingAction = undefined;
  for (const c of resource.children) forgetPending(c);
}

function readStates(reader: StatusReader): void {
  for (const node of reader.nodes) setKind(node);
  clearUnconnected(reader);
  readNodeStates(reader);
  readHistories(reader);
}

/** Both sides of a split must find the same priorities, or each fences the other at once. A lost node counts its own stateless services. */
function readPriorities(reader: StatusReader, doc: CibDoc, now: Instant): void {
  if (reader.givenUp !== "some" || reader.options.priorityFencingDelayMs === 0) return;
  const whole = openReader(doc, now);
  whole.givenUp = "never";
  readStates(whole);
  for (const node of reader.nodes) node.priority = whole.nodeByName(node.name)?.priority ?? 0;
}

/**
 * Reads the whole status. The result must not be changed. `pending: false` leaves out operations in
 * progress, for displays that do not show them.
 */
export function readStatus(
  doc: CibDoc,
  now: Instant,
  options: { readonly pending?: boolean } = {},
): ClusterStatus {
  let reader = openReader(doc, now);
  if (isFencingIdle(reader)) reader = openReader(doc, now, IDLE_FENCING);
  readStates(reader);
  readUnreached(reader);
  readOverdueStops(reader);
  readPriorities(reader, doc, now);
  finishRemoteNodes(reader);
  holdInstances(reader);
  if (options.pending === false) for (const resource of reader.resources) forgetPending(resource);
  return reader;
}

/** Reads the status of a `<cib>` of any schema. */
export function statusAt(root: XmlElement, now: Instant): ClusterStatus {
  return readStatus(upgradedIfPossible(cibDoc(root)), now);
}
