/**
 * Log lines about start, membership and end, in both wordings: corosync 1.4's with the Pacemaker plugin for legacy
 * configurations, otherwise 3.x's. The walkthrough greps for the former.
 */
import type { LogEffect, LogLevel } from "../base/core.ts";
import { originalVersions } from "../base/original-versions.ts";
import { services } from "../wire/service.ts";
import type { CorosyncOptions } from "./api.ts";
import type { CorosyncConfig } from "./conf/config.ts";
import type { ConfigurationEffect } from "./totem/api.ts";

const line = (subsystem: string, level: LogLevel, text: string): LogEffect => ({
  kind: "log",
  level,
  subsystem,
  text,
});

const LEVEL_WORDS: Readonly<Partial<Record<LogLevel, string>>> = {
  crit: "CRIT",
  error: "ERROR",
  warning: "WARN",
};

/** Returns a line of the Pacemaker plugin: `[pcmk  ] info: pcmk_startup: CRM: Initialized`. */
export function pluginLine(level: LogLevel, origin: string, text: string): LogEffect {
  return line("pcmk", level, `${LEVEL_WORDS[level] ?? level}: ${origin}: ${text}`);
}

const plugin = (origin: string, text: string) => pluginLine("info", origin, text);

/** Returns the plugin's line about one option. */
function option(key: string, value: string | undefined, fallback: string | undefined): LogEffect {
  if (value !== undefined) return plugin("get_config_opt", `Found '${value}' for option: ${key}`);
  const text =
    fallback === undefined
      ? `No default for option: ${key}`
      : `Defaulting to '${fallback}' for option: ${key}`;
  return plugin("get_config_opt", text);
}

const onOff = (on: boolean, words: readonly [string, string]) => (on ? words[0] : words[1]);

/** Returns the plugin's lines about reading its configuration. */
function pluginConfiguration(config: CorosyncConfig, version: 0 | 1): readonly LogEffect[] {
  const { logging } = config;
  const lines = [
    plugin("process_ais_conf", "Reading configure"),
    plugin("config_find_init", "Local handle: 4730966301143465987 for logging"),
    plugin("config_find_next", "Processing additional logging options..."),
    option("debug", onOff(logging.debug, ["on", "off"]), undefined),
    option("to_logfile", onOff(logging.to_logfile, ["yes", "no"]), undefined),
    ...(logging.logfile === undefined ? [] : [option("logfile", logging.logfile, undefined)]),
    option("to_syslog", onOff(logging.to_syslog, ["yes", "no"]), undefined),
    option("syslog_facility", undefined, logging.syslog_facility),
    plugin("config_find_init", "Local handle: 7739444317642555396 for quorum"),
    plugin("config_find_next", "No additional configuration supplied for: quorum"),
    option("provider", undefined, undefined),
    plugin("config_find_init", "Local handle: 5650605097994944517 for service"),
    plugin("config_find_next", "Processing additional service options..."),
    option("ver", String(version), undefined),
    option("clustername", undefined, "pcmk"),
    option("use_logd", undefined, "no"),
    option("use_mgmtd", undefined, "no"),
  ];
  if (version === 1) {
    const text = "Enabling MCP mode: Use the Pacemaker init script to complete Pacemaker startup";
    lines.push(plugin("process_ais_conf", text));
  }
  return lines;
}

/** A notice that distributions added to the plugin. It is not true of Quorate, but the walkthrough expects it. */
const NOTICE =
  "You have configured a cluster using the Pacemaker plugin for Corosync. The plugin is not supported " +
  "in this environment and will be removed very soon.";
const RETRACTION =
  "That notice is shown for compatibility only: Quorate supports this configuration";

function pluginStart(options: CorosyncOptions, version: 0 | 1): readonly LogEffect[] {
  return [
    ...pluginConfiguration(options.config, version),
    pluginLine("error", "process_ais_conf", NOTICE),
    pluginLine("notice", "process_ais_conf", RETRACTION),
    plugin("pcmk_startup", "CRM: Initialized"),
    line("pcmk", "info", "Logging: Initialized pcmk_startup"),
    plugin("pcmk_startup", "Maximum core file size is: 18446744073709551615"),
    plugin("pcmk_startup", "Service: 9"),
    plugin("pcmk_startup", `Local hostname: ${options.hostName}`),
    plugin("pcmk_update_nodeid", `Local node id: ${options.nodeId}`),
    plugin("update_member", `Creating entry for node ${options.nodeId} born on 0`),
    line(
      "SERV",
      "notice",
      `Service engine loaded: Pacemaker Cluster Manager ${originalVersions.pacemakerPlugin}`,
    ),
  ];
}

const LEGACY_SERVICES = [
  "corosync configuration service",
  "corosync cluster closed process group service v1.01",
  "corosync cluster config database access v1.01",
  "corosync profile loading service",
  "corosync cluster quorum service v0.1",
];

