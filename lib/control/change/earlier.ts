/** What an undo leaves as it is. A configuration holds decisions, but also facts, which do not become true again with an older version. */

import { isSecretParameter, maskParameter, SECRET_PLACEHOLDER } from "../../base/secrets.ts";
import { attr, idOf, withChildren, type XmlElement } from "../../base/xml/node.ts";
import { findObject } from "../../crm/objects.ts";
import { unmasked, withValuesFrom } from "../../crm/secrets.ts";
import { withCommentsOf } from "../../pacemaker/cib/comments.ts";
import { sectionOf, withSection } from "../../pacemaker/cib/document.ts";
import { hasOwnStop, withoutOwnStops, writerOfConstraint, writerOfOption } from "./temporary.ts";

/** What users can ask for. "attributes" is all that agents write, and that nobody can tell from it. */
export const FACT_KINDS = ["nodes", "attributes", "secrets"] as const;
/**
 * "passwords" are the secrets that neither version keeps in files. "takeover-delay" must fit the timers in corosync.conf,
 * which no undo changes.
 */
export type FactKind = (typeof FACT_KINDS)[number] | "passwords" | "takeover-delay";

const itemsOf = (root: XmlElement, section: string) => sectionOf(root, section)?.children ?? [];

function withItems(root: XmlElement, section: string, items: readonly XmlElement[]): XmlElement {
  return withSection(root, section, (known) => known && withChildren(known, items));
}

/** Returns `wanted` with the facts of `present` in place of its own. They keep their positions, so equal lists stay equal. */
function withPresent(
  wanted: readonly XmlElement[],
  present: readonly XmlElement[],
  isFact: (el: XmlElement) => boolean,
): readonly XmlElement[] {
  const items = wanted.filter((el) => !isFact(el));
  for (const [at, el] of present.entries()) if (isFact(el)) items.splice(at, 0, el);
  return items;
}

function withNodes(wanted: XmlElement, now: XmlElement, asked: readonly FactKind[]): XmlElement {
  const nodesOf = (kind: FactKind) => itemsOf(asked.includes(kind) ? wanted : now, "nodes");
  const sources = nodesOf("attributes");
  const nodes = nodesOf("nodes").map((node) => {
    // Another host can have got the id since.
    const source = sources.find((other) => attr(other, "uname") === attr(node, "uname"));
    return withChildren(node, (source ?? node).children);
  });
  return withItems(wanted, "nodes", nodes);
}

function withProperties(
  wanted: XmlElement,
  now: XmlElement,
  keeps: (kind: FactKind) => boolean,
): XmlElement {
  const isFact = (pair: XmlElement) => {
    const name = attr(pair, "name");
    if (name === undefined) return false;
    if (name === "takeover-delay") return keeps(name);
    const writer = writerOfOption(name);
    return writer === "cluster" || (keeps("attributes") && writer === "agent");
  };
  const [old, present] = [itemsOf(wanted, "crm_config"), itemsOf(now, "crm_config")];
  const sets = old.flatMap((set) => {
    const same = present.find((other) => idOf(other) === idOf(set));
    const pairs = withPresent(set.children, same?.children ?? [], isFact);
    const isGone = same === undefined && pairs.length === 0 && set.children.length > 0;
    return isGone ? [] : withChildren(set, pairs);
  });
  for (const [at, set] of present.entries()) {
    if (old.some((other) => idOf(other) === idOf(set)) || !set.children.some(isFact)) continue;
    sets.splice(at, 0, withChildren(set, set.children.filter(isFact)));
  }
  return withItems(wanted, "crm_config", sets);
}

function withAgentConstraints(wanted: XmlElement, now: XmlElement): XmlElement {
  const isFact = (el: XmlElement) =>
    writerOfConstraint(idOf(el)) === "agent" &&
    findObject(wanted, attr(el, "rsc") ?? "") !== undefined;
  const [old, present] = [itemsOf(wanted, "constraints"), itemsOf(now, "constraints")];
  return withItems(wanted, "constraints", withPresent(old, present, isFact));
}

function withSecrets(wanted: XmlElement, now: XmlElement, keepsPasswords: boolean): XmlElement {
  return withValuesFrom(wanted, now, (name, old, present) => {
    if (present === undefined) return old;
    if (old === SECRET_PLACEHOLDER || present === SECRET_PLACEHOLDER) return present;
    if (!keepsPasswords) return old;
    if (isSecretParameter(name, old) || isSecretParameter(name, present)) return present;
    // The rest of a URL or of a list of options is changed back.
    const shown = maskParameter(name, old);
    const kept = unmasked(name, shown, present);
    return kept === shown ? old : kept;
  });
}

/**
 * Returns `wanted` with the facts as they are `now`.
 * @param asked the kinds of facts to take from `wanted` nevertheless
 */
export function withPresentFacts(
  wanted: XmlElement,
  now: XmlElement,
  asked: readonly FactKind[] = [],
): XmlElement {
  const keeps = (kind: FactKind) => !asked.includes(kind);
  // The history has no comments.
  let root = withCommentsOf(now, wanted);
  if (keeps("secrets")) root = withSecrets(root, now, keeps("passwords"));
  if (!hasOwnStop(now)) root = withoutOwnStops(root);
  root = withProperties(withNodes(root, now, asked), now, keeps);
  return keeps("attributes") ? withAgentConstraints(root, now) : root;
}
