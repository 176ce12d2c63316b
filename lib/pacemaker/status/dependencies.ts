/** Which primitives have to go down before which others, whatever the rules say at this moment. */
import { parseScore } from "../../base/score.ts";
import { isTrue } from "../../base/truth.ts";
import { resolveRef } from "../../base/xml/index.ts";
import {
  attr,
  childrenOf,
  idOf,
  withAttr,
  withChildren,
  type XmlElement,
} from "../../base/xml/node.ts";
import type { Cib, Constraint } from "../cib/model.ts";
import type { ClusterStatus, ResourceState } from "./state.ts";
import { leavesOf, topOf } from "./tree.ts";

/** Returns these ids, and those of the resources that tags and templates among them stand for. */
export function withMembers(cib: Cib, ids: readonly string[]): readonly string[] {
  const found = new Set(ids);
  for (const id of found) {
    for (const inner of cib.tags.get(id) ?? cib.templates.get(id) ?? []) found.add(inner);
  }
  return [...found];
}

export interface StopSequence {
  readonly base: string;
  /** If both go down, this one goes first. */
  readonly dependent: string;
  /** What the dependent cannot do without. An optional order only gives the sequence. */
  readonly needs: "nothing" | "start" | "promotion";
  /** The order that it comes from; none for a group or a container. */
  readonly order?: "symmetrical" | "one-way" | undefined;
}

interface Chain extends Pick<StopSequence, "needs" | "order"> {
  /** As they start. */
  readonly stages: readonly (readonly string[])[];
}

function kindIn(xml: XmlElement): string | undefined {
  const score = attr(xml, "score");
  return attr(xml, "kind") ?? (score && (parseScore(score) === 0 ? "Optional" : "Mandatory"));
}

const takesDown = (action: string | undefined): boolean => /^(stop|demote)$/i.test(action ?? "");

function actionsOf(xml: XmlElement, sets: readonly XmlElement[]): readonly (string | undefined)[] {
  const first = attr(xml, "first-action");
  if (sets.length === 0) return [first, attr(xml, "then-action") ?? first];
  return sets.map((set) => attr(set, "action"));
}

/** Returns what is left of a constraint if no stop or demotion waits for a start or promotion. */
export function withoutStopAfterStart(root: XmlElement, order: XmlElement): readonly XmlElement[] {
  if (order.name !== "rsc_order") return [order];
  const sets = childrenOf(order, "resource_set").map((set) => resolveRef(root, set) ?? set);
  const downs = actionsOf(order, sets).map(takesDown);
  const at = downs.findIndex((isDown, place) => isDown && downs[place - 1] === false);
  if (at < 0) return [order];
  if (sets.length === 0) return [];
  const rest = withChildren(withAttr(order, "id", `${idOf(order)}-rest`), sets.slice(at));
  return [withChildren(order, sets.slice(0, at)), ...withoutStopAfterStart(root, rest)];
}

/** Returns the chain of an order; none if it says nothing about stops or demotions. */
function chainOf({ xml, sets }: Constraint): readonly Chain[] {
  const actions = actionsOf(
    xml,
    sets.map((set) => set.xml),
  );
  const downs = actions.filter(takesDown).length;
  const stages = [
    ...["first", "then"].flatMap((name) => attr(xml, name) ?? []).map((id) => [id]),
    ...sets.flatMap(({ xml: set, members }) =>
      isTrue(attr(set, "sequential"), true) ? members.map((id) => [id]) : [members],
    ),
  ];
  // A set can override the constraint. With several sets, the strictest counts for the whole chain.
  const parts = [...(sets.length === 1 ? [] : [xml]), ...sets.map((set) => set.xml)].map(
    (part) => ({
      kind: kindIn(part) ?? kindIn(xml) ?? "Mandatory",
      isSymmetrical: isTrue(attr(part, "symmetrical") ?? attr(xml, "symmetrical"), true),
    }),
  );
  const isReversed = parts.some(({ kind, isSymmetrical }) => isSymmetrical && kind !== "Serialize");
  const isOfRole = actions.some((action) => /^(promote|demote)$/i.test(action ?? ""));
  const isMandatory = parts.some(({ kind }) => kind === "Mandatory");
  const needs = isMandatory ? (isOfRole ? "promotion" : "start") : "nothing";
  if (downs === 0) return isReversed ? [{ stages, needs, order: "symmetrical" }] : [];
  const order = parts.every(({ isSymmetrical }) => isSymmetrical) ? "symmetrical" : "one-way";
  return downs === actions.length ? [{ stages: stages.toReversed(), needs, order }] : [];
}

function resourcesByName({ resources }: ClusterStatus): ReadonlyMap<string, ResourceState> {
  const byName = new Map<string, ResourceState>();
  const visit = (resource: ResourceState): void => {
    byName.set(resource.name, resource);
    resource.children.forEach(visit);
  };
  resources.forEach(visit);
  return byName;
}

