/**
 * knet's encryption of whole packets: IV (16 random bytes), AES-CBC of the packet, HMAC of both. The cipher uses the
 * first bytes of the key file, the HMAC all of it. With a hash but no cipher: packet, HMAC. There is no protection
 * against replay; the ring above tolerates it.
 *
 * Creating a cipher object takes longer than encrypting a packet, so there is one for each direction, which treats all
 * packets as a single chain of blocks. To encrypt, a random block is inserted before each packet. Its ciphertext is
 * unpredictable, and the following blocks are AES-CBC with exactly that as IV. To decrypt, the IV is passed in as a
 * block, and the output for it is discarded.
 */
import { createCipheriv, createDecipheriv, timingSafeEqual } from "node:crypto";
import { Slab } from "../../wire/slab.ts";

export type Cipher = "none" | "aes128" | "aes192" | "aes256";
export type Hash = "none" | "md5" | "sha1" | "sha256" | "sha384" | "sha512";

export interface Seal {
  /** Returns the size of the largest packet that fits into a datagram of this size once it is sealed. */
  room(datagramBytes: number): number;
  /**
   * Encrypts and signs a packet. If the same array is passed again in a row, for another peer,
   * the result is the same datagram.
   */
  seal(packet: Uint8Array): Uint8Array;
  /** Verifies and decrypts a datagram. Undefined if it was not sealed with our key, or was modified. */
  open(datagram: Uint8Array): Uint8Array | undefined;
}

const IV_BYTES = 16;
const BLOCK_BYTES = 16;
const cipherKeyBytes = { aes128: 16, aes192: 24, aes256: 32 } as const;
const hmacBytes = { none: 0, md5: 16, sha1: 20, sha256: 32, sha384: 48, sha512: 64 } as const;
/** Random bytes are generated in portions of this size. */
const RANDOM_POOL_BYTES = 4096;

/** No encryption: packets are sent as they are. */
const unencrypted: Seal = {
  room: (datagramBytes) => datagramBytes,
  seal: (packet) => packet,
  open: (datagram) => datagram,
};

/** Calculates HMACs with one key, which is prepared only once. */
class Authenticator {
  readonly bytes: number;
  private readonly prepared: Bun.CryptoHasher;
  /** Bun requires a buffer of at least 64 bytes for an HMAC; only its first bytes are used. */
  private readonly digest = new Uint8Array(64);
  private readonly found: Uint8Array;

  constructor(hash: Exclude<Hash, "none">, key: Uint8Array) {
    this.bytes = hmacBytes[hash];
    this.prepared = new Bun.CryptoHasher(hash, key);
    this.found = this.digest.subarray(0, this.bytes);
  }

  /** Fills the end of `datagram` with the HMAC of everything before it. */
  sign(datagram: Uint8Array): void {
    const end = datagram.length - this.bytes;
    this.prepared.copy().update(datagram.subarray(0, end)).digest(this.digest);
    datagram.set(this.found, end);
  }

  /** Returns the datagram without its HMAC, as a view; undefined if that is wrong. */
  verify(datagram: Uint8Array): Uint8Array | undefined {
    const end = datagram.length - this.bytes;
    if (end <= 0) return undefined;
    const body = datagram.subarray(0, end);
    this.prepared.copy().update(body).digest(this.digest);
    return timingSafeEqual(this.found, datagram.subarray(end)) ? body : undefined;
  }
}

/** Encrypts and decrypts a sequence of packets with AES-CBC and one key. */
class ChainedCipher {
  private readonly coding;
  private readonly decoding;
  private readonly randomPool = new Uint8Array(RANDOM_POOL_BYTES);
  private drawn = RANDOM_POOL_BYTES;
  private input = new Uint8Array(2048);
  private readonly packets = new Slab();

