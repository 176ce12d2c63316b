/**
 * What a plan consists of: nodes, resources, their actions, and what relates them. All types are in this file, because each
 * refers to the others. Actions, orderings and colocations are append-only; only ordering/settle.ts changes flags, and only
 * assign/ sets or clears an assignment.
 */
import type { Score } from "../../base/score.ts";
import type { XmlElement } from "../../base/xml/node.ts";
import type { Discovery } from "../status/node-table.ts";
import type { OperationDefinition } from "../status/operations.ts";
import type { Role } from "../status/roles.ts";
import { type BundleTraits, MutableNode, MutableResource } from "../status/state.ts";
import type { ActionMeta } from "./actions/action-meta.ts";
import { opKey } from "./actions/task.ts";
import type { GraphAction } from "./graph/model.ts";

export class Node extends MutableNode {
  declare connection: Rsc | undefined;
  declare running: Rsc[];
  /** Number of leaves assigned to it in this schedule. */
  assignedCount = 0;
  /** The leaves assigned to it. */
  assignedResources: Rsc[] = [];
  /** Free capacity by utilization attribute. */
  capacity: Map<string, number> = new Map();
}

export class Rsc extends MutableResource {
  declare parent: Rsc | undefined;
  declare children: Rsc[];
  declare launcher: Rsc | undefined;
  declare launched: Rsc[];
  declare active: Node[];
  declare pendingNode: Node | undefined;
  declare lockNode: Node | undefined;
  declare partialSource: Node | undefined;
  declare partialTarget: Node | undefined;
  declare danglingSources: Node[];
  declare bundle: BundleTraits<Rsc> | undefined;

  unassigned = true;
  assigning = false;
  /** True while its preferences are being merged; guards against cycles. */
  updating = false;
  readonly onward: Partial<Record<ColocationSide, Onward>> = {};
  assigned: Node | undefined;
  /** Score of the assigned node at the time of assignment. */
  assignedScore: Score = 0;
  restarting = false;
  reload = false;
  /** It runs with other parameters than the configured ones. */
  redefined = false;
  stopUnexpected = false;
  /** The clone of which this instance needs an instance on its node, if there is none. */
  missingPartner: MissingPartner | undefined;
  /** Progress in assigning a promotable clone. */
  promotionScoresAdded = false;
  rolesBegun = false;
  promotionPriority: Score = 0;
  actions: Action[] = [];
  readonly actionsByKey = new Map<string, Action[]>();
  /** Colocations in which it is the dependent, and those in which it is the primary, by priority. */
  asDependent: Colocation[] = [];
  asPrimary: Colocation[] = [];
  locations: Location[] = [];
  ticketUses: TicketUse[] = [];
  /** For clones with notify=true: the pseudo-actions of each kind of change. */
  notifications: Notifications = {};
  /** Probes of it (or its instances) that still have to be related to its start; see `orderProbe`. */
  probeFan: ProbeFan | undefined;
  private readonly sides = new Map<string, TaskSide>();

  /** Returns its non-recurring actions of a task as a side of orderings; cached. */
  side(task: string): TaskSide {
    let side = this.sides.get(task);
    if (side === undefined) {
      side = new TaskSide(this, task, opKey(this.id, task));
      this.sides.set(task, side);
    }
    return side;
  }

  /** Returns the key of its non-recurring action of a task: ID_TASK_0. */
  keyOf(task: string): string {
    return this.side(task).key;
  }
}

/**
 * One task of a resource as a side of orderings. Caches what is needed again and again: its key, its actions and its
 * configured definition. In large clusters, tens of thousands of probes share a few sides.
 */
export class TaskSide implements OrderingSide {
  readonly rsc: Rsc;
  readonly task: string;
  /** ID_TASK_0 */
  readonly key: string;
  readonly action = undefined;
  /** The list of `rsc.actionsByKey` under this key, once there is one. */
  actions: Action[] | undefined;
  /** undefined until it is needed, and if it depends on the node. */
  definition: TaskDefinition | undefined;

  constructor(rsc: Rsc, task: string, key: string) {
    this.rsc = rsc;
    this.task = task;
    this.key = key;
  }
}

