/**
 * Keeps track of the ring's votes (VOTES.md): every member announces its votes and the number it expects, and all
 * calculate the same quorum. Two rules define the expected votes: `votequorum` takes them from the configuration;
 * `legacy` starts at two and grows to the largest membership seen. The arithmetic is in tally.ts; voters.ts knows the
 * nodes, memberships.ts the rings that led to this one. This file decides when quorum is gained and lost.
 *
 * Quorum is gained, and reported, only at the end of a synchronisation. It is given up immediately when a ring forms
 * that cannot have it, or when no ring has formed for too long: by then others may have taken over, and a
 * synchronisation that is interrupted again and again never ends.
 */
import type { LogEffect, Millis, PersistEffect } from "../../base/core.ts";
import type { ServiceEvent, ServiceMulticast } from "../../wire/service.ts";
import type { RingId } from "../../wire/totem.ts";
import { decodeVotequorum, encodeVotequorum, NodeInfoFlag } from "../../wire/votequorum.ts";
import {
  type DeviceEffect,
  type DeviceInput,
  type DevicePort,
  type DeviceSettings,
  QuorumDevice,
} from "./device.ts";
import { Memberships } from "./memberships.ts";
import {
  type ChosenNode,
  countQuorum,
  legacyExpected,
  type QuorumAnswer,
  winsTie,
} from "./tally.ts";
import { isMaster, type KnownVoter, Voters } from "./voters.ts";

export interface VotequorumOptions {
  readonly nodeId: number;
  readonly rule: "votequorum" | "legacy";
  readonly votes: number;
  /** Expected votes at the start: those of the configuration, or the stored number if it is higher. */
  readonly expectedVotes: number;
  /** Expected votes of the configuration; allow_downscale never goes below them (the original's ev_barrier). */
  readonly configuredVotes: number;
  readonly twoNode: boolean;
  readonly waitForAll: boolean;
  readonly lastManStanding: boolean;
  readonly lastManStandingWindowMs: Millis;
  readonly autoTieBreaker: boolean;
  readonly autoTieBreakerNode: ChosenNode;
  readonly allowDownscale: boolean;
  readonly expectedVotesTracking: boolean;
  /** Node ids that are in the configuration. */
  readonly configuredNodes: readonly number[];
  /** File that stores the expected votes between starts; undefined if they are not stored. */
  readonly expectedVotesPath: string | undefined;
  /** undefined if no quorum device is configured. */
  readonly device?: DeviceSettings | undefined;
}

export type VotequorumInput =
  | ServiceEvent
  /** The daemon has started: announces this node once, before there is a ring. */
  | { readonly kind: "start" }
  | { readonly kind: "set-expected"; readonly votes: number }
  | { readonly kind: "set-votes"; readonly nodeId: number; readonly votes: number }
  /** corosync.conf was read again. */
  | { readonly kind: "configure"; readonly settings: VotequorumOptions }
  /** An administrator has declared that the missing nodes will not return. */
  | { readonly kind: "cancel-wait-for-all" }
  /** This node is leaving under allow_downscale: the others can expect fewer votes. */
  | { readonly kind: "announce-leave" }
  /**
   * The ring was lost and none has formed for too long: the state of the other nodes is unknown. Clients hear of it under `ringId`,
   * the last ring that they know. With a later one, they would wait for the rest of its synchronisation.
   */
  | { readonly kind: "no-ring"; readonly ringId: RingId }
  /** A quorum device registers with this node. */
  | { readonly kind: "register-device"; readonly name: string }
  | { readonly kind: "device"; readonly input: DeviceInput }
  | { readonly kind: "timer"; readonly name: string };

/** The current quorum state, for all trackers. */
export interface QuorumState {
  readonly quorate: boolean;
  readonly ringId: RingId;
  readonly members: readonly number[];
}

export type VotequorumEffect =
  | ServiceMulticast
  /** Sent at each activation, and whenever quorum is gained or lost at another time. */
  | ({ readonly kind: "quorum" } & QuorumState)
  | { readonly kind: "expected-votes"; readonly votes: number }
  | DeviceEffect
  | PersistEffect
  | LogEffect;

