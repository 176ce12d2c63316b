/**
 * Tells whose link is the worst (PROTOCOL.md "Bad links"). A node that answers now and then, and loses the token in between, is never
 * missing for long while the others gather. But its link has been losing packets, and theirs have not.
 */
import type { Millis } from "../../base/core.ts";
import { isLaterRing } from "../../wire/ring-seq.ts";
import type { Join } from "../../wire/totem.ts";
import { ascending, without } from "./membership.ts";
import type { LinkLosses, RingState } from "./ring-state.ts";

/** A link is far worse than another if it has lost so many times as much. */
const STANDS_OUT = 3;

/** Returns the losses of the link to a node as they count now. */
function lossesOf({ losses, now, timers }: RingState, id: number): LinkLosses {
  const { lostMs, silentMs, at } = losses.get(id) ?? { lostMs: 0, silentMs: 0, at: now };
  return {
    lostMs: lostMs / 2 ** ((now - at) / (2 * timers.consensusMs)),
    silentMs: silentMs / 2 ** ((now - at) / timers.tokenMs),
    at,
  };
}

function addLoss(ring: RingState, id: number, lostMs: Millis, silentMs: Millis): void {
  const { losses, now } = ring;
  // Node ids can be forged.
  if (!ring.proc.includes(id)) return;
  for (const known of losses.keys()) if (lossesOf(ring, known).lostMs < 1) losses.delete(known);
  const before = lossesOf(ring, id);
  losses.set(id, { lostMs: before.lostMs + lostMs, silentMs: before.silentMs + silentMs, at: now });
}

/** Notes that what a node has sent, or should have answered, has not arrived for this time. */
export function noteSilence(ring: RingState, id: number, ms: Millis): void {
  addLoss(ring, id, ms, ms);
}

/** Returns the time after which the next join of a node that gathers must have been lost. */
const joinLostMs = ({ timers }: RingState): Millis => 1.5 * timers.joinMs + timers.sendJoinMs;

/** Returns whether a node that still gathers should have had the commit token, or created it, if it received what is sent to it. */
function holdsUpCommit(ring: RingState, id: number): boolean {
  const { now, ignoredNodes } = ring;
  const lateMs = joinLostMs(ring);
  if (ring.state === "commit") return id === ring.tokenTarget && now - ring.committedAt > lateMs;
  const [representative, ...others] = ascending(without(ring.proc, ring.failed));
  // The representative may be waiting for a node from another ring, or for one whose own link is bad.
  const hasReachedIt = (other: number): boolean =>
    ring.members.includes(other) &&
    ring.agreed.has(other) &&
    ignoredNodes.hasSentSince(now - lateMs, other) &&
    lossesOf(ring, other).silentMs < lateMs;
  if (id !== representative || now - ring.askedAt <= 2 * lateMs) return false;
  return without(others, [ring.nodeId]).every(hasReachedIt);
}

/** Notes the time since the last message of a node that has been sending one in every `join`. */
export function noteGap(ring: RingState, id: number): void {
  const gapMs = ring.now - Math.max(ring.askedAt, ring.ignoredNodes.lastHeard(id));
  if (gapMs > joinLostMs(ring)) noteSilence(ring, id, gapMs - ring.timers.joinMs);
}

/** Notes what a join shows about its sender's link; to be called before anything else is done with it. */
export function noteJoin(ring: RingState, { systemFrom: id, ringSeq }: Join): void {
  const { timers, state, ringId } = ring;
  // A node sends joins without a break until it takes a commit token, which raises its ring number.
  const hasKeptGathering =
    (state === "gather" && !isLaterRing(ringSeq, ringId.seq)) ||
    (state === "commit" && isLaterRing(ringId.seq, ringSeq));
  if (!hasKeptGathering) return;
  noteGap(ring, id);
  if (holdsUpCommit(ring, id)) addLoss(ring, id, timers.joinMs, 0);
}

/** Returns the node whose link has lost the most, and those that come near it; none if nothing was lost. */
export function lossyNodes(ring: RingState): readonly number[] {
  const peers = without(ring.proc, [ring.nodeId, ...ring.failed]);
  const mostMs = Math.max(...peers.map((id) => lossesOf(ring, id).lostMs));
  const leastMs = Math.max(mostMs / STANDS_OUT, ring.timers.joinMs / 2);
  return peers.filter((id) => lossesOf(ring, id).lostMs > leastMs);
}

/** Returns the node whose link is far worse than the others, if it has lost something since the ring had its last token. */
export function worstLink(ring: RingState): number | undefined {
  const [worst, next] = lossyNodes(ring);
  const hasOthers = ring.proc.length - ring.failed.length > 2;
  if (!hasOthers || worst === undefined || next !== undefined) return undefined;
  return lossesOf(ring, worst).at >= ring.lostAt - ring.timers.tokenMs ? worst : undefined;
}

/**
 * Returns whether a node's link is so bad that what it says about others means nothing. A lost ping or two must not be enough: if two
 * nodes cannot reach each other, and the members took different sides, both would be left out. Among three, only one takes a side.
 */
export function hasBadLink(ring: RingState, id: number): boolean {
  const isSure = ring.proc.length === 3 || lossesOf(ring, id).silentMs > ring.timers.tokenMs / 2;
  return isSure && worstLink(ring) === id;
}
