/** A process group and the settings of an in-memory ring, for tests of messages between hosts. */
import type { CmapValue } from "../../../lib/wire/cmap.ts";
import {
  decodeHostMessage,
  encodeHostMessage,
  type HostAnswer,
  type HostQuestion,
} from "../../../lib/wire/host-exchange.ts";
import { CsError } from "../../../lib/wire/ipc/cs-error.ts";
import {
  decodeCmapRequest,
  encodeCmapGet,
  encodeCmapGetError,
  encodeCmapHandle,
  encodeCmapIterated,
  encodeCmapIterationEnd,
  encodeCmapStatus,
} from "../../../lib/wire/ipc/services-cmap.ts";
import {
  type CpgEvent,
  decodeCpgEvent,
  decodeCpgRequest,
  encodeCpgEvent,
  encodeCpgLocal,
  encodeCpgStatus,
} from "../../../lib/wire/ipc/services-cpg.ts";
import {
  type IpcConnection,
  IpcError,
  type IpcTransport,
} from "../../../lib/wire/ipc/transport.ts";

type Reply = Omit<HostAnswer, "node">;

interface Member {
  readonly nodeId: number;
  readonly pid: number;
  readonly connection: IpcConnection;
}

/** One process group, whose members all receive the messages in the same sequence. */
export class MemoryRing {
  readonly members: Member[] = [];
  settings: Record<string, string> = {
    "totem.crypto_cipher": "aes256",
    "totem.crypto_hash": "sha256",
  };

  /** The names in the nodelist, by node id. */
  readonly listed = new Map<number, string>();
  /** The keys that each connection has yet to get. */
  private readonly iterations = new Map<IpcConnection, string[]>();

  /** Delivers an event to all members. */
  tell(event: CpgEvent): void {
    const message = encodeCpgEvent(event);
    for (const { connection } of this.members) queueMicrotask(() => connection.onEvent?.(message));
  }

  /** Adds a host that answers the questions for it. It is silent where `reply` returns undefined. */
  addHost(
    nodeId: number,
    node: string,
    reply: (question: HostQuestion) => Reply | Promise<Reply> | undefined,
  ): void {
    const from = { nodeId, pid: 100 + nodeId };
    const onEvent = (bytes: Uint8Array): void => {
      const event = decodeCpgEvent(bytes);
      const message = event?.event === "deliver" ? decodeHostMessage(event.data) : undefined;
      const isAsked = message && "question" in message && message.to?.includes(node) !== false;
      const answer = isAsked && reply(message.question);
      if (!answer) return;
      const send = (given: Reply): void => {
        const data = encodeHostMessage({ id: message.id, answer: { node, ...given } });
        this.tell({ event: "deliver", group: "g", ...from, data });
      };
      if (answer instanceof Promise) void answer.then(send);
      else send(answer);
    };
    this.members.push({ ...from, connection: { onEvent } });
  }

  /** Returns a node's transport to this ring. */
  from(nodeId: number): IpcTransport {
    const connect = async (service: string): Promise<IpcConnection> => {
      if (service !== "cmap" && service !== "cpg") throw new IpcError("refused", service);
      const connection: IpcConnection = {
        server: { pid: 1, uid: 0, gid: 0 },
        maxMessageBytes: 4096,
        onEvent: undefined,
        onClose: undefined,
        send: async (message) => {
          this.answer(service, nodeId, connection, message);
        },
        request: async (message) => this.answer(service, nodeId, connection, message),
        receive: () => Promise.reject(new Error("not in this test")),
        close: () => {
          const at = this.members.findIndex((m) => m.connection === connection);
          if (at >= 0) this.members.splice(at, 1);
        },
      };
      return connection;
    };
    return { connect };
  }

  private get cmap(): ReadonlyMap<string, CmapValue> {
    const map = new Map<string, CmapValue>();
    for (const [key, value] of Object.entries(this.settings))
      map.set(key, { type: "string", value });
    for (const [at, [id, name]] of [...this.listed].entries()) {
      map.set(`nodelist.node.${at}.nodeid`, { type: "u32", value: id });
      map.set(`nodelist.node.${at}.ring0_addr`, { type: "string", value: name });
    }
    return map;
  }

  private answerCmap(connection: IpcConnection, message: Uint8Array): Uint8Array {
    const [request, map] = [decodeCmapRequest(message), this.cmap];
    if (request?.op === "select-map" || request?.op === "iterate-end")
      return encodeCmapStatus(request.op, CsError.ok);
    if (request?.op === "iterate") {
      const keys = [...map.keys()].filter((key) => key.startsWith(request.prefix));
      this.iterations.set(connection, keys);
      return encodeCmapHandle("iterate", CsError.ok, 1n);
    }
    if (request?.op === "iterate-next") {
      const key = this.iterations.get(connection)?.shift();
      if (key === undefined) return encodeCmapIterationEnd(CsError.noSections);
      return encodeCmapIterated(key, map.get(key)!);
    }
    if (request?.op !== "get") return encodeCmapGetError(CsError.ok);
    const value = map.get(request.key);
    return value ? encodeCmapGet(value, request.bufferBytes) : encodeCmapGetError(CsError.notExist);
  }

  private answer(service: string, nodeId: number, connection: IpcConnection, message: Uint8Array) {
    if (service === "cmap") return this.answerCmap(connection, message);
    const request = decodeCpgRequest(message);
    const sender = this.members.find((m) => m.connection === connection);
    const from = { group: "g", nodeId, pid: sender?.pid ?? 0 };
    if (request?.op === "local") return encodeCpgLocal(nodeId);
    if (request?.op === "join") {
      this.members.push({ nodeId, pid: request.pid, connection });
      const members = this.members.map((m) => ({ nodeId: m.nodeId, pid: m.pid, reason: 0 }));
      this.tell({ event: "configuration", group: "g", members, left: [], joined: [] });
    } else if (request?.op === "multicast") {
      this.tell({ event: "deliver", ...from, data: request.data });
    } else if (request?.op === "partial") {
      const { totalBytes, part, data } = request;
      this.tell({ event: "partial", ...from, totalBytes, part, data });
    }
    return encodeCpgStatus(request?.op ?? "join", CsError.ok);
  }
}