const LAST_MAN_TIMER = "last-man-standing";

export class Votequorum {
  private options: VotequorumOptions;
  private readonly voters: Voters;
  private readonly memberships = new Memberships();
  private first = true;
  private waiting: boolean;
  private answer: QuorumAnswer = { totalVotes: 0, highestExpected: 0, quorum: 0 };
  /** The result at the last activation, which is also what members announce to each other. */
  private isQuorate = false;
  /** True if quorum has been given up since: clients see no quorum, whatever the last result was. */
  private isGivenUp = false;
  private hasRing = true;
  /** The quorum device, if one has registered. */
  readonly device: QuorumDevice;
  private out: VotequorumEffect[] = [];

  constructor(options: VotequorumOptions) {
    this.options = options;
    this.waiting = options.waitForAll;
    this.device = new QuorumDevice(this.devicePort());
    const { nodeId, votes, expectedVotes } = options;
    this.voters = new Voters({ nodeId, votes, expectedVotes });
    this.answer = countQuorum(this.question(true, [nodeId]));
  }

  get quorate(): boolean {
    return this.isQuorate && !this.isGivenUp;
  }

  get state(): QuorumState {
    const { ringId, current } = this.memberships;
    const members = this.hasRing ? current : [this.options.nodeId];
    return { quorate: this.quorate, ringId, members };
  }

  get counts(): typeof this.answer {
    return this.answer;
  }

  get waitingForAll(): boolean {
    return this.waiting;
  }

  get settings(): VotequorumOptions {
    return this.options;
  }

  /** Returns all nodes that have ever sent their votes, in order of their ids. */
  get known(): readonly KnownVoter[] {
    return this.voters.all;
  }

  /** Returns a node that is known; clients such as sbd ask with id 0 for this one. */
  voter(nodeId: number): KnownVoter | undefined {
    return nodeId === 0 ? this.voters.self : this.voters.find(nodeId);
  }

  /** Returns whether the votes of these nodes alone are a quorum. */
  wouldHaveQuorum(ids: readonly number[]): boolean {
    return this.votesOf(ids) >= this.answer.quorum;
  }

  /** The same with a tie that they would win, and with the device's vote while this node has it. */
  wouldKeepQuorum(ids: readonly number[]): boolean {
    const totalVotes = this.votesOf(ids) + this.device.votes;
    return this.isEnough({ ...this.answer, totalVotes }, ids);
  }

  /** A node that has not sent its votes yet counts with the usual one. */
  private votesOf(ids: readonly number[]): number {
    return ids.reduce((sum, id) => sum + (this.voters.find(id)?.votes ?? 1), 0);
  }

  step(now: Millis, event: VotequorumInput): readonly VotequorumEffect[] {
    this.device.now = now;
    this.out = [];
    switch (event.kind) {
      case "start":
        this.multicastNodeInfo(0);
        break;
      case "service-init":
        this.onInit(event);
        break;
      case "service-process":
        this.multicastNodeInfo(0);
        this.multicastDevice();
        break;
      case "service-activate":
        this.onActivate();
        break;
      case "service-abort":
        break;
      case "deliver":
        this.onMessage(event.from, event.body);
        break;
      case "set-expected":
        this.reconfigure(0, event.votes, 1);
        break;
      case "set-votes":
        this.reconfigure(event.nodeId, event.votes, 2);
        break;
      case "configure":
        this.onConfigure(event.settings);
        break;
      case "cancel-wait-for-all":
        this.reconfigure(0, 0, 3);
        break;
      case "announce-leave":
        this.multicastNodeInfo(NodeInfoFlag.leaving);
        break;
      case "no-ring":
        this.hasRing = false;
        this.giveUp(event.ringId);
        break;
      case "register-device":
        this.device.register(event.name);
        break;
      case "device":
        this.device.handle(event.input);
        break;
      case "timer":
        this.onTimer(event.name);
        break;
    }
    return this.out;
  }

