/** votequorum's IPC messages, in both directions. */
import { limits } from "../../base/limits.ts";
import { FieldReader, request, response, statusResponse } from "../fields.ts";
import type { RingId } from "../totem.ts";
import { DEVICE_NAME_BYTES } from "../votequorum.ts";
import { CsError } from "./cs-error.ts";

/** Bits of `flags` in getinfo. */
export const VotequorumFlag = {
  twoNode: 1,
  quorate: 2,
  waitForAll: 4,
  lastManStanding: 8,
  autoTieBreaker: 16,
  allowDownscale: 32,
  deviceRegistered: 64,
  deviceAlive: 128,
  deviceCastsVote: 256,
  deviceMasterWins: 512,
} as const;

/** 1 member, 2 dead, 3 leaving; 0 for the quorum device. */
export type VoterState = 0 | 1 | 2 | 3;

export type VotequorumRequest =
  /** nodeId 0 stands for the quorum device. */
  | { readonly op: "get-info"; readonly nodeId: number }
  | { readonly op: "set-expected"; readonly votes: number }
  | { readonly op: "set-votes"; readonly votes: number; readonly nodeId: number }
  | { readonly op: "track"; readonly context: bigint; readonly flags: number }
  | { readonly op: "untrack" }
  | DeviceRequest;

/** Requests of a quorum device, such as corosync-qdevice. `name` is that of the device. */
export type DeviceRequest =
  | { readonly op: "register-device"; readonly name: string }
  | { readonly op: "unregister-device"; readonly name: string }
  | { readonly op: "rename-device"; readonly name: string; readonly next: string }
  /** Whether the device votes for this node in this ring. The device must repeat it regularly. */
  | {
      readonly op: "poll-device";
      readonly name: string;
      readonly castsVote: boolean;
      readonly ringId: RingId;
    }
  /** With `allowed`, the part with the device's vote is quorate, however few nodes it has. */
  | { readonly op: "master-wins"; readonly name: string; readonly allowed: boolean };

const messageIds: Readonly<
  Record<VotequorumRequest["op"], { readonly id: number; readonly answer: number }>
> = {
  "get-info": { id: 0, answer: 1 },
  "set-expected": { id: 1, answer: 0 },
  "set-votes": { id: 2, answer: 0 },
  track: { id: 3, answer: 0 },
  untrack: { id: 4, answer: 0 },
  "register-device": { id: 5, answer: 0 },
  "unregister-device": { id: 6, answer: 0 },
  "rename-device": { id: 7, answer: 0 },
  "poll-device": { id: 8, answer: 0 },
  "master-wins": { id: 9, answer: 0 },
};

/** Returns the response id for a request id: 1 for get-info, otherwise 0. */
export function votequorumResponseIdOf(requestId: number): number {
  return requestId === 0 ? 1 : 0;
}

export function encodeVotequorumRequest(message: VotequorumRequest): Uint8Array {
  const { id } = messageIds[message.op];
  switch (message.op) {
    case "get-info":
      return request(id, 24).u32(16, message.nodeId).bytes;
    case "set-expected":
      return request(id, 24).u32(16, message.votes).bytes;
    case "set-votes":
      return request(id, 24).u32(16, message.votes).u32(20, message.nodeId).bytes;
    case "track":
      return request(id, 32).u64(16, message.context).u32(24, message.flags).bytes;
    case "untrack":
      return request(id, 16).bytes;
    case "register-device":
    case "unregister-device":
      return request(id, 272).text(16, message.name, NAME_MOST).bytes;
    case "rename-device":
      return request(id, 528).text(16, message.name, NAME_MOST).text(271, message.next, NAME_MOST)
        .bytes;
    case "poll-device":
      return request(id, 296)
        .text(16, message.name, NAME_MOST)
        .i32(272, message.castsVote ? 1 : 0)
        .u32(280, message.ringId.rep)
        .u64(288, message.ringId.seq).bytes;
    case "master-wins":
      return request(id, 280)
        .text(16, message.name, NAME_MOST)
        .u32(272, message.allowed ? 1 : 0).bytes;
  }
}

const NAME_MOST = DEVICE_NAME_BYTES - 1;

function decodeDeviceRequest(r: FieldReader): DeviceRequest | undefined {
  const name = r.cstring(16, DEVICE_NAME_BYTES);
  const id = r.i32(0);
  if (name === "" || r.size < 271) return undefined;
  if (id === 5) return { op: "register-device", name };
  if (id === 6) return { op: "unregister-device", name };
  if (id === 7 && r.size >= 526) {
    return { op: "rename-device", name, next: r.cstring(271, DEVICE_NAME_BYTES) };
  }
  if (id === 8 && r.size >= 296) {
    const ringId = { rep: r.u32(280), seq: r.u64any(288) };
    return { op: "poll-device", name, castsVote: r.i32(272) !== 0, ringId };
  }
  if (id === 9 && r.size >= 276) return { op: "master-wins", name, allowed: r.u32(272) !== 0 };
  return undefined;
}

