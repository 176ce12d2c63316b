/** Calculates the ring's timers from corosync.conf (PROTOCOL.md "Timers"). All times are in milliseconds. */
import { lazy } from "../../base/lazy.ts";
import { type Values, valuesOf } from "../conf/entry.ts";
import { totemEntries } from "../conf/schema.ts";
import type { TotemTimers } from "./api.ts";

/** Settings from corosync.conf, by entry name; missing entries get their defaults. */
export type TimerOptions = Partial<Values<typeof totemEntries>> & {
  /** Number of nodes in the nodelist; 0 without one. */
  readonly nodes?: number;
  readonly legacy?: boolean;
};

const defaults = lazy(() => valuesOf(totemEntries, []));

/** Kernel clock ticks per second, from which the originals calculate the hold time. */
const TICKS_PER_SECOND = 100;

/** corosync's default for `consensus`. */
export const usualConsensusMs = (tokenMs: number): number => Math.trunc(1.2 * tokenMs);

/**
 * Differs: the originals use any value. With one that is not above the token timeout, as after only `token` was raised,
 * nodes that gather for another reason drop a host before it has missed the token: it is fenced for a short pause, or
 * still runs the services that the others start. Two nodes have no third one that could give such a reason.
 */
function consensusMs(written: number | undefined, tokenMs: number, nodes: number): number {
  const isSafe = written !== undefined && (written > tokenMs || nodes === 2);
  return isSafe ? written : usualConsensusMs(tokenMs);
}

export function totemTimers(options: TimerOptions = {}): TotemTimers {
  const { nodes = 0, legacy = false, ...explicit } = options;
  const given = { ...defaults(), ...explicit };
  const { token = legacy ? 1000 : 3000, token_coefficient = legacy ? 0 : 650 } = given;
  const tokenMs = token + Math.max(0, nodes - 2) * token_coefficient;
  const transmissions = given.token_retransmits_before_loss_const + 0.2;
  const { token_retransmit: tokenRetransmitMs = Math.trunc(tokenMs / transmissions) } = given;
  return {
    tokenMs,
    tokenRetransmitMs,
    holdMs: given.hold ?? Math.trunc(tokenRetransmitMs * 0.8 - 1000 / TICKS_PER_SECOND),
    tokenWarningPercent: given.token_warning ?? (legacy ? 0 : 75),
    joinMs: given.join,
    sendJoinMs: given.send_join,
    cancelsHold: given.cancel_token_hold_on_retransmit,
    consensusMs: consensusMs(given.consensus, tokenMs, nodes),
    mergeMs: given.merge,
    downcheckMs: given.downcheck,
    failRecvConst: given.fail_recv_const,
    seqnoUnchangedConst: given.seqno_unchanged_const,
    missCountConst: given.miss_count_const,
    windowSize: given.window_size,
    maxMessages: given.max_messages,
    netMtu: given.netmtu ?? 1500,
  };
}
