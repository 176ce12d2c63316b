/**
 * The manager as a client of corosync: sends its requests, and turns corosync's reports on quorum, votes and groups into events
 * for the manager. It handles complete libqb messages; lib/daemon/pacemakerd/ring-link.ts transports them over real connections,
 * lib/simulator/wiring.ts in memory.
 */
import type { Core, Millis, SetTimer, TimerEvent } from "../../../base/core.ts";
import { limits } from "../../../base/limits.ts";
import { BOOT_KEYS, parseBoot, UNFENCED_KEY } from "../../../wire/cmap.ts";
import { MANAGER_GROUP } from "../../../wire/cpg.ts";
import { CsError } from "../../../wire/ipc/cs-error.ts";
import { messageError } from "../../../wire/ipc/header.ts";
import { CmapTrack, decodeCmapEvent, encodeCmapRequest } from "../../../wire/ipc/services-cmap.ts";
import {
  type CpgEvent,
  decodeCpgEvent,
  decodeCpgMembership,
  encodeCpgRequest,
} from "../../../wire/ipc/services-cpg.ts";
import {
  decodeQuorumEvent,
  decodeQuorumNumber,
  encodeQuorumRequest,
  QuorumTrack,
} from "../../../wire/ipc/services-quorum.ts";
import {
  decodeVotequorumEvent,
  decodeVotequorumInfo,
  encodeVotequorumRequest,
  VotequorumFlag,
  type VotequorumInfo,
} from "../../../wire/ipc/services-votequorum.ts";
import type {
  GroupMember,
  QuorumEvent,
  RingEffect,
  RingEvent,
  RingTimers,
  VotesKnown,
} from "../values/api.ts";

/** The corosync services to which the manager keeps a connection. */
export type ConnectedService = "cpg" | "quorum" | "votequorum" | "cmap";

export type RingClientEvent =
  /** All connections are open; votequorum may be missing. */
  | { readonly kind: "start"; readonly hasVotes: boolean }
  /** The reply to the oldest pending request to this service. */
  | { readonly kind: "answer"; readonly service: ConnectedService; readonly message: Uint8Array }
  /** An event from a service, not a reply. */
  | { readonly kind: "news"; readonly service: ConnectedService; readonly message: Uint8Array }
  | { readonly kind: "closed"; readonly service: ConnectedService }
  /** Corosync has accepted the message of the last `send`. */
  | { readonly kind: "sent" }
  /** The ring's timers have changed. */
  | { readonly kind: "ring-timers"; readonly timers: RingTimers }
  | RingEffect
  | TimerEvent;

export type RingClientEffect =
  /** A request; `answer` follows. */
  | { readonly kind: "ask"; readonly service: ConnectedService; readonly message: Uint8Array }
  /** A request to cpg that has no reply; `sent` follows. */
  | { readonly kind: "send"; readonly message: Uint8Array }
  /** An event for the manager. */
  | { readonly kind: "tell"; readonly event: RingEvent }
  /** This node is in the managers' group, or will be as soon as its join is delivered. */
  | { readonly kind: "joined" }
  /** Corosync refused a request that the manager depends on; `code` is one of CsError. */
  | { readonly kind: "refused"; readonly call: string; readonly code: number }
  /** The send queue is long (true) or short again (false); meanwhile the manager's clients can be throttled. */
  | { readonly kind: "busy"; readonly isBusy: boolean }
  | SetTimer;

/** CPG groups of other cluster managers; the names include a NUL. */
const FOREIGN_GROUPS = ["crmd\0", "cib\0"] as const;
const FOREIGN_POLL_MS = 5000;
/** The quorum device decides anew after each change of the ring, so one miss means nothing. */
const POLLS_WITHOUT_VOTE = 2;
const URGENT_POLL_MS = 100;
/** Flag of a join request: also report the membership of the ring. */
const JOIN_WITH_RING = 1;
const JOIN_PAUSE_MS = 10;
const JOIN_LONGEST_PAUSE_MS = 200;
/** Flags of votequorum's `track`: report the current state and every change. */
const VOTES_TRACK = 3;

