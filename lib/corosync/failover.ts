/**
 * How long it takes until a lost host's address answers elsewhere, and which timers keep a given
 * time (docs/reference/timers.md). They do not depend on the number of nodes, so a join changes nothing.
 */
import {
  ADDRESS_START_MS,
  type CutOffTimers,
  furtherStopsMs,
  otherSideMs,
} from "../base/address-times.ts";
import type { Millis } from "../base/core.ts";
import { table } from "../base/table.ts";
import type { CorosyncConfig } from "./conf/config.ts";
import { heartbeatOf } from "./conf/device.ts";
import { isSection, withEntries } from "./conf/edit.ts";
import type { ConfNode } from "./conf/tree.ts";
import { pingTimers, timersOf } from "./settings.ts";

/** corosync-qnetd's default for how many heartbeats it keeps the vote of a silent node. */
const SILENT_HEARTBEATS = 1.5;
/** The timeout that gives the shortest heartbeat that a server accepts. */
const LEAST_DEVICE_MS = 1250;
/** After a reset of its host, a server waits only for votes of this length to expire. */
const MOST_DEVICE_MS = 10_000;
const LEAST_TOKEN_MS = 300;
/** With self-fencing, a pause that loses a node also resets it. */
const LEAST_GUARDED_TOKEN_MS = 1000;
const LEAST_RETRANSMIT_MS = 30;
/**
 * The token timeout counts twice in a takeover, and a paused host needs most of one to get its
 * links back. So a long consensus survives a longer pause than corosync's 1.2 tokens would.
 */
const CONSENSUS_TOKENS = 2;
const STEP_MS = 10;

/** Returns how long sbd or a watchdog needs, if the ring needs `lossMs` to exclude a node. */
export type SelfFencingTime = (lossMs: Millis) => Millis;

/** The steps of a failover at their longest, in their order. */
export interface FailoverSteps {
  readonly tokenMs: Millis;
  readonly consensusMs: Millis;
  /** What the quorum device needs beyond these two. */
  readonly deviceMs: Millis;
  readonly waitMs: Millis;
  readonly startMs: Millis;
}

/** The timers by which a lost host is noticed. */
export interface LossTimers extends CutOffTimers {
  readonly consensusMs: Millis;
  /** That of the quorum device, if there is one. */
  readonly heartbeatMs?: Millis | undefined;
}

export function lossTimersOf(config: CorosyncConfig): LossTimers {
  const { tokenMs, consensusMs, holdMs, joinMs } = timersOf(config);
  const device = config.quorum?.device;
  return { tokenMs, consensusMs, holdMs, joinMs, heartbeatMs: device && heartbeatOf(device) };
}

/** Returns the steps if the cluster waits this long for the other side, and then starts so many addresses. */
export function failoverSteps(
  { tokenMs, consensusMs, heartbeatMs = 0 }: LossTimers,
  waitMs: Millis,
  addresses = 1,
): FailoverSteps {
  const deviceMs = Math.max(0, SILENT_HEARTBEATS * heartbeatMs - tokenMs - consensusMs);
  return { tokenMs, consensusMs, deviceMs, waitMs, startMs: addresses * ADDRESS_START_MS };
}

export const totalMs = (steps: FailoverSteps): Millis =>
  Object.values(steps).reduce((sum, ms) => sum + ms, 0);

/** Returns the longest pause after which a host is still a member. */
export function survivedPauseMs(config: CorosyncConfig): Millis {
  const { tokenMs, consensusMs, holdMs, joinMs, sendJoinMs } = timersOf(config);
  const { pingIntervalMs, pongCount } = pingTimers(config.totem.interfaces[0], tokenMs);
  const linkMs = config.totem.transport === "knet" ? (pongCount + 1) * pingIntervalMs : 0;
  return Math.max(0, tokenMs + consensusMs - holdMs - linkMs - 2 * joinMs - sendJoinMs);
}

/** Returns the configuration with the timers that follow from this token timeout. */
function withToken(config: CorosyncConfig, token: Millis): CorosyncConfig {
  const { quorum } = config;
  const consensus = CONSENSUS_TOKENS * token;
  const derived = { hold: undefined, token_retransmit: undefined };
  const totem = { ...config.totem, ...derived, token, consensus, token_coefficient: 0 };
  if (quorum?.device === undefined) return { ...config, totem };
  // The server then gives up on a silent node when the ring does.
  const fittingMs = Math.floor((token + consensus) / 1.2);
  const timeoutMs = Math.min(MOST_DEVICE_MS, Math.max(LEAST_DEVICE_MS, fittingMs));
  // The device decides only when the other side has its ring, too, which can take two attempts.
  const syncTimeoutMs = 2 * Math.max(token + consensus, timeoutMs);
  const device = { ...quorum.device, timeoutMs, syncTimeoutMs };
  return { ...config, totem, quorum: { ...quorum, device } };
}

export interface FailoverTimers {
  /** The time that they keep: the wanted one, or the least one if that is longer. */
  readonly failoverMs: Millis;
  readonly config: CorosyncConfig;
  /** For one address. The manager adds the time of further ones. */
  readonly takeoverDelayMs: Millis;
}

/** Returns the most patient timers that keep a time. */
export function failoverTimers(
  before: CorosyncConfig,
  wantedMs: Millis,
  selfFencing?: SelfFencingTime,
  addresses = 1,
): FailoverTimers {
  const timeWith = (token: Millis): Millis => {
    const config = withToken(before, token);
    const timers = timersOf(config);
    const fencingMs = selfFencing?.(timers.tokenMs + timers.consensusMs) ?? 0;
    const stopsMs = otherSideMs(timers) + furtherStopsMs(addresses);
    return totalMs(failoverSteps(lossTimersOf(config), Math.max(stopsMs, fencingMs), addresses));
  };
  const { join, send_join, token_retransmits_before_loss_const: retransmits } = before.totem;
  let token = Math.max(
    selfFencing ? LEAST_GUARDED_TOKEN_MS : LEAST_TOKEN_MS,
    2 * (join + send_join),
    LEAST_RETRANSMIT_MS * (retransmits + 1),
  );
  const failoverMs = Math.max(wantedMs, 100 * Math.ceil(timeWith(token) / 100));
  while (timeWith(token + STEP_MS) <= failoverMs) token += STEP_MS;
  const config = withToken(before, token);
  return { failoverMs, config, takeoverDelayMs: otherSideMs(timersOf(config)) };
}

/** Returns the file with these timers, and without those that were set to fit the former ones. */
export function withFailover(
  children: readonly ConfNode[],
  { failoverMs, config: { totem, quorum } }: FailoverTimers,
): readonly ConfNode[] {
  const entries = table<Readonly<Record<string, string | undefined>>>({
    totem: {
      failover: `${failoverMs}`,
      token: `${totem.token}`,
      token_coefficient: "0",
      consensus: `${totem.consensus}`,
      token_retransmit: undefined,
      hold: undefined,
    },
    interface: { knet_ping_interval: undefined, knet_ping_timeout: undefined },
    device: quorum?.device
      ? { timeout: `${quorum.device.timeoutMs}`, sync_timeout: `${quorum.device.syncTimeoutMs}` }
      : {},
  });
  const change = (node: ConfNode): ConfNode =>
    isSection(node)
      ? withEntries({ ...node, children: node.children.map(change) }, entries[node.name] ?? {})
      : node;
  return children.map(change);
}
