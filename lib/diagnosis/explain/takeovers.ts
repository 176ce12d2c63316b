/**
 * Predicts where a resource would go, by letting the scheduler plan on copies of the CIB. Scores
 * cannot tell that: what follows another resource is banned from every node but that one's.
 */
import { INFINITY, scoreText } from "../../base/score.ts";
import type { Instant } from "../../base/time/instant.ts";
import type { CibDoc } from "../../pacemaker/cib/document.ts";
import type { Schedule } from "../../pacemaker/scheduler/schedule.ts";
import { inject, NO_INJECTIONS } from "../../pacemaker/simulate/inject.ts";
import {
  afterStandby,
  atRest,
  isEmptyPlan,
  isLargeCluster,
} from "../../pacemaker/simulate/settle.ts";
import { StatusEdit } from "../../pacemaker/simulate/status-edit.ts";
import type { ClusterStatus, NodeState, ResourceState } from "../../pacemaker/status/state.ts";
import { readStatus } from "../../pacemaker/status/status.ts";
import { leavesOf } from "../../pacemaker/status/tree.ts";
import type { Decision, Explanation, NodeExplanation } from "./explanation.ts";

/** Each trial is a simulation of the whole cluster, so only so many successors are looked for. */
const MOST_SUCCESSORS = 6;
const HURRIED = { isHurried: true };

/** Bans that come from where other resources are, and so can end when those move. */
const PASSING: ReadonlySet<string> = new Set([
  "colocation",
  "utilization",
  "launched",
  "own-guest",
  "collective",
]);

/** The nodes that would take a resource over; undefined where none would. */
export interface Takeover {
  /** If it fails on its node, and cannot be started there again. */
  readonly afterFailure: string | undefined;
  /** If its node goes into standby. */
  readonly afterStandby: string | undefined;
}

const leavesIn = ({ resources }: ClusterStatus): readonly ResourceState[] =>
  resources.flatMap((resource) => leavesOf(resource));

/** Instances of an anonymous clone swap their numbers, and share their history. */
const nameOf = ({ unique, id, name }: ResourceState): string => (unique ? id : name);

function hostsOf(status: ClusterStatus, name: string): readonly string[] {
  const instances = leavesIn(status).filter((leaf) => nameOf(leaf) === name);
  return instances.flatMap(({ active }) => active.map((node) => node.name));
}

function withAttribute(doc: CibDoc, node: NodeState, name: string, value: string): CibDoc {
  const edit = new StatusEdit(doc);
  edit.setAttribute(node.name, node.id, name, value);
  return edit.close();
}

function mayPass(decision: Decision): boolean {
  if (decision.kind === "negative") return decision.by.some(({ kind }) => PASSING.has(kind));
  return decision.kind === "forbidden" && decision.by.every(({ kind }) => PASSING.has(kind));
}

export class Takeovers {
  private readonly status: ClusterStatus;
  private readonly now: Instant;
  private readonly isLarge: boolean;
  /** By the nodes in standby. Members of a group ask for the same ones. */
  private readonly trials = new Map<string, ClusterStatus>();

  /** @param plan of the cluster as it is */
  constructor(plan: Schedule, now: Instant) {
    const { status } = plan;
    this.status = status;
    this.now = now;
    this.isLarge = isLargeCluster(status);
    if (isEmptyPlan(plan)) this.trials.set("", status);
  }

  /** Returns who takes over a resource from the node that was chosen for it. */
  of(e: Explanation): Takeover {
    const [name, node] = [this.nameIn(e), this.node(e.chosen)];
    if (node === undefined) return { afterFailure: undefined, afterStandby: undefined };
    const status = this.without([]);
    const operations = [`${name}_start_0@${node.name}=1`];
    const failed = inject(status.cib.doc, { ...NO_INJECTIONS, operations }, status.now).doc;
    const given = withAttribute(failed, node, `fail-count-${name}#start_0`, scoreText(INFINITY));
    return {
      afterFailure: this.newHost(name, [], atRest(readStatus(given, this.now), HURRIED)),
      afterStandby: this.newHost(name, [], this.without([node.name])),
    };
  }

  /** Returns an explanation that tells which forbidden nodes would get the resource after all. */
  withProspects(e: Explanation, takeover?: Takeover): Explanation {
    const open = e.nodes.filter(({ decision }) => mayPass(decision)).map(({ node }) => node);
    if (open.length === 0 || e.chosen === undefined) return e;
    const name = this.nameIn(e);
    const hosts = [e.chosen];
    const isOpen = () => open.some((node) => !hosts.includes(node));
    let isExhausted = false;
    while (isOpen() && !isExhausted && hosts.length <= (this.isLarge ? 1 : MOST_SUCCESSORS)) {
      const next = this.newHost(name, hosts.slice(0, -1), this.without(hosts));
      if (next === undefined) isExhausted = true;
      else hosts.push(next);
    }
    const other = (takeover ?? (isOpen() && isExhausted ? this.of(e) : undefined))?.afterFailure;
    const judged = (one: NodeExplanation): NodeExplanation => {
      if (!open.includes(one.node)) return one;
      if (hosts.includes(one.node) || one.node === other) return { ...one, prospect: "possible" };
      return isExhausted ? one : { ...one, prospect: "unknown" };
    };
    return { ...e, nodes: e.nodes.map(judged) };
  }

  private nameIn({ resource }: Explanation): string {
    const leaf = leavesIn(this.status).find(({ id }) => id === resource);
    return leaf === undefined ? resource : nameOf(leaf);
  }

  private node(name: string | undefined): NodeState | undefined {
    return this.status.nodes.find((node) => node.name === name);
  }

  /** Returns where a resource runs `after`, but not when only these nodes are in standby. */
  private newHost(name: string, away: readonly string[], after: ClusterStatus): string | undefined {
    const before = hostsOf(this.without(away), name);
    return hostsOf(after, name).find((node) => !before.includes(node));
  }

  /** Returns the cluster after these nodes have gone into standby, one after the other. */
  without(away: readonly string[]): ClusterStatus {
    const key = away.join(" ");
    const known = this.trials.get(key);
    if (known !== undefined) return known;
    const last = this.node(away.at(-1));
    const trial =
      last === undefined
        ? atRest(this.status, HURRIED)
        : afterStandby(this.without(away.slice(0, -1)), last, HURRIED);
    this.trials.set(key, trial);
    return trial;
  }
}
