/**
 * The interface of the first process: its events, its effects, and what it needs at start. lib/daemon runs it on real
 * sockets; test/sim runs many of them together.
 */
import type { CommonEffect, Millis, TimerEvent } from "../base/core.ts";
import type { CmapValue } from "../wire/cmap.ts";
import type { FrontDoorEffect, FrontDoorEvent } from "../wire/ipc/front-door.ts";
import type { CorosyncConfig } from "./conf/config.ts";
import type { DatagramEvent, PingEvent, RingSeq, SendEffect, TotemConfig } from "./totem/api.ts";

export interface CorosyncOptions {
  readonly config: CorosyncConfig;
  /** This node's id, configured or derived from its address. */
  readonly nodeId: number;
  /** Address of ring 0. */
  readonly address: string;
  readonly hostName: string;
  /** Version of Quorate, for the log. */
  readonly version: string;
  /** Ring sequence read from `ringIdPath(options)`; 0 if there is none. */
  readonly storedRingSeq: RingSeq;
  /** Expected votes read from `expectedVotesPath(options)`; undefined if there are none. */
  readonly storedExpectedVotes: number | undefined;
  /** This boot of the host, and when it began on the core's clock. Fencing takes it as proof. */
  readonly boot?: { readonly id: string; readonly at: Millis } | undefined;
  /** Returns the address of any node, if it is known. */
  readonly addressOf: (nodeId: number) => string | undefined;
  /** Returns the links to a node, if the transport has links. */
  readonly linksOf?: (nodeId: number) => readonly NodeLink[] | undefined;
  /** Counters of the transport, by name below `stats.`, such as knet.node2.link0.up_count. */
  readonly transportStatistics?: () => ReadonlyMap<string, CmapValue>;
  /** Returns whether a manager runs on this host, or has died without stopping its resources. */
  readonly managerNeedsStop?: () => boolean;
  /** Decodes datagrams, if not the ring itself. */
  readonly decode?: TotemConfig["decode"];
}

export interface NodeLink {
  readonly link: number;
  readonly source: string;
  readonly destination: string;
  readonly connected: boolean;
  /** Largest ring datagram in bytes that this link carries unfragmented; undefined if the transport does not measure it. */
  readonly mtu?: number;
}

export type CorosyncEvent =
  | { readonly kind: "start" }
  | { readonly kind: "interface"; readonly up: boolean; readonly address: string }
  | DatagramEvent
  | PingEvent
  | FrontDoorEvent
  /** SIGTERM and similar: leave the cluster cleanly. */
  | { readonly kind: "terminate"; readonly reason: string }
  | {
      readonly kind: "process-started";
      readonly name: string;
      readonly pid: number;
      readonly isDelegated?: boolean;
    }
  /** `exit` is undefined if a signal ended the process or it could not be started. */
  | {
      readonly kind: "process-exited";
      readonly name: string;
      readonly pid: number;
      readonly exit: number | undefined;
      readonly signal: string | undefined;
    }
  /** A new configuration, or why there is none. */
  | {
      readonly kind: "configuration-read";
      /** What led to it: `read-configuration`, or names of hosts that now have an address. */
      readonly cause: "reload" | "names";
      readonly config: CorosyncConfig | undefined;
      /** One line each. */
      readonly problems: readonly string[];
    }
  /** The configuration in use has a new key or cipher for the ring; datagrams sealed with it can be opened from now on. */
  | { readonly kind: "key-prepared" }
  /** The whole process was not scheduled for this long, more than 80 % of the token timeout. */
  | { readonly kind: "not-scheduled"; readonly delayMs: Millis; readonly atEpochMs: number }
  | TimerEvent;

/** Runs one of our programs in the background and reports process-started, later process-exited. */
export interface StartProcess {
  readonly kind: "start-process";
  /** A tool's name, such as pacemakerd. */
  readonly name: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** The init system may run it instead. The process is then the one that asks for that. */
  readonly mayDelegate?: true;
}

/** Sends SIGTERM to a program that `start-process` has started. */
export interface StopProcess {
  readonly kind: "stop-process";
  readonly name: string;
}

/** Reads corosync.conf again and reports configuration-read. */
export interface ReadConfiguration {
  readonly kind: "read-configuration";
}

/** Applies this configuration to logging and links. */
export interface UseConfiguration {
  readonly kind: "use-configuration";
  readonly config: CorosyncConfig;
}

/** Applies only the logging section of this configuration. Links and keys change only with a reload, on all nodes. */
export interface UseLogging {
  readonly kind: "use-logging";
  readonly config: CorosyncConfig;
}

/** Phase 1: seal datagrams with the prepared key. Phase 2: stop accepting datagrams sealed with the previous key. */
export interface CryptoPhase {
  readonly kind: "crypto-phase";
  readonly phase: 1 | 2;
}

/** Closes and reopens the log files. */
export interface ReopenLogs {
  readonly kind: "reopen-logs";
}

export type CorosyncEffect =
  | CommonEffect
  | SendEffect
  | FrontDoorEffect
  | StartProcess
  | StopProcess
  | ReadConfiguration
  | UseConfiguration
  | UseLogging
  | CryptoPhase
  | ReopenLogs;
