/**
 * The server of the quorum device as a core: sessions with the nodes of many clusters (PROTOCOL.md). It checks what nodes
 * send, keeps what they report, and answers; cluster.ts decides who gets the vote.
 */
import type { Core, LogEffect, Millis } from "../../base/core.ts";
import { limits } from "../../base/limits.ts";
import {
  encodeQnetd,
  QnetdError,
  type QnetdMessage,
  type QnetdMessageType,
  type QnetdVote,
  supported,
} from "../../wire/qnetd.ts";
import type { QnetdServerEffect, QnetdServerEvent, QnetdServerOptions } from "./api.ts";
import { QnetdClient } from "./client.ts";
import { QnetdCluster } from "./cluster.ts";
import { afterConfiguration, afterMeeting, type NodeList } from "./node-list.ts";
import type { NodeLists } from "./node-lists-file.ts";

/** Time for a client to introduce itself. */
const INTRODUCTION_MS = 30_000;
/** Connections that have not introduced themselves yet. */
const MAX_STRANGERS = 256;
/** Strangers can invent clusters, so only this many lists of nodes are kept, and only under names that corosync allows. */
const MAX_LISTS = 1000;
const MAX_NAME_LENGTH = 255;
const SILENCE_TIMER = "silence.";
const QUIET_TIMER = "quiet";

/** Returns one of QnetdError; unless it is `none`, it is sent back. */
type Handler = (client: QnetdClient, message: QnetdMessage) => number;

export class QnetdServer implements Core<QnetdServerEvent, QnetdServerEffect> {
  private readonly clients = new Map<number, QnetdClient>();
  private readonly clusters = new Map<string, QnetdCluster>();
  /** They outlast the connections: a removed host may ask when its former cluster is stopped. */
  private readonly lists: Map<string, NodeList>;
  private now: Millis = 0;
  private out: QnetdServerEffect[] = [];
  /** What clients can send. Everything except the first three needs an accepted `init`. */
  private readonly handlers: { readonly [Type in QnetdMessageType]?: Handler } = {
    preinit: (client, message) => this.onPreinit(client, message),
    "start-tls": (client) => this.onStartTls(client),
    init: (client, message) => this.onInit(client, message),
    "set-option": (client, message) => this.onSetOption(client, message),
    "echo-request": (client, message) => this.onEcho(client, message),
    "node-list": (client, message) => this.onNodeList(client, message),
    "ask-for-vote": (client, message) => this.onAskForVote(client, message),
    "vote-info-reply": (client, message) => this.onConfirmed(client, message),
    "heuristics-change": (client, message) => this.onHeuristics(client, message),
  };

  constructor(
    readonly options: QnetdServerOptions,
    stored: NodeLists = new Map(),
  ) {
    this.lists = new Map(stored);
  }

  knows(cluster: string): boolean {
    return this.lists.has(cluster);
  }

  /** Returns the nodes of all clusters, or of one. */
  *nodesOf(cluster?: string): Generator<readonly [name: string, nodes: readonly QnetdClient[]]> {
    for (const [name, { clients }] of this.clusters) {
      const isWanted = cluster === undefined || cluster === name;
      if (isWanted) yield [name, [...clients].toSorted((a, b) => a.nodeId - b.nodeId)];
    }
  }

  get counts(): { readonly clients: number; readonly clusters: number } {
    return { clients: this.clients.size, clusters: this.clusters.size };
  }

  step(now: Millis, event: QnetdServerEvent): readonly QnetdServerEffect[] {
    this.now = now;
    this.out = [];
    if (event.kind === "client-connected") this.onConnected(event.client, event.address);
    else if (event.kind === "timer") this.onTimer(event.name);
    else if (event.kind === "forget") this.forget(event.cluster);
    else {
      const client = this.clients.get(event.client);
      if (client === undefined) return [];
      if (event.kind === "client-gone") this.remove(client, "Client closed connection");
      else if (event.kind === "client-data") this.onData(client, event.data);
      else {
        client.isEncrypted = true;
        client.commonName = event.commonName;
      }
    }
    return this.out;
  }

