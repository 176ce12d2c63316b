/** What a node checks before it spends any work on a request (RULES.md "Access rules"). */
import { limits } from "../../base/limits.ts";
import { XmlError } from "../../base/xml/error.ts";
import { element, type XmlElement } from "../../base/xml/node.ts";
import { parseXml } from "../../base/xml/parse.ts";
import { writeXml } from "../../base/xml/write.ts";
import { evaluateAccess, hasUnknownDeny, isRestricted, permissionsOf, type User } from "./acl.ts";

/** Returns whether there is anything at all that a user may change. */
export function hasWriteRight(root: XmlElement, user: User): boolean {
  if (!isRestricted(root, user)) return true;
  const permissions = permissionsOf(root, user.name, user.groups);
  return permissions.some(({ kind }) => kind === "write") && !hasUnknownDeny(root, permissions);
}

/** Returns whether a request of this length is more than the rights of a user can call for. */
function isOversized(root: XmlElement, user: User, length: number): boolean {
  if (!isRestricted(root, user)) return false;
  if (!hasWriteRight(root, user)) return true;
  const access = evaluateAccess(root, permissionsOf(root, user.name, user.groups));
  if (length <= limits.writerRequestBytes || access(root, "denied") === "writable") return false;
  // A small change can come as a whole CIB.
  return length > limits.writerRequestBytes + writeXml(root).length;
}

/** Returns the outermost element of a request, without parsing what is in it. */
function envelopeOf(text: string): XmlElement {
  // No value of an attribute has a "<".
  const tag = /<[^?!<][^<]*/.exec(text.slice(0, limits.readerRequestBytes))?.[0] ?? "";
  try {
    return parseXml(`${tag.slice(0, tag.lastIndexOf(">")).replace(/\/$/, "")}/>`);
  } catch (error) {
    if (error instanceof XmlError) return element("request");
    throw error;
  }
}

/** Returns enough of a request to refuse it, if it is longer than its user may send. */
export function oversizedEnvelope(
  root: XmlElement,
  text: string,
  userOf: (envelope: XmlElement) => User,
): XmlElement | undefined {
  if (text.length <= limits.readerRequestBytes) return undefined;
  const envelope = envelopeOf(text);
  return isOversized(root, userOf(envelope), text.length) ? envelope : undefined;
}

/**
 * Returns whether a node tries a change on its own copy, and sends it only if that succeeds. Small
 * ones are spared this, because the copy can be a moment behind what the user has seen elsewhere.
 */
export function needsTrial(root: XmlElement, user: User, length: number): boolean {
  return length > limits.readerRequestBytes && isRestricted(root, user);
}
