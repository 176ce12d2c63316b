/** A simulated corosync whose datagrams pass through knet, as those of the daemon do. Nothing is sealed or compressed. */
import type { Millis } from "../../lib/base/core.ts";
import type { CorosyncEffect, CorosyncEvent, CorosyncOptions } from "../../lib/corosync/api.ts";
import { Corosync } from "../../lib/corosync/corosync.ts";
import {
  type KnetEvent,
  type KnetLinkConfig,
  KnetTransport,
} from "../../lib/corosync/totem/transport/knet.ts";
import { linksOf } from "../../lib/daemon/corosync/knet.ts";
import { decodeKnet } from "../../lib/wire/knet.ts";

const INTERFACE_MTU = 1500;

export class OverKnet extends Corosync {
  private readonly ownId: number;
  private readonly knetLinks: readonly KnetLinkConfig[];
  private readonly knet: KnetTransport;

  constructor(options: CorosyncOptions) {
    super(options);
    const { config, nodeId } = options;
    const links = linksOf(config, nodeId, config.nodes);
    this.ownId = nodeId;
    this.knetLinks = links;
    this.knet = new KnetTransport({ nodeId, mode: "passive", links, room: (bytes) => bytes });
  }

  override step(now: Millis, event: CorosyncEvent): readonly CorosyncEffect[] {
    if (event.kind === "start") return [...this.toRing(now, event), ...this.toKnet(now, event)];
    if (event.kind === "timer" && event.name === "knet") return this.toKnet(now, event);
    if (event.kind !== "datagram") return this.toRing(now, event);
    // Datagrams that the ring sends to its own node bypass knet.
    const { link, data } = event;
    if (link === undefined) return this.toRing(now, event);
    const from = this.knetLinks[link].peers.get(decodeKnet(data).nodeId);
    return from === undefined ? [] : this.toKnet(now, { kind: "packet", link, from, data });
  }

  private toRing(now: Millis, event: CorosyncEvent): readonly CorosyncEffect[] {
    return [...super.step(now, event)].flatMap((effect) =>
      effect.kind === "send" && effect.to !== this.ownId
        ? this.toKnet(now, { ...effect, kind: "ring-send" })
        : effect,
    );
  }

  private toKnet(now: Millis, event: KnetEvent): readonly CorosyncEffect[] {
    return this.knet.step(now, event).flatMap((effect) => {
      if (effect.kind === "datagram" || effect.kind.startsWith("ping-"))
        return this.toRing(now, effect);
      if (effect.kind !== "packet") return effect.kind === "link" ? [] : effect;
      const { nodeId, link, data, probeSize: size = 0 } = effect;
      if (size <= INTERFACE_MTU) return { kind: "send", to: nodeId, data, link };
      return this.toKnet(now, { kind: "probe-refused", nodeId, link, size });
    });
  }
}
