/**
 * Durability (lib/SAFETY.md "Safety rules" 4, 5 and 8). With quorum, a configuration change is acknowledged once members that
 * hold a quorum of votes report it on disk; without quorum, once every member present does. A member that cannot write to its
 * disk keeps retrying with its newest version (writer.ts). Agents change the configuration, too, so
 * nobody waits for that: the answer comes with a warning once the disks that work have the change.
 *
 * An acknowledged change wins every merge because of the *rank* of its CIB: the number of the quorate round, and how many changes
 * of that round the CIB is known to contain. "Known" is the point: a member that is being cut off may deliver its own last
 * messages, but miss messages of others that come before them. So each member first multicasts that it has seen a change. If that
 * message is delivered in the same membership, the change was delivered there in the common sequence, and only then does it count
 * for the rank and the reports.
 *
 * A report counts only if that member's configuration after the change is the same as ours (rule 18).
 */

import type { Millis } from "../../../../base/core.ts";
import { Errno } from "../../../../base/errno.ts";
import { type CibDoc, versionText } from "../../../cib/document.ts";
import type { Context } from "../../members/context.ts";
import { credibleRound, type Membership } from "../../members/membership.ts";
import { configurationFingerprint } from "../../values/identity/fingerprint.ts";
import type { Identity } from "../../values/identity/identity.ts";
import type { Persisted, QuorumMark } from "../../values/messages.ts";
import { Ballot } from "./ballot.ts";
import { type Numbers, numbersText } from "./store.ts";
import { CibWriter } from "./writer.ts";

/** The answer to a waiting client: 0 or a negative errno, and a note for the user. */
export interface CommitResult {
  readonly rc: number;
  readonly note?: string;
}

interface Waiter {
  /** Number of the change that must be on disk; renumbered in a new membership. */
  upTo: number;
  readonly version: string;
  readonly dueAt: Millis;
  readonly answer: (verdict: CommitResult) => void;
}

/** Rank of a CIB: its quorate round, then how many changes of that round it is known to contain. */
export type Rank = Pick<Numbers, "quorateSeq" | "quoratePosition">;

type RoundPhase =
  /** This round is not marked as quorate. */
  | "unmarked"
  /** The members record on disk that the round's number is in use. */
  | "marked"
  /** A quorum has done that: the number becomes the rank of their CIBs, and changes can be acknowledged. */
  | "confirmed";

interface Round {
  readonly phase: RoundPhase;
  readonly seq: number;
  /** Number of the change with which this phase began. */
  readonly since: number;
}

/** A disk counts as failing after one to two times this. Agents have about 20 s for all they do. */
const SLOW_MS = 2000;
/** If no disk reports a change, clients hear of that before their own 30 s are over. */
const ANSWER_MS = 25_000;
const UNMARKED: Round = { phase: "unmarked", seq: 0, since: 0 };
/** How many lost changes are logged one by one. */
const LISTED = 100;
/** Reports of members that are further behind cannot be compared, and do not count; their next ones do. */
const FINGERPRINTS = 10_000;

const WITHOUT_QUORUM =
  "changed without quorum: this change will be lost if other nodes have also been changed and rejoin this one";

/** The membership has quorum, but not by the votes of its managers alone. */
const ON_FEW_NODES =
  "only the nodes that are present have this change: it will be lost if others are also changed before they rejoin";

export interface DurablePort {
  identity(): Identity;
  /** A member has another configuration. */
  diverged(nodeId: number): void;
}

export class Durable {
  readonly ballot = new Ballot();
  readonly writer: CibWriter;
  /**
   * Configuration changes delivered in this membership, and how many of them are confirmed by our own message, on disk, and
   * reported.
   */
  changes = 0;
  private seen = 0;
  private flushed = 0;
  private reported = 0;
  /** Of the configuration after each of the latest changes. */
  private readonly fingerprints = new Map<number, number>();
  private isConfirming = false;
  private waiters: Waiter[] = [];
  /** Changes that were accepted without quorum and could lose a merge. */
  private withoutQuorum: string[] = [];
  private lastWithoutQuorum: string;
  rank: Rank;
  /** Highest round number that we know to be in use. */
  promised: number;
  private round = UNMARKED;

