/**
 * The client of the quorum device on a node, as a core: it reports the ring to the server (lib/qdevice/PROTOCOL.md), and
 * passes the server's decisions on to votequorum. A node that does not reach the server has no vote, and neither has one
 * whose corosync does not answer.
 */
import type { Core, LogEffect, Millis } from "../../base/core.ts";
import { type DeviceConfig, heartbeatOf } from "../../corosync/conf/device.ts";
import {
  encodeQnetd,
  type HeuristicsResult,
  KEEP_ACTIVE_OPTION,
  QnetdError,
  type QnetdMessage,
  type QnetdMessageType,
  type QnetdNode,
  QnetdStream,
  type QnetdVote,
  supported,
  type TlsSupport,
} from "../../wire/qnetd.ts";
import { type RingId, ringName, sameRing } from "../../wire/totem.ts";
import type { QdeviceEffect, QdeviceEvent, QdeviceSettings } from "./api.ts";
import { HeuristicsRuns } from "./heuristics.ts";
import { unlistedText } from "./unlisted.ts";
import { DeviceVote } from "./vote.ts";

/** What the client can do about encryption. */
export interface ClientTls {
  /** There is a certificate for this node. */
  readonly hasCertificate: boolean;
}

interface Ring {
  readonly id: RingId;
  readonly members: readonly number[];
}

/** The state of the connection; only with `ready`, the server knows this node. */
type Phase = "waiting" | "connecting" | "introduced" | "encrypting" | "joining" | "ready";

const TICK_TIMER = "tick";
const CONNECT_TIMER = "connect";
const RETRY_TIMER = "retry";

/** Shares of the device's timeout. With the heartbeat, they let a vote expire before the server gives it to others (lib/qdevice/PROTOCOL.md). */
const TICK_SHARE = 0.2;
/** An answer that took longer does not renew the vote. */
const FRESH_SHARE = 0.2;
const COROSYNC_SILENCE_SHARE = 0.5;

/** Time until the next attempt, after a connection was refused or lost. Nodes take turns, by their ids. */
const RETRY_MS = 1000;
const RETRY_SPREAD_MS = 1000;
/** Time until the next attempt if the server has refused this node for a reason that somebody has to mend. */
const REFUSED_MS = 10_000;

const errorTexts = new Map<number, string>([
  [QnetdError.tlsRequired, "it requires TLS"],
  [QnetdError.unsupportedAlgorithm, "it does not support the algorithm with these nodes"],
  [QnetdError.invalidHeartbeat, "quorum.device.timeout is outside its limits"],
  [QnetdError.tieBreakerDiffers, "the tie breaker differs from that of other nodes"],
  [QnetdError.algorithmDiffers, "the algorithm differs from that of other nodes"],
  [QnetdError.duplicateNodeId, "a node with this id is still connected"],
]);

/** Decides about encryption. Without a certificate, a connection is encrypted only if one side requires it, and then fails. */
function planTls(
  server: TlsSupport,
  wanted: DeviceConfig["tls"],
  hasCertificate: boolean,
): "plain" | "encrypted" | { readonly refusal: string } {
  const isRequired = server === "required" || wanted === "required";
  if (isRequired && server === "no") {
    return { refusal: "it offers no TLS, but quorum.device.net.tls requires it" };
  }
  if (isRequired && wanted === "off") {
    return { refusal: "it requires TLS, but quorum.device.net.tls is off" };
  }
  if (isRequired && !hasCertificate) return { refusal: "this node has no certificate for TLS" };
  return server !== "no" && wanted !== "off" && hasCertificate ? "encrypted" : "plain";
}

/** Returns what the server has been told at the beginning of a session, or what the session depends on. */
function sessionOf(device: DeviceConfig): string {
  const { host, port, tls, forceIpVersion, algorithm, tieBreaker, timeoutMs } = device;
  const choice = [algorithm, tieBreaker, device.keepActivePartition, timeoutMs];
  return JSON.stringify([host, port, tls, forceIpVersion, choice]);
}

const reportOf = ({ configured, configVersion }: QdeviceSettings): string =>
  `${configured} ${configVersion}`;

type Handler = (message: QnetdMessage) => void;

