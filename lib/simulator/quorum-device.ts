/**
 * A quorum device in the simulated world: corosync-qnetd on a host of its own, and corosync-qdevice on every node, each as the
 * same core that runs in production.
 */
import type { CommonEffect, LogEffect, Millis } from "../base/core.ts";
import { type DeviceConfig, readDevice } from "../corosync/conf/device.ts";
import type { QdeviceEffect, QdeviceEvent } from "../qdevice/client/api.ts";
import { QdeviceClient } from "../qdevice/client/client.ts";
import type { QnetdServerEffect, QnetdServerEvent } from "../qdevice/server/api.ts";
import { QnetdServer } from "../qdevice/server/server.ts";
import type { FrontDoorEffect, FrontDoorEvent } from "../wire/ipc/front-door.ts";
import {
  type DeviceRequest,
  decodeVotequorumEvent,
  encodeVotequorumRequest,
  type VotequorumRequest,
} from "../wire/ipc/services-votequorum.ts";
import { type ProcessWorld, SimulatedProcess } from "./process.ts";
import { TcpConnection, type TcpEnd, type TcpWorld } from "./tcp.ts";

/** The number of the server's host in the network. */
export const DEVICE_HOST = 250;
/** Client numbers from here on belong to the device's programs on the nodes. */
export const FIRST_DEVICE_CLIENT = 1_000_000;
const NAME = "Qdevice";
/** Time until the server's host runs again after a reset, and how long its old votes are valid. */
const BOOT_MS = 5000;
const QUIET_MS = 15_000;

const serverOptions = {
  tls: "no",
  needsClientCertificate: false,
  maxClients: 0,
  maxRequestBytes: 32_768,
  maxReplyBytes: 32_768,
  heartbeatMinMs: 1000,
  heartbeatMaxMs: 120_000,
  silentHeartbeats: 1.5,
  keepActivePartition: false,
} as const;

/** What corosync sends to one client. */
export type ClientEffect = Exclude<FrontDoorEffect, { readonly kind: "flow-control" }>;

export interface DeviceWorld extends TcpWorld, ProcessWorld {
  /** Ids of all nodes. */
  readonly nodes: readonly number[];
  /** Undefined for the defaults. */
  readonly settings: DeviceConfig | undefined;
  toCorosync(node: number, event: FrontDoorEvent): void;
  log(host: string, record: LogEffect): void;
}

type ClientAction = Exclude<QdeviceEffect, CommonEffect>;
type ServerAction = Exclude<QnetdServerEffect, CommonEffect>;
type QdeviceProcess = SimulatedProcess<QdeviceEvent, ClientAction>;
type QnetdProcess = SimulatedProcess<QnetdServerEvent, ServerAction>;

/** corosync-qdevice on one node. */
class NodeProgram {
  readonly core: QdeviceClient;
  readonly daemon: QdeviceProcess;
  private readonly client: number;
  /** What votequorum has yet to answer. */
  private readonly asked: VotequorumRequest["op"][] = [];
  private connection: { readonly tcp: TcpConnection; readonly end: TcpEnd } | undefined;

  constructor(
    private readonly world: DeviceWorld,
    readonly nodeId: number,
    life: number,
    private readonly connectTo: (end: TcpEnd) => void,
  ) {
    this.client = FIRST_DEVICE_CLIENT + life;
    const device =
      world.settings ??
      readDevice([{ kind: "entry", line: 0, comment: "", key: "model", value: "net" }])!;
    const settings = { nodeId, clusterName: "sim", configured: world.nodes, device };
    this.core = new QdeviceClient(
      { ...settings, device: { ...device, host: "qnetd" } },
      { hasCertificate: false },
    );
    this.daemon = new SimulatedProcess(
      this.core,
      world,
      (effect) => this.carryOut(effect),
      (record) => world.log(`qdevice on ${nodeId}`, record),
    );
  }

  begin(): void {
    const { client, nodeId } = this;
    const who = { uid: 0, gid: 0, pid: client } as const;
    this.world.toCorosync(nodeId, {
      kind: "client-connected",
      service: "votequorum",
      client,
      ...who,
    });
    this.ask({ op: "register-device", name: NAME });
  }

  private ask(request: DeviceRequest | Extract<VotequorumRequest, { op: "track" }>): void {
    this.asked.push(request.op);
    const message = encodeVotequorumRequest(request);
    this.world.toCorosync(this.nodeId, { kind: "client-request", client: this.client, message });
  }

  private carryOut(effect: ClientAction): void {
    switch (effect.kind) {
      case "poll": {
        const { castsVote, ringId } = effect;
        this.ask({ op: "poll-device", name: NAME, castsVote, ringId });
        break;
      }
      case "connect":
        this.connect();
        break;
      case "disconnect":
        this.disconnect();
        break;
      case "send-message":
        this.connection?.tcp.send(this.connection.end, effect.message);
        break;
      default:
        break; // there are neither certificates nor heuristics
    }
  }

  private connect(): void {
    const end: TcpEnd = {
      host: this.nodeId,
      received: (data) => this.daemon.post({ kind: "server-data", data }),
      closed: () => {
        if (this.connection?.end !== end) return;
        this.connection = undefined;
        this.daemon.post({ kind: "server-gone", reason: "closed" });
      },
    };
    this.connectTo(end);
  }

