/** The lines with `#` above an object, and the XML comments in which they are stored (SHELL.md "Comments"). */
import { visibleText } from "../../base/visible-text.ts";
import { COMMENT, element, type XmlElement } from "../../base/xml/node.ts";
import { commentsOf, withComments } from "../../pacemaker/cib/comments.ts";

const visible = (line: string): string => line.split("\t").map(visibleText).join("\t");

/** XML allows no `--` in a comment, and no `-` at its end. */
function storedText(line: string): string {
  const text = visible(line).replace(/[\ufffe\uffff]/g, "\ufffd");
  return text.replace(/-(?=-)/g, "-\\").replace(/-$/, "- ");
}

/** Returns the comments of an object as lines. One that was written in XML can have several, and lack the `#`. */
export function commentLines(el: XmlElement | undefined): readonly string[] {
  return commentsOf(el)
    .flatMap(({ text = "" }) => text.trim().split("\n"))
    .map((line) => visible(line.trim()).replace(/-\\(?=-)/g, "-"))
    .map((line) => (line.startsWith("#") ? line : `# ${line}`.trimEnd()));
}

/** Returns an object with these lines as its comments. */
export function withCommentLines(el: XmlElement, lines: readonly string[]): XmlElement {
  return withComments(
    el,
    lines.map((line) => element(COMMENT, {}, [], storedText(line))),
  );
}

/** Returns the new version of an object with the stored comments of the old one, if both are shown with the same lines. */
export function withSameComments(made: XmlElement, old: XmlElement): XmlElement {
  const isSame = commentLines(made).join("\n") === commentLines(old).join("\n");
  return isSame ? withComments(made, commentsOf(old)) : made;
}
