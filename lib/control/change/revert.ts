/** Takes one change out of the configuration and keeps the later ones. Unlike a patch, this notices if they touch the same thing. */

import { CrmError } from "../../base/error.ts";
import { Exit } from "../../base/exit.ts";
import { sameXml } from "../../base/xml/diff.ts";
import {
  attr,
  element,
  idOf,
  withAttr,
  withChildren,
  type XmlElement,
} from "../../base/xml/node.ts";
import { withoutComments } from "../../pacemaker/cib/comments.ts";
import { sectionOf, withSection } from "../../pacemaker/cib/document.ts";
import { type FactKind, withPresentFacts } from "./earlier.ts";

/** One thing before the change, after it, and now. */
type States<T> = readonly [before: T | undefined, after: T | undefined, now: T | undefined];

/** Sets and sections only hold other things, so a missing one is the same as an empty one. */
const HOLDER =
  /^(\w+_attributes|utilization|cluster_property_set|operations|\w+_defaults|fencing-topology|tags|alerts|acls)$/;

function conflict(where: string): CrmError {
  const text = `${where} was changed again since, so nothing was changed. Revert the later change first, or use "crm configure edit"`;
  return new CrmError(text, Exit.old);
}

function revertedValue([before, after, now]: States<string>, where: string): string | undefined {
  if (before === after || before === now) return now;
  if (after === now) return before;
  throw conflict(where);
}

/** Returns the children by name and id. Those without an id are counted. */
function byKey(parent: XmlElement): ReadonlyMap<string, XmlElement> {
  const groups = Map.groupBy(parent.children, (el) => `${el.name} ${idOf(el)}`);
  return new Map(
    parent.children.map((el) => {
      const key = `${el.name} ${idOf(el)}`;
      return [`${key} ${groups.get(key)?.indexOf(el)}`, el];
    }),
  );
}

/** Returns the keys of all children in their new order, which matters in groups and sets. */
function revertedOrder(lists: readonly (readonly string[])[], where: string): readonly string[] {
  const [before = [], , now = []] = lists;
  const sets = lists.map((list) => new Set(list));
  const isCommon = (key: string) => sets.every((set) => set.has(key));
  const [a, b, c] = lists.map((list) => list.filter(isCommon).join("\n"));
  const common = revertedValue([a, b, c], `the order in ${where}`)?.split("\n") ?? [];
  const order = now.map((key) => (isCommon(key) ? (common.shift() ?? key) : key));
  for (const [at, key] of before.entries()) {
    if (sets[2]?.has(key) !== true) order.splice(order.indexOf(before[at - 1] ?? "") + 1, 0, key);
  }
  return order;
}

const isSame = (a: XmlElement | undefined, b: XmlElement | undefined) =>
  a === undefined || b === undefined ? a === b : sameXml(a, b);

function reverted(states: States<XmlElement>): XmlElement | undefined {
  const [before, after, now] = states;
  const any = now ?? after ?? before;
  if (any === undefined || isSame(before, after) || isSame(before, now)) return now;
  if (isSame(after, now)) return before;
  const where = idOf(any) || any.name;
  if (states.includes(undefined) && !HOLDER.test(any.name)) throw conflict(where);
  const empty = withChildren(any, []);
  const all = states.map((state) => state ?? empty);
  let merged = element(any.name, any.attrs, [], any.text);
  for (const name of new Set(all.flatMap(({ attrs }) => [...attrs.keys()]))) {
    const [a, b, c] = all.map((el) => attr(el, name));
    merged = withAttr(merged, name, revertedValue([a, b, c], where));
  }
  const children = all.map(byKey);
  const lists = children.map((some) => [...some.keys()]);
  const kept = revertedOrder(lists, where).flatMap((key) => {
    const [a, b, c] = children.map((some) => some.get(key));
    return reverted([a, b, c]) ?? [];
  });
  return kept.length === 0 && states.includes(undefined) ? undefined : withChildren(merged, kept);
}

/**
 * Returns `now` without the change from `before` to `after`. Whoever names a change means the attributes, passwords and `takeover-delay` in it too.
 * @throws CrmError if a later change has touched the same thing
 */
export function withoutChange(
  before: XmlElement,
  after: XmlElement,
  now: XmlElement,
  asked: readonly FactKind[] = [],
): XmlElement {
  const kinds = [...asked, "attributes", "passwords", "takeover-delay"] as const;
  const roots = [before, after, now].map(withoutComments);
  const [a, b, c] = roots.map((root) => sectionOf(root, "configuration"));
  const [x, y, z] = roots.map((root) => attr(root, "validate-with"));
  const root = withAttr(now, "validate-with", revertedValue([x, y, z], "the schema"));
  return withPresentFacts(
    withSection(root, "configuration", () => reverted([a, b, c])),
    now,
    kinds,
  );
}
