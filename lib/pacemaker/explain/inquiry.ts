/** A schedule with what explanations look up again and again. */
import type { XmlElement } from "../../base/xml/node.ts";
import type { Contribution } from "../scheduler/api.ts";
import type { Action, Rsc } from "../scheduler/model.ts";
import type { Schedule } from "../scheduler/schedule.ts";
import { contextOf } from "../status/nvsets.ts";
import { parametersOf } from "../status/parameters.ts";
import type { NodeState, ResourceState } from "../status/state.ts";
import { rootOf } from "../status/tree.ts";
import type { LiveFacts } from "./explanation.ts";

function groupBy<T>(
  items: readonly T[],
  nameOf: (item: T) => string | undefined,
): Map<string, T[]> {
  const found = new Map<string, T[]>();
  for (const item of items) {
    const name = nameOf(item);
    if (name === undefined) continue;
    const list = found.get(name);
    if (list === undefined) found.set(name, [item]);
    else list.push(item);
  }
  return found;
}

function withParts<R extends ResourceState>(resource: R): R[] {
  return [resource, ...resource.children.flatMap((c) => withParts(c as R))];
}

export class Inquiry {
  readonly schedule: Schedule;
  readonly live: LiveFacts;
  /** All configured primitives, with each instance of those that are cloned. */
  readonly leaves: readonly ResourceState[];
  private readonly rules: ReadonlyMap<string, XmlElement | undefined>;
  private readonly contributions: ReadonlyMap<string, readonly Contribution[]>;
  private readonly actions: ReadonlyMap<string, readonly Action[]>;
  private readonly resources: ReadonlyMap<string, ResourceState>;
  private readonly plans: ReadonlyMap<string, Rsc>;

  constructor(schedule: Schedule, live: LiveFacts) {
    this.schedule = schedule;
    this.live = live;
    this.contributions = groupBy(schedule.contributions, (c) => c.resource);
    this.actions = groupBy(schedule.actions, (action) => action.rsc?.id);
    const all = schedule.status.resources.flatMap((r) => withParts(r));
    this.leaves = all.filter(({ variant, removed }) => variant === "primitive" && !removed);
    const locations = schedule.status.cib.constraints.filter((one) => one.kind === "location");
    this.rules = new Map(locations.map(({ id, rule }) => [id, rule]));
    this.resources = new Map(all.map((r) => [r.id, r]));
    this.plans = new Map(schedule.resources.flatMap((r) => withParts(r)).map((r) => [r.id, r]));
  }

  get status() {
    return this.schedule.status;
  }

  /** Returns a resource with its state before the plan. */
  resource(id: string): ResourceState | undefined {
    return this.resources.get(id);
  }

  /** Returns a resource as planned. */
  planned(id: string): Rsc | undefined {
    return this.plans.get(id);
  }

  ruleOf(location: string): XmlElement | undefined {
    return this.rules.get(location);
  }

  parameter(leaf: ResourceState, node: NodeState, name: string): string | undefined {
    return parametersOf(contextOf(this.status), leaf, node).get(name);
  }

  contributionsTo(resource: string): readonly Contribution[] {
    return this.contributions.get(resource) ?? [];
  }

  actionsOf(resource: string): readonly Action[] {
    return this.actions.get(resource) ?? [];
  }
}

/** Returns the name that commands use for a resource as a whole: that of its group, clone or bundle, if it is in one. */
export function wholeOf(resource: ResourceState): string {
  return rootOf(resource).name;
}

/** Returns the type of a primitive's agent, or the name of its unit. */
export function agentOf({ config }: ResourceState): string {
  return config.kind === "primitive" ? config.agent : "";
}
