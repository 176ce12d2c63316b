/** What a failover allows an address or route, for a plan and its agent. Those of a group take turns. */

/** On the node that gives it up. */
export const ADDRESS_STOP_MS = 300;
/** On the node that takes it. */
export const ADDRESS_START_MS = 400;

/** So many addresses without an order fit into those times, with our own agent. */
export const ADDRESSES_AT_ONCE = 4;

/** Returns how much longer than one address so many need to stop. */
export const furtherStopsMs = (addresses: number): number => (addresses - 1) * ADDRESS_STOP_MS;

/** The timers of a ring that decide how late a node notices that it is cut off. */
export interface CutOffTimers {
  readonly tokenMs: number;
  readonly holdMs: number;
  readonly joinMs: number;
}

/**
 * Returns how long after the others' new ring a node that is cut off can still have an address: the
 * default of `takeover-delay`. At worst it has seen the token last, and gets no ring of its own, as
 * over a link that works one way. It then gives up a token timeout and a join timeout later than
 * the others (lib/corosync/ring-watch.ts). A quorum device adds nothing: the wait begins with its
 * vote, which the loser has dropped by then.
 */
export function otherSideMs({ holdMs, tokenMs, joinMs }: CutOffTimers): number {
  return holdMs + tokenMs + joinMs + ADDRESS_STOP_MS;
}
