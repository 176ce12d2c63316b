/**
 * The plan for stops that cannot wait for the scheduler (BEHAVIOUR.md "Stopping without the
 * scheduler"). It only takes down, so it needs no scores: only what is active, and the order.
 */
import { Exit } from "../../../../base/exit.ts";
import { idOf, type XmlElement } from "../../../../base/xml/node.ts";
import { OUR_FEATURE_SET } from "../../../cib/schema.ts";
import { metaName, ON_NODE, ON_NODE_ID } from "../../../scheduler/graph/meta.ts";
import type { GraphAction, Synapse } from "../../../scheduler/graph/model.ts";
import { isKnownDown, lastEntry } from "../../../status/activity.ts";
import { dependenciesIn, type StopSequence } from "../../../status/dependencies.ts";
import { OpStatus, parseOperation } from "../../../status/history.ts";
import type { Operation, ResourceState } from "../../../status/state.ts";
import { topOf, withoutInstance } from "../../../status/tree.ts";
import { historiesOf } from "../../../status/unreached.ts";
import { agentOf } from "../../members/activity.ts";
import type { Context } from "../../members/context.ts";
import { configuredAttributes } from "../../replication/claims/configured-launch.ts";
import { hostOf, remoteName, remoteStates } from "../../replication/remote/state.ts";
import { type NodeName, nodeState } from "../../values/status-section.ts";
import type { Doubt } from "../doubts/doubt.ts";
import type { Mode } from "./input.ts";

type Step = Partial<GraphAction> & Pick<GraphAction, "kind" | "operation">;

/** A copy of a resource that may be active. */
interface Copy {
  readonly id: string;
  readonly node: NodeName;
  /** The member that a remote node is connected to. */
  readonly router: string | undefined;
  readonly history: XmlElement | undefined;
  /** Undefined if it is deleted, or the configuration cannot be read. */
  readonly leaf: ResourceState | undefined;
}

const PROMOTED: readonly number[] = [Exit.promoted, Exit.failedPromoted, Exit.degradedPromoted];

function lastOf({ history }: Pick<Copy, "history">): Operation | undefined {
  const entry = history && lastEntry(history);
  return entry && parseOperation(entry);
}

function mayBePromoted(copy: Copy): boolean {
  const last = lastOf(copy);
  if (copy.history === undefined || last === undefined) return false;
  if (last.task === "promote") return true;
  if (last.status === OpStatus.pending) return last.task === "demote";
  const all = copy.history.children.map(parseOperation);
  return all.some(({ callId, rc }) => callId >= last.callId && PROMOTED.includes(rc));
}

function hasFailed(copy: Copy, task: string): boolean {
  const last = lastOf(copy);
  return last?.task === task && last.status !== OpStatus.pending && last.rc !== Exit.ok;
}

export class StopPlan {
  readonly synapses: Synapse[] = [];
  private readonly isReadable: boolean;
  /** By resource: those that have to go down before it. */
  private readonly dependents = new Map<string, StopSequence[]>();
  private readonly copies: ReadonlyMap<string, readonly Copy[]>;
  /** What goes down, and how far. */
  private readonly goals = new Map<Copy, "demote" | "stop">();
  /** By resource: the action after which it is down, and so is all that depends on it. */
  private readonly ends = new Map<string, GraphAction | undefined>();

  /** @param mode "normal": the members want to shut down, and leave afterwards. */
  constructor(
    private readonly context: Context,
    doubts: readonly Doubt[],
    members: readonly NodeName[],
    private readonly mode: Mode,
  ) {
    const { doc } = context;
    try {
      for (const one of dependenciesIn(context.settings.configured.status)) this.depend(one);
      this.isReadable = true;
    } catch {
      // That may be why the scheduler fails, which the log says already.
      this.isReadable = false;
    }
    const remotes = remoteStates(doc)
      .map(idOf)
      .filter((name) => members.some(({ uname }) => uname === hostOf(doc, name)));
    const nodes = [...members, ...remotes.map(remoteName)];
    const active = nodes.flatMap((node) => this.activeOn(node, doubts));
    const open = active.filter((copy) => !hasFailed(copy, "stop"));
    this.copies = Map.groupBy(open, ({ id }) => withoutInstance(id));
    this.addDependencies(open);
    this.chooseGoals(open);
    const busy = open.filter((copy) => this.goals.has(copy));
    const ends = busy.flatMap(({ id }) => this.endOf(withoutInstance(id)) ?? []);
    if (mode !== "normal") return;
    // The others would take what has failed to stop for stopped.
    const stuck = active.filter((copy) => hasFailed(copy, "stop"));
    for (const { id, uname } of members) {
      if (stuck.some(({ node, router }) => (router ?? node.uname) === uname)) continue;
      this.add({ kind: "crm_event", operation: "do_shutdown", node: { id, name: uname } }, ends);
    }
  }

