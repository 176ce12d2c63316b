/**
 * Generates ids for elements that were typed without one (SHELL.md "Generated ids"). An edited object keeps its ids: its parts are
 * matched by name, interval and role, or by position.
 */
import { attr, COMMENT, element, type XmlElement } from "../../base/xml/node.ts";
import { sanitizeId } from "../../pacemaker/cib/attributes.ts";
import { LanguageError } from "./syntax.ts";

/** Elements that never get a generated id: they refer to another object, or have no id in the CIB. */
const WITHOUT_ID = new Set([
  COMMENT,
  "resource_ref",
  "role_ref",
  "role",
  "obj_ref",
  "operations",
  "fencing-topology",
  "docker",
  "podman",
  "rkt",
  "network",
  "storage",
  "select",
  "select_nodes",
  "select_fencing",
  "select_resources",
  "select_attributes",
]);

/** Elements whose id is that of their parent and a number, with the first number. */
const firstNumbers: ReadonlyMap<string, number> = new Map([
  ["port-mapping", 0],
  ["storage-mapping", 0],
  ["resource_set", 0],
  ["acl_permission", 0],
  ["attribute", 0],
  ["recipient", 1],
]);

/** What a generated id depends on. */
interface IdContext {
  /** Newer crmsh names expressions after their rule and operations after the id of their list, and numbers ACL permissions. */
  readonly modern: boolean;
  /** The id of the whole object. */
  readonly owner: string;
  readonly ownerIsConstraint: boolean;
  /** The id of the parent element. */
  readonly parent: string;
}

/**
 * Elements whose `id` is not an id of the document: references to other objects, and nodes, since a remote node has the same name
 * as its resource. Users have their names from the system.
 */
const OUTSIDE_IDS = new Set(["resource_ref", "role_ref", "obj_ref", "role", "node", "acl_target"]);

/** Returns all ids in the tree, including that of `root`. */
export function collectIds(root: XmlElement, into: Set<string> = new Set()): Set<string> {
  const id = root.attrs.get("id");
  if (id !== undefined && !OUTSIDE_IDS.has(root.name)) into.add(id);
  for (const child of root.children) collectIds(child, into);
  return into;
}

/**
 * Returns the first unused id of `wanted`, `wanted-0`, `wanted-1`, … and adds it to `taken`. Characters that are not allowed in ids
 * are replaced.
 */
export function freeId(wanted: string, taken: Set<string>): string {
  const base = sanitizeId(wanted);
  let id = base;
  for (let n = 0; taken.has(id); n++) id = `${base}-${n}`;
  taken.add(id);
  return id;
}

/**
 * Returns a copy of `draft` in which every element that needs an id has one.
 * @param old the previous version of the object, whose ids are kept where the parts match
 * @param taken the ids in use, including those of `old`; new ids are added
 * @throws LanguageError if an explicit id belongs to another element
 */
export function assignIds(
  draft: XmlElement,
  old: XmlElement | undefined,
  taken: Set<string>,
  modern = false,
): XmlElement {
  const kept = old === undefined ? new Set<string>() : collectIds(old);
  // Parts of a node are named after its name: its id is a number, and other ids must not start with a digit.
  const owner =
    attr(draft, "uname") ??
    attr(draft, "id") ??
    (old === undefined ? undefined : attr(old, "id")) ??
    draft.name;
  const context = {
    modern,
    owner,
    ownerIsConstraint: draft.name.startsWith("rsc_"),
    parent: owner,
  };
  const build = (node: XmlElement, before: XmlElement | undefined, at: IdContext): XmlElement => {
    const id = idFor(node, before, at, kept, taken);
    const below = node.name === "node" ? at : { ...at, parent: id ?? at.parent };
    const used = new Set<XmlElement>();
    const children = node.children.map((child) => {
      const match = before === undefined ? undefined : matching(child, node, before, used);
      if (match !== undefined) used.add(match);
      return build(child, match, below);
    });
    const attrs = new Map(id === undefined ? node.attrs : [...node.attrs, ["id", id]]);
    return before === undefined
      ? element(node.name, attrs, children, node.text)
      : likeBefore(element(node.name, attrs, children, node.text), before);
  };
  return build(draft, old, context);
}