  /** Returns what the device needs to know and to change here. */
  private devicePort(): DevicePort {
    return {
      settings: () => this.options.device,
      ringId: () => this.memberships.ringId,
      emit: (effect) => this.out.push(effect),
      announce: (withDevice) => {
        if (withDevice) this.multicastDevice();
        this.multicastNodeInfo(0);
      },
      recount: () => this.recalculate(false, false),
      decided: () => {
        if (this.memberships.isSynchronising && !this.canHaveQuorum()) this.giveUp();
      },
    };
  }

  private log(level: LogEffect["level"], text: string): void {
    this.out.push({ kind: "log", level, subsystem: "VOTEQ", text });
  }

  /** Multicasts this node's votes and the number it expects. */
  private multicastNodeInfo(extraFlags: number): void {
    const { nodeId, votes, expectedVotes } = this.voters.self;
    const flags =
      (this.isQuorate ? NodeInfoFlag.quorate : 0) |
      (this.waiting ? NodeInfoFlag.waitForAll : 0) |
      (this.first ? NodeInfoFlag.first : 0) |
      this.device.flags |
      extraFlags;
    const body = encodeVotequorum({ kind: "node-info", nodeId, votes, expectedVotes, flags });
    this.out.push({ kind: "multicast", body });
  }

  /** Multicasts the entry of the quorum device (node 0), which is empty if there is none. */
  private multicastDevice(): void {
    const votes = this.options.device?.votes ?? 0;
    const entry = { nodeId: 0, votes, expectedVotes: 0, flags: 0 };
    const body = encodeVotequorum({ kind: "node-info", ...entry });
    this.out.push({ kind: "multicast", body });
  }

  private onTimer(name: string): void {
    if (name === LAST_MAN_TIMER) this.onLastManWindow();
    else this.device.onTimer(name);
  }

  /**
   * Applies a new configuration. Every node reads its own file, so each announces its votes; the expected votes are
   * also sent if they have changed.
   */
  private onConfigure(settings: VotequorumOptions): void {
    const { expectedVotes } = this.options;
    this.options = settings;
    // A device or two_node ends here and now. Quorum would be lost if their votes were expected until the message below is delivered.
    if (settings.expectedVotes < expectedVotes) {
      this.expectFrom(this.voters.present(), Math.max(settings.expectedVotes, this.leastExpected));
      this.answer = countQuorum(this.question(true, this.memberships.current));
    }
    this.voters.setVotes(settings.nodeId, settings.votes);
    if (!settings.waitForAll) this.waiting = false;
    if (settings.device === undefined && this.device.isRegistered) {
      this.device.handle({ op: "unregister-device", name: this.device.name });
    }
    this.multicastNodeInfo(0);
    this.multicastDevice();
    if (settings.expectedVotes !== expectedVotes) this.reconfigure(0, settings.expectedVotes, 1);
    this.recalculate(true, false);
  }

  private reconfigure(nodeId: number, value: number, param: 1 | 2 | 3): void {
    const body = encodeVotequorum({ kind: "reconfigure", nodeId, value, param });
    this.out.push({ kind: "multicast", body });
  }

  private onInit(event: Extract<ServiceEvent, { kind: "service-init" }>): void {
    this.memberships.begin(event);
    this.hasRing = true;
    if (event.members.length > 1) this.first = false;
    this.voters.newRing(event.members);
    if (this.options.lastManStanding && this.memberships.hasLost) {
      const delayMs = this.options.lastManStandingWindowMs;
      this.out.push({ kind: "set-timer", name: LAST_MAN_TIMER, delayMs });
    }
    const members = this.voters.among(event.members);
    this.device.newRing(this.quorate, countQuorum({ ...this.question(false, []), members }));
    if (!this.device.isAwaited && !this.canHaveQuorum()) this.giveUp();
  }

  /**
   * Returns whether this ring could have quorum, from what is known about its members. A member that has never sent its
   * votes may bring any number. Only this node counts as a master: the flags of the others may be from the last ring,
   * and the device may have given that vote to another partition since.
   */
  private canHaveQuorum(): boolean {
    if (isMaster(this.device.flags)) return true;
    const { current } = this.memberships;
    const members = this.voters.among(current);
    if (members.length < current.length) return true;
    return this.isEnough(countQuorum({ ...this.question(false, []), members }));
  }

