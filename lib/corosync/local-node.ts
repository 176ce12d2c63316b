/**
 * Finds this node on the network: its interface, its address and its node id. The interface is the one on the network
 * that bindnetaddr names, or the one whose address is in the nodelist. Loopback is never used as a silent substitute.
 */
import { isRejection, type Rejection, reject } from "../base/error.ts";
import {
  isAddressOf,
  isIpv4,
  isLinkLocal,
  isLoopback,
  isNodeAddress,
  isSameNetwork,
  withoutZone,
} from "../base/ip-address.ts";
import type { CorosyncConfig } from "./conf/config.ts";
import { automaticNodeId, derivedNodeId } from "./conf/node-ids.ts";
import type { NodeConfig } from "./conf/nodes.ts";
import { LINKS } from "./conf/nodes.ts";

/** An address of this host. */
export interface LocalAddress {
  readonly interfaceName: string;
  readonly address: string;
  readonly netmask: string;
  readonly loopback: boolean;
}

/** The nodelist, with all addresses that are known so far. */
export interface ResolvedNodes {
  /** Every node, with its id; links whose host name has no address yet are undefined. */
  readonly nodes: readonly NodeConfig[];
  /** Host names that have no address yet, one line each. */
  readonly missing: readonly string[];
}

export interface LocalNode extends ResolvedNodes {
  readonly address: string;
  readonly netmask: string;
  readonly interfaceName: string;
  readonly nodeId: number;
}

/** Filters out loopback and link-local addresses, which a ring uses only if they are named. */
const usable = (addresses: readonly LocalAddress[]) =>
  addresses.filter((a) => !a.loopback && !isLinkLocal(a.address));

const describe = (addresses: readonly LocalAddress[]) =>
  addresses.map((a) => `${a.interfaceName} ${a.address}/${a.netmask}`).join(", ") || "none";

/**
 * Returns the address that bindnetaddr selects: the address itself, otherwise one on its network. If there are several,
 * an address that was used before wins (a virtual address on the same network must not replace the node's own), then
 * the first that the system lists.
 */
function findByNetwork(
  bind: string,
  addresses: readonly LocalAddress[],
  usedBefore: (nodeId: number) => boolean,
  clearHighBit: boolean,
): LocalAddress | undefined {
  const network = withoutZone(bind);
  // Every interface is on the link-local network, so a zone chooses among them.
  const inZone = addresses.filter((a) => isAddressOf(bind, { ...a, address: network }));
  const exact = inZone.find((a) => a.address === network);
  if (exact !== undefined) return exact;
  const candidates = isLinkLocal(network) ? inZone : usable(addresses);
  const matching = candidates.filter((a) => isSameNetwork(a.address, network, a.netmask));
  return matching.find((a) => usedBefore(automaticNodeId(a.address, clearHighBit))) ?? matching[0];
}

const FAMILY_WORDS = { ipv4: "IPv4", ipv6: "IPv6", "ipv4-6": "IP", "ipv6-4": "IP" } as const;

/**
 * Returns the address of a host name that suits a ring. Installers map a host's own name to 127.0.1.1, often ahead of
 * its real address, and no other host can reach that.
 * Differs: the originals take the first address and then wait forever.
 */
export function ringAddress(found: readonly string[]): string | undefined {
  return found.find((address) => !isLoopback(address)) ?? found[0];
}

/** Returns the address of a host name, in the family that totem.ip_version selects; undefined while there is none. */
export type Resolve = (name: string) => string | undefined;

/**
 * Resolves the nodelist. A name that is unknown now may be resolved later, since hosts boot before their name server;
 * until then the ring runs without that node.
 * Differs: the originals reject the whole file.
 */