  private activeOn(node: NodeName, doubts: readonly Doubt[]): readonly Copy[] {
    const { doc, settings } = this.context;
    const histories = new Map(historiesOf(nodeState(doc, node.id)).map((one) => [idOf(one), one]));
    // Nothing says that such a resource has ever run there, and its agent may not work there.
    const own = doubts.filter((one) => one.node.id === node.id && one.cause !== "was-unmanaged");
    const doubted = new Set(own.map(({ resource }) => resource));
    return [...new Set([...histories.keys(), ...doubted])].flatMap((id) => {
      const history = histories.get(id);
      // A probe proves nothing on the target of a migration.
      const isProof = !doubted.has(id) || lastOf({ history })?.task === "stop";
      if (history !== undefined && isKnownDown(history) && isProof) return [];
      if (this.isReadable && settings.isUnmanaged(id, node.uname)) return [];
      const leaf = this.isReadable ? settings.primitive(id) : undefined;
      // Without an operation of this manager, nobody knows the parameters.
      if (leaf === undefined && !history?.children.length) return [];
      return { id, node, router: hostOf(doc, node.id), history, leaf };
    });
  }

  /** Adds what the configuration does not say. Unknown resources stop one by one, the newest first. */
  private addDependencies(copies: readonly Copy[]): void {
    const unknown = copies
      .filter(({ leaf }) => leaf === undefined)
      .map((copy) => ({ name: withoutInstance(copy.id), ...lastOf(copy) }))
      .sort(
        (a, b) =>
          (a.lastRcChange ?? 0) - (b.lastRcChange ?? 0) || (a.callId ?? 0) - (b.callId ?? 0),
      );
    for (const { id, node, router } of copies) {
      if (router !== undefined)
        this.depend({ base: node.uname, dependent: withoutInstance(id), needs: "start" });
    }
    for (const [at, { name }] of unknown.slice(1).entries())
      this.depend({ base: unknown[at]!.name, dependent: name, needs: "nothing" });
  }

  private depend(one: StopSequence): void {
    this.dependents.set(one.base, [...(this.dependents.get(one.base) ?? []), one]);
  }

  /** Returns how far a copy has to go down, whatever it depends on. */
  private ownGoal(copy: Copy): "demote" | "stop" | undefined {
    const { leaf } = copy;
    if (leaf === undefined || this.mode !== "must-stop") return "stop";
    if (leaf.requires === "nothing") return undefined;
    const isKnown = lastOf(copy) !== undefined && !hasFailed(copy, "demote");
    const { noQuorumPolicy } = this.context.options;
    if (!topOf(leaf).promotable || !isKnown || noQuorumPolicy !== "demote") return "stop";
    return mayBePromoted(copy) ? "demote" : undefined;
  }

  /** A dependent stops only if it loses what it needs. */
  private chooseGoals(copies: readonly Copy[]): void {
    for (const copy of copies) {
      const goal = this.ownGoal(copy);
      if (goal !== undefined) this.goals.set(copy, goal);
    }
    const open = [...this.goals.keys()];
    for (const copy of open) {
      const isStopping = this.goals.get(copy) === "stop";
      const users = (this.dependents.get(withoutInstance(copy.id)) ?? [])
        .filter(({ needs }) => needs === "promotion" || (needs === "start" && isStopping))
        .flatMap(({ dependent }) => this.copies.get(dependent) ?? []);
      for (const user of users.filter((one) => this.goals.get(one) !== "stop")) {
        this.goals.set(user, "stop");
        open.push(user);
      }
    }
  }

  private hasTask(copy: Copy, task: "demote" | "stop"): boolean {
    const goal = this.goals.get(copy);
    if (goal === undefined || task === "stop") return goal === task;
    return copy.leaf !== undefined && topOf(copy.leaf).promotable && mayBePromoted(copy);
  }

  private endOf(name: string): GraphAction | undefined {
    if (this.ends.has(name)) return this.ends.get(name);
    // A cycle of orders is cut where it closes.
    this.ends.set(name, undefined);
    const dependents = this.dependents.get(name) ?? [];
    const before = dependents.flatMap(({ dependent }) => this.endOf(dependent) ?? []);
    const all = (task: "demote" | "stop", earlier: readonly GraphAction[]): GraphAction[] =>
      (this.copies.get(name) ?? [])
        .filter((copy) => this.hasTask(copy, task))
        .map((copy) => this.add(this.operation(copy, task), [...before, ...earlier]));
    const demotions = all("demote", []);
    const inputs = [...before, ...demotions, ...all("stop", demotions)];
    const end = this.add({ kind: "pseudo_event", operation: "stopped" }, inputs);
    this.ends.set(name, end);
    return end;
  }

  private operation(copy: Copy, task: string): Step {
    const { id, node, router, history, leaf } = copy;
    const configured = leaf?.config.kind === "primitive" ? leaf.config : undefined;
    const { standard, provider, agent } = history ? agentOf(history) : configured!;
    const primitive = { id, standard, agent, ...(provider !== undefined && { provider }) };
    const attributes = new Map([
      ...(leaf === undefined ? [] : configuredAttributes(this.context.settings, leaf, node, task)),
      ["crm_feature_set", OUR_FEATURE_SET],
      [ON_NODE, node.uname],
      [ON_NODE_ID, node.id],
    ]);
    const instance = /:(\d+)$/.exec(id)?.[1];
    if (instance !== undefined) attributes.set(metaName("clone"), instance);
    return {
      kind: "rsc_op",
      operation: task,
      operationKey: `${id}_${task}_0`,
      node: { id: node.id, name: node.uname },
      router,
      primitive,
      attributes,
    };
  }

  private add(step: Step, inputs: readonly GraphAction[]): GraphAction {
    const id = this.synapses.length;
    const action = { id, operationKey: step.operation, attributes: new Map(), downed: [], ...step };
    this.synapses.push({ id, priority: 0, actions: [action], inputs });
    return action;
  }
}
