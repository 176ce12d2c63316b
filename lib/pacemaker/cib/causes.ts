/**
 * The cause of a failure is text that root has read: a journal, a service's log, an agent's output. Only administrators get it
 * (`isAdministrator`); for others the attribute is empty, and exit reasons and transient attributes
 * end before the output that they quote.
 */
import { withoutOutput } from "../../base/program-output.ts";
import { attr, mapElements, withAttr, type XmlElement } from "../../base/xml/node.ts";

export const CAUSE = "quorate-cause";

/** Gets the value of an attribute, what others see of it, and what identifies it. */
type TextEdit = (text: string, shown: string, key: string) => string;

/** Edits all attributes that can have text that root has read. */
function mapReadTexts(root: XmlElement, edit: TextEdit): XmlElement {
  const edited = (el: XmlElement, name: string, show: (text: string) => string): XmlElement => {
    const text = attr(el, name);
    if (text === undefined) return el;
    const key = `${name} ${attr(el, "id")} ${attr(el, "transition-magic")}`;
    return withAttr(el, name, edit(text, show(text), key));
  };
  return mapElements(root, (el) => {
    if (el.name === "transient_attributes")
      return mapElements(el, (pair) => edited(pair, "value", withoutOutput));
    return edited(edited(el, "exit-reason", withoutOutput), CAUSE, () => "");
  });
}

/** Returns a CIB, or a part of one, as those who are no administrators see it. */
export function withoutCauses(root: XmlElement): XmlElement {
  return mapReadTexts(root, (_, shown) => shown);
}

/** Restores the causes in a CIB that such a user has read and sends back, so that the status does not count as changed. */
export function withCausesOf(root: XmlElement, sent: XmlElement): XmlElement {
  const causes = new Map<string, string>();
  mapReadTexts(root, (text, shown, key) => {
    if (text !== shown) causes.set(`${key} ${shown}`, text);
    return text;
  });
  if (causes.size === 0) return sent;
  return mapReadTexts(sent, (text, _, key) => causes.get(`${key} ${text}`) ?? text);
}
