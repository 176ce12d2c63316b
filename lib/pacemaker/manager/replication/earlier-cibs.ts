/**
 * The CIBs that other nodes may still have. The ring goes on delivering for a moment after a cut, and neither side can tell which of
 * those changes the other has heard. So both go by what was confirmed (BEHAVIOUR.md "Changes during a cut").
 */
import type { Millis } from "../../../base/core.ts";
import type { CibDoc } from "../../cib/document.ts";
import type { Context } from "../members/context.ts";
import type { Membership } from "../members/membership.ts";
import type { MessageOf } from "../values/messages.ts";
import { votesOf } from "../values/votes.ts";

/** Each takes the reading of a status when a node is lost, which delays the failover. The oldest and the newest ones stay. */
const MOST = 8;

/** The number of a change in this membership. Those of the configuration and those of the status are counted separately. */
type Position = Pick<MessageOf<"seen">, "upTo" | "switches">;

interface Replaced extends Position {
  readonly doc: CibDoc;
  /** The members that have not confirmed the change. */
  readonly behind: Set<number>;
}

interface SharedCib {
  readonly doc: CibDoc;
  /** By then, a controller has begun the stops. Later ones must not stop what an administrator has started since. */
  readonly until: Millis;
  /** The last plan went by it. Its stops can outlast that time. */
  isFollowed: boolean;
}

export class EarlierCibs {
  private lastShared: SharedCib | undefined;
  /** The oldest first. */
  private replaced: readonly Replaced[] = [];
  private switches = 0;

  constructor(
    private readonly context: Context,
    private readonly membership: Membership,
  ) {}

  /** The CIB before the first change that a quorum may lack, for a short time after this side has lost its own. */
  get shared(): CibDoc | undefined {
    const last = this.lastShared;
    return last && (last.isFollowed || this.context.now < last.until) ? last.doc : undefined;
  }

  /** The change of the configuration with this number has replaced a CIB. */
  configured(before: CibDoc, upTo: number): void {
    this.add(before, { upTo });
  }

  /** A ticket or a transient attribute `maintenance` has changed. */
  switched(before: CibDoc): void {
    const { context, membership } = this;
    const position = { upTo: 0, switches: ++this.switches };
    this.add(before, position);
    context.multicast({ kind: "seen", label: membership.label, ...position });
  }

  private add(doc: CibDoc, position: Position): void {
    if (this.membership.quorate !== true && this.shared === undefined) this.share(doc);
    const behind = new Set(
      this.membership.members.filter((id) => id !== this.context.config.nodeId),
    );
    if (behind.size === 0) return;
    const all = [...this.replaced, { doc, ...position, behind }];
    this.replaced = all.length > MOST ? all.toSpliced(1, 1) : all;
  }

  /** A member has confirmed a change, and with it all earlier ones. */
  onSeen(nodeId: number, { upTo, switches }: Position): void {
    const last = this.replaced.findLastIndex((one) =>
      one.switches === undefined ? one.upTo <= upTo : one.switches <= (switches ?? 0),
    );
    for (const { behind } of this.replaced.slice(0, last + 1)) behind.delete(nodeId);
    this.replaced = this.replaced.filter(({ behind }) => behind.size > 0);
  }

  /** Returns the CIBs that a node may have instead of ours. */
  of(nodeId: number): readonly CibDoc[] {
    return this.replaced.flatMap(({ doc, behind }) => (behind.has(nodeId) ? doc : []));
  }

  /** This membership ends. A change that a quorum has confirmed is known on any side that has one. */
  membershipEnds(): void {
    const { membership } = this;
    if (membership.quorate !== true) return;
    const { votes, neededVotes = Infinity } = this.context.votes;
    const isUnshared = ({ behind }: Replaced): boolean => {
      const informed = membership.members.filter((id) => !behind.has(id));
      return votesOf(informed, votes) < neededVotes;
    };
    const first = this.replaced.find(isUnshared);
    if (first !== undefined) this.share(first.doc);
  }

  private share(doc: CibDoc): void {
    const { now, lossMs } = this.context;
    this.lastShared = { doc, until: now + 2 * lossMs, isFollowed: false };
  }

  /** A plan begins, which goes by the shared CIB or by ours. */
  planBegins(followsShared: boolean): void {
    if (this.lastShared !== undefined) this.lastShared.isFollowed = followsShared;
  }

  /** All members have adopted the same CIB, and the other nodes have been judged. */
  roundEnded(): void {
    this.replaced = [];
    this.switches = 0;
  }

  /** A quorum has our CIB, or the difference no longer matters. */
  forgetShared(): void {
    this.lastShared = undefined;
  }
}
