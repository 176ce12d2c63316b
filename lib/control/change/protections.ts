/**
 * What people and agents put into a configuration to keep services from running somewhere, or the
 * cluster from acting. A backup is older than these, so restoring it removes them unnoticed.
 */

import { memoized } from "../../base/memoized.ts";
import { INFINITY, parseScore } from "../../base/score.ts";
import { attr, childrenOf, type XmlElement } from "../../base/xml/node.ts";
import type { EditMessage } from "../../crm/message.ts";
import { type ConfigObject, findObject, listObjects } from "../../crm/objects.ts";
import { findAttributes } from "../../pacemaker/cib/attributes.ts";
import { isDrbdFence } from "../../pacemaker/cib/move-constraints.ts";
import { aliasesOf } from "../../pacemaker/cib/option-defaults.ts";
import { replacedDecisions } from "../../pacemaker/cib/protocol-settings.ts";
import { isProtecting, writerOfConstraint } from "./temporary.ts";

interface Protection {
  /** Equal if a protection is kept, whichever ids its parts have. */
  readonly key: string;
  readonly text: string;
  /** The resource with which it becomes pointless. */
  readonly resource?: string | undefined;
}

/** Returns the nodes that a location names, itself or in its rules. */
function nodesIn(el: XmlElement): readonly string[] {
  const own = attr(el, el.name === "expression" ? "value" : "node");
  return [...(own === undefined ? [] : [own]), ...el.children.flatMap(nodesIn)];
}

function locationProtections({ id, element: el }: ConfigObject): readonly Protection[] {
  const resource = attr(el, "rsc");
  const isBan = [el, ...childrenOf(el, "rule")].some(
    (part) => parseScore(attr(part, "score") ?? "") === -INFINITY,
  );
  if (!isBan && writerOfConstraint(id) === undefined) return [];
  const text = isDrbdFence(id)
    ? `DRBD's constraint ${id}, so an outdated disk can be promoted`
    : `the ${isBan ? "ban" : "move"} ${id}`;
  return [{ key: [id, isBan, ...nodesIn(el)].join(" "), text, resource }];
}

function settingProtections({ id, kind, element: el }: ConfigObject): readonly Protection[] {
  const isSet = kind.word === "property" || kind.word === "rsc_defaults";
  const resource = kind.section === "resources" ? id : undefined;
  const sets = isSet ? [el] : childrenOf(el, resource ? "meta_attributes" : "instance_attributes");
  const owner = kind.word === "property" ? "the cluster" : (resource ?? `${kind.word} ${id}`);
  return sets
    .flatMap((set) => childrenOf(set, "nvpair"))
    .map((pair) => [attr(pair, "name") ?? "", attr(pair, "value") ?? ""] as const)
    .filter(([name, value]) => isProtecting(name, value))
    .map(([name, value]) => ({
      key: `${owner} ${name}`,
      text: `${name}=${value} of ${owner}`,
      resource,
    }));
}

export const protectionsOf = memoized((root: XmlElement): readonly Protection[] =>
  listObjects(root).flatMap((object) =>
    object.kind.word === "location" ? locationProtections(object) : settingProtections(object),
  ),
);

/** Returns a warning for each limit or waiver of the protocol level that changes if `after` replaces `before`. */
function protocolWarnings(before: XmlElement, after: XmlElement): readonly EditMessage[] {
  return replacedDecisions(before, after).map((text) => ({ level: "warning", text }));
}

/** The commands that set a cluster up write these, so a file that was written by hand often lacks them. */
const FOUNDATIONS = [
  ["rsc_defaults", ["resource-stickiness"], "services move whenever another node is as good"],
  [
    "crm_config",
    [...aliasesOf("fencing-watchdog-timeout"), "fencing-watchdog-timeout"],
    "fencing no longer relies on the watchdogs",
  ],
] as const;

function droppedFoundations(
  before: XmlElement,
  after: XmlElement,
): readonly { readonly text: string }[] {
  return FOUNDATIONS.flatMap(([section, names, effect]) => {
    const [old, kept] = [before, after].map(
      (root) => names.flatMap((name) => findAttributes(root, { section, name }))[0]?.pair,
    );
    if (old === undefined || kept !== undefined || attr(old, "value") === "0") return [];
    return { text: `${attr(old, "name")}=${attr(old, "value")}, so ${effect}` };
  });
}

/** Returns a warning about the protocol level, and a warning for each protection that is lost if `after` replaces `before`. */
export function droppedProtections(before: XmlElement, after: XmlElement): readonly EditMessage[] {
  const kept = new Set(protectionsOf(after).map(({ key }) => key));
  const dropped = protectionsOf(before).filter(
    ({ key, resource }) => !kept.has(key) && (!resource || findObject(after, resource)),
  );
  return [...dropped, ...droppedFoundations(before, after)]
    .map(({ text }): EditMessage => ({ level: "warning", text: `this removes ${text}` }))
    .concat(protocolWarnings(before, after));
}
