/** Produces the transition graph of a settled plan (RULES.md "Actions in the graph"). */

import { routerOf } from "../actions/remote.ts";
import { requestAction } from "../actions/table.ts";
import { notifyKey, opKey, Task } from "../actions/task.ts";
import type { Action, Node, Rsc } from "../model.ts";
import type { Plan } from "../plan.ts";
import { FormedAction } from "./formed-action.ts";
import { appearsInGraph, isInput, mergeInputs } from "./inputs.ts";
import { GraphAttributes } from "./meta.ts";
import { withMissedInputs } from "./missed-inputs.ts";
import type {
  ActionForm,
  ActionKind,
  GraphAction,
  GraphNode,
  GraphPrimitive,
  Synapse,
  TransitionGraph,
} from "./model.ts";
import { ProbeForms } from "./probe-forms.ts";
import { withoutStandstill } from "./standstill.ts";

function rootAttributes(plan: Plan): Map<string, string> {
  const { options } = plan;
  const attributes = new Map<string, string>([
    ["cluster-delay", options.clusterDelayText],
    ["fencing-timeout", options.fencingTimeoutText],
    ["failed-stop-offset", "INFINITY"],
    ["failed-start-offset", options.startFailureIsFatal ? "INFINITY" : "1"],
    ["batch-limit", options.batchLimitText],
    ["transition_id", String(plan.settings.transitionId ?? 1)],
  ]);
  if (options.migrationLimit > 0) attributes.set("migration-limit", String(options.migrationLimit));
  if (plan.recheckBy !== undefined) attributes.set("recheck-by", String(plan.recheckBy));
  return attributes;
}

function kindOf(action: Action): ActionKind {
  switch (action.task) {
    case Task.stonith:
      return action.pseudo ? "pseudo_event" : "crm_event";
    case Task.shutdown:
    case Task.clearFailCount:
    case Task.lrmDelete:
      return "crm_event";
    default:
      return action.pseudo ? "pseudo_event" : "rsc_op";
  }
}

/** Returns the key that agents see, with the name that the history uses. */
export function historyKey(action: Action, historyId: string): string {
  if (action.task === Task.notify) {
    const type = action.meta.get("notify_type") ?? "";
    return notifyKey(historyId, type, action.meta.get("notify_operation") ?? "");
  }
  const task = action.cancelledTask ?? action.task;
  return opKey(historyId, task, action.intervalMs);
}

function primitiveOf(rsc: Rsc): GraphPrimitive {
  const { config } = rsc;
  const base =
    config.kind === "primitive"
      ? {
          standard: config.standard,
          agent: config.agent,
          ...(config.provider === undefined ? {} : { provider: config.provider }),
        }
      : { standard: "", agent: "" };
  // A unique member of a group can have another instance's history, if a member that cannot be unique has made the clone anonymous.
  if ((rsc.removed || rsc.unique) && rsc.historyId !== undefined) {
    return { id: rsc.historyId, longId: rsc.id, ...base };
  }
  if (!rsc.unique) {
    const differs = rsc.historyId !== undefined && rsc.historyId !== rsc.name;
    return { id: rsc.name, longId: differs ? rsc.historyId! : rsc.id, ...base };
  }
  return { id: rsc.id, ...base };
}

/** Returns the ids of the nodes that go down with an action. */
function downedBy(plan: Plan, action: Action): readonly string[] {
  const { node, rsc } = action;
  if (node === undefined) return NO_NODES;
  if (action.task === Task.shutdown) return [node.id];
  if (action.task === Task.stonith) {
    const kind = action.meta.get("stonith_action");
    if (kind !== "off" && kind !== "reboot") return [];
    return [node.id, ...guestsOn(plan, node).map((guest) => guest.id)];
  }
  if (rsc?.remoteConnection === true && action.task === Task.stop) {
    const migrating = action.before.some(
      (rel) => rel.first.rsc === rsc && rel.first.task === Task.migrateFrom,
    );
    return migrating ? [] : [rsc.id];
  }
  return NO_NODES;
}

/** Returns the guests whose connections run on a host, in the order found. */
function guestsOn(plan: Plan, host: Node): Node[] {
  const guests: Node[] = [];
  for (const rsc of host.running) {
    if (!rsc.remoteConnection || rsc.launcher === undefined) continue;
    const guest = plan.nodes.find((node) => node.connection === rsc);
    if (guest !== undefined) guests.push(guest);
  }
  return guests;
}

/** Returns when the resource was locked to its node, for actions on that node. */
function lockOf(action: Action): number | undefined {
  const { rsc, node } = action;
  if (rsc?.lockNode === undefined || node !== rsc.lockNode || rsc.lockTime <= 0) return undefined;
  if (node.shutdown && action.task !== Task.stop) return undefined;
  return rsc.lockTime;
}

/** Creates the actions of the graph; descriptions of nodes and resources are shared. */
class GraphActions {
  private readonly plan: Plan;
  private readonly attributes: GraphAttributes;
  private readonly forms: ProbeForms;
  private readonly nodes = new Map<Node, GraphNode>();
  private readonly primitives = new Map<Rsc, GraphPrimitive>();

  constructor(plan: Plan) {
    this.plan = plan;
    this.attributes = new GraphAttributes(plan);
    this.forms = new ProbeForms(plan, (probe, rsc) => ({
      kind: kindOf(probe),
      operation: probe.task,
      ...this.keysOf(probe),
      primitive: this.primitive(rsc),
      attributes: this.attributes.of(probe, probe.node),
    }));
  }

