/** Sums up trials: how long each service is down after each kind of failure, and what does not come back. */
import type { Millis } from "../../base/core.ts";
import type { Assumption } from "./assumptions.ts";
import type { RehearsedCluster } from "./cluster.ts";
import { omittedFaults, rehearsedFaults } from "./faults.ts";
import type { IdleServices } from "./idle.ts";
import type { RehearsalAdvice } from "./lines.ts";
import type { UnreliableAction } from "./past.ts";
import type { Trial } from "./trial.ts";

/** How to see a trial again. */
export interface TrialName {
  readonly fault: string;
  /** What failed: a node, a service, or "" for everything. */
  readonly target: string;
  readonly seed: number;
}

/** What one kind of failure does to one service. */
export interface OutageSummary {
  readonly service: string;
  readonly fault: string;
  /** The median and the longest of the outages, in milliseconds. */
  readonly usualMs: Millis;
  readonly worstMs: Millis;
  /** The trial with the longest one, or one after which the service did not come back. */
  readonly worst: TrialName;
  /** In how many trials the service was missing, and how often it did not come back. */
  readonly times: number;
  readonly lost: number;
  /** Why it did not come back, as a phrase about "it"; "" if it did. */
  readonly reason: string;
}

/** A service that ran on two nodes at the same time. */
export interface DoubledService {
  readonly service: string;
  /** Otherwise, that can destroy its data. */
  readonly stateless?: true;
  readonly trial: TrialName;
}

/** Why a node was switched off after a kind of failure. */
export interface FencedNode {
  readonly fault: string;
  readonly node: string;
  readonly reason: string;
}

/** What the budget of time has left undone, besides more rounds at other moments. */
export interface CutShort {
  /** The targets that were due and that no trial has hit, by kind of failure. */
  readonly neverTried: Readonly<Record<string, readonly string[]>>;
  readonly hasUntriedAdvice: boolean;
}

/** Returns the targets of skipped trials that no other trial has hit with the same failure. */
export function neverTried(
  skipped: readonly TrialName[],
  done: readonly TrialName[],
): CutShort["neverTried"] {
  const left = skipped.filter(
    (one) => !done.some(({ fault, target }) => fault === one.fault && target === one.target),
  );
  const byFault = [...Map.groupBy(left, ({ fault }) => fault)];
  return Object.fromEntries(
    byFault.map(([fault, all]) => [fault, [...new Set(all.map(({ target }) => target))]]),
  );
}

export interface RehearsalReport extends IdleServices {
  readonly format: 1;
  readonly nodes: readonly string[];
  /** Hosts outside the ring, except for guests. */
  readonly remoteNodes: readonly string[];
  readonly services: readonly string[];
  readonly trials: number;
  readonly simulatedMs: Millis;
  readonly outages: readonly OutageSummary[];
  /** Failures of services that no trial has tried, by kind: there were too many, or too little time. */
  readonly untried: Readonly<Record<string, readonly string[]>>;
  /** Kinds of failures that were left out because they take too long in a cluster of this size. */
  readonly omitted?: readonly string[];
  /** Only if the rehearsal is incomplete. */
  readonly cutShort?: CutShort;
  readonly doubled: readonly DoubledService[];
  readonly fenced: readonly FencedNode[];
  readonly assumptions: readonly Assumption[];
  /** Services whose agents have never run in the real cluster, so that their times are guesses. */
  readonly estimated: readonly string[];
  /** Actions that failed now and then in the real cluster, and did so in this rehearsal. */
  readonly unreliable: readonly UnreliableAction[];
  readonly advice: readonly RehearsalAdvice[];
}

interface Missing {
  readonly ms: Millis;
  /** The same if the failure had not come at the worst moment. */
  readonly usualMs: Millis;
  readonly isLost: boolean;
  readonly trial: Trial;
}

/** Returns how long a service was missing in a trial; undefined if it was not. */
function missingIn(trial: Trial, service: string): Missing | undefined {
  const all = [...trial.outages, ...trial.outagesAfter].filter((one) => one.service === service);
  if (all.length === 0) return undefined;
  const isLost = all.some(({ until }) => until === undefined);
  const ms = all.reduce(
    (sum, { from, until }) => sum + (until === undefined ? 0 : until - from),
    0,
  );
  const savedMs = trial.target === service && !isLost ? trial.unmonitoredMs / 2 : 0;
  return { ms, usualMs: Math.max(0, ms - savedMs), isLost, trial };
}

