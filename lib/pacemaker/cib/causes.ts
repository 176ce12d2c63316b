/**
 * The cause of a failure is text that root has read: a journal, a service's log, an agent's output. Only administrators get it
 * (`isAdministrator`); for others the attribute is empty.
 */
import { attr, mapElements, withAttr, type XmlElement } from "../../base/xml/node.ts";

export const CAUSE = "quorate-cause";

/** Returns a CIB, or a part of one, as those who are no administrators see it. */
export function withoutCauses(root: XmlElement): XmlElement {
  return mapElements(root, (el) => (attr(el, CAUSE) ? withAttr(el, CAUSE, "") : el));
}

const resultKey = (el: XmlElement): string => `${attr(el, "id")} ${attr(el, "transition-magic")}`;

function causesIn(el: XmlElement): readonly (readonly [key: string, cause: string])[] {
  const cause = attr(el, CAUSE);
  return cause ? [[resultKey(el), cause]] : el.children.flatMap(causesIn);
}

/** Restores the causes in a CIB that such a user has read and sends back, so that the status does not count as changed. */
export function withCausesOf(root: XmlElement, sent: XmlElement): XmlElement {
  const causes = new Map(causesIn(root));
  if (causes.size === 0) return sent;
  return mapElements(sent, (el) => {
    const cause = attr(el, CAUSE) === "" ? causes.get(resultKey(el)) : undefined;
    return cause === undefined ? el : withAttr(el, CAUSE, cause);
  });
}
