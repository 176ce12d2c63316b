/**
 * Decompresses bzip2, which Pacemaker's daemons use for messages above a certain size. We never compress. Written from
 * the description of the format: blocks of Huffman-coded move-to-front ranks of a Burrows-Wheeler transform.
 *
 * The package seek-bzip is as fast, but can only tell the size of the result by producing it. So it takes over ten times as long to
 * refuse a small file that stands for gigabytes.
 */
import { type Rejection, reject } from "../base/error.ts";
import { lazy } from "../base/lazy.ts";

const BLOCK_MAGIC_HIGH = 0x314159;
const BLOCK_MAGIC_LOW = 0x265359;
const END_MAGIC_HIGH = 0x177245;
const END_MAGIC_LOW = 0x385090;
const BLOCK_UNIT = 100_000;
const GROUP_SYMBOLS = 50;
const MAX_CODE_BITS = 20;
const RUN_A = 0;
const RUN_B = 1;
/** Run-length encoding: four equal bytes are followed by a repeat count. */
const RUN_LENGTH = 4;

/** Before the output grows beyond this, the whole stream is measured: a small one can stand for gigabytes. */
const UNMEASURED_BYTES = 8 * 1024 * 1024;
const STREAM_MAGIC = 0x425a68;

class Malformed extends Error {
  constructor(readonly rejection: Rejection) {
    super(rejection.text);
  }
}

function fail(what: string, code = "bz2"): never {
  throw new Malformed(reject(code, `bzip2: ${what}`));
}

function checkSize(size: number, limit: number): void {
  if (size > limit) fail(`decompresses to more than ${limit} bytes`, "bz2-size");
}

/** Reads bits, most significant first. */
class Bits {
  private readonly bytes: Uint8Array;
  private at = 0;
  private held = 0;
  private count = 0;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }

  /** Reads up to 24 bits. */
  take(bits: number): number {
    while (this.count < bits) {
      if (this.at >= this.bytes.length) fail("ends early");
      this.held = ((this.held << 8) | this.bytes[this.at++]!) & 0x7fffffff;
      this.count += 8;
    }
    this.count -= bits;
    return (this.held >>> this.count) & ((1 << bits) - 1);
  }

  flag(): boolean {
    return this.take(1) === 1;
  }

  /** Goes on to the next whole byte, and returns whether another stream begins there, as in the files of pbzip2. */
  hasStream(): boolean {
    this.count = 0;
    return this.at + 3 <= this.bytes.length && this.take(24) === STREAM_MAGIC;
  }

  word(): number {
    return this.take(16) * 0x10000 + this.take(16);
  }
}

/** A canonical Huffman code: for each length the last code, and the offset from a code to its symbol. */
interface Code {
  readonly limit: Int32Array;
  readonly base: Int32Array;
  readonly symbols: Uint16Array;
}

function makeCode(lengths: Uint8Array): Code {
  const limit = new Int32Array(MAX_CODE_BITS + 2).fill(-1);
  const base = new Int32Array(MAX_CODE_BITS + 2);
  const symbols = new Uint16Array(lengths.length);
  let code = 0;
  let index = 0;
  for (let bits = 1; bits <= MAX_CODE_BITS; bits++) {
    base[bits] = index - code;
    for (let symbol = 0; symbol < lengths.length; symbol++) {
      if (lengths[symbol] !== bits) continue;
      symbols[index++] = symbol;
      code++;
    }
    limit[bits] = code - 1;
    code <<= 1;
  }
  return { limit, base, symbols };
}

function readSymbol(bits: Bits, code: Code): number {
  let value = 0;
  for (let length = 1; length <= MAX_CODE_BITS; length++) {
    value = (value << 1) | bits.take(1);
    if (value <= code.limit[length]!) {
      const symbol = code.symbols[value + code.base[length]!];
      return symbol ?? fail("unknown code");
    }
  }
  return fail("unknown code");
}

