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
import { type DeviceConfig, heartbeatOf } from "./conf/device.ts";
import { isSection, withEntries } from "./conf/edit.ts";
import { NEW_CLUSTER_TIMERS } from "./conf/new-cluster.ts";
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
/** From the token timeout of a new cluster on, the ratio is that of a new cluster. */
const PATIENT_TOKENS = NEW_CLUSTER_TIMERS.consensus / NEW_CLUSTER_TIMERS.token;
const STEP_MS = 10;
/** The wait for a watchdog also covers a node whose timers are this much longer than those of the nodes that wait. */
const GRADUAL_FACTOR = 1.4;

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

/** Returns the timeouts with which the quorum device fits a ring that needs `lossMs` to exclude a node. */
export function deviceTimeouts(lossMs: Millis): Pick<DeviceConfig, "timeoutMs" | "syncTimeoutMs"> {
  // The server then gives up on a silent node when the ring does.
  const fittingMs = Math.floor(lossMs / 1.2);
  const timeoutMs = Math.min(MOST_DEVICE_MS, Math.max(LEAST_DEVICE_MS, fittingMs));
  // The device decides only when the other side has its ring, too, which can take two attempts.
  return { timeoutMs, syncTimeoutMs: 2 * Math.max(lossMs, timeoutMs) };
}

/** Returns them as entries of the section `device`. Timers that grow with the nodes get none, as a join would outdate them. */
export function deviceEntries(config: CorosyncConfig): Readonly<Record<string, string>> {
  if (config.totem.consensus === undefined || config.totem.token_coefficient !== 0) return {};
  const { tokenMs, consensusMs } = timersOf(config);
  const { timeoutMs, syncTimeoutMs } = deviceTimeouts(tokenMs + consensusMs);
  return { timeout: `${timeoutMs}`, sync_timeout: `${syncTimeoutMs}` };
}

/** The two timers from which the others follow. */
interface Waits {
  readonly token: Millis;
  readonly consensus: Millis;
}

/** Returns the configuration with the timers that follow from these. */
function withWaits(config: CorosyncConfig, { token, consensus }: Waits): CorosyncConfig {
  const { quorum } = config;
  const derived = { hold: undefined, token_retransmit: undefined };
  const totem = { ...config.totem, ...derived, token, consensus, token_coefficient: 0 };
  if (quorum?.device === undefined) return { ...config, totem };
  const device = { ...quorum.device, ...deviceTimeouts(token + consensus) };
  return { ...config, totem, quorum: { ...quorum, device } };
}

/** Returns the next more patient timers. The row leads through those of a new cluster, so no time is worse than theirs. */
function longer({ token, consensus }: Waits, keepsTwoTokens: boolean): Waits {
  const tokens =
    keepsTwoTokens || token < NEW_CLUSTER_TIMERS.token ? CONSENSUS_TOKENS : PATIENT_TOKENS;
  return consensus < tokens * token
    ? { token, consensus: consensus + STEP_MS }
    : { token: token + STEP_MS, consensus: tokens * (token + STEP_MS) };
}

/** Returns the shortest token timeout that leaves room for the entries that no command changes. */
export function leastTokenMs({ totem }: CorosyncConfig): Millis {
  const { join, send_join, token_retransmits_before_loss_const: retransmits } = totem;
  const ms = Math.max(2 * (join + send_join), LEAST_RETRANSMIT_MS * (retransmits + 1));
  return STEP_MS * Math.ceil(ms / STEP_MS);
}

export interface ChosenTimers {
  /** The time from which they were derived; undefined for those of a new cluster. */
  readonly failoverMs: Millis | undefined;
  readonly config: CorosyncConfig;
  /** For one address. The manager adds the time of further ones. */
  readonly takeoverDelayMs: Millis;
}

export interface FailoverTimers extends ChosenTimers {
  /** The time that they keep: the wanted one, or the least one if that is longer. */
  readonly failoverMs: Millis;
}