  constructor(cipher: Exclude<Cipher, "none">, key: Uint8Array) {
    const keyBytes = cipherKeyBytes[cipher];
    const name = `aes-${keyBytes * 8}-cbc`;
    const cipherKey = key.subarray(0, keyBytes);
    const start = crypto.getRandomValues(new Uint8Array(IV_BYTES));
    this.coding = createCipheriv(name, cipherKey, start).setAutoPadding(false);
    this.decoding = createDecipheriv(name, cipherKey, start).setAutoPadding(false);
  }

  /** Returns the IV and the ciphertext of `packet`, padded as in PKCS #7. */
  encode(packet: Uint8Array): Uint8Array {
    const padding = BLOCK_BYTES - (packet.length % BLOCK_BYTES);
    const end = IV_BYTES + packet.length + padding;
    if (end > this.input.length) this.input = new Uint8Array(2 * end);
    const input = this.input;
    if (this.drawn === RANDOM_POOL_BYTES) {
      crypto.getRandomValues(this.randomPool);
      this.drawn = 0;
    }
    input.set(this.randomPool.subarray(this.drawn, this.drawn + IV_BYTES));
    this.drawn += IV_BYTES;
    input.set(packet, IV_BYTES);
    input.fill(padding, end - padding, end);
    return this.coding.update(input.subarray(0, end));
  }

  /** Returns the packet for an IV and ciphertext; undefined if they cannot come from `encode`. */
  decode(body: Uint8Array): Uint8Array | undefined {
    if (body.length < IV_BYTES + BLOCK_BYTES || body.length % BLOCK_BYTES !== 0) return undefined;
    const output: Buffer = this.decoding.update(body);
    const padding = output[output.length - 1] ?? 0;
    if (padding < 1 || padding > BLOCK_BYTES) return undefined;
    for (let back = 2; back <= padding; back++) {
      if (output[output.length - back] !== padding) return undefined;
    }
    const end = output.length - padding;
    const packet = this.packets.take(end - IV_BYTES);
    output.copy(packet, 0, IV_BYTES, end);
    return packet;
  }
}

/**
 * Returns a buffer into which each datagram is copied before it is opened. The engine has to create an ArrayBuffer for
 * the first view on an array; this one already has it. Measured: 3 % less CPU time for an encrypted ring under load.
 */
function bufferFor(bytes: number): Uint8Array {
  return new Uint8Array(new ArrayBuffer(Math.max(2048, 2 * bytes)));
}

/** Creates a seal. Throws if the key is too short for the cipher, or if there is a cipher without a hash. */
export function makeSeal(cipher: Cipher, hash: Hash, key: Uint8Array): Seal {
  if (cipher === "none" && hash === "none") return unencrypted;
  if (hash === "none") throw new Error(`cipher ${cipher} needs a hash`);
  if (cipher !== "none" && key.length < cipherKeyBytes[cipher]) {
    throw new Error(`${cipher} needs a key of ${cipherKeyBytes[cipher]} bytes`);
  }
  const authenticator = new Authenticator(hash, key);
  const chain = cipher === "none" ? undefined : new ChainedCipher(cipher, key);
  const hashBytes = authenticator.bytes;
  const slab = new Slab();
  let received = bufferFor(0);
  let last: { readonly packet: Uint8Array; readonly datagram: Uint8Array } | undefined;
  return {
    room: (datagramBytes) => {
      if (chain === undefined) return datagramBytes - hashBytes;
      const blocks = Math.floor((datagramBytes - IV_BYTES - hashBytes) / BLOCK_BYTES);
      return blocks * BLOCK_BYTES - 1;
    },
    seal: (packet) => {
      if (last?.packet === packet) return last.datagram;
      const body = chain === undefined ? packet : chain.encode(packet);
      const datagram = slab.take(body.length + hashBytes);
      datagram.set(body);
      authenticator.sign(datagram);
      last = { packet, datagram };
      return datagram;
    },
    open: (datagram) => {
      if (datagram.length > received.length) received = bufferFor(datagram.length);
      received.set(datagram);
      const body = authenticator.verify(received.subarray(0, datagram.length));
      if (body === undefined) return undefined;
      return chain === undefined ? datagram.subarray(0, body.length) : chain.decode(body);
    },
  };
}