function readUsedBytes(bits: Bits): Uint8Array {
  const used: number[] = [];
  const ranges = bits.take(16);
  for (let high = 0; high < 16; high++) {
    if ((ranges & (0x8000 >> high)) === 0) continue;
    const row = bits.take(16);
    for (let low = 0; low < 16; low++) {
      if ((row & (0x8000 >> low)) !== 0) used.push(high * 16 + low);
    }
  }
  if (used.length === 0) fail("block without bytes");
  return Uint8Array.from(used);
}

function moveToFront(list: Uint8Array, rank: number): number {
  const value = list[rank]!;
  list.copyWithin(1, 0, rank);
  list[0] = value;
  return value;
}

function readSelectors(bits: Bits, groups: number): Uint8Array {
  const count = bits.take(15);
  if (count === 0) fail("no selectors");
  const order = Uint8Array.from({ length: groups }, (_, i) => i);
  const selectors = new Uint8Array(count);
  for (let i = 0; i < count; i++) {
    let rank = 0;
    while (bits.flag()) if (++rank >= groups) fail("bad selector");
    selectors[i] = moveToFront(order, rank);
  }
  return selectors;
}

function readCodes(bits: Bits, groups: number, alphabet: number): Code[] {
  const codes: Code[] = [];
  for (let group = 0; group < groups; group++) {
    const lengths = new Uint8Array(alphabet);
    let length = bits.take(5);
    for (let symbol = 0; symbol < alphabet; symbol++) {
      while (bits.flag()) length += bits.flag() ? -1 : 1;
      if (length < 1 || length > MAX_CODE_BITS) fail("bad code length");
      lengths[symbol] = length;
    }
    codes.push(makeCode(lengths));
  }
  return codes;
}

/** Reads the transformed bytes of one block into `bytes`. Returns their number, and how many of them are 0. */
function readTransformed(bits: Bits, bytes: Uint32Array): { count: number; zeros: number } {
  const blockBytes = bytes.length;
  const used = readUsedBytes(bits);
  const groups = bits.take(3);
  if (groups < 2 || groups > 6) fail("bad number of codes");
  const selectors = readSelectors(bits, groups);
  const alphabet = used.length + 2;
  const codes = readCodes(bits, groups, alphabet);
  let count = 0;
  let zeros = 0;
  let run = 0;
  let runWeight = 1;
  for (let i = 0; ; i++) {
    const selector = selectors[Math.floor(i / GROUP_SYMBOLS)] ?? fail("too few selectors");
    const symbol = readSymbol(bits, codes[selector]!);
    if (symbol === RUN_A || symbol === RUN_B) {
      run += runWeight * (symbol + 1);
      runWeight *= 2;
      if (run > blockBytes) fail("run too long");
      continue;
    }
    if (count + run + 1 > blockBytes && symbol !== alphabet - 1) fail("block too long");
    if (count + run > blockBytes) fail("block too long");
    bytes.fill(used[0]!, count, count + run);
    count += run;
    if (used[0] === 0) zeros += run;
    run = 0;
    runWeight = 1;
    if (symbol === alphabet - 1) return { count, zeros };
    bytes[count++] = moveToFront(used, symbol - 1);
    if (used[0] === 0) zeros++;
  }
}

/**
 * Prepares the reversal of the Burrows-Wheeler transform in place: the upper 24 bits of each
 * word become the index of the next byte.
 */
function link(bytes: Uint32Array, count: number): void {
  const starts = new Uint32Array(257);
  for (let i = 0; i < count; i++) starts[bytes[i]! + 1]!++;
  for (let i = 0; i < 256; i++) starts[i + 1]! += starts[i]!;
  for (let i = 0; i < count; i++) {
    const at = starts[bytes[i]! & 0xff]!++;
    bytes[at] = (bytes[at]! & 0xff) | (i << 8);
  }
}

const crcTable = lazy(() =>
  Uint32Array.from({ length: 256 }, (_, byte) => {
    let value = byte << 24;
    for (let bit = 0; bit < 8; bit++) value = value < 0 ? (value << 1) ^ 0x04c11db7 : value << 1;
    return value;
  }),
);

/** One block, still transformed. The next one overwrites `bytes`. */
interface Block {
  readonly bytes: Uint32Array;
  readonly count: number;
  readonly zeros: number;
  readonly origin: number;
  readonly crc: number;
}

