/** What the scheduler has to know about remote nodes besides their state (BEHAVIOUR.md "What the scheduler gets"). */

import {
  attr,
  element,
  idOf,
  mapElements,
  withAttrs,
  withChild,
  type XmlElement,
} from "../../../../base/xml/node.ts";
import { type CibDoc, cibDoc, sectionOf, withSection } from "../../../cib/document.ts";
import { lastEntry } from "../../../status/activity.ts";
import { bundleOf } from "../../../status/bundles.ts";
import { OpStatus } from "../../../status/history.ts";
import { isConnection } from "../../../status/nodes.ts";
import { openFailure } from "../../../status/open-failure.ts";
import { defineOperation, OnFail, onFailOf } from "../../../status/operations.ts";
import { allHistories, historiesOf, SERIAL } from "../../../status/unreached.ts";
import { agentOf, isKnownDown, mayRun } from "../../members/activity.ts";
import type { Options, Settings } from "../../values/settings.ts";
import {
  asksToShutDown,
  nodeState,
  nodeStates,
  withEntries,
  withHistories,
} from "../../values/status-section.ts";
import { withoutFailedMoves } from "./failed-moves.ts";
import { CONTAINER, hostOf, remoteStates } from "./state.ts";

/** Returns the names of all remote nodes that have a connection in the configuration. */
export function connectionNames(doc: CibDoc): readonly string[] {
  const all = sectionOf(doc.root, "resources")?.children ?? [];
  const within = (node: XmlElement): readonly XmlElement[] => {
    if (node.name !== "primitive") return node.children.flatMap(within);
    const template = attr(node, "template");
    const agent = template === undefined ? node : all.find((one) => idOf(one) === template);
    return agent && isConnection(agentOf(agent)) ? [node] : [];
  };
  return all.flatMap(within).map(idOf);
}

/** Returns the states of configured remote nodes that no member is connected to. What ran there may still be running. */
export function unreachedStates(doc: CibDoc): readonly XmlElement[] {
  const states = remoteStates(doc);
  if (states.length === 0) return [];
  const configured = connectionNames(doc);
  return states.filter((state) => {
    const name = idOf(state);
    return configured.includes(name) && hostOf(doc, name) === undefined;
  });
}

/** Returns the names of remote nodes that have shut down and are not connected any more. */
export function hostsShutDown(doc: CibDoc): readonly string[] {
  return unreachedStates(doc)
    .map(idOf)
    .filter((name) => asksToShutDown(doc, name));
}

/**
 * Returns the connections that wait until those that were deleted are closed. One may be the same under another name: the host would drop the
 * old one, which looks like a failure.
 */
export function waitingConnections(doc: CibDoc, options: Options): readonly string[] {
  const open = remoteStates(doc).filter((state) => hostOf(doc, idOf(state)) !== undefined);
  if (open.length === 0) return [];
  const names = connectionNames(doc);
  const isDeleted = (state: XmlElement): boolean =>
    attr(state, CONTAINER) === undefined && !names.includes(idOf(state));
  const isNew = (name: string): boolean => nodeState(doc, name) === undefined;
  return options.stopRemovedResources && open.some(isDeleted) ? names.filter(isNew) : [];
}

/**
 * Returns the document in which nothing is placed or probed on a remote node while attempts to connect fail. With
 * `start-failure-is-fatal=false` they never end, and every start would wait for them.
 */
export function withoutSilentHosts(doc: CibDoc, options: Options): CibDoc {
  if (options.startFailureIsFatal) return doc;
  const names = connectionNames(doc).filter((name) => hostOf(doc, name) === undefined);
  if (names.length === 0) return doc;
  const hasFailed = (history: XmlElement): boolean => {
    const last = lastEntry(history);
    if (last === undefined || attr(last, "operation") !== "start") return false;
    return ![OpStatus.done, OpStatus.pending].some(
      (one) => attr(last, "op-status") === String(one),
    );
  };
  const histories = allHistories(doc);
  const bans = names
    .filter((name) => histories.some((history) => idOf(history) === name && hasFailed(history)))
    .map((node) =>
      element("rsc_location", {
        id: `quorate-silent-${node}`,
        "rsc-pattern": ".",
        node,
        score: "-INFINITY",
        "resource-discovery": "never",
      }),
    );
  return bans.length === 0 ? doc : withEntries(doc, "constraints", (all) => [...all, ...bans]);
}