  /** Reports loss of quorum to clients immediately; quorum returns only at the end of a synchronisation. */
  private giveUp(ringId: RingId = this.memberships.ringId): void {
    const wasQuorate = this.quorate;
    this.isGivenUp = true;
    if (!wasQuorate) return;
    this.logQuorum(false);
    this.out.push({ kind: "quorum", ...this.state, ringId });
  }

  private onActivate(): void {
    // Whether this partition wins a tie depends on the last activated membership, so that is replaced only afterwards.
    this.recalculate(false, true);
    this.memberships.activate();
  }

  private onMessage(from: number, body: Uint8Array): void {
    const message = decodeVotequorum(body);
    if (message === undefined) return;
    if (message.kind === "reconfigure") this.onReconfigure(message);
    else if (message.kind === "device-registration") {
      this.device.onRegistration(message, from === this.options.nodeId);
    } else if (message.nodeId === from) this.onNodeInfo(message);
  }

  private onNodeInfo(info: {
    nodeId: number;
    votes: number;
    expectedVotes: number;
    flags: number;
  }): void {
    const { nodeId, votes, flags } = info;
    const { waitForAll, allowDownscale, expectedVotesTracking } = this.options;
    const isOwn = nodeId === this.options.nodeId;
    const isSenderQuorate = (flags & NodeInfoFlag.quorate) !== 0;
    const leaving = (flags & NodeInfoFlag.leaving) !== 0;
    const wasMember = this.voters.find(nodeId)?.status === "member";
    const legacy = this.options.rule === "legacy";
    const adopts = !legacy && !this.isQuorate && isSenderQuorate && !isOwn;
    if (adopts) this.setOwnExpected(info.expectedVotes);
    const isTrusted = legacy || isSenderQuorate || expectedVotesTracking;
    const changed = this.voters.announced({
      nodeId,
      votes,
      expectedVotes: isTrusted ? info.expectedVotes : this.voters.self.expectedVotes,
      status: leaving ? "leaving" : "member",
      flags,
    });
    const endsWaiting = isSenderQuorate && (flags & NodeInfoFlag.waitForAll) === 0;
    if (waitForAll && !isOwn && endsWaiting) this.waiting = false;
    if (leaving && allowDownscale && wasMember) this.downscale();
    // A quorum that we calculated while not quorate does not bind the quorate partition.
    if (changed || isOwn || (flags & NodeInfoFlag.first) !== 0) this.recalculate(adopts, false);
    // A node info that has waited for the end of a synchronisation arrives after newer ones.
    const isOutdated = isOwn && !leaving && !this.device.isDescribedBy(flags);
    if (isOutdated && !this.memberships.isSynchronising) this.multicastNodeInfo(0);
  }

  private onReconfigure(message: { nodeId: number; value: number; param: 1 | 2 | 3 }): void {
    if (message.param === 1) {
      const expected = Math.max(message.value, this.leastExpected);
      // Trackers hear of each such command, even if the number stays the same.
      const isSame = expected === this.voters.self.expectedVotes;
      if (isSame) this.out.push({ kind: "expected-votes", votes: expected });
      this.expectFrom(this.voters.present(), expected);
      this.recalculate(true, false);
    } else if (message.param === 2) {
      const isKnown = this.voters.setVotes(message.nodeId, message.value);
      if (isKnown) this.recalculate(true, false);
    } else {
      this.waiting = false;
      this.log("notice", "wait_for_all status cancelled by an administrator");
      this.recalculate(false, false);
    }
  }

  /** Changes the number of votes that these nodes and this one expect. */
  private expectFrom(voters: readonly KnownVoter[], votes: number): void {
    // This node first: if its number had changed already, it would neither be stored nor announced.
    this.setOwnExpected(votes);
    this.voters.setExpected(voters, votes);
  }

  /** Changes the number of votes this node expects, stores it if configured, and notifies trackers. */
  private setOwnExpected(votes: number): void {
    const { self } = this.voters;
    if (votes === self.expectedVotes) return;
    this.voters.setExpected([self], votes);
    const path = this.options.expectedVotesPath;
    if (path !== undefined) {
      const data = new Uint8Array(4);
      new DataView(data.buffer).setUint32(0, votes, true);
      this.out.push({ kind: "persist", path, data, mode: 0o600 });
    }
    this.out.push({ kind: "expected-votes", votes });
  }

