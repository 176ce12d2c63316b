/**
 * The interface of the client of the quorum device on a node: what it needs to know, its events and effects.
 * lib/qdevice/client/system runs it between votequorum and the server.
 */
import type { CommonEffect, Millis, TimerEvent } from "../../base/core.ts";
import type { DeviceConfig } from "../../corosync/conf/device.ts";
import type { HeuristicsResult, QnetdNode } from "../../wire/qnetd.ts";
import type { RingId } from "../../wire/totem.ts";

/** What corosync's configuration map says, as far as it concerns the device. */
export interface QdeviceSettings {
  readonly nodeId: number;
  readonly clusterName: string;
  /** Ids of the nodes in the nodelist. */
  readonly configured: readonly number[];
  /** `totem.config_version`, if the file has it. */
  readonly configVersion?: bigint;
  readonly device: DeviceConfig;
}

export type QdeviceEvent =
  | { readonly kind: "start" }
  /** corosync.conf was reloaded. */
  | { readonly kind: "configure"; readonly settings: QdeviceSettings }
  /** The ring has new members, and synchronises. */
  | { readonly kind: "ring"; readonly ringId: RingId; readonly members: readonly number[] }
  /** The synchronisation is over, or quorum has changed. */
  | {
      readonly kind: "ring-quorum";
      readonly quorate: boolean;
      readonly nodes: readonly QnetdNode[];
    }
  /** Votequorum has answered the oldest poll. */
  | { readonly kind: "poll-answered" }
  | { readonly kind: "server-connected" }
  | { readonly kind: "server-data"; readonly data: Uint8Array }
  /** The TLS handshake is complete. */
  | { readonly kind: "server-encrypted" }
  /** There is no connection, or none any more. */
  | { readonly kind: "server-gone"; readonly reason: string }
  | { readonly kind: "heuristics-done"; readonly run: number; readonly result: HeuristicsResult }
  | TimerEvent;

export type QdeviceEffect =
  | CommonEffect
  /** Connects to the server; `server-connected` or `server-gone` follows. */
  | { readonly kind: "connect" }
  /** Closes the connection, or ends the attempt; `server-gone` does not follow. */
  | { readonly kind: "disconnect" }
  | { readonly kind: "send-message"; readonly message: Uint8Array }
  | { readonly kind: "start-tls" }
  /** Tells votequorum whether the device votes for this node in this ring; `poll-answered` follows. */
  | { readonly kind: "poll"; readonly castsVote: boolean; readonly ringId: RingId }
  /** Tells the tools on this node whether the server refuses it because the cluster's newest configuration does not list it. */
  | { readonly kind: "note-unlisted"; readonly isUnlisted: boolean }
  /** Runs the commands of the heuristics; `heuristics-done` follows with the same number. A new run ends an earlier one. */
  | { readonly kind: "run-heuristics"; readonly run: number; readonly timeoutMs: Millis };
