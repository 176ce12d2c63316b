/**
 * knet on real sockets, one for each link, bound to the link's address. Packets are sealed and opened on the way
 * (sealing.ts). The decisions are made in lib/corosync/totem/transport/knet.ts.
 */

import { withoutZone } from "../../base/ip-address.ts";
import type { NodeLink } from "../../corosync/api.ts";
import type { CorosyncConfig } from "../../corosync/conf/config.ts";
import type { NodeConfig } from "../../corosync/conf/nodes.ts";
import type { LocalNode } from "../../corosync/local-node.ts";
import { mtuSettings, pingTimers, timersOf } from "../../corosync/settings.ts";
import type { SendEffect } from "../../corosync/totem/api.ts";
import {
  type KnetEffect,
  type KnetEvent,
  type KnetLinkConfig,
  KnetTransport,
} from "../../corosync/totem/transport/knet.ts";
import { monotonicMs } from "../../runtime/clock.ts";
import { flushDatagrams } from "../../runtime/ffi/datagram-batch.ts";
import { type Host, runCore } from "../../runtime/host.ts";
import type { CmapValue } from "../../wire/cmap.ts";
import { decodeKnet, isKnetData } from "../../wire/knet.ts";
import { KNOCK } from "../../wire/ring-observations.ts";
import { totemSender } from "../../wire/totem.ts";
import { Compression } from "./compression.ts";
import { KnetStatistics } from "./knet-statistics.ts";
import { LinkOutages } from "./link-outages.ts";
import { LinkSockets } from "./link-sockets.ts";
import { Sealing } from "./sealing.ts";
import { Senders } from "./senders.ts";
import type { Transport, TransportListener } from "./transport.ts";

/** Returns the links on which this node has an address, with the other nodes' addresses on them. */
export function linksOf(
  config: CorosyncConfig,
  nodeId: number,
  nodes: readonly NodeConfig[],
): readonly KnetLinkConfig[] {
  const self = nodes.find((node) => node.nodeId === nodeId);
  const { tokenMs } = timersOf(config);
  return config.totem.interfaces.flatMap((link): readonly KnetLinkConfig[] => {
    const address = self?.links[link.link];
    if (address === undefined) return [];
    const peers = nodes.flatMap((node) => {
      const remote = node.links[link.link];
      if (node === self || remote === undefined || node.nodeId === undefined) return [];
      return [[node.nodeId, { address: withoutZone(remote), port: link.mcastport }] as const];
    });
    return [
      {
        link: link.link,
        priority: link.knet_link_priority,
        local: { address, port: link.mcastport },
        peers: new Map(peers),
        timers: pingTimers(link, tokenMs),
        mtu: mtuSettings(config.totem),
      },
    ];
  });
}

/** The MTU that the originals show for a node's link to itself. */
const LOCAL_MTU = 65_535;

/** Tracks which links to which nodes are up, for tools to show. */
class LinkTable {
  private readonly up = new Set<string>();

  /** @param mtuOf returns the size of a datagram that a link to a node carries unfragmented. */
  constructor(
    private readonly nodeId: number,
    public links: readonly KnetLinkConfig[],
    private readonly mtuOf: (nodeId: number, link: number) => number,
  ) {}

  set(nodeId: number, link: number, up: boolean): void {
    if (up) this.up.add(`${nodeId}/${link}`);
    else this.up.delete(`${nodeId}/${link}`);
  }

  of(nodeId: number): readonly Required<NodeLink>[] {
    const self = nodeId === this.nodeId;
    return this.links.flatMap(({ link, local, peers }) => {
      const remote = self ? local : peers.get(nodeId);
      if (remote === undefined) return [];
      const connected = self || this.up.has(`${nodeId}/${link}`);
      const mtu = self ? LOCAL_MTU : this.mtuOf(nodeId, link);
      return [{ link, source: local.address, destination: remote.address, connected, mtu }];
    });
  }

  /** Returns all links to all nodes, including ourselves. */
  all(): readonly (Required<NodeLink> & { readonly nodeId: number })[] {
    const ids = new Set([this.nodeId, ...this.links.flatMap(({ peers }) => [...peers.keys()])]);
    return [...ids].flatMap((nodeId) => this.of(nodeId).map((link) => ({ nodeId, ...link })));
  }
}

/** Connects the core of knet with the sockets of its links, and counts what passes. */
class Knet implements Transport {
  private readonly sealing: Sealing;
  private readonly packing: Compression;
  private readonly table: LinkTable;
  private readonly counters: KnetStatistics;
  private readonly host: Host<KnetEvent>;
  private readonly sockets: LinkSockets;
  private readonly senders: Senders;
  private readonly outages = new LinkOutages(monotonicMs);
  private nodes: readonly NodeConfig[];