/** Returns the timers of a new cluster. */
export function defaultTimers(before: CorosyncConfig): ChosenTimers {
  const config = withWaits(before, NEW_CLUSTER_TIMERS);
  return { failoverMs: undefined, config, takeoverDelayMs: otherSideMs(timersOf(config)) };
}

/**
 * Returns the most patient timers that keep a time.
 * @param keepsTwoTokens `consensus` stays at two token timeouts, also for a long time
 */
export function failoverTimers(
  before: CorosyncConfig,
  wantedMs: Millis,
  selfFencing?: SelfFencingTime,
  addresses = 1,
  keepsTwoTokens = false,
): FailoverTimers {
  const timeWith = (waits: Waits): Millis => {
    const config = withWaits(before, waits);
    const timers = timersOf(config);
    const fencingMs = selfFencing?.(timers.tokenMs + timers.consensusMs) ?? 0;
    const stopsMs = otherSideMs(timers) + furtherStopsMs(addresses);
    return totalMs(failoverSteps(lossTimersOf(config), Math.max(stopsMs, fencingMs), addresses));
  };
  const token = Math.max(
    selfFencing ? LEAST_GUARDED_TOKEN_MS : LEAST_TOKEN_MS,
    leastTokenMs(before),
  );
  let waits: Waits = { token, consensus: CONSENSUS_TOKENS * token };
  const failoverMs = Math.max(wantedMs, 100 * Math.ceil(timeWith(waits) / 100));
  while (timeWith(longer(waits, keepsTwoTokens)) <= failoverMs)
    waits = longer(waits, keepsTwoTokens);
  const config = withWaits(before, waits);
  return { failoverMs, config, takeoverDelayMs: otherSideMs(timersOf(config)) };
}

/** Returns the timers through which a cluster with watchdogs gets from the former ones to these, which come last. */
export function gradualTimers(former: LossTimers, target: ChosenTimers): readonly ChosenTimers[] {
  const timeOf = (timers: LossTimers): Millis =>
    totalMs({ ...failoverSteps(timers, otherSideMs(timers)), deviceMs: 0 });
  const [fromMs, toMs] = [timeOf(former), timeOf(lossTimersOf(target.config))];
  const count = Math.ceil(Math.abs(Math.log(toMs / fromMs) / Math.log(GRADUAL_FACTOR)));
  const steps = Array.from({ length: count - 1 }, (_, at) => {
    const ms = Math.round(fromMs * (toMs / fromMs) ** ((at + 1) / count));
    const step = failoverTimers(target.config, ms, undefined, 1, true);
    // After an interruption, `quorate check` then advises the time that was wanted.
    return { ...step, failoverMs: target.failoverMs ?? step.failoverMs };
  });
  return [...steps, target];
}

/** Returns whether `consensus` is longer than two token timeouts. */
export function hasLongConsensus(config: CorosyncConfig): boolean {
  const { tokenMs, consensusMs } = timersOf(config);
  return consensusMs > CONSENSUS_TOKENS * tokenMs;
}

/** Returns the file with these timers, and without those that were set to fit the former ones. */
export function withFailover(
  children: readonly ConfNode[],
  { failoverMs, config }: ChosenTimers,
): readonly ConfNode[] {
  const { totem, quorum } = config;
  const entries = table<Readonly<Record<string, string | undefined>>>({
    totem: {
      failover: failoverMs?.toString(),
      token: `${totem.token}`,
      token_coefficient: "0",
      consensus: `${totem.consensus}`,
      token_retransmit: undefined,
      hold: undefined,
    },
    interface: { knet_ping_interval: undefined, knet_ping_timeout: undefined },
    device: quorum?.device ? deviceEntries(config) : {},
  });
  const change = (node: ConfNode): ConfNode =>
    isSection(node)
      ? withEntries({ ...node, children: node.children.map(change) }, entries[node.name] ?? {})
      : node;
  return children.map(change);
}
