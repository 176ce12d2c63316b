/**
 * Closed process groups (SERVICES.md "cpg"): tracks which processes are in which group, as the ring delivers joins and
 * leaves. Messages go to the members of a group, and only from nodes that have a process in it.
 *
 * A process is in a group once its join has been delivered by the ring. After a change of the ring, processes of
 * departed nodes are removed (reason node down), processes that the others list are added (node up), and processes that
 * no member lists any more are dropped (process down). Only then are clients notified of the ring's new members.
 */

import type { LogEffect, Millis } from "../../base/core.ts";
import { limits } from "../../base/limits.ts";
import {
  type CpgMessage,
  CpgReason,
  decodeCpg,
  encodeCpg,
  type JoinListEntry,
  MANAGER_GROUP,
} from "../../wire/cpg.ts";
import { readHeader, statusResponse } from "../../wire/fields.ts";
import { CsError } from "../../wire/ipc/cs-error.ts";
import type { FrontDoorEffect } from "../../wire/ipc/front-door.ts";
import {
  type CpgMember,
  type CpgRequest,
  cpgResponseIdOf,
  decodeCpgRequest,
  encodeCpgEvent,
  encodeCpgLocal,
  encodeCpgMembership,
  encodeCpgStatus,
} from "../../wire/ipc/services-cpg.ts";
import type { ServiceEvent, ServiceMulticast } from "../../wire/service.ts";
import type { RingId } from "../../wire/totem.ts";
import { GroupIterations, type Process } from "./iterations.ts";

export type CpgCoreEvent =
  | ServiceEvent
  | { readonly kind: "client-connected"; readonly client: number; readonly uid: number }
  | { readonly kind: "client-request"; readonly client: number; readonly message: Uint8Array }
  | { readonly kind: "client-gone"; readonly client: number };

export type CpgCoreEffect = ServiceMulticast | FrontDoorEffect | LogEffect;

/** A local connection. It is outside any group, joining one, in one, or leaving it. */
interface Client {
  readonly client: number;
  readonly uid: number;
  group: string | undefined;
  pid: number;
  state: "out" | "joining" | "in" | "leaving";
  /** True from the delivery of its join to the delivery of its leave: it gets the group's events. */
  isListening: boolean;
  /** Whether it has asked to be told of the current ring when it has joined. */
  wantsFirstRing: boolean;
}

const byNodeThenPid = (a: Process, b: Process) => a.nodeId - b.nodeId || a.pid - b.pid;

/** Largest message of a client: the ring's limit less our headers. */
const MESSAGE_MAX = limits.ringMessageBytes - 512;

export class Cpg {
  private readonly nodeId: number;
  private processes: readonly Process[] = [];
  private readonly clients = new Map<number, Client>();
  private readonly iterations = new GroupIterations();
  private ringId: RingId = { rep: 0, seq: 0 };
  /** The last ring that clients have been told of. */
  activatedRingId: RingId = this.ringId;
  private members: readonly number[] = [];
  /** Nodes that have left since the last activation, including aborted rounds. */
  private readonly departed = new Set<number>();
  private joinLists = new Map<number, readonly JoinListEntry[]>();
  private downList: { readonly oldMembers: number; readonly left: readonly number[] } = {
    oldMembers: 0,
    left: [],
  };
  private synchronising = false;
  private out: CpgCoreEffect[] = [];

  constructor(nodeId: number) {
    this.nodeId = nodeId;
  }

  /** Returns every process that is in a group, in the order that clients see. */
  get known(): readonly Process[] {
    return this.processes;
  }

  step(_now: Millis, event: CpgCoreEvent): readonly CpgCoreEffect[] {
    this.out = [];
    switch (event.kind) {
      case "service-init":
        this.onInit(event);
        break;
      case "service-process":
        this.onProcess();
        break;
      case "service-activate":
        this.onActivate();
        break;
      case "service-abort":
        this.joinLists = new Map();
        break;
      case "deliver":
        this.onMessage(event.from, event.body);
        break;
      case "client-connected":
        this.clients.set(event.client, {
          client: event.client,
          uid: event.uid,
          group: undefined,
          pid: 0,
          state: "out",
          isListening: false,
          wantsFirstRing: false,
        });
        break;
      case "client-request":
        this.onRequest(event.client, event.message);
        break;
      case "client-gone":
        this.onGone(event.client);
        break;
    }
    return this.out;
  }

