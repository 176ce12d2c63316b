/**
 * Access rules: who may see and change what (RULES.md "Access rules"). Access to an element is decided by the rules that select
 * it or, if there are none, its nearest ancestor with rules. Without any, access is denied.
 */
import { Errno } from "../../base/errno.ts";
import { isRejection } from "../../base/error.ts";
import { isTrue } from "../../base/truth.ts";
import { pairChildren } from "../../base/xml/diff.ts";
import { attr, COMMENT, element, withChildren, type XmlElement } from "../../base/xml/node.ts";
import { stepText } from "../../base/xml/path.ts";
import { withoutCauses } from "./causes.ts";
import { sectionOf } from "./document.ts";
import { defaultOf } from "./option-defaults.ts";
import { rawClusterOption } from "./properties.ts";
import { selectElements } from "./query.ts";
import { type AclNote, type CibRejection, refuse } from "./request.ts";
import { stepFrom1 } from "./upgrade-1.ts";

type Kind = "read" | "write" | "deny";

/** One permission of a user: what it allows or denies, and on which elements. */
export interface AclPermission {
  readonly kind: Kind;
  readonly xpath: string;
}

/** The kinds of permission that select an element itself. */
interface Flags {
  read: boolean;
  write: boolean;
  deny: boolean;
}

/** The effective access to an element. */
export type ElementAccess = "denied" | "readable" | "writable";

/** Returns whether the configuration enables access rules. */
export function aclsEnabled(root: XmlElement): boolean {
  return isTrue(rawClusterOption(root, "enable-acl") ?? defaultOf("enable-acl"));
}

/** Returns whether a user is exempt from access rules. */
export function isExempt(user: string | undefined): boolean {
  return user === undefined || user === "" || user === "root" || user === "hacluster";
}

/** A user of the operating system. */
export interface User {
  readonly name: string;
  readonly groups: readonly string[];
}

/** Returns a key that is the same for users to whom the same access rules apply. */
export function userKey(user: User): string {
  return [user.name, ...user.groups].join("\n");
}

/** Returns whether access rules decide what this user can see and change. */
export function isRestricted(root: XmlElement, user: User): boolean {
  return !isExempt(user.name) && aclsEnabled(root);
}

/**
 * Returns whether a user can read everything, whatever else the configuration contained earlier or will contain: access to the outermost
 * element, and no exception.
 */
export function readsEverything(root: XmlElement, user: User): boolean {
  if (!isRestricted(root, user)) return true;
  const permissions = permissionsOf(root, user.name, user.groups);
  if (permissions.some(({ kind }) => kind === "deny")) return false;
  return evaluateAccess(root, permissions)(root, "denied") !== "denied";
}

/** Returns whether a user can read and change everything, and so can have any program run as root. */
export function isAdministrator(root: XmlElement, user: User): boolean {
  return !isRestricted(root, user) || allowsAll(root, permissionsOf(root, user.name, user.groups));
}

function allowsAll(root: XmlElement, permissions: readonly AclPermission[]): boolean {
  if (permissions.some(({ kind }) => kind === "deny")) return false;
  return evaluateAccess(root, permissions)(root, "denied") === "writable";
}

/** Returns the permissions of a user in document order; none if the configuration does not mention the user. */
export function permissionsOf(
  root: XmlElement,
  user: string,
  groups: readonly string[] = [],
): readonly AclPermission[] {
  const stored = sectionOf(root, "acls");
  if (stored === undefined) return [];
  // Schemas before 2.0 have other elements for the same.
  const acls = stepFrom1(stored);
  const roles = new Map<string, XmlElement>();
  for (const role of acls.children) {
    const id = attr(role, "id");
    if (role.name === "acl_role" && id !== undefined && !roles.has(id)) roles.set(id, role);
  }
  const permissions: AclPermission[] = [];
  for (const entry of acls.children) {
    const name = attr(entry, "name") ?? attr(entry, "id") ?? "";
    const isOurs =
      (entry.name === "acl_target" && name === user) ||
      (entry.name === "acl_group" && groups.includes(name));
    if (!isOurs) continue;
    for (const reference of entry.children) {
      const role = reference.name === "role" ? roles.get(attr(reference, "id") ?? "") : undefined;
      for (const permission of role?.children ?? []) {
        const parsed = parsePermission(permission);
        if (parsed !== undefined) permissions.push(parsed);
      }
    }
  }
  return permissions;
}

function parsePermission(node: XmlElement): AclPermission | undefined {
  const kind = attr(node, "kind");
  if (node.name !== "acl_permission") return undefined;
  if (kind !== "read" && kind !== "write" && kind !== "deny") return undefined;
  const xpath = permissionPath(node);
  return xpath === undefined ? undefined : { kind, xpath };
}