  private log(level: LogEffect["level"], text: string): void {
    this.out.push({ kind: "log", level, subsystem: "QNETD", text });
  }

  private nameOf({ address, clusterName, nodeId }: QnetdClient): string {
    return `Client ${address} (cluster ${clusterName}, node_id ${nodeId})`;
  }

  private reply(client: QnetdClient, message: QnetdMessage): void {
    this.out.push({ kind: "send-message", client: client.id, message: encodeQnetd(message) });
  }

  private fail(client: QnetdClient, error: number, { seq }: { readonly seq?: number } = {}): void {
    this.reply(client, { type: "server-error", ...(seq !== undefined && { seq }), error });
  }

  // --- connections ---

  private onConnected(id: number, address: string): void {
    const { maxClients } = this.options;
    if (maxClients > 0 && this.clients.size >= maxClients) {
      this.log("error", "Maximum clients reached. Not accepting connection");
      this.out.push({ kind: "disconnect", client: id });
      return;
    }
    this.makeRoom();
    const client = new QnetdClient(id, address, this.options);
    this.clients.set(id, client);
    this.log("debug", `New client ${address} connected`);
    this.watchSilence(client);
  }

  /** Disconnects the oldest of too many connections that have not introduced themselves. */
  private makeRoom(): void {
    const strangers = [...this.clients.values()].filter(({ isReady }) => !isReady);
    const [oldest] = strangers;
    if (oldest !== undefined && strangers.length >= MAX_STRANGERS) this.disconnect(oldest);
  }

  private silenceOf(client: QnetdClient): Millis {
    return client.isReady ? client.heartbeatMs * this.options.silentHeartbeats : INTRODUCTION_MS;
  }

  private watchSilence(client: QnetdClient): void {
    const delayMs = this.silenceOf(client);
    const name = SILENCE_TIMER + client.id;
    if (delayMs > 0) this.out.push({ kind: "set-timer", name, delayMs });
    else this.out.push({ kind: "cancel-timer", name });
  }

  private onTimer(name: string): void {
    if (name === QUIET_TIMER) {
      for (const cluster of this.clusters.values()) this.decide(cluster);
      return;
    }
    const client = this.clients.get(Number(name.slice(SILENCE_TIMER.length)));
    if (client === undefined) return;
    const silence = `${this.silenceOf(client)}ms`;
    const text = `Client ${client.address} doesn't sent any message during ${silence}. Disconnecting`;
    this.log("warning", text);
    this.disconnect(client);
  }

  private disconnect(client: QnetdClient): void {
    this.out.push({ kind: "disconnect", client: client.id });
    this.remove(client, "Disconnected");
  }

  /** Forgets a client that has gone. It has no vote any more, so others may get it. */
  private remove(client: QnetdClient, reason: string): void {
    this.clients.delete(client.id);
    this.out.push({ kind: "cancel-timer", name: SILENCE_TIMER + client.id });
    if (!client.isReady) return;
    this.log("info", `${this.nameOf(client)}: ${reason}`);
    const cluster = this.clusterOf(client);
    cluster.clients.delete(client);
    if (cluster.clients.size === 0) this.clusters.delete(client.clusterName);
    else this.decide(cluster);
  }

  private clusterOf({ clusterName }: QnetdClient): QnetdCluster {
    let cluster = this.clusters.get(clusterName);
    if (cluster === undefined) {
      cluster = new QnetdCluster(clusterName, (effect) => this.out.push(effect));
      this.clusters.set(clusterName, cluster);
    }
    return cluster;
  }

  private decide(cluster: QnetdCluster): void {
    const list = this.lists.get(cluster.name);
    if (list !== undefined) this.keep(cluster.name, afterMeeting(list, [...cluster.clients]));
    const delayMs = this.options.quietUntil - this.now;
    if (delayMs <= 0) cluster.decide(this.lists.get(cluster.name));
    else this.out.push({ kind: "set-timer", name: QUIET_TIMER, delayMs });
  }