  /** Throws if the ring's key cannot be used. */
  constructor(
    private config: CorosyncConfig,
    private readonly localNode: LocalNode,
    private readonly listener: TransportListener,
  ) {
    const { nodeId, nodes } = localNode;
    const { log, onError, onDatagram } = listener;
    this.nodes = nodes;
    this.senders = new Senders(nodes, monotonicMs);
    this.sealing = new Sealing(config, log);
    const room = (bytes: number) => this.sealing.room(bytes);
    const links = linksOf(config, nodeId, nodes);
    const packing = new Compression(log);
    packing.use(config.totem);
    this.packing = packing;
    const core = new KnetTransport({ nodeId, mode: config.totem.link_mode, links, room, packing });
    this.table = new LinkTable(nodeId, links, (id, link) => core.shownMtu(id, link) ?? 0);
    this.counters = new KnetStatistics(() => this.sealing.isEncrypted);
    this.counters.use(links, nodeId, (link) => this.precisionOf(link));
    this.host = runCore<KnetEvent, KnetEffect>(
      core,
      {
        log,
        datagram: ({ data }) => onDatagram(data),
        "ping-lost": listener.onPing,
        "ping-answered": listener.onPing,
        link: (change) => {
          this.table.set(change.nodeId, change.link, change.up);
          this.counters.changed(change.nodeId, change.link, change.up);
          this.outages.changed(change.nodeId, change.link, change.up);
        },
        packet: (packet) => this.sendPacket(packet),
      },
      { onError: (error) => onError(error instanceof Error ? error : new Error(String(error))) },
    );
    const receive = this.receive.bind(this);
    const onSocketError = (error: Error, destination?: string): void => {
      this.senders.failed(error, destination);
      onError(error);
    };
    this.sockets = new LinkSockets({ receive, onError: onSocketError, log });
  }

  /** Opens the sockets. Rejects with the system's error. */
  async open(): Promise<void> {
    try {
      await this.sockets.use(this.table.links);
    } catch (error) {
      this.sockets.close();
      throw error;
    }
    this.host.post({ kind: "start" });
  }

  private sendPacket(packet: Extract<KnetEffect, { kind: "packet" }>): void {
    const { nodeId, link, to, data, probeSize: size } = packet;
    const sealed = this.sealing.seal(data);
    const socket = this.sockets.get(link);
    if (size === undefined) socket?.sendSoon(sealed, to.address, to.port);
    else if (socket?.sendUnsplit(sealed, to.address, to.port) === "too large") {
      this.host.post({ kind: "probe-refused", nodeId, link, size });
      return;
    }
    this.counters.sent(packet, sealed.length);
  }

  private receive(link: number, sealed: Uint8Array, address: string, port: number): void {
    if (sealed.length <= KNOCK.length) return;
    const data = this.sealing.open(sealed, address);
    if (data === undefined) {
      this.senders.refused(address, "sealed");
      return;
    }
    if (!isKnetData(data)) this.observe(data, address, port);
    this.counters.received(monotonicMs(), link, data, sealed.length);
    this.host.post({ kind: "packet", link, from: { address, port }, data });
  }

  /** Notes who looks for nodes. Data is left out, as there is much of it, and it only flows between nodes that have met. */
  private observe(data: Uint8Array, address: string, port: number): void {
    const packet = decodeKnet(data);
    if (packet === undefined) {
      this.senders.refused(address, totemSender(data) === undefined ? "sealed" : "other-transport");
      return;
    }
    this.senders.called(address, packet.nodeId, port, packet.kind === "pong");
    if (packet.kind === "ping" && packet.seq === 0) this.outages.restarted(packet.nodeId);
  }

  send({ to, data }: SendEffect): void {
    // A ring of one talks to itself, but not within the same step, so that other events get their turn.
    if (to === this.localNode.nodeId) setImmediate(() => this.listener.onDatagram(data));
    else {
      this.host.post({ kind: "ring-send", to, data });
      // Lets the next member work on the token while we deliver.
      if (to !== "all") flushDatagrams();
    }
  }

  addressOf(nodeId: number): string | undefined {
    const address = this.nodes.find((node) => node.nodeId === nodeId)?.address;
    return address && withoutZone(address);
  }

  renewInterfaces(): void {
    for (const { link } of this.table.links) this.sockets.get(link)?.renewInterface();
  }

  linksOf(nodeId: number): readonly Required<NodeLink>[] {
    return this.table.of(nodeId);
  }

  private precisionOf(link: number): number {
    const { interfaces } = this.config.totem;
    return (interfaces[link] ?? interfaces[0]).knet_ping_precision;
  }

  statistics(): ReadonlyMap<string, CmapValue> {
    return new Map([
      ...this.counters.values(this.table.all(), this.packing.statistics()),
      ...this.sealing.fingerprints(),
      ...this.senders.values(),
      ...this.outages.values(),
    ]);
  }

  prepareKey(next: CorosyncConfig): void {
    const before = { ...this.config, nodes: this.nodes };
    if (this.sealing.prepareReload(before, next, this.localNode.nodeId))
      this.listener.onKeyPrepared();
  }

  async update(next: CorosyncConfig): Promise<void> {
    const { nodeId } = this.localNode;
    this.config = next;
    this.nodes = next.nodes;
    this.senders.list(next.nodes);
    this.packing.use(next.totem);
    const links = linksOf(next, nodeId, next.nodes);
    this.table.links = links;
    this.counters.use(links, nodeId, (link) => this.precisionOf(link));
    await this.sockets.use(links);
    this.host.post({ kind: "configure", links });
  }

  cryptoPhase(phase: 1 | 2): void {
    this.sealing.enterPhase(phase);
  }

  close(): void {
    this.host.stop();
    this.sockets.close();
  }
}

/** Opens knet. Rejects with the system's error, or if the key cannot be used. */
export async function openKnet(
  config: CorosyncConfig,
  localNode: LocalNode,
  listener: TransportListener,
): Promise<Transport> {
  const knet = new Knet(config, localNode, listener);
  await knet.open();
  return knet;
}
