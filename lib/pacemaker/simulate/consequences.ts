/**
 * What a cluster is going to do: the operations of a transition, combined into changes of resources. It reads the operations rather
 * than the scheduler's summary, because they are exactly what the agents will be asked to do.
 */
import type { Instant } from "../../base/time/instant.ts";
import type { CibDoc } from "../cib/document.ts";
import { type GraphAction, isFencing } from "../scheduler/graph/model.ts";
import type { Schedule } from "../scheduler/schedule.ts";
import type { ClusterStatus } from "../status/state.ts";
import { readStatus } from "../status/status.ts";
import { isAnonymousClone, topOf } from "../status/tree.ts";
import type { Execution } from "./fake-executor.ts";
import { atRest, executePlan } from "./settle.ts";
import type { FencingDuration } from "./timetable.ts";
import {
  type DurationOf,
  type Outage,
  pastDurations,
  type TimeSlot,
  Timetable,
} from "./timetable.ts";

/** One operation of a change. */
export interface ChangeStep extends TimeSlot {
  /** "stop" also stands for the fencing of the node where the resource is running. */
  readonly task: string;
}

/** One change of a resource, or the fencing of a node. */
export interface Consequence {
  readonly kind:
    | "fence"
    | "stop"
    | "restart"
    | "move"
    | "migrate"
    | "demote"
    | "repromote"
    | "promote"
    | "reload"
    | "start";
  /** The resource as its history names it; undefined for a node that is fenced. */
  readonly resource: string | undefined;
  /** The node where it is now; undefined if it is not running there. */
  readonly from: string | undefined;
  readonly to: string | undefined;
  /** How long the service is interrupted; undefined if it is not, or does not return. */
  readonly outage: Outage | undefined;
  /** In the sequence in which they begin. */
  readonly steps: readonly ChangeStep[];
}

/** What happens on the node that a resource leaves, and on the one where it is afterwards. */
const stepsByKind: Readonly<
  Record<Consequence["kind"], readonly [from: readonly string[], to: readonly string[]]>
> = {
  fence: [[], []],
  stop: [["demote", "stop"], []],
  restart: [
    ["demote", "stop"],
    ["start", "promote"],
  ],
  move: [
    ["demote", "stop"],
    ["start", "promote"],
  ],
  migrate: [["migrate_to"], ["migrate_from"]],
  demote: [["demote"], []],
  repromote: [["demote"], ["promote"]],
  promote: [[], ["promote"]],
  reload: [["reload", "reload-agent"], []],
  start: [[], ["start"]],
};

/** An operation of a resource. Fencing a node also stops what is running there. */
interface Operation {
  readonly resource: string;
  readonly task: string;
  readonly node: string;
  readonly action: GraphAction;
}

/** Combines the operations of one resource. */
class ResourceChanges {
  readonly found: Consequence[] = [];
  private readonly nodes: readonly string[];

  constructor(
    private readonly resource: string,
    private readonly operations: readonly Operation[],
    private readonly times: Timetable,
  ) {
    this.nodes = [...new Set(operations.map(({ node }) => node))];
    this.findMoves();
    this.findRoles();
    this.findReloads();
  }

  /** Returns the first of these tasks that the resource has on a node. */
  private task(node: string, ...tasks: readonly string[]): GraphAction | undefined {
    const own = this.operations.filter((operation) => operation.node === node);
    return tasks.flatMap((task) => own.find((operation) => operation.task === task) ?? [])[0]
      ?.action;
  }

  private add(
    kind: Consequence["kind"],
    [from, to]: readonly [from: string | undefined, to: string | undefined],
    interruption: readonly [GraphAction | undefined, GraphAction | undefined] = [
      undefined,
      undefined,
    ],
  ): void {
    const [first, last] = interruption;
    const outage = first && last ? this.times.outage(first, last) : undefined;
    const steps = this.stepsOf(kind, from, to);
    this.found.push({ kind, resource: this.resource, from, to, outage, steps });
  }

  private stepsOf(
    kind: Consequence["kind"],
    from: string | undefined,
    to: string | undefined,
  ): readonly ChangeStep[] {
    const [leaving, arriving] = stepsByKind[kind];
    return this.operations
      .filter(
        ({ node, task }) =>
          (node === from && leaving.includes(task)) || (node === to && arriving.includes(task)),
      )
      .map(({ task, action }) => ({ task, ...this.times.slot(action) }))
      .sort((a, b) => a.beginMs - b.beginMs);
  }

  /** Adds a change that interrupts the service. A promoted one returns only with its promotion. */
  private addInterruption(kind: "restart" | "move", from: string, to: string): void {
    const first = this.task(from, "demote", "stop");
    this.add(kind, [from, to], [first, this.task(to, "promote", "start")]);
  }

