import type { QuorumMark } from "../../values/messages.ts";
import { votesOf } from "../../values/votes.ts";

/** The part of a quorum mark that is about votes. */
export type VoteRule = Pick<QuorumMark, "quorate" | "backed" | "needed" | "votes">;

export class Ballot {
  private members: readonly number[] = [];
  private rule: VoteRule | undefined;
  private readonly reports = new Map<number, number>();
  /** Members that cannot write to their disks, and why. */
  private readonly troubles = new Map<number, string>();
  /**
   * The changes up to this one should be on every disk by now; a write that hangs reports nothing.
   * This follows our own clock, so `has` does not depend on it.
   */
  due = 0;

  /** Starts over for a new membership. */
  restart(members: readonly number[]): void {
    this.members = members;
    this.rule = undefined;
    this.reports.clear();
    this.troubles.clear();
    this.due = 0;
  }

  mark(rule: VoteRule): void {
    this.rule = rule;
  }

  get isMarked(): boolean {
    return this.rule !== undefined;
  }

  /** The membership has quorum, and the members themselves hold enough votes for it. */
  get isQuorate(): boolean {
    return this.rule?.quorate === true && this.rule.backed;
  }

  /** The membership has quorum, but its members do not hold enough votes themselves. */
  get isOnFewNodes(): boolean {
    return this.rule?.quorate === true && !this.rule.backed;
  }

  report(nodeId: number, upTo: number): void {
    this.troubles.delete(nodeId);
    this.reports.set(nodeId, Math.max(upTo, this.reports.get(nodeId) ?? 0));
  }

  /** Records that a member cannot write to its disk; returns true if that was not known yet. */
  trouble(nodeId: number, reason: string): boolean {
    const isNews = !this.troubles.has(nodeId);
    this.troubles.set(nodeId, reason);
    return isNews;
  }

  /** Returns whether enough members have all changes up to this one on disk. */
  has(upTo: number): boolean {
    const holders = this.holders(upTo);
    const needed = this.isQuorate ? (this.rule?.needed ?? 0) : 0;
    if (needed === 0) return holders.length === this.members.length;
    return votesOf(holders, this.rule?.votes) >= needed;
  }

  /** Returns the members that have all changes up to this one on disk. */
  holders(upTo: number): readonly number[] {
    return this.members.filter((id) => this.hasReported(id, upTo));
  }

  /** Returns whether a disk that works has yet to store the changes up to this one. */
  isAwaited(upTo: number): boolean {
    return this.members.some((id) => !this.hasReported(id, upTo) && !this.isFailing(id));
  }

  /** Every member has said that it cannot write. */
  get isHopeless(): boolean {
    return this.members.every((id) => this.troubles.has(id));
  }

  private isFailing(nodeId: number): boolean {
    return this.troubles.has(nodeId) || !this.hasReported(nodeId, this.due);
  }

  private hasReported(nodeId: number, upTo: number): boolean {
    return (this.reports.get(nodeId) ?? 0) >= upTo;
  }

  /** The members that cannot write to their disks. */
  get troubled(): readonly number[] {
    return this.members.filter((id) => this.isFailing(id));
  }

  /** Returns the names of the members that cannot write to their disks, and the reason of one of them. */
  failedDisks(nameOf: (nodeId: number) => string): {
    readonly names: string;
    readonly reason: string;
  } {
    const names = this.troubled.map(nameOf).join(" and ");
    return { names, reason: [...this.troubles.values()].find((r) => r !== "") ?? "no answer" };
  }
}