/** Returns the element with its attributes in their previous order, or the previous element itself if nothing has changed. */
export function likeBefore(made: XmlElement, before: XmlElement): XmlElement {
  const known = [...before.attrs.keys()].filter((name) => made.attrs.has(name));
  const fresh = [...made.attrs.keys()].filter((name) => !before.attrs.has(name));
  const attrs = new Map([...known, ...fresh].map((name) => [name, made.attrs.get(name) ?? ""]));
  const unchanged =
    made.name === before.name &&
    made.text === before.text &&
    attrs.size === before.attrs.size &&
    [...attrs].every(([name, value]) => before.attrs.get(name) === value) &&
    made.children.length === before.children.length &&
    made.children.every((c, index) => c === before.children[index]);
  return unchanged ? before : element(made.name, attrs, made.children, made.text);
}

/** Returns the id for one element: the explicit, previous or generated one. Returns undefined if it does not need any. */
function idFor(
  node: XmlElement,
  before: XmlElement | undefined,
  context: IdContext,
  kept: ReadonlySet<string>,
  taken: Set<string>,
): string | undefined {
  const given = attr(node, "id");
  if (node.name === "node") return given ?? (before && attr(before, "id")) ?? context.owner;
  if (OUTSIDE_IDS.has(node.name)) return given;
  if (given !== undefined) {
    if (taken.has(given) && !kept.has(given)) {
      throw new LanguageError(`${given}: id is already in use`);
    }
    taken.add(given);
    return given;
  }
  if (WITHOUT_ID.has(node.name) || attr(node, "id-ref") !== undefined) return undefined;
  const former = before === undefined ? undefined : attr(before, "id");
  if (former !== undefined) return former;
  const first = firstNumbers.get(node.name);
  if (first !== undefined) {
    for (let n = first; ; n++) {
      const word = node.name === "recipient" ? "recipient-" : "";
      const id = `${context.parent}-${word}${n}`;
      if (!taken.has(id)) return taken.add(id) && id;
    }
  }
  return freeId(wantedId(node, context), taken);
}

function wantedId(node: XmlElement, context: IdContext): string {
  switch (node.name) {
    case "nvpair":
      return `${context.parent}-${attr(node, "name") ?? "nvpair"}`;
    case "op":
      return `${context.modern ? context.parent : context.owner}-${attr(node, "name")}-${attr(node, "interval") ?? "0"}`;
    case "expression":
    case "date_expression":
      return `${ruleOwner(context)}-expression`;
    case "date_spec":
    case "duration":
      return `${ruleOwner(context)}-${node.name}`;
    case "fencing-level":
      return "fencing";
    default:
      return `${context.parent}-${node.name}`;
  }
}

/** Returns the id that parts of a rule are named after. Older crmsh uses the constraint that contains the rule. */
function ruleOwner(context: IdContext): string {
  return context.ownerIsConstraint && !context.modern ? context.owner : context.parent;
}

/** Returns the part of the old object that corresponds to `child`. */
function matching(
  child: XmlElement,
  parent: XmlElement,
  before: XmlElement,
  used: ReadonlySet<XmlElement>,
): XmlElement | undefined {
  const candidates = before.children.filter((c) => c.name === child.name && !used.has(c));
  const same = (...names: readonly string[]) =>
    candidates.find((c) => names.every((n) => attr(c, n) === attr(child, n)));
  switch (child.name) {
    case "nvpair":
      return same("name");
    case "op":
      return same("name", "interval", "role");
    case "fencing-level":
      return same("target", "target-pattern", "target-attribute", "target-value", "index");
    case "read":
    case "write":
    case "deny":
    case "acl_permission":
      return same("kind", "xpath", "ref", "reference", "tag", "object-type", "attribute");
    default: {
      // By position among the elements of the same name.
      const index = parent.children.filter((c) => c.name === child.name).indexOf(child);
      const given = attr(child, "id");
      const byId =
        given === undefined ? undefined : candidates.find((c) => attr(c, "id") === given);
      return byId ?? before.children.filter((c) => c.name === child.name).at(index);
    }
  }
}