export class QdeviceClient implements Core<QdeviceEvent, QdeviceEffect> {
  settings: QdeviceSettings;
  phase: Phase = "waiting";
  ring: Ring | undefined;
  quorum: { readonly quorate: boolean; readonly nodes: readonly QnetdNode[] } | undefined;
  readonly vote: DeviceVote;
  readonly heuristics: HeuristicsRuns;
  serverTls: TlsSupport | undefined;
  isEncrypted = false;
  /** The server asks for our certificate if the connection is encrypted. */
  needsCertificate = false;
  /** The server has said that the newest configuration of the cluster does not list this node. */
  isUnlisted = false;
  connectedAt: Millis | undefined;
  echoAt: Millis | undefined;
  private readonly tls: ClientTls;
  private now: Millis = 0;
  private out: QdeviceEffect[] = [];
  private stream = new QnetdStream();
  /** Number of the last request; it also continues over connections. */
  private seq = 0;
  private echoSeq = 0;
  private echoSentAt: Millis | undefined;
  private lastReason = "";
  private readonly handlers: { readonly [Type in QnetdMessageType]?: Handler } = {
    "preinit-reply": (message) => this.onPreinitReply(message),
    "init-reply": (message) => this.onInitReply(message),
    "server-error": ({ error = 0 }) => this.onRefused(error),
    "echo-reply": ({ seq }) => this.onEchoReply(seq),
    "node-list-reply": (message) => this.onVote(message, false),
    "ask-for-vote-reply": (message) => this.onVote(message, false),
    "heuristics-change-reply": (message) => this.onVote(message, false),
    "vote-info": (message) => this.onVote(message, true),
  };

  constructor(settings: QdeviceSettings, tls: ClientTls) {
    this.settings = settings;
    this.tls = tls;
    this.vote = new DeviceVote(
      (effect) => this.out.push(effect),
      () => this.settings.device.syncTimeoutMs,
    );
    this.heuristics = new HeuristicsRuns(
      () => this.settings.device.heuristics,
      (effect) => this.out.push(effect),
    );
  }

  get heartbeatMs(): Millis {
    return heartbeatOf(this.settings.device);
  }

  /** Time between two polls of votequorum. */
  get tickMs(): Millis {
    return this.settings.device.timeoutMs * TICK_SHARE;
  }

  step(now: Millis, event: QdeviceEvent): readonly QdeviceEffect[] {
    this.now = now;
    this.out = [];
    this.onEvent(event);
    return this.out;
  }

  private onEvent(event: QdeviceEvent): void {
    switch (event.kind) {
      case "start":
        this.armTick();
        this.connect();
        break;
      case "configure":
        this.onConfigure(event.settings);
        break;
      case "ring":
        this.onRing({ id: event.ringId, members: event.members });
        break;
      case "ring-quorum":
        this.quorum = event;
        this.sendQuorum();
        break;
      case "poll-answered":
        this.onPollAnswered();
        break;
      case "server-connected":
        this.send({ type: "preinit", seq: ++this.seq, clusterName: this.settings.clusterName });
        this.phase = "introduced";
        break;
      case "server-data":
        this.onData(event.data);
        break;
      case "server-encrypted":
        this.isEncrypted = true;
        this.join();
        break;
      case "server-gone":
        this.loseServer(event.reason, RETRY_MS);
        break;
      case "heuristics-done":
        this.onHeuristics(event.run, event.result);
        break;
      case "timer":
        this.onTimer(event.name);
        break;
    }
  }

  private log(level: LogEffect["level"], text: string): void {
    this.out.push({ kind: "log", level, subsystem: "QDEVICE", text });
  }

  private send(message: QnetdMessage): void {
    this.out.push({ kind: "send-message", message: encodeQnetd(message) });
  }

  private onTimer(name: string): void {
    if (name === TICK_TIMER) this.onTick();
    else if (name === RETRY_TIMER) this.connect();
    else if (name === CONNECT_TIMER) this.abandon("Connect timeout", 0);
    else this.heuristics.onTimer(name);
  }

  // --- connection ---

  private connect(): void {
    if (this.phase !== "waiting") return;
    this.phase = "connecting";
    this.stream = new QnetdStream();
    const { host = "", port, connectTimeoutMs: delayMs } = this.settings.device;
    this.log("debug", `Trying connect to qnetd server ${host}:${port} (timeout = ${delayMs}ms)`);
    this.out.push({ kind: "set-timer", name: CONNECT_TIMER, delayMs }, { kind: "connect" });
  }

  /** Ends the connection from this side. */
  private abandon(reason: string, retryMs: Millis): void {
    if (this.phase === "waiting") return;
    this.out.push({ kind: "disconnect" });
    this.loseServer(reason, retryMs);
  }