function transportName(config: CorosyncConfig): string {
  const names = { udp: "UDP/IP Multicast", udpu: "UDP/IP Unicast", knet: "Kronosnet" } as const;
  return names[config.totem.transport];
}

/** Returns all lines before the first ring is formed. */
export function startLines(options: CorosyncOptions): readonly LogEffect[] {
  const { config, version } = options;
  const transport = `Initializing transport (${transportName(config)}).`;
  const members = (config.totem.transport === "udpu" ? config.nodes : []).map((node) =>
    line("TOTEM", "notice", `adding new UDPU member {${node.address}}`),
  );
  if (config.form === "legacy") {
    const { cipher, hash } = config.totem.encryption;
    const security = hash === "none" ? "none" : `${cipher}/${hash}`;
    return [
      line(
        "MAIN",
        "notice",
        `Corosync Cluster Engine ('${version}'): started and ready to provide service.`,
      ),
      line("MAIN", "info", "Corosync built-in features: quorate udp udpu shm"),
      line("MAIN", "info", `Successfully read main configuration file '${config.file}'.`),
      line("TOTEM", "notice", transport),
      line("TOTEM", "notice", `Initializing transmit/receive security: ${security} (mode 0).`),
      ...members,
      ...(config.pacemaker === undefined ? [] : pluginStart(options, config.pacemaker.version)),
      ...LEGACY_SERVICES.map((name) => line("SERV", "notice", `Service engine loaded: ${name}`)),
    ];
  }
  return [
    line("MAIN", "notice", `Corosync Cluster Engine ${version} starting up`),
    line("MAIN", "info", "Corosync built-in features: quorate udp udpu shm"),
    line("TOTEM", "notice", transport),
    ...(config.quorum !== undefined
      ? [line("QUORUM", "notice", "Using quorum provider corosync_votequorum")]
      : []),
    ...Object.values(services).map(({ title, id }) =>
      line("SERV", "notice", `Service engine loaded: ${title} [${id}]`),
    ),
    ...members,
  ];
}

/** Returns the plugin's lines about a membership. The names of other nodes are not known here. */
export function peerLines(
  change: ConfigurationEffect,
  options: CorosyncOptions,
): readonly LogEffect[] {
  const { ringId, members, joined, left, type } = change;
  const kind = type === "transitional" ? "Transitional" : "Stable";
  const word = (upper: string) => (type === "transitional" ? upper.toLowerCase() : upper);
  const name = (id: number) => (id === options.nodeId ? options.hostName : ".pending.");
  const each = (label: string, ids: readonly number[]) =>
    ids.map((id) => plugin("pcmk_peer_update", `${word(label)} ${name(id)} ${id}`));
  const counts = `memb=${members.length}, new=${joined.length}, lost=${left.length}`;
  const text = `${kind} membership event on ring ${ringId.seq}: ${counts}`;
  return [
    pluginLine("notice", "pcmk_peer_update", text),
    ...(type === "transitional" ? [] : each("NEW: ", joined)),
    ...each("MEMB:", members),
    ...each("LOST:", left),
  ];
}

/** Returns corosync 1.4's cpg line about a change of the ring. */
export function downListLine(address: string, old: number, left: number): LogEffect {
  const text = `chosen downlist: sender r(0) ip(${address}) ; members(old:${old} left:${left})`;
  return line("CPG", "info", text);
}

/** Returns 3.x's lines about the members of a ring, logged before they have synchronised. */
export function syncMemberLines(
  members: readonly number[],
  joined: readonly number[],
  left: readonly number[],
): readonly LogEffect[] {
  const list = (word: string, ids: readonly number[]) =>
    line("QUORUM", "notice", `Sync ${word}[${ids.length}]: ${ids.join(" ")}`);
  return [
    list("members", members),
    ...(joined.length === 0 ? [] : [list("joined", joined)]),
    ...(left.length === 0 ? [] : [list("left", left)]),
  ];
}

/** Returns the line that lists the members after quorum has been calculated. */
export function membersLine(members: readonly number[]): LogEffect {
  return line("QUORUM", "notice", `Members[${members.length}]: ${members.join(" ")}`);
}

/** Fraction of the token timeout after which a pause of the process is reported. */
export const SCHEDULE_MISS_SHARE = 0.8;

/** Returns the line about a pause during which the whole process was not scheduled. */
export function scheduleMissLine(
  miss: { readonly delayMs: number; readonly atEpochMs: number },
  tokenMs: number,
): LogEffect {
  const delay = miss.delayMs.toFixed(4);
  const threshold = (tokenMs * SCHEDULE_MISS_SHARE).toFixed(4);
  const text = `Corosync main process was not scheduled (@${miss.atEpochMs}) for ${delay} ms (threshold is ${threshold} ms). Consider token timeout increase.`;
  return line("MAIN", "warning", text);
}