  constructor(
    private readonly context: Context,
    private readonly membership: Membership,
    private readonly port: DurablePort,
  ) {
    this.writer = new CibWriter(context, {
      next: () => this.toWrite(),
      saved: (isRepaired) => this.saved(isRepaired),
      failed: (reason) => this.reportTrouble(reason),
    });
    const { stored } = context.config;
    this.rank = { quorateSeq: stored.quorateSeq, quoratePosition: stored.quoratePosition };
    this.promised = stored.promised;
    this.lastWithoutQuorum = stored.withoutQuorum;
    if (stored.withoutQuorum !== "") {
      this.withoutQuorum.push(`${stored.withoutQuorum} (before the last restart)`);
    }
  }

  /** Changes in this membership are made by a quorum, not just by the nodes that happen to be present. */
  get isCounted(): boolean {
    return this.ballot.isQuorate;
  }

  /** A quorum has the number of this round on disk, so changes can be acknowledged. */
  get isConfirmed(): boolean {
    return this.isCounted && this.round.phase === "confirmed";
  }

  /** Our CIB has changes that were accepted without quorum. */
  get hasUncounted(): boolean {
    return this.lastWithoutQuorum !== "" || this.waiters.length > 0;
  }

  /** Enough members have all changes on disk. */
  get isStored(): boolean {
    return this.ballot.has(this.changes);
  }

  /** Every member had all changes on disk when the latest one came. */
  get wasStoredByAll(): boolean {
    return this.ballot.holders(this.changes - 1).length === this.membership.members.length;
  }

  // --- changes, and the confirmation that they were seen ---

  /** Counts a delivered configuration change. */
  changed(): void {
    this.changes++;
    this.takeFingerprint();
    this.confirmSeen();
    if (!this.context.isSet("slow-disks")) this.watchDisks();
  }

  private watchDisks(): void {
    const { changes } = this;
    this.context.after("slow-disks", SLOW_MS, () => this.noticeSlowDisks(changes));
  }

  /** @param due the change that should be on all disks by now */
  private noticeSlowDisks(due: number): void {
    const { ballot, membership } = this;
    if (!membership.isSynchronised) return;
    const known = ballot.troubled;
    ballot.due = due;
    if (this.changes > ballot.due) this.watchDisks();
    for (const id of ballot.troubled.filter((one) => !known.includes(one))) {
      this.context.log(
        "warning",
        `${membership.nameOf(id)} is late in writing the CIB to its disk`,
      );
    }
    this.settle();
  }

  private takeFingerprint(): void {
    this.fingerprints.set(this.changes, configurationFingerprint(this.context.doc));
    this.fingerprints.delete(this.changes - FINGERPRINTS);
  }

  private confirmSeen(): void {
    if (this.isConfirming || this.seen >= this.changes || !this.membership.isSynchronised) return;
    this.isConfirming = true;
    this.context.multicast({ kind: "seen", label: this.membership.label, upTo: this.changes });
  }

  /** Our own `seen` message was delivered in the membership in which it was sent. */
  onOwnMessage(upTo: number): void {
    this.isConfirming = false;
    this.seen = upTo;
    const { phase, seq, since } = this.round;
    if (phase === "confirmed" && upTo >= since) {
      this.rank = { quorateSeq: seq, quoratePosition: upTo };
    }
    this.writer.writeSoon();
    this.confirmSeen();
  }

  /** Records a change that was accepted without quorum: the new version, and who made it. */
  acceptedWithoutQuorum(version: string, by: string): void {
    this.lastWithoutQuorum = version;
    if (this.withoutQuorum.length < LISTED) this.withoutQuorum.push(`${version} (${by})`);
  }

  /** Calls `answer` once the latest change is durable, or cannot become so. */
  whenDurable(version: string, answer: (verdict: CommitResult) => void): void {
    this.waiters.push({ upTo: this.changes, version, dueAt: this.context.now + ANSWER_MS, answer });
    this.context.at("durable", this.waiters[0]!.dueAt, () => this.answerOverdue());
    this.settle();
  }

