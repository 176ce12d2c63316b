/**
 * Keeps a node audible in COMMIT and RECOVERY (PROTOCOL.md "Bad links"). It sends no joins then, so the
 * others could not tell it from a node with a bad link, nor could a node with a bad link tell that it is the one that hears nothing.
 * A sign of life is a hold cancel for a ring that cannot exist, which the originals drop.
 * Differs: the originals are silent until the token times out.
 */
import { type HoldCancel, type RingId, sameRing } from "../../wire/totem.ts";
import { noteGap } from "./losses.ts";
import type { RingState } from "./ring-state.ts";

const NO_RING: RingId = { rep: 0, seq: 0 };

/** Sends a sign of life in the place of a join; the timer `join` repeats it until the ring has formed. */
export function sendSignOfLife(ring: RingState): void {
  if (ring.state === "operational") return;
  ring.send("all", { kind: "hold-cancel", nodeId: ring.nodeId, target: 0, ringId: NO_RING });
  ring.setTimer("join", ring.timers.joinMs);
}

export const isSignOfLife = ({ ringId }: HoldCancel): boolean => sameRing(ringId, NO_RING);

export function onSignOfLife(ring: RingState, id: number): void {
  // Only for known nodes: forged node ids must not accumulate.
  if (id === ring.nodeId || !ring.proc.includes(id)) return;
  if (ring.state !== "operational") noteGap(ring, id);
  ring.ignoredNodes.noteMessage(ring.now, id);
  ring.neverSilent.add(id);
}
