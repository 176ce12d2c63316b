/**
 * The quorum device as this node knows it: a program, usually corosync-qdevice, that registers and regularly repeats
 * whether the device votes for this node (VOTES.md "Quorum device").
 *
 * A vote belongs to one ring. In the next ring it counts only once it has been repeated there, but until then it keeps
 * the other side from getting it. So a node that had quorum, and needs the vote to keep it, can wait for a moment: the
 * end of the synchronisation is held back until the device has decided, or its last vote has expired.
 */
import type { CancelTimer, LogEffect, Millis, SetTimer } from "../../base/core.ts";
import type { DeviceRequest } from "../../wire/ipc/services-votequorum.ts";
import type { ServiceMulticast } from "../../wire/service.ts";
import { type RingId, sameRing } from "../../wire/totem.ts";
import { type DeviceRegistration, encodeVotequorum, NodeInfoFlag } from "../../wire/votequorum.ts";
import type { QuorumAnswer } from "./tally.ts";

export interface DeviceSettings {
  readonly votes: number;
  /** How long a vote is valid after the last poll. */
  readonly timeoutMs: Millis;
  /** The longest time for which a synchronisation waits for a decision. */
  readonly syncTimeoutMs: Millis;
}

/** A request of a device that has registered. */
export type RegisteredRequest = Exclude<DeviceRequest, { readonly op: "register-device" }>;

/** `disconnected`: its program has ended without unregistering. */
export type DeviceInput = RegisteredRequest | { readonly op: "disconnected" };

export type DeviceEffect =
  | ServiceMulticast
  | SetTimer
  | CancelTimer
  | LogEffect
  /** The registration of this node's device has been delivered. */
  | { readonly kind: "device-registered" }
  /** The synchronisation need not wait for the device any longer. */
  | { readonly kind: "device-decided" };

/** What the device needs from the vote counter. */
export interface DevicePort {
  settings(): DeviceSettings | undefined;
  ringId(): RingId;
  emit(effect: DeviceEffect): void;
  /** Multicasts this node's flags, and the entry of the device if `withDevice` is true. */
  announce(withDevice: boolean): void;
  /** Counts the votes again. */
  recount(): void;
  /** The device has decided, or changed its mind: without its vote, this node may have to give up quorum. */
  decided(): void;
}

/** A vote has not been repeated in time. */
const VOTE_TIMER = "device";
const WAIT_TIMER = "device-wait";
/**
 * While a synchronisation waits for the device, this node repeats its node info at this interval: a ring in which nothing
 * is sent for too long counts as stuck and is formed again.
 */
const WAIT_STEP_MS = 1000;

export class QuorumDevice {
  /** Set by the vote counter at each step. */
  now: Millis = 0;
  /** Its name, as registered on any node; "" if there is none. */
  name = "";
  isRegistered = false;
  /** The part with the device's vote is quorate, however few nodes it has. */
  isMaster = false;
  private isAlive = false;
  /** Its registration is on its way around the ring. */
  private isRegistering = false;
  /** The ring in which the device last voted for this node; undefined if it does not vote for it. */
  private vote: RingId | undefined;
  /** Until when the synchronisation waits for the device; undefined if it does not. */
  private deadline: Millis | undefined;
  private readonly port: DevicePort;

  constructor(port: DevicePort) {
    this.port = port;
  }

  /** The device's vote decides whether this ring has quorum, and is not known yet. */
  get isAwaited(): boolean {
    return this.deadline !== undefined;
  }

  private get votesHere(): boolean {
    return this.vote !== undefined && sameRing(this.vote, this.port.ringId());
  }

  /** The votes that the device gives this node in this ring. */
  get votes(): number {
    return this.votesHere ? (this.port.settings()?.votes ?? 0) : 0;
  }

  /** The bits of a node info that describe the device. */
  get flags(): number {
    return (
      (this.isRegistered ? NodeInfoFlag.deviceRegistered : 0) |
      (this.isAlive ? NodeInfoFlag.deviceAlive : 0) |
      (this.votesHere ? NodeInfoFlag.deviceCastsVote : 0) |
      (this.isMaster ? NodeInfoFlag.deviceMasterWins : 0)
    );
  }

  /** Returns whether the flags of a node info describe the device as it is now. */
  isDescribedBy(flags: number): boolean {
    const { deviceRegistered, deviceAlive, deviceCastsVote, deviceMasterWins } = NodeInfoFlag;
    const bits = deviceRegistered | deviceAlive | deviceCastsVote | deviceMasterWins;
    return (flags & bits) === this.flags;
  }

