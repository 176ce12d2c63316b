/** The interface of the server of the quorum device: its options, events and effects. lib/qdevice/server/system runs it on sockets. */
import type { CommonEffect, Millis, TimerEvent } from "../../base/core.ts";
import type { TlsSupport } from "../../wire/qnetd.ts";
import type { NodeLists } from "./node-lists-file.ts";

export interface QnetdServerOptions {
  readonly tls: TlsSupport;
  /** Clients must show a certificate with the name of their cluster. */
  readonly needsClientCertificate: boolean;
  /** Maximum number of clients; 0 means that only the limits of the process apply. */
  readonly maxClients: number;
  readonly maxRequestBytes: number;
  readonly maxReplyBytes: number;
  readonly heartbeatMinMs: Millis;
  readonly heartbeatMaxMs: Millis;
  /** A client that sends nothing for this many heartbeats is disconnected; 0 means never. */
  readonly silentHeartbeats: number;
  /** For clients that do not say whether the active half keeps the vote. */
  readonly keepActivePartition: boolean;
  /**
   * Nobody gets the vote before this time. After a reset of its host, a server knows nothing of the votes that it has given,
   * and their holders may not have noticed yet.
   */
  readonly quietUntil: Millis;
}

export type QnetdServerEvent =
  | { readonly kind: "client-connected"; readonly client: number; readonly address: string }
  | { readonly kind: "client-data"; readonly client: number; readonly data: Uint8Array }
  /** The encryption that `start-tls` requested is in place. `commonName` is that of the client's certificate. */
  | {
      readonly kind: "client-encrypted";
      readonly client: number;
      readonly commonName: string | undefined;
    }
  | { readonly kind: "client-gone"; readonly client: number }
  /** An administrator says that the cluster of this name is a new one. */
  | { readonly kind: "forget"; readonly cluster: string }
  | TimerEvent;

export type QnetdServerEffect =
  | CommonEffect
  | { readonly kind: "send-message"; readonly client: number; readonly message: Uint8Array }
  /** The client begins a TLS handshake. `unread` has its first bytes, if they have already arrived. */
  | { readonly kind: "start-tls"; readonly client: number; readonly unread: Uint8Array }
  /** Writes the lists to disk before any later effect. */
  | { readonly kind: "store"; readonly lists: NodeLists }
  /** Closes a connection; `client-gone` does not follow. */
  | { readonly kind: "disconnect"; readonly client: number };