/** A quorum event that waits for the votes of its nodes. */
interface PendingQuorum {
  readonly event: QuorumEvent;
  readonly infos: VotequorumInfo[];
  missing: number;
}

/** Returns the votes from votequorum's information about each member. */
function readVotes(infos: readonly VotequorumInfo[]): VotesKnown {
  const [first] = infos;
  if (first === undefined) return {};
  return {
    expectedVotes: first.highestExpected,
    neededVotes: first.quorum,
    votes: infos.map((info) => [info.nodeId, info.votes] as const),
    ...(first.deviceVotes > 0 && { hasDevice: true }),
  };
}

export class RingClient implements Core<RingClientEvent, RingClientEffect> {
  private readonly processId: number;
  private timers: RingTimers;
  private out: RingClientEffect[] = [];
  private isLost = false;
  /** Handlers for pending replies; each service replies in order. */
  private readonly questions: Readonly<Record<ConnectedService, ((answer: Uint8Array) => void)[]>> =
    {
      cpg: [],
      quorum: [],
      votequorum: [],
      cmap: [],
    };
  private joins = 0;
  private isAsking = false;
  /** Without a quorum provider, the ring always counts as quorate. */
  private hasProvider = true;
  private hasVotes = false;
  private hasDevice = false;
  /** For each node, how many polls in a row have found it without the quorum device's vote. */
  private readonly missedVotes = new Map<number, number>();
  private latest: QuorumEvent | undefined;
  private pendingQuorum: PendingQuorum[] = [];
  private members: readonly GroupMember[] | undefined;
  private ring: Extract<CpgEvent, { event: "ring" }> | undefined;
  private foreign = "";
  /** While the manager stays out of its group: the processes that it waits for to go. */
  private avoided: readonly GroupMember[] | undefined;
  /** How many more polls it stays out in any case. */
  private skippedPolls = 0;
  private pollMs = FOREIGN_POLL_MS;
  private outbox: Uint8Array[] = [];
  private outboxBytes = 0;
  private isBusy = false;

  constructor(processId: number, timers: RingTimers) {
    this.processId = processId;
    this.timers = timers;
  }

  /** Messages are waiting to be sent. */
  get isSending(): boolean {
    return this.outbox.length > 0;
  }

  step(_now: Millis, event: RingClientEvent): readonly RingClientEffect[] {
    this.out = [];
    // Once the ring is lost, nothing is sent or reported any more.
    if (!this.isLost) this.dispatch(event);
    return this.out;
  }

  private dispatch(event: RingClientEvent): void {
    switch (event.kind) {
      case "start":
        this.hasVotes = event.hasVotes;
        this.followQuorum();
        this.followNodes();
        this.findForeignGroups(() => this.join());
        break;
      case "answer":
        this.questions[event.service].shift()?.(event.message);
        break;
      case "news":
        this.onNews(event.service, event.message);
        break;
      case "closed":
        this.onClosed(event.service);
        break;
      case "sent":
        this.onSent();
        break;
      case "ring-timers":
        this.timers = event.timers;
        break;
      case "multicast":
        if (this.avoided !== undefined) break;
        this.outbox.push(event.body);
        this.noteWaiting(event.body.length);
        if (this.outbox.length === 1) this.send(event.body);
        break;
      case "ask-ring":
        this.askRing();
        break;
      case "takeover-kind":
        this.setTakeoverKind(event.isUnfenced);
        break;
      case "leave-group":
        this.skippedPolls = Math.ceil((event.pauseMs ?? 0) / FOREIGN_POLL_MS);
        this.stayOut(event.until);
        this.pollMs = event.isUrgent ? URGENT_POLL_MS : FOREIGN_POLL_MS;
        if (event.isUrgent) this.schedulePoll();
        break;
      case "timer":
        if (event.name !== "join") this.pollGroups();
        else if (this.avoided === undefined) this.join();
        else this.leave();
        break;
    }
  }

