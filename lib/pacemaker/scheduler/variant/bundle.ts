/** Bundles (assign/RULES.md "Bundles"). */
import { INFINITY } from "../../../base/score.ts";
import { Role } from "../../status/roles.ts";
import type { BundleReplica } from "../../status/state.ts";
import { actionsOfTask } from "../actions/table.ts";
import { Task } from "../actions/task.ts";
import { addAsDependent, addAsPrimary } from "../assign/colocations.ts";
import { noteScores } from "../assign/notes.ts";
import { traceChanges } from "../causes.ts";
import { colocate } from "../constraints/colocation.ts";
import { addOrdering, order } from "../constraints/ordering.ts";
import { addLocationScores, reachedThreshold } from "../criteria/criteria.ts";
import type { Colocation, Location, Node, Rsc } from "../model.ts";
import { Rel } from "../ordering/relation.ts";
import type { Plan, VariantScheduler } from "../plan.ts";
import { makeStartStop, pseudoAction } from "./collective-actions.ts";
import { assignInstances, sortInstances } from "./instances.ts";
import { collectiveFlags, evaluateCollective } from "./interleave.ts";

function replicasOf(bundle: Rsc): readonly BundleReplica<Rsc>[] {
  return bundle.bundle?.replicas ?? [];
}

function containersOf(bundle: Rsc): Rsc[] {
  return replicasOf(bundle).map((replica) => replica.container);
}

/** Returns the clone of a bundle's content, if it has any. */
export function bundledClone(bundle: Rsc): Rsc | undefined {
  return bundle.children.find((c) => c.variant === "clone");
}

/** Assigns the address, connection and content of one replica after its container. */
function assignReplica(plan: Plan, replica: BundleReplica<Rsc>, prefer: Node | undefined): void {
  const { container, ip, connection, child } = replica;
  if (ip !== undefined) plan.kind(ip).assign(plan, ip, prefer, true);
  const host = container.assigned;
  if (connection !== undefined && host?.connection !== undefined) {
    colocate(plan, {
      id: "#replica-remote-with-host-remote",
      dependent: connection,
      primary: host.connection,
      score: INFINITY,
      influence: true,
    });
  }
  if (connection !== undefined) plan.kind(connection).assign(plan, connection, prefer, true);
  if (child === undefined || replica.node === undefined) return;
  const own = plan.nodesByIndex[replica.node]!;
  // Otherwise it would start without its ticket, and loss-policy=fence would end it again and again.
  const lacksTicket = child.parent?.ticketUses.some((use) => !use.granted || use.standby) === true;
  const isBanned = lacksTicket && child.allowed.score(own.index) <= -INFINITY;
  const confine = (): void => {
    for (const node of plan.nodesByIndex) {
      if (!child.allowed.has(node.index)) continue;
      if (node !== own || isBanned) child.allowed.setScore(node.index, -INFINITY);
      else if (!reachedThreshold(plan, child, node)) child.allowed.setScore(node.index, INFINITY);
    }
  };
  traceChanges(plan, child, () => ({ kind: "container" }), confine);
  const clone = child.parent;
  if (clone === undefined) return;
  clone.assigning = true;
  plan.kind(child).assign(plan, child, own, true);
  clone.assigning = false;
}

/** Assigns a bundle. Each call repeats everything, including the recording of scores. */
function assign(plan: Plan, bundle: Rsc, prefer: Node | undefined, _final: boolean): undefined {
  // Its own content may be colocated with it.
  if (bundle.assigning) return;
  noteScores(plan, "bundle", bundle, true);
  bundle.assigning = true;
  const replicas = replicasOf(bundle);
  const containers = sortInstances(plan, bundle, containersOf(bundle));
  const nodeMax = bundle.bundle?.replicasPerHost ?? 1;
  assignInstances(plan, bundle, containers, { max: replicas.length, nodeMax });
  for (const replica of replicas) assignReplica(plan, replica, prefer);
  const clone = bundledClone(bundle);
  if (clone !== undefined) {
    const own = new Set(replicas.map((replica) => replica.node));
    for (const node of plan.nodesByIndex) {
      if (!clone.allowed.has(node.index)) continue;
      clone.allowed.setScore(node.index, own.has(node.index) ? 0 : -INFINITY);
    }
    plan.kind(clone).assign(plan, clone, prefer, true);
  }
  bundle.assigning = false;
  bundle.unassigned = false;
}