  /** Begins a registration. It is complete when the ring delivers it. */
  register(name: string): void {
    this.isRegistering = true;
    this.send({ kind: "device-registration", isRegistered: true, name });
  }

  private send(message: DeviceRegistration): void {
    this.port.emit({ kind: "multicast", body: encodeVotequorum(message) });
  }

  /** Takes a registration from the ring. Those of other nodes only tell the name. */
  onRegistration({ isRegistered, name }: DeviceRegistration, isOwn: boolean): void {
    if (isRegistered) this.name = name;
    else if (!this.isRegistered) this.name = "";
    if (!isRegistered || !isOwn || !this.isRegistering) return;
    this.isRegistering = false;
    this.isRegistered = true;
    this.port.announce(true);
    this.port.emit({ kind: "device-registered" });
  }

  /** Takes a request of the device. One that concerns an earlier ring can only withdraw a vote, not give one. */
  handle(input: DeviceInput): void {
    const before = this.flags;
    switch (input.op) {
      case "poll-device": {
        const isCurrent = sameRing(input.ringId, this.port.ringId());
        this.isAlive ||= isCurrent;
        if (!input.castsVote) this.vote = undefined;
        else if (isCurrent) this.vote = input.ringId;
        this.armVote();
        break;
      }
      case "master-wins":
        this.isMaster = input.allowed;
        break;
      case "rename-device":
        this.name = input.next;
        this.send({ kind: "device-registration", isRegistered: true, name: this.name });
        break;
      case "unregister-device":
        this.isRegistered = false;
        this.isMaster = false;
        this.expire();
        this.send({ kind: "device-registration", isRegistered: false, name: this.name });
        break;
      case "disconnected":
        this.loseContact();
        break;
    }
    this.changed(before);
  }

  private armVote(): void {
    const delayMs = this.port.settings()?.timeoutMs ?? 0;
    this.port.emit({ kind: "set-timer", name: VOTE_TIMER, delayMs });
  }

  private expire(): void {
    this.isAlive = false;
    this.vote = undefined;
    this.port.emit({ kind: "cancel-timer", name: VOTE_TIMER });
  }

  private loseContact(): void {
    if (this.isAlive) this.log(`lost contact with quorum device ${this.name}`);
    this.expire();
  }

  private log(text: string): void {
    this.port.emit({ kind: "log", level: "info", subsystem: "VOTEQ", text });
  }

  /** Passes on what has changed. A decision about this ring ends the wait for it. */
  private changed(flagsBefore: number): void {
    if (this.flags !== flagsBefore) {
      this.port.announce(false);
      this.port.recount();
    }
    if (this.isAwaited) {
      if (this.votesHere || this.vote === undefined) this.endWait();
    } else if (this.flags !== flagsBefore) this.port.decided();
  }

  onTimer(name: string): void {
    if (name === VOTE_TIMER) {
      const before = this.flags;
      this.loseContact();
      this.changed(before);
    } else if (name === WAIT_TIMER && this.deadline !== undefined) {
      if (this.now >= this.deadline) this.endWait();
      else {
        this.port.announce(false);
        this.armWait();
      }
    }
  }

  /**
   * A new ring has formed: decides whether its synchronisation has to wait for the device.
   * @param isQuorate this node still has the quorum of the last ring.
   * @param count the votes of the members alone.
   */
  newRing(isQuorate: boolean, { totalVotes, quorum }: QuorumAnswer): void {
    this.deadline = undefined;
    const settings = this.port.settings();
    if (settings === undefined || !isQuorate || this.vote === undefined) return;
    const isUseful = this.isMaster || totalVotes + settings.votes >= quorum;
    if (totalVotes >= quorum || !isUseful) return;
    const { syncTimeoutMs } = settings;
    this.deadline = this.now + syncTimeoutMs;
    this.log(`waiting for quorum device ${this.name} poll (but maximum for ${syncTimeoutMs} ms)`);
    this.armWait();
  }

  private armWait(): void {
    this.port.emit({ kind: "set-timer", name: WAIT_TIMER, delayMs: WAIT_STEP_MS });
  }

  private endWait(): void {
    this.deadline = undefined;
    this.port.emit({ kind: "cancel-timer", name: WAIT_TIMER });
    this.port.decided();
    this.port.emit({ kind: "device-decided" });
  }
}