  private emit(event: RingEvent): void {
    this.out.push({ kind: "tell", event });
  }

  private ask(
    service: ConnectedService,
    message: Uint8Array,
    answered: (answer: Uint8Array) => void,
  ): void {
    this.questions[service].push(answered);
    this.out.push({ kind: "ask", service, message });
  }

  /** Returns whether corosync refused a request that the manager depends on, and reports it. */
  private isRefused(call: string, answer: Uint8Array): boolean {
    const code = messageError(answer);
    if (code !== CsError.ok) this.out.push({ kind: "refused", call, code });
    return code !== CsError.ok;
  }

  private onNews(service: ConnectedService, message: Uint8Array): void {
    if (service === "cpg") this.onGroup(message);
    else if (service === "quorum") this.onQuorum(message);
    else if (service === "cmap") this.onKey(message);
    else if (decodeVotequorumEvent(message)?.event === "expected") this.emitQuorum();
  }

  private onClosed(service: ConnectedService): void {
    // Without news of boots, a node is only fenced more often.
    if (service === "cmap") return;
    if (service === "votequorum") {
      this.hasVotes = false;
      for (const waiting of this.pendingQuorum) waiting.missing = 0;
      this.emitCompleteQuorum();
      return;
    }
    this.isLost = true;
    this.outbox = [];
    this.emit({ kind: "ring-lost" });
  }

  /** Tests whether corosync answers. Does not ask again while a reply is pending. */
  private askRing(): void {
    if (this.isAsking) return;
    this.isAsking = true;
    this.ask("quorum", encodeQuorumRequest({ op: "get-quorate" }), () => {
      this.isAsking = false;
      this.emit({ kind: "ring-answer", timers: this.timers });
    });
  }

  private setTakeoverKind(isUnfenced: boolean): void {
    const key = UNFENCED_KEY;
    const request = isUnfenced
      ? encodeCmapRequest({ op: "set", key, value: { type: "u8", value: 1 } })
      : encodeCmapRequest({ op: "delete", key });
    this.ask("cmap", request, () => {});
  }

  private followNodes(): void {
    const bits = CmapTrack.add | CmapTrack.modify | CmapTrack.prefix;
    for (const key of ["runtime.members.", BOOT_KEYS]) {
      this.ask("cmap", encodeCmapRequest({ op: "track", key, bits, cookie: 0n }), () => {});
    }
  }

  private onKey(message: Uint8Array): void {
    const { key = "", newValue } = decodeCmapEvent(message) ?? {};
    const nodeId = Number(key.split(".")[2]);
    const boot = key.startsWith(BOOT_KEYS) ? parseBoot(String(newValue?.value)) : undefined;
    if (boot !== undefined) this.emit({ kind: "ring-node", nodeId, boot });
    else if (key.endsWith(".join_count")) this.emit({ kind: "ring-node", nodeId });
  }

  // --- quorum and votes ---

  private followQuorum(): void {
    this.ask("quorum", encodeQuorumRequest({ op: "get-type" }), (answer) => {
      if (this.isRefused("quorum get-type", answer)) return;
      this.hasProvider = decodeQuorumNumber(answer).value !== 0;
    });
    const flags = QuorumTrack.current | QuorumTrack.changes;
    this.ask("quorum", encodeQuorumRequest({ op: "track", flags }), (answer) => {
      this.isRefused("quorum track", answer);
    });
    if (!this.hasVotes) return;
    const track = { op: "track", context: 0n, flags: VOTES_TRACK } as const;
    this.ask("votequorum", encodeVotequorumRequest(track), () => {});
  }

  private onQuorum(message: Uint8Array): void {
    const event = decodeQuorumEvent(message);
    if (event?.event !== "quorum") return;
    this.latest = {
      kind: "quorum",
      quorate: event.quorate || !this.hasProvider,
      ringSeq: event.ringId.seq,
      nodes: event.members,
    };
    this.emitQuorum();
  }

