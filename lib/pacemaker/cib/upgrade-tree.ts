/** Helpers for schema upgrades. */
import { attr, withAttr, type XmlElement } from "../../base/xml/node.ts";

/** Takes a line for the user about something that is dropped, with the id of its element. */
export type NoteDropped = (id: string, text: string) => void;

/** One step of a schema upgrade. Returns the same root if nothing has to change. */
export type UpgradeStep = (root: XmlElement, note: NoteDropped) => XmlElement;

/** Returns whether any element of the tree passes the test. */
export function someElement(node: XmlElement, test: (node: XmlElement) => boolean): boolean {
  return test(node) || node.children.some((c) => someElement(c, test));
}

/** Renames an attribute, which keeps its position; if there is a `to` already, `from` is removed. */
export function renameAttr(node: XmlElement, from: string, to: string): XmlElement {
  const value = attr(node, from);
  if (value === undefined) return node;
  if (attr(node, to) !== undefined) return withAttr(node, from, undefined);
  const attrs = new Map([...node.attrs].map(([n, v]) => [n === from ? to : n, v] as const));
  return Object.freeze({ ...node, attrs });
}