export function resolveNodes(
  { totem, file, nodes: listed }: CorosyncConfig,
  resolve: Resolve,
): ResolvedNodes | Rejection {
  const nodes: NodeConfig[] = [];
  const missing: string[] = [];
  for (const node of listed) {
    const unknown = (name: string, link: number) =>
      `${file}:${node.line}: ring${link}_addr ${name} has no ${FAMILY_WORDS[totem.ip_version]} address`;
    const links = node.links.map((name) => (name === undefined ? undefined : resolve(name)));
    for (const [link, name] of node.links.entries()) {
      if (name !== undefined && links[link] === undefined) missing.push(unknown(name, link));
    }
    const first = node.links.findIndex((name) => name !== undefined);
    const address = links[first] ?? node.address;
    if (node.nodeId === undefined && links[first] === undefined) {
      return reject("unresolved", unknown(address, first));
    }
    if (node.nodeId === undefined && !isIpv4(address)) {
      const text = `${file}:${node.line}: ring0_addr ${address} is an IPv6 address: the node needs a nodeid`;
      return reject("no-node-id", text);
    }
    const nodeId = node.nodeId ?? derivedNodeId({ totem }, address);
    if (
      totem.transport === "knet" &&
      (nodeId === 0 || nodes.some((one) => one.nodeId === nodeId))
    ) {
      const text = `${file}:${node.line}: the last two numbers of ${address} give no id of its own; list the nodes in a nodelist, each with a nodeid`;
      return reject("no-node-id", text);
    }
    nodes.push({ ...node, address, links, nodeId });
  }
  return { nodes, missing };
}

/** Finds this host in the nodelist. A match on any link is enough, since the interface of link 0 may come up late. */
function findByNodelist(
  { file, totem }: CorosyncConfig,
  resolved: ResolvedNodes,
  addresses: readonly LocalAddress[],
): LocalNode | Rejection {
  const { nodes } = resolved;
  const links = totem.transport === "knet" ? LINKS : LINKS.slice(0, 1);
  for (const link of links) {
    for (const local of addresses) {
      const self = nodes.find((node) => isAddressOf(node.links[link] ?? "", local));
      if (self?.nodeId === undefined) continue;
      return { ...local, ...resolved, address: self.address, nodeId: self.nodeId };
    }
  }
  const wanted = nodes.map((node) => node.address).join(", ");
  const isOnLink = nodes.some(({ address }) => isLinkLocal(withoutZone(address)));
  const shown = isOnLink ? addresses.filter(({ loopback }) => !loopback) : usable(addresses);
  const text = `${file}: no address in the nodelist (${wanted}) is an address of this host; interfaces that are up have ${describe(shown)}`;
  const loopback = nodes.find(({ address }) => isLoopback(address));
  const hint = `. Other hosts cannot reach ${loopback?.address}: correct the address of that name in /etc/hosts`;
  const unresolved = nodes.flatMap(({ address }) => (isNodeAddress(address) ? [] : address));
  const names =
    unresolved.length === 0
      ? ""
      : `. No address was found for ${unresolved.join(", ")}: add it to /etc/hosts`;
  return reject("no-interface", text + names + (loopback === undefined ? "" : hint));
}

/** Returns whether the cause may resolve itself: an interface, an address or a host name can still appear. */
export function isTemporary({ code }: Rejection): boolean {
  return code === "no-interface" || code === "unresolved";
}

/**
 * Finds this node's interface, address and node id.
 * @param usedBefore returns whether this host has a ring state file for this node id.
 */
export function findLocalNode(
  config: CorosyncConfig,
  addresses: readonly LocalAddress[],
  resolve: Resolve,
  usedBefore: (nodeId: number) => boolean,
): LocalNode | Rejection {
  const { totem, file } = config;
  const resolved = resolveNodes(config, resolve);
  if (isRejection(resolved)) return resolved;
  if (resolved.nodes.length > 0) return findByNodelist(config, resolved, addresses);
  const clear = totem.clear_node_high_bit;
  const [{ line, bindnetaddr = "" }] = totem.interfaces;
  const bind = resolve(bindnetaddr);
  const local = bind === undefined ? undefined : findByNetwork(bind, addresses, usedBefore, clear);
  if (local === undefined) {
    const text = `${file}:${line}: no interface of this host is on the network of bindnetaddr ${bindnetaddr}; interfaces that are up have ${describe(usable(addresses))}`;
    return reject("no-interface", text);
  }
  if (totem.nodeid === undefined && !isIpv4(local.address)) {
    const text = `${file}:${line}: An IPV6 network requires that a node ID be specified; add totem.nodeid`;
    return reject("no-node-id", text);
  }
  const nodeId = totem.nodeid ?? automaticNodeId(local.address, clear);
  // With its zone, the address is bound on that interface, even if others have it too.
  const zone = bindnetaddr.slice(withoutZone(bindnetaddr).length);
  return { ...local, ...resolved, address: local.address + zone, nodeId };
}
