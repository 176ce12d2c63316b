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
    consensusMs: given.consensus ?? Math.trunc(1.2 * tokenMs),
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
