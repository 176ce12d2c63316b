/**
 * Without fencing, the majority does not know whether a lost node is off. The lost node notices its isolation a little later than
 * the majority does, and needs a moment to stop its resources. So for a while, the majority only continues what runs in its own
 * partition, and starts nothing that may still run in the other one, as with no-quorum-policy=freeze. This takes as long as the
 * token timeout, or the cluster option `takeover-delay`; 0 means to take over at once.
 *
 * There is no delay for nodes that left cleanly, or if the other side would not stop anyway.
 */

import type { Millis } from "../../../base/core.ts";
import { listText } from "../../../base/list-text.ts";
import { attr } from "../../../base/xml/node.ts";
import type { CibDoc } from "../../cib/document.ts";
import type { VotesKnown } from "../api.ts";
import { nodeState } from "../cib/status.ts";
import type { Context, Timer } from "../context.ts";
import type { Membership } from "../membership.ts";

export class Takeover {
  private readonly context: Context;
  private readonly membership: Membership;
  /** Lost nodes, and until when each has time to stop its resources. */
  private readonly deadlines = new Map<number, Millis>();
  private delayMs: Millis = 0;
  private logged: readonly number[] = [];
  private readonly deadline: Timer;

  /** @param trigger gets the reason for the log, and the cause for the history */
  constructor(
    context: Context,
    membership: Membership,
    trigger: (reason: string, cause: string) => void,
  ) {
    this.context = context;
    this.membership = membership;
    this.deadline = context.timer("takeover", () => {
      const names = this.timedOut().map((id) => membership.nameOf(id));
      trigger("Takeover delay expired", `${listText(names)} gone`);
    });
  }

  /** Lost nodes that still have time to stop; our statement passes them on to the next membership. */
  get waiting(): readonly number[] {
    return [...this.deadlines.keys()].sort((a, b) => a - b);
  }

  /** Lost nodes for which the last plan has waited, and until when they have time. */
  get holding(): ReadonlyMap<number, Millis> {
    return new Map([...this.deadlines].filter(([id]) => this.logged.includes(id)));
  }

  /** Returns whether this partition may start what lost nodes may still be running. Logs each node that it waits for once. */
  isAllowed(quorate: boolean, quorum: VotesKnown): boolean {
    const waiting = quorate && otherSideStops(quorum) ? this.waiting : [];
    this.logWaiting(waiting.filter((id) => !this.logged.includes(id)));
    this.logged = waiting;
    return waiting.length === 0;
  }

  private logWaiting(ids: readonly number[]): void {
    if (ids.length === 0) return;
    const names = ids.map((id) => this.membership.nameOf(id)).join(" ");
    this.context.log(
      "notice",
      `Lost contact with ${names}: waiting ${this.delayMs / 1000} s (takeover-delay) before starting resources that ran there, ` +
        "so that they can stop first",
    );
  }

  /** A membership is synchronised: checks which nodes are lost. */
  watch(doc: CibDoc): void {
    const { options, ringTimers } = this.context;
    this.delayMs = options.takeoverDelayMs ?? ringTimers.tokenMs;
    for (const id of this.membership.ringMembers) this.deadlines.delete(id);
    if (this.delayMs > 0 && !options.fencingEnabled) {
      for (const id of this.membership.lost) {
        if (this.deadlines.has(id) || this.leftCleanly(doc, id)) continue;
        this.deadlines.set(id, this.context.now + this.delayMs);
      }
    }
    this.arm();
  }

  private leftCleanly(doc: CibDoc, id: number): boolean {
    const uname = this.membership.uname(id);
    if (uname === undefined) return false;
    const state = nodeState(doc, this.context.cibName(id, uname).id);
    return state !== undefined && attr(state, "expected") === "down";
  }

  private arm(): void {
    if (this.deadlines.size === 0) {
      this.deadline.cancel();
      return;
    }
    const next = Math.min(...this.deadlines.values());
    this.deadline.set(Math.max(0, next - this.context.now));
  }

  /** A lost node is off: stops waiting for it. */
  confirmedOff(nodeId: number): void {
    this.deadlines.delete(nodeId);
    this.arm();
  }

  /** Returns the nodes that have no more time. */
  private timedOut(): readonly number[] {
    const ids = [...this.deadlines].flatMap(([id, at]) => (at <= this.context.now ? id : []));
    for (const id of ids) this.deadlines.delete(id);
    this.arm();
    return ids;
  }
}

/** Returns whether a lost partition stops its resources: only if two partitions cannot both have quorum. */
export function otherSideStops({ neededVotes, expectedVotes }: VotesKnown): boolean {
  if (neededVotes === undefined || expectedVotes === undefined) return true;
  return 2 * neededVotes > expectedVotes;
}