/** Returns the XPath for what an `acl_permission` selects. */
export function permissionPath(node: XmlElement): string | undefined {
  const given = attr(node, "xpath");
  if (given !== undefined) return given;
  const reference = attr(node, "reference");
  const objectType = attr(node, "object-type");
  const attribute = attr(node, "attribute");
  if (reference === undefined && objectType === undefined && attribute === undefined) {
    return undefined;
  }
  const conditions: string[] = [];
  if (reference !== undefined) conditions.push(`@id='${reference}'`);
  if (attribute !== undefined) conditions.push(`@${attribute}`);
  const filter = conditions.length === 0 ? "" : `[${conditions.join(" and ")}]`;
  return `//${objectType ?? "*"}${filter}`;
}

/** Returns the elements of a tree that the permissions select, and the kinds of permission on each. */
function flagsOn(
  root: XmlElement,
  permissions: readonly AclPermission[],
): ReadonlyMap<XmlElement, Flags> {
  const flags = new Map<XmlElement, Flags>();
  for (const { kind, xpath } of permissions) {
    const matches = selectElements(root, xpath);
    const unknown = kind === "deny" ? [root] : [];
    const nodes = isRejection(matches) ? unknown : matches.map((m) => m.node);
    for (const node of nodes) {
      let own = flags.get(node);
      if (own === undefined) {
        own = { read: false, write: false, deny: false };
        flags.set(node, own);
      }
      own[kind] = true;
    }
  }
  return flags;
}

/** Returns the access to an element, given its own rules and the access to its parent. */
function accessOf(own: Flags | undefined, inherited: ElementAccess): ElementAccess {
  if (own === undefined) return inherited;
  if (own.deny) return "denied";
  // A read rule does not revoke write access that an ancestor grants.
  if (own.write || inherited === "writable") return "writable";
  return own.read ? "readable" : inherited;
}

function accessByFlags(root: XmlElement, permissions: readonly AclPermission[]): Evaluate {
  const flags = flagsOn(root, permissions);
  return (node, inherited) => accessOf(flags.get(node), inherited);
}

/** Returns whether a `deny` cannot be evaluated. It may be meant for any element, so it denies everything. */
export function hasUnknownDeny(root: XmlElement, permissions: readonly AclPermission[]): boolean {
  return permissions.some(
    ({ kind, xpath }) => kind === "deny" && isRejection(selectElements(root, xpath)),
  );
}

/** Returns a function that computes the access to an element of a tree from the access to its parent. */
export function evaluateAccess(root: XmlElement, permissions: readonly AclPermission[]): Evaluate {
  return hasUnknownDeny(root, permissions) ? () => "denied" : accessByFlags(root, permissions);
}

/**
 * Returns the part of a CIB that a user may see, or refuses with EACCES if that is nothing. `rules` is the CIB whose access
 * rules apply.
 */
export function filterRead(
  root: XmlElement,
  user: string | undefined,
  groups: readonly string[] | undefined,
  rules: XmlElement = root,
): XmlElement | CibRejection {
  if (isExempt(user) || user === undefined || !aclsEnabled(rules)) return root;
  const permissions = permissionsOf(rules, user, groups);
  if (permissions.length === 0) return refuse(Errno.EACCES);
  const access = evaluateAccess(root, permissions);
  const seen = visible(root, "denied", access);
  if (seen === undefined) return refuse(Errno.EACCES);
  return allowsAll(root, permissions) ? seen : withoutCauses(seen);
}

function visible(
  node: XmlElement,
  inherited: ElementAccess,
  access: (node: XmlElement, inherited: ElementAccess) => ElementAccess,
): XmlElement | undefined {
  const own = access(node, inherited);
  const children = node.children
    .map((c) => visible(c, own, access))
    .filter((shown) => shown !== undefined);
  if (own !== "denied") return withChildren(node, children);
  if (children.length === 0) return undefined;
  // Ancestors of visible elements stay, but show only their ids.
  return element(node.name, { id: attr(node, "id") }, children);
}

/** Whether a change is allowed, and why. */
export interface WriteDecision {
  readonly allowed: boolean;
  readonly notes: readonly AclNote[];
}

/** Checks whether a user may turn one CIB into another, by the access rules of the old one. */
export function checkWrite(
  before: XmlElement,
  after: XmlElement,
  user: string | undefined,
  groups: readonly string[] | undefined,
): WriteDecision {
  if (isExempt(user) || user === undefined || !aclsEnabled(before)) {
    return { allowed: true, notes: [] };
  }
  const permissions = permissionsOf(before, user, groups);
  // Members of all releases must decide alike, so an unknown deny is left to the sender's `hasWriteRight`.
  const check = new WriteCheck(
    user,
    permissions.length === 0,
    accessByFlags(before, permissions),
    accessByFlags(after, permissions),
  );
  check.compare({ node: before }, { node: after }, false);
  return { allowed: check.allowed, notes: check.notes };
}

