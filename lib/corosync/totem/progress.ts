/**
 * Detects a ring that is stuck. The token can circulate forever without anything being delivered: if a forged or
 * damaged token named sequence numbers that no message has, or if a message of a synchronisation was lost because of
 * such a number. A ring that makes no progress for a while is given up and formed again, which resets all its numbers.
 * Differs: the originals continue until a member has missed the same message 2500 times, or forever.
 */
import type { OrfToken } from "../../wire/totem.ts";
import type { RingState } from "./ring-state.ts";

/**
 * Time without progress, in multiples of the consensus timeout. A working ring makes progress every few rotations,
 * whatever is lost.
 */
const STALL_FACTOR = 5;

/** Checks each token; returns true if the ring is to be given up. */
export function isStalled(ring: RingState, token: OrfToken): boolean {
  const { progress, aru, now, synchronising, state } = ring;
  const hasNothingToDo =
    state === "operational" && !synchronising && aru === token.seq && token.entries.length === 0;
  if (hasNothingToDo || aru !== progress.aru) {
    progress.aru = aru;
    progress.at = now;
    return false;
  }
  const holdsUpAll = state === "operational" && synchronising && token.aru !== token.seq;
  return now - progress.at > (holdsUpAll ? 1 : STALL_FACTOR) * ring.timers.consensusMs;
}