/** Returns the document without the history of some connections. */
function withoutConnectionHistory(
  doc: CibDoc,
  isDropped: (state: XmlElement, connection: XmlElement) => boolean,
): CibDoc {
  const edit = (state: XmlElement): XmlElement => {
    const isKept = (resource: XmlElement) =>
      !isConnection(agentOf(resource)) || !isDropped(state, resource);
    if (historiesOf(state).every(isKept)) return state;
    return withChild(state, "lrm", (lrm) => withHistories(lrm!, (all) => all.filter(isKept)));
  };
  return withEntries(doc, "status", (all) => all.map(edit));
}

/**
 * Returns the document without the connections of some members, which have ended together with the manager there, so that others can
 * connect.
 */
export function withoutConnectionsOf(doc: CibDoc, nodeIds: readonly string[]): CibDoc {
  if (nodeIds.length === 0) return doc;
  return withoutConnectionHistory(doc, (state) => nodeIds.includes(idOf(state)));
}

/** Returns the document in which only the last member that has connected to a remote node has a connection. */
export function withoutFormerConnections(doc: CibDoc): CibDoc {
  if (remoteStates(doc).length === 0) return doc;
  const moved = withoutFailedMoves(doc, connectionNames(doc));
  return withoutConnectionHistory(moved, (state, connection) => {
    const host = hostOf(doc, idOf(connection));
    return host !== undefined && host !== attr(state, "uname") && !isKnownDown(connection);
  });
}

/** Returns the document without the remote nodes that a partition cannot reach: stopping its own resources must not wait for them. */
export function withoutUnreachedNodes(doc: CibDoc): CibDoc {
  const names = connectionNames(doc).filter((name) => hostOf(doc, name) === undefined);
  if (names.length === 0) return doc;
  const isOther = (node: XmlElement) => !names.includes(idOf(node));
  const local = withoutConnectionHistory(doc, (_, connection) => !isOther(connection));
  const { root } = withEntries(local, "status", (all) => all.filter(isOther));
  const edit = (one: XmlElement) => (one.name !== "primitive" || isOther(one) ? one : []);
  return cibDoc(withSection(root, "resources", (all) => all && mapElements(all, edit)));
}

/**
 * Returns the states of guests whose virtual machine may be running, while nobody has or has lost a connection to them: the manager
 * that had one is gone, or their daemon has ended during maintenance. The containers of bundles are unmanaged or replaced as a whole.
 */
export function unreachedGuests(doc: CibDoc): readonly XmlElement[] {
  const mayRunOnMember = (resource: string) =>
    nodeStates(doc).some((state) => attr(state, "in_ccm") === "true" && mayRun(state, resource));
  return remoteStates(doc).filter((state) => {
    const [name, container] = [idOf(state), attr(state, CONTAINER)];
    if (container === undefined || hostOf(doc, name) !== undefined) return false;
    return !bundleOf(doc, container) && mayRunOnMember(container) && !mayRunOnMember(name);
  });
}

/** Returns the connections of nodes whose daemon has ended during their maintenance. An attempt to connect would end in fencing. */
export function restingConnections(doc: CibDoc, settings: Settings): readonly string[] {
  return unreachedStates(doc)
    .filter((state) => attr(state, "crm-debug-origin") === "remote_node_down")
    .map(idOf)
    .filter((name) => settings.isInMaintenance(name));
}

/** Returns whether a history has a failure for which its node is to be fenced. */
function demandsFencing(history: XmlElement, settings: Settings): boolean {
  const failure = openFailure(history);
  if (failure === undefined) return false;
  const { task, intervalMs } = failure;
  const { options } = settings.configured.status;
  const primitive = settings.primitive(idOf(history));
  if (primitive === undefined) return task === "stop" && options.fencingEnabled;
  const { meta } = defineOperation(settings.surroundings, primitive, undefined, task, intervalMs);
  return onFailOf(primitive, options, task, intervalMs, meta) === OnFail.fence;
}

/**
 * Returns the document without what the status shows of remote nodes that have no connection (status/unreached.ts): members could not
 * shut down any more. What may run there is held instead (decisions/doubts/out-of-reach.ts).
 */
export function withoutUnreachedHistories(doc: CibDoc, settings: Settings): CibDoc {
  const all = remoteStates(doc);
  if (all.length === 0) return doc;
  // A guest that is fenced for a failure loses its connection first, and the next plan must go on with that.
  const guests = unreachedGuests(doc).filter(
    (state) => !historiesOf(state).some((history) => demandsFencing(history, settings)),
  );
  const edit = (state: XmlElement): XmlElement => {
    if (!all.includes(state)) return state;
    const plain = withAttrs(state, { [SERIAL]: undefined });
    // With a history, the guest would be restarted instead of connected.
    return guests.includes(state) ? withChild(plain, "lrm", () => undefined) : plain;
  };
  return withEntries(doc, "status", (states) => states.map(edit));
}
