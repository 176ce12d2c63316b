/** Runs the trials of a rehearsal on several processors. Their number does not change the result. */
import type { Millis } from "../../../base/core.ts";
import { countText } from "../../../base/count-text.ts";
import type { Session } from "../../../cli/tool.ts";
import { openWorker, type WorkerLink, workersAtOnce } from "../../../runtime/worker.ts";
import { memoryFor, type RehearsedCluster, sizeOf } from "../cluster.ts";
import type { RehearsedFault } from "../faults.ts";
import { needsRound, roundOf, Surprises, untriedSeries } from "../rehearsal.ts";
import { neverTried, type RehearsalReport, rehearsalReport, type TrialName } from "../report.ts";
import { runTrials, type Trial, type TrialSeries } from "../trial.ts";
import type { LoadedCluster } from "./input.ts";
import { triedAdvice } from "./tried-advice.ts";

/** A task for cmd/rehearse-worker.ts. */
export interface SeriesTask {
  readonly cluster: RehearsedCluster;
  readonly series: TrialSeries;
}

export interface RehearsalOptions {
  readonly faults: readonly RehearsedFault[];
  readonly seed: number;
  /** How many minutes to simulate at least, in whole rounds; undefined to go on until trials show nothing new. */
  readonly minutes: number | undefined;
  /** How many rounds, whatever they show: two reports can be compared only if they have the same trials. */
  readonly rounds?: number;
  /** Services that every kind of failure of a service has to hit, also if rounds take only a sample. */
  readonly limited?: readonly string[];
  /** Undefined for as many as there is work, memory and a processor for. */
  readonly workers?: number;
  /** On the session's clock. No series of trials begins later, except for the very first. */
  readonly deadline?: Millis | undefined;
}

/** What a rehearsal should take at most, as its host may have services to run. */
export const MEMORY_BUDGET_BYTES = 3e9;

/** Each worker compiles the daemons anew, which a small cluster's trials do not repay. */
const SIZE_PER_WORKER = 100;

const workersFor = (cluster: RehearsedCluster): number =>
  Math.min(
    1 + Math.floor(sizeOf(cluster) / SIZE_PER_WORKER),
    workersAtOnce(memoryFor(cluster), MEMORY_BUDGET_BYTES),
  );

const PROGRESS_MS = 5000;

class TrialRunner {
  private readonly links: readonly WorkerLink<SeriesTask, readonly Trial[]>[];
  /** The trials for which no time was left. */
  readonly skipped: TrialName[] = [];
  private hasBegun = false;

  constructor(
    private readonly session: Session,
    workers: number,
    private readonly deadline = Number.POSITIVE_INFINITY,
  ) {
    this.links = Array.from({ length: workers }, () => openWorker("cmd/rehearse-worker.ts"));
  }

  get isLate(): boolean {
    return this.hasBegun && this.session.now() >= this.deadline;
  }

  /** Returns the results in the sequence of the series. */
  async run(
    cluster: RehearsedCluster,
    round: readonly TrialSeries[],
    title: string,
  ): Promise<readonly Trial[]> {
    const results: (readonly Trial[])[] = [];
    const waiting = [...round.entries()];
    const all = round.reduce((sum, { trials }) => sum + trials.length, 0);
    const { progress, now } = this.session;
    let [done, shownAt] = [0, now()];
    if (all > 0 && !this.isLate) progress?.("start", `${title}: ${countText(all, "failure")}`);
    const work = async (link: WorkerLink<SeriesTask, readonly Trial[]>) => {
      for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
        const [at, series] = next;
        if (this.isLate) {
          this.skipped.push(...series.trials.map((one) => ({ ...one, seed: series.seed })));
          continue;
        }
        this.hasBegun = true;
        if (now() - shownAt >= PROGRESS_MS) {
          shownAt = now();
          progress?.("info", `${done} of ${all}`);
        }
        // A worker that could not start does not end the rehearsal.
        results[at] = await link.run({ cluster, series }).catch(() => runTrials(cluster, series));
        done += series.trials.length;
      }
    };
    await Promise.all(this.links.map(work));
    return results.flat();
  }

  close(): void {
    for (const link of this.links) link.close();
  }
}

/** Lets a cluster fail until trials show nothing new, or for a number of minutes. */
export async function rehearse(
  session: Session,
  loaded: LoadedCluster,
  { faults, seed, minutes, rounds, workers, deadline, limited = [] }: RehearsalOptions,
): Promise<RehearsalReport> {
  const { cluster } = loaded;
  const runner = new TrialRunner(session, workers ?? workersFor(cluster), deadline);
  const trials: Trial[] = [];
  const surprises = new Surprises();
  const total = () => trials.reduce((sum, { simulatedMs }) => sum + simulatedMs, 0);
  const isWanted = (fault: RehearsedFault, round: number, wasNew: boolean): boolean => {
    if (rounds !== undefined) return round < rounds;
    if (minutes === undefined) return needsRound(cluster, fault, round, wasNew);
    return round === 0 || total() < minutes * 60_000;
  };
  try {
    let news: readonly string[] = [];
    for (let round = 0; runner.skipped.length === 0; round++) {
      const wanted = faults.filter((fault) => isWanted(fault, round, news.includes(fault.name)));
      const series = roundOf(cluster, wanted, { seed, round });
      if (series.length === 0) break;
      const found = await runner.run(cluster, series, `Round ${round + 1}`);
      trials.push(...found);
      news = found.filter((trial) => surprises.add(trial)).map(({ fault }) => fault);
    }
    const left = untriedSeries(cluster, { faults, seed }, limited, trials);
    trials.push(...(await runner.run(cluster, left, "Services with a limit")));
    const skipped = [...runner.skipped];
    let hasUntriedAdvice = false;
    const advice = await triedAdvice(session, {
      loaded,
      faults,
      trials,
      play: async (changed, series) => {
        const known = runner.skipped.length;
        const played = await runner.run(changed, series, "Trying advice");
        hasUntriedAdvice ||= runner.skipped.length > known;
        return hasUntriedAdvice ? undefined : played;
      },
    });
    session.progress?.("success", `Rehearsed ${countText(trials.length, "failure")}`);
    const report = rehearsalReport(cluster, trials, advice);
    if (skipped.length === 0 && !hasUntriedAdvice) return report;
    return { ...report, cutShort: { neverTried: neverTried(skipped, trials), hasUntriedAdvice } };
  } finally {
    runner.close();
  }
}