/** A configured operation, in the form that actions use. */
export interface TaskDefinition {
  readonly op: OperationDefinition["op"];
  readonly meta: ActionMeta;
}

export type Need = "nothing" | "quorum" | "fencing";

/** Flags of an action that orderings read and change. */
export const Flag = {
  optional: 1 << 0,
  runnable: 1 << 1,
  pseudo: 1 << 2,
  migratable: 1 << 3,
} as const;

/** Shared by the many actions that have no relations. */
const NO_RELATIONS: readonly Relation[] = [];

function withRelation(known: readonly Relation[], relation: Relation): readonly Relation[] {
  if (known === NO_RELATIONS) return [relation];
  (known as Relation[]).push(relation);
  return known;
}

export class Action {
  readonly id: number;
  readonly key: string;
  /** Becomes "cancel" if a recurring operation is cancelled. */
  task: string;
  readonly intervalMs: number;
  readonly rsc: Rsc | undefined;
  node: Node | undefined;
  /** Flag bits. */
  flags: number;
  alwaysInGraph = false;
  /** A recurring operation that has to be restarted. */
  reschedule = false;
  /** The stop of a dangling migration's source. */
  migrationAbort = false;
  /** Can be done by the controller, whatever the state of its node. */
  onDc = false;
  inGraph = false;
  inputsMerged = false;
  /** Its description in the graph, shared by everything that waits for it. */
  graphAction: GraphAction | undefined;
  reason: string | undefined;
  meta: ActionMeta;
  /** Parameters of this operation only; undefined until a node is known. */
  extra: ReadonlyMap<string, string> | undefined;
  needs: Need = "nothing";
  /** Priority of its synapse. */
  priority = 0;
  /** How many of the actions before it must be runnable; 0 if there is no such rule. */
  requiredRunnable = 0;
  runnableFirsts = 0;
  /** The task that a cancellation cancels. */
  cancelledTask: string | undefined;
  /** Relations with what comes before and after, oldest first. */
  before: readonly Relation[] = NO_RELATIONS;
  after: readonly Relation[] = NO_RELATIONS;
  /** The newest relation in `before` from each action, once there are many (ordering/relation.ts). */
  relationsByFirst: Map<Action, Relation> | undefined;

  private ownSide: OrderingSide | undefined;

  constructor(
    id: number,
    key: string,
    task: string,
    intervalMs: number,
    rsc: Rsc | undefined,
    node: Node | undefined,
    meta: ActionMeta,
    flags: number,
  ) {
    this.id = id;
    this.key = key;
    this.task = task;
    this.intervalMs = intervalMs;
    this.rsc = rsc;
    this.node = node;
    this.meta = meta;
    this.flags = flags;
  }

  get optional(): boolean {
    return (this.flags & Flag.optional) !== 0;
  }

  set optional(value: boolean) {
    this.set(Flag.optional, value);
  }

  get runnable(): boolean {
    return (this.flags & Flag.runnable) !== 0;
  }

  set runnable(value: boolean) {
    this.set(Flag.runnable, value);
  }

  get pseudo(): boolean {
    return (this.flags & Flag.pseudo) !== 0;
  }

  set pseudo(value: boolean) {
    this.set(Flag.pseudo, value);
  }

  get migratable(): boolean {
    return (this.flags & Flag.migratable) !== 0;
  }

  set migratable(value: boolean) {
    this.set(Flag.migratable, value);
  }

  /** This action as a side of orderings; cached. */
  get side(): OrderingSide {
    this.ownSide ??= { rsc: this.rsc, key: this.key, task: undefined, action: this };
    return this.ownSide;
  }

  setMeta(name: string, value: string): void {
    this.meta = this.meta.with(name, value);
  }

  addBefore(relation: Relation): void {
    this.before = withRelation(this.before, relation);
  }

  addAfter(relation: Relation): void {
    this.after = withRelation(this.after, relation);
  }

  /** Sets the reason, unless there is one already. */
  explain(reason: string): void {
    if (this.reason === undefined) this.reason = reason;
  }

