/**
 * Remote and guest nodes that no member is connected to. What ran there may still be running, so it counts as active, and the node as
 * unclean. Differs: without fencing, the original shows these resources as stopped, and starts them elsewhere. Its CIBs have no serial,
 * and are read as it reads them. The same applies to members without a manager, while the controller holds their resources back.
 */
import { attr, child, idOf, type XmlElement } from "../../base/xml/node.ts";
import { type CibDoc, sectionOf } from "../cib/document.ts";
import { addActive } from "./active.ts";
import { isKnownDown, lastEntry, mayBePromoted } from "./activity.ts";
import { OpStatus, parseOperation } from "./history.ts";
import { findOwner } from "./history-owner.ts";
import { holdsOf } from "./holds.ts";
import { HOST, readRemoteState } from "./node-state.ts";
import type { StatusReader } from "./reader.ts";
import { isProbe } from "./results.ts";
import { Role } from "./roles.ts";
import type { MutableNode, MutableResource } from "./state.ts";
import { isLost } from "./stateless.ts";
import { rootOf, topOf } from "./tree.ts";

/** Counts how often the node was connected, disconnected or found to be off. */
export const SERIAL = "connection_serial";
/** In an `lrm_resource`: it may have been active when the former connection ended. That holds until the history has a result. */
export const WAS_ACTIVE = "was_active";

/** Returns the `lrm_resource` elements of an `lrm`. */
export function historiesIn(lrm: XmlElement | undefined): readonly XmlElement[] {
  return (lrm && child(lrm, "lrm_resources"))?.children ?? [];
}

/** Returns the `lrm_resource` elements of a `node_state`. */
export function historiesOf(state: XmlElement | undefined): readonly XmlElement[] {
  return historiesIn(state && child(state, "lrm"));
}

/** Returns the `lrm_resource` elements of all nodes. */
export function allHistories(doc: CibDoc): readonly XmlElement[] {
  return (sectionOf(doc.root, "status")?.children ?? []).flatMap(historiesOf);
}

function isPendingProbe(entry: XmlElement): boolean {
  const op = parseOperation(entry);
  return isProbe(op) && op.status === OpStatus.pending;
}

/** Returns whether a history has no result at all. */
export function isUnprobed(history: XmlElement): boolean {
  return history.children.every(isPendingProbe);
}

export function isBeingProbed(history: XmlElement): boolean {
  return history.children.some(isPendingProbe);
}

/** Returns whether a resource may have been active before its node was connected again, and its probe has no result yet. */
export function awaitsProbe(history: XmlElement): boolean {
  return attr(history, WAS_ACTIVE) !== undefined && isUnprobed(history);
}

/** Where nobody can ask, an instance shows as promoted if it may be so. A stop comes only after the demotion. */
function lastRole(resource: MutableResource, node: MutableNode, history: XmlElement): Role {
  if (!topOf(resource).promotable || (node.online && isUnprobed(history))) return Role.started;
  const last = lastEntry(history);
  const isStopping = last !== undefined && attr(last, "operation") === "stop";
  return mayBePromoted(history) && !isStopping ? Role.promoted : Role.unpromoted;
}

function readState(reader: StatusReader, node: MutableNode, state: XmlElement): void {
  const { connection } = node;
  // A guest ends with its container or virtual machine.
  if (connection === undefined || connection.launcher?.active.length === 0) return;
  if (!node.historyRead) readRemoteState(reader, node, state);
  // To the scheduler, a connection that is being started is as good as open.
  if (!node.isGuest) node.online = false;
  readActive(reader, node, state);
}

/** Returns the resource of a history if it counts as active on the node only from now on. */
function addPossible(
  reader: StatusReader,
  node: MutableNode,
  history: XmlElement,
  held?: readonly string[],
): MutableResource | undefined {
  const isRead = node.running.some((one) => (one.historyId ?? one.id) === idOf(history));
  if (isRead || isKnownDown(history)) return undefined;
  const resource = findOwner(reader, node, idOf(history));
  if (resource === undefined || resource.active.includes(node)) return undefined;
  const isHeld = held?.some((name) => [resource.name, rootOf(resource).name].includes(name));
  if (isHeld === false && resource.active.length > 0) return undefined;
  const role = lastRole(resource, node, history);
  if (role > resource.role) resource.role = role;
  addActive(reader, resource, node, false);
  return resource;
}

/** A probe through a new connection waits for the operation that the former one has begun, however long that takes. */
function readReconnected(reader: StatusReader, node: MutableNode, state: XmlElement): void {
  for (const history of historiesOf(state).filter(awaitsProbe)) {
    const resource = addPossible(reader, node, history);
    if (resource === undefined || resource.pendingAction !== undefined) continue;
    resource.pendingAction = "monitor";
    resource.pendingNode = node;
  }
}

/** @param held of a member: what the controller holds back. The rest has been taken over, if it runs elsewhere */
function readActive(
  reader: StatusReader,
  node: MutableNode,
  state: XmlElement,
  held?: readonly string[],
): void {
  node.historyRead = true;
  for (const history of historiesOf(state)) addPossible(reader, node, history, held);
  if (node.running.length > 0 && !node.online && !node.maintenance && !node.isGuest)
    node.unclean = true;
}

/** Adds what may be running on such nodes; to be called after all histories are read. */
export function readUnreached(reader: StatusReader): void {
  const blocked = holdsOf({ nodes: reader.nodesByIndex }).filter((h) => h.reason === "blocked");
  for (const state of reader.cib.status?.children ?? []) {
    const node = reader.findNode(attr(state, "id"), attr(state, "uname"));
    if (node === undefined) continue;
    if (node.isRemote) {
      if (attr(state, SERIAL) === undefined) continue;
      if (attr(state, HOST) === undefined) readState(reader, node, state);
      else if (node.online) readReconnected(reader, node, state);
    } else if (blocked.some(({ nodes }) => nodes.includes(node.name))) {
      // With fencing, the history of a lost node is read without its stateless services.
      if (node.historyRead && !isLost(node)) continue;
      readActive(
        reader,
        node,
        state,
        blocked.flatMap(({ resources = [] }) => resources),
      );
    }
  }
}