  private answerOverdue(): void {
    const { now } = this.context;
    const due = this.waiters.filter(({ dueAt }) => dueAt <= now);
    this.waiters = this.waiters.filter(({ dueAt }) => dueAt > now);
    this.context.at("durable", this.waiters[0]?.dueAt ?? Infinity, () => this.answerOverdue());
    for (const { upTo, answer } of due) {
      const holders = this.ballot.holders(upTo);
      const late = this.membership.members.filter((id) => !holders.includes(id));
      const names = late.map((id) => this.membership.nameOf(id)).join(" and ") || "the others";
      const note = `the change is in effect but not saved yet: still waiting for ${names}; it may be lost if nodes stop before that`;
      answer({ rc: -Errno.ETIME, note });
    }
  }

  // --- the disk ---

  /** A write begins: returns what has to be on disk now. */
  private toWrite(): { readonly doc: CibDoc; readonly numbers: string } | undefined {
    this.flushed = this.seen;
    const identity = this.port.identity();
    // Nothing is acknowledged in this state, and an administrator may still correct the files.
    if (identity.standing === "unusable") return undefined;
    const { rank, promised, lastWithoutQuorum: withoutQuorum } = this;
    return {
      doc: this.context.doc,
      numbers: numbersText({ ...rank, promised, withoutQuorum, identity }),
    };
  }

  private reportTrouble(reason: string): void {
    const { isSynchronised, label } = this.membership;
    if (isSynchronised) this.context.multicast({ kind: "disk-trouble", label, reason });
  }

  /** What was to be written is on disk: reports it to the members. */
  private saved(isRepaired: boolean): void {
    const { isSynchronised, label } = this.membership;
    if (!isSynchronised || (this.flushed <= this.reported && !isRepaired)) return;
    this.reported = this.flushed;
    const own = this.fingerprints.get(this.flushed);
    const report = { kind: "persisted", label, upTo: this.flushed } as const;
    this.context.multicast(own === undefined ? report : { ...report, fingerprint: own });
  }

  // --- reports of members, and answers to clients ---

  /** A member reports all changes up to this one on disk. */
  onPersisted(nodeId: number, { upTo, fingerprint: theirs }: Persisted): void {
    const ours = this.fingerprints.get(upTo);
    if (upTo > this.changes || (ours !== undefined && (theirs ?? ours) !== ours)) {
      this.port.diverged(nodeId);
      return;
    }
    this.ballot.report(nodeId, ours === undefined ? 0 : upTo);
    this.settle();
  }

  /** A member reports that it cannot write to its disk. */
  onDiskTrouble(nodeId: number, reason: string): void {
    const name = this.membership.nameOf(nodeId);
    if (this.ballot.trouble(nodeId, reason) && nodeId !== this.context.config.nodeId) {
      this.context.log("warning", `${name} cannot write the CIB to its disk (${reason})`);
    }
    this.settle();
  }

  private settle(): void {
    const { ballot, round } = this;
    if (!this.membership.isSynchronised || !ballot.isMarked) return;
    if (round.phase === "marked" && ballot.has(round.since)) {
      // This depends only on delivered messages, so all members get here at the same point of the sequence.
      this.round = { phase: "confirmed", seq: round.seq, since: this.changes + 1 };
      this.forgetWithoutQuorum();
      this.changed();
    }
    const least = ballot.isQuorate ? this.round.since : 0;
    const mustConfirm = ballot.isQuorate && !this.isConfirmed;
    const left: Waiter[] = [];
    for (const waiter of this.waiters.splice(0)) {
      const upTo = Math.max(waiter.upTo, least);
      if (!mustConfirm && ballot.has(upTo)) waiter.answer(this.success());
      else if (ballot.isAwaited(upTo)) left.push(waiter);
      else if (ballot.holders(upTo).length > 0) waiter.answer(this.onFewDisks());
      else if (ballot.isHopeless) waiter.answer(this.failure());
      else left.push(waiter);
    }
    this.waiters.push(...left);
  }

  private success(): CommitResult {
    if (this.isCounted) return { rc: 0 };
    return { rc: 0, note: this.ballot.isOnFewNodes ? ON_FEW_NODES : WITHOUT_QUORUM };
  }

