/**
 * Notices that this process did not run (PROTOCOL.md "Pauses"). After a pause that is longer than the others wait, they have either
 * gone on without this node, or have paused too, as the guests of one hypervisor do. Only their answers tell which.
 */
import type { Millis } from "../../base/core.ts";
import { isLaterRing } from "../../wire/ring-seq.ts";
import type { CommitToken, Join } from "../../wire/totem.ts";
import { pauseLine } from "./log-lines.ts";
import type { RingState } from "./ring-state.ts";
import { isHeldTogether } from "./suspects.ts";

/** How long after a pause of this process old joins may still arrive from the sockets. */
const STALE_JOINS_MS = 20;
/** A host that is slow to wake takes longer to read its sockets, and an old message must not put off the stop of its services. */
const STALE_ANSWERS_MS = 300;

/** Handles the timer `pause`, which fires late if the whole process did not run. */
export function watchPauses(ring: RingState): void {
  detectPause(ring);
  ring.pauseCheckedAt = ring.now;
  ring.setTimer("pause", ring.timers.tokenMs / 5);
}

/** To be called before anything is concluded from a timer or a datagram, which may have waited for this process. */
export function detectPause(ring: RingState): void {
  const { now, timers } = ring;
  const paused = now - ring.pauseCheckedAt;
  if (!ring.active || paused <= timers.tokenMs / 5 + timers.tokenMs / 2) return;
  ring.log("notice", pauseLine(paused));
  ring.pauseCheckedAt = now;
  ring.pausedAt = now;
  if (!isHeldTogether(ring) || now - ring.visitedAt <= timers.tokenMs + timers.consensusMs) return;
  ring.wokeAt = now;
  ring.answers = new Map(ring.members.map((id) => [id, Number.NEGATIVE_INFINITY]));
}

/** Returns whether joins may have been sent before a pause of this process. */
export function mayPredatePause(ring: RingState): boolean {
  detectPause(ring);
  return ring.now < ring.pausedAt + STALE_JOINS_MS;
}

/** Returns whether a token has waited out a long pause in the socket. It proves nothing, and must not put off the overdue token timer. */
export function isTokenOutdated(ring: RingState): boolean {
  detectPause(ring);
  return ring.wokeAt > ring.visitedAt && isHeldTogether(ring);
}

/** Notes that a member is there, and has not shown that it has gone on without this node. */
function noteAnswer(ring: RingState, id: number): void {
  detectPause(ring);
  if (ring.answers.has(id)) ring.answers.set(id, ring.now);
}

/** The same for a pong. It cannot show that its sender has gone on, so it counts only for a member that may send no joins yet. */
export function notePongAsAnswer(ring: RingState, id: number): void {
  if (!ring.neverSilent.has(id)) noteAnswer(ring, id);
}

/** The same for a join or a sign of life. Unlike a pong, these do not tell when they were sent. */
export function noteMessageAsAnswer(ring: RingState, id: number): void {
  detectPause(ring);
  if (ring.now >= ring.wokeAt + STALE_ANSWERS_MS) noteAnswer(ring, id);
}

/** Notes whether the sender of a join still waits for this node. */
export function noteJoinAsAnswer(ring: RingState, { systemFrom, ringSeq, failed }: Join): void {
  const hasGoneOn = isLaterRing(ringSeq, ring.oldRingId.seq) || failed.includes(ring.nodeId);
  if (hasGoneOn) ring.answers.delete(systemFrom);
  else noteMessageAsAnswer(ring, systemFrom);
}

/** Notes the members that come from a later ring. One that has taken a commit token sends no join that would show it. */
export function noteLaterRings(ring: RingState, { members, entries }: CommitToken): void {
  for (const [at, { ringId }] of entries.entries())
    if (isLaterRing(ringId.seq, ring.oldRingId.seq)) ring.answers.delete(members[at]!);
}

/**
 * Returns whether, after a long pause, members without whom no other ring has quorum have answered within a token timeout. They can
 * take over only `takeover-delay` after their answer, which is longer.
 */
export function isAwaited(
  { answers, members, nodeId, timers, config }: RingState,
  now: Millis,
): boolean {
  const waiting = members.filter(
    (id) => id === nodeId || now - (answers.get(id) ?? Number.NEGATIVE_INFINITY) < timers.tokenMs,
  );
  return waiting.length === members.length || config.hasQuorum(waiting);
}