  // --- lists of nodes ---

  private keep(name: string, list: NodeList): void {
    if (list === this.lists.get(name) || name.length > MAX_NAME_LENGTH) return;
    this.lists.delete(name);
    const unused = this.lists.keys().find((other) => !this.clusters.has(other));
    if (this.lists.size >= MAX_LISTS && unused !== undefined) this.lists.delete(unused);
    this.lists.set(name, list);
    this.out.push({ kind: "store", lists: new Map(this.lists) });
  }

  /** Begins again with what the connected nodes have, so a cluster that still runs keeps a removed host out. */
  private forget(name: string): void {
    this.lists.delete(name);
    this.log("notice", `Cluster ${name}: its list of nodes was forgotten on request`);
    const cluster = this.clusters.get(name);
    const clients = [...(cluster?.clients ?? [])].filter(({ configured }) => configured.length > 0);
    for (const client of clients.toSorted((a, b) => Number(a.isUnlisted) - Number(b.isUnlisted))) {
      this.keep(name, afterConfiguration(this.lists.get(name), client, []));
    }
    if (!this.lists.has(name)) this.out.push({ kind: "store", lists: new Map(this.lists) });
    if (cluster !== undefined) this.decide(cluster);
  }

  // --- messages ---

  private onData(client: QnetdClient, data: Uint8Array): void {
    for (const message of client.stream.push(data)) {
      if (typeof message === "number") {
        if (message === QnetdError.tooLong) {
          this.log("warning", "Client wants to send too long message. Skipping message");
        }
        this.fail(client, message);
      } else this.onMessage(client, message);
      if (!this.clients.has(client.id)) return;
      if (client.startsTls) {
        client.startsTls = false;
        const { unread } = client.stream;
        this.out.push({ kind: "start-tls", client: client.id, unread });
        return;
      }
    }
    // Whoever has not introduced itself cannot gain time by sending something.
    if (client.isReady) this.watchSilence(client);
  }

  private onMessage(client: QnetdClient, message: QnetdMessage): void {
    if (client.isEncrypted && !this.hasCertificate(client)) {
      this.disconnect(client);
      return;
    }
    const error = this.handle(client, message);
    if (error !== QnetdError.none) this.fail(client, error, message);
  }

  private handle(client: QnetdClient, message: QnetdMessage): number {
    const { type, seq } = message;
    const handler = this.handlers[type];
    if (handler === undefined) return QnetdError.unexpectedMessage;
    const isIntroduction = type === "preinit" || type === "start-tls" || type === "init";
    if (!isIntroduction && !client.isReady) return QnetdError.initRequired;
    return seq === undefined ? QnetdError.optionMissing : handler(client, message);
  }

  private hasCertificate({ commonName, clusterName }: QnetdClient): boolean {
    if (!this.options.needsClientCertificate || commonName === clusterName) return true;
    this.log("error", "Client doesn't sent certificate with valid CN. Disconnecting client");
    return false;
  }

  private onPreinit(client: QnetdClient, message: QnetdMessage): number {
    const { seq = 0, clusterName = "" } = message;
    if (client.clusterName !== "") return QnetdError.unexpectedMessage;
    if (clusterName === "") return QnetdError.optionMissing;
    client.clusterName = clusterName;
    const { tls, needsClientCertificate } = this.options;
    this.reply(client, { type: "preinit-reply", seq, tls, needsClientCertificate });
    return QnetdError.none;
  }

  private onStartTls(client: QnetdClient): number {
    if (client.clusterName === "") return QnetdError.preinitRequired;
    const isPossible = this.options.tls !== "no" && !client.isEncrypted && !client.isReady;
    if (!isPossible) return QnetdError.unexpectedMessage;
    client.startsTls = true;
    return QnetdError.none;
  }

