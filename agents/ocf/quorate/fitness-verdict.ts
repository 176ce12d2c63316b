/** Decides what ocf:quorate:Fitness publishes (docs/reference/services.md "Health"). */

import { FITNESS } from "../../../lib/base/fitness.ts";

const MINUTE_MS = 60_000;
/** A node that has failed repeatedly must pass for this long before a working service may move to it. */
const PROOF_MS = MINUTE_MS;
/** After this long without a failure, earlier ones no longer count. */
const FORGET_MS = 10 * MINUTE_MS;
const LONGEST_WAIT_MS = 24 * 60 * MINUTE_MS;
/** How long a failure is taken for one that all nodes share, such as that of a backend. */
const SHARED_MS = 5 * MINUTE_MS;
/** A unit that has answered, and then is the only one not to, is frozen after this time. */
const FROZEN_MS = 20_000;

export interface FitnessMemory {
  /** Undefined before the first verdict. */
  readonly score?: number | undefined;
  /** The last result, and since when it has been so. Undefined after a start. */
  readonly passes?: boolean | undefined;
  readonly since: number;
  /** The check has passed since the resource was started. */
  readonly hasPassed: boolean;
  /** Before its present failure, it had passed for `PROOF_MS` without a break. */
  readonly wasSteady?: boolean;
  /** How often it has begun to fail lately. */
  readonly falls: number;
  readonly failedAt: number;
  /** What `others` asks for has been done since the result changed. */
  readonly hasToldOthers: boolean;
  /** Since when nothing answers here, and whether another node has passed all that time. */
  readonly silence?: { readonly since: number; readonly isAlone: boolean } | undefined;
  /** How often the units have been restarted for that lately. */
  readonly restarts: number;
}

export const NO_MEMORY: FitnessMemory = {
  since: 0,
  hasPassed: false,
  falls: 0,
  failedAt: 0,
  hasToldOthers: false,
  restarts: 0,
};

export interface FitnessResult {
  readonly found: "fit" | "failing" | "dead";
  /** This node has the service. */
  readonly isHolder: boolean;
  /** How long another node must pass. So the holder is the first to recover from a fault that all share. */
  readonly riseMs: number;
  /** Even a holder has to prove itself after a failure: it may have taken the service only because it was cut off. */
  readonly hasProbation?: boolean;
}

/** Returns the memory after a check. */
export function withResult(
  was: FitnessMemory,
  now: number,
  { found, isHolder, riseMs, hasProbation }: FitnessResult,
): FitnessMemory {
  const passes = found === "fit";
  const next = passes === was.passes ? was : { ...was, passes, since: now, hasToldOthers: false };
  if (!passes) {
    const falls = was.falls + Number(was.passes !== false);
    const steady = was.passes ? { wasSteady: now - was.since >= PROOF_MS } : {};
    const silence = found === "dead" ? was.silence : undefined;
    return { ...next, ...steady, score: FITNESS[found], falls, failedAt: now, silence };
  }
  const falls = now - was.failedAt < FORGET_MS ? was.falls : 0;
  const restarts = falls > 0 ? was.restarts : 0;
  const passed = { ...next, falls, restarts, hasPassed: true, silence: undefined };
  const isOnProbation =
    hasProbation &&
    falls > 0 &&
    was.score !== FITNESS.fit &&
    now - was.failedAt < (isHolder ? PROOF_MS / 2 : PROOF_MS);
  if (isOnProbation) return { ...passed, score: FITNESS.unproven };
  if (isHolder || was.score === FITNESS.fit) return { ...passed, score: FITNESS.fit };
  if (now - next.since < riseMs) return passed;
  const isProven = falls < 2 || now - next.since >= PROOF_MS;
  return { ...passed, score: isProven ? FITNESS.fit : FITNESS.unproven };
}

/** Returns how long the holder fails before nodes that have failed earlier are tried again. */
function retryWaitMs({ score, falls, hasPassed, wasSteady }: FitnessMemory): number {
  if (wasSteady && falls === 1) return 0;
  const doubled = (firstMs: number): number => firstMs * 2 ** (falls - 1);
  // A check that flaps on all nodes passes here again before this is over.
  if (hasPassed) return Math.min(SHARED_MS, doubled(MINUTE_MS / 4));
  // If it has never passed here, all nodes probably share the fault, and each move only breaks connections.
  return Math.min(LONGEST_WAIT_MS, doubled(score === FITNESS.dead ? MINUTE_MS : SHARED_MS));
}

/** For a check that runs only on the holder: returns what becomes of the last results of the other nodes. */
export function forOthers(memory: FitnessMemory, now: number): "retry" | "forget" | undefined {
  if (memory.hasToldOthers) return undefined;
  if (memory.passes) return now - memory.since >= FORGET_MS ? "forget" : undefined;
  return now - memory.since >= retryWaitMs(memory) ? "retry" : undefined;
}

/**
 * For a check that runs on all nodes, and gets no answer on this one: returns the memory, with one more of its `restarts` if the units are
 * to be restarted now. A restart that has not helped is repeated only if another node shows that they can work.
 * @param isAlone another node passes
 */
export function withSilence(was: FitnessMemory, now: number, isAlone: boolean): FitnessMemory {
  const { silence, hasPassed, restarts } = was;
  if (silence?.isAlone !== isAlone) return { ...was, silence: { since: now, isAlone } };
  // One that has not answered since its start may only be slow.
  const firstMs = hasPassed && isAlone ? FROZEN_MS : SHARED_MS;
  const waitMs = Math.min(LONGEST_WAIT_MS, firstMs * 2 ** restarts);
  const isDue = (hasPassed || isAlone) && now - silence.since >= waitMs;
  return isDue ? { ...was, silence: undefined, restarts: restarts + 1 } : was;
}
