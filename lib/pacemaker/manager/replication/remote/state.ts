/**
 * The `node_state` of remote nodes (BEHAVIOUR.md "Remote nodes"): pure functions, so that every member gets the same result. The member
 * that hosts the connection publishes it, because a remote host is not on the ring.
 */

import {
  attr,
  element,
  idOf,
  withAttrs,
  withChild,
  type XmlElement,
} from "../../../../base/xml/node.ts";
import type { CibDoc } from "../../../cib/document.ts";
import { HOST } from "../../../status/node-state.ts";
import {
  awaitsProbe,
  historiesIn,
  historiesOf,
  isUnprobed,
  SERIAL,
  WAS_ACTIVE,
} from "../../../status/unreached.ts";
import { isKnownDown, withUnknownOf } from "../../members/activity.ts";
import type { Membership } from "../../members/membership.ts";
import type { RemoteMaintenance, RemoteState } from "../../values/messages.ts";
import { locksIn } from "../../values/shutdown-locks.ts";
import {
  type NodeName,
  nodeState,
  nodeStates,
  withHistories,
  withNodeState,
  withTransient,
} from "../../values/status-section.ts";

/** The resource whose container or virtual machine is this node; missing if it is not a guest. */
export const CONTAINER = "container";

/** Returns the states of all remote and guest nodes that have ever been connected. */
export function remoteStates(doc: CibDoc): readonly XmlElement[] {
  return nodeStates(doc).filter((state) => attr(state, "remote_node") === "true");
}

/** Returns whether this is a remote or guest node that has ever been connected. */
export function isRemote(doc: CibDoc, name: string): boolean {
  const state = nodeState(doc, name);
  return state !== undefined && attr(state, "remote_node") === "true";
}

/** Returns how the CIB identifies a remote node: by its name. */
export function remoteName(name: string): NodeName {
  return { id: name, uname: name };
}

/** Returns the member through which a remote node is connected; undefined if it is not. */
export function hostOf(doc: CibDoc, name: string): string | undefined {
  const state = nodeState(doc, name);
  return state === undefined || attr(state, "in_ccm") !== "true" ? undefined : attr(state, HOST);
}

/** Returns whether nobody is connected to a remote node, and its history proves that a resource is stopped there. */
export function isStoppedOnAbsent(doc: CibDoc, name: string, resource: string): boolean {
  const state = nodeState(doc, name);
  if (state === undefined || !isRemote(doc, name) || hostOf(doc, name) !== undefined) return false;
  return historiesOf(state).some((one) => idOf(one) === resource && isKnownDown(one));
}

/** Returns how often a remote node was connected, disconnected or found to be off. Of two states, the higher one is newer. */
export function serialOf(state: XmlElement): number {
  const serial = Number(attr(state, SERIAL));
  return Number.isSafeInteger(serial) ? serial : 0;
}

function withNextSerial(state: XmlElement): XmlElement {
  return withAttrs(state, { [SERIAL]: String(serialOf(state) + 1) });
}

/** Returns the new history of a remote node, in which what may have been active can be told from what has never been probed there. */
function withActiveOf(before: XmlElement | undefined, lrm: XmlElement): XmlElement {
  const whole = withUnknownOf(before, lrm);
  const locked = new Set(locksIn(before).map(idOf));
  const marked = new Set(historiesIn(before).filter(awaitsProbe).map(idOf));
  const mark = (history: XmlElement): XmlElement => {
    const isLost = history.children.length === 0 && !locked.has(idOf(history));
    const wasActive = isLost || (marked.has(idOf(history)) && isUnprobed(history));
    return withAttrs(history, { [WAS_ACTIVE]: wasActive ? "true" : undefined });
  };
  return withHistories(whole, (all) => all.map(mark));
}

