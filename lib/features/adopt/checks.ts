/** Whether a cluster can change its manager now: what both managers would do with it, and what only one of them can run. */

import { isRejection } from "../../base/error.ts";
import { listText } from "../../base/list-text.ts";
import type { Instant } from "../../base/time/instant.ts";
import { isTrue } from "../../base/truth.ts";
import { attr, type XmlElement } from "../../base/xml/node.ts";
import { type CibDoc, cibDoc } from "../../pacemaker/cib/document.ts";
import { upgradeRoot } from "../../pacemaker/cib/upgrade.ts";
import { schedule } from "../../pacemaker/scheduler/schedule.ts";
import { type Consequence, consequencesOf } from "../../pacemaker/simulate/consequences.ts";
import type { ClusterStatus, NodeState } from "../../pacemaker/status/state.ts";
import { readStatus } from "../../pacemaker/status/status.ts";
import { leavesOf } from "../../pacemaker/status/tree.ts";
import {
  clusterLimits,
  type LimitContext,
  unknownClasses,
  unmanagedConnections,
} from "./limits.ts";
import { hold, pause, resume } from "./pause.ts";
import { runningServices } from "./running.ts";

/** Returns a CIB in the newest schema, or why it cannot be read. */
function current(root: XmlElement): CibDoc | string {
  const upgraded = upgradeRoot(root);
  return isRejection(upgraded) ? upgraded.text : cibDoc(upgraded.root);
}

/** Returns the state of the cluster. @throws Error if the CIB cannot be upgraded, which `clusterObstacles` has excluded */
export function statusOf(root: XmlElement, now: Instant): ClusterStatus {
  const doc = current(root);
  if (typeof doc === "string") throw new Error(doc);
  return readStatus(doc, now);
}

function changeText({ kind, resource = "", from = "", to = "" }: Consequence): string {
  if (kind === "fence") return `fence ${from}`;
  if (kind === "move" || kind === "migrate") return `${kind} ${resource} from ${from} to ${to}`;
  return `${kind} ${resource} on ${to === "" ? from : to}`;
}

/**
 * Returns what our scheduler would do to the services of this CIB, as in "restart db on server6". Starts of fence devices and
 * of connections do not count, since they interrupt nothing.
 * @param isRecovery also leave out what only starts or promotes services
 */
export function plannedChanges(
  root: XmlElement,
  now: Instant,
  isRecovery = false,
): readonly string[] {
  const doc = current(root);
  if (typeof doc === "string") return [doc];
  const plan = schedule(doc, now);
  const leaves = plan.status.resources.flatMap(leavesOf);
  const registered = new Set(
    leaves.filter((leaf) => leaf.fenceDevice || leaf.remoteConnection).map((leaf) => leaf.id),
  );
  const isHarmless = ({ kind, resource }: Consequence) =>
    (kind === "start" || kind === "promote") && (isRecovery || registered.has(resource ?? ""));
  return consequencesOf(plan, () => undefined)
    .filter((change) => !isHarmless(change))
    .map(changeText);
}

const isReady = (node: NodeState) =>
  node.online && !node.unclean && !node.pending && !node.shutdown;

/** Returns the names of members that are not fully online. */
export function absentNodes({ nodes }: ClusterStatus): readonly string[] {
  return nodes.filter((node) => node.kind === "member" && !isReady(node)).map(({ name }) => name);
}

/** Returns the CIB in each form that the change gives it, in order. */
export function stagesOf(root: XmlElement, now: Instant): readonly XmlElement[] {
  const status = statusOf(root, now);
  const paused = pause(root, { services: runningServices(status), attributes: [] });
  return [paused, hold(paused, status), resume(paused)];
}

/**
 * Returns why the manager of a running cluster must not be changed now, with what to do about it. Empty if nothing speaks against it.
 * @param isForced accepts that services are stopped or moved afterwards. The other obstacles could hide a second copy
 */
export function clusterObstacles(
  root: XmlElement,
  now: Instant,
  context: LimitContext,
  isForced = false,
): readonly string[] {
  const doc = current(root);
  if (typeof doc === "string") return [`Quorate cannot read the configuration: ${doc}`];
  const status = readStatus(doc, now);
  const absent = absentNodes(status);
  const [, held = root] = stagesOf(root, now);
  const found: string[] = [...unknownClasses(root), ...unmanagedConnections(statusOf(held, now))];
  if (!isTrue(attr(root, "have-quorum"))) found.push("the cluster has no quorum");
  if (absent.length > 0) {
    found.push(
      `not online: ${listText(absent)}; start Pacemaker there, or remove the node from the cluster`,
    );
  }
  const leaves = status.resources.flatMap(leavesOf);
  const bad = leaves.filter(({ failed, blocked }) => failed || blocked).map(({ id }) => id);
  if (bad.length > 0) {
    found.push(`failed: ${listText(bad)}; repair it, and run \`crm resource cleanup\``);
  }
  const busy = leaves.filter(({ pendingAction }) => pendingAction !== undefined);
  if (busy.length > 0) {
    found.push(
      `actions are pending for ${listText(busy.map(({ id }) => id))}; wait until they are done`,
    );
  }
  found.push(...clusterLimits(doc, status, context, now));
  // A cluster with other problems has good reasons to act.
  const planned = found.length === 0 && !isForced ? plannedChanges(root, now) : [];
  if (planned.length > 0) {
    found.push(
      `Quorate would not leave everything as it is, but ${listText(planned, 5)}; --force accepts that`,
    );
  }
  return found;
}
