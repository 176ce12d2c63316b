/**
 * Tells the changes of a CIB that can alter a forecast from those that cannot. Agents such as
 * SysInfo write new values at each monitor, which must not keep an idle cluster computing.
 */
import { causeAttribute } from "../../base/fitness.ts";
import { sameXml } from "../../base/xml/diff.ts";
import { attr, mapElements, withAttr, withAttrs, type XmlElement } from "../../base/xml/node.ts";
import { sectionOf } from "../cib/document.ts";

/** The cluster reads the node attributes that begin like this, whatever is configured. */
const BUILT_IN =
  /^(#|quorate-|master-|fail-count-|last-failure-|standby|maintenance|shutdown|terminate|site-name|resource-discovery-)/;
const NAMING = ["attribute", "score-attribute", "node-attribute", "target-attribute"];
const STAMPS = [
  "epoch",
  "num_updates",
  "cib-last-written",
  "update-origin",
  "update-client",
  "update-user",
];

/** Returns the node attributes that rules, colocations, fencing levels and checks name. */
function namedIn(xml: XmlElement): readonly string[] {
  const fitness = attr(xml, "name") === "attribute" ? attr(xml, "value") : undefined;
  return [
    ...NAMING.flatMap((key) => attr(xml, key) ?? []),
    ...(fitness === undefined ? [] : [fitness, causeAttribute(fitness)]),
    ...xml.children.flatMap(namedIn),
  ];
}

function relevantPart(root: XmlElement): XmlElement {
  const named = new Set(namedIn(sectionOf(root, "configuration") ?? root));
  // In a location for a pattern of resources, %1 stands for a part of their names.
  if ([...named].some((name) => name.includes("%"))) return root;
  const withoutUnread = (pair: XmlElement, set: XmlElement | undefined): XmlElement => {
    const name = attr(pair, "name");
    if (name === undefined || set?.name !== "instance_attributes") return pair;
    return BUILT_IN.test(name) || named.has(name) ? pair : withAttr(pair, "value", undefined);
  };
  const rest = mapElements(root, (xml) =>
    xml.name === "node" || xml.name === "transient_attributes"
      ? mapElements(xml, withoutUnread)
      : xml,
  );
  return withAttrs(rest, Object.fromEntries(STAMPS.map((name) => [name, undefined])));
}

export class RelevantChanges {
  private last: { readonly root: XmlElement; readonly part: XmlElement } | undefined;
  private count = 0;

  /** Returns a number that grows whenever a CIB differs from the one before in what matters. */
  see(root: XmlElement): number {
    const { last } = this;
    if (root === last?.root) return this.count;
    this.last = { root, part: relevantPart(root) };
    if (last === undefined || !sameXml(last.part, this.last.part)) this.count++;
    return this.count;
  }
}