  // --- the ring -----------------------------------------------------------------------------------------------------

  private onInit(event: Extract<ServiceEvent, { kind: "service-init" }>): void {
    const left = this.members.filter((id) => !event.transitional.includes(id));
    for (const id of left) this.departed.add(id);
    this.downList = { oldMembers: this.members.length, left };
    this.members = event.members;
    this.ringId = event.ringId;
    this.joinLists = new Map();
    this.synchronising = true;
  }

  private onProcess(): void {
    this.multicast({ kind: "down-list", ...this.downList });
    const entries = this.processes
      .filter((p) => p.nodeId === this.nodeId)
      .map(({ pid, group }) => ({ pid, group }));
    if (entries.length > 0) this.multicast({ kind: "join-list", entries });
  }

  private onActivate(): void {
    this.synchronising = false;
    this.activatedRingId = this.ringId;
    this.remove((p) => this.departed.has(p.nodeId), CpgReason.nodeDown);
    this.departed.clear();
    const added: Process[] = [];
    for (const [nodeId, entries] of this.joinLists) {
      if (nodeId === this.nodeId || !this.members.includes(nodeId)) continue;
      for (const { group, pid } of entries) {
        if (this.find(group, nodeId, pid) === undefined) added.push({ group, nodeId, pid });
      }
    }
    this.add(added, CpgReason.nodeUp);
    const listed = (p: Process) =>
      p.nodeId === this.nodeId ||
      (this.joinLists.get(p.nodeId) ?? []).some((e) => e.pid === p.pid && e.group === p.group);
    this.remove((p) => !listed(p), CpgReason.processDown);
    this.joinLists = new Map();
    for (const client of this.clients.keys()) this.notifyRing(client);
  }

  private onMessage(from: number, body: Uint8Array): void {
    const message = decodeCpg(body);
    if (message === undefined) return;
    switch (message.kind) {
      case "join":
        this.onJoin(from, message.group, message.pid);
        break;
      case "leave":
        this.onLeave(from, message.group, message.pid, message.reason);
        break;
      case "join-list":
        if (this.synchronising) this.joinLists.set(from, message.entries);
        break;
      case "down-list":
        break;
      case "multicast":
      case "partial":
        this.onData(from, message);
        break;
    }
  }

  private onJoin(nodeId: number, group: string, pid: number): void {
    const client = [...this.clients.values()].find(
      (c) => nodeId === this.nodeId && c.group === group && c.pid === pid && !c.isListening,
    );
    if (client !== undefined) {
      client.isListening = true;
      // It may have asked to leave in the meantime.
      if (client.state === "joining") client.state = "in";
    }
    // If a local process died before its join was delivered, the leave message that follows removes it.
    if (this.find(group, nodeId, pid) === undefined) {
      this.add([{ group, nodeId, pid }], CpgReason.join);
    }
    if (client?.wantsFirstRing === true) this.notifyRing(client.client);
  }

  private onLeave(nodeId: number, group: string, pid: number, reason: number): void {
    this.remove((p) => p.group === group && p.nodeId === nodeId && p.pid === pid, reason);
    if (nodeId !== this.nodeId) return;
    for (const client of this.clients.values()) {
      if (client.group !== group || client.pid !== pid || client.state !== "leaving") continue;
      client.state = "out";
      client.isListening = false;
      client.group = undefined;
    }
  }