  /** Forwards corosync's last quorum report together with the current votes. */
  private emitQuorum(): void {
    const event = this.latest;
    if (event === undefined) return;
    const nodes = this.hasVotes ? event.nodes : [];
    const waiting: PendingQuorum = { event, infos: [], missing: nodes.length };
    this.pendingQuorum.push(waiting);
    for (const nodeId of nodes) {
      this.ask("votequorum", encodeVotequorumRequest({ op: "get-info", nodeId }), (answer) => {
        const info = decodeVotequorumInfo(answer);
        if (info !== undefined) waiting.infos.push(info);
        waiting.missing--;
        this.emitCompleteQuorum();
      });
    }
    this.emitCompleteQuorum();
  }

  /** Forwards complete quorum events in order, so that the last one is always the newest. */
  private emitCompleteQuorum(): void {
    while (this.pendingQuorum[0]?.missing === 0) {
      const { event, infos } = this.pendingQuorum.shift()!;
      const votes = readVotes(infos);
      this.hasDevice = votes.hasDevice === true;
      this.emit({ ...event, ...votes });
    }
  }

  /** Corosync sends no event when the vote of the device changes and the quorum does not. */
  private pollDevice(): void {
    if (!this.hasVotes || !this.hasDevice || this.questions.votequorum.length > 0) return;
    for (const nodeId of this.latest?.nodes ?? []) {
      this.ask("votequorum", encodeVotequorumRequest({ op: "get-info", nodeId }), (answer) => {
        const info = decodeVotequorumInfo(answer);
        if (info === undefined || info.deviceVotes === 0) return;
        const hasVote = (info.flags & VotequorumFlag.deviceCastsVote) !== 0;
        const missed = this.missedVotes.get(nodeId) ?? 0;
        this.missedVotes.set(nodeId, hasVote ? 0 : missed + 1);
        const isNews = hasVote ? missed >= POLLS_WITHOUT_VOTE : missed + 1 === POLLS_WITHOUT_VOTE;
        if (isNews) this.emit({ kind: "device-vote", nodeId, hasVote });
      });
    }
  }

  // --- groups ---

  /** Joins the managers' group, and retries until the ring has formed; the manager keeps working in the meantime. */
  private join(): void {
    const join = { group: MANAGER_GROUP, pid: this.processId, flags: JOIN_WITH_RING };
    this.ask("cpg", encodeCpgRequest({ op: "join", ...join }), (answer) => {
      if (messageError(answer) === CsError.tryAgain) this.tryAgain();
      else if (!this.isRefused("cpg join", answer)) {
        this.out.push({ kind: "joined" });
        this.schedulePoll();
      }
    });
  }

  private tryAgain(): void {
    const delayMs = Math.min(JOIN_PAUSE_MS * ++this.joins, JOIN_LONGEST_PAUSE_MS);
    this.out.push({ kind: "set-timer", name: "join", delayMs });
  }

  private stayOut(until: readonly GroupMember[]): void {
    this.avoided = until;
    this.members = undefined;
    this.ring = undefined;
    // The first one is being sent.
    for (const body of this.outbox.splice(1)) this.noteWaiting(-body.length);
    this.leave();
  }

  private leave(): void {
    const leave = { op: "leave", group: MANAGER_GROUP, pid: this.processId } as const;
    this.ask("cpg", encodeCpgRequest(leave), (answer) => {
      if (messageError(answer) === CsError.tryAgain) this.tryAgain();
    });
  }

  private schedulePoll(): void {
    this.out.push({ kind: "set-timer", name: "others", delayMs: this.pollMs });
  }

