/**
 * Leaves out a node that comes and goes while a ring forms (PROTOCOL.md "Bad links"). Each of its answers begins an attempt, and each
 * failed attempt another wait of `consensus`. But the others keep their quorum only for one such wait and a token timeout
 * (lib/corosync/ring-watch.ts). So its time counts from the loss of the ring, as its own watch does.
 * Differs: the originals wait anew after each attempt.
 */
import type { Millis } from "../../base/core.ts";
import { ringSeqAfter } from "../../wire/ring-seq.ts";
import { lossyNodes, worstLink } from "./losses.ts";
import { ascending, without } from "./membership.ts";
import type { RingState } from "./ring-state.ts";
import { givingWayMs, SURE_JOINS, sayingMs } from "./signs-of-life.ts";
import { isHeldTogether } from "./suspects.ts";

/** A node is missing if it has been silent for this part of the token timeout, and has ignored several joins. */
const SILENT_PART = 2 / 3;
/** After another node has been left out, an attempt gets this part of the token timeout. */
const ATTEMPT_PART = 1 / 3;

/** Returns the nodes that this attempt is waiting for in vain. One that has agreed may be silent for a token timeout, in COMMIT. */
function missingNodes(ring: RingState): readonly number[] {
  const { now, timers, lostAt } = ring;
  const silentSince = now - SILENT_PART * timers.tokenMs;
  const hasAsked = now - ring.askedAt >= SURE_JOINS * timers.joinMs;
  if (ring.state !== "gather" || !hasAsked || silentSince < lostAt) return [];
  return without(ring.proc, ring.failed).filter((id) =>
    isSilent(ring, id, silentSince, ring.sameView.has(id)),
  );
}

/** Returns whether another node has sent nothing since then. One that sends no signs of life may spend a token timeout in COMMIT. */
function isSilent(ring: RingState, id: number, since: Millis, mayCommit: boolean): boolean {
  const excusedMs = mayCommit && !ring.neverSilent.has(id) ? ring.timers.tokenMs : 0;
  return id !== ring.nodeId && !ring.ignoredNodes.hasSentSince(since - excusedMs, id);
}

/** Returns the members that this node does not hear at present. If quorum needs them, it may be deaf, and cannot judge anybody. */
function unheardMembers(ring: RingState): readonly number[] {
  const since = ring.now - sayingMs(ring);
  return ring.members.filter((id) => ring.neverSilent.has(id) && isSilent(ring, id, since, false));
}

/** Returns whether the members of the old ring have quorum without these. If not, the bad link may be our own. */
function canSpare(ring: RingState, ids: readonly number[]): boolean {
  return ids.length > 0 && ring.config.hasQuorum(without(ring.members, [...ring.failed, ...ids]));
}

/** Notes that these nodes are missing now. */
export function noteLatecomers(ring: RingState, ids: readonly number[]): void {
  ring.doubtsOwnLink ||= ids.length > 0 && !canSpare(ring, ids);
  if (ring.doubtsOwnLink) return;
  for (const id of without(ids, ring.latecomers.keys())) ring.latecomers.set(id, ring.now);
}

/** Returns the nodes that are back soon after they were left out for their links. An original lets them in again at once. */
function backEarly(ring: RingState): readonly number[] {
  const { now, timers, ignoredNodes } = ring;
  const strangers = without(ring.proc, [ring.nodeId, ...ring.members]);
  const ids = strangers.filter((id) => ignoredNodes.isBackEarly(now, id, timers.consensusMs));
  return canSpare(ring, ids) ? ids : [];
}

/** Returns whether no ring has formed although all nodes answer, and those that miss another have had the time to say so. */
function isLastResort(ring: RingState): boolean {
  const { now, timers, lostAt, latecomers, failed } = ring;
  return (
    latecomers.size + failed.length === 0 && now >= lostAt + timers.consensusMs + sayingMs(ring)
  );
}

/** Notes the nodes that are missing, and considers those failed whose time is up. Returns true if there are any. */
export function failLatecomers(ring: RingState): boolean {
  const { now, timers, latecomers } = ring;
  if (isHeldTogether(ring)) return false;
  const missing = missingNodes(ring);
  noteLatecomers(ring, missing);
  const early = backEarly(ring);
  noteLatecomers(ring, early);
  if (ring.doubtsOwnLink || now < ring.lostAt + timers.consensusMs) return false;
  if (givingWayMs(ring, missing) > 0) return false;
  const worst = isLastResort(ring) ? worstLink(ring) : undefined;
  if (worst !== undefined) latecomers.set(worst, ring.lostAt);
  const hasHadAttempt = now - ring.failedAt >= ATTEMPT_PART * timers.tokenMs;
  const lossy = lossyNodes(ring);
  // A node that loses packets from most others has missed the latecomers by its own fault.
  const isJudge = lossy.length === 0 || canSpare(ring, lossy);
  const late = hasHadAttempt ? without(isJudge ? [...latecomers.keys()] : early, ring.failed) : [];
  const ids = missing.length > 0 ? missing : late;
  if (ids.length === 0 || !canSpare(ring, [...ids, ...unheardMembers(ring)])) return false;
  ring.failed = ascending([...ring.failed, ...ids]);
  overtakeCommit(ring, ids);
  return true;
}

/**
 * Raises our ring number to that of a commit token that these nodes may have let the representative create. An original in COMMIT
 * ignores joins with a lower number, and would hear our news only after its token timeout.
 */
function overtakeCommit(ring: RingState, ids: readonly number[]): void {
  const hasAnswered = (id: number): boolean => ring.ignoredNodes.hasSentSince(ring.lostAt, id);
  if (ring.state !== "gather" || !ids.some(hasAnswered)) return;
  const seq = ringSeqAfter([ring.ringId.seq, ...ring.sameView.values()]);
  ring.ringId = { rep: ring.nodeId, seq };
}
