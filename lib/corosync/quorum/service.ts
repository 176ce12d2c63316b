/**
 * The quorum and votequorum services for clients: requests, responses and track events (SERVICES.md "quorum",
 * "votequorum"). It reads the vote counter; the composing core reports changes to it.
 */
import { readHeader, statusResponse } from "../../wire/fields.ts";
import { CsError } from "../../wire/ipc/cs-error.ts";
import type { FrontDoorEffect } from "../../wire/ipc/front-door.ts";
import {
  decodeQuorumRequest,
  encodeQuorumEvent,
  encodeQuorumNumber,
  encodeQuorumStatus,
  QuorumTrack,
  quorumResponseIdOf,
} from "../../wire/ipc/services-quorum.ts";
import {
  decodeVotequorumRequest,
  encodeVotequorumEvent,
  encodeVotequorumInfo,
  encodeVotequorumInfoError,
  encodeVotequorumStatus,
  VotequorumFlag,
  type VoterState,
  votequorumResponseIdOf,
} from "../../wire/ipc/services-votequorum.ts";
import { type RingId, sameRing } from "../../wire/totem.ts";
import { NodeInfoFlag } from "../../wire/votequorum.ts";
import type { RegisteredRequest } from "./device.ts";
import { areVotesAcceptable } from "./tally.ts";
import type { QuorumState, Votequorum, VotequorumInput } from "./votequorum.ts";
import type { KnownVoter, VoterStatus } from "./voters.ts";

const STATES: Readonly<Record<VoterStatus, VoterState>> = { member: 1, dead: 2, leaving: 3 };

/** The quorum device in a list of nodes. */
const DEVICE_ENTRY = { nodeId: 0, state: 0 } as const;

type StatusAnswer = (error: number) => FrontDoorEffect;

interface VotequorumAnswer {
  readonly effects: readonly FrontDoorEffect[];
  /** What the request changes in the vote counter. */
  readonly change?: VotequorumInput;
}

/** A new ring, and how its members differ from those of the last one. */
export interface NewRing {
  readonly ringId: RingId;
  readonly members: readonly number[];
  readonly joined: readonly number[];
  readonly left: readonly number[];
}

/** A client that tracks changes also gets the state that they start from, unless it asks for changes only. */
function wantsState(flags: number): boolean {
  return (flags & (QuorumTrack.current | QuorumTrack.changes)) !== 0;
}

function wantsChanges(flags: number): boolean {
  return (flags & (QuorumTrack.changes | QuorumTrack.changesOnly)) !== 0;
}

function votersEvent(
  client: number,
  context: bigint,
  { ringId, members }: Pick<NewRing, "ringId" | "members">,
): FrontDoorEffect {
  const message = encodeVotequorumEvent({ event: "nodes", context, ringId, members });
  return { kind: "send-event", client, message };
}

export class QuorumService {
  private readonly counter: Votequorum;
  private readonly models = new Map<number, 0 | 1>();
  private readonly trackers = new Set<number>();
  /** The context that each tracker of votequorum has given. */
  private readonly votequorumTrackers = new Map<number, bigint>();

  /** The program behind the quorum device. */
  private deviceClient: number | undefined;
  /** It waits for the answer to its registration. */
  private isRegistering = false;

  constructor(counter: Votequorum) {
    this.counter = counter;
  }

  /** Returns whether this client is the program behind the quorum device. */
  isDevice(client: number): boolean {
    return this.deviceClient === client;
  }

  dropClient(client: number): void {
    if (this.isDevice(client)) {
      this.deviceClient = undefined;
      this.isRegistering = false;
    }
    this.models.delete(client);
    this.trackers.delete(client);
    this.votequorumTrackers.delete(client);
  }

  /** Handles a request to the service `quorum`. */
  quorumRequest(client: number, message: Uint8Array): readonly FrontDoorEffect[] {
    const request = decodeQuorumRequest(message);
    const respond = (bytes: Uint8Array): FrontDoorEffect => ({
      kind: "respond",
      client,
      message: bytes,
    });
    if (request === undefined) {
      const id = quorumResponseIdOf(readHeader(message).id) ?? readHeader(message).id;
      return [respond(statusResponse(id, CsError.invalidParameter))];
    }
    switch (request.op) {
      case "get-quorate":
        return [respond(encodeQuorumNumber(request.op, this.counter.quorate ? 1 : 0))];
      case "get-type":
        return [respond(encodeQuorumNumber(request.op, 1))];
      case "get-type-of-model":
        if (request.model > 1) {
          return [respond(encodeQuorumStatus(request.op, CsError.invalidParameter))];
        }
        this.models.set(client, request.model === 1 ? 1 : 0);
        return [respond(encodeQuorumNumber(request.op, 1))];
      case "track":
        return this.track(client, request.flags);
      case "untrack":
        this.trackers.delete(client);
        return [respond(encodeQuorumStatus("untrack", CsError.ok))];
    }
  }

