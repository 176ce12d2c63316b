/**
 * Keeps a node audible in COMMIT and RECOVERY (PROTOCOL.md "Signs of life"). It sends no joins then, so the others could not tell it
 * from a node with a bad link, nor could a node with a bad link tell that it is the one that hears nothing.
 * A sign of life is a hold cancel for a ring that cannot exist, which the originals drop.
 * Differs: the originals are silent until the token times out.
 */
import type { Millis } from "../../base/core.ts";
import { limits } from "../../base/limits.ts";
import { type HoldCancel, type RingId, sameRing } from "../../wire/totem.ts";
import { noteGap } from "./losses.ts";
import { noteMessageAsAnswer } from "./pauses.ts";
import type { RingState } from "./ring-state.ts";

const NO_RING: RingId = { rep: 0, seq: 0 };
/** Of so many joins, one gets through a link that works. */
export const SURE_JOINS = 4;

/** Says that this node is there, and that all have agreed with it; the timer `join` repeats it until the ring has formed. */
export function sendSignOfLife(ring: RingState): void {
  ring.send("all", { kind: "hold-cancel", nodeId: ring.nodeId, target: 0, ringId: NO_RING });
  ring.setTimer("join", ring.timers.joinMs);
}

export const isSignOfLife = ({ ringId }: HoldCancel): boolean => sameRing(ringId, NO_RING);

export function onSignOfLife(ring: RingState, id: number): void {
  if (id === ring.nodeId || !ring.proc.includes(id) || ring.state === "operational") return;
  noteMessageAsAnswer(ring, id);
  noteGap(ring, id);
  ring.ignoredNodes.noteMessage(ring.now, id);
  // Node ids can be forged.
  if (ring.neverSilent.size < limits.ringMembers) ring.neverSilent.add(id);
  ring.signOfLifeAt = ring.now;
}

/** Returns how long it takes until a node has been heard, although some of its joins are lost. */
export const sayingMs = ({ timers }: RingState): Millis =>
  SURE_JOINS * timers.joinMs + timers.sendJoinMs;

/**
 * Returns how much longer to wait before these silent nodes are considered failed. If others hear them, only the link between us is
 * broken, and both ends would say so at the same moment. The others would believe whose join comes first, and could lose both. So the
 * lower id goes first.
 */
export function givingWayMs(ring: RingState, silent: readonly number[]): Millis {
  const { now, nodeId, lostAt, timers } = ring;
  const isHeardByOthers = now - ring.signOfLifeAt < sayingMs(ring);
  if (!isHeardByOthers || silent.every((id) => id > nodeId)) return 0;
  return Math.max(0, lostAt + timers.consensusMs + sayingMs(ring) - now);
}
