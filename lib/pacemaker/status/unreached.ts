/**
 * Remote and guest nodes that no member is connected to. What ran there may still be running, so it counts as active, and the node as
 * unclean. Differs: without fencing, the original shows these resources as stopped, and starts them elsewhere. Its CIBs have no serial,
 * and are read as it reads them. The same applies to members without a manager, while the controller holds their resources back.
 */
import { attr, child, idOf, type XmlElement } from "../../base/xml/node.ts";
import { type CibDoc, sectionOf } from "../cib/document.ts";
import { addActive } from "./active.ts";
import { isKnownDown } from "./activity.ts";
import { AgentRc, OpStatus, parseOperation } from "./history.ts";
import { findOwner } from "./history-owner.ts";
import { holdsOf } from "./holds.ts";
import { readRemoteState } from "./node-state.ts";
import type { StatusReader } from "./reader.ts";
import { isProbe } from "./results.ts";
import { Role } from "./roles.ts";
import type { MutableNode, MutableResource } from "./state.ts";
import { topOf } from "./tree.ts";

/** In a `node_state`: the name of the member that hosts the connection; missing if none does. */
export const HOST = "connection_host";
/** Counts how often the node was connected, disconnected or found to be off. */
export const SERIAL = "connection_serial";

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

/** Returns whether a history has no result at all. */
export function isUnprobed(history: XmlElement): boolean {
  return history.children
    .map(parseOperation)
    .every((op) => isProbe(op) && op.status === OpStatus.pending);
}

function lastRole(resource: MutableResource, history: XmlElement): Role {
  if (!topOf(resource).promotable || isUnprobed(history)) return Role.started;
  const last = history.children.map(parseOperation).find(({ id }) => id.endsWith("_last_0"));
  const isPromoted = last?.task === "promote" || last?.rc === AgentRc.promoted;
  return isPromoted ? Role.promoted : Role.unpromoted;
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

function readActive(reader: StatusReader, node: MutableNode, state: XmlElement): void {
  node.historyRead = true;
  for (const history of historiesOf(state)) {
    const isRead = node.running.some((one) => (one.historyId ?? one.id) === idOf(history));
    if (isRead || isKnownDown(history)) continue;
    const resource = findOwner(reader, node, idOf(history));
    if (resource === undefined || resource.active.includes(node)) continue;
    const role = lastRole(resource, history);
    if (role > resource.role) resource.role = role;
    addActive(reader, resource, node, false);
  }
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
      const isUnreached = attr(state, SERIAL) !== undefined && attr(state, HOST) === undefined;
      if (isUnreached) readState(reader, node, state);
    } else if (!node.historyRead && blocked.some(({ nodes }) => nodes.includes(node.name))) {
      readActive(reader, node, state);
    }
  }
}
