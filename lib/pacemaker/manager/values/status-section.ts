/**
 * Edits of the status section as pure functions, so that every member gets the same result from the same message. The rules are
 * in BEHAVIOUR.md "Node states", "Transient attributes" and "History entries".
 */

import { memoized } from "../../../base/memoized.ts";
import { childById, withChildById } from "../../../base/xml/by-id.ts";
import {
  attr,
  child,
  childrenOf,
  element,
  idOf,
  mapElements,
  withAttrs,
  withChild,
  withChildren,
  type XmlElement,
} from "../../../base/xml/node.ts";
import { type CibDoc, cibDoc, raiseVersion, sectionOf, withSection } from "../../cib/document.ts";
import { withNvpair } from "../../cib/properties.ts";
import { OpStatus } from "../../status/history.ts";
import { HOLDS_ATTRIBUTE } from "../../status/holds.ts";
import { REPORT_ATTRIBUTE } from "../../status/programs.ts";
import { historiesOf } from "../../status/unreached.ts";

/** How the CIB identifies a node. With the plugin stack, the id is the uname. */
export interface NodeName {
  readonly id: string;
  readonly uname: string;
}

/** Returns the document with its status section edited; raises num_updates if that changed it. */
export function withStatus(doc: CibDoc, edit: (status: XmlElement) => XmlElement): CibDoc {
  const root = withSection(doc.root, "status", (status = element("status")) => edit(status));
  return root === doc.root ? doc : cibDoc(raiseVersion(root, false));
}

/** Returns the elements of a section that have this name. */
export function entriesIn(doc: CibDoc, section: string, name: string): readonly XmlElement[] {
  return sectionOf(doc.root, section)?.children.filter((one) => one.name === name) ?? [];
}

/** Every step of the manager asks for these many times. */
const statesIn = memoized((status: XmlElement) => childrenOf(status, "node_state"));

export function nodeStates(doc: CibDoc): readonly XmlElement[] {
  const status = sectionOf(doc.root, "status");
  return status === undefined ? [] : statesIn(status);
}

/** Returns the document in which a section has other elements, under the same version. */
export function withEntries(
  doc: CibDoc,
  name: string,
  edit: (entries: readonly XmlElement[]) => readonly XmlElement[],
): CibDoc {
  return cibDoc(
    withSection(doc.root, name, (all = element(name)) => withChildren(all, edit(all.children))),
  );
}

/** Returns an `lrm` element with other histories. */
export function withHistories(
  lrm: XmlElement,
  edit: (histories: readonly XmlElement[]) => readonly XmlElement[],
): XmlElement {
  return withChild(lrm, "lrm_resources", (list = element("lrm_resources")) =>
    withChildren(list, edit(list.children)),
  );
}

/** Returns the history of a resource in an `lrm` element, or in a `node_state`. */
export function historyIn(owner: XmlElement | undefined, id: string): XmlElement | undefined {
  const lrm = owner?.name === "node_state" ? child(owner, "lrm") : owner;
  const list = lrm && child(lrm, "lrm_resources");
  return list && childById(list, id);
}

/** Returns the node that a `node_state` or a `node` is about. */
export function nameIn(state: XmlElement): NodeName {
  return { id: idOf(state), uname: attr(state, "uname") ?? idOf(state) };
}

export interface PendingEntry {
  readonly node: NodeName;
  readonly resource: string;
  readonly entry: XmlElement;
}

/** Returns the history entries of all operations that have no result yet. */
export function pendingEntries(doc: CibDoc): readonly PendingEntry[] {
  return nodeStates(doc).flatMap((state) =>
    historiesOf(state).flatMap((history) =>
      history.children
        .filter((entry) => attr(entry, "op-status") === String(OpStatus.pending))
        .map((entry) => ({ node: nameIn(state), resource: idOf(history), entry })),
    ),
  );
}

/** Returns the `node_state` of the node with this id. */
export function nodeState(doc: CibDoc, id: string): XmlElement | undefined {
  return nodeStates(doc).find((state) => idOf(state) === id);
}

/** Returns the document with a node's `node_state` edited; creates it if missing. */
export function withNodeState(
  doc: CibDoc,
  node: NodeName,
  edit: (state: XmlElement) => XmlElement,
): CibDoc {
  return withStatus(doc, (status) =>
    withChild(
      status,
      (c) => c.name === "node_state" && idOf(c) === node.id,
      (state = element("node_state", { id: node.id, uname: node.uname })) => edit(state),
    ),
  );
}

function xmlId(text: string): string {
  return text.replace(/[^A-Za-z0-9_.:-]/g, ".");
}

/** Returns the transient attributes of a node by name. */
export function transientAttributes(doc: CibDoc, id: string): ReadonlyMap<string, string> {
  return attributesIn(nodeState(doc, id));
}

/** Returns the transient attributes in a `node_state` by name. */
export function attributesIn(state: XmlElement | undefined): ReadonlyMap<string, string> {
  const sets = state && child(state, "transient_attributes");
  return sets === undefined ? new Map() : valuesOf(sets);
}

const valuesOf = memoized((sets: XmlElement): ReadonlyMap<string, string> => {
  const found = new Map<string, string>();
  for (const pair of childrenOf(sets, "instance_attributes").flatMap((set) =>
    childrenOf(set, "nvpair"),
  )) {
    const name = attr(pair, "name");
    if (name !== undefined && !found.has(name)) found.set(name, attr(pair, "value") ?? "");
  }
  return found;
});

