/**
 * The sockets of udp and udpu (lib/corosync/totem/PROTOCOL.md "Udp and udpu"). udp: one socket on port - 1 sends
 * everything, one on the node's address and port receives tokens, one on the group's address receives multicasts. udpu:
 * one socket does everything, and multicasts are sent to each listed node in turn.
 *
 * Addresses are not on the wire: they come from the nodelist, from the source addresses of joins, or from node ids that
 * were derived from addresses.
 */

import type { LogEffect } from "../../base/core.ts";
import { canonicalIp, isIpv4, withoutZone } from "../../base/ip-address.ts";
import { limits } from "../../base/limits.ts";
import type { NodeLink } from "../../corosync/api.ts";
import type { CorosyncConfig } from "../../corosync/conf/config.ts";
import { addressOfAutomaticId, automaticNodeId } from "../../corosync/conf/node-ids.ts";
import type { NodeConfig } from "../../corosync/conf/nodes.ts";
import type { LocalNode } from "../../corosync/local-node.ts";
import type { PingEvent, SendEffect } from "../../corosync/totem/api.ts";
import { monotonicMs } from "../../runtime/clock.ts";
import type { CmapValue } from "../../wire/cmap.ts";
import { decodeKnet } from "../../wire/knet.ts";
import { KNOCK } from "../../wire/ring-observations.ts";
import {
  claimedKind,
  decodeTotem,
  endOfTotem,
  hasTotemMagic,
  totemSender,
} from "../../wire/totem.ts";
import { ForeignSenders } from "./foreign-senders.ts";
import { Sealing } from "./sealing.ts";
import { Senders } from "./senders.ts";
import { openUdp, type UdpOptions, type UdpSocket } from "./udp.ts";

export interface Transport {
  send(effect: SendEffect): void;
  addressOf(nodeId: number): string | undefined;
  /** Returns the links to a node (or to ourselves); undefined if the transport has none. */
  linksOf(nodeId: number): readonly NodeLink[] | undefined;
  /** Returns counters, by name below `stats.`; empty if the transport does not count. */
  statistics(): ReadonlyMap<string, CmapValue>;
  /** Opens datagrams sealed with this configuration's key too, unless a reload would refuse it. Throws if the key cannot be used. */
  prepareKey(config: CorosyncConfig): void;
  /** Applies changes of the nodelist, the links or their timers; addresses are already resolved. Rejects if a socket cannot be opened. */
  update(config: CorosyncConfig): Promise<void>;
  /** Attaches the sockets to their interfaces again, which may have been recreated with the same address. */
  renewInterfaces(): void;
  /** Moves to the next phase of the change to a new key. */
  cryptoPhase(phase: 1 | 2): void;
  close(): void;
}

/** What a transport reports. */
export interface TransportListener {
  /** Takes every datagram for the ring, including our own token. */
  readonly onDatagram: (data: Uint8Array) => void;
  readonly onPing: (event: PingEvent) => void;
  readonly onError: (error: Error) => void;
  /** Another key or cipher has been prepared. */
  readonly onKeyPrepared: () => void;
  readonly log: (record: LogEffect) => void;
}

const BUFFER_BYTES = 1024 * 1024;
/** Maximum number of learnt addresses. Node ids can be forged, and members announce themselves again whenever they gather. */
const LEARNT_MAX = 16 * limits.ringMembers;
const BROADCAST = "255.255.255.255";

/** Returns the multicast group derived from the cluster's name, for configurations that do not set one. */
export function defaultGroup(clusterName: string, family: "ipv4" | "ipv6" = "ipv4"): string {
  let id = 0;
  for (const byte of new TextEncoder().encode(clusterName)) id = (id * 2 + byte) & 0xffff;
  return family === "ipv6"
    ? canonicalIp(`ff15::${id.toString(16)}`)
    : `239.192.${id >> 8}.${id % 255}`;
}

/** Maps node ids to addresses, which are learnt from joins if the configuration does not have them. */
class AddressBook {
  /** The address is undefined while the node's name cannot be resolved. */
  private listed: ReadonlyMap<number, string | undefined> = new Map();
  private readonly learnt = new Map<number, string>();
  private readonly automatic: boolean;

  constructor(
    config: CorosyncConfig,
    private readonly localNode: LocalNode,
  ) {
    this.list(localNode.nodes);
    this.automatic = config.totem.nodeid === undefined && this.listed.size === 0;
  }

