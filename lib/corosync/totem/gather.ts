/**
 * GATHER: the nodes find each other and agree on a membership (PROTOCOL.md "Gather"). Each sends its view (known
 * members, failed members) until all members of that view send the same; then the lowest of them creates the commit
 * token. Our own join counts as received immediately, whether or not the network returns it.
 */
import { limits } from "../../base/limits.ts";
import { isLaterRing, isWithinReach, type RingSeq, ringSeqAfter } from "../../wire/ring-seq.ts";
import type { CommitToken, Join } from "../../wire/totem.ts";
import { noteLastToken } from "./departure.ts";
import { hasBadLink } from "./losses.ts";
import { ascending, isSubset, sameMembers, without } from "./membership.ts";
import { type GatherReason, gatherReasons, type RingState } from "./ring-state.ts";
import { givingWayMs } from "./signs-of-life.ts";
import { isHeldTogether } from "./suspects.ts";

const GOLDEN_RATIO = 1.618034;

const emptyEntry = { ringId: { rep: 0, seq: 0 }, aru: 0, highDelivered: 0, receivedFlag: 0 };

export function enterGather(ring: RingState, reason: GatherReason): void {
  const [number, words] = gatherReasons[reason];
  ring.log("debug", `entering GATHER state from ${number}(${words}).`);
  const isBeginning = ring.state !== "gather";
  if (isHeldTogether(ring)) ring.lostAt = ring.now;
  noteLastToken(ring);
  if (ring.recoveryVisits > 0) ring.recoveryLostAt = ring.now;
  ring.recoveryVisits = 0;
  if (ring.failed.length > ring.failedCount) ring.failedAt = ring.now;
  ring.failedCount = ring.failed.length;
  ring.askedAt = ring.now;
  ring.sameView.clear();
  ring.state = "gather";
  ring.heldToken = undefined;
  ring.mayBeHeld = false;
  ring.mergeRunning = false;
  ring.proc = ascending([...ring.proc, ring.nodeId]);
  ring.agreed = ownAgreement(ring);
  ring.cancelTimer("token", "token-warning", "retransmit", "merge", "hold");
  ring.setTimer("consensus", ring.timers.consensusMs);
  ring.statistics.gather_entered++;
  ring.statistics.continuous_gather++;
  const delayMs = isBeginning ? joinDelay(ring) : 0;
  if (delayMs === 0) sendJoin(ring);
  else ring.setTimer("join", delayMs);
  // Written while the others answer, so that the commit token does not have to wait for the disk.
  ring.reserveRingSeq(ringSeqAfter([ring.ringId.seq, ring.heardRingSeq]));
}

/** Spreads the nodes over `send_join`. Multiples of the golden ratio are evenly spread, whatever the node ids are. */
function joinDelay({ nodeId, timers }: RingState): number {
  return Math.floor(timers.sendJoinMs * ((nodeId * GOLDEN_RATIO) % 1));
}

function ownAgreement(ring: RingState): Map<number, RingSeq> {
  return new Map([[ring.nodeId, ring.ringId.seq]]);
}

/**
 * Returns the number of the ring that we would create: above those of its members' current rings, so that all of them
 * accept it.
 * Differs: the originals go above every number that they have received, from any node.
 */
function nextRingSeq(ring: RingState, members: readonly number[]): RingSeq {
  return ringSeqAfter(members.map((id) => ring.agreed.get(id) ?? ring.ringId.seq));
}

/** Takes note of another node's ring number, so that the number stored in advance is above it, unless it is implausibly high. */
export function noteRingSeq(ring: RingState, seq: RingSeq): void {
  if (seq > ring.heardRingSeq && isWithinReach(seq, ring.ringId.seq)) ring.heardRingSeq = seq;
}

/** Returns a join with our current view; `overrides` replace some of its fields. */
function joinOf(ring: RingState, overrides: Partial<Join> = {}): Join {
  const { nodeId, proc, failed, ringId } = ring;
  const view = { nodeId, target: 0, systemFrom: nodeId, proc, failed, ringSeq: ringId.seq };
  return { kind: "join", ...view, ...overrides };
}

/** Sends our current view; the timer `join` repeats it. */
export function sendJoin(ring: RingState): void {
  ring.send("all", joinOf(ring));
  ring.statistics.memb_join_tx++;
  ring.hasSentJoin = true;
  ring.setTimer("join", ring.timers.joinMs);
}

/** Sends a leave message: a join with node id 0 that lists us as failed, so that the others need no timeout. */
export function sendLeave(ring: RingState): void {
  const { nodeId } = ring;
  const proc = without(ring.proc, [nodeId]);
  const failed = [...without(ring.failed, [nodeId]), nodeId];
  ring.send("all", joinOf(ring, { nodeId: 0, proc, failed }));
}

/** The result of a join: its sender agrees with us, it brought news, or neither. */
export type JoinOutcome = "agreed" | "merged" | "nothing";

