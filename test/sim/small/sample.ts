/**
 * Draws sequences of three to six events, on each start in turn. An event comes at rest, or at a drawn moment of the reaction to the one
 * before. It is chosen when its time has come, among those that are possible then.
 */
import { Prng } from "../../../lib/base/prng.ts";
import { finish, play, possibleEvents, strikeNamed, wordFor } from "./cases.ts";
import { checkpoint, type Restore } from "./checkpoint.ts";
import { failureText, type Outcome, unlikeReplay } from "./search.ts";
import type { Start } from "./starts.ts";
import { type Setup, Trial } from "./trial.ts";

export interface Draw {
  /** That of the first sequence. Each further one has the next. */
  readonly seed: number;
  readonly count: number;
  /** The sequences are divided among so many processes, and this is the one with that number. */
  readonly parts?: number;
  readonly part?: number;
}

/** Stands for an event that is not chosen yet. */
const ANY = "?";

/** Without more repairs than faults, most sequences would soon have no cluster left. */
const WEIGHTS: Readonly<Record<string, number>> = {
  boot: 6,
  repair: 6,
  failure: 4,
  manage: 3,
  stop: 2,
  off: 2,
  cut: 2,
};

/** Half of the delays are short, as the steps after a command are. The others cover the reaction to a loss. */
function delayOf(prng: Prng, { givingUpMs }: Trial): number | undefined {
  if (prng.chance(0.5)) return undefined;
  return prng.chance(0.5)
    ? Math.round(10 * 100 ** prng.fraction())
    : prng.between(1, 1.5 * givingUpMs);
}

/** Plays a sequence, and adds each of its events to `words`. */
async function playDrawn(trial: Trial, start: Start, prng: Prng, words: string[]): Promise<void> {
  const delays = Array.from({ length: prng.between(3, 6) }, (_, at) =>
    at === 0 ? start.afterMs : delayOf(prng, trial),
  );
  let isOver = false;
  const strike = (_: Trial, name: string) => {
    if (name !== ANY) return strikeNamed(trial, name);
    const byKind = Map.groupBy(possibleEvents(trial, start), ({ kind }) => kind);
    isOver ||= byKind.size === 0;
    if (isOver) return;
    const kinds = [...byKind.keys()].flatMap((kind) => Array(WEIGHTS[kind] ?? 1).fill(kind));
    const event = prng.pick(byKind.get(prng.pick(kinds)));
    words.push(wordFor(event.name, delays[words.length]));
    trial.strike(event);
  };
  const open = delays.map((ms) => wordFor(ANY, ms));
  await play(trial, start, open, strike);
}

/** Yields the outcome of each sequence. */
export async function* sample(
  starts: readonly Start[],
  setup: Setup,
  { seed, count, parts = 1, part = 0 }: Draw,
): AsyncGenerator<Outcome> {
  const seeds = Array.from({ length: count }, (_, at) => seed + at);
  for (const [at, own] of Map.groupBy(seeds, (one) => one % starts.length)) {
    const start = starts[at];
    let opened: { readonly trial: Trial; readonly restore: Restore } | undefined;
    for (const one of own.filter((_, place) => (at + place) % parts === part)) {
      if (opened === undefined || setup.hasHiddenState) {
        const trial = await Trial.open(start.cluster, setup);
        opened = { trial, restore: checkpoint(trial) };
      }
      const { trial, restore } = opened;
      const words: string[] = [];
      let failure: string | undefined;
      restore();
      try {
        await playDrawn(trial, start, new Prng(one), words);
        await trial.rest();
        await finish(trial);
      } catch (error) {
        const text = failureText(error);
        failure = (await unlikeReplay(trial, start, setup, words, text)) ?? text;
      }
      yield { start: start.name, words, failure };
    }
  }
}