  list(nodes: readonly NodeConfig[]): void {
    this.listed = new Map(
      nodes.map((node) => [node.nodeId ?? 0, node.links[0] && withoutZone(node.links[0])]),
    );
  }

  /** False while some listed node has no known address: an unknown sender may be that node. */
  get isComplete(): boolean {
    return [...this.listed.values()].every((address) => address !== undefined);
  }

  /** Returns whether datagrams from this address are accepted; without a nodelist, all are. */
  admits(address: string): boolean {
    return this.listed.size === 0 || [...this.listed.values()].includes(address);
  }

  others(self: string): readonly string[] {
    const known = [...this.listed.values()].filter((address) => address !== undefined);
    return known.filter((address) => address !== self);
  }

  learn(data: Uint8Array, address: string): void {
    // Beside a nodelist, other senders get this far only with `block_unlisted_ips: no`.
    if (claimedKind(data) !== "join" || (this.listed.size > 0 && this.admits(address))) return;
    const message = decodeTotem(data);
    if (message?.kind !== "join") return;
    // If a node's id is derived from its address, a stray datagram cannot move it to another one.
    const id = message.systemFrom;
    if (this.automatic && automaticNodeId(address, false) !== id && this.learnt.has(id)) return;
    this.learnt.delete(id);
    this.learnt.set(id, address);
    const [oldest] = this.learnt.keys();
    if (this.learnt.size > LEARNT_MAX && oldest !== undefined) this.learnt.delete(oldest);
  }

  addressOf(nodeId: number): string | undefined {
    if (nodeId === this.localNode.nodeId) return this.localNode.address;
    const known = this.listed.get(nodeId) ?? this.learnt.get(nodeId);
    if (known !== undefined || !this.automatic) return known;
    return addressOfAutomaticId(nodeId);
  }
}

/** Opens sockets that share the same handlers for datagrams and errors. */
class Sockets {
  private readonly open: UdpSocket[] = [];

  constructor(
    private readonly receive: (data: Uint8Array, address: string) => void,
    private readonly onError: (error: Error, destination?: string) => void,
    private readonly isEncrypted: boolean,
  ) {}

  async bind(
    options: Omit<UdpOptions, "onMessage"> & Partial<Pick<UdpOptions, "onMessage">>,
  ): Promise<UdpSocket> {
    const { receive, onError } = this;
    const common = {
      bufferBytes: BUFFER_BYTES,
      onMessage: receive,
      // An encrypted datagram does not show where it ends, so the kernel must not join any.
      ...(!this.isEncrypted && { endOfFirst: endOfTotem }),
      onError,
    };
    const socket = await openUdp({ ...common, ...options });
    this.open.push(socket);
    return socket;
  }

  renewInterfaces(): void {
    for (const socket of this.open) socket.renewInterface();
  }

  close(): void {
    for (const socket of this.open) socket.close();
  }
}

type Send = (to: number | "all", data: Uint8Array) => void;
/** Sends to another node. */
type ToNode = (socket: UdpSocket, nodeId: number, data: Uint8Array) => void;

/**
 * udpu: one socket does everything, and multicasts are sent to every other listed node in turn.
 * Differs: the originals send multicasts from separate sockets, but receivers ignore ports, and this way a token leaves
 * together with the multicasts before it.
 */
async function openUnicast(
  config: CorosyncConfig,
  localNode: LocalNode,
  sockets: Sockets,
  others: () => readonly string[],
  toNode: ToNode,
): Promise<Send> {
  const { mcastport: port } = config.totem.interfaces[0];
  const { address } = localNode;
  const socket = await sockets.bind({ address, port });
  return (to, data) => {
    if (to !== "all") toNode(socket, to, data);
    else for (const other of others()) socket.sendSoon(data, other, port);
  };
}