  private onData(
    nodeId: number,
    message: Extract<CpgMessage, { kind: "multicast" | "partial" }>,
  ): void {
    const { group, pid, data } = message;
    if (!this.processes.some((p) => p.nodeId === nodeId && p.group === group)) {
      const text = `Unknown node ${nodeId} in group ${printable(group)} -> we will not deliver message`;
      this.out.push({ kind: "log", level: "warning", subsystem: "CPG", text });
      return;
    }
    const listeners = this.listeners(group);
    if (listeners.length === 0) return;
    const bytes =
      message.kind === "multicast"
        ? encodeCpgEvent({ event: "deliver", group, nodeId, pid, data })
        : encodeCpgEvent({
            event: "partial",
            group,
            totalBytes: message.totalBytes,
            nodeId,
            pid,
            part: message.part,
            data,
          });
    for (const client of listeners) {
      this.out.push({ kind: "send-event", client, message: bytes });
    }
  }

  // --- groups -------------------------------------------------------------------------------------------------------

  private find(group: string, nodeId: number, pid: number): Process | undefined {
    return this.processes.find((p) => p.group === group && p.nodeId === nodeId && p.pid === pid);
  }

  private listeners(group: string): readonly number[] {
    const found: number[] = [];
    for (const one of this.clients.values()) {
      if (one.isListening && one.group === group) found.push(one.client);
    }
    return found;
  }

  /** Adds processes and reports one configuration change for each group. */
  private add(added: readonly Process[], reason: number): void {
    if (added.length === 0) return;
    this.processes = [...this.processes, ...added].sort(byNodeThenPid);
    for (const [group, joined] of Map.groupBy(added, (p) => p.group)) {
      this.notifyChange(group, joined, [], reason);
    }
  }

  /** Removes processes and reports one configuration change for each group. */
  private remove(gone: (process: Process) => boolean, reason: number): void {
    const left = this.processes.filter(gone);
    if (left.length === 0) return;
    this.processes = this.processes.filter((p) => !left.includes(p));
    for (const [group, processes] of Map.groupBy(left, (p) => p.group)) {
      this.notifyChange(group, [], processes, reason);
    }
  }

  private notifyChange(
    group: string,
    joined: readonly Process[],
    left: readonly Process[],
    reason: number,
  ): void {
    const listeners = this.listeners(group);
    if (listeners.length === 0) return;
    const withReason = (list: readonly Process[], why: number): readonly CpgMember[] =>
      list.toSorted(byNodeThenPid).map(({ nodeId, pid }) => ({ nodeId, pid, reason: why }));
    const message = encodeCpgEvent({
      event: "configuration",
      group,
      members: withReason(this.membersOf(group), 0),
      left: withReason(left, reason),
      joined: withReason(joined, reason),
    });
    for (const client of listeners) this.out.push({ kind: "send-event", client, message });
  }

  private membersOf(group: string): readonly Process[] {
    return this.processes.filter((p) => p.group === group);
  }

  private notifyRing(client: number): void {
    const { ringId, members } = this;
    const message = encodeCpgEvent({ event: "ring", ringId, members });
    this.out.push({ kind: "send-event", client, message });
  }

  private multicast(message: CpgMessage): void {
    this.out.push({ kind: "multicast", body: encodeCpg(message, this.nodeId) });
  }

  // --- clients ------------------------------------------------------------------------------------------------------

  private onGone(id: number): void {
    const client = this.clients.get(id);
    this.clients.delete(id);
    this.iterations.dropClient(id);
    if (client !== undefined) this.finalize(client);
  }