  /** The server has accepted the connection. */
  connected(tcp: TcpConnection, end: TcpEnd): void {
    this.connection = { tcp, end };
    this.daemon.post({ kind: "server-connected" });
  }

  disconnect(): void {
    this.connection?.tcp.close(this.connection.end);
    this.connection = undefined;
  }

  /** Takes what corosync sends to this program. */
  onCorosync(effect: ClientEffect): void {
    if (effect.client !== this.client || effect.kind === "drop-client") return;
    if (effect.kind === "respond") {
      const op = this.asked.shift();
      if (op === "register-device") {
        this.ask({ op: "track", context: 0n, flags: 3 });
        this.daemon.post({ kind: "start" });
      } else if (op === "poll-device") this.daemon.post({ kind: "poll-answered" });
      return;
    }
    const event = decodeVotequorumEvent(effect.message);
    if (event?.event === "nodes") {
      this.daemon.post({ kind: "ring", ringId: event.ringId, members: event.members });
    } else if (event?.event === "quorum") {
      this.daemon.post({ kind: "ring-quorum", quorate: event.quorate, nodes: [] });
    }
  }

  /** Ends the program, as kill -9 does: the system closes its connections. */
  kill(): void {
    this.daemon.kill();
    this.disconnect();
    this.world.toCorosync(this.nodeId, { kind: "client-gone", client: this.client });
  }
}

export class SimulatedQuorumDevice {
  private server: QnetdProcess | undefined;
  private readonly programs = new Map<number, NodeProgram>();
  private readonly connections = new Map<number, { tcp: TcpConnection; end: TcpEnd }>();
  /** One that both ends have dropped can still retransmit, and a checkpoint of the world finds no object that only a callback knows. */
  readonly allConnections: TcpConnection[] = [];
  private lives = 0;

  constructor(private readonly world: DeviceWorld) {
    this.startServer(0);
  }

  /** The server has accepted all nodes. After a reboot, it refuses one until its former connection has timed out. */
  get hasAllNodes(): boolean {
    return this.world.nodes.every((id) => this.programs.get(id)?.core.phase === "ready");
  }

  // --- the server ---

  private startServer(quietUntil: Millis): void {
    this.server = new SimulatedProcess(
      new QnetdServer({ ...serverOptions, quietUntil }),
      this.world,
      (effect) => this.onServerEffect(effect),
      (record) => this.world.log("qnetd", record),
    );
  }

  private onServerEffect(effect: ServerAction): void {
    if (effect.kind !== "send-message" && effect.kind !== "disconnect") return;
    const connection = this.connections.get(effect.client);
    if (connection === undefined) return;
    if (effect.kind === "send-message") connection.tcp.send(connection.end, effect.message);
    else {
      this.connections.delete(effect.client);
      connection.tcp.close(connection.end);
    }
  }

  /** A node connects. Without a server, or without a way there, nothing happens until the client gives up. */
  private accept(program: NodeProgram, from: TcpEnd): void {
    const delayMs = this.world.delay(program.nodeId, DEVICE_HOST);
    if (delayMs === undefined) return;
    this.world.after(delayMs, () => {
      const { server } = this;
      if (server === undefined || !program.daemon.isAlive) return;
      const client = ++this.lives;
      const end: TcpEnd = {
        host: DEVICE_HOST,
        received: (data) => server.post({ kind: "client-data", client, data }),
        closed: () => {
          this.connections.delete(client);
          server.post({ kind: "client-gone", client });
        },
      };
      const tcp = new TcpConnection(this.world, [from, end]);
      this.connections.set(client, { tcp, end });
      this.allConnections.push(tcp);
      server.post({ kind: "client-connected", client, address: `node ${program.nodeId}` });
      program.connected(tcp, from);
    });
  }

  /** Cuts the power of the server's host, which then boots again after `forMs`. */
  resetServer(forMs: Millis): void {
    this.server?.kill();
    this.server = undefined;
    const lost = [...this.connections.values()];
    this.connections.clear();
    this.world.after(forMs + BOOT_MS, () => {
      this.startServer(this.world.now + QUIET_MS - BOOT_MS);
      // The new system does not know the old connections, and says so.
      for (const { tcp, end } of lost) tcp.close(end);
    });
  }

  freezeServer(forMs: Millis): void {
    const { server } = this;
    server?.hold();
    this.world.after(forMs, () => server?.release());
  }

  // --- the nodes ---

  /** Starts the program on a node whose corosync runs. */
  start(nodeId: number): void {
    if (this.programs.has(nodeId)) return;
    const program: NodeProgram = new NodeProgram(this.world, nodeId, ++this.lives, (end) =>
      this.accept(program, end),
    );
    this.programs.set(nodeId, program);
    program.begin();
  }

  onCorosync(nodeId: number, effect: ClientEffect): void {
    this.programs.get(nodeId)?.onCorosync(effect);
  }

  kill(nodeId: number): void {
    this.programs.get(nodeId)?.kill();
    this.programs.delete(nodeId);
  }

  /** The node has lost its power: nobody closes its connections. */
  lost(nodeId: number): void {
    this.programs.get(nodeId)?.daemon.kill();
    this.programs.delete(nodeId);
  }

  freeze(nodeId: number, forMs: Millis): void {
    const daemon = this.programs.get(nodeId)?.daemon;
    daemon?.hold();
    this.world.after(forMs, () => daemon?.release());
  }
}
