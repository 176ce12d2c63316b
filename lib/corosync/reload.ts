/**
 * Decides what a new corosync.conf changes in a running daemon (corosync-cfgtool -R): timers, logging, nodes, links and
 * their priorities, the encryption, and everything about quorum. Entries that cannot change keep their old value and
 * are named in the log. If an address of an existing link has changed, the whole file is rejected, as in the originals.
 */
import type { LogEffect } from "../base/core.ts";
import type { CorosyncConfig } from "./conf/config.ts";
import { atRestart, type EntryRules, reloaded } from "./conf/entry.ts";
import type { NodeConfig } from "./conf/nodes.ts";
import { interfaceEntries, systemEntries, totemEntries } from "./conf/schema.ts";
import type { TotemSettings } from "./conf/totem.ts";

export interface ReloadPlan {
  /** The configuration in effect from now on; undefined if nothing changes. */
  readonly config: CorosyncConfig | undefined;
  readonly lines: readonly LogEffect[];
  /** The entries that keep their old value until a restart, such as totem.interface.ttl. */
  readonly waiting?: readonly string[];
}

export const OF_ENCRYPTION = /^totem\.(secauth$|crypto_|key)/;

/** Returns whether a key of the configuration map shows one of the entries that wait for a restart. */
export function isWaiting(key: string, waiting: readonly string[]): boolean {
  if (!OF_ENCRYPTION.test(key)) return waiting.includes(key.replace(/\.\d+\./, "."));
  return waiting.includes("totem.transport") || waiting.includes("totem.secauth");
}

const line = (level: LogEffect["level"], subsystem: string, text: string): LogEffect => ({
  kind: "log",
  level,
  subsystem,
  text,
});

/** The port can change only with knet; the other transports keep their single socket. */
const singleInterface = { ...interfaceEntries, mcastport: atRestart(interfaceEntries.mcastport) };

/** The sockets of udp and udpu are opened either for encrypted datagrams or for plain ones. */
function switchesEncryption(next: TotemSettings, isEncrypted: boolean): boolean {
  return next.transport !== "knet" && isEncrypted !== (next.encryption.hash !== "none");
}

/**
 * Returns whether a reload leaves this key of the configuration map as it is.
 * @param isEncrypted whether the running corosync uses a key
 */
export function needsRestart(key: string, next: TotemSettings, isEncrypted: boolean): boolean {
  if (OF_ENCRYPTION.test(key)) return switchesEncryption(next, isEncrypted);
  const sections = new Map<string, EntryRules>([
    ["totem", totemEntries],
    ["totem.interface", next.transport === "knet" ? interfaceEntries : singleInterface],
    ["system", systemEntries],
  ]);
  const [, section = "", name = ""] = /^(.*?)(?:\.\d+)?\.([^.]+)$/.exec(key) ?? [];
  return sections.get(section)?.[name]?.takesEffect === "restart";
}

/** Returns the totem section in effect, and the names of the entries that need a restart. */
function reloadedTotem(
  before: TotemSettings,
  next: TotemSettings,
): { readonly totem: TotemSettings; readonly waiting: readonly string[] } {
  const { section, waiting } = reloaded(totemEntries, before, next);
  const rules = before.transport === "knet" ? interfaceEntries : singleInterface;
  const [first, ...others] = next.interfaces.map((link, at) =>
    reloaded(rules, before.interfaces[at] ?? link, link),
  );
  // A change of transport needs a restart, and so does the encryption that goes with it.
  const isSameTransport = next.transport === before.transport;
  const isSwitched = isSameTransport && switchesEncryption(next, before.encryption.hash !== "none");
  const { encryption } = isSameTransport && !isSwitched ? next : before;
  const links = [first!, ...others];
  return {
    totem: {
      ...section,
      asked: before.asked,
      interfaces: [first!.section, ...others.map((link) => link.section)],
      encryption,
    },
    waiting: [
      ...waiting.map((key) => `totem.${key}`),
      ...(isSwitched ? ["totem.secauth"] : []),
      ...new Set(links.flatMap((link) => link.waiting.map((key) => `totem.interface.${key}`))),
    ],
  };
}

/** Returns an error line for each address that differs, for nodes that are in both lists. */
function movedAddresses(
  before: readonly NodeConfig[],
  after: readonly NodeConfig[],
): readonly LogEffect[] {
  return before.flatMap((node) => {
    const next = after.find(({ nodeId }) => nodeId === node.nodeId);
    return node.links.flatMap((address, link) => {
      const other = next?.links[link];
      if (address === undefined || other === undefined || address === other) return [];
      const text = `new config has different address for link ${link} (addr changed from ${address} to ${other}). Internal value was NOT changed.`;
      return [line("error", "TOTEM", text)];
    });
  });
}

function memberLines(before: CorosyncConfig, after: CorosyncConfig): readonly LogEffect[] {
  if (after.totem.transport !== "udpu") return [];
  const missing = (from: CorosyncConfig, other: CorosyncConfig) =>
    from.nodes.filter(({ address }) => other.nodes.every((node) => node.address !== address));
  const lineFor = (what: string) => (node: NodeConfig) =>
    line("notice", "TOTEM", `${what} UDPU member {${node.address}}`);
  return [
    ...missing(before, after).map(lineFor("removing")),
    ...missing(after, before).map(lineFor("adding new")),
  ];
}

/**
 * Decides which parts of `next` take effect.
 * @param nodeId id of this node, which cannot leave the nodelist or change its id while it is running.
 */
export function planReload(
  before: CorosyncConfig,
  next: CorosyncConfig,
  nodeId: number,
): ReloadPlan {
  if (next.form !== before.form) {
    const text =
      "configuration not reloaded: adding or removing the nodelist or the quorum section requires a restart";
    return { config: undefined, lines: [line("error", "CFG", text)] };
  }
  const had = before.nodes.some((node) => node.nodeId === nodeId);
  if (had && next.nodes.every((node) => node.nodeId !== nodeId)) {
    const text = `configuration not reloaded: this node (${nodeId}) is no longer in the nodelist`;
    return { config: undefined, lines: [line("error", "CFG", text)] };
  }
  const moved = movedAddresses(before.nodes, next.nodes);
  if (moved.length > 0) {
    const text =
      "Cannot configure new interface definitions: To reconfigure an interface it must be deleted and recreated. A working interface needs to be available to corosync at all times";
    return { config: undefined, lines: [...moved, line("error", "CFG", text)] };
  }
  const { totem, waiting } = reloadedTotem(before.totem, next.totem);
  const system = reloaded(systemEntries, before.system, next.system);
  const config: CorosyncConfig = {
    ...next,
    pacemaker: before.pacemaker,
    system: system.section,
    totem,
  };
  const all = [...waiting, ...system.waiting.map((key) => `system.${key}`)];
  const fixed = all.map((key) => {
    const text = `Modified entry '${key}' in corosync.conf cannot be changed at run-time`;
    return line("notice", "CFG", text);
  });
  return { config, lines: [...fixed, ...memberLines(before, config)], waiting: all };
}
