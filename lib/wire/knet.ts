/**
 * Packets of knet, corosync 3's default transport below the ring (lib/corosync/totem/PROTOCOL.md "Knet"): data, ping,
 * pong and path MTU probes. Header fields are big endian; the size in a path MTU probe is in the sender's byte order.
 * Packets are encrypted and signed as a whole in lib/daemon/corosync/seal.ts.
 */
import { Reader } from "./reader.ts";
import { Writer } from "./writer.ts";

const VERSION = 1;
const typeCodes = {
  data: 0x00,
  ping: 0x81,
  pong: 0x82,
  "pmtud-probe": 0x83,
  "pmtud-reply": 0x84,
} as const;

/** Size of the header of a data packet. */
export const KNET_DATA_HEADER_BYTES = 14;
/** Size of a ping's timestamp, which is the sender's timespec. */
export const KNET_STAMP_BYTES = 16;

interface Common {
  /** Id of the sending node, below 65536. */
  readonly nodeId: number;
}

export interface KnetData extends Common {
  readonly kind: "data";
  /** One number for each ring datagram, the same for its fragments, on all links and to all destinations. */
  readonly seq: number;
  /** Compression method; 0 = none. */
  readonly compress: number;
  readonly broadcast: boolean;
  /** Number of fragments of this datagram; 1 if it is not split. */
  readonly fragments: number;
  /** 1 to `fragments`; 0 if the datagram is not split. */
  readonly fragment: number;
  readonly channel: number;
  /** A view on the packet. */
  readonly payload: Uint8Array;
}

export interface KnetPing extends Common {
  readonly kind: "ping" | "pong";
  readonly link: number;
  /** 16 bytes that the pong repeats unchanged. */
  readonly stamp: Uint8Array;
  /** The sender's latest data sequence number; 0 means that it has just started. */
  readonly seq: number;
  readonly timed: number;
}

export interface KnetPmtud extends Common {
  readonly kind: "pmtud-probe" | "pmtud-reply";
  readonly link: number;
  /** The size being tested: that of the whole IP packet. */
  readonly size: number;
  /** Padding up to the tested size; empty in replies. */
  readonly padding: Uint8Array;
}

export type KnetPacket = KnetData | KnetPing | KnetPmtud;

/** Returns whether bytes begin like a data packet. */
export function isKnetData(packet: Uint8Array): boolean {
  return packet[0] === VERSION && packet[1] === typeCodes.data;
}

const NANOSECONDS = 1e9;

/** Returns a ping's timestamp as its sender would write it so much later; undefined unless it is a timespec of 64 bits in little endian. */
export function laterStamp(stamp: Uint8Array, ms: number): Uint8Array | undefined {
  const reader = new Reader(stamp);
  const [seconds, nanoseconds] = [Number(reader.i64big()), Number(reader.i64big())];
  const isTimespec =
    seconds > 0 && seconds < 2 ** 32 && nanoseconds >= 0 && nanoseconds < NANOSECONDS;
  if (!isTimespec) return undefined;
  const sum = nanoseconds + Math.floor(ms * 1e6);
  const writer = new Writer(KNET_STAMP_BYTES).i64(seconds + Math.floor(sum / NANOSECONDS));
  return writer.i64(sum % NANOSECONDS).finish();
}

/** Returns undefined if this is not a complete packet of version 1. */
export function decodeKnet(packet: Uint8Array): KnetPacket | undefined {
  const reader = new Reader(packet, "big");
  if (reader.u8() !== VERSION) return undefined;
  const type = reader.u8();
  const nodeId = reader.u16();
  reader.skip(2);
  const decoded = decodeBody(reader, type, nodeId);
  return reader.ok ? decoded : undefined;
}

function decodeBody(reader: Reader, type: number, nodeId: number): KnetPacket | undefined {
  switch (type) {
    case typeCodes.data: {
      const seq = reader.u16();
      const compress = reader.u8();
      reader.skip(1);
      const broadcast = reader.u8() !== 0;
      const fragments = reader.u8();
      const fragment = reader.u8();
      const channel = reader.i8();
      const whole = fragments === 1 && fragment === 0;
      if (!whole && (fragment < 1 || fragment > fragments)) reader.fail();
      const payload = reader.rest();
      return {
        kind: "data",
        nodeId,
        seq,
        compress,
        broadcast,
        fragments,
        fragment,
        channel,
        payload,
      };
    }
    case typeCodes.ping:
    case typeCodes.pong: {
      const kind = type === typeCodes.ping ? "ping" : "pong";
      const link = reader.u8();
      const stamp = reader.bytes(KNET_STAMP_BYTES);
      return { kind, nodeId, link, stamp, seq: reader.u16(), timed: reader.u8() };
    }
    case typeCodes["pmtud-probe"]:
    case typeCodes["pmtud-reply"]: {
      const kind = type === typeCodes["pmtud-probe"] ? "pmtud-probe" : "pmtud-reply";
      const link = reader.u8();
      const size = swap16(reader.u16());
      return { kind, nodeId, link, size, padding: reader.rest() };
    }
    default:
      return undefined;
  }
}

export function encodeKnet(packet: KnetPacket): Uint8Array {
  // Allocate the exact size for data, as most packets are.
  const bytes = packet.kind === "data" ? KNET_DATA_HEADER_BYTES + packet.payload.length : undefined;
  const writer = new Writer(bytes, "big");
  writer.u8(VERSION).u8(typeCodes[packet.kind]).u16(packet.nodeId).zeros(2);
  switch (packet.kind) {
    case "data":
      writer
        .u16(packet.seq)
        .u8(packet.compress)
        .zeros(1)
        .u8(packet.broadcast ? 1 : 0);
      writer.u8(packet.fragments).u8(packet.fragment).i8(packet.channel).bytes(packet.payload);
      break;
    case "ping":
    case "pong":
      writer.u8(packet.link).bytes(packet.stamp).u16(packet.seq).u8(packet.timed);
      break;
    case "pmtud-probe":
    case "pmtud-reply":
      writer.u8(packet.link).u16(swap16(packet.size)).bytes(packet.padding);
      break;
  }
  return writer.finish();
}

/** Converts the size in a path MTU probe, which is little endian on the machines that we know. */
function swap16(value: number): number {
  return ((value & 0xff) << 8) | (value >> 8);
}
