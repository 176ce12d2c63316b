/** Attributes of an action in the graph (RULES.md "How an action appears in the graph"). */
import { OUR_FEATURE_SET } from "../../cib/schema.ts";
import { parametersOf } from "../../status/parameters.ts";
import type { ResourceState } from "../../status/state.ts";
import { currentNode } from "../../status/tree.ts";
import { Task } from "../actions/task.ts";
import type { Action, Node, Rsc } from "../model.ts";
import type { Plan } from "../plan.ts";

/** The node of an action: name and id. */
export const ON_NODE = "CRM_meta_on_node";
export const ON_NODE_ID = "CRM_meta_on_node_uuid";

/** Returns CRM_meta_NAME, with underscores instead of hyphens. */
export function metaName(name: string): string {
  return `CRM_meta_${name.includes("-") ? name.replaceAll("-", "_") : name}`;
}

/** Adds the meta-attributes of a resource and its ancestors that agents receive. */
export function addResourceMeta(rsc: ResourceState, into: Map<string, string>): void {
  for (let at: ResourceState | undefined = rsc; at !== undefined; at = at.parent) {
    if (at.variant === "clone") addCloneMeta(at, into);
    if (at.variant !== "primitive") {
      if (at.launcher !== undefined) into.set("CRM_meta_container", at.launcher.id);
      continue;
    }
    const instance = at.meta.get("clone");
    if (instance !== undefined) into.set("CRM_meta_clone", instance);
    const remote = at.meta.get("remote-node");
    if (remote !== undefined) into.set("CRM_meta_remote_node", remote);
  }
  for (let at: ResourceState | undefined = rsc; at !== undefined; at = at.parent) {
    if (at.launcher !== undefined) into.set("CRM_meta_container", at.launcher.id);
    const ip = at.meta.get("external-ip");
    if (ip !== undefined) into.set("pcmk_external_ip", ip);
  }
}

function addCloneMeta(clone: ResourceState, into: Map<string, string>): void {
  const traits = clone.clone!;
  const set = (name: string, value: string | number): void => {
    into.set(metaName(name), String(value));
  };
  set("globally-unique", clone.unique ? "true" : "false");
  set("notify", clone.notify ? "true" : "false");
  set("clone-max", traits.max);
  set("clone-node-max", traits.nodeMax);
  if (!clone.promotable) return;
  set("promoted-max", traits.promotedMax);
  set("promoted-node-max", traits.promotedNodeMax);
  set("master-max", traits.promotedMax);
  set("master-node-max", traits.promotedNodeMax);
}

/** Returns the host of a guest as this action sees it: where its launcher is, or will be. */
function guestHost(action: Action, node: Node): Node | undefined {
  const launcher = node.connection?.launcher;
  if (launcher === undefined) return undefined;
  let task = action.task;
  if (task === Task.notify || task === Task.notified) {
    task = action.meta.get("notify_operation") ?? task;
  }
  switch (task) {
    case Task.stop:
    case Task.stopped:
    case Task.demote:
    case Task.demoted:
      return currentNode<Node>(launcher);
    case Task.start:
    case Task.running:
    case Task.monitor:
    case Task.promote:
    case Task.promoted:
      return launcher.assigned;
    default:
      return undefined;
  }
}

function addGuestMeta(action: Action, into: Map<string, string>): void {
  const { node, rsc } = action;
  if (node === undefined || !node.isGuest || rsc === undefined) return;
  const host = guestHost(action, node);
  if (host === undefined) return;
  const target = rsc.meta.get("container-attribute-target");
  if (target !== undefined) setNew(into, metaName("container-attribute-target"), target);
  setNew(into, metaName("physical-host"), host.name);
}

function setNew(into: Map<string, string>, name: string, value: string): void {
  if (!into.has(name)) into.set(name, value);
}

/** Returns the host whose name replaces "#uname" in the address of a bundled connection. */
function addressHost(rsc: Rsc): Node | undefined {
  const { launcher } = rsc;
  return launcher === undefined ? undefined : (launcher.assigned ?? currentNode<Node>(launcher));
}

function addParameters(plan: Plan, action: Action, rsc: Rsc, into: Map<string, string>): void {
  if (action.node === undefined && rsc.variant !== "primitive") return;
  for (const [name, value] of parametersOf(plan.surroundings, rsc, action.node)) {
    const isPlaceholder = rsc.remoteConnection && name === "addr" && value === "#uname";
    setNew(into, name, isPlaceholder ? (addressHost(rsc)?.name ?? value) : value);
  }
}

/** Builds the attributes of a graph's actions. */
export class GraphAttributes {
  private readonly plan: Plan;
  private readonly names = new Map<string, string>();

  constructor(plan: Plan) {
    this.plan = plan;
  }

  /** `metaName`, cached. */
  private nameOf(name: string): string {
    let known = this.names.get(name);
    if (known === undefined) {
      known = metaName(name);
      this.names.set(name, known);
    }
    return known;
  }

  /** Returns all attributes, sorted by name. `node` is the one that the graph names. */
  of(action: Action, node: Node | undefined): ReadonlyMap<string, string> {
    const into = new Map<string, string>([["crm_feature_set", OUR_FEATURE_SET]]);
    const { rsc } = action;
    for (const [name, value] of action.extra ?? []) setNew(into, name, value);
    if (rsc !== undefined) addParameters(this.plan, action, rsc, into);
    action.meta.forEach((value, name) => {
      if (!name.includes("#") && !name.includes(":")) into.set(this.nameOf(name), value);
    });
    if (node !== undefined) into.set(ON_NODE, node.name).set(ON_NODE_ID, node.id);
    if (rsc !== undefined) {
      addResourceMeta(rsc, into);
      addGuestMeta(action, into);
    }
    const sorted = new Map<string, string>();
    for (const name of [...into.keys()].sort()) sorted.set(name, into.get(name)!);
    return sorted;
  }
}
