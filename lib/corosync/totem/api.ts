/**
 * The interface of the ring: events in, effects out. lib/corosync/totem/ring.ts implements it; lib/corosync combines it
 * with the services; test/sim runs many rings together.
 */
import type {
  CancelTimer,
  LogEffect,
  Millis,
  PersistEffect,
  SetTimer,
  TimerEvent,
} from "../../base/core.ts";
import type { RingSeq } from "../../wire/ring-seq.ts";
import type { decodeTotem, RingId } from "../../wire/totem.ts";

export type { RingSeq } from "../../wire/ring-seq.ts";
export type { RingId } from "../../wire/totem.ts";

/** Timers and limits in effect (PROTOCOL.md "Timers"). All times are in milliseconds. */
export interface TotemTimers {
  readonly tokenMs: Millis;
  readonly tokenRetransmitMs: Millis;
  readonly holdMs: Millis;
  /** A missing token is logged after this percentage of tokenMs; 0 = never (legacy form). */
  readonly tokenWarningPercent: number;
  readonly joinMs: Millis;
  /** The first join is sent up to this much later. */
  readonly sendJoinMs: Millis;
  /** The token is not held while it asks for messages. */
  readonly cancelsHold: boolean;
  readonly consensusMs: Millis;
  readonly mergeMs: Millis;
  readonly downcheckMs: Millis;
  readonly failRecvConst: number;
  readonly seqnoUnchangedConst: number;
  readonly missCountConst: number;
  readonly windowSize: number;
  readonly maxMessages: number;
  readonly netMtu: number;
}

export interface TotemConfig {
  readonly nodeId: number;
  readonly timers: TotemTimers;
  /** Path of the ring id file, e.g. /var/lib/corosync/ringid_6; written in GATHER and, if necessary, in COMMIT. */
  readonly ringIdPath: string;
  /** Sequence read from that file at start (0 if it does not exist). */
  readonly storedRingSeq: RingSeq;
  /** "legacy": the wording of corosync 1.4; "nodelist": that of 3.x. */
  readonly logForm: "legacy" | "nodelist";
  /** Returns whether these nodes have quorum without any other vote. */
  readonly hasQuorum: (nodeIds: readonly number[]) => boolean;
  /** Returns whether they keep it against all others, also by a tie breaker or the vote of a device that this node has now. */
  readonly keepsQuorum: (nodeIds: readonly number[]) => boolean;
  /** Returns a node's address if the configuration names it; for log lines only. */
  readonly addressOf?: (nodeId: number) => string | undefined;
  /** Decodes datagrams; by default `decodeTotem`. In a simulation, all nodes share the result. */
  readonly decode?: typeof decodeTotem;
}

/**
 * A datagram in totem's own format: transport headers and encryption have already been removed
 * (lib/corosync/totem/transport, lib/runtime).
 */
export interface DatagramEvent {
  readonly kind: "datagram";
  readonly data: Uint8Array;
}

/** An application message for the ring. `group` is "a" for services, "sync" for sync rounds. Up to 1 MiB. */
export interface MulticastEvent {
  readonly kind: "multicast";
  readonly group: "a" | "sync";
  readonly body: Uint8Array;
}

/** What the transport's pings show about a node. */
export type PingEvent =
  /** It has not answered for this time. */
  | { readonly kind: "ping-lost"; readonly nodeId: number; readonly ms: Millis }
  /** It answers again after a silence that takes a link down. Its datagrams may follow only when its own links are up. */
  | { readonly kind: "ping-answered"; readonly nodeId: number };

export type TotemEvent =
  | PingEvent
  | { readonly kind: "start" }
  | { readonly kind: "interface"; readonly up: boolean; readonly address: string }
  | DatagramEvent
  | MulticastEvent
  /** All services have synchronised in this ring: messages can use the normal queue again. */
  | { readonly kind: "sync-complete"; readonly ringId: RingId }
  /** No ring has held this node for too long (lib/corosync/ring-watch.ts). */
  | { readonly kind: "quorum-given-up" }
  /** Leaves the ring: sends a leave message, and accepts nothing afterwards. */
  | { readonly kind: "leave" }
  | { readonly kind: "set-timers"; readonly timers: TotemTimers }
  | TimerEvent;

/** A datagram to one member (token, commit token) or to all nodes (mcast, join, merge detect, hold cancel). */
export interface SendEffect {
  readonly kind: "send";
  readonly to: number | "all";
  readonly data: Uint8Array;
}

/** A complete application message, delivered in the ring's sequence. Our own messages are delivered like everyone else's. */
export interface DeliverEffect {
  readonly kind: "deliver";
  readonly group: "a" | "sync";
  readonly from: number;
  readonly body: Uint8Array;
}

/** A configuration (membership), delivered at its point of the sequence. */
export interface ConfigurationEffect {
  readonly kind: "configuration";
  readonly type: "transitional" | "regular";
  readonly ringId: RingId;
  readonly members: readonly number[];
  readonly left: readonly number[];
  readonly joined: readonly number[];
}

export type TotemEffect =
  | SendEffect
  | DeliverEffect
  | ConfigurationEffect
  | SetTimer
  | CancelTimer
  | PersistEffect
  | LogEffect;

/** Read-only access to a ring, for flow control, statistics and tools. */
export interface TotemView {
  readonly state: "operational" | "gather" | "commit" | "recovery";
  readonly ringId: RingId;
  readonly members: readonly number[];
  /** Returns how many more application messages of this size the send queue takes now. */
  queueRoom(bytes: number): number;
  readonly statistics: Readonly<Record<string, number>>;
}
