/**
 * A single object as XML, as in `xml '<…/>'` and in saved configurations. An element that can occur in several sections is enclosed
 * in the element of its section.
 */

import { XmlError } from "../../base/xml/error.ts";
import { attr, element, type XmlElement } from "../../base/xml/node.ts";
import { parseXml } from "../../base/xml/parse.ts";
import { elementsIn, withObjectComments } from "../../pacemaker/cib/comments.ts";
import type { ObjectKind } from "./kind.ts";
import { kindOfElement, kinds } from "./kinds.ts";
import { opDefaults } from "./properties.ts";
import { LanguageError } from "./syntax.ts";

/** An object and its kind. */
export interface XmlObject {
  readonly kind: ObjectKind;
  readonly element: XmlElement;
}

/** Parses one object. @throws LanguageError */
export function readXmlObject(text: string): XmlObject {
  const outer = parse(text);
  const [only, ...more] = elementsIn(outer);
  const inSection = only && more.length === 0 ? kindOfElement(only, outer.name) : undefined;
  if (only !== undefined && inSection !== undefined) return withCheckedId(inSection, only);
  // Other crmsh versions save defaults without their section. Only op_defaults can have rules about operations.
  const isDefaults = opDefaults.elements.includes(outer.name);
  const kind = isDefaults && hasOperationRule(outer) ? opDefaults : firstKind(outer);
  if (kind === undefined) {
    throw new LanguageError(`element ${outer.name} is not a configuration object`);
  }
  return withCheckedId(kind, outer);
}

/** Returns the element in the form that readXmlObject expects, enclosed in its section where necessary. */
export function withSection(object: XmlElement, kind: ObjectKind): XmlElement {
  return firstKind(object) === kind ? object : element(kind.section, {}, [object]);
}

function firstKind(object: XmlElement): ObjectKind | undefined {
  return kinds.find((k) => k.elements.includes(object.name));
}

function hasOperationRule(el: XmlElement): boolean {
  return el.name === "op_expression" || el.children.some(hasOperationRule);
}

/** Checks that the object has an id. Only the fencing topology as a whole has none. @throws LanguageError */
function withCheckedId(kind: ObjectKind, object: XmlElement): XmlObject {
  if (kind.section !== object.name && attr(object, "id") === undefined) {
    throw new LanguageError(`element ${object.name} has no id`);
  }
  return { kind, element: object };
}

function parse(text: string): XmlElement {
  try {
    return withObjectComments(parseXml(text, "xml", { comments: true }));
  } catch (error) {
    if (!(error instanceof XmlError)) throw error;
    throw new LanguageError(
      `cannot parse xml chunk: ${text}`,
      `${error.message} (in a script, put the whole element in single quotes)`,
    );
  }
}