function summary(service: string, fault: string, found: readonly Missing[]): OutageSummary {
  const sorted = found.toSorted((a, b) => Number(a.isLost) - Number(b.isLost) || a.ms - b.ms);
  const worst = sorted.at(-1)!;
  const { target, seed, missing } = worst.trial;
  const median = sorted[Math.floor((sorted.length - 1) / 2)]!;
  return {
    service,
    fault,
    times: found.length,
    usualMs: Math.round(median.usualMs),
    worstMs: Math.round(Math.max(...found.map(({ ms }) => ms))),
    worst: { fault, target, seed },
    lost: found.filter(({ isLost }) => isLost).length,
    reason: missing.find((one) => one.service === service)?.reason ?? "",
  };
}

function fencedIn(trials: readonly Trial[]): readonly FencedNode[] {
  const found = new Map<string, FencedNode>();
  for (const { fault, fenced } of trials) {
    for (const { node, reason } of fenced) {
      const key = `${fault} ${node}`;
      if (!found.has(key)) found.set(key, { fault, node, reason });
    }
  }
  return [...found.values()];
}

/** Returns one entry for each service. */
function byService<Entry extends { readonly service: string }>(all: readonly Entry[]): Entry[] {
  return [...new Map(all.map((one) => [one.service, one])).values()];
}

/** Returns the services that were of use before the failures, so that their outages could be measured. */
export function measuredServices(report: RehearsalReport): readonly string[] {
  const { services, neverStarted, neverPromoted, unsimulated, outages } = report;
  const idle = new Set(
    [...neverStarted, ...neverPromoted, ...unsimulated].map((one) => one.service),
  );
  const missing = new Set(outages.map(({ service }) => service));
  return services.filter((service) => !idle.has(service) || missing.has(service));
}

export function rehearsalReport(
  cluster: RehearsedCluster,
  trials: readonly Trial[],
  advice: readonly RehearsalAdvice[],
): RehearsalReport {
  const outages = cluster.services.flatMap((service) =>
    rehearsedFaults.flatMap(({ name }) => {
      const found = trials
        .filter(({ fault }) => fault === name)
        .flatMap((trial) => missingIn(trial, service) ?? []);
      return found.length === 0 ? [] : summary(service, name, found);
    }),
  );
  const omitted = omittedFaults(cluster).map(({ name }) => name);
  return {
    format: 1,
    nodes: cluster.nodes.map(({ name }) => name),
    remoteNodes: cluster.remoteNodes,
    services: cluster.services,
    trials: trials.length,
    simulatedMs: Math.round(trials.reduce((sum, { simulatedMs }) => sum + simulatedMs, 0)),
    outages,
    untried: Object.fromEntries(
      rehearsedFaults
        .filter(({ kind }) => kind === "service")
        .map(({ name }) => {
          const tried = new Set(trials.flatMap((one) => (one.fault === name ? one.target : [])));
          return [name, cluster.services.filter((service) => !tried.has(service))];
        }),
    ),
    ...(omitted.length > 0 && { omitted }),
    doubled: cluster.services.flatMap((service) => {
      const trial = trials.find(({ doubled }) => doubled.includes(service));
      if (trial === undefined) return [];
      const { fault, target, seed } = trial;
      const kind = cluster.stateless.includes(service) && ({ stateless: true } as const);
      return [{ service, ...kind, trial: { fault, target, seed } }];
    }),
    fenced: fencedIn(trials),
    neverStarted: byService(trials.flatMap((trial) => trial.neverStarted)),
    neverPromoted: byService(trials.flatMap((trial) => trial.neverPromoted)),
    unsimulated: byService(trials.flatMap((trial) => trial.unsimulated)),
    assumptions: cluster.assumptions,
    estimated: cluster.estimated,
    unreliable: cluster.unreliable,
    advice,
  };
}