  /** There is no connection any more, so this node has no vote. */
  private loseServer(reason: string, retryMs: Millis): void {
    if (this.phase === "waiting") return;
    const hadVote = this.vote.ringId !== undefined;
    const text = `no contact with qnetd (${reason})`;
    if (hadVote) this.log("warning", `This node has lost the vote of the quorum device: ${text}`);
    else this.log(reason === this.lastReason ? "debug" : "warning", `No vote: ${text}`);
    this.lastReason = reason;
    this.phase = "waiting";
    this.isEncrypted = false;
    this.connectedAt = undefined;
    this.echoSentAt = undefined;
    this.heuristics.stop();
    this.vote.drop(this.now, this.ring?.id);
    const delayMs = retryMs + ((this.settings.nodeId * 397) % RETRY_SPREAD_MS);
    this.out.push({ kind: "cancel-timer", name: CONNECT_TIMER });
    this.out.push({ kind: "set-timer", name: RETRY_TIMER, delayMs });
  }

  private onRefused(error: number): void {
    const why = errorTexts.get(error) ?? `error ${error}`;
    const isTemporary = error === QnetdError.duplicateNodeId;
    this.abandon(`the server has refused this node: ${why}`, isTemporary ? RETRY_MS : REFUSED_MS);
  }

  private onData(data: Uint8Array): void {
    for (const message of this.stream.push(data)) {
      if (typeof message === "number") {
        this.abandon("the server sent a message that cannot be read", REFUSED_MS);
        return;
      }
      this.handlers[message.type]?.(message);
      if (this.phase === "waiting") return;
    }
  }

  private onPreinitReply({ seq, tls = "no", needsClientCertificate }: QnetdMessage): void {
    if (this.phase !== "introduced" || seq !== this.seq) return;
    this.needsCertificate = needsClientCertificate === true;
    this.serverTls = tls;
    const plan = planTls(tls, this.settings.device.tls, this.tls.hasCertificate);
    if (plan === "plain") this.join();
    else if (plan === "encrypted") {
      this.phase = "encrypting";
      this.send({ type: "start-tls", seq: ++this.seq });
      this.out.push({ kind: "start-tls" });
    } else this.abandon(plan.refusal, REFUSED_MS);
  }

  private join(): void {
    this.phase = "joining";
    const { nodeId, device } = this.settings;
    this.send({
      type: "init",
      seq: ++this.seq,
      messages: supported.messages,
      options: supported.options,
      nodeId,
      algorithm: device.algorithm,
      heartbeatMs: this.heartbeatMs,
      tieBreaker: device.tieBreaker,
      ringId: this.ring?.id ?? { rep: nodeId, seq: 0 },
    });
  }

  private onInitReply({ seq, error = 0, options = [] }: QnetdMessage): void {
    if (this.phase !== "joining" || seq !== this.seq) return;
    if (error !== QnetdError.none) {
      this.onRefused(error);
      return;
    }
    this.phase = "ready";
    this.connectedAt = this.now;
    this.lastReason = "";
    this.echoSeq = 0;
    this.out.push({ kind: "cancel-timer", name: CONNECT_TIMER });
    this.log("info", "Connected to qnetd");
    const { algorithm, keepActivePartition } = this.settings.device;
    if (algorithm === "ffsplit" && options.includes(KEEP_ACTIVE_OPTION)) {
      this.send({ type: "set-option", seq: ++this.seq, keepActivePartition });
    }
    this.sendConfiguration("initial");
    this.vote.isUndecided = true;
    this.echo();
    this.reportRing();
  }

  // --- what the server gets to know ---

  private onConfigure(settings: QdeviceSettings): void {
    const before = this.settings;
    this.settings = settings;
    if (sessionOf(before.device) !== sessionOf(settings.device)) {
      this.abandon("corosync.conf has changed", 0);
      // The tick of a longer timeout would come too late for the new heartbeat.
      this.armTick();
    } else if (this.phase === "ready" && reportOf(before) !== reportOf(settings)) {
      this.sendConfiguration("changed");
    }
  }

  private sendConfiguration(listType: "initial" | "changed"): void {
    const { configured, configVersion } = this.settings;
    const nodes = configured.map((nodeId) => ({ nodeId }));
    const version = configVersion !== undefined && { configVersion };
    this.send({ type: "node-list", seq: ++this.seq, listType, ...version, nodes });
  }

  private onRing(ring: Ring): void {
    this.ring = ring;
    this.quorum = undefined;
    if (this.phase === "ready") {
      this.vote.isUndecided = true;
      this.reportRing();
    } else this.vote.poll(this.now, ring.id);
  }

  /** Reports the ring, after the heuristics have run if there are any. */
  private reportRing(): void {
    if (this.ring === undefined) return;
    if (!this.heuristics.runForRing()) this.sendRing(undefined);
  }

  private sendRing(result: HeuristicsResult | undefined): void {
    if (this.ring === undefined || this.phase !== "ready") return;
    const { id: ringId, members } = this.ring;
    const nodes = members.map((nodeId) => ({ nodeId }));
    this.send({
      type: "node-list",
      seq: ++this.seq,
      listType: "membership",
      ringId,
      nodes,
      ...(result !== undefined && { heuristics: result }),
    });
    this.sendQuorum();
  }