function orderReplica(plan: Plan, bundle: Rsc, replica: BundleReplica<Rsc>): void {
  const { container, ip, connection, child } = replica;
  plan.kind(container).createConstraints(plan, container);
  order(plan, bundle, Task.start, container, Task.start, Rel.unrunnableBlocks | Rel.graphsFirst);
  if (child !== undefined) order(plan, bundle, Task.stop, child, Task.stop, Rel.graphsFirst);
  order(plan, bundle, Task.stop, container, Task.stop, Rel.graphsFirst);
  order(plan, container, Task.start, bundle, Task.running, Rel.graphsThen);
  order(plan, container, Task.stop, bundle, Task.stopped, Rel.graphsThen);
  if (ip !== undefined) {
    plan.kind(ip).createConstraints(plan, ip);
    const guest = Rel.guestAllowed;
    order(plan, ip, Task.start, container, Task.start, Rel.unrunnableBlocks | guest);
    order(plan, container, Task.stop, ip, Task.stop, Rel.thenImpliesFirst | guest);
    colocate(plan, {
      id: "#ip-with-container",
      dependent: ip,
      primary: container,
      score: INFINITY,
      influence: true,
    });
  }
  if (connection !== undefined) plan.kind(connection).createConstraints(plan, connection);
}

function createConstraints(plan: Plan, bundle: Rsc): void {
  const own = (first: string, then: string, flags: number): void =>
    order(plan, bundle, first, bundle, then, flags);
  for (const replica of replicasOf(bundle)) orderReplica(plan, bundle, replica);
  const clone = bundledClone(bundle);
  if (clone === undefined) return;
  const down = (first: string, then: string): void =>
    order(plan, bundle, first, clone, then, Rel.graphsFirst);
  const up = (first: string, then: string): void =>
    order(plan, clone, first, bundle, then, Rel.graphsThen);
  down(Task.start, Task.start);
  up(Task.running, Task.running);
  down(Task.stop, Task.stop);
  up(Task.stopped, Task.stopped);
  plan.kind(clone).createConstraints(plan, clone);
  if (!clone.promotable) return;
  own(Task.stopped, Task.start, Rel.plain);
  own(Task.stopped, Task.promote, Rel.plain);
  own(Task.demoted, Task.stop, Rel.plain);
  own(Task.demoted, Task.start, Rel.plain);
  own(Task.demoted, Task.promote, Rel.plain);
  own(Task.running, Task.promote, Rel.plain);
  own(Task.demote, Task.demoted, Rel.plain);
  down(Task.demote, Task.demote);
  up(Task.demoted, Task.demoted);
  down(Task.promote, Task.promote);
  up(Task.promoted, Task.promoted);
}

function createActions(plan: Plan, bundle: Rsc): void {
  const create = (rsc: Rsc | undefined): void => {
    if (rsc !== undefined) plan.kind(rsc).createActions(plan, rsc);
  };
  for (const replica of replicasOf(bundle)) {
    create(replica.ip);
    create(replica.container);
    create(replica.connection);
  }
  makeStartStop(plan, bundle, containersOf(bundle));
  const clone = bundledClone(bundle);
  if (clone === undefined) return;
  create(clone);
  if (!clone.promotable) return;
  for (const [task, priority] of [
    [Task.promote, 0],
    [Task.promoted, INFINITY],
    [Task.demote, 0],
    [Task.demoted, INFINITY],
  ] as const) {
    pseudoAction(plan, bundle, task, true, true).priority = priority;
  }
}

/** Probes the connection of a replica, after the start of its container. */
function probeConnection(plan: Plan, replica: BundleReplica<Rsc>, node: Node): boolean {
  const { connection, container } = replica;
  if (connection === undefined) return false;
  if (!plan.kind(connection).createProbe(plan, connection, node)) return false;
  const probe = actionsOfTask(connection, Task.monitor, node)[0];
  if (probe !== undefined) {
    addOrdering(plan, container.side(Task.start), probe.side, Rel.nestedRemote);
  }
  return true;
}