function* blocksOf(packed: Uint8Array): Generator<Block> {
  const bits = new Bits(packed);
  if (bits.take(24) !== STREAM_MAGIC) fail("not bzip2 data");
  let bytes = new Uint32Array();
  do {
    const level = bits.take(8) - 0x30;
    if (level < 1 || level > 9) fail("bad block size");
    if (bytes.length !== level * BLOCK_UNIT) bytes = new Uint32Array(level * BLOCK_UNIT);
    let combined = 0;
    for (;;) {
      const high = bits.take(24);
      const low = bits.take(24);
      if (high === END_MAGIC_HIGH && low === END_MAGIC_LOW) break;
      if (high !== BLOCK_MAGIC_HIGH || low !== BLOCK_MAGIC_LOW) fail("bad block");
      const crc = bits.word();
      if (bits.flag()) fail("randomised blocks are not supported");
      const origin = bits.take(24);
      const { count, zeros } = readTransformed(bits, bytes);
      if (origin >= count) fail("bad origin");
      yield { bytes, count, zeros, origin, crc };
      combined = ((combined << 1) | (combined >>> 31)) ^ crc;
    }
    if (combined >>> 0 !== bits.word()) fail("wrong checksum");
  } while (bits.hasStream());
}

/** Calls `repeat` for the plain bytes of a block, in their order. */
function expand(block: Block, repeat: (byte: number, times: number) => void): void {
  const { bytes, count, origin } = block;
  link(bytes, count);
  let at = bytes[origin]! >>> 8;
  let previous = -1;
  let same = 0;
  for (let i = 0; i < count; i++) {
    const word = bytes[at]!;
    at = word >>> 8;
    const byte = word & 0xff;
    if (same === RUN_LENGTH) {
      repeat(previous, byte);
      same = 0;
      previous = -1;
    } else {
      repeat(byte, 1);
      same = byte === previous ? same + 1 : 1;
      previous = byte;
    }
  }
}

/** Returns the size of the plain data without keeping it. Fails if that is above the limit. */
function measure(packed: Uint8Array, limit: number): number {
  // This bound needs no transform, which takes most of the time: only a repeat count of 0 stands for less than a byte.
  let least = 0;
  for (const { count, zeros } of blocksOf(packed)) {
    least += count - zeros;
    checkSize(least, limit);
  }
  let size = 0;
  for (const block of blocksOf(packed)) {
    expand(block, (_byte, times) => {
      size += times;
    });
    checkSize(size, limit);
  }
  return size;
}

/** Can refuse large data by its beginning. */
type HeadCheck = (head: Uint8Array) => Rejection | undefined;

function unpack(packed: Uint8Array, limit: number, checkHead?: HeadCheck): Uint8Array {
  const table = crcTable();
  let plain = new Uint8Array(64 * 1024);
  let length = 0;
  const grow = () => {
    const isSmall = plain.length < UNMEASURED_BYTES;
    const refusal = isSmall ? undefined : checkHead?.(plain.subarray(0, length));
    if (refusal !== undefined) throw new Malformed(refusal);
    const larger = new Uint8Array(isSmall ? plain.length * 2 : measure(packed, limit));
    larger.set(plain);
    plain = larger;
  };
  for (const block of blocksOf(packed)) {
    let crc = -1;
    expand(block, (byte, times) => {
      checkSize(length + times, limit);
      if (length + times > plain.length) grow();
      for (let k = 0; k < times; k++) {
        crc = (crc << 8) ^ table[((crc >>> 24) ^ byte) & 0xff]!;
        plain[length++] = byte;
      }
    });
    if (~crc >>> 0 !== block.crc) fail("wrong checksum");
  }
  return plain.subarray(0, length);
}

/** Decompresses bzip2 data to at most `limitBytes`. Returns a Rejection if it is larger (code "bz2-size") or invalid ("bz2"). */
export function unpackBz2(
  packed: Uint8Array,
  limitBytes: number,
  checkHead?: HeadCheck,
): Uint8Array | Rejection {
  try {
    return unpack(packed, limitBytes, checkHead);
  } catch (error) {
    if (error instanceof Malformed) return error.rejection;
    throw error;
  }
}