  private set(flag: number, on: boolean): void {
    this.flags = on ? this.flags | flag : this.flags & ~flag;
  }
}

export class Relation {
  readonly first: Action;
  readonly then: Action;
  /** Properties as seen from `then`; 0 when disabled. */
  flags: number;
  /** Properties as created, seen from `first`. */
  readonly created: number;
  /** Already written as an input of the graph. */
  printed = false;
  /** The next older relation of the same pair, which has other properties. */
  readonly older: Relation | undefined;
  /** The configured order that it comes from, if any. */
  source: OrderSource | undefined;

  constructor(
    first: Action,
    then: Action,
    flags: number,
    older: Relation | undefined,
    source: OrderSource | undefined,
  ) {
    this.first = first;
    this.then = then;
    this.flags = flags;
    this.created = flags;
    this.older = older;
    this.source = source;
  }

  has(property: number): boolean {
    return (this.flags & property) !== 0;
  }

  /** Merges another relation of the same pair into this one. The result is only weak if both are. */
  merge(other: Relation): void {
    this.flags |= other.flags;
    this.printed ||= other.printed;
    const isStronger = other.source?.isWeak !== true;
    if (isStronger && (this.source === undefined || this.source.isWeak)) this.source = other.source;
  }
}

export interface MissingPartner {
  readonly of: Rsc;
  /** The colocation or order that demands it, if it is configured. */
  readonly constraint: string | undefined;
}

export interface Location {
  readonly id: string;
  /** The rule that the scores come from, if any. */
  readonly rule?: XmlElement;
  readonly rsc: Rsc;
  /** Role.unknown = any. */
  readonly role: Role;
  readonly discovery: Discovery;
  readonly nodes: readonly { readonly node: Node; readonly score: Score }[];
}

export interface Colocation {
  readonly id: string;
  readonly dependent: Rsc;
  readonly primary: Rsc;
  readonly score: Score;
  /** The node attribute whose values must be equal. */
  readonly attribute: string;
  readonly dependentRole: Role;
  readonly primaryRole: Role;
  /** Configured, not implied. */
  readonly explicit: boolean;
  /** The dependent's preferences may move an active primary. */
  readonly influence: boolean;
}

export type ColocationSide = "dependent" | "primary";

/** Where the colocations of a resource lead on one side; see assign/routes.ts. */
export interface Onward {
  readonly next: readonly Rsc[];
  /** The number of chains from the resource, once they have been counted. */
  chains: number | undefined;
}

/** One side of an ordering: an action that exists, or a resource and the key of its action. */
export interface OrderingSide {
  readonly rsc: Rsc | undefined;
  readonly key: string | undefined;
  /** The task, if the key is ID_TASK_0 of this resource. */
  readonly task?: string | undefined;
  readonly action: Action | undefined;
}

/** The configured order behind an ordering. */
export interface OrderSource {
  readonly id: string;
  /** Optional or Serialize: it yields if it cannot be satisfied. */
  readonly isWeak: boolean;
}

export interface Ordering {
  readonly first: OrderingSide;
  readonly then: OrderingSide;
  flags: number;
  /** undefined if a resource implies the ordering. */
  source: OrderSource | undefined;
}

/** Probes that all come before the start and the reload of one resource. */
export interface ProbeFan {
  /** Number of orderings that already existed; these are applied before the probes, later ones after them. */
  readonly position: number;
  readonly target: Rsc;
  readonly probes: Action[];
}

export interface TicketUse {
  readonly ticket: string;
  readonly role: Role;
  readonly lossPolicy: "fence" | "freeze" | "demote" | "stop";
  readonly granted: boolean;
  readonly standby: boolean;
}

export type NotifyKind = "start" | "stop" | "promote" | "demote";

/** The pseudo-actions around one kind of change. */
export interface Notification {
  readonly kind: NotifyKind;
  readonly action: Action;
  readonly completed: Action;
  readonly pre: Action | undefined;
  readonly preDone: Action | undefined;
  readonly post: Action | undefined;
  readonly postDone: Action | undefined;
}

export type Notifications = Partial<Record<NotifyKind, Notification>>;