  private onFewDisks(): CommitResult {
    const { names, reason } = this.ballot.failedDisks((id) => this.membership.nameOf(id));
    const warning =
      `the change is not saved on ${names}, where writes fail or hang (${reason}); ` +
      "it may be lost if only such nodes are left";
    const { note } = this.success();
    return { rc: 0, note: note === undefined ? warning : `${note}; ${warning}` };
  }

  private failure(): CommitResult {
    const { names, reason } = this.ballot.failedDisks((id) => this.membership.nameOf(id));
    const rc = reason === "ENOSPC" || reason === "EDQUOT" ? -Errno.ENOSPC : -Errno.EIO;
    const note =
      `the change is in effect but not saved: ${names} cannot write the CIB to disk (${reason}); ` +
      "it may be lost if nodes stop before this is fixed";
    return { rc, note };
  }

  // --- memberships ---

  /**
   * Members have diverged, so the number of changes that one has applied says nothing about which they were. Its rank goes back to the
   * last change that enough members have stored with the same result: a CIB with the highest such rank has all that were acknowledged.
   */
  keepAgreedRank(): void {
    const { phase, seq } = this.round;
    if (!this.membership.isSynchronised || phase !== "confirmed" || this.rank.quorateSeq !== seq)
      return;
    let agreed = this.rank.quoratePosition;
    while (agreed > 0 && !this.ballot.has(agreed)) agreed--;
    this.rank = { quorateSeq: seq, quoratePosition: agreed };
  }

  /**
   * Starts over with the CIB that a new membership has adopted. The first report confirms that this CIB is on disk.
   * @param kept it is our own CIB.
   * @param hasOurEdits it contains the changes that clients are waiting for.
   * @param rank rank of the adopted CIB.
   */
  adopted(kept: boolean, hasOurEdits: boolean, rank: Rank): void {
    this.ballot.restart(this.membership.members);
    this.round = UNMARKED;
    this.isConfirming = false;
    this.changes = 1;
    this.seen = 1;
    this.fingerprints.clear();
    this.takeFingerprint();
    this.flushed = 0;
    this.reported = 0;
    this.rank = { quorateSeq: rank.quorateSeq, quoratePosition: rank.quoratePosition };
    this.promised = Math.max(credibleRound(this.promised), rank.quorateSeq);
    this.watchDisks();
    if (!kept) this.writer.copyNow();
    if (hasOurEdits) for (const waiter of this.waiters) waiter.upTo = 1;
    else this.logLostChanges();
    const { trouble } = this.writer;
    if (trouble !== undefined) this.reportTrouble(trouble);
    this.writer.write();
  }

  private forgetWithoutQuorum(): void {
    this.withoutQuorum = [];
    this.lastWithoutQuorum = "";
  }

  /** Logs the changes that lost a merge; protocol/lineage.ts keeps their CIB. */
  private logLostChanges(): void {
    const winner = versionText(this.context.doc.version);
    const against = `lost the merge against ${winner}; it is kept in ${this.context.config.cibFolder}`;
    for (const text of this.withoutQuorum) {
      this.context.log("warning", `Configuration ${text}, changed without quorum, ${against}`);
    }
    this.forgetWithoutQuorum();
    for (const { version, answer } of this.waiters.splice(0)) {
      this.context.log("warning", `Configuration ${version} ${against}`);
      answer({ rc: -Errno.ETIME });
    }
  }

  /**
   * Takes the controller's quorum mark. In a quorate round, a quorum first records on disk that the round's number is in use.
   * Only then does the number become the rank of their CIBs, also on disk, and only after that are changes acknowledged. A later
   * quorate round includes a member of this quorum, so it gets a higher number than any existing rank.
   */
  mark(mark: QuorumMark, seq: number): void {
    this.ballot.mark(mark);
    // The round has quorum through a quorum device, so its number is in use, although no quorum stores it.
    if (mark.viaDevice === true) this.promised = Math.max(credibleRound(this.promised), seq);
    if (this.isCounted && this.round.phase === "unmarked") {
      this.promised = Math.max(credibleRound(this.promised), seq);
      this.round = { phase: "marked", seq, since: this.changes + 1 };
      this.changed();
    }
    this.settle();
  }
}