/** udp: one socket sends, one receives tokens, one receives the group's multicasts. */
async function openMulticast(
  config: CorosyncConfig,
  localNode: LocalNode,
  sockets: Sockets,
  receive: (data: Uint8Array, address: string) => void,
  toNode: ToNode,
): Promise<Send> {
  const { totem } = config;
  const { mcastport: port, ttl, broadcast, mcastaddr } = totem.interfaces[0];
  const { address } = localNode;
  const family = isIpv4(address) ? "ipv4" : "ipv6";
  const named = mcastaddr ?? defaultGroup(totem.cluster_name, family);
  const group = broadcast ? BROADCAST : named;
  // IPv6 identifies interfaces by name, not by address.
  const via = family === "ipv4" ? address : `::%${localNode.interfaceName}`;
  const multicasts = await sockets.bind({
    address: group,
    port,
    ...(broadcast ? {} : { join: [{ group, interfaceAddress: via }] }),
  });
  // A token can overtake multicasts that were sent before it, since it arrives on another socket. Those are read first;
  // otherwise every node would request messages that are already there.
  const onMessage = (data: Uint8Array, from: string) => {
    multicasts.drain();
    receive(data, from);
  };
  await sockets.bind({ address, port, onMessage });
  const way = broadcast ? { broadcast } : { multicastFrom: via };
  const sending = await sockets.bind({ address, port: port - 1, ttl, ...way });
  return (to, data) => {
    if (to === "all") sending.sendSoon(data, group, port);
    else toNode(sending, to, data);
  };
}

/** Returns whether this is a join or a merge detect, by which rings find members. */
function isCall(data: Uint8Array): boolean {
  const kind = claimedKind(data);
  return kind === "join" || kind === "merge-detect";
}

/** Notes what can explain why a node is missing. @param data undefined if the datagram has not opened */
function observe(senders: Senders, data: Uint8Array | undefined, address: string): void {
  if (data === undefined || !hasTotemMagic(data)) {
    senders.refused(address, data && decodeKnet(data) ? "other-transport" : "sealed");
    return;
  }
  // A node that leaves has the id 0.
  const nodeId = isCall(data) && totemSender(data);
  if (nodeId) senders.called(address, nodeId);
}

/** Opens the sockets. Rejects with the system's error, or if the key cannot be used. */
export async function openTransport(
  config: CorosyncConfig,
  localNode: LocalNode,
  { onDatagram, onError, onKeyPrepared, log }: TransportListener,
): Promise<Transport> {
  const { totem } = config;
  // Only the sockets need the zone: the addresses of senders have none.
  const self = { ...localNode, address: withoutZone(localNode.address) };
  const book = new AddressBook(config, self);
  const warn = (text: string) => log({ kind: "log", level: "warning", subsystem: "TOTEM", text });
  const strangers = new ForeignSenders(self, warn, monotonicMs);
  const sealing = new Sealing(config, log);
  let current: CorosyncConfig = { ...config, nodes: localNode.nodes };
  const senders = new Senders(localNode.nodes, monotonicMs);
  const receive = (sealed: Uint8Array, address: string) => {
    if (sealed.length <= KNOCK.length) return;
    const data = sealing.open(sealed, address);
    observe(senders, data, address);
    if (data === undefined) return;
    if (totem.block_unlisted_ips && !book.admits(address)) {
      if (book.isComplete) strangers.unlisted(data, address);
      return;
    }
    if (isCall(data)) strangers.heard(data, address);
    book.learn(data, address);
    onDatagram(data);
  };
  const onSocketError = (error: Error, destination?: string): void => {
    senders.failed(error, destination);
    onError(error);
  };
  const sockets = new Sockets(receive, onSocketError, sealing.isEncrypted);
  const toNode: ToNode = (socket, nodeId, data) => {
    const address = book.addressOf(nodeId);
    if (address !== undefined) socket.send(data, address, totem.interfaces[0].mcastport);
  };
  const others = (): readonly string[] => book.others(self.address);
  try {
    const send =
      totem.transport === "udpu"
        ? await openUnicast(config, localNode, sockets, others, toNode)
        : await openMulticast(config, localNode, sockets, receive, toNode);
    return {
      send: ({ to, data }) => {
        // A ring of one talks to itself, but not within the same step, so that other events get their turn.
        if (to === localNode.nodeId) setImmediate(() => onDatagram(data));
        else send(to, sealing.seal(data));
      },
      addressOf: (nodeId) => book.addressOf(nodeId),
      linksOf: () => undefined,
      statistics: () => new Map([...sealing.fingerprints(), ...senders.values()]),
      prepareKey: (next) => {
        if (sealing.prepareReload(current, next, localNode.nodeId)) onKeyPrepared();
      },
      update: async (next) => {
        current = next;
        book.list(next.nodes);
        senders.list(next.nodes);
      },
      renewInterfaces: () => sockets.renewInterfaces(),
      cryptoPhase: (phase) => sealing.enterPhase(phase),
      close: () => sockets.close(),
    };
  } catch (error) {
    sockets.close();
    throw error;
  }
}
