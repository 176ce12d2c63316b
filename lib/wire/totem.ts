/**
 * Encodes and decodes the six datagrams of the ring (lib/corosync/totem/PROTOCOL.md "Datagrams"), byte
 * for byte. `target` has no meaning on udp and udpu; it is kept so that encoding a decoded datagram gives
 * the same bytes, and is never compared.
 */
import { limits } from "../base/limits.ts";
import { Reader } from "./reader.ts";
import type { RingSeq } from "./ring-seq.ts";
import { endOfPacket } from "./totempg.ts";
import { Writer } from "./writer.ts";

/**
 * The id of a ring: its representative's node id and the ring sequence number. Printed as `rep.seq`, with seq in hex.
 */
export interface RingId {
  readonly rep: number;
  readonly seq: RingSeq;
}

/** Returns a ring's name as tools print it, such as `6.1e`. */
export function ringName({ rep, seq }: RingId): string {
  return `${rep}.${seq.toString(16)}`;
}

export function sameRing(a: RingId, b: RingId): boolean {
  return a.rep === b.rep && a.seq === b.seq;
}

const MAGIC = 0xc070;
const VERSION = 3;
const typeCodes = {
  "orf-token": 0,
  mcast: 1,
  "merge-detect": 2,
  join: 3,
  "commit-token": 4,
  "hold-cancel": 5,
} as const;

const TYPE_OFFSET = 3;
const kinds = Object.keys(typeCodes) as readonly (keyof typeof typeCodes)[];

/** Returns whether bytes begin like a datagram of the ring. */
export function hasTotemMagic(data: Uint8Array): boolean {
  return data[0] === (MAGIC & 0xff) && data[1] === MAGIC >> 8;
}

/** Returns a datagram's kind by its type byte alone; the rest may be invalid. */
export function claimedKind(data: Uint8Array): keyof typeof typeCodes | undefined {
  return kinds[data[TYPE_OFFSET] ?? -1];
}

/** Size of the mcast header, which is followed by the payload. */
export const MCAST_HEADER_BYTES = 45;
/** Most retransmit requests in an orf_token: the originals have no room for more. */
export const MAX_RETRANSMIT_ENTRIES = 30;

interface Header {
  /** The node that sent this datagram; 0 in the join of a node that leaves. */
  readonly nodeId: number;
  readonly target: number;
}

export interface RetransmitEntry {
  readonly ringId: RingId;
  readonly seq: number;
}

export interface OrfToken extends Header {
  readonly kind: "orf-token";
  readonly seq: number;
  readonly tokenSeq: number;
  readonly aru: number;
  /** The node that lowered aru; 0: none. */
  readonly aruAddr: number;
  readonly ringId: RingId;
  readonly backlog: number;
  readonly fcc: number;
  readonly retransFlag: number;
  readonly entries: readonly RetransmitEntry[];
}

export interface Mcast extends Header {
  readonly kind: "mcast";
  /** 1: the payload is a complete mcast of an old ring (recovery), 2: normal. */
  readonly encapsulated: number;
  readonly systemFrom: number;
  readonly seq: number;
  readonly thisSeqno: number;
  readonly ringId: RingId;
  readonly reserved: number;
  readonly guarantee: number;
  /** A view on the datagram. */
  readonly payload: Uint8Array;
}

export interface MergeDetect extends Header {
  readonly kind: "merge-detect";
  readonly systemFrom: number;
  readonly ringId: RingId;
}

export interface Join extends Header {
  readonly kind: "join";
  readonly systemFrom: number;
  readonly proc: readonly number[];
  readonly failed: readonly number[];
  readonly ringSeq: RingSeq;
}

export interface CommitEntry {
  readonly ringId: RingId;
  readonly aru: number;
  readonly highDelivered: number;
  readonly receivedFlag: number;
}

export interface CommitToken extends Header {
  readonly kind: "commit-token";
  readonly tokenSeq: number;
  readonly ringId: RingId;
  readonly retransFlag: number;
  /** Number of entries that are filled in. */
  readonly memberIndex: number;
  /** In ascending order, which is the order of the ring. */
  readonly members: readonly number[];
  /** One for each member; those not filled in are all zero. */
  readonly entries: readonly CommitEntry[];
}

export interface HoldCancel extends Header {
  readonly kind: "hold-cancel";
  readonly ringId: RingId;
}

export type TotemMessage = OrfToken | Mcast | MergeDetect | Join | CommitToken | HoldCancel;

/** Returns the sender of a datagram without decoding the rest; undefined if it is not from a ring. */
export function totemSender(data: Uint8Array): number | undefined {
  const reader = new Reader(data);
  if (reader.u16() !== MAGIC || reader.u8() !== VERSION) return undefined;
  reader.skip(2);
  const nodeId = reader.u32();
  return reader.ok ? nodeId : undefined;
}

