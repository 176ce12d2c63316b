/** Client of corosync's configuration map (cmap). */

import type { CmapValue } from "../wire/cmap.ts";
import { CsError } from "../wire/ipc/cs-error.ts";
import { messageError } from "../wire/ipc/header.ts";
import {
  type CmapRequest,
  type CmapTrackEvent,
  cmapResponseId,
  decodeCmapEvent,
  decodeCmapGet,
  decodeCmapHandle,
  decodeCmapIterated,
  encodeCmapRequest,
} from "../wire/ipc/services-cmap.ts";
import type { IpcConnection, IpcTransport } from "../wire/ipc/transport.ts";
import { CorosyncError, exchange, exchangeOk } from "./corosync.ts";

interface ListedNode {
  readonly name: string | undefined;
  readonly address: string;
}

export type CmapListener = (change: CmapTrackEvent) => void;

const NUMBER_BYTES = 8;

export class CmapClient {
  readonly connection: IpcConnection;
  private readonly listeners = new Map<bigint, CmapListener>();
  private nextCookie = 1n;

  constructor(connection: IpcConnection) {
    this.connection = connection;
    connection.onEvent = (message) => {
      const change = decodeCmapEvent(message);
      if (change !== undefined) this.listeners.get(change.cookie)?.(change);
    };
  }

  /** Returns the value of a key; undefined if it does not exist. Asks for the length first, as corosync's library does. */
  async get(key: string): Promise<CmapValue | undefined> {
    const size = await this.exchange({ op: "get", key, bufferBytes: 0 });
    if (messageError(size) === CsError.notExist) return undefined;
    if (messageError(size) !== CsError.ok) throw new CorosyncError(key, messageError(size));
    const bufferBytes = decodeCmapGet(size).lengthBytes;
    const whole = await this.exchange({ op: "get", key, bufferBytes });
    if (messageError(whole) === CsError.notExist) return undefined;
    if (messageError(whole) !== CsError.ok) throw new CorosyncError(key, messageError(whole));
    return decodeCmapGet(whole).value;
  }

  /** Returns the value of a key if it is a string. */
  async getString(key: string): Promise<string | undefined> {
    const value = await this.get(key);
    return value?.type === "string" ? value.value : undefined;
  }

  /** Returns the value of a key if it is an integer or a floating-point number. */
  async getNumber(key: string): Promise<number | undefined> {
    // Every number fits, so the length need not be asked for.
    const response = await this.exchange({ op: "get", key, bufferBytes: NUMBER_BYTES });
    const isRead = messageError(response) === CsError.ok;
    const value = isRead ? decodeCmapGet(response).value : await this.get(key);
    if (value === undefined || value.type === "string" || value.type === "binary") return undefined;
    return Number(value.value);
  }

  async set(key: string, value: CmapValue): Promise<void> {
    await this.exchangeOk({ op: "set", key, value });
  }

  async delete(key: string): Promise<void> {
    await this.exchangeOk({ op: "delete", key });
  }

  /** Adds `step` to an integer key. */
  async adjust(key: string, step: number): Promise<void> {
    await this.exchangeOk({ op: "adjust", key, step });
  }

  /** Returns the keys that begin with `prefix`, in the daemon's order. */
  async keys(prefix = ""): Promise<readonly string[]> {
    const { handle } = decodeCmapHandle(await this.exchangeOk({ op: "iterate", prefix }));
    const keys: string[] = [];
    for (;;) {
      const response = await this.exchange({ op: "iterate-next", handle });
      const step = decodeCmapIterated(response);
      if (step.error === CsError.noSections) break;
      if (step.error !== CsError.ok) throw new CorosyncError("iterate", step.error);
      keys.push(step.key);
    }
    await this.exchange({ op: "iterate-end", handle });
    return keys;
  }

  /** Returns the nodes in the nodelist of corosync.conf, by node id, with the address on their first link. */
  async listedNodes(): Promise<ReadonlyMap<number, ListedNode>> {
    const nodes = new Map<number, ListedNode>();
    for (const key of (await this.keys("nodelist.node.")).toSorted()) {
      const path = /^(nodelist\.node\.\d+\.)ring\d_addr$/.exec(key)?.[1];
      if (path === undefined) continue;
      const id = await this.getNumber(`${path}nodeid`);
      const address = await this.getString(key);
      if (id === undefined || address === undefined || nodes.has(id)) continue;
      nodes.set(id, { name: await this.getString(`${path}name`), address });
    }
    return nodes;
  }

  /** Returns the nodes of the nodelist that are not on the ring, by node id: their name, or else their address. */
  async absentNodes(): Promise<ReadonlyMap<number, string>> {
    const absent = new Map<number, string>();
    for (const [id, { name, address }] of await this.listedNodes()) {
      const status = await this.getString(`runtime.members.${id}.status`);
      if (status !== "joined") absent.set(id, name ?? address);
    }
    return absent;
  }

  /** Returns the ids of all nodes that have ever been members, in ascending order. */
  async memberIds(): Promise<readonly number[]> {
    const ids = (await this.keys("runtime.members.")).flatMap((key) => {
      const id = /^runtime\.members\.(\d+)\.status$/.exec(key)?.[1];
      return id === undefined ? [] : [Number(id)];
    });
    return ids.toSorted((a, b) => a - b);
  }

  /** Returns the ids of the present members, in ascending order. */
  async presentIds(): Promise<readonly number[]> {
    const ids = await this.memberIds();
    const states = await Promise.all(
      ids.map((id) => this.getString(`runtime.members.${id}.status`)),
    );
    return ids.filter((_, at) => states[at] === "joined");
  }

  /** Selects the map for the following calls: 0 is the configuration, 1 the statistics. */
  async selectMap(map: 0 | 1): Promise<void> {
    await this.exchangeOk({ op: "select-map", map });
  }

  /**
   * Calls `listener` for each change of a key, or of all keys with this prefix.
   * @param bits a combination of CmapTrack bits
   * @returns the handle for `untrack`
   */
  async track(key: string, bits: number, listener: CmapListener): Promise<bigint> {
    const cookie = this.nextCookie++;
    this.listeners.set(cookie, listener);
    try {
      return decodeCmapHandle(await this.exchangeOk({ op: "track", key, bits, cookie })).handle;
    } catch (error) {
      this.listeners.delete(cookie);
      throw error;
    }
  }

  async untrack(handle: bigint): Promise<void> {
    const response = await this.exchangeOk({ op: "untrack", handle });
    this.listeners.delete(decodeCmapHandle(response).handle);
  }

  close(): void {
    this.connection.close();
  }

  private exchange(request: CmapRequest): Promise<Uint8Array> {
    const id = cmapResponseId(request.op);
    return exchange(this.connection, `cmap ${request.op}`, encodeCmapRequest(request), id);
  }

  private exchangeOk(request: CmapRequest): Promise<Uint8Array> {
    const id = cmapResponseId(request.op);
    const call = `cmap ${request.op}${"key" in request ? ` ${request.key}` : ""}`;
    return exchangeOk(this.connection, call, encodeCmapRequest(request), id);
  }
}

export async function connectCmap(ipc: IpcTransport): Promise<CmapClient> {
  return new CmapClient(await ipc.connect("cmap"));
}

/** The map that has the keys below `stats.`. */
export const STATISTICS_MAP = 1;
