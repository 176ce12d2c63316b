/**
 * The cfg service: this node's identity, the state of its links, and commands to nodes: stop, reload, kill (SERVICES.md
 * "cfg"). It only decides; the composing core carries the commands out.
 */
import type { CancelTimer, LogEffect, Millis, SetTimer } from "../base/core.ts";
import { type CfgMessage, decodeCfg, encodeCfg } from "../wire/cfg.ts";
import { readHeader, statusResponse } from "../wire/fields.ts";
import { CsError } from "../wire/ipc/cs-error.ts";
import type { FrontDoorEffect, FrontDoorEvent } from "../wire/ipc/front-door.ts";
import {
  type CfgRequest,
  cfgResponseIdOf,
  decodeCfgRequest,
  encodeCfgAddresses,
  encodeCfgLocal,
  encodeCfgNodeStatus,
  encodeCfgRingStatus,
  encodeCfgStatus,
  encodeCfgTestShutdown,
  type LinkStatus,
  type RingStatus,
} from "../wire/ipc/services-cfg.ts";
import type { ServiceEvent, ServiceMulticast } from "../wire/service.ts";
import type { CryptoPhase, NodeLink } from "./api.ts";

export type CfgEvent =
  | ServiceEvent
  | FrontDoorEvent
  /** A new key of the ring is ready to be used. */
  | { readonly kind: "key-prepared" }
  | { readonly kind: "timer"; readonly name: string };

export type CfgEffect =
  | ServiceMulticast
  | FrontDoorEffect
  | { readonly kind: "terminate"; readonly reason: string }
  /** Another node demands that this one exit immediately. */
  | { readonly kind: "killed" }
  | { readonly kind: "reload" }
  | { readonly kind: "reopen-logs" }
  | CryptoPhase
  | SetTimer
  | CancelTimer
  | LogEffect;

/** What cfg reads from the rest of the process. */
export interface CfgView {
  readonly nodeId: number;
  readonly address: string;
  /** Largest totem frame in bytes. */
  readonly mtu: number;
  readonly members: () => readonly number[];
  /** Returns the nodes of corosync.conf. */
  readonly listed: () => readonly number[];
  readonly addressOf: (nodeId: number) => string | undefined;
  /** Undefined if the transport has no links. */
  readonly linksOf: (nodeId: number) => readonly NodeLink[] | undefined;
}

const NO_LINK: LinkStatus = {
  enabled: false,
  connected: false,
  dynamic: false,
  mtu: 0,
  source: "",
  destination: "",
};

/** How long trackers have to answer whether the node may stop. */
const SHUTDOWN_ANSWER_MS = 5000;
const SHUTDOWN_TIMER = "cfg.shutdown";
const SHUTDOWN_REGARDLESS = 1;
const SHUTDOWN_IMMEDIATE = 2;

interface PendingShutdown {
  readonly client: number;
  readonly flags: number;
  readonly waiting: Set<number>;
}

export class Cfg {
  private readonly view: CfgView;
  private readonly trackers = new Set<number>();
  private pending: PendingShutdown | undefined;
  /** Our clients whose reload requests have not been delivered yet, in order; undefined if a client is gone. */
  private requested: readonly (number | undefined)[] = [];
  /** For each reload that is being carried out: the client to answer; undefined if it is not ours, or gone. */
  private reloading: readonly (number | undefined)[] = [];
  private out: CfgEffect[] = [];

  constructor(view: CfgView) {
    this.view = view;
  }

  step(_now: Millis, event: CfgEvent): readonly CfgEffect[] {
    this.out = [];
    switch (event.kind) {
      case "client-request":
        this.onRequest(event.client, event.message);
        break;
      case "client-gone":
        this.trackers.delete(event.client);
        this.requested = this.requested.map((c) => (c === event.client ? undefined : c));
        this.reloading = this.reloading.map((c) => (c === event.client ? undefined : c));
        if (this.pending?.client === event.client) this.decideShutdown(CsError.busy);
        else this.onReply(event.client, true);
        break;
      case "deliver":
        this.onMessage(event.from, decodeCfg(event.body));
        break;
      case "key-prepared":
        this.multicastCryptoPhase(1);
        break;
      case "timer":
        if (event.name === SHUTDOWN_TIMER) this.onSilence();
        break;
    }
    return this.out;
  }

