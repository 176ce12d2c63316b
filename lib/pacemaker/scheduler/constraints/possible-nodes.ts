/** Where a resource may ever run, as long as nobody edits the configuration. In doubt, a node counts as possible. */
import { memoized } from "../../../base/memoized.ts";
import { INFINITY } from "../../../base/score.ts";
import {
  attr,
  childrenOf,
  element,
  withAttr,
  withChildren,
  type XmlElement,
} from "../../../base/xml/node.ts";
import type { Cib, LocationConstraint } from "../../cib/model.ts";
import { isDrbdFence, moveKindOf } from "../../cib/move-constraints.ts";
import { Discovery } from "../../status/node-table.ts";
import { Role } from "../../status/roles.ts";
import type { ClusterStatus, ResourceState } from "../../status/state.ts";
import { rootOf, withParts } from "../../status/tree.ts";
import type { Colocation, Location } from "../model.ts";
import { openPlan } from "../open-plan.ts";
import { variants } from "../variant/variants.ts";
import { unpackColocation } from "./colocation.ts";
import { unpackLocation } from "./location.ts";

const BUILT_IN = ["#uname", "#id", "#kind", "#cluster-name", "#site-name"];
/** Commands and agents keep these in the configuration, although they describe the moment. */
const STORED_STATE =
  /^(standby|maintenance|terminate)$|^(master-|quorate-|hana_|lpa_)|-data-status$/;

/** Returns the names of the node attributes that only an edit of the configuration changes. */
function lastingAttributes({ nodes }: Cib): ReadonlySet<string> {
  const sets = nodes.flatMap(({ xml }) => childrenOf(xml, "instance_attributes"));
  const namesIn = (some: readonly XmlElement[]): readonly string[] =>
    some.flatMap((set) => childrenOf(set, "nvpair")).flatMap((pair) => attr(pair, "name") ?? []);
  const ruled = namesIn(sets.filter((set) => childrenOf(set, "rule").length > 0));
  const own = namesIn(sets).filter((name) => !STORED_STATE.test(name) && !ruled.includes(name));
  return new Set([...BUILT_IN, ...own]);
}

/**
 * Returns a function that gives each condition that can change a fixed result. Rules have no negation, so a rule that passes with
 * false in these places always passes, and one that fails with true never does.
 */
function assuming(cib: Cib, result: boolean): (rule: XmlElement) => XmlElement {
  const lasting = lastingAttributes(cib);
  const operation = result ? "defined" : "not_defined";
  const fixed = element("expression", { id: "fixed", attribute: "#uname", operation });
  const visit = (el: XmlElement, referred: readonly string[]): XmlElement => {
    if (el.name === "date_expression") return fixed;
    if (el.name === "expression") return lasting.has(attr(el, "attribute") ?? "") ? el : fixed;
    const id = attr(el, "id-ref");
    if (id !== undefined) {
      const target = referred.includes(id) ? undefined : cib.find("rule", id);
      return target === undefined ? el : visit(target, [...referred, id]);
    }
    const children = el.children.map((one) => visit(one, referred));
    return withAttr(withChildren(el, children), "score-attribute", undefined);
  };
  return (rule) => visit(rule, []);
}

/** Returns the locations by the id of the top-level resource. @param result that of each condition that can change */
function locationsIf(
  status: ClusterStatus,
  constraints: readonly LocationConstraint[],
  result: boolean,
): ReadonlyMap<string, readonly Location[]> {
  const [plan, fix] = [openPlan(status, {}, variants), assuming(status.cib, result)];
  for (const one of constraints) unpackLocation(plan, { ...one, rule: one.rule && fix(one.rule) });
  return Map.groupBy(plan.locations, ({ rsc }) => rootOf(rsc).id);
}

/** Returns the colocations that tie a resource to the node of another, by the id of the top-level resource. */
function mandatoryColocations(status: ClusterStatus): ReadonlyMap<string, readonly Colocation[]> {
  const plan = openPlan(status, {}, variants);
  for (const one of status.cib.constraints)
    if (one.kind === "colocation") unpackColocation(plan, one);
  const ties = plan.resources
    .flatMap(withParts)
    .flatMap(({ asDependent }) => asDependent)
    .filter(
      ({ score, attribute, dependentRole, primaryRole }) =>
        score >= INFINITY &&
        attribute === "#uname" &&
        [Role.unknown, Role.started].some((role) => role === dependentRole) &&
        primaryRole !== Role.stopped,
    );
  return Map.groupBy(ties, ({ dependent }) => rootOf(dependent).id);
}