  private sendQuorum(): void {
    if (this.quorum === undefined || this.phase !== "ready" || this.heuristics.isRingRun) return;
    const { quorate, nodes } = this.quorum;
    this.send({ type: "node-list", seq: ++this.seq, listType: "quorum", quorate, nodes });
  }

  private onHeuristics(run: number, result: HeuristicsResult): void {
    const before = this.heuristics.result;
    const purpose = this.heuristics.done(run, result);
    if (purpose === undefined) return;
    if (before !== undefined && before !== result) {
      const [from, to] = result === "pass" ? ["Fail", "Pass"] : ["Pass", "Fail"];
      const level = result === "pass" ? "notice" : "error";
      this.log(level, `Heuristics result changed from ${from} to ${to}`);
    }
    if (purpose === "ring") this.sendRing(result);
    else if (before !== result && this.phase === "ready") {
      this.send({ type: "heuristics-change", seq: ++this.seq, heuristics: result });
    }
  }

  // --- votes ---

  /** Takes a vote. @param isNotice the server wants a confirmation */
  private onVote({ vote, ringId, seq, error }: QnetdMessage, isNotice: boolean): void {
    const { ring } = this;
    if (ring === undefined || this.phase !== "ready") return;
    const isCurrent = ringId !== undefined && sameRing(ringId, ring.id);
    const isDecision = vote === "ack" || vote === "nack";
    if (isCurrent && isDecision) {
      this.noteUnlisted(
        vote === "nack" && (isNotice ? error === QnetdError.invalidConfigList : this.isUnlisted),
      );
      this.logDecision(vote, ring.id);
      this.vote.decide(this.now, vote === "ack", ring.id, isNotice ? seq : undefined);
    } else if (isNotice && seq !== undefined) {
      // It is about an earlier ring; the server will decide about this one.
      this.send({ type: "vote-info-reply", seq });
    }
  }

  /** The reason outlasts the connection: a removed host stays removed while the server is away. */
  private noteUnlisted(isUnlisted: boolean): void {
    if (isUnlisted === this.isUnlisted) return;
    this.isUnlisted = isUnlisted;
    this.out.push({ kind: "note-unlisted", isUnlisted });
    if (isUnlisted) this.log("error", `No vote. ${unlistedText(this.settings)}`);
  }

  private logDecision(vote: QnetdVote, ringId: RingId): void {
    const hadVote = this.vote.ringId !== undefined;
    const ring = `ring ${ringName(ringId)}`;
    if (vote === "ack") {
      const text = `This node has the vote of the quorum device in ${ring}`;
      this.log(hadVote ? "info" : "notice", text);
    } else if (!this.isUnlisted) {
      const text = "qnetd has given it to other nodes, or to nobody";
      const what = hadVote ? "has lost" : "does not get";
      const level = hadVote ? "warning" : "info";
      this.log(level, `This node ${what} the vote of the quorum device in ${ring}: ${text}`);
    }
  }

  private onPollAnswered(): void {
    if (this.ring === undefined) return;
    for (const seq of this.vote.answered(this.now, this.ring.id)) {
      this.send({ type: "vote-info-reply", seq });
    }
  }

  private armTick(): void {
    this.out.push({ kind: "set-timer", name: TICK_TIMER, delayMs: this.tickMs });
  }

  /** Checks that both sides still answer. The server's answer then renews the vote. */
  private onTick(): void {
    this.armTick();
    const { timeoutMs } = this.settings.device;
    const isCorosyncSilent = this.vote.silenceAt(this.now) > timeoutMs * COROSYNC_SILENCE_SHARE;
    if (isCorosyncSilent) this.abandon("corosync does not answer", RETRY_MS);
    else if (this.phase !== "ready") {
      if (this.ring !== undefined) this.vote.poll(this.now, this.ring.id);
    } else if (this.echoSentAt === undefined) this.echo();
    else if (this.now - this.echoSentAt >= this.heartbeatMs) {
      this.abandon("Server didn't send echo reply message on time", 0);
    }
  }

  private echo(): void {
    this.echoSentAt = this.now;
    this.send({ type: "echo-request", seq: ++this.echoSeq });
  }

  private onEchoReply(seq: number | undefined): void {
    if (this.echoSentAt === undefined || seq !== this.echoSeq) return;
    const tookMs = this.now - this.echoSentAt;
    this.echoSentAt = undefined;
    this.echoAt = this.now;
    const isFresh = tookMs <= this.settings.device.timeoutMs * FRESH_SHARE;
    if (isFresh && this.ring !== undefined) this.vote.poll(this.now, this.ring.id);
  }
}