  private onRequest(id: number, message: Uint8Array): void {
    const client = this.clients.get(id);
    if (client === undefined) return;
    const request = decodeCpgRequest(message);
    if (request === undefined) {
      const answer = cpgResponseIdOf(readHeader(message).id);
      if (answer !== undefined) this.answer(id, statusResponse(answer, CsError.invalidParameter));
      return;
    }
    switch (request.op) {
      case "join":
        this.answer(id, encodeCpgStatus("join", this.requestJoin(client, request)));
        break;
      case "leave":
        this.answer(id, encodeCpgStatus("leave", this.requestLeave(client)));
        break;
      case "multicast":
        this.requestMulticast(client, request.data);
        break;
      case "partial":
        this.answer(id, encodeCpgStatus("partial", this.requestPartial(client, request)));
        break;
      case "allocate-buffer":
      case "free-buffer":
        this.answer(id, encodeCpgStatus(request.op, CsError.ok));
        break;
      case "multicast-buffer":
        this.answer(id, encodeCpgStatus(request.op, this.send(client, request.data)));
        break;
      case "membership": {
        const members = this.membersOf(request.group);
        this.answer(id, encodeCpgMembership(members.map((p) => ({ ...p, reason: 0 }))));
        break;
      }
      case "local":
        this.answer(id, encodeCpgLocal(this.nodeId));
        break;
      case "finalize":
        this.finalize(client);
        this.answer(id, encodeCpgStatus("finalize", CsError.ok));
        break;
      case "iterate":
        this.answer(id, this.iterations.begin(id, request, this.processes));
        break;
      case "iterate-next":
        this.answer(id, this.iterations.next(id, request.handle));
        break;
      case "iterate-end":
        this.answer(id, this.iterations.end(id, request.handle));
        break;
    }
  }

  private answer(client: number, message: Uint8Array): void {
    this.out.push({ kind: "respond", client, message });
  }

  private requestJoin(client: Client, request: Extract<CpgRequest, { op: "join" }>): number {
    const { group, pid, flags } = request;
    // The managers trust each other's messages without further checks.
    if (group === MANAGER_GROUP && client.uid !== 0) return CsError.access;
    const leaving = [...this.clients.values()].some(
      (c) => c.group === group && c.pid === pid && c.state === "leaving",
    );
    if (leaving || this.synchronising) return CsError.tryAgain;
    const already = [...this.clients.values()].some((c) => c.group === group && c.pid === pid);
    if (already || client.state !== "out") return CsError.exist;
    client.group = group;
    client.pid = pid;
    client.state = "joining";
    client.wantsFirstRing = (flags & 1) !== 0;
    this.multicast({ kind: "join", group, pid, reason: CpgReason.join });
    return CsError.ok;
  }

  private requestLeave(client: Client): number {
    if (this.synchronising) return CsError.tryAgain;
    if (client.group === undefined || client.state === "out") return CsError.notExist;
    if (client.state === "leaving") return CsError.notExist;
    client.state = "leaving";
    const { group, pid } = client;
    this.multicast({ kind: "leave", group, pid, reason: CpgReason.leave });
    return CsError.ok;
  }

  /** Takes a client out of its group because its connection ends. To the others, its process has died. */
  private finalize(client: Client): void {
    if (client.group === undefined || (client.state !== "in" && client.state !== "joining")) return;
    client.state = "leaving";
    const { group, pid } = client;
    this.multicast({ kind: "leave", group, pid, reason: CpgReason.processDown });
  }

  /**
   * Multicasts a client's message. There is no response to this request, so a message that cannot be sent is dropped
   * with a warning in the log.
   */
  private requestMulticast(client: Client, data: Uint8Array): void {
    if (this.send(client, data) === CsError.ok) return;
    const text = `dropped a message of ${data.length} bytes from pid ${client.pid}: not in a group, or too long`;
    this.out.push({ kind: "log", level: "warning", subsystem: "CPG", text });
  }

  private send({ group, pid, state }: Client, data: Uint8Array): number {
    if (group === undefined || state === "leaving") return CsError.notExist;
    if (data.length > MESSAGE_MAX) return CsError.tooBig;
    this.multicast({ kind: "multicast", group, pid, data });
    return CsError.ok;
  }

  private requestPartial(client: Client, request: Extract<CpgRequest, { op: "partial" }>): number {
    const { totalBytes, part, data } = request;
    const { group, pid } = client;
    if (this.synchronising) return CsError.tryAgain;
    if (group === undefined || client.state === "leaving") return CsError.notExist;
    if (data.length > MESSAGE_MAX) return CsError.tooBig;
    this.multicast({ kind: "partial", group, pid, totalBytes, part, data });
    return CsError.ok;
  }
}

function printable(group: string): string {
  return group.replace(/\0+$/, "");
}
