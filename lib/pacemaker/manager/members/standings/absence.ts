/**
 * Determines how long a lost node has been without quorum for certain: the time since any present member last saw it, while this
 * side has had quorum. Each member states how long it has not seen each lost node, and the shortest time counts, because a member
 * that has just joined may have been together with that node a moment ago.
 */
import type { Millis } from "../../../../base/core.ts";
import type { Context } from "../context.ts";
import type { Membership } from "../membership.ts";

export class Absence {
  private readonly since = new Map<number, Millis>();
  private ring = "";
  /** When this membership gained quorum; used for nodes that have never been seen. */
  private calmSince: Millis | undefined;
  /** The nodes of the last ring, if it had no quorum. */
  private minority: readonly number[] | undefined;
  /** When a ring without quorum last took in further nodes. */
  private mergedAt: Millis = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly context: Context,
    private readonly membership: Membership,
  ) {}

  /** A membership begins; called before `stated` is used for our statement. */
  begin(): void {
    for (const id of this.membership.ringMembers) this.since.delete(id);
  }

  /** Nodes that we have not seen, and for how many milliseconds; for our statement. */
  get stated(): readonly (readonly [nodeId: number, ms: Millis])[] {
    return [...this.since].map(([id, at]) => [id, Math.floor(this.context.now - at)] as const);
  }

  /** All statements of a membership have been delivered. */
  resume(): void {
    this.calmSince = undefined;
    const { members, ringId, withoutManager } = this.membership;
    const all = members.map((id) => new Map(this.membership.statementOf(id)?.absent));
    // A node without a manager makes no statement, and may have been with the lost node until now.
    const isSilent = withoutManager.length > 0 && ringId !== this.ring;
    this.ring = ringId;
    for (const [id, at] of [...this.since]) {
      const shortest = Math.min(...all.map((stated) => stated.get(id) ?? 0));
      const since = isSilent ? this.context.now : this.context.now - shortest;
      this.since.set(id, Math.max(at, since));
    }
  }

  /** It is now known whether this membership has quorum. If not, a lost node may have it. */
  quorumKnown(isQuorate: boolean): void {
    const { minority, membership } = this;
    if (minority && membership.ringMembers.some((id) => !minority.includes(id)))
      this.mergedAt = this.context.now;
    this.minority = isQuorate ? undefined : membership.ringMembers;
    if (!isQuorate) {
      this.since.clear();
      this.calmSince = undefined;
    } else {
      this.calmSince ??= this.context.now;
      for (const [id] of this.membership.names) {
        const isHere = this.membership.ringMembers.includes(id);
        if (!isHere && !this.since.has(id)) this.since.set(id, this.context.now);
      }
    }
  }

  /**
   * For how much longer the lost nodes can be expected back. When a failed network works again, as after the reboot of a switch, the nodes
   * find each other one by one. Their links take half a token timeout to come up, and their rings a moment more to merge.
   */
  get expectedForMs(): Millis {
    const { now, ringTimers } = this.context;
    return Math.max(0, Math.ceil(this.mergedAt + ringTimers.tokenMs - now));
  }

  /** Returns since when a node has been without quorum. @param nodeId undefined if it was never seen */
  inquorateSince(nodeId: number | undefined): Millis | undefined {
    return nodeId === undefined ? this.calmSince : this.since.get(nodeId);
  }

  /** Returns for how long that is so; 0 if it is not known, or the node could be on the ring. */
  of(nodeId: number | undefined): Millis {
    const mayBeHere = nodeId === undefined && this.membership.withoutManager.length > 0;
    const since = mayBeHere ? undefined : this.inquorateSince(nodeId);
    return since === undefined ? 0 : this.context.now - since;
  }
}
