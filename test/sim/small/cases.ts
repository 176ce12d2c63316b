/**
 * A case is a sequence of events, written as `off7 cut6@1590 repair`. An event comes so many milliseconds after the one before, or else when
 * the cluster is at rest. After the last, everything is repaired.
 */

import { NotLive } from "../audits/violation.ts";
import { eventsOf, MANAGE, REPAIR, type SmallEvent } from "./events.ts";
import { isWhole } from "./hosts.ts";
import type { Start } from "./starts.ts";
import { type Setup, Trial } from "./trial.ts";

/** A host can be fenced once more for what has happened before it was back. */
const MOST_REPAIRS = 3;

export const wordsOf = (text = ""): readonly string[] => text.split(" ").filter((word) => word);

export const wordFor = (name: string, afterMs?: number): string =>
  afterMs === undefined ? name : `${name}@${afterMs}`;

/** Lets time pass until the next event is due. */
export function waitFor(trial: Trial, afterMs: number | undefined): void {
  if (afterMs !== undefined) trial.pass(afterMs);
  else if (trial.events.length > 0) trial.rest();
}

/** Returns the cluster at a start, before any event. */
export const open = ({ cluster }: Start, setup: Setup): Trial => Trial.open(cluster, setup);

/** Plays events. It returns right after the last has struck. */
export function play(trial: Trial, words: readonly string[]): void {
  for (const word of words) {
    const [name, ms] = word.split("@");
    const event = eventsOf(trial.cluster).find((one) => one.name === name);
    if (event === undefined) throw new Error(`this cluster has no event ${name}`);
    waitFor(trial, ms === undefined ? undefined : Number(ms));
    if (!event.isPossible(trial)) throw new Error(`${word} cannot happen at that time`);
    trial.strike(event);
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
export function finish(trial: Trial): void {
  for (let repairs = 0; !isWhole(trial.world); repairs++) {
    if (repairs === MOST_REPAIRS) throw new NotLive("the hosts do not stay in the cluster");
    trial.strike(RETURN);
    trial.rest();
  }
  if (!MANAGE.isPossible(trial)) return;
  trial.strike(MANAGE);
  trial.rest();
}
