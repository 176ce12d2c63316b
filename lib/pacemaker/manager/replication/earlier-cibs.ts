/**
 * The CIBs that a member may still have. The ring goes on delivering for a moment after a node is cut off, and the others cannot tell
 * which of those changes it has heard. So a lost node is judged by each CIB since the last change that it has confirmed.
 */
import type { Millis } from "../../../base/core.ts";
import type { CibDoc } from "../../cib/document.ts";
import type { Context } from "../members/context.ts";
import type { Membership } from "../members/membership.ts";
import type { Ballot } from "./cib/ballot.ts";
import type { Silence } from "./silence.ts";

/** Each takes the reading of a status when its node is lost, which delays the failover. The oldest and the newest ones stay. */
const MOST = 8;

interface Replaced {
  readonly doc: CibDoc;
  readonly at: Millis;
  /** The number under which members report the change on disk; undefined for a change of the status. */
  readonly change: number | undefined;
}

export class EarlierCibs {
  /** By node id, the oldest first. */
  private readonly replaced = new Map<number, readonly Replaced[]>();

  constructor(
    private readonly context: Context,
    private readonly membership: Membership,
    private readonly ballot: Ballot,
    private readonly silence: Silence,
  ) {}

  /** A change that can alter what a node does without quorum has replaced this CIB. */
  add(doc: CibDoc, change?: number): void {
    const { now, config } = this.context;
    const one = { doc, at: now, change };
    for (const nodeId of this.membership.members.filter((id) => id !== config.nodeId)) {
      const all = [...this.unconfirmedBy(nodeId), one];
      this.replaced.set(nodeId, all.length > MOST ? all.toSpliced(1, 1) : all);
    }
  }

  /** Returns the CIBs that a node may have instead of ours. */
  of(nodeId: number): readonly CibDoc[] {
    return this.unconfirmedBy(nodeId).map(({ doc }) => doc);
  }

  /** All members have adopted the same CIB, and the other nodes have been judged. */
  roundEnded(): void {
    this.replaced.clear();
  }

  /** A failing disk reports nothing, nor does any for the status. But a node that cannot hear does not stay in the ring for long. */
  private unconfirmedBy(nodeId: number): readonly Replaced[] {
    const { ballot, context, silence } = this;
    const all = this.replaced.get(nodeId) ?? [];
    const heardAt = silence.heardAsMember.get(nodeId) ?? Number.NEGATIVE_INFINITY;
    const isConfirmed = ({ at, change }: Replaced): boolean =>
      heardAt > at + context.lossMs || (change !== undefined && ballot.hasReported(nodeId, change));
    return all.slice(all.findLastIndex(isConfirmed) + 1);
  }
}
