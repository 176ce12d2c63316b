/**
 * Upgrades from schema 3.10 to 4.0: `master` becomes `clone`, options and attributes of containers get their new names,
 * and each location constraint has one rule.
 */

import { table } from "../../base/table.ts";
import { findById } from "../../base/xml/index.ts";
import {
  attr,
  child,
  element,
  idOf,
  mapElements,
  withAppended,
  withAttr,
  withChildren,
  type XmlElement,
} from "../../base/xml/node.ts";
import { isDroppedClass } from "./classes.ts";
import { sectionOf, withSection } from "./document.ts";
import { type NoteDropped, renameAttr, someElement, type UpgradeStep } from "./upgrade-tree.ts";

const renamedOptions = table<string>({
  "crmd-finalization-timeout": "join-finalization-timeout",
  "crmd-integration-timeout": "join-integration-timeout",
  "crmd-transition-delay": "transition-delay",
});

const droppedMeta: ReadonlySet<string> = new Set(["restart-type"]);
const droppedOperationMeta: ReadonlySet<string> = new Set(["can_fail", "role_after_failure"]);

function isOutdated(node: XmlElement): boolean {
  switch (node.name) {
    case "master":
    case "lifetime":
      return true;
    case "docker":
    case "podman":
    case "rkt":
      return attr(node, "masters") !== undefined;
    case "node":
      return attr(node, "type") === "ping";
    case "date_spec":
    case "duration":
      return attr(node, "moon") !== undefined;
    case "fencing-level":
      return Number(attr(node, "index")) > 9;
    case "rsc_location":
      return node.children.filter((c) => c.name === "rule").length > 1;
    case "nvpair": {
      const name = attr(node, "name") ?? "";
      return (
        (attr(node, "value") === undefined &&
          (attr(node, "id-ref") === undefined || name !== "")) ||
        renamedOptions[name] !== undefined ||
        name === "remove-after-stop" ||
        droppedMeta.has(name) ||
        droppedOperationMeta.has(name) ||
        (name === "stonith-action" && attr(node, "value") === "poweroff")
      );
    }
    default:
      return false;
  }
}

/** Resources of dropped classes and bundles with rkt stay, and hold back what depends on them. */
export const stepFrom3: UpgradeStep = (root, note) =>
  someElement(root, isOutdated) ? rewrite(root, note, new Set()) : root;

/** A CIB that is stored must follow its schema, so it loses those resources too. */
export const storedStepFrom3: UpgradeStep = (root, note) => {
  const dropped = droppedResources(root);
  return dropped.size > 0 ? rewrite(root, note, dropped) : stepFrom3(root, note);
};

/** Returns what an element loses. Settings that are dropped are in base/without-effect.ts. */
function lostPart(node: XmlElement): string | undefined {
  if (node.name === "date_spec" && node.attrs.has("moon")) return "moon";
  if (node.name === "fencing-level" && Number(attr(node, "index")) > 9) return "a level above 9";
  const hasLifetime = /^rsc_(colocation|order)$/.test(node.name) && child(node, "lifetime");
  return hasLifetime ? "its lifetime" : undefined;
}

function rewrite(root: XmlElement, note: NoteDropped, dropped: ReadonlySet<string>): XmlElement {
  for (const id of dropped) note(id, `resource ${id}: dropping it, as it is no longer supported`);
  const rewritten = mapElements(root, (node, parent) => {
    const lost = lostPart(node);
    if (lost !== undefined) {
      note(
        idOf(node),
        `${node.name} ${idOf(node)}: dropping ${lost}, as it is no longer supported`,
      );
    }
    const current = rewriteElement(withoutRenaming(node, root), parent, dropped);
    if (current === undefined || current.name !== "rsc_location") return current;
    return splitRules(current);
  });
  return banPingNodes(rewritten, root);
}