  private track(client: number, flags: number): readonly FrontDoorEffect[] {
    const { state } = this.counter;
    const events = wantsState(flags)
      ? [...this.nodesEvents(client, { ...state, joined: [], left: [] }), this.event(client, state)]
      : [];
    const error = this.trackers.has(client) ? CsError.exist : CsError.ok;
    if (wantsChanges(flags)) this.trackers.add(client);
    return [...events, { kind: "respond", client, message: encodeQuorumStatus("track", error) }];
  }

  /** Returns the event about a state for one client, in the model that it chose. */
  private event(client: number, { quorate, ringId, members }: QuorumState): FrontDoorEffect {
    const model = this.models.get(client) ?? 0;
    const message = encodeQuorumEvent({ event: "quorum", model, quorate, ringId, members });
    return { kind: "send-event", client, message };
  }

  /** Returns the event about a ring for one client, if its model has such events. */
  private nodesEvents(client: number, change: NewRing): readonly FrontDoorEffect[] {
    if (this.models.get(client) !== 1) return [];
    const message = encodeQuorumEvent({ ...change, event: "nodes" });
    return [{ kind: "send-event", client, message }];
  }

  /** Returns the events about a change of quorum or membership, for all trackers of both services. */
  changed(state: QuorumState): readonly FrontDoorEffect[] {
    return [
      ...[...this.trackers].map((client) => this.event(client, state)),
      ...[...this.votequorumTrackers].map(([client, context]) =>
        this.votequorumEvent(client, context, state),
      ),
    ];
  }

  /** Returns the events about a new ring, which the trackers of both services get before its quorum is known. */
  membersChanged(change: NewRing): readonly FrontDoorEffect[] {
    return [
      ...[...this.trackers].flatMap((client) => this.nodesEvents(client, change)),
      ...[...this.votequorumTrackers].map(([client, context]) =>
        votersEvent(client, context, change),
      ),
    ];
  }

  /** Returns the events about a change of the expected votes. */
  expectedChanged(expectedVotes: number): readonly FrontDoorEffect[] {
    return [...this.votequorumTrackers].map(([client, context]) => ({
      kind: "send-event",
      client,
      message: encodeVotequorumEvent({ event: "expected", context, expectedVotes }),
    }));
  }

  private votequorumEvent(client: number, context: bigint, state: QuorumState): FrontDoorEffect {
    const { known, settings, device } = this.counter;
    const isOwn = (voter: KnownVoter): number => Number(voter.nodeId === settings.nodeId);
    const voters = known
      .toSorted((a, b) => isOwn(a) - isOwn(b))
      .map(({ nodeId, status }) => ({ nodeId, state: STATES[status] }));
    const nodes = device.isRegistered ? [...voters, DEVICE_ENTRY] : voters;
    const { quorate } = state;
    const message = encodeVotequorumEvent({ event: "quorum", context, quorate, nodes });
    return { kind: "send-event", client, message };
  }

  /** Handles a request to the service `votequorum`. Changes go through the ring, so their results arrive as events. */
  votequorumRequest(client: number, message: Uint8Array): VotequorumAnswer {
    const request = decodeVotequorumRequest(message);
    const respond = (bytes: Uint8Array): FrontDoorEffect => ({
      kind: "respond",
      client,
      message: bytes,
    });
    if (request === undefined) {
      const id = votequorumResponseIdOf(readHeader(message).id);
      const answer =
        id === 1
          ? encodeVotequorumInfoError(CsError.invalidParameter)
          : statusResponse(id, CsError.notSupported);
      return { effects: [respond(answer)] };
    }
    const status = (error: number) => respond(encodeVotequorumStatus(request.op, error));
    switch (request.op) {
      case "get-info":
        return { effects: [respond(this.info(request.nodeId))] };
      case "set-expected": {
        const { counts, quorate } = this.counter;
        const isAcceptable = quorate
          ? areVotesAcceptable(counts.totalVotes, request.votes)
          : request.votes > 0 && request.votes >= counts.totalVotes;
        if (!isAcceptable) return { effects: [status(CsError.invalidParameter)] };
        const change = { kind: "set-expected", votes: request.votes } as const;
        return { effects: [status(CsError.ok)], change };
      }
      case "set-votes": {
        const { votes } = request;
        // Node 0 is the quorum device here, whose votes only corosync.conf sets.
        const voter = request.nodeId === 0 ? undefined : this.counter.voter(request.nodeId);
        if (voter === undefined) return { effects: [status(CsError.nameNotFound)] };
        const { totalVotes, highestExpected } = this.counter.counts;
        const after = totalVotes + (voter.status === "member" ? votes - voter.votes : 0);
        if (!areVotesAcceptable(after, Math.max(highestExpected, after))) {
          return { effects: [status(CsError.invalidParameter)] };
        }
        return {
          effects: [status(CsError.ok)],
          change: { kind: "set-votes", nodeId: voter.nodeId, votes },
        };
      }
      case "track":
        return { effects: this.trackVotes(client, request, status) };
      case "untrack": {
        const wasTracker = this.votequorumTrackers.delete(client);
        return { effects: [status(wasTracker ? CsError.ok : CsError.notExist)] };
      }
      case "register-device":
        return this.registerDevice(client, request.name, status);
      default:
        return this.deviceRequest(request, status);
    }
  }