/** Reads the header common to all datagrams; undefined if it is not one of this version. */
function readHeader(reader: Reader) {
  if (reader.u16() !== MAGIC || reader.u8() !== VERSION) return undefined;
  const type = reader.u8();
  const encapsulated = reader.u8();
  const nodeId = reader.u32();
  const target = reader.u32();
  const decode = decoders[type];
  if (!reader.ok || decode === undefined) return undefined;
  return { type, encapsulated, header: { nodeId, target }, decode };
}

/**
 * Returns the end of the datagram that starts at `from`, as given by its own lengths, for data that may contain more
 * than one. 0 if the end is past the data or there is no datagram. An mcast ends with its packet, or with the wrapped
 * mcast if it contains one of an old ring.
 */
export function endOfTotem(data: Uint8Array, from = 0): number {
  const reader = new Reader(data);
  reader.seek(from);
  const found = readHeader(reader);
  if (found === undefined) return 0;
  if (found.type !== typeCodes.mcast) {
    found.decode(reader, found.header, found.encapsulated);
    return reader.ok ? reader.offset : 0;
  }
  const payload = from + MCAST_HEADER_BYTES;
  // Messages of an old ring are wrapped only once; anything deeper is forged.
  if (found.encapsulated === 1) return from === 0 ? endOfTotem(data, payload) : 0;
  return endOfPacket(data, payload);
}

/** Decodes a datagram. Undefined if it is not exactly one complete message of this version. */
export function decodeTotem(data: Uint8Array): TotemMessage | undefined {
  const reader = new Reader(data);
  const found = readHeader(reader);
  if (found === undefined) return undefined;
  const message = found.decode(reader, found.header, found.encapsulated);
  return reader.ok && reader.remaining === 0 ? message : undefined;
}

/** Encodes a datagram. */
export function encodeTotem(message: TotemMessage): Uint8Array {
  const writer = new Writer(sizeOf(message));
  writeHeader(writer, message);
  switch (message.kind) {
    case "orf-token":
      writeOrfToken(writer, message);
      break;
    case "mcast":
      writeMcastFields(writer, message);
      writer.bytes(message.payload);
      break;
    case "merge-detect":
      writeRingId(writer.u32(message.systemFrom), message.ringId);
      break;
    case "join":
      writer.u32(message.systemFrom).u32(message.proc.length).u32(message.failed.length);
      writer.u64(message.ringSeq);
      for (const id of message.proc) writer.u32(id);
      for (const id of message.failed) writer.u32(id);
      break;
    case "commit-token":
      writeCommitToken(writer, message);
      break;
    case "hold-cancel":
      writeRingId(writer, message.ringId);
      break;
  }
  return writer.finish();
}

/** Writes the header of a normal mcast into a datagram that already has its payload at offset `mcastHeaderBytes`. */
export function fillMcastHeader(
  datagram: Uint8Array,
  fields: {
    readonly nodeId: number;
    readonly seq: number;
    readonly thisSeqno: number;
    readonly ringId: RingId;
  },
): Mcast {
  const { nodeId, seq, thisSeqno, ringId } = fields;
  const message: Mcast = {
    kind: "mcast",
    nodeId,
    target: 0,
    encapsulated: 2,
    systemFrom: nodeId,
    seq,
    thisSeqno,
    ringId,
    reserved: 0,
    guarantee: 0,
    payload: datagram.subarray(MCAST_HEADER_BYTES),
  };
  const writer = new Writer(datagram);
  writeHeader(writer, message);
  writeMcastFields(writer, message);
  return message;
}

function writeHeader(writer: Writer, message: TotemMessage): void {
  const encapsulated = message.kind === "mcast" ? message.encapsulated : 0;
  writer.u16(MAGIC).u8(VERSION).u8(typeCodes[message.kind]).u8(encapsulated);
  writer.u32(message.nodeId).u32(message.target);
}

function writeMcastFields(writer: Writer, message: Mcast): void {
  writer.u32(message.systemFrom).u32(message.seq).i32(message.thisSeqno);
  writeRingId(writer, message.ringId);
  writer.u32(message.reserved).i32(message.guarantee);
}

type Decoder = (reader: Reader, header: Header, encapsulated: number) => TotemMessage;

/** Indexed by the type byte. */
const decoders: readonly Decoder[] = [
  readOrfToken,
  readMcast,
  (reader, header) => ({
    kind: "merge-detect",
    ...header,
    systemFrom: reader.u32(),
    ringId: readRingId(reader),
  }),
  readJoin,
  readCommitToken,
  (reader, header) => ({ kind: "hold-cancel", ...header, ringId: readRingId(reader) }),
];