/**
 * Returns whether a join considers us failed and may have been sent before our ring was formed.
 * Differs: nodes whose consensus timers run in step all consider each other failed and immediately form rings of their
 * own. If they then accepted the joins that are still arriving, they would fail each other again, round after round. A
 * node that still means it repeats its join. No ring works over a path whose round trip is much longer than this time.
 */
function predatesRing(ring: RingState, join: Join): boolean {
  if (!isLaterRing(ring.ringId.seq, join.ringSeq)) return false;
  if (!join.failed.includes(ring.nodeId)) return false;
  return ring.now - ring.formedAt < ring.timers.tokenMs / 2;
}

export function hasOurView(ring: RingState, join: Join): boolean {
  return sameMembers(join.proc, ring.proc) && sameMembers(join.failed, ring.failed);
}

/** Compares a join with our view and merges its news. */
export function mergeJoin(ring: RingState, join: Join): JoinOutcome {
  const from = join.systemFrom;
  const leaving = join.nodeId === 0;
  // Only for known nodes: forged node ids must not accumulate.
  const isKnown = ring.proc.includes(from);
  if (leaving && isKnown) ring.leftCleanly.add(from);
  if (hasOurView(ring, join)) {
    // A node that asks whether we receive its messages has a ring and is not gathering: it would not accept the commit
    // token.
    if (!leaving && isKnown && !isProbe(join)) ring.agreed.set(from, join.ringSeq);
    return leaving ? "nothing" : "agreed";
  }
  const known = isSubset(join.proc, ring.proc);
  if (known && isSubset(join.failed, ring.failed)) return "nothing";
  if (ring.failed.includes(from) || predatesRing(ring, join)) return "nothing";
  const proc = ascending([...ring.proc, ...join.proc]);
  if (proc.length > limits.ringMembers) return "nothing";
  const before = ring.proc.length + ring.failed.length;
  ring.proc = proc;
  ring.failed = ascending([...ring.failed, ...failedBy(ring, join)]);
  // Differs: a join without news is not answered with another join immediately; otherwise two rings that consider
  // different peers failed would answer each other endlessly and never reach a decision.
  return ring.proc.length + ring.failed.length === before ? "nothing" : "merged";
}

/**
 * Returns the nodes that we consider failed because of this join.
 * Differs: two nodes that cannot reach each other fail each other. If the nodes that receive from both took different
 * sides, or none, no majority would remain. So they all side with the lower id, unless their ring is the majority: then
 * they believe its members, apart from one with a bad link, and let no other node fail one of them. Nobody believes a
 * latecomer or a suspect.
 */
function failedBy(ring: RingState, join: Join): readonly number[] {
  const { nodeId, members, proc } = ring;
  const from = join.systemFrom;
  if (join.failed.includes(nodeId)) return [from];
  const isMajority = 2 * members.length > proc.length;
  const isMember = members.includes(from);
  const isUnreliable = isMember && isMajority && hasBadLink(ring, from);
  if (isUnreliable || ring.latecomers.has(from) || ring.suspects.has(from))
    return join.failed.filter((id) => id === from);
  if (isMember && (isMajority || join.failed.includes(from))) return join.failed;
  // Nobody needs to wait for a node that neither of us receives from, but only a member can say so of a member.
  const alive = without(join.failed, ring.failed).filter((id) => hasSentRecently(ring, id));
  const prevails = join.proc.includes(nodeId) && alive.every((id) => from < id);
  return join.failed.filter((id) => {
    const isPeer = members.includes(id);
    return alive.includes(id) ? prevails && !(isPeer && isMajority) : isMember || !isPeer;
  });
}

export function onJoinInGather(ring: RingState, join: Join): void {
  const outcome = mergeJoin(ring, join);
  if (outcome === "merged") ring.enter.gather(ring, "mergeJoin");
  else if (outcome === "agreed") checkConsensus(ring);
}

/** Returns whether all nodes that we expect as members have sent the same view. */
export function allAgreed(ring: RingState): boolean {
  return ring.proc.every((id) => ring.agreed.has(id) || ring.failed.includes(id));
}

/** Creates the commit token if all agree and we are the lowest of them. */
export function checkConsensus(ring: RingState): void {
  if (ring.state !== "gather" || !allAgreed(ring)) return;
  let members: readonly number[] = ascending(without(ring.proc, ring.failed));
  if (ring.failedToReceive) {
    // The others form their ring without us; we form our own.
    ring.proc = [ring.nodeId];
    ring.failed = [];
    members = ring.proc;
  }
  if (members[0] !== ring.nodeId) return;
  ring.enter.commit(ring, {
    kind: "commit-token",
    nodeId: ring.nodeId,
    target: 0,
    tokenSeq: 0,
    ringId: { rep: ring.nodeId, seq: nextRingSeq(ring, members) },
    retransFlag: 0,
    memberIndex: 0,
    members,
    entries: members.map(() => emptyEntry),
  });
}