/** Returns the ids of resources and templates that are no longer supported or would be left empty. */
function droppedResources(root: XmlElement): ReadonlySet<string> {
  const dropped = new Set<string>();
  const visit = (node: XmlElement): void => {
    node.children.forEach(visit);
    const id = attr(node, "id") ?? "";
    const template = attr(node, "template");
    const isDropped =
      ((node.name === "primitive" || node.name === "template") &&
        (isDroppedClass(attr(node, "class") ?? "") ||
          (template !== undefined && dropped.has(template)))) ||
      (node.name === "bundle" && child(node, "rkt") !== undefined) ||
      (/^(group|clone|master)$/.test(node.name) && isEmptied(node, dropped));
    if (isDropped) dropped.add(id);
  };
  const resources = sectionOf(root, "resources");
  const all = resources?.children ?? [];
  // Templates first, as a primitive can come before its template.
  all.filter((c) => c.name === "template").forEach(visit);
  all.forEach(visit);
  return dropped;
}

function isEmptied(node: XmlElement, dropped: ReadonlySet<string>): boolean {
  const members = node.children.filter((c) => /^(primitive|group)$/.test(c.name));
  return members.length > 0 && members.every((c) => dropped.has(attr(c, "id") ?? ""));
}

const RESOURCE_REFERENCES = ["rsc", "with-rsc", "first", "then"] as const;

function rewriteElement(
  node: XmlElement,
  parent: XmlElement | undefined,
  dropped: ReadonlySet<string>,
): XmlElement | undefined {
  switch (node.name) {
    case "primitive":
    case "template":
    case "group":
    case "clone":
    case "bundle":
    case "resource_ref":
      return dropped.has(attr(node, "id") ?? "") ? undefined : node;
    case "master":
      return dropped.has(attr(node, "id") ?? "") ? undefined : promotableClone(node);
    case "docker":
    case "podman":
    case "rkt":
      return renameAttr(node, "masters", "promoted-max");
    case "node":
      return attr(node, "type") === "ping" ? withAttr(node, "type", "member") : node;
    case "date_spec":
    case "duration":
      return withAttr(node, "moon", undefined);
    case "fencing-level":
      return Number(attr(node, "index")) > 9 ? undefined : node;
    case "resource_set":
      return attr(node, "id-ref") === undefined && node.children.length === 0 && dropped.size > 0
        ? undefined
        : node;
    case "rsc_location":
    case "rsc_colocation":
    case "rsc_order":
    case "rsc_ticket":
      return rewriteConstraint(node, dropped);
    case "nvpair":
      return rewritePair(node, parent);
    default:
      return node;
  }
}

/** Turns a pair that has the value of another one under a name of its own into a copy. */
function withoutRenaming(node: XmlElement, root: XmlElement): XmlElement {
  const [ref, name] = [attr(node, "id-ref"), attr(node, "name")];
  if (node.name !== "nvpair" || ref === undefined || name === undefined) return node;
  const value = attr(findById(root, ref, "nvpair") ?? node, "value");
  return element("nvpair", { id: `pcmk__3_10_upgrade-${ref}`, name, value });
}

/** Returns the clone that stands for a `master`. */
export function promotableClone(master: XmlElement): XmlElement {
  const id = `pcmk__3_10_upgrade-${attr(master, "id") ?? ""}-meta_attributes`;
  const pair = element("nvpair", {
    id: `${id}-promotable`,
    name: "promotable",
    value: "true",
  });
  const set = element("meta_attributes", { id, score: "INFINITY" }, [pair]);
  return element("clone", master.attrs, [set, ...master.children]);
}

function rewritePair(pair: XmlElement, parent: XmlElement | undefined): XmlElement | undefined {
  const name = attr(pair, "name") ?? "";
  if (attr(pair, "value") === undefined && attr(pair, "id-ref") === undefined) return undefined;
  if (parent?.name === "meta_attributes") {
    return droppedMeta.has(name) || droppedOperationMeta.has(name) ? undefined : pair;
  }
  if (parent?.name !== "cluster_property_set") return pair;
  const renamed = renamedOptions[name];
  if (renamed !== undefined) return withAttr(pair, "name", renamed);
  if (name === "remove-after-stop") return undefined;
  const isPoweroff = name === "stonith-action" && attr(pair, "value") === "poweroff";
  return isPoweroff ? withAttr(pair, "value", "off") : pair;
}