function sizeOf(message: TotemMessage): number {
  switch (message.kind) {
    case "orf-token":
      return 57 + 16 * message.entries.length;
    case "mcast":
      return MCAST_HEADER_BYTES + message.payload.length;
    case "join":
      return 33 + 4 * (message.proc.length + message.failed.length);
    case "commit-token":
      return 41 + 28 * message.members.length;
    default:
      return 29;
  }
}

function readRingId(reader: Reader): RingId {
  return { rep: reader.u32(), seq: reader.u64() };
}

function writeRingId(writer: Writer, ringId: RingId): void {
  writer.u32(ringId.rep).u64(ringId.seq);
}

function readOrfToken(reader: Reader, { nodeId, target }: Header): OrfToken {
  const seq = reader.u32();
  const tokenSeq = reader.u32();
  const aru = reader.u32();
  const aruAddr = reader.u32();
  const ringId = readRingId(reader);
  const backlog = reader.u32();
  const fcc = reader.u32();
  const retransFlag = reader.u32();
  const entries = readList(reader, reader.u32(), MAX_RETRANSMIT_ENTRIES, () => ({
    ringId: readRingId(reader),
    seq: reader.u32(),
  }));
  return {
    kind: "orf-token",
    nodeId,
    target,
    seq,
    tokenSeq,
    aru,
    aruAddr,
    ringId,
    backlog,
    fcc,
    retransFlag,
    entries,
  };
}

function writeOrfToken(writer: Writer, token: OrfToken): void {
  writer.u32(token.seq).u32(token.tokenSeq).u32(token.aru).u32(token.aruAddr);
  writeRingId(writer, token.ringId);
  writer.u32(token.backlog).u32(token.fcc).u32(token.retransFlag).u32(token.entries.length);
  for (const entry of token.entries) {
    writeRingId(writer, entry.ringId);
    writer.u32(entry.seq);
  }
}

function readMcast(reader: Reader, { nodeId, target }: Header, encapsulated: number): Mcast {
  if (encapsulated !== 1 && encapsulated !== 2) reader.fail();
  const systemFrom = reader.u32();
  const seq = reader.u32();
  const thisSeqno = reader.i32();
  const ringId = readRingId(reader);
  const reserved = reader.u32();
  const guarantee = reader.i32();
  const payload = reader.rest();
  return {
    kind: "mcast",
    nodeId,
    target,
    encapsulated,
    systemFrom,
    seq,
    thisSeqno,
    ringId,
    reserved,
    guarantee,
    payload,
  };
}

function readJoin(reader: Reader, header: Header): Join {
  const systemFrom = reader.u32();
  const procCount = reader.u32();
  const failedCount = reader.u32();
  const ringSeq = reader.u64();
  const proc = readList(reader, procCount, limits.ringMembers, () => reader.u32());
  const failed = readList(reader, failedCount, limits.ringMembers, () => reader.u32());
  return { kind: "join", ...header, systemFrom, proc, failed, ringSeq };
}

function readCommitToken(reader: Reader, header: Header): CommitToken {
  const tokenSeq = reader.u32();
  const ringId = readRingId(reader);
  const retransFlag = reader.u32();
  const memberIndex = reader.i32();
  const count = reader.u32();
  if (memberIndex < 0 || memberIndex > count) reader.fail();
  const members = readList(reader, count, limits.ringMembers, () => reader.u32());
  const entries = readList(reader, count, limits.ringMembers, () => ({
    ringId: readRingId(reader),
    aru: reader.u32(),
    highDelivered: reader.u32(),
    receivedFlag: reader.u32(),
  }));
  return {
    kind: "commit-token",
    ...header,
    tokenSeq,
    ringId,
    retransFlag,
    memberIndex,
    members,
    entries,
  };
}

function writeCommitToken(writer: Writer, token: CommitToken): void {
  writer.u32(token.tokenSeq);
  writeRingId(writer, token.ringId);
  writer.u32(token.retransFlag).i32(token.memberIndex).i32(token.members.length);
  for (const id of token.members) writer.u32(id);
  for (const entry of token.entries) {
    writeRingId(writer, entry.ringId);
    writer.u32(entry.aru).u32(entry.highDelivered).u32(entry.receivedFlag);
  }
}

/** Reads `count` items. The message is invalid if that is more than `limit`, or if it has fewer. */
function readList<T>(reader: Reader, count: number, limit: number, item: () => T): readonly T[] {
  const items: T[] = [];
  if (count > limit) reader.fail();
  for (let index = 0; index < count && reader.ok; index++) items.push(item());
  return items;
}
