/** Client of corosync's control service (cfg): links, nodes, shutdown, reload. */
import { messageId } from "../wire/ipc/header.ts";
import {
  type CfgRequest,
  cfgResponseIdOf,
  decodeCfgAddresses,
  decodeCfgLocal,
  decodeCfgNodeStatus,
  decodeCfgRingStatus,
  decodeCfgTestShutdown,
  encodeCfgRequest,
  type NodeStatus,
  type RingStatus,
} from "../wire/ipc/services-cfg.ts";
import type { IpcConnection, IpcTransport } from "../wire/ipc/transport.ts";
import { exchange, exchangeOk } from "./corosync.ts";

const NODE_STATUS_VERSION = 1;

/** Kinds of shutdown: other programs can object only to `ask`. */
export const CfgShutdown = { ask: 0, regardless: 1, immediate: 2 } as const;

export class CfgClient {
  readonly connection: IpcConnection;
  /** Called when corosync asks whether it can shut down; answer with `replyToShutdown`. Requires `track`. */
  onTestShutdown: ((flags: number) => void) | undefined;

  constructor(connection: IpcConnection) {
    this.connection = connection;
    connection.onEvent = (message) => {
      const flags = decodeCfgTestShutdown(message);
      if (flags !== undefined) this.onTestShutdown?.(flags);
    };
  }

  async localNodeId(): Promise<number> {
    return decodeCfgLocal(await this.exchangeOk({ op: "local" }));
  }

  async ringStatus(): Promise<readonly RingStatus[]> {
    return decodeCfgRingStatus(await this.exchangeOk({ op: "ring-status" }));
  }

  /** Returns the status of the links to a node; undefined if corosync does not know the node. */
  async nodeStatus(nodeId: number): Promise<NodeStatus | undefined> {
    const request = { op: "node-status", nodeId, version: NODE_STATUS_VERSION } as const;
    return decodeCfgNodeStatus(await this.exchange(request));
  }

  /** Returns the addresses of a node; an empty list if corosync does not know the node. */
  async nodeAddresses(nodeId: number): Promise<readonly string[]> {
    return decodeCfgAddresses(await this.exchange({ op: "node-addresses", nodeId }));
  }

  async killNode(nodeId: number, reason: string): Promise<void> {
    await this.exchangeOk({ op: "kill-node", nodeId, reason });
  }

  /** Shuts corosync down. Resolves when all trackers have agreed, rejects with CorosyncError (busy) when one objects. */
  async tryShutdown(flags: number): Promise<void> {
    await this.exchangeOk({ op: "try-shutdown", flags });
  }

  async replyToShutdown(yes: boolean): Promise<void> {
    await this.exchangeOk({ op: "reply-to-shutdown", yes });
  }

  async reload(): Promise<void> {
    await this.exchangeOk({ op: "reload" });
  }

  async reopenLogs(): Promise<void> {
    await this.exchangeOk({ op: "reopen-logs" });
  }

  async track(): Promise<void> {
    await this.exchangeOk({ op: "track", flags: 0 });
  }

  async untrack(): Promise<void> {
    await this.exchangeOk({ op: "untrack" });
  }

  close(): void {
    this.connection.close();
  }

  private exchange(request: CfgRequest): Promise<Uint8Array> {
    const bytes = encodeCfgRequest(request);
    const id = cfgResponseIdOf(messageId(bytes));
    return exchange(this.connection, `cfg ${request.op}`, bytes, id);
  }

  private exchangeOk(request: CfgRequest): Promise<Uint8Array> {
    const bytes = encodeCfgRequest(request);
    const id = cfgResponseIdOf(messageId(bytes));
    return exchangeOk(this.connection, `cfg ${request.op}`, bytes, id);
  }
}

export async function connectCfg(ipc: IpcTransport): Promise<CfgClient> {
  return new CfgClient(await ipc.connect("cfg"));
}
