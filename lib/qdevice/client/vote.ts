/**
 * The vote of the device as this node passes it on to votequorum. It is a promise of the server with a time limit: it is
 * repeated only after the server has answered recently, so it expires here before the server could give it to others.
 *
 * While the server decides about a new ring, the vote for the last one is repeated, which keeps the quorum of this node
 * without interruption (lib/corosync/quorum/VOTES.md "Quorum device").
 */
import type { Millis } from "../../base/core.ts";
import type { RingId } from "../../wire/totem.ts";
import type { QdeviceEffect } from "./api.ts";

export class DeviceVote {
  /** The ring for which this node has the vote; undefined if it does not have it. */
  ringId: RingId | undefined;
  /** The server has not decided about this ring yet. */
  isUndecided = true;
  /** When votequorum was last polled, and with which vote. */
  lastPoll: { readonly at: Millis; readonly castsVote: boolean } | undefined;
  /** When the poll was sent that votequorum has not answered. */
  private pendingSince: Millis | undefined;
  private isDue = false;
  /** Decisions to confirm to the server when votequorum knows them: those in the current poll, and those for the next one. */
  private confirming: readonly number[] = [];
  private toConfirm: readonly number[] = [];

  /** Since when there has been nothing to say. */
  private quietSince: Millis | undefined;

  /** @param syncTimeoutMs returns how long votequorum waits for a decision */
  constructor(
    private readonly emit: (effect: QdeviceEffect) => void,
    private readonly syncTimeoutMs: () => Millis,
  ) {}

  /** Returns for how long votequorum has not answered. */
  silenceAt(now: Millis): Millis {
    return this.pendingSince === undefined ? 0 : now - this.pendingSince;
  }

  /** Takes a decision about `current`, the ring of this node. @param seq its number, if the server wants a confirmation */
  decide(now: Millis, hasVote: boolean, current: RingId, seq?: number): void {
    this.ringId = hasVote ? current : undefined;
    this.isUndecided = false;
    if (seq !== undefined) this.toConfirm = [...this.toConfirm, seq];
    this.poll(now, current);
  }

  /** This node does not have the vote any more, and nobody waits for a confirmation. */
  drop(now: Millis, current: RingId | undefined): void {
    this.ringId = undefined;
    this.isUndecided = false;
    this.toConfirm = [];
    this.confirming = [];
    if (current !== undefined) this.poll(now, current);
  }

  /** Repeats the vote. Only one poll is on its way, so that a suspended corosync does not find old ones when it goes on. */
  poll(now: Millis, current: RingId): void {
    if (this.pendingSince !== undefined) {
      this.isDue = true;
      return;
    }
    // Votequorum may be waiting for the decision, so there is nothing to say yet, unless it still counts a vote.
    const isKnown = this.ringId === undefined && this.lastPoll?.castsVote !== true;
    // After the sync timeout we poll anyway: otherwise a hung corosync goes unnoticed, and the server waits forever for our new ring.
    this.quietSince = this.isUndecided && isKnown ? (this.quietSince ?? now) : undefined;
    if (this.quietSince !== undefined && now - this.quietSince <= this.syncTimeoutMs()) return;
    this.quietSince = undefined;
    const castsVote = this.ringId !== undefined;
    this.pendingSince = now;
    this.isDue = false;
    this.confirming = this.toConfirm;
    this.toConfirm = [];
    this.lastPoll = { at: now, castsVote };
    this.emit({ kind: "poll", castsVote, ringId: this.ringId ?? current });
  }

  /** Votequorum has answered. Returns the decisions that can be confirmed now. */
  answered(now: Millis, current: RingId): readonly number[] {
    const confirmed = this.confirming;
    this.confirming = [];
    this.pendingSince = undefined;
    if (this.isDue) this.poll(now, current);
    return confirmed;
  }
}