  private get leastExpected(): number {
    return this.options.allowDownscale ? this.options.configuredVotes : 0;
  }

  /** Expects only the votes of the remaining members, after one has left cleanly. The quorum stays above its lower limit. */
  private downscale(): void {
    const present = this.present();
    const votes = present.reduce((sum, voter) => sum + voter.votes, 0);
    this.expectFrom(present, votes);
    this.recalculate(true, false);
  }

  /** Ends the window of last_man_standing: the remaining members are all that is expected. */
  private onLastManWindow(): void {
    if (!this.isQuorate) return;
    const present = this.present();
    this.expectFrom(present, present.length);
    this.recalculate(true, false);
  }

  private present(): readonly KnownVoter[] {
    return this.voters.present(this.memberships.current);
  }

  private question(mayDecrease: boolean, ids: readonly number[]) {
    return {
      members: this.voters.present(ids),
      deviceVotes: this.device.votes,
      currentQuorum: this.answer.quorum,
      mayDecrease,
      twoNode: this.options.twoNode,
      leastExpected: this.leastExpected,
    };
  }

  private recalculate(mayDecrease: boolean, activation: boolean): void {
    const { current, isSynchronising } = this.memberships;
    const hasMembers = current.length > 0;
    const ids = hasMembers ? current : [this.options.nodeId];
    if (this.options.rule === "legacy" && !mayDecrease && hasMembers) {
      this.setOwnExpected(legacyExpected(this.voters.self.expectedVotes, this.present()));
    }
    this.answer = countQuorum(this.question(mayDecrease, ids));
    if (this.answer.totalVotes > this.voters.self.expectedVotes) {
      this.setOwnExpected(this.answer.totalVotes);
      this.answer = countQuorum(this.question(mayDecrease, ids));
    }
    const quorate = hasMembers && this.decide();
    // During a synchronisation, the result is reported at its end.
    if (isSynchronising && !activation) return;
    const before = this.quorate;
    if (this.options.waitForAll && quorate !== this.isQuorate) this.waiting = !quorate;
    this.isQuorate = quorate;
    if (activation) this.isGivenUp = false;
    const changed = this.quorate !== before;
    if (changed) this.logQuorum(this.quorate);
    if (changed || activation) this.out.push({ kind: "quorum", ...this.state });
  }

  private decide(): boolean {
    const { totalVotes, highestExpected } = this.answer;
    if (this.options.waitForAll && this.waiting && !this.isQuorate) {
      if (totalVotes < Math.max(this.voters.self.expectedVotes, highestExpected)) return false;
      this.waiting = false;
    }
    return this.isEnough(this.answer) || this.hasMaster();
  }

  private hasMaster(): boolean {
    const { nodeId } = this.options;
    return this.present().some((voter) => {
      return isMaster(voter.nodeId === nodeId ? this.device.flags : voter.flags);
    });
  }

  /** Returns whether these votes are a quorum, or the half that wins a tie. */
  private isEnough(
    { totalVotes, quorum }: QuorumAnswer,
    current = this.memberships.current,
  ): boolean {
    if (totalVotes >= quorum) return true;
    const { autoTieBreaker, autoTieBreakerNode: chosen, lastManStanding } = this.options;
    if (!autoTieBreaker) return false;
    const { activated } = this.memberships;
    const isPermanent = typeof chosen === "string" && !lastManStanding;
    return winsTie({
      totalVotes,
      expectedVotes: this.voters.self.expectedVotes,
      quorum,
      oldMembers: activated,
      newMembers: current,
      known: [...this.options.configuredNodes, ...this.voters.all.map(({ nodeId }) => nodeId)],
      chosen,
      descent: isPermanent ? undefined : this.memberships.history(this.isQuorate),
    });
  }

  private logQuorum(quorate: boolean): void {
    const text = quorate
      ? "This node is within the primary component and will provide service."
      : "This node is within the non-primary component and will NOT provide any services.";
    this.out.push({ kind: "log", level: "notice", subsystem: "QUORUM", text });
  }
}
