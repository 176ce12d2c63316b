/** Turns the resource trees of a ClusterStatus into views. */

import { attr } from "../../base/xml/node.ts";
import { frozenResources } from "../scheduler/constraints/frozen.ts";
import { isMaskedProbe } from "../status/results.ts";
import { parseRole, Role, roleText } from "../status/roles.ts";
import type { ClusterStatus, FailedOperation, NodeState, ResourceState } from "../status/state.ts";
import { currentNode, isActive, leavesOf, topOf } from "../status/tree.ts";
import type {
  BundleView,
  CloneView,
  GroupView,
  Management,
  NodeRef,
  PrimitiveView,
  ResourceView,
  RoleLimit,
  TextForm,
} from "./cluster.ts";
import { textForm } from "./form.ts";

function nodeRef(node: NodeState): NodeRef {
  return { name: node.name, id: node.id, online: node.online, unclean: node.unclean };
}

function currentNodeRef(resource: ResourceState): NodeRef | undefined {
  const node = currentNode(resource);
  return node === undefined ? undefined : nodeRef(node);
}

/** Returns what the target-role of a resource allows at most. */
export function roleLimit(resource: ResourceState): RoleLimit {
  const target = parseRole(resource.meta.get("target-role") ?? "");
  if (target === Role.stopped) return "stopped";
  return target === Role.unpromoted && topOf(resource).promotable ? "unpromoted" : undefined;
}

function management(resource: ResourceState): Management {
  if (resource.blocked) return "blocked";
  if (resource.maintenance) return "maintenance";
  return resource.managed ? "managed" : "unmanaged";
}

/** Returns the name of a role. In promotable clones, instances that are only started are unpromoted. */
function shownRole(resource: ResourceState, role: Role): string {
  return roleText(role === Role.started && topOf(resource).promotable ? Role.unpromoted : role);
}

/** Failed probes: resource name → node name → exit code. */
type FailedProbes = ReadonlyMap<string, ReadonlyMap<string, number>>;

const noProbes: ReadonlyMap<string, number> = new Map();

/** Returns the probes that found that the agent cannot run. Other failed probes are listed as failed actions. */
function failedProbes(failures: readonly FailedOperation[]): FailedProbes {
  const found = new Map<string, Map<string, number>>();
  for (const { operation, resource, node } of failures) {
    if (!isMaskedProbe(resource, operation)) continue;
    const name = resource.unique ? resource.id : resource.name;
    const nodes = found.get(name) ?? new Map<string, number>();
    nodes.set(node.name, operation.rc);
    found.set(name, nodes);
  }
  return found;
}

/** What the view of a resource depends on besides the resource. */
export interface ViewContext {
  readonly probes: FailedProbes;
  readonly form: TextForm;
  readonly frozen: ReadonlySet<ResourceState>;
}

/** Returns the context for views of a status; its stack decides the form of text. */
export function viewContextOf(status: ClusterStatus, heedsTickets = true): ViewContext {
  const form = textForm(status.options.texts.get("cluster-infrastructure"));
  const frozen = heedsTickets ? frozenResources(status) : new Set<ResourceState>();
  return { probes: failedProbes(status.failures), form, frozen };
}

/**
 * Returns a primitive as if operations were recorded only after they have finished, as in Pacemaker 1.1.10 or with
 * `record-pending=false`: it keeps its role until the action that changes it has succeeded.
 */
function withoutPending(view: PrimitiveView, resource: ResourceState): PrimitiveView {
  const { pendingNode } = resource;
  const ended = { ...view, pendingAction: undefined, pendingNode: undefined };
  if (view.pendingAction === "start") {
    return { ...ended, role: roleText(Role.stopped), active: false, nodes: [], current: undefined };
  }
  if (view.pendingAction === "promote") return { ...ended, role: roleText(Role.unpromoted) };
  const isDemoting = view.pendingAction === "demote";
  const isStopping = view.pendingAction === "stop" && !view.active;
  if (!(isDemoting || isStopping) || pendingNode === undefined) return ended;
  const place = nodeRef(pendingNode);
  const role = shownRole(resource, isDemoting ? Role.promoted : Role.started);
  return { ...ended, role, active: true, nodes: [place], current: place };
}

/** Returns a primitive that has left its source, but whose migration does not go on because it is unmanaged. */
function withHaltedMigration(view: PrimitiveView, resource: ResourceState): PrimitiveView {
  const { partialTarget: target, managed } = resource;
  if (target === undefined || managed) return view;
  const place = nodeRef(target);
  const pending = { pendingAction: "migrate_from", pendingNode: target.name };
  return { ...view, ...pending, nodes: [place], current: place };
}

/** Returns the view of a primitive, or of one instance of a cloned primitive. */
export function primitiveView(resource: ResourceState, context: ViewContext): PrimitiveView {
  const view = withHaltedMigration(recordedView(resource, context), resource);
  // On a node that is lost, the action never finishes, and "Stopped" would not be true.
  const isHidden = resource.hidesPending && resource.pendingNode?.unclean === false;
  return context.form === "classic" || isHidden ? withoutPending(view, resource) : view;
}