/** Returns a function that finds the primitives which the ids in a constraint stand for. */
export function primitivesNamed(
  status: ClusterStatus,
  byName = resourcesByName(status),
): (ids: readonly string[]) => ReadonlySet<string> {
  return (ids) => {
    const named = withMembers(status.cib, ids).flatMap((id) => byName.get(id) ?? []);
    // A constraint on a part of a clone applies to the whole clone.
    const wholes = named.map((one) => (topOf(one).variant === "clone" ? topOf(one) : one));
    return new Set(wholes.flatMap(leavesOf).map(({ name }) => name));
  };
}

/** Yields the pairs of primitives of which one has to go down before the other. */
export function* dependenciesIn(status: ClusterStatus): Generator<StopSequence> {
  const byName = resourcesByName(status);
  const primitivesIn = primitivesNamed(status, byName);
  const leavesNamed = (names: readonly string[]): ReadonlySet<string> =>
    new Set(
      names
        .flatMap((name) => byName.get(name) ?? [])
        .flatMap(leavesOf)
        .map(({ name }) => name),
    );
  const chains = status.cib.constraints.filter(({ kind }) => kind === "order").flatMap(chainOf);
  for (const { name, variant, ordered, children, launcher } of byName.values()) {
    if (variant === "group" && ordered)
      chains.push({ stages: children.map((member) => [member.name]), needs: "start" });
    if (launcher !== undefined) chains.push({ stages: [[launcher.name], [name]], needs: "start" });
  }
  for (const { needs, order, ...chain } of chains) {
    const stages = chain.stages
      .map(order ? primitivesIn : leavesNamed)
      .filter(({ size }) => size > 0);
    for (const [at, later] of stages.slice(1).entries()) {
      if (later.isSubsetOf(stages[at]!)) continue;
      for (const base of stages[at]!)
        for (const dependent of later) yield { base, dependent, needs, order };
    }
  }
}

function withBases(names: readonly string[], pairs: Iterable<StopSequence>): ReadonlySet<string> {
  const found = new Set(names);
  const needs = Map.groupBy(pairs, ({ dependent }) => dependent);
  for (const name of found) for (const { base } of needs.get(name) ?? []) found.add(base);
  return found;
}

/** Returns these primitives, and all that cannot stop before they have. */
export function withNeeded(status: ClusterStatus, names: readonly string[]): ReadonlySet<string> {
  return withBases(names, dependenciesIn(status));
}

/** Returns what stays on a node that has to stop everything, but not these primitives. */
export function withHeldUp(
  status: ClusterStatus,
  unmanaged: readonly string[],
  blocked: readonly string[],
): ReadonlySet<string> {
  const pairs = [...dependenciesIn(status)].filter(({ needs }) => needs !== "nothing");
  const alone = new Set([...unmanaged, ...blocked]);
  const turned = pairs.map((one) => ({ ...one, base: one.dependent, dependent: one.base }));
  // Among what is tied to a blocked resource in either direction, every order may wait.
  const nearBlocked = withBases(blocked, [...pairs, ...turned]);
  const inGroups = pairs.filter(({ order }) => order === undefined);
  const followsManaged = (name: string): boolean => !withBases([name], inGroups).isSubsetOf(alone);
  const byName = resourcesByName(status);
  // A clone counts as stopped without the instances that cannot stop, unless a failure has blocked them.
  const isPassed = ({ dependent, order }: StopSequence): boolean =>
    order === "symmetrical" &&
    topOf(byName.get(dependent)!).variant === "clone" &&
    !nearBlocked.has(dependent);
  const waiting = pairs.filter((one) => !isPassed(one));
  // A symmetrical order does not wait for what is only unmanaged, but for what that holds up.
  const held = waiting.flatMap(({ base, dependent, order }) => {
    if (!alone.has(dependent)) return [];
    const waits = nearBlocked.has(dependent) || order === "one-way" || followsManaged(dependent);
    return waits ? base : [];
  });
  return withBases(held, waiting).union(alone);
}

/** Returns how many of these primitives have to go down one after another, at most. */
export function longestChain(status: ClusterStatus, names: ReadonlySet<string>): number {
  if (names.size < 2) return names.size;
  const dependents = Map.groupBy(dependenciesIn(status), ({ base }) => base);
  const lengths = new Map<string, number>();
  const lengthFrom = (name: string): number => {
    if (lengths.has(name)) return lengths.get(name)!;
    // A cycle of orders is cut where it closes.
    lengths.set(name, 0);
    const before = (dependents.get(name) ?? []).map(({ dependent }) => lengthFrom(dependent));
    lengths.set(name, Math.max(0, ...before) + Number(names.has(name)));
    return lengths.get(name)!;
  };
  return Math.max(...[...names].map(lengthFrom));
}
