/**
 * Chooses which trials to run, in rounds. In each round a kind of failure hits every node or
 * service once; in larger clusters only some, others in each round.
 */
import { Prng } from "../../base/prng.ts";
import { isHuge, isLarge, type RehearsedCluster, sizeOf } from "./cluster.ts";
import { omittedFaults, type RehearsedFault, rehearsedFaults, targetsOf } from "./faults.ts";
import type { TrialName } from "./report.ts";
import type { Trial, TrialSeries } from "./trial.ts";

/** How many nodes or services one kind of failure hits in a round, in a small cluster. */
const PER_ROUND = 12;
/** Trials take longer in a larger cluster: above this size, a round has fewer of them. */
const SMALL = 200;
/** In a huge cluster, a start takes longer than most failures, so all of them share this number of clusters. */
const HUGE_SERIES = 2;
const LEAST_ROUNDS = 2;
const MOST_ROUNDS = 10;
/** A longer outage than this much more than the last worst one is news. */
const NEWS = 1.1;
const SHORTEST_NEWS_MS = 1000;

/** Returns how many rounds one kind of failure needs to hit everything once. */
function roundsToCover(cluster: RehearsedCluster, fault: RehearsedFault): number {
  const share = SMALL / Math.max(SMALL, sizeOf(cluster));
  const most = Math.max(1, Math.round(PER_ROUND * share));
  return Math.ceil(targetsOf(fault, cluster).length / most);
}

/** Returns what one kind of failure hits in the round with this seed; the next seed takes others. */
function chosenTargets(
  cluster: RehearsedCluster,
  fault: RehearsedFault,
  seed: number,
): readonly string[] {
  const all = targetsOf(fault, cluster);
  const rounds = roundsToCover(cluster, fault);
  // Names often follow a pattern, which every tenth of them would not show.
  const random = new Prng(all.length);
  const places = new Map(all.map((target) => [target, random.fraction()]));
  const mixed = all.toSorted((a, b) => places.get(a)! - places.get(b)!);
  const chosen = new Set(mixed.filter((_, at) => at % rounds === seed % rounds));
  return all.filter((target) => chosen.has(target));
}

function trialsOf(cluster: RehearsedCluster, fault: RehearsedFault, seed: number) {
  return chosenTargets(cluster, fault, seed).map((target) => ({ fault: fault.name, target }));
}

/** Returns the trials of a round. The same seed gives the same ones. */
export function roundOf(
  cluster: RehearsedCluster,
  faults: readonly RehearsedFault[],
  { seed, round }: { readonly seed: number; readonly round: number },
): readonly TrialSeries[] {
  if (!isHuge(cluster)) {
    return faults
      .map((fault) => ({ seed: seed + round, trials: trialsOf(cluster, fault, seed + round) }))
      .filter(({ trials }) => trials.length > 0);
  }
  const omitted = omittedFaults(cluster);
  const trials = faults
    .filter((fault) => !omitted.includes(fault))
    .flatMap((fault) => trialsOf(cluster, fault, seed + round));
  return Array.from({ length: Math.min(HUGE_SERIES, trials.length) }, (_, series) => ({
    seed: seed + round,
    trials: trials.filter((_, at) => at % HUGE_SERIES === series),
  }));
}

/**
 * Returns the failures that can interrupt these services, and that the rounds have left out: their own, and those of all other nodes if no
 * sampled node ran them. None in a huge cluster, where each needs a start of minutes.
 */
export function untriedSeries(
  cluster: RehearsedCluster,
  { faults, seed }: { readonly faults: readonly RehearsedFault[]; readonly seed: number },
  services: readonly string[],
  done: readonly Pick<Trial, "fault" | "target" | "outages">[],
): readonly TrialSeries[] {
  if (isHuge(cluster)) return [];
  const limited = cluster.services.filter((name) => services.includes(name));
  return faults.flatMap((fault) => {
    const played = done.filter((trial) => trial.fault === fault.name);
    const interrupted = played.flatMap(({ outages }) => outages.map(({ service }) => service));
    const isSpared = limited.some((service) => !interrupted.includes(service));
    const isWanted = (target: string): boolean =>
      fault.kind === "service" ? limited.includes(target) : fault.kind === "node" && isSpared;
    return targetsOf(fault, cluster)
      .filter(isWanted)
      .filter((target) => !played.some((trial) => trial.target === target))
      .map((target) => ({ seed, trials: [{ fault: fault.name, target }] }));
  });
}

/**
 * Returns the part of its series that has to run for a trial, which is the last one.
 * @param faults the failures that were rehearsed; this makes a difference only in a huge cluster
 */
export function seriesUpTo(
  cluster: RehearsedCluster,
  { fault, target, seed }: TrialName,
  faults: readonly RehearsedFault[],
): TrialSeries {
  for (const { trials } of roundOf(cluster, faults, { seed, round: 0 })) {
    const at = trials.findIndex((one) => one.fault === fault && one.target === target);
    if (at >= 0) return { seed, trials: trials.slice(0, at + 1) };
  }
  return { seed, trials: [{ fault, target }] };
}

/** Remembers the worst outage of each service and kind of failure, to notice when trials show nothing new. */
export class Surprises {
  private readonly worst = new Map<string, number>();

  /** Takes the result of a trial. Returns whether it was worse than all before. */
  add({ fault, outages, outagesAfter }: Trial): boolean {
    let isNew = false;
    for (const { service, from, until } of [...outages, ...outagesAfter]) {
      const key = `${fault} ${service}`;
      const ms = until === undefined ? Number.POSITIVE_INFINITY : until - from;
      const known = this.worst.get(key) ?? 0;
      if (ms > Math.max(known * NEWS, known + SHORTEST_NEWS_MS)) isNew = true;
      this.worst.set(key, Math.max(known, ms));
    }
    return isNew;
  }
}

/**
 * Returns whether a kind of failure is worth another round. In a large cluster, one takes long
 * enough. A service fails at the worst moment, so once is enough unless its agents fail by chance.
 * @param wasNew whether this kind has shown something worse in the last round
 */
export function needsRound(
  cluster: RehearsedCluster,
  fault: RehearsedFault,
  round: number,
  wasNew: boolean,
): boolean {
  if (round >= (isLarge(cluster) ? 1 : MOST_ROUNDS)) return false;
  if (round < roundsToCover(cluster, fault)) return true;
  const isByChance = fault.kind !== "service" || cluster.unreliable.length > 0;
  return isByChance && (round < LEAST_ROUNDS || wasNew);
}

/** Returns the failures with these names; all without names. Undefined if a name is unknown. */
export function faultsNamed(names: readonly string[]): readonly RehearsedFault[] | undefined {
  if (names.length === 0) return rehearsedFaults;
  const found = names.map((name) => rehearsedFaults.find((fault) => fault.name === name));
  return found.every((fault) => fault !== undefined) ? found : undefined;
}

/** Parses SEED:FAULT:TARGET; undefined if this cluster has no such trial. */
export function trialNamed(text: string, cluster: RehearsedCluster): TrialName | undefined {
  const [, seed, name, , target = ""] = /^(\d{1,9}):(\w+)(:(.+))?$/.exec(text) ?? [];
  const fault = rehearsedFaults.find((one) => one.name === name);
  if (fault === undefined || !targetsOf(fault, cluster).includes(target)) return undefined;
  return { fault: fault.name, target, seed: Number(seed) };
}