/** Enters COMMIT if the token lists exactly the members that we agreed on. */
export function onCommitTokenInGather(ring: RingState, token: CommitToken): void {
  const newer = isLaterRing(token.ringId.seq, ring.ringId.seq);
  const ours = token.members[token.memberIndex] === ring.nodeId;
  if (newer && ours && sameMembers(token.members, without(ring.proc, ring.failed))) {
    ring.enter.commit(ring, token);
  }
}

/** Returns whether the node has sent anything within the consensus timeout, as every live node does. */
function hasSentRecently(ring: RingState, id: number): boolean {
  return ring.ignoredNodes.hasSentSince(ring.now - ring.timers.consensusMs, id);
}

function missingAgreements(ring: RingState): readonly number[] {
  return without(without(ring.proc, ring.failed), ring.agreed.keys());
}

/**
 * Considers nodes failed that have not agreed in time.
 * Differs: at first only those that have sent nothing at all. Ids of nodes that are gone, or never existed, are passed
 * on from join to join; nodes whose timers run out of step would fail each other because of them, and keep
 * reintroducing them to each other.
 */
function failSilentNodes(ring: RingState): void {
  ring.statistics.consensus_timeouts++;
  const missing = missingAgreements(ring);
  const silent = missing.filter((id) => !hasSentRecently(ring, id));
  ring.failed = ascending([...ring.failed, ...(silent.length > 0 ? silent : missing)]);
}

export function onConsensusTimer(ring: RingState): void {
  if (allAgreed(ring)) {
    // All agreed, but no commit token arrived: they must agree once more before the token timer expires.
    ring.agreed = ownAgreement(ring);
    ring.askedAt = Number.POSITIVE_INFINITY;
    ring.setTimer("token", ring.timers.tokenMs);
    return;
  }
  const waitMs = givingWayMs(ring, missingAgreements(ring));
  if (waitMs > 0) {
    ring.setTimer("consensus", waitMs);
    return;
  }
  failSilentNodes(ring);
  ring.enter.gather(ring, "consensusTimeout");
}

/** Gathers again: no commit token arrived although all had agreed. */
export function onTokenTimerInGather(ring: RingState): void {
  ring.statistics.gather_token_lost++;
  if (!allAgreed(ring)) failSilentNodes(ring);
  ring.enter.gather(ring, "consensusExpired");
}

/**
 * Returns whether a message from this node is to be ignored (ignored-nodes.ts). Once other nodes have added it to their
 * joins, it is treated like any other: they may have a reason.
 */
export function isSenderIgnored(ring: RingState, id: number, join?: Join): boolean {
  const { now, ignoredNodes } = ring;
  ignoredNodes.noteMessage(now, id);
  if (ring.proc.includes(id)) return false;
  if (join !== undefined && receivesFromAll([ring.nodeId], join)) {
    ignoredNodes.noteAnswer(now, id);
    const isInvited = ring.state === "gather" || isInvitation(ring, join);
    if (isInvited || receivesFromAll(ring.members, join)) ignoredNodes.admit(now, id, isInvited);
  }
  if (!ignoredNodes.isIgnored(now, id)) return false;
  sendProbe(ring, id);
  return true;
}

/** Returns whether the sender of this join receives from all these nodes, since the join lists them as alive. */
function receivesFromAll(ids: readonly number[], join: Join): boolean {
  return ids.every((id) => join.proc.includes(id) && !join.failed.includes(id));
}

/**
 * Returns whether at least as many nodes as we have are gathering and have listed all of us. This is the moment to join
 * them: if each side kept to its own timers, they might miss each other again and again.
 */
function isInvitation(ring: RingState, join: Join): boolean {
  if (isProbe(join) || !receivesFromAll(ring.members, join)) return false;
  return without(without(join.proc, join.failed), ring.members).length >= ring.members.length;
}

/**
 * Returns whether a join only asks whether we receive its sender's messages: then it lists its sender twice, which means nothing to
 * the originals. Its target does not tell, as theirs can have any target on udpu.
 */
function isProbe({ proc, systemFrom }: Join): boolean {
  return proc.indexOf(systemFrom) !== proc.lastIndexOf(systemFrom);
}

/**
 * Asks a node whether it receives our messages, with a join for this node alone. If it does, it gathers and lists us,
 * which disturbs no other node. The join lists only nodes that we receive from.
 */
function sendProbe(ring: RingState, id: number): void {
  if (ring.state !== "operational") return;
  const { ignoredNodes, now, nodeId, timers } = ring;
  if (!ignoredNodes.mayProbe(now, id, timers.joinMs)) return;
  const proc = ascending([nodeId, id, ...ignoredNodes.answeredSince(now - timers.consensusMs)]);
  ring.send(id, joinOf(ring, { target: id, proc: [...proc, nodeId] }));
}

/** Gathers again, together with a node that is not in our view yet. */
export function addProcessor(ring: RingState, id: number, reason: GatherReason): void {
  if (id === 0 || ring.proc.length >= limits.ringMembers) return;
  ring.proc = ascending([...ring.proc, id]);
  ring.enter.gather(ring, reason);
}
