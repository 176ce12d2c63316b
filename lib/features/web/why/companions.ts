/** What goes along with a resource: the members of its group, and what constraints bind to it. */

import { listText } from "../../../base/list-text.ts";
import type { ColocationConstraint, OrderConstraint } from "../../../pacemaker/cib/model.ts";
import type { ClusterStatus, ResourceState } from "../../../pacemaker/status/state.ts";
import { leavesOf, rootOf, withoutInstance } from "../../../pacemaker/status/tree.ts";
import type { WhyCompanion } from "./schema.ts";

interface Companions {
  readonly companions: readonly WhyCompanion[];
  /** What binds them, as a sentence; "" if there are none. */
  readonly companionText: string;
}

function nodesOf(resource: ResourceState): readonly string[] {
  const nodes = leavesOf(resource).flatMap(({ active, failed }) => (failed ? [] : active));
  return [...new Set(nodes.filter(({ unclean }) => !unclean).map(({ name }) => name))];
}

function parentsOf(resource: ResourceState): readonly ResourceState[] {
  return resource.parent === undefined
    ? [resource]
    : [resource, ...parentsOf(resource.parent as ResourceState)];
}

function memberText(index: number, members: readonly ResourceState[]): string {
  const before = members[index - 1];
  if (before === undefined) return "starts first, stops last";
  if (index === members.length - 1) return "starts last, stops first";
  return `starts once ${before.name} is running`;
}

type Binding = ColocationConstraint | OrderConstraint;

/** Returns both sides of a constraint. In a set, everything is bound to everything else. */
function sidesOf(constraint: Binding): readonly [string, string] | undefined {
  const [a, b] =
    constraint.kind === "order"
      ? [constraint.first, constraint.then]
      : [constraint.dependent, constraint.primary];
  return a === undefined || b === undefined ? undefined : [a, b];
}

/** Returns what a constraint says about the other resource, seen from one of `own`. */
function relationsIn(
  constraint: Binding,
  own: ReadonlySet<string>,
): readonly (readonly [other: string, text: string])[] {
  const sides = sidesOf(constraint);
  if (sides === undefined) {
    const members = constraint.sets.flatMap((set) => set.members);
    if (!members.some((id) => own.has(id))) return [];
    const others = members.filter((id) => !own.has(id));
    return others.map((id) => [id, `bound by ${constraint.kind} ${constraint.id}`]);
  }
  const [a, b] = sides;
  if (own.has(a) === own.has(b)) return [];
  const isFirst = own.has(a);
  const other = isFirst ? b : a;
  if (constraint.kind === "order")
    return [[other, isFirst ? "starts after it" : "starts before it"]];
  const isApart = (constraint.xml.attrs.get("score") ?? "").startsWith("-");
  if (isApart) return [[other, "is kept away from it"]];
  return [[other, isFirst ? "decides where it runs" : "follows it to its node"]];
}

/** Returns what goes along with a resource, in the sequence in which it starts. */
export function companionsOf(status: ClusterStatus, leaf: ResourceState): Companions {
  const group = parentsOf(leaf).find(({ variant }) => variant === "group");
  const members = group?.children ?? [leaf];
  const own = new Set(parentsOf(leaf).map(({ id }) => withoutInstance(id)));
  const bindings = status.cib.constraints.filter(
    (constraint) => constraint.kind === "colocation" || constraint.kind === "order",
  );
  const texts = new Map<string, string[]>();
  for (const [other, text] of bindings.flatMap((constraint) => relationsIn(constraint, own))) {
    texts.set(other, [...new Set([...(texts.get(other) ?? []), text])]);
  }
  const roots = status.resources.flatMap((resource) => [resource, ...resource.children]);
  const others = [...texts].map(([id, parts]): WhyCompanion => {
    const found = roots.find((resource) => withoutInstance(resource.id) === id);
    return { id, text: listText(parts), nodes: found === undefined ? [] : nodesOf(found) };
  });
  const isEarlier = ({ id }: WhyCompanion) =>
    bindings.some((one) => one.kind === "order" && one.first === id && own.has(one.then ?? ""));
  const chain = members.map((member, i) => ({
    id: member.name,
    text: group === undefined ? "" : memberText(i, members),
    nodes: nodesOf(member),
  }));
  const companions = [
    ...others.filter(isEarlier),
    ...chain,
    ...others.filter((other) => !isEarlier(other)),
  ];
  if (companions.length < 2) return { companions: [], companionText: "" };
  return { companions, companionText: group === undefined ? "" : groupText(group, members.length) };
}

function groupText(group: ResourceState, count: number): string {
  if (count < 2) return "";
  return `The group ${rootOf(group).name} keeps its ${count} members on one node and starts them in this order. Where one of them cannot run, those after it cannot run either.`;
}