  private pollGroups(): void {
    this.schedulePoll();
    if (this.questions.cpg.length > 0) return;
    this.findForeignGroups(() => {});
    if (this.avoided === undefined) this.pollDevice();
    if (this.skippedPolls > 0) this.skippedPolls--;
    else if (this.avoided !== undefined) this.returnIfVacated(this.avoided);
  }

  /** Looks from outside, because each join interrupts the work of the others. */
  private returnIfVacated(avoided: readonly GroupMember[]): void {
    this.ask("cpg", encodeCpgRequest({ op: "membership", group: MANAGER_GROUP }), (answer) => {
      if (this.isRefused("cpg membership", answer)) return;
      const isThere = ({ nodeId, processId }: GroupMember): boolean =>
        decodeCpgMembership(answer).some((m) => m.nodeId === nodeId && m.pid === processId);
      if (avoided.some(isThere)) return;
      this.avoided = undefined;
      this.pollMs = FOREIGN_POLL_MS;
      this.emit({ kind: "group-vacated" });
      this.join();
    });
  }

  /** Checks whether another cluster manager has members on this ring (lib/SAFETY.md "Safety rules" 11). */
  private findForeignGroups(done: () => void): void {
    const found: string[] = [];
    let missing: number = FOREIGN_GROUPS.length;
    for (const group of FOREIGN_GROUPS) {
      this.ask("cpg", encodeCpgRequest({ op: "membership", group }), (answer) => {
        if (this.isRefused("cpg membership", answer)) return;
        if (decodeCpgMembership(answer).length > 0) found.push(group.replace("\0", ""));
        if (--missing > 0) return;
        this.reportForeignGroups(found);
        done();
      });
    }
  }

  private reportForeignGroups(groups: readonly string[]): void {
    const text = groups.join(" ");
    if (text === this.foreign) return;
    this.foreign = text;
    this.emit({ kind: "foreign-groups", groups });
  }

  private onGroup(message: Uint8Array): void {
    if (this.avoided !== undefined) return;
    const event = decodeCpgEvent(message);
    if (event?.event === "ring") {
      // A ring that forms while this manager is joining is reported again when it has joined.
      if (this.ring?.ringId.seq === event.ringId.seq) return;
      this.ring = event;
      this.emitConfiguration();
    } else if (event?.group !== MANAGER_GROUP) return;
    else if (event.event === "configuration") {
      this.members = event.members.map((m) => ({ nodeId: m.nodeId, processId: m.pid }));
      this.emitConfiguration();
    } else if (event.event === "deliver") {
      const from = { nodeId: event.nodeId, processId: event.pid };
      this.emit({ kind: "cpg-deliver", from, body: event.data });
    }
  }

  /**
   * Combines the memberships of group and ring, which corosync reports in two events, in either order. Every change of either one
   * results in a configuration; if it was incomplete, the next one restarts the round of statements.
   */
  private emitConfiguration(): void {
    if (this.members === undefined || this.ring === undefined) return;
    const { ringId, members } = this.ring;
    this.emit({
      kind: "cpg-configuration",
      members: this.members,
      ringId: `${ringId.rep}.${ringId.seq.toString(16)}`,
      ringSeq: ringId.seq,
      ringMembers: members,
    });
  }

  // --- sending ---

  /** Sends one message at a time: the manager never blocks while a new ring forms, because it must keep monitoring resources. */
  private send(body: Uint8Array): void {
    this.out.push({ kind: "send", message: encodeCpgRequest({ op: "multicast", data: body }) });
  }

  private onSent(): void {
    this.noteWaiting(-(this.outbox.shift()?.length ?? 0));
    const [next] = this.outbox;
    if (next !== undefined) this.send(next);
  }

  private noteWaiting(bytes: number): void {
    this.outboxBytes += bytes;
    const most = this.isBusy ? limits.managerOutboxLowBytes : limits.managerOutboxBytes;
    const isBusy = this.outboxBytes > most;
    if (isBusy !== this.isBusy) this.out.push({ kind: "busy", isBusy });
    this.isBusy = isBusy;
  }
}