/** Probes the container of a replica. If a host holds only one replica, no other container starts there before that. */
function probeContainer(plan: Plan, bundle: Rsc, replica: BundleReplica<Rsc>, node: Node): boolean {
  const { container } = replica;
  if (!plan.kind(container).createProbe(plan, container, node)) return false;
  if ((bundle.bundle?.replicasPerHost ?? 1) !== 1) return true;
  for (const other of replicasOf(bundle)) {
    if (other === replica || other.container === container) continue;
    addOrdering(
      plan,
      container.side(Task.monitor),
      other.container.side(Task.start),
      Rel.plain | Rel.sameNode,
    );
  }
  return true;
}

function createProbe(plan: Plan, bundle: Rsc, node: Node): boolean {
  let made = false;
  for (const replica of replicasOf(bundle)) {
    const { ip, child } = replica;
    if (ip !== undefined && plan.kind(ip).createProbe(plan, ip, node)) made = true;
    if (child !== undefined && replica.node === node.index) {
      if (plan.kind(child).createProbe(plan, child, node)) made = true;
    }
    if (probeContainer(plan, bundle, replica, node)) made = true;
    if (probeConnection(plan, replica, node)) made = true;
  }
  return made;
}

function applyLocation(plan: Plan, bundle: Rsc, location: Location): void {
  if (location.role === Role.unknown || location.role === bundle.nextRole) {
    addLocationScores(bundle, location);
  }
  for (const { container, ip } of replicasOf(bundle)) {
    plan.kind(container).applyLocation(plan, container, location);
    if (ip !== undefined) plan.kind(ip).applyLocation(plan, ip, location);
  }
  const clone = bundledClone(bundle);
  if (clone === undefined) return;
  if (location.role !== Role.promoted && location.role !== Role.unpromoted) return;
  plan.kind(clone).applyLocation(plan, clone, location);
  clone.locations.push(location);
}

/** Returns whether the bundle's own colocations apply to `subject`. */
function appliesTo(bundle: Rsc, subject: Rsc): boolean {
  if (subject === bundle || subject.replicaContainer) return true;
  const clone = bundledClone(bundle);
  if (clone === undefined || !clone.promotable) return false;
  if (subject === clone) return clone.rolesBegun;
  return subject.parent === clone && !subject.unassigned;
}

function collectAsDependent(_plan: Plan, bundle: Rsc, subject: Rsc, into: Colocation[]): void {
  if (appliesTo(bundle, subject)) addAsDependent(bundle.asDependent, into);
}

function collectAsPrimary(_plan: Plan, bundle: Rsc, subject: Rsc, into: Colocation[]): void {
  if (appliesTo(bundle, subject)) addAsPrimary(bundle.asPrimary, into);
}

const CONTENT_TASKS: ReadonlySet<string> = new Set([
  Task.promote,
  Task.promoted,
  Task.demote,
  Task.demoted,
  Task.notify,
  Task.notified,
]);

export const bundle: VariantScheduler = {
  assign,
  createConstraints,
  createActions,
  createProbe,
  applyLocation,
  collectAsDependent,
  collectAsPrimary,

  flagsOf(plan, action, node) {
    const rsc = action.rsc!;
    const clone = bundledClone(rsc);
    const instances =
      clone !== undefined && CONTENT_TASKS.has(action.task) ? clone.children : containersOf(rsc);
    return collectiveFlags(plan, action, instances, node);
  },

  evaluate: evaluateCollective,

  addToGraph(plan, rsc, emit) {
    const clone = bundledClone(rsc);
    if (clone !== undefined) plan.kind(clone).addToGraph(plan, clone, emit);
    for (const { container, connection, ip } of replicasOf(rsc)) {
      for (const part of [ip, container, connection]) {
        if (part !== undefined) plan.kind(part).addToGraph(plan, part, emit);
      }
    }
    // Its own pseudo-actions come after all resources, with those of the cluster.
  },
};
