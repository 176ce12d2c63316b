/** The server of quorum devices, with nodes that the tests play. */
import type { QnetdServerEffect, QnetdServerOptions } from "../../../../lib/qdevice/server/api.ts";
import type { NodeLists } from "../../../../lib/qdevice/server/node-lists-file.ts";
import { QnetdServer } from "../../../../lib/qdevice/server/server.ts";
import {
  decodeQnetd,
  encodeQnetd,
  type QnetdAlgorithm,
  type QnetdMessage,
} from "../../../../lib/wire/qnetd.ts";
import type { RingId } from "../../../../lib/wire/totem.ts";

const OPTIONS: QnetdServerOptions = {
  tls: "no",
  needsClientCertificate: true,
  maxClients: 0,
  maxRequestBytes: 32_768,
  maxReplyBytes: 32_768,
  heartbeatMinMs: 1000,
  heartbeatMaxMs: 120_000,
  silentHeartbeats: 1.5,
  keepActivePartition: false,
  quietUntil: 0,
};

/** A server and its clients, one for each node; what the server sends arrives when `receive` is called. */
export class Scene {
  readonly server: QnetdServer;
  readonly inbox = new Map<number, QnetdMessage[]>();
  readonly gone = new Set<number>();
  readonly effects: QnetdServerEffect[] = [];
  now = 0;
  private seq = 0;

  constructor(options: Partial<QnetdServerOptions> = {}, stored?: NodeLists) {
    this.server = new QnetdServer({ ...OPTIONS, ...options }, stored);
  }

  step(event: Parameters<QnetdServer["step"]>[1]): void {
    for (const effect of this.server.step(this.now, event)) {
      this.effects.push(effect);
      if (effect.kind === "disconnect") this.gone.add(effect.client);
      if (effect.kind !== "send-message") continue;
      const message = decodeQnetd(effect.message);
      if (typeof message === "number") throw new Error(`the server sent error ${message}`);
      this.inbox.set(effect.client, [...(this.inbox.get(effect.client) ?? []), message]);
    }
  }

  connect(client: number): void {
    this.inbox.set(client, []);
    this.step({ kind: "client-connected", client, address: `10.0.0.${client}:1` });
  }

  close(client: number): void {
    this.step({ kind: "client-gone", client });
  }

  timer(name: string): void {
    this.step({ kind: "timer", name });
  }

  /** Sends a message and returns the last answer. */
  ask(client: number, message: QnetdMessage): QnetdMessage | undefined {
    const numbered = { ...message, seq: message.seq ?? ++this.seq };
    this.send(client, encodeQnetd(numbered));
    return this.inbox.get(client)!.at(-1);
  }

  send(client: number, data: Uint8Array): void {
    this.step({ kind: "client-data", client, data });
  }

  receive(client: number): readonly QnetdMessage[] {
    return this.inbox.get(client)!.splice(0);
  }

  init(client: number, more: Partial<QnetdMessage> = {}): QnetdMessage | undefined {
    this.ask(client, { type: "preinit", clusterName: "lab" });
    return this.ask(client, {
      type: "init",
      nodeId: client,
      algorithm: "ffsplit",
      heartbeatMs: 8000,
      tieBreaker: "lowest",
      ringId: { rep: 6, seq: 9 },
      ...more,
    });
  }

  /** Connects a node and reports its lists. */
  join(node: number, algorithm: QnetdAlgorithm, configured: readonly number[], ring: Ring): void {
    this.connect(node);
    this.init(node, { algorithm, ringId: ring.id });
    this.ask(node, { type: "node-list", listType: "initial", nodes: nodesOf(configured) });
    this.report(node, ring);
  }

  report(node: number, { id, members }: Ring): void {
    const nodes = nodesOf(members);
    this.ask(node, { type: "node-list", listType: "membership", ringId: id, nodes });
  }
}

export interface Ring {
  readonly id: RingId;
  readonly members: readonly number[];
}

export const nodesOf = (ids: readonly number[]) => ids.map((nodeId) => ({ nodeId }));
