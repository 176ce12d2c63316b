/** Derives from corosync.conf what each part of the process needs: timers, vote settings, keys of the configuration map. */

import { limits } from "../base/limits.ts";
import type { CmapValue } from "../wire/cmap.ts";
import { services } from "../wire/service.ts";
import type { CorosyncOptions } from "./api.ts";
import type { CorosyncConfig } from "./conf/config.ts";
import { deviceVotes } from "./conf/device.ts";
import { type ConfKey, configKeys, UNLISTED_QUORUM_KEY } from "./conf/keys.ts";
import { hasNodelist } from "./conf/nodes.ts";
import type { InterfaceConfig } from "./conf/totem.ts";
import type { DeviceSettings } from "./quorum/device.ts";
import { LEGACY_FIRST_EXPECTED } from "./quorum/tally.ts";
import type { VotequorumOptions } from "./quorum/votequorum.ts";
import type { TotemTimers } from "./totem/api.ts";
import { totemTimers } from "./totem/timers.ts";
import type { MtuSettings } from "./totem/transport/path-mtu.ts";

/** knet fragments the ring's datagrams itself. */
const KNET_MTU = 65_536;
const SMALLEST_MTU = 256;
/** The most that encryption adds to a datagram: IV, padding and the longest hash. */
const SEAL_BYTES = 16 + 16 + 64;

export function timersOf({ totem, nodes, form }: CorosyncConfig): TotemTimers {
  const isKnet = totem.transport === "knet";
  const netmtu = totem.netmtu ?? (isKnet ? KNET_MTU : undefined);
  const timers = totemTimers({ ...totem, netmtu, nodes: nodes.length, legacy: form === "legacy" });
  if (isKnet || totem.encryption.hash === "none") return timers;
  return { ...timers, netMtu: Math.max(SMALLEST_MTU, timers.netMtu - SEAL_BYTES) };
}

/** Returns the path of the file that stores the ring sequence, 8 bytes. */
export function ringIdPath(config: CorosyncConfig, nodeId: number): string {
  return `${config.system.state_dir}/ringid_${nodeId}`;
}

/** Returns the path of the file that stores the expected votes, 4 bytes; undefined if they are not stored. */
export function expectedVotesPath(config: CorosyncConfig): string | undefined {
  if (config.form === "legacy") return `${config.system.state_dir}/expected_votes`;
  return config.quorum?.expected_votes_tracking === true
    ? `${config.system.state_dir}/ev_tracking`
    : undefined;
}

const NO_EXTRAS = {
  twoNode: false,
  waitForAll: false,
  lastManStanding: false,
  lastManStandingWindowMs: 0,
  autoTieBreaker: false,
  autoTieBreakerNode: "lowest",
  allowDownscale: false,
  expectedVotesTracking: false,
} as const;

/**
 * Returns the expected votes from disk, or 0 if they are not credible. The number only ever grows, and any member can
 * set it. One that exceeds the votes of a full ring must be wrong, and would prevent quorum forever, whatever is
 * restarted.
 */
function credibleVotes({ config, storedExpectedVotes }: CorosyncOptions): number {
  const most =
    limits.ringMembers *
    Math.max(1, config.quorum?.votes ?? 1, ...config.nodes.map((node) => node.votes));
  return storedExpectedVotes === undefined || storedExpectedVotes > most ? 0 : storedExpectedVotes;
}

function deviceOf({ quorum, nodes }: CorosyncConfig): DeviceSettings | undefined {
  const device = quorum?.device;
  if (device === undefined) return undefined;
  const { timeoutMs, syncTimeoutMs } = device;
  return { votes: deviceVotes(device, nodes.length), timeoutMs, syncTimeoutMs };
}

/**
 * Returns how votes are counted: by votequorum, or by the legacy rule if there is neither a nodelist nor a quorum
 * section.
 * Differs: in the originals, a nodelist without a quorum section is always quorate; here its votes are counted.
 */