const constraintsOf = memoized((status: ClusterStatus) => {
  const locations = status.cib.constraints.filter((one) => one.kind === "location");
  // These bans are meant to be cleared.
  const lasting = locations.filter(({ id }) => moveKindOf(id) === undefined && !isDrbdFence(id));
  return {
    certain: locationsIf(status, lasting, false),
    possible: locationsIf(status, locations, true),
    ties: mandatoryColocations(status),
  };
});

/** Returns whether a constraint on `named` concerns a resource. A plan has copies of the resources, so ids are compared. */
const concerns = (named: ResourceState, resource: ResourceState | undefined): boolean =>
  resource !== undefined && (resource.id === named.id || concerns(named, resource.parent));

const concerning = (
  all: ReadonlyMap<string, readonly Location[]>,
  resource: ResourceState,
): readonly Location[] =>
  (all.get(rootOf(resource).id) ?? []).filter(({ rsc }) => concerns(rsc, resource));

/** Returns whether a resource is looked for on a node, whatever the conditions that can change. */
export function isProbedOn(status: ClusterStatus, resource: ResourceState, node: string): boolean {
  if (!status.options.startupProbes) return false;
  const { certain, possible } = constraintsOf(status);
  const names = ({ nodes }: Location): boolean => nodes.some((one) => one.node.name === node);
  const having = (all: typeof certain, mode: Discovery): readonly Location[] =>
    concerning(all, resource).filter(({ discovery }) => discovery === mode);
  return having(possible, Discovery.exclusive).length > 0
    ? having(certain, Discovery.exclusive).some(names)
    : !having(possible, Discovery.never).some(names);
}

/** Returns whether the locations of a resource, or those of its group or clone, keep it off a node for good. */
function isKeptOff(status: ClusterStatus, resource: ResourceState, node: string): boolean {
  const { certain, possible } = constraintsOf(status);
  const own = (all: typeof certain): readonly Location[] => concerning(all, resource);
  const scoreIn = ({ nodes }: Location): number | undefined =>
    nodes.find((one) => one.node.name === node)?.score;
  const bans = (one: Location): boolean => (scoreIn(one) ?? 0) <= -INFINITY;
  if (own(certain).some((one) => one.role === Role.unknown && bans(one))) return true;
  const exclusive = own(possible).filter(({ discovery }) => discovery === Discovery.exclusive);
  if (status.options.symmetric && exclusive.length === 0) return false;
  const allowing = exclusive.length > 0 ? exclusive : own(possible);
  return !allowing.some((one) => scoreIn(one) !== undefined && !bans(one));
}

/** Returns the resources without which one does not run on a node: the member before it, and the primaries of its colocations. */
function neededBeside(status: ClusterStatus, resource: ResourceState): readonly ResourceState[] {
  const { parent } = resource;
  const members = parent?.variant === "group" && parent.collocated ? parent.children : [];
  const ties = constraintsOf(status).ties.get(rootOf(resource).id) ?? [];
  const primaries = ties
    .filter(({ dependent }) => concerns(dependent, resource))
    .map(({ primary }) => (primary.variant === "group" && primary.children[0]) || primary);
  return [members[members.indexOf(resource) - 1] ?? [], primaries].flat();
}

/**
 * Returns false if the configuration keeps a resource off a node for good: by a ban, for lack of a location where one is needed, or
 * because of another resource that it must run with. Moves, standby, failures, and rules about time or changing attributes do not count.
 */
export function mayEverRunOn(
  status: ClusterStatus,
  resource: ResourceState,
  node: string,
): boolean {
  const needed = new Map([[resource.id, resource]]);
  for (const one of needed.values()) {
    if (isKeptOff(status, one, node)) return false;
    for (const next of neededBeside(status, one))
      if (!needed.has(next.id)) needed.set(next.id, next);
  }
  return true;
}