  private onInit(client: QnetdClient, message: QnetdMessage): number {
    if (client.isReady) return QnetdError.unexpectedMessage;
    this.displaceUnlisted(client, message);
    const error = this.initError(client, message);
    const { maxRequestBytes, maxReplyBytes } = this.options;
    this.reply(client, {
      type: "init-reply",
      error,
      ...(message.messages !== undefined && { messages: supported.messages }),
      ...(message.options !== undefined && { options: supported.options }),
      seq: message.seq ?? 0,
      maxRequestBytes,
      maxReplyBytes,
      algorithms: supported.algorithms,
    });
    // The error is in the reply.
    if (error !== QnetdError.none) return QnetdError.none;
    client.isReady = true;
    client.nodeId = message.nodeId!;
    client.algorithm = message.algorithm!;
    client.tieBreaker = message.tieBreaker!;
    client.heartbeatMs = message.heartbeatMs!;
    client.ringId = message.ringId!;
    this.clusterOf(client).clients.add(client);
    this.log("info", `${this.nameOf(client)}: connected`);
    return QnetdError.none;
  }

  /** A removed host must not keep out the next owner of its id, or a cluster that has changed its algorithm. */
  private displaceUnlisted({ clusterName }: QnetdClient, message: QnetdMessage): void {
    for (const other of [...(this.clusters.get(clusterName)?.clients ?? [])]) {
      const isInTheWay =
        other.nodeId === message.nodeId ||
        other.algorithm !== message.algorithm ||
        other.tieBreaker !== message.tieBreaker;
      if (isInTheWay && other.isUnlisted && !other.mayHaveVote) this.disconnect(other);
    }
  }

  /** Returns one of QnetdError. The checks have the original's sequence. */
  private initError(client: QnetdClient, message: QnetdMessage): number {
    const { nodeId, ringId, heartbeatMs, tieBreaker } = message;
    const { tls, heartbeatMinMs, heartbeatMaxMs } = this.options;
    if (tls === "required" && !client.isEncrypted) {
      this.log("error", "TLS is required but doesn't started yet. Sending back error message");
      return QnetdError.tlsRequired;
    }
    if (client.clusterName === "") return QnetdError.preinitRequired;
    const isComplete = [nodeId, ringId, heartbeatMs, tieBreaker].every((one) => one !== undefined);
    if (!isComplete || !("algorithm" in message)) return QnetdError.optionMissing;
    if (heartbeatMs! < heartbeatMinMs || heartbeatMs! > heartbeatMaxMs) {
      const text = `Client requested invalid heartbeat interval ${heartbeatMs}. Sending error reply.`;
      this.log("error", text);
      return QnetdError.invalidHeartbeat;
    }
    if (message.algorithm === undefined) return QnetdError.unsupportedAlgorithm;
    return this.conflict(client, message);
  }

  /** Checks a node against the connected nodes of the same cluster. */
  private conflict({ clusterName }: QnetdClient, message: QnetdMessage): number {
    const others = [...(this.clusters.get(clusterName)?.clients ?? [])];
    const refuse = (what: string, error: number) => {
      this.log("error", `Received init message contains ${what}. Sending error reply`);
      return error;
    };
    if (others.some(({ tieBreaker }) => tieBreaker !== message.tieBreaker)) {
      const what = "tie-breaker which differs from rest of cluster";
      return refuse(what, QnetdError.tieBreakerDiffers);
    }
    if (others.some(({ algorithm }) => algorithm !== message.algorithm)) {
      return refuse("algorithm which differs from rest of cluster", QnetdError.algorithmDiffers);
    }
    if (others.some(({ nodeId }) => nodeId === message.nodeId)) {
      const what = "node id which is duplicate of other node in cluster";
      return refuse(what, QnetdError.duplicateNodeId);
    }
    return QnetdError.none;
  }

  private onEcho(client: QnetdClient, message: QnetdMessage): number {
    this.reply(client, { ...message, type: "echo-reply" });
    return QnetdError.none;
  }

  private onConfirmed(client: QnetdClient, { seq = 0 }: QnetdMessage): number {
    this.clusterOf(client).confirmed(client, seq);
    return QnetdError.none;
  }