/** Returns the `transient_attributes` element of a node. */
export function transientElement(doc: CibDoc, id: string): XmlElement | undefined {
  const state = nodeState(doc, id);
  return state === undefined ? undefined : child(state, "transient_attributes");
}

/** These are about one manager, or meant for it; they must not hit the next one. */
const OF_ONE_MANAGER = ["shutdown", "terminate", REPORT_ATTRIBUTE, HOLDS_ATTRIBUTE];

/** Returns a `transient_attributes` element with what stays true when its manager dies. */
export function lastingAttributes(own: XmlElement): XmlElement {
  return mapElements(own, (one) => (OF_ONE_MANAGER.includes(attr(one, "name") ?? "") ? [] : one));
}

/** Returns whether a node has asked to shut down. */
export function asksToShutDown(doc: CibDoc, id: string): boolean {
  return (transientAttributes(doc, id).get("shutdown") ?? "0") !== "0";
}

/** Returns the document with a transient attribute set, or removed if `value` is undefined. */
export function withTransient(
  doc: CibDoc,
  node: NodeName,
  name: string,
  value: string | undefined,
): CibDoc {
  if (value === undefined && !transientAttributes(doc, node.id).has(name)) return doc;
  const id = xmlId(`status-${node.id}`);
  return withNodeState(doc, node, (state) =>
    withChild(
      state,
      "transient_attributes",
      (block = element("transient_attributes", { id: node.id })) =>
        withChild(block, "instance_attributes", (set = element("instance_attributes", { id })) =>
          withNvpair(set, xmlId(`status-${node.id}-${name}`), name, value),
        ),
    ),
  );
}

/** Returns whether merging would only copy the new entry, as for most results of pending ones. */
function supersedes(entry: XmlElement, before: XmlElement): boolean {
  const isBare = ({ name, children, text }: XmlElement): boolean =>
    name === "lrm_rsc_op" && children.length === 0 && text === undefined;
  if (!isBare(entry) || !isBare(before)) return false;
  if (attr(entry, "call-id") === attr(before, "call-id")) return false;
  const names = [...entry.attrs.keys()];
  return [...before.attrs.keys()].every((name, at) => name === names[at]);
}

/** Merges the entries of `update` into those with the same ids; other entries and attributes stay. */
function mergeEntries(resource: XmlElement, update: XmlElement): XmlElement {
  let merged = resource;
  for (const entry of update.children) {
    merged = withChildById(merged, idOf(entry), (before) =>
      before && !supersedes(entry, before)
        ? withAttrs(before, Object.fromEntries(entry.attrs))
        : entry,
    );
  }
  return withAttrs(merged, Object.fromEntries(update.attrs));
}

/** Returns an `lrm` element with one `lrm_resource` merged in. */
export function withHistory(lrm: XmlElement, update: XmlElement): XmlElement {
  return withChild(lrm, "lrm_resources", (list = element("lrm_resources")) =>
    withChildById(list, idOf(update), (before) =>
      before === undefined ? update : mergeEntries(before, update),
    ),
  );
}

/** Returns an `lrm` element without a resource, without one entry of it, or (if `resource` is "") without any history. */
export function withoutHistory(lrm: XmlElement, resource: string, entry: string): XmlElement {
  return withChild(lrm, "lrm_resources", (list) => {
    if (list === undefined || resource === "") return list && withChildren(list, []);
    return withChildById(list, resource, (history) =>
      history && entry !== "" ? withChildById(history, entry, () => undefined) : undefined,
    );
  });
}

/** Returns an empty history for a node. */
export function emptyLrm(nodeId: string): XmlElement {
  return element("lrm", { id: nodeId }, [element("lrm_resources")]);
}

/** Returns the document with a node's `lrm` edited. */
export function withLrm(
  doc: CibDoc,
  node: NodeName,
  edit: (lrm: XmlElement) => XmlElement,
): CibDoc {
  return withNodeState(doc, node, (state) =>
    withChild(state, "lrm", (lrm = emptyLrm(node.id)) => edit(lrm)),
  );
}

/** Returns the `node_state` of the node with this name. */
export function stateNamed(doc: CibDoc, uname: string): XmlElement | undefined {
  return nodeStates(doc).find((state) => attr(state, "uname") === uname);
}

export function hasFailure({ children }: XmlElement): boolean {
  return children.some((op) => idOf(op).endsWith("_last_failure_0"));
}

/** Returns whether the history of a node has a failure. */
export function hasFailures(doc: CibDoc, id: string): boolean {
  return historiesOf(nodeState(doc, id)).some(hasFailure);
}

/** Returns the transient attributes `maintenance` of these nodes. */
export const switchesIn = memoized((states: readonly XmlElement[]): readonly string[] =>
  states.flatMap((state) => {
    const value = attributesIn(state).get("maintenance");
    return value === undefined ? [] : `${idOf(state)}=${value}`;
  }),
);

/** Returns whether a change of the status may have begun or ended the maintenance of a node. */
export function hasSwitched(before: CibDoc, after: CibDoc): boolean {
  return switchesIn(nodeStates(before)).join() !== switchesIn(nodeStates(after)).join();
}
