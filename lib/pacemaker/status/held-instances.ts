/**
 * Resources of which only some instances are managed: the others may be running out of reach, or these have to stop while the others are
 * left alone. Only the controller asks for that (lib/pacemaker/manager/decisions/controller/input.ts).
 */
import { INFINITY } from "../../base/score.ts";
import type { StatusReader } from "./reader.ts";
import { addNodeScore } from "./resources.ts";
import { Role } from "./roles.ts";
import type { MutableResource, NodeState } from "./state.ts";
import { isBundled, leavesOf, rootOf, withoutInstance } from "./tree.ts";

/** A node attribute in the scheduler's input: the primitives and bundles that are managed only on nodes with this attribute. */
export const MAY_STOP = "#quorate-may-stop";

/** An option in the scheduler's input: a word from `unreachedInstance` for each instance of a clone that may be running out of reach. */
export const OUT_OF_REACH = "quorate-out-of-reach";
const PROMOTED = "=Promoted";
const MOVED = "=Moved";

/** @param mayBeMoved somebody may have taken it there by hand, from a node on which it then fails */
export const unreachedInstance = (
  historyId: string,
  mayBePromoted: boolean,
  mayBeMoved: boolean,
): string => `${historyId}${mayBePromoted ? PROMOTED : ""}${mayBeMoved ? MOVED : ""}`;

const isFree = ({ managed, removed, active }: MutableResource): boolean =>
  managed && !removed && active.length === 0;

const awaitsRestart = (instance: MutableResource): boolean =>
  leavesOf(instance).some((one) => one.managed && one.failed && one.nextRole !== Role.stopped);

/** Such an instance counts against the limits of its clone: it starts nowhere else, and nothing is promoted in its place. */
function reserveInstances(reader: StatusReader): void {
  for (const word of reader.options.texts.get(OUT_OF_REACH)?.split(" ") ?? []) {
    const id = word.replace(PROMOTED, "").replace(MOVED, "");
    const leaf = reader.findResource(id) ?? reader.findResource(`${withoutInstance(id)}:0`);
    const clone = leaf && rootOf(leaf);
    if (leaf === undefined || clone?.clone === undefined) continue;
    const instance = clone.unique
      ? clone.children.findLast((one) => leavesOf(one).includes(leaf))
      : (clone.children.findLast(isFree) ?? clone.children.findLast(awaitsRestart));
    if (instance?.active.length === 0)
      for (const one of [instance, ...leavesOf(instance)]) one.managed = false;
    // Once it is stopped here, it is free.
    else if (word.includes(MOVED) && instance !== undefined && awaitsRestart(instance))
      for (const one of leavesOf(instance)) one.nextRole = Role.stopped;
    const { promotedOutOfReach = 0 } = clone.clone;
    if (word.includes(PROMOTED))
      clone.clone = { ...clone.clone, promotedOutOfReach: promotedOutOfReach + 1 };
  }
}

/** Returns the nodes that an instance is active on; for one in a bundle, those of its container. */
function hostsOf(leaf: MutableResource): readonly NodeState[] {
  if (!isBundled(leaf)) return leaf.active;
  return leaf.active.flatMap((node) => node.connection?.launcher?.active ?? node);
}

/** To be called after all histories are read. */
export function holdInstances(reader: StatusReader): void {
  reserveInstances(reader);
  const { nodes, resources } = reader;
  const ids = new Set(
    nodes.flatMap(({ attributes }) => attributes.get(MAY_STOP)?.split(" ") ?? []),
  );
  if (ids.size === 0) return;
  for (const leaf of resources.flatMap(leavesOf)) {
    if (!leaf.managed || !(ids.has(leaf.config.id) || ids.has(rootOf(leaf).id))) continue;
    const hosts = hostsOf(leaf);
    if (hosts.length > 0 && hosts.every(({ attributes }) => attributes.has(MAY_STOP))) {
      // If it moved instead, it could be promoted beside a primary that is out of reach.
      if (hosts.some(({ shutdown }) => shutdown)) leaf.nextRole = Role.stopped;
      continue;
    }
    leaf.managed = false;
    for (const node of leaf.active) addNodeScore(leaf, node, INFINITY);
  }
}
