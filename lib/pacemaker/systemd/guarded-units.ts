/** Decides which units of a node only the cluster may start. The daemon and the simulator put the guards in place (guard.ts). */
import { memoized } from "../../base/memoized.ts";
import { attr, type XmlElement } from "../../base/xml/node.ts";
import { type CibDoc, sectionOf } from "../cib/document.ts";
import { SERVICE_MARK } from "../cib/meta.ts";
import type { Primitive } from "../cib/model.ts";
import { isProbedOn, mayEverRunOn } from "../scheduler/constraints/possible-nodes.ts";
import type { ClusterStatus, ResourceState } from "../status/state.ts";
import { isBundled, rootOf } from "../status/tree.ts";
import { isNeededByHost } from "./guard.ts";
import { unitName } from "./names.ts";

/** The configuration as a manager's settings have it. */
interface Configured {
  readonly status: ClusterStatus;
  readonly primitives: ReadonlyMap<string, ResourceState>;
}

/** What the rule reads of a manager. */
interface GuardFacts {
  readonly doc: CibDoc;
  readonly settings: { readonly configured: Configured; isInMaintenance(node: string): boolean };
  readonly self: { readonly uname: string };
}

/** Returns whether this host runs a resource as a unit, and so writes the override that opens a guard. */
export type IsUnit = (resource: Primitive) => boolean;

const UNIT_CLASSES = ["systemd", "service"];

const hasUnits = (el: XmlElement): boolean =>
  UNIT_CLASSES.includes(attr(el, "class") ?? "") || el.children.some(hasUnits);
const mayHaveUnits = memoized(hasUnits);

interface UnitUser {
  readonly unit: string;
  readonly leaf: ResourceState;
  readonly config: Primitive;
}

/** Returns the resources that may start a unit on a node. Those in bundles start it in a container. */
function usersOn({ status, primitives }: Configured, node: string): readonly UnitUser[] {
  return [...primitives.values()].flatMap((leaf) => {
    const { config } = leaf;
    if (config.kind !== "primitive" || isBundled(leaf)) return [];
    const unit = [...UNIT_CLASSES, "lsb"].includes(config.standard) && unitName(config.agent);
    if (!unit) return [];
    // The unit of a service has another job on a node only if the cluster does not look for it there.
    const isOfService = leaf.meta.has(SERVICE_MARK) && isProbedOn(status, leaf, node);
    return isOfService || mayEverRunOn(status, leaf, node) ? { unit, leaf, config } : [];
  });
}

function needsGuard(users: readonly UnitUser[], isUnit: IsUnit): boolean {
  // An init script that calls systemctl writes no override, so a guard would make the cluster's own start fail.
  if (!users.every(({ config }) => isUnit(config))) return false;
  const managed = users.filter(({ leaf }) => leaf.managed);
  if (managed.some(({ leaf }) => leaf.meta.has(SERVICE_MARK))) return true;
  // The unit of a clone is meant to run on several nodes, and a host can need it before the cluster starts.
  return managed.length > 0 && users.every(({ leaf }) => rootOf(leaf).variant !== "clone");
}

/** Returns a function that lists the units that need a guard on this node, sorted. It asks `isUnit` once for each configuration. */
export function unitsToGuard(source: GuardFacts, isUnit: IsUnit): () => readonly string[] {
  const unitsIn = memoized((configured: Configured): readonly string[] =>
    [...Map.groupBy(usersOn(configured, source.self.uname), ({ unit }) => unit)]
      .filter(([unit, users]) => !isNeededByHost(unit) && needsGuard(users, isUnit))
      .map(([unit]) => unit)
      .sort(),
  );
  return () => {
    // Reading all resources takes long, and many clusters have no unit.
    const resources = sectionOf(source.doc.root, "resources");
    if (resources === undefined || !mayHaveUnits(resources)) return [];
    const { settings, self } = source;
    return settings.isInMaintenance(self.uname) ? [] : unitsIn(settings.configured);
  };
}