  /** Registers a device. The answer follows when the ring has delivered the registration. */
  private registerDevice(client: number, name: string, status: StatusAnswer): VotequorumAnswer {
    const { settings, device } = this.counter;
    const answer = (error: number) => ({ effects: [status(error)] });
    if (settings.device === undefined) return answer(CsError.access);
    if (this.isRegistering) return answer(CsError.tryAgain);
    if (device.name !== "" && device.name !== name) return answer(CsError.exist);
    this.deviceClient = client;
    if (device.isRegistered) return answer(CsError.ok);
    this.isRegistering = true;
    return { effects: [], change: { kind: "register-device", name } };
  }

  /** Returns the answer to the registration that was just delivered. */
  deviceRegistered(): readonly FrontDoorEffect[] {
    const client = this.deviceClient;
    if (!this.isRegistering || client === undefined) return [];
    this.isRegistering = false;
    const message = encodeVotequorumStatus("register-device", CsError.ok);
    return [{ kind: "respond", client, message }];
  }

  private deviceRequest(input: RegisteredRequest, status: StatusAnswer): VotequorumAnswer {
    const { device, state } = this.counter;
    if (!device.isRegistered) return { effects: [status(CsError.notExist)] };
    if (input.name !== device.name) return { effects: [status(CsError.invalidParameter)] };
    const isOld = input.op === "poll-device" && !sameRing(input.ringId, state.ringId);
    return {
      effects: [status(isOld ? CsError.messageError : CsError.ok)],
      change: { kind: "device", input },
    };
  }

  private trackVotes(
    client: number,
    { context, flags }: { readonly context: bigint; readonly flags: number },
    status: StatusAnswer,
  ): readonly FrontDoorEffect[] {
    const { state } = this.counter;
    const events = wantsState(flags)
      ? [votersEvent(client, context, state), this.votequorumEvent(client, context, state)]
      : [];
    if (this.votequorumTrackers.has(client)) return [status(CsError.exist), ...events];
    if (wantsChanges(flags)) this.votequorumTrackers.set(client, context);
    return [status(CsError.ok), ...events];
  }

  /** Returns the flags of this node, and those of the device as `voter` sees it. */
  private flags(voter: KnownVoter): number {
    const { settings, quorate, waitingForAll, device } = this.counter;
    const own = voter.nodeId === settings.nodeId ? device.flags : voter.flags;
    const bit = (on: boolean, flag: number) => (on ? flag : 0);
    return (
      bit(settings.twoNode, VotequorumFlag.twoNode) |
      bit(quorate, VotequorumFlag.quorate) |
      bit(settings.waitForAll || waitingForAll, VotequorumFlag.waitForAll) |
      bit(settings.lastManStanding, VotequorumFlag.lastManStanding) |
      bit(settings.autoTieBreaker, VotequorumFlag.autoTieBreaker) |
      bit(settings.allowDownscale, VotequorumFlag.allowDownscale) |
      bit((own & NodeInfoFlag.deviceRegistered) !== 0, VotequorumFlag.deviceRegistered) |
      bit((own & NodeInfoFlag.deviceAlive) !== 0, VotequorumFlag.deviceAlive) |
      bit((own & NodeInfoFlag.deviceCastsVote) !== 0, VotequorumFlag.deviceCastsVote) |
      bit((own & NodeInfoFlag.deviceMasterWins) !== 0, VotequorumFlag.deviceMasterWins)
    );
  }

  private info(nodeId: number): Uint8Array {
    const { counts, settings, device } = this.counter;
    const voter = this.counter.voter(nodeId);
    if (voter === undefined) return encodeVotequorumInfoError(CsError.notExist);
    const flags = this.flags(voter);
    const deviceVotes = settings.device?.votes ?? 0;
    // The device counts for the node that is asked about if it votes for that node.
    const cast = (flags & VotequorumFlag.deviceCastsVote) === 0 ? 0 : deviceVotes;
    return encodeVotequorumInfo({
      nodeId: voter.nodeId,
      state: STATES[voter.status],
      votes: voter.votes,
      expectedVotes: voter.expectedVotes,
      highestExpected: counts.highestExpected,
      totalVotes: counts.totalVotes - device.votes + cast,
      quorum: counts.quorum,
      flags,
      deviceVotes,
      deviceName: device.name,
    });
  }
}
