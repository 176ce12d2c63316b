/**
 * Notices that members no longer have the same CIB, and asks for a round in which they adopt one again (ARCHITECTURE.md "Safety rules"
 * 18). That takes a bug, or releases that apply a message differently.
 *
 * Each report of a stored change is compared (cib/durable.ts), and from level 5 on the whole CIB is, now and then. Release 0.1.0 only
 * counts its changes: a wrong number is noticed, but a different result only in the next round.
 */
import type { Millis } from "../../../base/core.ts";
import type { Context, Timer } from "../context.ts";
import { longerPause } from "../growing-pause.ts";
import type { Membership } from "../membership.ts";
import type { Audit } from "../messages.ts";
import type { ReplicatedState } from "../replicated-state.ts";
import { negotiates } from "./admission.ts";
import { fingerprint } from "./fingerprint.ts";
import { isUnderstood } from "./gates.ts";

const AUDIT_MS = 30_000;
/** After this time, a member that has not confirmed a change is asked whether it is merely slow. */
const CONFIRMATION_MS = 2000;
/** Its first answer can overtake the confirmation, which waits until the previous one is delivered. */
const QUESTIONS = 2;
/** If the cause persists, rounds must not keep the cluster from its work. */
const FIRST_PAUSE_MS = 1000;
const LONGEST_PAUSE_MS = 60_000;

interface Question {
  readonly nodeId: number;
  /** The change that it has to confirm before its last answer. */
  readonly change: number;
  readonly left: number;
}

export class Divergence {
  private readonly context: Context;
  private readonly membership: Membership;
  private readonly state: ReplicatedState;
  private readonly nextAudit: Timer;
  private readonly confirmations: Timer;
  private readonly request: Timer;
  /** Our fingerprint at the point of the last audit. */
  private audited: number | undefined;
  /** The last change that each member of release 0.1.0 has confirmed. */
  private confirmed = new Map<number, number>();
  private changes = 0;
  private isWaiting = false;
  private readonly questions = new Map<string, Question>();
  /** Another copy was seen in this round. */
  isNoticed = false;
  private pauseMs = 0;
  private requestedAt: Millis = Number.NEGATIVE_INFINITY;

  constructor(context: Context, membership: Membership, state: ReplicatedState) {
    this.context = context;
    this.membership = membership;
    this.state = state;
    this.nextAudit = context.timer("audit", () => this.audit());
    this.confirmations = context.timer("confirmations", () => this.askLateMembers());
    this.request = context.timer("diverged", () => this.requestRound());
  }

  /** A new membership has a common CIB, which counts as its first change. */
  roundEnded(): void {
    const { context, membership } = this;
    const counting = [...membership.statements].filter(([, s]) => !negotiates(s));
    this.confirmed = new Map(counting.map(([id]) => [id, 1]));
    this.changes = 1;
    this.questions.clear();
    this.audited = undefined;
    this.isNoticed = false;
    const hasPeers = membership.members.length > 1;
    if (hasPeers && membership.isController && isUnderstood("audit", context.level)) {
      this.nextAudit.set(AUDIT_MS);
    } else this.nextAudit.cancel();
  }

  /** A member's copy differs from ours. */
  noticed(nodeId: number, what: "configuration" | "CIB"): void {
    if (this.isNoticed) return;
    this.isNoticed = true;
    const { context } = this;
    const name = this.membership.nameOf(nodeId);
    context.log("error", `The ${what} on ${name} differs from ours: synchronising all members`);
    const sinceMs = context.now - this.requestedAt;
    if (sinceMs > 2 * LONGEST_PAUSE_MS) this.pauseMs = 0;
    this.request.set(Math.max(0, this.pauseMs - sinceMs));
  }

  private requestRound(): void {
    const { context, membership } = this;
    if (!this.isNoticed || !membership.isSynchronised) return;
    this.requestedAt = context.now;
    this.pauseMs = longerPause(this.pauseMs, FIRST_PAUSE_MS, LONGEST_PAUSE_MS);
    context.multicast({ kind: "anew", label: membership.label, diverged: true });
  }

  // --- the whole CIB ---

  private audit(): void {
    const { membership } = this;
    if (!membership.isController) return;
    this.context.multicast({ kind: "audit", label: membership.label });
    this.nextAudit.set(AUDIT_MS);
  }

  onAudit(nodeId: number, audit: Audit): void {
    if (audit.fingerprint !== undefined) {
      const isSame = this.audited === undefined || this.audited === audit.fingerprint;
      if (!isSame) this.noticed(nodeId, "CIB");
      return;
    }
    const { doc, privateDoc } = this.state;
    this.audited = (fingerprint(doc.root) ^ fingerprint(privateDoc.root)) >>> 0;
    if (!this.membership.isController) return;
    this.context.multicast({ ...audit, fingerprint: this.audited });
  }

  // --- members that only count ---

  /** We have applied this many changes in this membership. */
  changed(changes: number): void {
    this.changes = changes;
    if (this.confirmed.size === 0 || this.isWaiting) return;
    this.isWaiting = true;
    this.confirmations.set(CONFIRMATION_MS);
  }

  /** A member has applied this many. */
  onSeen(nodeId: number, upTo: number): void {
    if (this.confirmed.has(nodeId)) this.confirmed.set(nodeId, upTo);
  }

  private askLateMembers(): void {
    this.isWaiting = false;
    if (!this.membership.isSynchronised) return;
    for (const nodeId of this.confirmed.keys()) {
      for (const [key, asked] of this.questions) {
        if (asked.nodeId === nodeId) this.questions.delete(key);
      }
      this.ask({ nodeId, change: this.changes, left: QUESTIONS });
    }
  }

  private ask(question: Question): void {
    const { nodeId, change, left } = question;
    if ((this.confirmed.get(nodeId) ?? change) >= change) return;
    if (left === 0) {
      this.noticed(nodeId, "configuration");
      return;
    }
    const key = this.context.uuid();
    this.questions.set(key, { ...question, left: left - 1 });
    this.context.multicast({ kind: "state-question", to: nodeId, key });
  }

  /** A member has answered, so it has applied everything before the question. */
  onAnswer(key: string): void {
    const question = this.questions.get(key);
    this.questions.delete(key);
    if (question !== undefined) this.ask(question);
  }
}
