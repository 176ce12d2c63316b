/**
 * A case is a sequence of events, written as `off7 cut6@1590 repair`. An event comes so many milliseconds after the one before, or else when
 * the cluster is at rest. After the last, everything is repaired.
 */

import { NotLive } from "../audits/violation.ts";
import { checkpoint, type Restore } from "./checkpoint.ts";
import { eventsOf, MANAGE, REFRESH, REPAIR, type SmallEvent } from "./events.ts";
import { isWhole } from "./hosts.ts";
import type { Start } from "./starts.ts";
import type { Trial } from "./trial.ts";

/** A host can be fenced once more for what has happened before it was back. */
const MOST_REPAIRS = 3;

export const wordsOf = (text = ""): readonly string[] => text.split(" ").filter((word) => word);

export const wordFor = (name: string, afterMs?: number): string =>
  afterMs === undefined ? name : `${name}@${afterMs}`;

/** Something to do, and its delay after the previous event. */
export type Look = readonly [afterMs: number, look: () => void];

export function strikeNamed(trial: Trial, name: string): void {
  const event = eventsOf(trial.cluster).find((one) => one.name === name);
  if (event === undefined) throw new Error(`this cluster has no event ${name}`);
  if (!event.isPossible(trial)) throw new Error(`${name} cannot happen at that time`);
  trial.strike(event);
}

/** Returns the events of a start that can happen now. */
export function possibleEvents(trial: Trial, { events = /^/ }: Start): readonly SmallEvent[] {
  return eventsOf(trial.cluster).filter((one) => events.test(one.name) && one.isPossible(trial));
}

/** Divides the events that prepare a start, and these, into the bursts that begin at rest. There is at least one. */
function burstsOf({ prepared }: Start, words: readonly string[]): readonly string[][] {
  const bursts: string[][] = [[]];
  for (const word of [...wordsOf(prepared), ...words]) {
    if (!word.includes("@") && bursts.at(-1).length > 0) bursts.push([]);
    bursts.at(-1).push(word);
  }
  return bursts;
}

async function playBurst(
  trial: Trial,
  burst: readonly string[],
  looks: readonly Look[] = [],
  strike = strikeNamed,
) {
  const agenda: Look[] = [];
  const lastMs = () => agenda.at(-1)?.[0] ?? 0;
  for (const [name, ms] of burst.map((word) => word.split("@")))
    agenda.push([lastMs() + Number(ms ?? 0), () => strike(trial, name)]);
  await trial.follow([...agenda, ...looks.map(([ms, look]): Look => [lastMs() + ms, look])]);
}

/** Plays the events that prepare a start and then these, up to the last one. */
export async function play(
  trial: Trial,
  start: Start,
  words: readonly string[],
  strike = strikeNamed,
): Promise<void> {
  for (const [at, burst] of burstsOf(start, words).entries()) {
    if (at > 0) await trial.rest();
    await playBurst(trial, burst, [], strike);
  }
}

/** Plays one case after another in the same trial. Each goes on from the last rest that it shares with the one before. */
export class Rewinder {
  private readonly rests: { readonly after: string; readonly restore: Restore }[];

  constructor(
    readonly trial: Trial,
    private readonly start: Start,
  ) {
    this.rests = [{ after: "", restore: checkpoint(trial) }];
  }

  /** Like the function `play`, and then goes on to the last look. */
  async play(words: readonly string[], looks?: readonly Look[]): Promise<void> {
    const { trial, rests } = this;
    const bursts = burstsOf(this.start, words);
    const shared = bursts.findIndex(
      (burst, at) => at === bursts.length - 1 || rests[at + 1]?.after !== burst.join(),
    );
    rests.length = shared + 1;
    rests[shared].restore();
    for (const burst of bursts.slice(shared, -1)) {
      await playBurst(trial, burst);
      await trial.rest();
      // An agent that is at work cannot be put back, so no other case shares such a rest.
      const after = trial.world.agents.underWay.length === 0 ? burst.join() : "";
      rests.push({ after, restore: checkpoint(trial) });
    }
    await playBurst(trial, bursts.at(-1), looks);
  }
}

const RETURN: SmallEvent = {
  ...REPAIR,
  name: "all hosts return",
  happen: (trial) => {
    for (const sim of trial.world.nodes) trial.world.start(sim);
    REPAIR.happen(trial);
  },
};

/** Repairs everything in a cluster at rest. */
export async function finish(trial: Trial): Promise<void> {
  trial.failures.end();
  for (let repairs = 0; !isWhole(trial.world); repairs++) {
    if (repairs === MOST_REPAIRS) throw new NotLive("the hosts do not stay in the cluster");
    trial.strike(RETURN);
    await trial.rest();
  }
  if (MANAGE.isPossible(trial)) {
    trial.strike(MANAGE);
    await trial.rest();
  }
  if (trial.failures.standing.length > 0) {
    trial.strike(REFRESH);
    await trial.rest();
  }
  // A host whose stop was held up leaves only now.
  if (isWhole(trial.world)) return;
  trial.strike(RETURN);
  await trial.rest();
}