/** Connects a remote node through a member. What may have been running there has to be probed, because its monitors have ended. */
export function applyConnected(
  doc: CibDoc,
  { node: name, container }: Pick<RemoteState, "node" | "container">,
  host: string,
  lrm: XmlElement,
): CibDoc {
  return withNodeState(doc, remoteName(name), (before) => {
    const isBack = attr(before, "in_ccm") !== "true";
    const isSame = !isBack && attr(before, HOST) === host && serialOf(before) > 0;
    const marked = withAttrs(isSame ? before : withNextSerial(before), {
      remote_node: "true",
      in_ccm: "true",
      "crm-debug-origin": "remote_node_up",
      node_fenced: "0",
      [HOST]: host,
      [CONTAINER]: container,
    });
    // It may have been started anew, and then nothing of what its attributes say is true any more.
    const bare = isBack ? withChild(marked, "transient_attributes", () => undefined) : marked;
    return withChild(bare, "lrm", (old) => withActiveOf(old, lrm));
  });
}

/** Marks a remote node whose connection has ended. What ran there may still be running. */
export function applyDisconnected(doc: CibDoc, name: string, host: string): CibDoc {
  if (hostOf(doc, name) !== host) return doc;
  return withNodeState(doc, remoteName(name), (state) =>
    withAttrs(withNextSerial(state), {
      in_ccm: "false",
      "crm-debug-origin": "remote_node_down",
      [HOST]: undefined,
    }),
  );
}

/** Returns the state of a remote node on which nothing runs. `origin`: where the change comes from. */
function offState(state: XmlElement, origin: string, fenced: number): XmlElement {
  return element("node_state", {
    ...Object.fromEntries(state.attrs),
    remote_node: "true",
    in_ccm: "false",
    "crm-debug-origin": origin,
    node_fenced: String(fenced),
    [HOST]: undefined,
  });
}

/**
 * Marks a remote node that is proven to be off, and removes its history. Like one that has shut down, it is connected only when it is
 * back: booting can take longer than any attempt to connect. `now`: epoch seconds.
 */
export function applyRemoteOff(doc: CibDoc, name: string, now: number): CibDoc {
  const off = withNodeState(doc, remoteName(name), (state) =>
    offState(withNextSerial(state), "update_node_state_after_fencing", now),
  );
  return withTransient(off, remoteName(name), "shutdown", String(Math.max(1, now)));
}

/** A container or virtual machine has been started: what was known of its guest node belongs to the one before it. */
export function applyGuestStarted(doc: CibDoc, container: string): CibDoc {
  return remoteStates(doc)
    .filter((state) => attr(state, CONTAINER) === container)
    .map(idOf)
    .reduce(
      (result, name) =>
        withNodeState(result, remoteName(name), (state) => offState(state, "remote_node_down", 0)),
      doc,
    );
}

/** Returns whether this is a connected remote or guest node on which something may run. */
export function isBusyRemote(doc: CibDoc, name: string): boolean {
  return hostOf(doc, name) !== undefined && !historiesOf(nodeState(doc, name)).every(isKnownDown);
}

/** Returns whether this is a container or virtual machine in which resources may have been running. */
export function hasBusyGuest(doc: CibDoc, container: string): boolean {
  return remoteStates(doc).some(
    (state) => attr(state, CONTAINER) === container && !historiesOf(state).every(isKnownDown),
  );
}

/** Records which remote nodes are in maintenance mode, so that the scheduler knows what has been announced. */
export function applyMaintenance(
  doc: CibDoc,
  { entering, leaving }: Pick<RemoteMaintenance, "entering" | "leaving">,
): CibDoc {
  const mark = (before: CibDoc, names: readonly string[], value: string) =>
    names
      .filter((name) => isRemote(before, name))
      .reduce(
        (result, name) =>
          withNodeState(result, remoteName(name), (state) =>
            withAttrs(state, { node_in_maintenance: value }),
          ),
        before,
      );
  return mark(mark(doc, entering, "1"), leaving, "0");
}

/** Returns the document after a change of membership: remote nodes whose host is gone are connected to nobody. */
export function withoutLostHosts(doc: CibDoc, isHost: (uname: string) => boolean): CibDoc {
  let result = doc;
  for (const state of remoteStates(doc)) {
    const host = attr(state, HOST);
    if (host === undefined || isHost(host)) continue;
    result = withNodeState(result, remoteName(idOf(state)), (one) =>
      withAttrs(one, { [HOST]: undefined }),
    );
  }
  return result;
}

/** Returns whether a member acts on a node: it is that member, or a remote node that is connected to one. */
export function isInReach(doc: CibDoc, membership: Membership, uname: string): boolean {
  return membership.isMember(hostOf(doc, uname) ?? uname);
}
