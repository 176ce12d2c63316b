/**
 * What nodes have said about fencing themselves, stored as their attributes. A node that does not join after a restart of the whole
 * cluster cannot say it again, and tools have no other way to learn it.
 */

import { findById } from "../../base/xml/index.ts";
import {
  attr,
  element,
  idOf,
  mapElements,
  replaceElement,
  withAppended,
  withChild,
  type XmlElement,
} from "../../base/xml/node.ts";
import { nvpairValue } from "./attributes.ts";
import { sectionOf, withSection } from "./document.ts";
import { withNvpair } from "./properties.ts";

/** `#watchdog`: the timings of a member's watchdog. `#lease`: when a remote node resets itself. `#sbd`: `DISKS` if sbd guards the node. */
const GUARD_NAMES = ["#watchdog", "#lease", "#sbd"] as const;
export type GuardName = (typeof GUARD_NAMES)[number];

/** The value for a node that has said that it has no such guard. */
export const NO_GUARD = "none";
/** Transient attribute of a node that has a guard, although it has stated none for the time being. */
export const WITHDRAWN = "#guard-withdrawn";
/** Values of `#sbd`: sbd reads the node's mailbox on shared disks; the node's program cannot say. */
export const DISKS = "disks";
export const UNSAID = "unknown";

/** Returns whether this fence agent only leaves a message on a disk, and relies on the target's sbd to obey it. */
export function isSbdAgent(agent: string): boolean {
  return agent === "fence_sbd" || agent === "external/sbd";
}

/** Returns the `node` element with this name. */
export function entryOf(root: XmlElement, uname: string): XmlElement | undefined {
  return sectionOf(root, "nodes")?.children.find((one) => attr(one, "uname") === uname);
}

/** Returns what is stored for the node with this name. */
export function storedGuard(root: XmlElement, uname: string, name: GuardName): string | undefined {
  const node = entryOf(root, uname);
  return node && nvpairValue(node, "instance_attributes", name);
}

function guardIds(nodeId: string, name: GuardName): readonly [setId: string, pairId: string] {
  return [`nodes-${nodeId}`, `nodes-${nodeId}-${name.slice(1)}`];
}

/** Returns the `node` element that stores a value. */
export function guardEntry(
  node: { readonly id: string; readonly uname: string; readonly type?: "remote" },
  name: GuardName,
  value: string,
): XmlElement {
  const [setId, pairId] = guardIds(node.id, name);
  const pair = element("nvpair", { id: pairId, name, value });
  return element("node", { ...node }, [element("instance_attributes", { id: setId }, [pair])]);
}

/** Returns the CIB with a value in the entry of a node; the same if the entry is gone, or if another element has one of the usual ids. */
function withGuard(root: XmlElement, uname: string, name: GuardName, value: string): XmlElement {
  const entry = entryOf(root, uname);
  if (entry === undefined || storedGuard(root, uname, name) === value) return root;
  const [setId, pairId] = guardIds(idOf(entry), name);
  const isTaken = (id: string): boolean => findById(root, id) !== findById(entry, id);
  if (isTaken(setId) || isTaken(pairId)) return root;
  const isStale = (one: XmlElement): boolean => attr(one, "name") === name || idOf(one) === pairId;
  const changed = withChild(
    mapElements(entry, (one) => (isStale(one) ? [] : one)),
    (set) => idOf(set) === setId,
    (set = element("instance_attributes", { id: setId })) => withNvpair(set, pairId, name, value),
  );
  return replaceElement(root, entry, changed);
}

/**
 * Returns the CIB after an administrator's change, with what the nodes had said before. One that is out of reach cannot correct an old
 * copy, and could not be fenced without any.
 * @param remotes the remote nodes that are still configured; these also get their entry back
 */
export function withGuardsOf(
  before: XmlElement,
  after: XmlElement,
  remotes: readonly string[],
): XmlElement {
  let root = after;
  for (const entry of sectionOf(before, "nodes")?.children ?? []) {
    const uname = attr(entry, "uname") ?? "";
    for (const name of GUARD_NAMES) {
      const value = storedGuard(before, uname, name);
      if (value === undefined) continue;
      const isLost = entryOf(root, uname) === undefined && remotes.includes(uname);
      if (isLost && findById(root, idOf(entry), "node") === undefined) {
        root = withSection(
          root,
          "nodes",
          (all) => all && withAppended(all, element("node", entry.attrs)),
        );
      }
      root = withGuard(root, uname, name, value);
    }
  }
  return root;
}

/** Returns a CIB to compare with another, whatever the nodes have said in between. */
export function withoutGuards(root: XmlElement): XmlElement {
  const isGuard = (one: XmlElement): boolean =>
    GUARD_NAMES.some((name) => name === attr(one, "name"));
  const isEmpty = (one: XmlElement): boolean =>
    one.name === "instance_attributes" && one.children.length === 0 && !attr(one, "id-ref");
  const without = (all: XmlElement, isGone: (one: XmlElement) => boolean): XmlElement =>
    mapElements(all, (one) => (isGone(one) ? [] : one));
  return withSection(root, "nodes", (all) => all && without(without(all, isGuard), isEmpty));
}
