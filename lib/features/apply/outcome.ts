/** Which services should run after a change, and do not. */

import { attr, mapElements } from "../../base/xml/node.ts";
import { isProtecting } from "../../control/change/temporary.ts";
import { cibDoc } from "../../pacemaker/cib/document.ts";
import { atRest } from "../../pacemaker/simulate/settle.ts";
import { targetRoleOf } from "../../pacemaker/status/resources.ts";
import { Role } from "../../pacemaker/status/roles.ts";
import {
  addedServices,
  serves,
  serviceHealth,
  serviceParts,
} from "../../pacemaker/status/services.ts";
import type { ClusterStatus, ResourceState } from "../../pacemaker/status/state.ts";
import { readStatus } from "../../pacemaker/status/status.ts";
import { leavesOf, topOf } from "../../pacemaker/status/tree.ts";

const leavesIn = ({ resources }: ClusterStatus): readonly ResourceState[] =>
  resources.flatMap(leavesOf).filter(({ removed }) => !removed);

/** One instance of a clone is enough, but one that can be promoted needs its primary. */
function servingIn(status: ClusterStatus): ReadonlySet<string> {
  const needsPrimary = (leaf: ResourceState): boolean =>
    topOf(leaf).promotable &&
    targetRoleOf(leaf) !== Role.unpromoted &&
    topOf(leaf).clone?.promotedMax !== 0;
  const serving = leavesIn(status).filter(
    (leaf) => serves(leaf) && (!needsPrimary(leaf) || leaf.role === Role.promoted),
  );
  return new Set(serving.map(({ name }) => name));
}

/** Returns the cluster as it would be if nobody had stopped or held back anything. */
function unrestrained({ cib, time }: ClusterStatus): ClusterStatus {
  const root = mapElements(cib.doc.root, (el) =>
    el.name === "rsc_ticket" || isProtecting(attr(el, "name") ?? "", attr(el, "value") ?? "")
      ? []
      : el,
  );
  return atRest(readStatus(cibDoc(root), time));
}

/**
 * Returns the services that are down, although nobody has asked for that. One that was down
 * before counts too, so that a second run does not pass where the first has failed.
 */
export function servicesDown(after: ClusterStatus): readonly string[] {
  const is = servingIn(after);
  const failed = new Set(after.failures.map(({ resource }) => resource.name));
  const down = leavesIn(after)
    .filter((leaf) => (leaf.managed || leaf.blocked) && targetRoleOf(leaf) !== Role.stopped)
    .map(({ name }) => name)
    .filter((name) => !is.has(name));
  const unhealthy = addedServices(after).filter(
    (name) => serviceHealth(after, serviceParts(after, name)).condition === "unhealthy",
  );
  if (down.length === 0) return unhealthy;
  const heldBack = servingIn(unrestrained(after));
  return [...new Set(down)].filter((name) => failed.has(name) || !heldBack.has(name));
}
