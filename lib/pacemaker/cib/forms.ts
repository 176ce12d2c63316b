/**
 * Rules that the table in elements.ts cannot express, such as "either this or that". Each kind of element with such a rule
 * has a function that returns what is wrong, or undefined.
 */

import { table } from "../../base/table.ts";
import { attr, type XmlElement } from "../../base/xml/node.ts";
import { agentClasses } from "./classes.ts";

type Form = (node: XmlElement) => string | undefined;

function has(node: XmlElement, name: string): boolean {
  return node.attrs.has(name);
}

/**
 * Returns a problem if the element has both a child `part` and one of the attributes `names`: a constraint is either in the
 * simple form, with attributes, or has sets or rules.
 */
function conflict(node: XmlElement, part: string, ...names: readonly string[]): string | undefined {
  if (count(node, part) === 0) return undefined;
  const extra = names.find((name) => has(node, name));
  return extra === undefined ? undefined : `${extra} and <${part}> cannot be used together`;
}

function count(node: XmlElement, ...names: readonly string[]): number {
  return node.children.filter((c) => names.includes(c.name)).length;
}

/** Returns a problem unless exactly one of the choices is present. */
function oneOf(what: string, choices: readonly (readonly [string, boolean])[]): string | undefined {
  const given = choices.filter(([, present]) => present);
  if (given.length === 1) return undefined;
  const names = choices.map(([name]) => name).join(", ");
  if (given.length === 0) return `${what} needs one of: ${names}`;
  return `${what} has ${given.map(([name]) => name).join(" and ")}; only one of them is allowed`;
}

function agentProblem(node: XmlElement): string | undefined {
  if (has(node, "template")) {
    const extra = ["class", "provider", "type"].find((name) => has(node, name));
    return extra === undefined ? undefined : `${extra} comes from the template; remove it here`;
  }
  const resourceClass = attr(node, "class") ?? "";
  if (!agentClasses.has(resourceClass)) {
    return `there is no agent class "${resourceClass}"; allowed: ${[...agentClasses].join(", ")}`;
  }
  if (resourceClass === "ocf") {
    return has(node, "provider") ? undefined : "agents of class ocf need a provider";
  }
  return has(node, "provider") ? `agents of class ${resourceClass} have no provider` : undefined;
}

function childProblem(node: XmlElement): string | undefined {
  const found = count(node, "primitive", "group");
  return found === 1 ? undefined : `<${node.name}> needs exactly one primitive or group`;
}

const forms = table<Form>({
  primitive: agentProblem,
  template: agentProblem,
  clone: childProblem,
  master: childProblem,
  bundle: (node) =>
    oneOf("a bundle", [
      ["docker", count(node, "docker") > 0],
      ["podman", count(node, "podman") > 0],
      ["rkt", count(node, "rkt") > 0],
    ]),
  op: (node) =>
    has(node, "start-delay") && has(node, "interval-origin")
      ? "start-delay and interval-origin cannot be used together"
      : undefined,
  "port-mapping": (node) =>
    oneOf("a port-mapping", [
      ["port", has(node, "port")],
      ["range", has(node, "range")],
    ]),
  "storage-mapping": (node) =>
    oneOf("a storage-mapping", [
      ["source-dir", has(node, "source-dir")],
      ["source-dir-root", has(node, "source-dir-root")],
    ]),
  rsc_location: (node) =>
    conflict(node, "rule", "node", "score") ??
    conflict(node, "resource_set", "role") ??
    oneOf("a location constraint", [
      ["rsc", has(node, "rsc")],
      ["rsc-pattern", has(node, "rsc-pattern")],
      ["resource_set", count(node, "resource_set") > 0],
    ]) ??
    oneOf("a location constraint", [
      ["node and score", has(node, "node") && has(node, "score")],
      ["rule", count(node, "rule") > 0],
    ]),
  rsc_colocation: (node) =>
    conflict(
      node,
      "resource_set",
      "rsc",
      "with-rsc",
      "rsc-role",
      "with-rsc-role",
      "node-attribute",
    ) ??
    oneOf("a colocation constraint", [
      ["rsc and with-rsc", has(node, "rsc") && has(node, "with-rsc")],
      ["resource_set", count(node, "resource_set") > 0],
    ]),
  rsc_order: (node) =>
    has(node, "score") && has(node, "kind")
      ? "score and kind cannot be used together"
      : (conflict(node, "resource_set", "first", "then", "first-action", "then-action") ??
        oneOf("an order constraint", [
          ["first and then", has(node, "first") && has(node, "then")],
          ["resource_set", count(node, "resource_set") > 0],
        ])),
  rsc_ticket: (node) =>
    conflict(node, "resource_set", "rsc", "rsc-role") ??
    oneOf("a ticket constraint", [
      ["rsc", has(node, "rsc")],
      ["resource_set", count(node, "resource_set") > 0],
    ]),
  resource_set: (node) =>
    has(node, "id-ref") || count(node, "resource_ref") > 0
      ? undefined
      : "a resource_set needs at least one resource_ref",
  rule: (node) => {
    if (has(node, "score") && has(node, "score-attribute")) {
      return "score and score-attribute cannot be used together";
    }
    const isReference = has(node, "id-ref");
    return isReference || node.children.length > 0
      ? undefined
      : "a rule needs at least one condition";
  },
  date_expression: (node) => {
    const [only, other] = attr(node, "operation") === "gt" ? ["start", "end"] : ["end", "start"];
    if (!["gt", "lt"].includes(attr(node, "operation") ?? "")) return undefined;
    return has(node, only) && !has(node, other)
      ? undefined
      : `operation ${attr(node, "operation")} needs ${only} and does not allow ${other}`;
  },
  "fencing-level": (node) =>
    oneOf("a fencing-level", [
      ["target", has(node, "target")],
      ["target-pattern", has(node, "target-pattern")],
      ["target-attribute", has(node, "target-attribute")],
    ]) ??
    (Number(attr(node, "index")) === 0 ? "the lowest index of a fencing-level is 1" : undefined),
  acl_permission: (node) =>
    oneOf("a permission", [
      ["xpath", has(node, "xpath")],
      ["reference", has(node, "reference")],
      ["object-type", has(node, "object-type")],
    ]) ??
    (has(node, "attribute") && !has(node, "object-type")
      ? "attribute can only be used with object-type"
      : undefined),
});

/** Returns what is wrong with the form of an element, or undefined. */
export function formProblem(node: XmlElement): string | undefined {
  return (
    (node.name === "operations" ? undefined : referenceProblem(node)) ?? forms[node.name]?.(node)
  );
}

function referenceProblem(node: XmlElement): string | undefined {
  return has(node, "id-ref") && (has(node, "id") || node.children.length > 0)
    ? "an element with id-ref cannot have an id or children"
    : undefined;
}

/** Attributes that must refer to an existing id, by element; `id-ref` must do so everywhere. */
const references = table<readonly string[]>({
  rsc_location: ["rsc"],
  rsc_colocation: ["rsc", "with-rsc"],
  rsc_order: ["first", "then"],
  rsc_ticket: ["rsc"],
  resource_ref: ["id"],
  primitive: ["template"],
  role: ["id"],
});

const NONE: readonly string[] = [];

/** Returns the names of an element's attributes that refer to an id. */
export function referencesOf(node: XmlElement): readonly string[] {
  const own = references[node.name] ?? NONE;
  return has(node, "id-ref") ? [...own, "id-ref"] : own;
}
