/**
 * The latest release as a judge. It plays a case on all hosts, and this tree must not start, stop or fence more often, or leave a service
 * down for longer. Only the managers differ: corosync, agents and commands are today's. Runs of hooks and plans are not counted, because
 * they depend on when a case ends.
 */
import { NotLive } from "../audits/violation.ts";
import { install } from "../releases.ts";
import { DIFFERENCES } from "./differences.ts";
import type { Judge } from "./judges/judge.ts";
import { Recovery } from "./judges/recovery.ts";
import { Route } from "./judges/route.ts";
import { AT_REST, OUTAGE, Tally } from "./judges/tally.ts";
import { fromBoot, type Outcome, type Reach, search } from "./search.ts";
import { type Start, WALK_REACH, WALKS } from "./starts.ts";
import type { Setup } from "./trial.ts";

type Counts = ReadonlyMap<string, number>;

/** A release differs from itself with another seed in one case of 25, so all must agree. */
const SEEDS = [1, 2, 3];
/** An outage is longer if it exceeds the release's by both. */
const [LONGER_MS, LONGER_BY] = [1000, 1.2];

export const ON_RELEASE: Partial<Setup> = {
  hasHiddenState: true,
  install: (world) => {
    for (const sim of world.nodes) install(sim, "release");
  },
};

/** Such a judge still says when there is rest. What it has waited for in vain shows in the counts. */
function patient(judge: Judge): Judge & { readonly judge: Judge } {
  return {
    judge,
    striking: (event) => judge.striking?.(event),
    ticked: () => judge.ticked?.(),
    awaited: () => {
      try {
        return judge.awaited();
      } catch (error) {
        if (!(error instanceof NotLive)) throw error;
      }
    },
  };
}

const COUNTING: Setup = {
  judges: [
    (trial) => new Tally(trial),
    (trial) => patient(new Recovery(trial)),
    (trial) => patient(new Route(trial)),
  ],
};
const SETUPS = SEEDS.map((seed) => ({
  today: { ...COUNTING, seed },
  release: { ...COUNTING, ...ON_RELEASE, seed },
}));

async function countsOf(start: Start, setup: Setup, words: readonly string[]): Promise<Counts> {
  const { trial, error, verdict } = await fromBoot(start, setup, words);
  if (verdict?.startsWith("crash")) throw error;
  const { counts } = trial.judges[0] as Tally;
  return verdict === undefined ? counts : counts.set("ends without rest", 1);
}

/** Returns the measures in which `now` is worse than `before`. */
export function worseIn(now: Counts, before: Counts): readonly string[] {
  return [...now.keys()].filter((measure) => {
    // An outage that the release has not ended by a rest is longer than it has counted.
    const rests = measure.replace(OUTAGE, AT_REST);
    if (measure !== rests && (before.get(rests) ?? 0) > (now.get(rests) ?? 0)) return false;
    const [value, old] = [now.get(measure), before.get(measure) ?? 0];
    return value > (measure.startsWith(OUTAGE) ? Math.max(old + LONGER_MS, LONGER_BY * old) : old);
  });
}

/** Returns in what this tree does worse with every seed and is not meant to, and which of its listed differences it lacks. */
export async function compared(
  start: Start,
  words: readonly string[],
  print: (line: string) => void = () => {},
): Promise<readonly string[]> {
  let [worse, figures]: [readonly string[], (measure: string) => string] = [undefined, undefined];
  for (const { today, release } of SETUPS) {
    const [now, before] = [
      await countsOf(start, today, words),
      await countsOf(start, release, words),
    ];
    figures = (measure) => `${measure}: ${now.get(measure) ?? 0}, was ${before.get(measure) ?? 0}`;
    for (const measure of new Set([...now.keys(), ...before.keys()]))
      print(`seed ${today.seed}, ${figures(measure)}`);
    worse = worseIn(now, before).filter((measure) => worse?.includes(measure) ?? true);
    if (worse.length === 0) break;
  }
  const name = `${start.name}, ${words.join(" ")}: `;
  const listed = DIFFERENCES.flatMap(({ cases }) => cases).flatMap((one) =>
    one.startsWith(name) ? one.slice(name.length) : [],
  );
  return [
    ...worse.filter((one) => !listed.includes(one)).map(figures),
    ...listed.filter((one) => !worse.includes(one)).map((one) => `${one} is listed in vain`),
  ];
}

/** Yields the outcome of each single event from these starts, and of the walks if the pair is among them. */
export async function* versus(
  starts: readonly Start[],
  share: Pick<Reach, "part" | "parts">,
): AsyncGenerator<Outcome> {
  const hasWalks = starts.some(({ name }) => name === WALKS.name);
  for (const [some, reach, fewest] of [
    [starts, { depth: 1 }, 0],
    [hasWalks ? [WALKS] : [], WALK_REACH, 2],
  ] as const) {
    for await (const outcome of search(some, SETUPS[0].today, { ...reach, ...share })) {
      if (outcome.words.length < fewest) continue;
      const start = some.find(({ name }) => name === outcome.start);
      const worse = await compared(start, outcome.words);
      yield { ...outcome, failure: outcome.failure ?? (worse.join("; ") || undefined) };
    }
  }
}