export function votesOf(options: CorosyncOptions): VotequorumOptions {
  const { config, nodeId } = options;
  const { quorum, nodes } = config;
  const stored = credibleVotes(options);
  const common = {
    nodeId,
    votes: nodes.find((node) => node.nodeId === nodeId)?.votes ?? quorum?.votes ?? 1,
    configuredNodes: nodes.flatMap((node) => (node.nodeId === undefined ? [] : [node.nodeId])),
    expectedVotesPath: expectedVotesPath(config),
  };
  if (config.form === "legacy") {
    const configuredVotes = LEGACY_FIRST_EXPECTED;
    const expectedVotes = Math.max(configuredVotes, stored);
    const legacy = { ...common, rule: "legacy", expectedVotes, configuredVotes } as const;
    return { ...legacy, ...NO_EXTRAS, expectedVotesTracking: true };
  }
  const device = deviceOf(config);
  const ofNodes = nodes.reduce((sum, node) => sum + node.votes, 0);
  const withDevice = device === undefined ? 0 : ofNodes + device.votes;
  const configured = Math.max(quorum?.expected_votes ?? ofNodes, withDevice);
  const expectedVotes = Math.max(configured, stored);
  const votes = { expectedVotes, configuredVotes: configured };
  const votequorum = { ...common, rule: "votequorum", ...votes } as const;
  if (quorum === undefined) return { ...votequorum, ...NO_EXTRAS };
  const waitForAll = quorum.wait_for_all ?? quorum.two_node;
  return {
    ...votequorum,
    twoNode: quorum.two_node && !quorum.auto_tie_breaker,
    waitForAll,
    lastManStanding: quorum.last_man_standing,
    lastManStandingWindowMs: quorum.last_man_standing_window,
    // An odd number of votes cannot tie, unless some may be missing from the start.
    autoTieBreaker: quorum.auto_tie_breaker && (configured % 2 === 0 || waitForAll),
    autoTieBreakerNode: quorum.auto_tie_breaker_node,
    allowDownscale: quorum.allow_downscale,
    expectedVotesTracking: quorum.expected_votes_tracking,
    device,
  };
}

function cmapValueOf({ type, value }: ConfKey): CmapValue {
  if (type === "string") return { type, value };
  if (type === "u64") return { type, value: BigInt(value) };
  return { type, value: Number(value) };
}

/** Returns the keys that come from the configuration file, or from what it leaves out. */
export function fileKeys(config: CorosyncConfig): ReadonlyMap<string, CmapValue> {
  const keys = new Map(configKeys(config).map((item) => [item.key, cmapValueOf(item)]));
  // Tools tell by this key whether the ring is encrypted.
  if (config.totem.encryption.byDefault === "on") keys.set("totem.secauth", text("on"));
  return keys;
}

const text = (value: string): CmapValue => ({ type: "string", value });
const u32 = (value: number): CmapValue => ({ type: "u32", value });

function legacyKeys({
  address,
  config,
}: CorosyncOptions): readonly (readonly [string, CmapValue])[] {
  return [
    ["totem.interface.0.bindnetaddr", text(address)],
    ["totem.interface.0.mcastport", { type: "u16", value: config.totem.interfaces[0].mcastport }],
  ];
}

/** Returns how often knet pings over a link, and how long it waits for the reply. */
export function pingTimers(
  link: InterfaceConfig,
  tokenMs: number,
): { readonly pingIntervalMs: number; readonly pingTimeoutMs: number; readonly pongCount: number } {
  const { knet_pong_count: pongCount } = link;
  return {
    pingIntervalMs: link.knet_ping_interval ?? tokenMs / (2 * pongCount),
    pingTimeoutMs: link.knet_ping_timeout ?? tokenMs / pongCount,
    pongCount,
  };
}

export function mtuSettings(totem: CorosyncConfig["totem"]): MtuSettings {
  return { intervalMs: 1000 * totem.knet_pmtud_interval, fixedBytes: totem.knet_mtu };
}