type Evaluate = (node: XmlElement, inherited: ElementAccess) => ElementAccess;

/** An element, with path and access of its parent; after `enter` with its own. */
interface Position {
  readonly node: XmlElement;
  /** Absent for the root. */
  readonly path?: string;
  readonly access?: ElementAccess;
  /** Access was denied by a rule, not just never granted. */
  readonly deniedAbove?: boolean;
}

/** Compares two trees. Removed elements are judged by the access to the old tree, everything else by that to the new one. */
class WriteCheck {
  allowed = true;
  readonly notes: AclNote[] = [];
  private readonly user: string;
  private readonly hasNoRules: boolean;
  private readonly oldAccess: Evaluate;
  private readonly newAccess: Evaluate;

  constructor(user: string, hasNoRules: boolean, oldAccess: Evaluate, newAccess: Evaluate) {
    this.user = user;
    this.hasNoRules = hasNoRules;
    this.oldAccess = oldAccess;
    this.newAccess = newAccess;
  }

  /** Checks attributes, then removed children, then all others. */
  compare(before: Position, after: Position, inAcls: boolean): void {
    if (before.node === after.node) return;
    const oldPosition = this.enter(before, this.oldAccess);
    const newPosition = this.enter(after, this.newAccess);
    for (const change of attributeChanges(before.node, after.node)) {
      this.require(newPosition, change.isGone ? "" : `[@${change.name}]`);
    }
    const pairs = pairChildren(before.node, after.node);
    const kept = new Set(pairs.values());
    const isAcls = inAcls || after.node.name === "acls";
    before.node.children.forEach((c, i) => {
      if (!kept.has(i)) this.require(this.enter(below(oldPosition, c), this.oldAccess), "");
    });
    let lastPartner = -1;
    after.node.children.forEach((c, i) => {
      const partner = pairs.get(i);
      const position = below(newPosition, c);
      if (partner === undefined) {
        this.create(position, isAcls);
        return;
      }
      if (partner < lastPartner) this.require(this.enter(position, this.newAccess), "");
      lastPartner = Math.max(lastPartner, partner);
      this.compare(below(oldPosition, before.node.children[partner]!), position, isAcls);
    });
  }

  /** Applies the element's own rules. */
  private enter(position: Position, evaluate: Evaluate): Position {
    const inherited = position.access ?? "denied";
    const access = evaluate(position.node, inherited);
    const path = `${position.path ?? ""}/${stepText(position.node)}`;
    const deniedAbove =
      access === "denied" &&
      (position.deniedAbove === true || evaluate(position.node, "writable") === "denied");
    return { node: position.node, path, access, deniedAbove };
  }

  private require(position: Position, suffix: string): boolean {
    if (position.access === "writable") return true;
    this.allowed = false;
    const why = this.hasNoRules
      ? "Lack of "
      : position.deniedAbove === true
        ? "Parent "
        : "Default ";
    this.notes.push({
      source: "pcmk__check_acl",
      text: `${why}ACL denies user '${this.user}' read/write access to ${position.path ?? ""}${suffix}`,
    });
    return false;
  }

  /** Checks a new element. Anyone may create scaffolding, which has nothing but an id, except in acls. */
  private create(outer: Position, inAcls: boolean): void {
    const position = this.enter(outer, this.newAccess);
    const { node } = position;
    const isAcls = inAcls || node.name === "acls";
    const isScaffolding =
      node.name !== COMMENT && [...node.attrs.keys()].every((name) => name === "id");
    const id = attr(node, "id") ?? "<unset>";
    let text: string;
    if (isScaffolding && !isAcls) {
      text = `Creation of <${node.name}> scaffolding with id="${id}" is implicitly allowed`;
    } else if (this.require(position, "")) {
      text = `ACLs allow creation of <${node.name}> with id="${id}"`;
    } else {
      text = `ACLs disallow creation of <${node.name}> with id="${id}"`;
      this.notes.push({ source: "pcmk__apply_creation_acl", text });
      return;
    }
    this.notes.push({ source: "pcmk__apply_creation_acl", text });
    for (const c of node.children) this.create(below(position, c), isAcls);
  }
}

/** Returns the position of a child, given its parent's after `enter`. */
function below(parent: Position, node: XmlElement): Position {
  return {
    node,
    path: parent.path ?? "",
    access: parent.access ?? "denied",
    deniedAbove: parent.deniedAbove === true,
  };
}

interface AttributeChange {
  readonly name: string;
  readonly isGone: boolean;
}

function attributeChanges(before: XmlElement, after: XmlElement): readonly AttributeChange[] {
  const changes: AttributeChange[] = [];
  for (const [name, value] of after.attrs) {
    if (before.attrs.get(name) !== value) changes.push({ name, isGone: false });
  }
  for (const name of before.attrs.keys()) {
    if (!after.attrs.has(name)) changes.push({ name, isGone: true });
  }
  return changes;
}
