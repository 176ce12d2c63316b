/**
 * Plays all sequences of events from a start. A later event comes right after each step of the reaction to the one before, or at rest.
 * Each case is played from the boot on, so a replay is the same run. To fork the process instead costs more in page faults than it saves.
 */
import { NotLive, Violation } from "../audits/violation.ts";
import { finish, open, play, waitFor, wordFor, wordsOf } from "./cases.ts";
import { eventsOf } from "./events.ts";
import type { Start } from "./starts.ts";
import type { Setup, Trial } from "./trial.ts";

/** Long enough for a message to go round the ring. */
const AFTER_STEP_MS = 10;

export interface Reach {
  /** How many events a case has at most. */
  readonly depth: number;
  /** Later events come only at rest. */
  readonly isAtRest: boolean;
}

export interface Outcome {
  readonly start: string;
  /** The events, without those of the start. */
  readonly words: readonly string[];
  /** What has gone wrong, if anything. */
  readonly failure?: string;
}

export function failureText(error: unknown): string {
  const isVerdict = error instanceof Violation || error instanceof NotLive;
  return isVerdict ? error.message : `crash: ${String(error).split("\n")[0]}`;
}

export class Search {
  constructor(
    private readonly start: Start,
    private readonly setup: Setup,
    private readonly reach: Reach,
    private readonly report: (outcome: Outcome) => void,
  ) {}

  /** Returns the cases of one event. If the start itself fails, there is only the case of none. */
  firstCases(): readonly (readonly string[])[] {
    const { afterMs } = this.start;
    try {
      const trial = this.after([]);
      waitFor(trial, afterMs);
      return [[], ...this.possible(trial, afterMs).map((word) => [word])];
    } catch {
      return [[]];
    }
  }

  /** Plays a case, and returns those that are one event longer. A case that fails has none: they would only fail again. */
  run(words: readonly string[]): readonly (readonly string[])[] {
    const outcome = { start: this.start.name, words };
    try {
      const trial = this.after(words);
      trial.rest();
      const isExtended = words.length > 0 && words.length < this.reach.depth;
      const next = isExtended ? this.nextWords(trial, words) : [];
      finish(trial);
      this.report(outcome);
      return next.map((word) => [...words, word]);
    } catch (error) {
      this.report({ ...outcome, failure: failureText(error) });
      return [];
    }
  }

  private after(words: readonly string[]): Trial {
    const trial = open(this.start, this.setup);
    play(trial, [...wordsOf(this.start.prepared), ...words]);
    return trial;
  }

  private possible(trial: Trial, afterMs: number | undefined): readonly string[] {
    const { cluster, events = /^/ } = this.start;
    return eventsOf(cluster)
      .filter((event) => events.test(event.name) && event.isPossible(trial))
      .map(({ name }) => wordFor(name, afterMs));
  }

  /** @param rested the trial of these words, which has come to rest */
  private nextWords(rested: Trial, words: readonly string[]): readonly string[] {
    const atRest = this.possible(rested, undefined);
    if (this.reach.isAtRest) return atRest;
    const trial = this.after(words);
    const struckAt = trial.world.now;
    const placed = rested.steps.flatMap((ms) => {
      trial.pass(struckAt + ms + AFTER_STEP_MS - trial.world.now);
      return this.possible(trial, ms + AFTER_STEP_MS);
    });
    return [...atRest, ...placed];
  }
}