/** Returns knet's settings for each link in use, which the originals show for every transport. */
function knetKeys(
  { totem, nodes }: CorosyncConfig,
  tokenMs: number,
): readonly (readonly [string, CmapValue])[] {
  const path = "runtime.config.totem";
  const used = totem.interfaces.filter(
    ({ link }) =>
      nodes.some((node) => node.links[link] !== undefined) || (nodes.length === 0 && link === 0),
  );
  return [
    [`${path}.knet_pmtud_interval`, u32(totem.knet_pmtud_interval)],
    [`${path}.knet_mtu`, u32(totem.knet_mtu)],
    [`${path}.knet_compression_model`, text(totem.knet_compression_model)],
    [`${path}.knet_compression_threshold`, u32(totem.knet_compression_threshold)],
    [`${path}.knet_compression_level`, { type: "i32", value: totem.knet_compression_level }],
    ...used.flatMap((link) => {
      const { pingIntervalMs, pingTimeoutMs } = pingTimers(link, tokenMs);
      const at = `${path}.interface.${link.link}`;
      return [
        [`${at}.knet_ping_interval`, u32(Math.trunc(pingIntervalMs))],
        [`${at}.knet_ping_timeout`, u32(Math.trunc(pingTimeoutMs))],
      ] as const;
    }),
  ];
}

/** Returns the keys that show the values in effect, which can differ from those in the file; tools read them. */
export function effectiveKeys(options: CorosyncOptions): ReadonlyMap<string, CmapValue> {
  const { config, nodeId } = options;
  const timers = timersOf(config);
  const { totem } = config;
  const keys = new Map<string, CmapValue>([
    ["totem.transport", text(totem.transport)],
    ...(config.form === "legacy" ? legacyKeys(options) : []),
    ...(config.form !== "legacy" && config.nodes.length === 0
      ? [[UNLISTED_QUORUM_KEY, u32(1)] as const]
      : []),
    ["quorum.provider", text("corosync_votequorum")],
    ["runtime.votequorum.this_node_id", u32(nodeId)],
    ["runtime.config.totem.token", u32(timers.tokenMs)],
    ["runtime.config.totem.token_retransmit", u32(timers.tokenRetransmitMs)],
    [
      "runtime.config.totem.token_retransmits_before_loss_const",
      u32(totem.token_retransmits_before_loss_const),
    ],
    ["runtime.config.totem.hold", u32(timers.holdMs)],
    ["runtime.config.totem.join", u32(timers.joinMs)],
    ["runtime.config.totem.consensus", u32(timers.consensusMs)],
    ["runtime.config.totem.merge", u32(timers.mergeMs)],
    ["runtime.config.totem.downcheck", u32(timers.downcheckMs)],
    ["runtime.config.totem.fail_recv_const", u32(timers.failRecvConst)],
    ["runtime.config.totem.seqno_unchanged_const", u32(timers.seqnoUnchangedConst)],
    ["runtime.config.totem.miss_count_const", u32(timers.missCountConst)],
    ["runtime.config.totem.window_size", u32(timers.windowSize)],
    ["runtime.config.totem.max_messages", u32(timers.maxMessages)],
    ["runtime.config.totem.token_warning", u32(timers.tokenWarningPercent)],
    ["runtime.config.totem.send_join", u32(totem.send_join)],
    ["runtime.config.totem.heartbeat_failures_allowed", u32(0)],
    ["runtime.config.totem.max_network_delay", u32(50)],
    ["runtime.config.totem.cancel_token_hold_on_retransmit", u32(timers.cancelsHold ? 1 : 0)],
    ["runtime.config.totem.block_unlisted_ips", u32(totem.block_unlisted_ips ? 1 : 0)],
    ...knetKeys(config, timers.tokenMs),
  ]);
  const position = config.nodes.findIndex((node) => node.nodeId === nodeId);
  if (position >= 0 && hasNodelist(config.children))
    keys.set("nodelist.local_node_pos", u32(position));
  for (const { uid, gid } of config.allowed) {
    if (uid !== undefined) keys.set(`uidgid.config.uid.${uid}`, { type: "u8", value: 1 });
    if (gid !== undefined) keys.set(`uidgid.config.gid.${gid}`, { type: "u8", value: 1 });
  }
  for (const [name, { id }] of Object.entries(services)) {
    keys.set(`internal_configuration.service.${id}.name`, text(`corosync_${name}`));
    keys.set(`internal_configuration.service.${id}.ver`, u32(0));
    keys.set(`runtime.services.${name}.service_id`, { type: "u16", value: id });
  }
  return keys;
}
