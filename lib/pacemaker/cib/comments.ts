/**
 * Comments of the configuration. crmsh stores those above an object as its first children. A cluster keeps the comments that are
 * directly inside an object, and no others, so that only the readers of objects have to pass over them.
 */
import { memoized } from "../../base/memoized.ts";
import { COMMENT, idOf, mapElements, withChildren, type XmlElement } from "../../base/xml/node.ts";
import { type CibDoc, cibDoc, sectionOf, withSection } from "./document.ts";

const OBJECTS =
  /^(node|cluster_property_set|primitive|template|group|clone|master|bundle|rsc_(location|colocation|order|ticket)|tag|fencing-topology|acl_(role|user|target|group)|alert)$/;

function isObject({ name }: XmlElement, parent = ""): boolean {
  return OBJECTS.test(name) || (name === "meta_attributes" && /^(rsc|op)_defaults$/.test(parent));
}

const isComment = ({ name }: XmlElement): boolean => name === COMMENT;

export const commentsOf = (el: XmlElement | undefined): readonly XmlElement[] =>
  el?.children.filter(isComment) ?? [];

/** Returns the children that are not comments. */
export const elementsIn = (el: XmlElement | undefined): readonly XmlElement[] =>
  el?.children.filter((one) => !isComment(one)) ?? [];

export function withComments(el: XmlElement, comments: readonly XmlElement[]): XmlElement {
  const own = commentsOf(el);
  const isSame =
    own.length === comments.length && own.every(({ text }, at) => text === comments[at]?.text);
  return isSame ? el : withChildren(el, [...comments, ...elementsIn(el)]);
}

/** Returns a CIB, or a part of one, with only the comments that a cluster keeps. @param parent the name of the element that the part is in */
export function withObjectComments(el: XmlElement, parent?: string): XmlElement {
  const kept = isObject(el, parent) ? el.children : elementsIn(el);
  return withChildren(
    el,
    kept.map((one) => withObjectComments(one, el.name)),
  );
}

const bare = memoized(
  (el: XmlElement): XmlElement =>
    withChildren(
      el,
      elementsIn(el).map((one) => (one.children.length === 0 ? one : bare(one))),
    ),
);

/** Returns a CIB without the comments of its configuration; the same one if there are none. */
export function withoutComments(root: XmlElement): XmlElement {
  return withSection(root, "configuration", (all) => all && bare(all));
}

export function docWithoutComments(doc: CibDoc): CibDoc {
  const root = withoutComments(doc.root);
  return root === doc.root ? doc : cibDoc(root);
}

/** Returns a CIB in which each object has the comments of the same object in `source`, if that exists there. */
export function withCommentsOf(source: XmlElement, root: XmlElement): XmlElement {
  const keyOf = (el: XmlElement): string => `${el.name} ${el.attrs.get("uname") ?? idOf(el)}`;
  const known = new Map<string, readonly XmlElement[]>();
  mapElements(sectionOf(source, "configuration") ?? source, (el, parent) => {
    if (isObject(el, parent?.name)) known.set(keyOf(el), commentsOf(el));
    return el;
  });
  const commented = (el: XmlElement): XmlElement => {
    const comments = known.get(keyOf(el));
    return comments === undefined ? el : withComments(el, comments);
  };
  return withSection(root, "configuration", (all) => all && mapElements(all, commented));
}