/** Returns undefined if the request is unknown or too short. */
export function decodeVotequorumRequest(message: Uint8Array): VotequorumRequest | undefined {
  const r = new FieldReader(message);
  const id = r.i32(0);
  if (id === 4 && r.size >= 16) return { op: "untrack" };
  if (r.size < (id === 3 ? 28 : 20)) return undefined;
  switch (id) {
    case 0:
      return { op: "get-info", nodeId: r.u32(16) };
    case 1:
      return { op: "set-expected", votes: r.u32(16) };
    case 2:
      return r.size < 24 ? undefined : { op: "set-votes", votes: r.u32(16), nodeId: r.u32(20) };
    case 3:
      return { op: "track", context: r.u64(16), flags: r.u32(24) };
    default:
      return decodeDeviceRequest(r);
  }
}

export function encodeVotequorumStatus(op: VotequorumRequest["op"], error: number): Uint8Array {
  return statusResponse(messageIds[op].answer, error);
}

/** One node as votequorum knows it. */
export interface VotequorumInfo {
  readonly nodeId: number;
  readonly state: VoterState;
  readonly votes: number;
  readonly expectedVotes: number;
  readonly highestExpected: number;
  readonly totalVotes: number;
  readonly quorum: number;
  readonly flags: number;
  readonly deviceVotes: number;
  readonly deviceName: string;
}

export function encodeVotequorumInfo(info: VotequorumInfo): Uint8Array {
  return response(1, 320, CsError.ok)
    .u32(24, info.nodeId)
    .u32(28, info.state)
    .u32(32, info.votes)
    .u32(36, info.expectedVotes)
    .u32(40, info.highestExpected)
    .u32(44, info.totalVotes)
    .u32(48, info.quorum)
    .u32(52, info.flags)
    .u32(56, info.deviceVotes)
    .text(60, info.deviceName, 254).bytes;
}

export function encodeVotequorumInfoError(error: number): Uint8Array {
  return response(1, 320, error).bytes;
}

/** Returns undefined if the answer is an error, for example because the node is unknown. */
export function decodeVotequorumInfo(message: Uint8Array): VotequorumInfo | undefined {
  const r = new FieldReader(message);
  const state = r.u32(28);
  if (r.i32(16) !== CsError.ok || r.size < 60) return undefined;
  return {
    nodeId: r.u32(24),
    state: state === 1 ? 1 : state === 3 ? 3 : 2,
    votes: r.u32(32),
    expectedVotes: r.u32(36),
    highestExpected: r.u32(40),
    totalVotes: r.u32(44),
    quorum: r.u32(48),
    flags: r.u32(52),
    deviceVotes: r.u32(56),
    deviceName: r.cstring(60, 255),
  };
}

export type VotequorumNotification =
  | {
      readonly event: "quorum";
      readonly context: bigint;
      readonly quorate: boolean;
      readonly nodes: readonly { readonly nodeId: number; readonly state: number }[];
    }
  | { readonly event: "expected"; readonly context: bigint; readonly expectedVotes: number }
  | {
      readonly event: "nodes";
      readonly context: bigint;
      readonly ringId: RingId;
      readonly members: readonly number[];
    };

export function encodeVotequorumEvent(message: VotequorumNotification): Uint8Array {
  switch (message.event) {
    case "quorum": {
      const w = response(3, 48 + 8 * message.nodes.length, CsError.ok);
      w.u32(24, message.quorate ? 1 : 0)
        .u64(32, message.context)
        .u32(40, message.nodes.length);
      for (const [i, node] of message.nodes.entries()) {
        w.u32(48 + 8 * i, node.nodeId).u32(52 + 8 * i, node.state);
      }
      return w.bytes;
    }
    case "expected":
      return response(4, 40, CsError.ok).u64(24, message.context).u32(32, message.expectedVotes)
        .bytes;
    case "nodes": {
      const w = response(5, 56 + 4 * message.members.length, CsError.ok);
      w.u64(24, message.context).u32(32, message.ringId.rep).u64(40, message.ringId.seq);
      w.u32(48, message.members.length);
      for (const [i, node] of message.members.entries()) w.u32(56 + 4 * i, node);
      return w.bytes;
    }
  }
}

/** Returns undefined for unknown ids and for counts that exceed the message. */
export function decodeVotequorumEvent(message: Uint8Array): VotequorumNotification | undefined {
  const r = new FieldReader(message);
  switch (r.i32(0)) {
    case 3: {
      const n = r.u32(40);
      if (n > limits.ringMembers || r.size < 48 + 8 * n) return undefined;
      const nodes = Array.from({ length: n }, (_, i) => ({
        nodeId: r.u32(48 + 8 * i),
        state: r.u32(52 + 8 * i),
      }));
      return { event: "quorum", quorate: r.u32(24) !== 0, context: r.u64(32), nodes };
    }
    case 4:
      return { event: "expected", context: r.u64(24), expectedVotes: r.u32(32) };
    case 5: {
      const n = r.u32(48);
      if (n > limits.ringMembers || r.size < 56 + 4 * n) return undefined;
      return {
        event: "nodes",
        context: r.u64(24),
        ringId: { rep: r.u32(32), seq: r.u64any(40) },
        members: Array.from({ length: n }, (_, i) => r.u32(56 + 4 * i)),
      };
    }
    default:
      return undefined;
  }
}
