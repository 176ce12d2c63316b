/**
 * The tools of 0.4.0 read a CIB without its comments, and so do all tools on a remote node that runs that release. The positions in their
 * patches do not count comments, and would put a new member of a group in the wrong place.
 */
import { isRejection } from "../../../base/error.ts";
import { attr, child, type XmlElement } from "../../../base/xml/node.ts";
import { applyPatchset, makePatchset } from "../../../base/xml/patch.ts";
import { hasCommentsMark, withCommentsOf, withoutComments } from "../../cib/comments.ts";

/** Returns such a patch as one that counts the comments of `root`, and any other patch as it is. */
export function countingComments(root: XmlElement, patch: XmlElement): XmlElement {
  const version = child(patch, "version");
  const source = version && child(version, "source");
  // Only our own tools leave out the version of the status.
  const isOurs = source !== undefined && attr(source, "num_updates") === undefined;
  if (!isOurs || hasCommentsMark(patch)) return patch;
  const bare = withoutComments(root);
  const patched = bare === root ? undefined : applyPatchset(bare, patch);
  if (patched === undefined || isRejection(patched)) return patch;
  return makePatchset(root, withCommentsOf(root, patched), { versions: "configuration" }) ?? patch;
}