function recordedView(resource: ResourceState, context: ViewContext): PrimitiveView {
  const config = resource.config;
  const agent = config.kind === "primitive" ? config : undefined;
  const isFrozen = context.frozen.has(resource);
  return {
    kind: "primitive",
    id: resource.id,
    name: resource.unique ? resource.id : resource.name,
    standard: agent?.standard ?? "",
    provider: agent?.provider,
    agent: agent?.agent ?? "",
    role: shownRole(resource, resource.role),
    roleLimit: roleLimit(resource),
    targetRoleText: resource.meta.get("target-role"),
    active: isActive(resource, true),
    nodes: resource.active.map(nodeRef),
    current: currentNodeRef(resource),
    management: isFrozen ? "blocked" : management(resource),
    managed: resource.managed && !isFrozen,
    maintenance: resource.maintenance,
    blocked: resource.blocked || isFrozen,
    failed: resource.failed,
    failureIgnored: resource.failureIgnored,
    removed: resource.removed,
    pendingAction: resource.pendingAction,
    pendingNode: resource.pendingNode?.name,
    lockedTo: resource.lockNode === undefined ? undefined : nodeRef(resource.lockNode),
    failedProbes: context.probes.get(resource.unique ? resource.id : resource.name) ?? noProbes,
    hidden: resource.remoteConnection && resource.meta.has("internal_rsc"),
    description: attr(config.xml, "description"),
  };
}

function groupView(resource: ResourceState, context: ViewContext): GroupView {
  const members = resource.children.map((c) => primitiveView(c, context));
  return {
    kind: "group",
    id: resource.id,
    name: resource.unique ? resource.id : resource.name,
    members,
    inactive: members.filter((m) => !m.active).length,
    management: management(resource),
    managed: resource.managed,
    maintenance: resource.maintenance,
    roleLimit: roleLimit(resource),
    removed: resource.removed,
    description: attr(resource.config.xml, "description"),
  };
}

/** Returns the nodes where a clone can run. If none is allowed yet (asymmetric clusters), returns those where it was probed. */
function possibleNodes(resource: ResourceState, nodes: readonly NodeState[]): readonly string[] {
  const allowed = nodes.filter((n) => resource.allowed.has(n.index));
  const chosen = allowed.length > 0 ? allowed : nodes.filter((n) => resource.known.has(n.index));
  return chosen.map((n) => n.name);
}

function cloneView(
  resource: ResourceState,
  nodes: readonly NodeState[],
  context: ViewContext,
): CloneView {
  const instances = resource.children.map((c) =>
    c.variant === "group" ? groupView(c, context) : primitiveView(c, context),
  );
  const first = resource.children[0];
  const config = resource.config;
  const child = config.kind === "clone" ? config.child?.id : undefined;
  const limited = resource.meta.has("target-role") ? resource : (first ?? resource);
  return {
    kind: "clone",
    id: resource.id,
    child: child ?? first?.name ?? "",
    promotable: resource.promotable,
    unique: resource.unique,
    management: management(resource),
    managed: resource.managed,
    maintenance: resource.maintenance,
    roleLimit: roleLimit(resource),
    instanceLimit: roleLimit(limited),
    failed: leavesOf(resource).some((leaf) => leaf.failed),
    failureIgnored: leavesOf(resource).some((leaf) => leaf.failureIgnored),
    removed: resource.removed,
    targetRoleText: limited.meta.get("target-role"),
    description: attr(config.xml, "description"),
    max: resource.clone?.max ?? instances.length,
    instances,
    allowed: possibleNodes(resource, nodes),
  };
}

function bundleView(resource: ResourceState, context: ViewContext): BundleView {
  const traits = resource.bundle;
  const replicas = (traits?.replicas ?? []).map((replica) => ({
    number: replica.number,
    shown: replica.connection?.id ?? replica.container.id,
    address: replica.address,
    parts: [replica.ip, replica.child, replica.container, replica.connection]
      .filter((part) => part !== undefined)
      .map((part) => primitiveView(part, context)),
    main: primitiveView(replica.child ?? replica.container, context),
    host: currentNodeRef(replica.container),
  }));
  return {
    kind: "bundle",
    id: resource.id,
    image: traits?.image ?? "",
    technology: traits?.technology ?? "",
    unique: resource.unique,
    management: management(resource),
    managed: resource.managed,
    maintenance: resource.maintenance,
    failed: resource.failed,
    removed: resource.removed,
    replicas,
    size: replicas.length,
    partial: false,
  };
}

/** Returns the view of a top-level resource; `nodes` are in name order. */
export function resourceView(
  resource: ResourceState,
  nodes: readonly NodeState[],
  context: ViewContext,
): ResourceView {
  switch (resource.variant) {
    case "primitive":
      return primitiveView(resource, context);
    case "group":
      return groupView(resource, context);
    case "clone":
      return cloneView(resource, nodes, context);
    case "bundle":
      return bundleView(resource, context);
  }
}
