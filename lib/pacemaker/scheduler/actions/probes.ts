/** Probes check nodes where the state of a resource is unknown, before anything starts (RULES.md "Probes"). */
import { memoized } from "../../../base/memoized.ts";
import { mergeSort } from "../../../base/sorting.ts";
import { MUST_PROBE, PROBE_AGAIN } from "../../status/activity.ts";
import { AgentRc } from "../../status/history.ts";
import { Discovery } from "../../status/node-table.ts";
import { Role } from "../../status/roles.ts";
import { isActive, topOf, withoutInstance } from "../../status/tree.ts";
import { order, orderProbe } from "../constraints/ordering.ts";
import type { Action, Node, Rsc } from "../model.ts";
import { Rel } from "../ordering/relation.ts";
import type { Plan } from "../plan.ts";
import { fenceNode } from "./fence.ts";
import { connectionState } from "./remote.ts";
import { requestAction } from "./table.ts";
import { Task } from "./task.ts";
import { orderAfterUnfencing } from "./unfencing.ts";

function wantsProbes(plan: Plan, node: Node): boolean {
  return plan.options.startupProbes && node.probesAllowed;
}

/** Returns a function that tells whether the controller lists a resource in this attribute of a node. */
function listedIn(name: string): (rsc: Rsc, node: Node) => boolean {
  const idsOn = memoized((node: Node) => new Set(node.attributes.get(name)?.split(" ")));
  return (rsc, node) =>
    node.attributes.has(name) && idsOn(node).has(rsc.unique ? rsc.id : withoutInstance(rsc.id));
}

/** The resource may be active on this node. */
const isDemanded = listedIn(MUST_PROBE);
/** What is known of it there may no longer be true. */
export const isOutdated: (rsc: Rsc, node: Node) => boolean = listedIn(PROBE_AGAIN);

export function scheduleProbes(plan: Plan): void {
  const { startupProbes } = plan.options;
  for (const node of plan.nodes) {
    if (!node.online) {
      if (startupProbes && node.kind === "remote" && connectionState(plan, node) === "failed") {
        fenceNode(plan, node, "the connection is unrecoverable", false);
      }
      continue;
    }
    if (node.unclean || !(wantsProbes(plan, node) || node.attributes.has(MUST_PROBE))) continue;
    for (const rsc of plan.resources) plan.kind(rsc).createProbe(plan, rsc, node);
  }
}

const compareNumbers = (a: Rsc, b: Rsc): number => (a.instance ?? 0) - (b.instance ?? 0);

/** Returns the instances sorted by number. */
export function byNumber(rsc: Rsc): Rsc[] {
  const { children } = rsc;
  for (let i = 1; i < children.length; i++) {
    if (compareNumbers(children[i - 1]!, children[i]!) > 0) {
      return mergeSort(children, compareNumbers);
    }
  }
  return children;
}

/**
 * Returns whether a resource can exist on a node. Fence devices and connections cannot exist on remote nodes, nor launchers
 * of guests on guests.
 */
function canExistOn(rsc: Rsc, node: Node): boolean {
  if (!node.isRemote) return true;
  if (rsc.fenceDevice || rsc.remoteConnection) return false;
  return !(node.isGuest && rsc.launched.some((part) => part.remoteConnection));
}

function discoveryForbids(rsc: Rsc, node: Node): boolean {
  const known = rsc.allowed.mode(node.index);
  const mode = known === Discovery.absent ? node.baseDiscovery : known;
  const exclusive = rsc.exclusiveDiscovery || topOf(rsc).exclusiveDiscovery;
  if (exclusive && mode !== Discovery.exclusive) return true;
  return mode === Discovery.never;
}

/**
 * Returns whether the node is a guest that is about to start or stop, and so must not be probed. Instead, the start of the
 * resource is ordered after the launcher's probe or stop.
 */
function guestForbids(plan: Plan, rsc: Rsc, node: Node): boolean {
  const launcher = node.isGuest ? node.connection?.launcher : undefined;
  if (launcher === undefined) return false;
  const top = topOf(rsc);
  if (launcher.role === Role.stopped) {
    const host = launcher.assigned;
    if (host !== undefined && !launcher.known.has(host.index)) {
      order(plan, launcher, Task.monitor, top, Task.start, Rel.plain);
    }
    return true;
  }
  const moves =
    launcher.active.length > 0 &&
    (launcher.assigned === undefined || launcher.active[0] !== launcher.assigned);
  if (
    node.remoteReset ||
    node.unclean ||
    launcher.failed ||
    launcher.nextRole === Role.stopped ||
    moves
  ) {
    order(plan, launcher, Task.stop, top, Task.start, Rel.plain);
    return true;
  }
  return false;
}

function setExpected(rsc: Rsc, node: Node, probe: Action): void {
  if (!rsc.active.includes(node)) probe.meta = probe.meta.expecting(AgentRc.notRunning);
  else if (rsc.role === Role.promoted) probe.meta = probe.meta.expecting(AgentRc.promoted);
}

/** Probes one primitive; returns whether an action was created. */
export function probePrimitive(plan: Plan, rsc: Rsc, node: Node): boolean {
  if (!canExistOn(rsc, node)) return false;
  if (rsc.launcher !== undefined && !rsc.remoteConnection) return false;
  if (rsc.removed || (rsc.known.has(node.index) && !isOutdated(rsc, node))) return false;
  const isWanted = wantsProbes(plan, node) && !discoveryForbids(rsc, node);
  if (!(isWanted || isDemanded(rsc, node)) || guestForbids(plan, rsc, node)) return false;
  const key = rsc.keyOf(Task.monitor);
  const probe = requestAction(plan, rsc, key, Task.monitor, node, false);
  // Unmanaged resources are probed too.
  probe.optional = false;
  orderAfterUnfencing(plan, rsc, node, probe, Rel.plain);
  setExpected(rsc, node, probe);
  const top = topOf(rsc);
  const target = top.variant === "clone" ? top : rsc;
  let flags: number = Rel.plain;
  if (!probe.runnable && !isActive(target, false)) flags |= Rel.unrunnableBlocks;
  orderProbe(plan, probe, target, flags);
  return true;
}