function rewriteConstraint(
  constraint: XmlElement,
  dropped: ReadonlySet<string>,
): XmlElement | undefined {
  if (RESOURCE_REFERENCES.some((name) => dropped.has(attr(constraint, name) ?? "")))
    return undefined;
  const lifetime = child(constraint, "lifetime");
  if (lifetime === undefined) return constraint;
  const rest = constraint.children.filter((c) => c !== lifetime);
  if (constraint.name !== "rsc_location") return withChildren(constraint, rest);
  const bare = withAttr(withAttr(constraint, "node", undefined), "score", undefined);
  return withChildren(bare, foldLifetime(constraint, rest, lifetime));
}

/** Adds the rules of a lifetime as a condition to each rule of the constraint, or as its only rule if it had none. */
function foldLifetime(
  constraint: XmlElement,
  rest: readonly XmlElement[],
  lifetime: XmlElement,
): readonly XmlElement[] {
  const limits = lifetime.children.map((rule) =>
    withAttr(withAttr(rule, "score", undefined), "score-attribute", undefined),
  );
  const prefix = `pcmk__3_10_upgrade-${attr(constraint, "id") ?? ""}`;
  const either = element("rule", { id: `${prefix}-lifetime`, "boolean-op": "or" }, limits);
  const rules = rest.filter((c) => c.name === "rule");
  if (rules.length === 0) {
    const node = attr(constraint, "node");
    const conditions =
      node === undefined
        ? []
        : [
            element("expression", {
              id: `${prefix}-node`,
              attribute: "#uname",
              operation: "eq",
              value: node,
            }),
          ];
    const attrs = { id: `${prefix}-rule`, score: attr(constraint, "score"), "boolean-op": "and" };
    return [...rest, element("rule", attrs, [...conditions, either])];
  }
  return rest.map((c) => {
    if (c.name !== "rule") return c;
    const inner = withAttr(
      withAttr(withAttr(c, "id", `${attr(c, "id") ?? ""}-inner`), "score", undefined),
      "score-attribute",
      undefined,
    );
    const outer = withAttr(withAttr(c, "boolean-op", "and"), "role", attr(c, "role"));
    return withChildren(outer, [inner, either]);
  });
}

/** Splits a location constraint into one for each top-level rule. */
function splitRules(location: XmlElement): XmlElement | readonly XmlElement[] {
  const rules = location.children.filter((c) => c.name === "rule");
  if (rules.length < 2) return location;
  const others = location.children.filter((c) => c.name !== "rule");
  const id = attr(location, "id") ?? "";
  return rules.map((rule, index) =>
    withChildren(withAttr(location, "id", `pcmk__3_10_upgrade-${id}-${index + 1}`), [
      ...others,
      rule,
    ]),
  );
}

/** Adds constraints against running or probing anything on former ping nodes, which are members now. */
function banPingNodes(root: XmlElement, original: XmlElement): XmlElement {
  const nodes = findNodes(original).filter((node) => attr(node, "type") === "ping");
  if (nodes.length === 0) return root;
  const bans = nodes.map((node) => {
    const id = `pcmk__3_10_upgrade-ping_ban-${attr(node, "id") ?? ""}`;
    return element("rsc_location", {
      id: findById(original, id) === undefined ? id : `${id}-2`,
      "rsc-pattern": ".*",
      node: attr(node, "uname"),
      score: "-INFINITY",
      "resource-discovery": "never",
    });
  });
  return withSection(root, "constraints", (known) => known && withAppended(known, ...bans));
}

function findNodes(root: XmlElement): readonly XmlElement[] {
  const nodes = sectionOf(root, "nodes");
  return nodes?.children ?? [];
}

/** Returns a text with the ids that the user knows, in place of those that `splitRules` has made for a copy of this CIB. */
export function configuredIds(stored: XmlElement, text: string): string {
  return text.replace(/pcmk__3_10_upgrade-([\w.-]+)-\d+\b/g, (made, id: string) =>
    findById(stored, made, "rsc_location") === undefined ? id : made,
  );
}

/** Does that for all texts in some data. */
export function withConfiguredIds<Data>(stored: XmlElement, data: Data): Data {
  if (typeof data === "string") return configuredIds(stored, data) as Data;
  if (Array.isArray(data)) return data.map((one) => withConfiguredIds(stored, one)) as Data;
  if (typeof data !== "object" || data === null) return data;
  const entries = Object.entries(data).map(([key, one]) => [key, withConfiguredIds(stored, one)]);
  return Object.fromEntries(entries);
}