  private node(node: Node): GraphNode {
    let known = this.nodes.get(node);
    if (known === undefined) {
      known = { id: node.id, name: node.name };
      this.nodes.set(node, known);
    }
    return known;
  }

  private primitive(rsc: Rsc): GraphPrimitive {
    let known = this.primitives.get(rsc);
    if (known === undefined) {
      known = primitiveOf(rsc);
      this.primitives.set(rsc, known);
    }
    return known;
  }

  /**
   * An instance that was started while its clone was globally unique keeps its number where it
   * runs. Under another name, its stop would end nothing, and be repeated in every plan.
   */
  private primitiveOn(rsc: Rsc, node: Node | undefined): GraphPrimitive {
    const usual = this.primitive(rsc);
    const { historyId: id = usual.id, active } = rsc;
    if (id === usual.id || !this.plan.options.isOurCluster) return usual;
    return node !== undefined && active.includes(node) ? { ...usual, id } : usual;
  }

  /** Returns the node that the graph names for an action. */
  private nodeOf(action: Action, kind: ActionKind): Node | undefined {
    const showsNode = kind !== "pseudo_event" || action.task === Task.stonith;
    return showsNode ? action.node : undefined;
  }

  private fromForm(action: Action): GraphAction | undefined {
    const form = this.forms.of(action);
    if (form === undefined) return undefined;
    const router = routerOf(action)?.name;
    return new FormedAction(action.id, form, this.node(action.node!), router, lockOf(action));
  }

  private keysOf(action: Action): Pick<ActionForm, "operationKey" | "internalKey"> {
    const historyId = action.rsc?.historyId;
    return historyId === undefined
      ? { operationKey: action.key, internalKey: undefined }
      : { operationKey: historyKey(action, historyId), internalKey: action.key };
  }

  /** Returns the part of an action that is repeated wherever others wait for it. */
  trigger(action: Action): GraphAction {
    return this.fromForm(action) ?? this.plainTrigger(action);
  }

  private plainTrigger(action: Action): GraphAction {
    const kind = kindOf(action);
    const node = this.nodeOf(action, kind);
    return {
      id: action.id,
      kind,
      operation: action.task,
      ...this.keysOf(action),
      node: node === undefined ? undefined : this.node(node),
      router: node === undefined ? undefined : routerOf(action)?.name,
      attributes: NO_ATTRIBUTES,
      downed: NO_NODES,
    };
  }

  action(action: Action): GraphAction {
    const fromForm = this.fromForm(action);
    if (fromForm !== undefined) return fromForm;
    const { plan } = this;
    const { rsc } = action;
    const base = this.plainTrigger(action);
    const maintenance =
      action.task === "maintenance_nodes" && rsc === undefined
        ? changedMaintenance(plan)
        : undefined;
    return {
      ...base,
      shutdownLock: base.node === undefined ? undefined : lockOf(action),
      primitive:
        rsc === undefined || action.pseudo ? undefined : this.primitiveOn(rsc, action.node),
      attributes: this.attributes.of(action, this.nodeOf(action, base.kind)),
      downed: base.node === undefined ? NO_NODES : downedBy(plan, action),
      maintenance: maintenance?.map((node) => node.id),
      maintenanceOn: maintenance?.filter((node) => node.maintenance).map((node) => node.id),
    };
  }
}

const NO_ATTRIBUTES: ReadonlyMap<string, string> = new Map();
const NO_NODES: readonly string[] = [];
const NO_INPUTS: readonly GraphAction[] = [];

/** Returns the remote nodes that must be notified of a change of their maintenance state. */
function changedMaintenance(plan: Plan): readonly Node[] {
  return plan.nodes.filter((node) => node.isRemote && node.maintenance !== node.remoteMaintenance);
}

function priorityOf(action: Action): number {
  const { rsc } = action;
  return Math.max(action.priority, rsc?.priority ?? 0);
}

/** Produces the graph, with its actions in the order of the reference. */
export function produceGraph(plan: Plan): TransitionGraph {
  const synapses: Synapse[] = [];
  const graphActions = new GraphActions(plan);
  // Everything that waits for an action shares one object for it.
  const inputOf = (action: Action): GraphAction => {
    action.graphAction ??= graphActions.trigger(action);
    return action.graphAction;
  };
  const emit = (action: Action): void => {
    mergeInputs(action);
    if (action.inGraph || !appearsInGraph(action)) return;
    action.inGraph = true;
    const known = action.graphAction;
    const complete = known?.form === undefined ? graphActions.action(action) : known;
    action.graphAction ??= complete;
    let inputs: GraphAction[] | undefined;
    for (const rel of action.before) {
      if (!isInput(rel)) continue;
      rel.printed = true;
      inputs ??= [];
      inputs.push(inputOf(rel.first));
    }
    synapses.push({
      id: synapses.length,
      priority: priorityOf(action),
      actions: [complete],
      inputs: inputs ?? NO_INPUTS,
    });
  };
  for (const rsc of plan.resources) plan.kind(rsc).addToGraph(plan, rsc, emit);
  if (changedMaintenance(plan).length > 0) {
    const name = "maintenance_nodes";
    const action = requestAction(plan, undefined, name, name, undefined, false);
    action.pseudo = true;
    action.alwaysInGraph = true;
  }
  for (let i = plan.actions.length - 1; i >= 0; i--) emit(plan.actions[i]!);
  const complete = withoutStandstill(plan, withMissedInputs(plan, synapses));
  return { attributes: rootAttributes(plan), synapses: complete };
}