  private findMoves(): void {
    const stopped = this.nodes.filter((node) => this.task(node, "stop"));
    const started = this.nodes.filter((node) => this.task(node, "start", "migrate_from"));
    const from = stopped.filter((node) => !started.includes(node));
    const to = started.filter((node) => !stopped.includes(node));
    for (const node of stopped.filter((name) => started.includes(name))) {
      this.addInterruption("restart", node, node);
    }
    from.forEach((node, at) => {
      const target = to[at];
      if (target === undefined) this.add("stop", [node, undefined]);
      else if (this.task(target, "migrate_from")) this.add("migrate", [node, target]);
      else this.addInterruption("move", node, target);
    });
    for (const node of to.slice(from.length)) this.add("start", [undefined, node]);
  }

  private findRoles(): void {
    const demoted = this.nodes.filter((node) => this.task(node, "demote"));
    const first = demoted.flatMap((node) => this.task(node, "demote") ?? [])[0];
    for (const node of this.nodes) {
      const [demote, promote] = [this.task(node, "demote"), this.task(node, "promote")];
      const isDown = this.task(node, "stop") && !this.task(node, "start");
      if (demote && !promote && !isDown) this.add("demote", [node, node]);
      if (promote && !demote) this.add("promote", [node, node], [first, promote]);
      if (demote && promote && !this.task(node, "stop")) {
        this.add("repromote", [node, node], [demote, promote]);
      }
    }
  }

  private findReloads(): void {
    for (const node of this.nodes) {
      const isReloaded = this.task(node, "reload", "reload-agent") && !this.task(node, "stop");
      if (isReloaded) this.add("reload", [node, node]);
    }
  }
}

/** Returns the stops that fencing implies. */
function impliedStops(action: GraphAction, { nodes }: ClusterStatus): readonly Operation[] {
  const node = nodes.find(({ name }) => name === action.node?.name);
  return (node?.running ?? []).map((rsc) => {
    const resource = isAnonymousClone(topOf(rsc)) ? rsc.name : rsc.id;
    return { resource, task: "stop", node: node?.name ?? "", action };
  });
}

export interface PredictedChanges {
  readonly changes: readonly Consequence[];
  /** The resources that the controller leaves in the best state of a loop. */
  readonly loop: readonly string[];
}

type Planned = Schedule & { readonly loop?: { readonly held: readonly string[] } | undefined };

/**
 * Returns what the cluster is going to do with this CIB, which must have the current schema. Each
 * resource has the changes of the first plan that concerns it, and those on its way through a loop.
 * @param plan makes a plan as the controller does
 * @param recorded durations of operations that the status no longer has
 */
export function consequences(
  doc: CibDoc,
  now: Instant,
  plan: (status: ClusterStatus, isFirst: boolean) => Planned,
  recorded: DurationOf = () => undefined,
): PredictedChanges {
  const known = pastDurations(doc);
  const durationOf: DurationOf = (...asked) => known(...asked) ?? recorded(...asked);
  const changes: Consequence[] = [];
  const loop = new Set<string>();
  const execute = (one: Planned): Execution => {
    const changed = new Set(one.loop ? [] : changes.map(({ resource }) => resource));
    changes.push(
      ...consequencesOf(one, durationOf).filter(({ resource }) => !changed.has(resource)),
    );
    for (const id of one.loop?.held ?? []) loop.add(id);
    return executePlan(one);
  };
  atRest(readStatus(doc, now), { isHurried: true, plan, execute });
  return { changes, loop: [...loop] };
}

/** Returns what the cluster is going to do according to a schedule. */
export function consequencesOf(
  { graph, status }: Pick<Schedule, "graph" | "status">,
  durationOf: DurationOf,
  fencingMs?: FencingDuration,
): readonly Consequence[] {
  const times = new Timetable(graph, durationOf, fencingMs);
  const fenced = times.actions.filter(isFencing);
  const operations = times.actions.flatMap((action): readonly Operation[] => {
    const { kind, operation: task, primitive, node } = action;
    if (kind !== "rsc_op" || primitive === undefined || node === undefined) return [];
    return [{ resource: primitive.id, task, node: node.name, action }];
  });
  const stops = fenced.flatMap((action) => impliedStops(action, status));
  const resources = Map.groupBy([...stops, ...operations], ({ resource }) => resource);
  const fencing = { kind: "fence", resource: undefined, to: undefined, outage: undefined } as const;
  return [
    ...fenced.map((action) => ({
      ...fencing,
      from: action.node?.name,
      steps: [{ task: "fence", ...times.slot(action) }],
    })),
    ...[...resources].flatMap(([resource, own]) => new ResourceChanges(resource, own, times).found),
  ];
}
