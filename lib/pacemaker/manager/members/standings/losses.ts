/**
 * What a node that is away will do by itself. It hears of no later change of the configuration or the votes, so that is settled when it
 * is lost. Members pass it on in their statements, because the next controller may not have seen the loss.
 */
import type { RingSeq } from "../../../../wire/ring-seq.ts";
import type { CibDoc } from "../../../cib/document.ts";
import type { Statement } from "../../values/messages.ts";
import { optionsOf } from "../../values/settings.ts";
import { otherSideStops } from "../../values/votes.ts";
import type { Context } from "../context.ts";
import type { Membership } from "../membership.ts";

export interface Loss {
  /** It has no quorum while we have, and stops its services then. */
  readonly stops: boolean;
}

interface SettledLoss extends Loss {
  /** The last ring in which a member was with it; 0 if none ever was. */
  readonly ringSeq: bigint;
}

function merged(ours: SettledLoss | undefined, theirs: SettledLoss): SettledLoss {
  if (ours === undefined || theirs.ringSeq > ours.ringSeq) return theirs;
  if (ours.ringSeq > theirs.ringSeq) return ours;
  return { ...ours, stops: ours.stops && theirs.stops };
}

export class Losses {
  /** By CIB id. */
  private readonly known = new Map<string, SettledLoss>();

  constructor(
    private readonly context: Context,
    private readonly membership: Membership,
  ) {}

  /** What a node would do if it were lost now. */
  get present(): Loss {
    const { options, votes } = this.context;
    return { stops: options.stopsWithoutQuorum && otherSideStops(votes) };
  }

  of(id: string): Loss | undefined {
    return this.known.get(id);
  }

  /** A node has left the ring with this number. @param earlier the CIBs that it may have instead of ours */
  lost(id: string, ringSeq: RingSeq, earlier: readonly CibDoc[]): void {
    const now = this.context.instant();
    const stops =
      this.present.stops &&
      this.known.get(id)?.stops !== false &&
      earlier.every((doc) => optionsOf(doc, now).stopsWithoutQuorum);
    this.known.set(id, { stops, ringSeq: BigInt(ringSeq) });
  }

  /** No member knows what a node has: the configuration with which the cluster first has quorum is the best guess. */
  unseen(id: string): void {
    if (!this.known.has(id)) this.known.set(id, { ...this.present, ringSeq: 0n });
  }

  /** A node that is back has published its history. Only that shows that it has adopted our CIB. */
  published(id: string): void {
    this.known.delete(id);
  }

  /** Forgets all other nodes: they are off or removed. */
  keep(ids: readonly string[]): void {
    for (const id of this.known.keys()) if (!ids.includes(id)) this.known.delete(id);
  }

  get stated(): Pick<Statement, "losses"> {
    const losses = [...this.known].map(([id, { ringSeq, stops }]) => ({
      id,
      ringSeq: String(ringSeq),
      stops,
    }));
    return losses.length > 0 ? { losses } : {};
  }

  /** All statements of a membership have been delivered. */
  resume(): void {
    const { membership, known } = this;
    const stated = membership.members.flatMap((id) => membership.statementOf(id)?.losses ?? []);
    for (const { id, ringSeq, stops } of stated)
      known.set(id, merged(known.get(id), { ringSeq: BigInt(ringSeq), stops }));
  }
}