  private onSetOption(client: QnetdClient, message: QnetdMessage): number {
    const { heartbeatMs, keepActivePartition } = message;
    if (heartbeatMs !== undefined) {
      const { heartbeatMinMs, heartbeatMaxMs } = this.options;
      if (heartbeatMs < heartbeatMinMs || heartbeatMs > heartbeatMaxMs) {
        return QnetdError.invalidHeartbeat;
      }
      client.heartbeatMs = heartbeatMs;
    }
    client.keepActivePartition = keepActivePartition ?? client.keepActivePartition;
    this.reply(client, { ...message, type: "set-option-reply" });
    return QnetdError.none;
  }

  private replyToList(client: QnetdClient, message: QnetdMessage, vote: QnetdVote): void {
    const { seq = 0, listType = "initial" } = message;
    client.lastVote = vote;
    this.reply(client, { type: "node-list-reply", seq, listType, ringId: client.ringId, vote });
  }

  private onNodeList(client: QnetdClient, message: QnetdMessage): number {
    const { listType, nodes = [], ringId } = message;
    const isMembership = listType === "membership";
    if (listType === undefined || (isMembership && ringId === undefined)) {
      return QnetdError.optionMissing;
    }
    const ids = nodes.map(({ nodeId }) => nodeId);
    const isValid =
      ids.length <= limits.ringMembers &&
      new Set(ids).size === ids.length &&
      (listType === "quorum" || ids.includes(client.nodeId));
    if (!isValid) {
      const error = isMembership ? QnetdError.invalidMembershipList : QnetdError.invalidConfigList;
      return error;
    }
    if (listType === "initial" || listType === "changed") {
      return this.onConfiguration(client, message, ids);
    }
    if (isMembership) this.onMembership(client, message, ids);
    else this.replyToList(client, message, "no-change");
    return QnetdError.none;
  }

  private onMembership(
    client: QnetdClient,
    message: QnetdMessage,
    members: readonly number[],
  ): void {
    client.ringId = message.ringId!;
    client.members = members;
    client.membershipHeuristics = message.heuristics;
    client.regularHeuristics = undefined;
    // The decision follows in a message of its own, which also comes if it concerns a client that has not asked.
    this.replyToList(client, message, client.algorithm === "test" ? "ack" : "wait");
    this.decide(this.clusterOf(client));
  }

  private onConfiguration(
    client: QnetdClient,
    message: QnetdMessage,
    configured: readonly number[],
  ): number {
    if (client.algorithm === "2nodelms" && configured.length !== 2) {
      return QnetdError.unsupportedAlgorithm;
    }
    const { clusterName: name, configured: before } = client;
    client.configured = configured;
    // For corosync, 0 means that there is no version.
    client.configVersion = message.configVersion || undefined;
    this.keep(name, afterConfiguration(this.lists.get(name), client, before));
    const isFirst = client.members.length === 0;
    this.replyToList(client, message, isFirst ? "ask-later" : "no-change");
    if (!isFirst) this.decide(this.clusterOf(client));
    return QnetdError.none;
  }

  private onAskForVote(client: QnetdClient, message: QnetdMessage): number {
    if (client.algorithm === "ffsplit") {
      return QnetdError.notForAlgorithm;
    }
    const vote = client.algorithm === "test" ? "ack" : (client.decision ?? "wait");
    client.lastVote = vote;
    const { seq = 0 } = message;
    this.reply(client, { type: "ask-for-vote-reply", seq, vote, ringId: client.ringId });
    return QnetdError.none;
  }

  private onHeuristics(client: QnetdClient, message: QnetdMessage): number {
    const { seq = 0, heuristics } = message;
    if (heuristics === undefined) return QnetdError.optionMissing;
    client.regularHeuristics = heuristics;
    const { ringId } = client;
    const vote = "no-change";
    client.lastVote = vote;
    this.reply(client, { type: "heuristics-change-reply", seq, vote, ringId, heuristics });
    if (client.algorithm === "ffsplit") this.decide(this.clusterOf(client));
    return QnetdError.none;
  }
}
