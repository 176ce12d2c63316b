/**
 * Says when the hook of a service must tell its provider again where the addresses are. A node that was out of sight may have taken the
 * route, and no trace of that need be left when it returns, if it ever does. So only the membership counts, never a second copy.
 */
import type { Millis } from "../../../base/core.ts";

/** A stale copy is stopped meanwhile, so that its hook does not take the route back. */
export const AFTER_MEETING_MS = 5000;
const MINUTE_MS = 60_000;
/** While a node is missing, the pauses double up to this one: in a split, each repeat breaks the connections to the other side. */
const LONGEST_PAUSE_MINUTES = 15;

export class HookRepeats {
  private round = { at: 0, name: "", present: 0, isWhole: true, hasShrunk: false };

  /** @param name differs from that of each earlier round, also of an earlier manager */
  roundEnded(now: Millis, name: string, present: number, configured: number): void {
    const hasShrunk = present < this.round.present;
    this.round = { at: now, name, present, isWhole: present >= configured, hasShrunk };
  }

  /** Returns a text that changes whenever a repeat is due; "" while none may begin. The agent remembers the one for which it has run. */
  occasion(now: Millis): string {
    const { at, name, isWhole, hasShrunk } = this.round;
    // Right after a split, the other side takes over, and must keep the route if this one is the side that nobody reaches.
    if (now < at + (hasShrunk ? MINUTE_MS : AFTER_MEETING_MS)) return "";
    if (isWhole) return name;
    const minutes = (now - at) / MINUTE_MS;
    const doublings = Math.floor(Math.log2(1 + Math.min(minutes, LONGEST_PAUSE_MINUTES)));
    return `${name}+${doublings + Math.floor(minutes / LONGEST_PAUSE_MINUTES)}`;
  }
}
