/**
 * A case is a sequence of events, written as `off7 cut6@1590 repair`. An event comes so many milliseconds after the one before, or else when
 * the cluster is at rest. After the last, everything is repaired.
 */

import { NotLive } from "../audits/violation.ts";
import { eventsOf, MANAGE, REPAIR, type SmallEvent } from "./events.ts";
import { isWhole } from "./hosts.ts";
import type { Start } from "./starts.ts";
import type { Trial } from "./trial.ts";

/** A host can be fenced once more for what has happened before it was back. */
const MOST_REPAIRS = 3;

export const wordsOf = (text = ""): readonly string[] => text.split(" ").filter((word) => word);

export const wordFor = (name: string, afterMs?: number): string =>
  afterMs === undefined ? name : `${name}@${afterMs}`;

/** Something to do so long after the event before. */
export type Look = readonly [afterMs: number, look: () => void];

function strike(trial: Trial, name: string): void {
  const event = eventsOf(trial.cluster).find((one) => one.name === name);
  if (event === undefined) throw new Error(`this cluster has no event ${name}`);
  if (!event.isPossible(trial)) throw new Error(`${name} cannot happen at that time`);
  trial.strike(event);
}

/** Plays the events that prepare a start and then these, up to the last one or the last look. */
export async function play(
  trial: Trial,
  { prepared }: Start,
  words: readonly string[],
  looks: readonly Look[] = [],
): Promise<void> {
  let agenda: Look[] = [];
  const lastMs = () => agenda.at(-1)?.[0] ?? 0;
  for (const word of [...wordsOf(prepared), ...words]) {
    const [name, ms] = word.split("@");
    if (ms === undefined && agenda.length > 0) {
      await trial.follow(agenda);
      await trial.rest();
      agenda = [];
    }
    agenda.push([lastMs() + Number(ms ?? 0), () => strike(trial, name)]);
  }
  await trial.follow([...agenda, ...looks.map(([ms, look]): Look => [lastMs() + ms, look])]);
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
  for (let repairs = 0; !isWhole(trial.world); repairs++) {
    if (repairs === MOST_REPAIRS) throw new NotLive("the hosts do not stay in the cluster");
    trial.strike(RETURN);
    await trial.rest();
  }
  if (!MANAGE.isPossible(trial)) return;
  trial.strike(MANAGE);
  await trial.rest();
}