  private onMessage(from: number, message: CfgMessage | undefined): void {
    if (message?.kind === "kill-node" && message.nodeId === this.view.nodeId) {
      const text = `Killed by node ${from} : ${message.reason}`;
      this.out.push({ kind: "log", level: "notice", subsystem: "CFG", text }, { kind: "killed" });
    } else if (message?.kind === "reload") {
      const text = "Config reload requested by node ";
      const line = `${text}${message.nodeId}`;
      this.out.push({ kind: "log", level: "notice", subsystem: "CFG", text: line });
      this.out.push({ kind: "reload" });
      const [client, ...later] = this.requested;
      const isOurs = from === this.view.nodeId;
      this.reloading = [...this.reloading, isOurs ? client : undefined];
      if (isOurs) this.requested = later;
    } else if (message?.kind === "crypto-phase" && from === this.view.nodeId) {
      this.onCryptoPhase(message.phase);
    }
  }

  /**
   * Moves on to the phase that our own message announces. It has been delivered back to us, so all members have
   * everything we sent before it. As in the originals, each node acts only on its own messages: with the first it
   * starts to send with the new key, with the second it stops accepting the old one.
   */
  private onCryptoPhase(phase: number): void {
    if (phase !== 1 && phase !== 2) return;
    const text = `Crypto reconfiguration phase ${phase}`;
    this.out.push({ kind: "log", level: "debug", subsystem: "CFG", text });
    this.out.push({ kind: "crypto-phase", phase });
    if (phase === 1) this.multicastCryptoPhase(2);
  }

  private multicastCryptoPhase(phase: number): void {
    this.out.push({ kind: "multicast", body: encodeCfg({ kind: "crypto-phase", phase }) });
  }

  private respond(client: number, message: Uint8Array): void {
    this.out.push({ kind: "respond", client, message });
  }

  private onRequest(client: number, message: Uint8Array): void {
    const request = decodeCfgRequest(message);
    if (request === undefined) {
      const { id } = readHeader(message);
      this.respond(client, statusResponse(cfgResponseIdOf(id) ?? id, CsError.invalidParameter));
      return;
    }
    const ok = () => this.respond(client, encodeCfgStatus(request.op, CsError.ok));
    switch (request.op) {
      case "local":
        this.respond(client, encodeCfgLocal(this.view.nodeId));
        break;
      case "ring-status":
        this.respond(client, encodeCfgRingStatus(this.ringStatus()));
        break;
      case "node-status":
        this.respond(client, this.nodeStatus(request.nodeId, request.version));
        break;
      case "node-addresses": {
        const found = this.addressesOf(request.nodeId || this.view.nodeId);
        const error = found.length === 0 ? CsError.notExist : CsError.ok;
        this.respond(client, encodeCfgAddresses(error, found));
        break;
      }
      case "track":
        this.trackers.add(client);
        ok();
        break;
      case "untrack":
        this.trackers.delete(client);
        ok();
        break;
      case "reopen-logs":
        this.out.push({ kind: "reopen-logs" });
        ok();
        break;
      case "reply-to-shutdown":
        this.onReply(client, request.yes);
        ok();
        break;
      case "try-shutdown":
        this.onTryShutdown(client, request.flags);
        break;
      case "kill-node":
        if (this.view.members().includes(request.nodeId)) {
          this.multicastRequest(request);
          ok();
        } else this.respond(client, encodeCfgStatus("kill-node", CsError.notExist));
        break;
      case "ring-reenable":
        this.multicastRequest(request);
        ok();
        break;
      case "reload":
        this.multicastRequest(request);
        this.requested = [...this.requested, client];
        break;
    }
  }

  /** Answers the client that requested the oldest reload, now that this node has read its configuration again. */
  reloaded(succeeded: boolean): readonly CfgEffect[] {
    const [client, ...later] = this.reloading;
    this.reloading = later;
    const message = encodeCfgStatus("reload", succeeded ? CsError.ok : CsError.invalidParameter);
    return client === undefined ? [] : [{ kind: "respond", client, message }];
  }

