/**
 * Plays all sequences of events from a start. A later event comes right after each step of the reaction to the one before, or at rest.
 * A case goes on from a checkpoint. Each that fails, and a sample of the others, is played again from the boot on, and must be the same run.
 */
import { NotLive, Violation } from "../audits/violation.ts";
import { finish, type Look, play, possibleEvents, Rewinder, wordFor, wordsOf } from "./cases.ts";
import type { Start } from "./starts.ts";
import { type Setup, Trial } from "./trial.ts";

/** Long enough for a message to go round the ring. */
const AFTER_STEP_MS = 10;

/** One in so many cases is compared with its replay. */
const REPLAYED = 50;

type Words = readonly string[];

export interface Reach {
  /** How many events a case has at most. */
  readonly depth: number;
  /** Later events come only at rest. */
  readonly isAtRest?: boolean;
  /** Chooses among the first events. */
  readonly first?: RegExp;
  /** Chooses among the later ones, and takes a sample of those. */
  readonly later?: RegExp;
  readonly oneIn?: number;
  /** Which of those samples, from 0. */
  readonly share?: number;
  /** Of the longest cases, only those with such an event anywhere, also in their start. The shorter ones lead to them. */
  readonly having?: RegExp;
  /** The cases are divided among so many processes, and this is the one with that number. */
  readonly parts?: number;
  readonly part?: number;
}

export interface Outcome {
  readonly start: string;
  /** The events, without those of the start. */
  readonly words: readonly string[];
  /** What has gone wrong, if anything. */
  readonly failure?: string;
  /** The case has the same failure if all hosts run the latest release. */
  readonly isFaultOfRelease?: boolean;
}

export function failureText(error: unknown): string {
  const isVerdict = error instanceof Violation || error instanceof NotLive;
  return isVerdict ? error.message : `crash: ${String(error).split("\n")[0]}`;
}

const isSampled = (words: Words, oneIn: number, share = 0) =>
  Bun.hash.crc32(words.join()) % oneIn === share;

/** Not the world's hash: a process numbers the requests of all its commands, so their lengths can differ. */
const traceOf = ({ world }: Trial, failure = "passed") =>
  `${failure}, after ${world.steps} steps and ${world.now} ms`;

interface Replay {
  readonly trial: Trial;
  readonly error?: unknown;
  readonly verdict?: string;
}

/** Plays a case without a checkpoint. */
export async function fromBoot(start: Start, setup: Setup, words: Words): Promise<Replay> {
  const trial = await Trial.open(start.cluster, setup);
  try {
    await play(trial, start, words);
    await trial.rest();
    await finish(trial);
    return { trial };
  } catch (error) {
    return { trial, error, verdict: failureText(error) };
  }
}

/** Returns how a case that has just been played from a checkpoint differs from its replay, if it does. */
export async function unlikeReplay(
  played: Trial,
  start: Start,
  setup: Setup,
  words: Words,
  failure?: string,
): Promise<string | undefined> {
  if (setup.hasHiddenState) return undefined;
  const { trial, verdict } = await fromBoot(start, setup, words);
  const [first, second] = [traceOf(played, failure), traceOf(trial, verdict)];
  return first === second ? undefined : `a checkpoint misses state: ${first}; replay: ${second}`;
}

class Cases {
  private rewinder: Rewinder | undefined;

  constructor(
    readonly start: Start,
    private readonly setup: Setup,
    private readonly reach: Reach,
  ) {}

  /** Returns the cases of no event and of one. If the start itself fails, there is only the first, which reports that. */
  async firstCases(): Promise<readonly Words[]> {
    const { afterMs } = this.start;
    try {
      if (afterMs !== undefined) return [[], ...(await this.placed([], [afterMs]))];
      return [[], ...this.longer([], await this.rested([]))];
    } catch {
      return [[]];
    }
  }

  /** Plays a case, and returns those that are one event longer. A case that fails has none: most would only fail again. */
  async run(words: Words): Promise<{ outcome: Outcome; longer: readonly Words[] }> {
    const outcome = { start: this.start.name, words };
    try {
      const trial = await this.rested(words);
      const isExtended = words.length > 0 && words.length < this.reach.depth;
      const atRest = isExtended ? this.longer(words, trial) : [];
      const places = isExtended && !this.reach.isAtRest ? [...trial.steps] : [];
      await finish(trial);
      const failure = isSampled(words, REPLAYED) ? await this.unlikeReplay(words) : undefined;
      const placed = await this.placed(
        words,
        places.map((ms) => ms + AFTER_STEP_MS),
      );
      return { outcome: { ...outcome, failure }, longer: [...atRest, ...placed] };
    } catch (error) {
      const failure = failureText(error);
      const unlike = await this.unlikeReplay(words, failure);
      return { outcome: { ...outcome, failure: unlike ?? failure }, longer: [] };
    }
  }

  private async unlikeReplay(words: Words, failure?: string): Promise<string | undefined> {
    const { start, setup, rewinder } = this;
    return rewinder && (await unlikeReplay(rewinder.trial, start, setup, words, failure));
  }

  private async opened(): Promise<Rewinder> {
    const { start, setup } = this;
    if (setup.hasHiddenState) this.rewinder = undefined;
    this.rewinder ??= new Rewinder(await Trial.open(start.cluster, setup), start);
    return this.rewinder;
  }

  private async rested(words: Words): Promise<Trial> {
    const rewinder = await this.opened();
    await rewinder.play(words);
    await rewinder.trial.rest();
    return rewinder.trial;
  }

  /** Returns the cases that add an event which is possible now. */
  private longer(words: Words, trial: Trial, afterMs?: number): readonly Words[] {
    return possibleEvents(trial, this.start)
      .filter(({ isDeferred }) => !isDeferred || afterMs === undefined)
      .map(({ name }) => [...words, wordFor(name, afterMs)]);
  }

  /** Returns the cases that add an event at one of these times. */
  private async placed(words: Words, places: readonly number[]): Promise<readonly Words[]> {
    if (places.length === 0) return [];
    const rewinder = await this.opened();
    const cases: Words[] = [];
    const looks = places.map(
      (ms): Look => [ms, () => cases.push(...this.longer(words, rewinder.trial, ms))],
    );
    await rewinder.play(words, looks);
    return cases;
  }
}

/** Yields the outcome of each case, the shorter cases first. */
export async function* search(
  starts: readonly Start[],
  setup: Setup,
  reach: Reach,
): AsyncGenerator<Outcome> {
  const { first = /^/, later = /^/, having = /^/, oneIn = 1, parts = 1, part = 0 } = reach;
  const all: { cases: Cases; words: Words }[] = [];
  const isChosen = ({ start }: Cases, words: Words) =>
    words.length < reach.depth ||
    [...wordsOf(start.prepared), ...words].some((word) => having.test(word.split("@")[0]));
  for (const start of starts) {
    const cases = new Cases(start, setup, reach);
    for (const words of await cases.firstCases())
      if (words.length === 0 || (first.test(words[0]) && isChosen(cases, words)))
        all.push({ cases, words });
  }
  const queue = all.filter((_, at) => at % parts === part);
  for (const { cases, words } of queue) {
    const { outcome, longer } = await cases.run(words);
    yield outcome;
    for (const one of longer.filter((all) => later.test(all.at(-1))))
      if (isSampled(one, oneIn, reach.share) && isChosen(cases, one))
        queue.push({ cases, words: one });
  }
}
