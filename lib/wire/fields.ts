/**
 * Reads and writes messages with a fixed layout, in which each field has its offset (listed in
 * lib/corosync/SERVICES.md). Numbers are in the sender's byte order, which is little endian on all machines that we
 * support. Reading past the end returns zero, so decoders check the size first and need no exceptions.
 */
import { assert } from "../base/assert.ts";

const latin1 = new TextDecoder("latin1");
const utf8 = new TextEncoder();

/** A message that is being built: a zeroed buffer, with setters by offset. */
export class FieldWriter {
  readonly bytes: Uint8Array;

  constructor(size: number) {
    this.bytes = new Uint8Array(size);
  }

  u8(offset: number, value: number): this {
    this.check(offset, 1).bytes[offset] = value;
    return this;
  }

  u16(offset: number, value: number): this {
    const { bytes } = this.check(offset, 2);
    bytes[offset] = value;
    bytes[offset + 1] = value >>> 8;
    return this;
  }

  u32(offset: number, value: number): this {
    const { bytes } = this.check(offset, 4);
    bytes[offset] = value;
    bytes[offset + 1] = value >>> 8;
    bytes[offset + 2] = value >>> 16;
    bytes[offset + 3] = value >>> 24;
    return this;
  }

  i32(offset: number, value: number): this {
    return this.u32(offset, value);
  }

  u64(offset: number, value: number | bigint): this {
    const word = BigInt.asUintN(64, BigInt(value));
    return this.u32(offset, Number(word & 0xffff_ffffn)).u32(offset + 4, Number(word >> 32n));
  }

  /** A field outside the message is a programming error. */
  private check(offset: number, length: number): this {
    assert(offset >= 0 && offset + length <= this.bytes.length, "field outside the message");
    return this;
  }

  raw(offset: number, value: Uint8Array): this {
    this.bytes.set(value, offset);
    return this;
  }

  /** Writes text with one byte per character, truncated to `room`; the rest stays zero. */
  text(offset: number, value: string, room: number): this {
    const n = Math.min(value.length, room);
    for (let i = 0; i < n; i++) this.bytes[offset + i] = value.charCodeAt(i) & 0xff;
    return this;
  }
}

/** Reads the fields of a message by offset; `size` is the actual size. */
export class FieldReader {
  readonly bytes: Uint8Array;
  /** Only created for the less common types: a view costs more than reading the fields of a short message. */
  private lazyView: DataView | undefined;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }

  private get view(): DataView {
    const { bytes } = this;
    this.lazyView ??= new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    return this.lazyView;
  }

  get size(): number {
    return this.bytes.byteLength;
  }

  private has(offset: number, length: number): boolean {
    return offset >= 0 && length >= 0 && offset + length <= this.bytes.byteLength;
  }

  u8(offset: number): number {
    return this.has(offset, 1) ? (this.bytes[offset] ?? 0) : 0;
  }

  u16(offset: number): number {
    return this.has(offset, 2) ? this.view.getUint16(offset, true) : 0;
  }

  u32(offset: number): number {
    return this.i32(offset) >>> 0;
  }

  i32(offset: number): number {
    if (!this.has(offset, 4)) return 0;
    const { bytes } = this;
    const low = (bytes[offset] ?? 0) | ((bytes[offset + 1] ?? 0) << 8);
    return low | ((bytes[offset + 2] ?? 0) << 16) | ((bytes[offset + 3] ?? 0) << 24);
  }

  u64(offset: number): bigint {
    return this.has(offset, 8) ? this.view.getBigUint64(offset, true) : 0n;
  }

  /**
   * Reads a 64-bit count as a number. Values that would not be exact become the largest safe
   * integer, so that limits reject them.
   */
  count(offset: number): number {
    const value = this.u64(offset);
    return value > BigInt(Number.MAX_SAFE_INTEGER) ? Number.MAX_SAFE_INTEGER : Number(value);
  }

  /** Like `Reader.u64`: returns a number if it is exact, and a bigint above 2^53 - 1. */
  u64any(offset: number): number | bigint {
    const value = this.u64(offset);
    return value <= Number.MAX_SAFE_INTEGER ? Number(value) : value;
  }

  /** Returns a copy of the bytes, truncated at the end of the message. */
  raw(offset: number, length: number): Uint8Array {
    return this.bytes.slice(offset, offset + length);
  }

  /** Returns the bytes as a view on the message, truncated at its end. */
  part(offset: number, length: number): Uint8Array {
    return this.bytes.subarray(offset, offset + length);
  }

  /** Returns the text of `length` bytes, including NULs. */
  text(offset: number, length: number): string {
    return latin1.decode(this.bytes.subarray(offset, offset + length));
  }

  /** True if the bytes at `offset` are those of `text`, one byte per character. */
  holds(offset: number, text: string): boolean {
    if (!this.has(offset, text.length)) return false;
    for (let index = 0; index < text.length; index++) {
      if (this.bytes[offset + index] !== text.charCodeAt(index)) return false;
    }
    return true;
  }

  /** Returns the text up to the first NUL, within `room` bytes. */
  cstring(offset: number, room: number): string {
    const text = this.text(offset, room);
    const end = text.indexOf("\0");
    return end < 0 ? text : text.slice(0, end);
  }
}

/**
 * Returns a text whose characters are the UTF-8 bytes of the given one, so that FieldWriter.text writes them unchanged.
 */
export function bytesAsText(text: string): string {
  return latin1.decode(utf8.encode(text));
}

/** A cpg name has 136 bytes: a u32 length at +0 and 128 bytes of text at +8. It may include a NUL. */
export const CPG_NAME_BYTES = 136;
export const CPG_NAME_MAX = 128;

export function writeCpgName(w: FieldWriter, offset: number, name: string): void {
  w.u32(offset, Math.min(name.length, CPG_NAME_MAX)).text(offset + 8, name, CPG_NAME_MAX);
}

/** Returns undefined if the length is 0 or larger than the field. */
export function readCpgName(r: FieldReader, offset: number): string | undefined {
  const length = r.u32(offset);
  if (length > CPG_NAME_MAX || r.size < offset + CPG_NAME_BYTES) return undefined;
  if (length !== lastName.length || !r.holds(offset + 8, lastName)) {
    lastName = r.text(offset + 8, length);
  }
  return lastName;
}

/** Consecutive messages mostly name the same group, and comparing is cheaper than decoding. */
let lastName = "";

/** Creates a request with libqb's header: id and size in slots of 8 bytes, 16 bytes in all. */
export function request(id: number, size: number): FieldWriter {
  return new FieldWriter(size).i32(0, id).i32(8, size);
}

/** Creates a response or event with libqb's header: id, size and error, 24 bytes in all. */
export function response(id: number, size: number, error: number): FieldWriter {
  return new FieldWriter(size).i32(0, id).i32(8, size).i32(16, error);
}

/** Returns a response that consists only of header and error. */
export function statusResponse(id: number, error: number): Uint8Array {
  return response(id, 24, error).bytes;
}

/** The header of any libqb message. `error` only has a meaning in responses and events. */
export interface MessageHeader {
  readonly id: number;
  readonly size: number;
  readonly error: number;
}

export function readHeader(message: Uint8Array): MessageHeader {
  const r = new FieldReader(message);
  return { id: r.i32(0), size: r.i32(8), error: r.i32(16) };
}