  private multicastRequest(
    request: Extract<CfgRequest, { op: "ring-reenable" | "reload" | "kill-node" }>,
  ): void {
    const { nodeId } = this.view;
    const message: CfgMessage =
      request.op === "kill-node"
        ? { kind: "kill-node", nodeId: request.nodeId, reason: request.reason }
        : request.op === "reload"
          ? { kind: "reload", nodeId }
          : { kind: "ring-reenable" };
    this.out.push({ kind: "multicast", body: encodeCfg(message) });
  }

  /** With knet, the text of a link has a character for each node: n this one, 3 connected, 1 not connected, 0 without this link. */
  private ringStatus(): readonly RingStatus[] {
    const { nodeId, address, listed, linksOf } = this.view;
    const own = linksOf(nodeId);
    if (own === undefined) return [{ name: `0 ${address}`, text: "OK" }];
    const nodes = listed().toSorted((a, b) => a - b);
    return own.map(({ link, source }) => {
      const codes = nodes.map((id) => {
        if (id === nodeId) return "n";
        const found = linksOf(id)?.find((one) => one.link === link);
        return found === undefined ? "0" : found.connected ? "3" : "1";
      });
      return { name: `${link} ${source}`, text: codes.join("") };
    });
  }

  private addressesOf(nodeId: number): readonly string[] {
    const links = this.view.linksOf(nodeId) ?? [];
    if (links.length > 0) return links.map((link) => link.destination);
    const address = this.view.addressOf(nodeId);
    return address === undefined ? [] : [address];
  }

  private nodeStatus(nodeId: number, version: number): Uint8Array {
    const member = this.view.members().includes(nodeId);
    const known = this.view.linksOf(nodeId);
    if (known === undefined) {
      // Like the originals, this puts the peer's address here on udp and udpu.
      const links = this.addressesOf(nodeId).map((source) =>
        this.linkStatus({ source, destination: "", connected: member }),
      );
      return encodeCfgNodeStatus({ nodeId, reachable: member, links }, version);
    }
    if (known.length === 0) return encodeCfgStatus("node-status", CsError.failedOperation);
    const links: LinkStatus[] = Array.from({ length: 8 }, () => NO_LINK);
    // A node reaches itself over one link only.
    const shown = nodeId === this.view.nodeId ? known.slice(0, 1) : known;
    for (const link of shown) links[link.link] = this.linkStatus(link);
    const reachable = known.some((link) => link.connected);
    return encodeCfgNodeStatus({ nodeId, reachable, links }, version);
  }

  private linkStatus(link: Omit<NodeLink, "link">): LinkStatus {
    const { source, destination, connected, mtu = this.view.mtu } = link;
    return { enabled: true, connected, dynamic: false, mtu, source, destination };
  }

  private onTryShutdown(client: number, flags: number): void {
    if (this.pending !== undefined) {
      this.respond(client, encodeCfgStatus("try-shutdown", CsError.exist));
      return;
    }
    const waiting = new Set([...this.trackers].filter((tracker) => tracker !== client));
    this.pending = { client, flags, waiting };
    if (waiting.size === 0 || flags === SHUTDOWN_IMMEDIATE) {
      this.decideShutdown(CsError.ok);
      return;
    }
    for (const tracker of waiting) {
      const message = encodeCfgTestShutdown(flags);
      this.out.push({ kind: "send-event", client: tracker, message });
    }
    this.out.push({ kind: "set-timer", name: SHUTDOWN_TIMER, delayMs: SHUTDOWN_ANSWER_MS });
  }

  private onReply(client: number, yes: boolean): void {
    const { pending } = this;
    if (pending === undefined || !pending.waiting.delete(client)) return;
    if (!yes && pending.flags !== SHUTDOWN_REGARDLESS) this.decideShutdown(CsError.busy);
    else if (pending.waiting.size === 0) this.decideShutdown(CsError.ok);
  }

  /** A tracker that does not reply in time has refused. */
  private onSilence(): void {
    this.decideShutdown(this.pending?.flags === SHUTDOWN_REGARDLESS ? CsError.ok : CsError.busy);
  }

  private decideShutdown(error: CsError): void {
    const { pending } = this;
    if (pending === undefined) return;
    this.pending = undefined;
    this.out.push({ kind: "cancel-timer", name: SHUTDOWN_TIMER });
    this.respond(pending.client, encodeCfgStatus("try-shutdown", error));
    if (error === CsError.ok) {
      this.out.push({ kind: "terminate", reason: "Node was shut down by sysadmin" });
    }
  }
}
