/**
 * Says when the hook of a service must tell its provider again where the addresses are. A node that was out of sight may have taken the
 * route, and no trace of that need be left when it returns, if it ever does. So only the membership counts, never a second copy.
 */
import type { Millis } from "../../../base/core.ts";
import type { Context } from "../context.ts";
import type { Membership } from "../membership.ts";
import { recordedIn } from "../standings/standing.ts";
import type { Standings } from "../standings/standings.ts";
import { nodeState } from "../status-section.ts";

/** A stale copy is stopped meanwhile, so that its hook does not take the route back. */
export const AFTER_MEETING_MS = 5000;
const MINUTE_MS = 60_000;
/** While a node is lost, the pauses double up to this one: in a split, each repeat breaks the connections to the other side. */
const LONGEST_PAUSE_MINUTES = 15;

const isAnyLost = (standings: Standings): boolean =>
  standings.in("unseen", "lost", "unclean", "presumed-down").some(({ place }) => place === "away");

export class HookRepeats {
  /** The last round before which the route may have been taken. */
  private round: { name: string; at: Millis; from: Millis; standings: Standings } | undefined;

  constructor(private readonly context: Context) {}

  roundEnded(membership: Membership, standings: Standings): void {
    const { now, doc } = this.context;
    const statements = [...membership.statements];
    const isUp = (id: string): boolean => recordedIn(nodeState(doc, id)) === "up";
    const wasApart = (a: number, b: number): boolean =>
      !membership.statementOf(a)?.joined.some(([id]) => id === b);
    const self = membership.self.nodeId;
    const wasOutOfSight = statements.some(
      ([id, { fresh, uname, isServing, losses = [] }]) =>
        losses.some((loss) => isUp(loss.id)) ||
        // A manager that has left cleanly is recorded as down until its successor publishes its state.
        (fresh && isUp(this.context.cibName(id, uname).id)) ||
        (isServing && wasApart(id, self) && !membership.statementOf(self)?.fresh),
    );
    if (!wasOutOfSight && !isAnyLost(standings)) return;
    const isMeeting = statements.some(([id]) => wasApart(id, self) || wasApart(self, id));
    const from = Math.max(this.round?.from ?? 0, now + (isMeeting ? AFTER_MEETING_MS : 0));
    this.round = { name: `${this.context.epoch()}`, at: now, from, standings };
  }

  /**
   * Returns a text that changes whenever a repeat is due; "" while none may begin. The agent remembers the one for which it has run.
   * @param isStart the hook runs anyway
   */
  occasion(isStart: boolean): string {
    const { now } = this.context;
    if (this.round === undefined || (now < this.round.from && !isStart)) return "";
    const { name, at, standings } = this.round;
    if (!isAnyLost(standings)) return name;
    const minutes = (now - at) / MINUTE_MS;
    const doublings = Math.floor(Math.log2(1 + Math.min(minutes, LONGEST_PAUSE_MINUTES)));
    return `${name}+${doublings + Math.floor(minutes / LONGEST_PAUSE_MINUTES)}`;
  }
}
