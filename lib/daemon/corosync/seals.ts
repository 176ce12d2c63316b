/**
 * The seals of a ring whose encryption can change while it is running: one with which datagrams are sealed and, during
 * a change, a second one that opens those of nodes that are one step behind or ahead. A third can be held for a change
 * that has not been decided yet.
 */
import { type Cipher, type Hash, makeSeal, type Seal } from "./seal.ts";

/** Cipher, hash and key of a ring. */
export interface Secret {
  readonly cipher: Cipher;
  readonly hash: Hash;
  /** Empty if there is no hash. */
  readonly key: Uint8Array;
}

function isSame(one: Secret, other: Secret): boolean {
  if (one.cipher !== other.cipher || one.hash !== other.hash) return false;
  return one.hash === "none" || Buffer.compare(one.key, other.key) === 0;
}

/** Ranks a secret by how much it verifies: a cipher and a hash, only a hash, or nothing. */
function strictness({ cipher, hash }: Secret): number {
  return Number(cipher !== "none") + Number(hash !== "none");
}

interface SecretSeal {
  readonly secret: Secret;
  readonly seal: Seal;
}

export class Seals implements Seal {
  private secret: Secret;
  private current: Seal;
  private prepared: SecretSeal | undefined;
  private previous: SecretSeal | undefined;
  private held: SecretSeal | undefined;

  /**
   * Throws like makeSeal.
   * @param isPacket returns whether bytes are a packet of the ring's transport
   */
  constructor(
    secret: Secret,
    private readonly isPacket: (data: Uint8Array) => boolean,
  ) {
    this.secret = secret;
    this.current = makeSeal(secret.cipher, secret.hash, secret.key);
  }

  /** True if datagrams are protected with a secret key. */
  get isEncrypted(): boolean {
    return this.secret.hash !== "none";
  }

  /**
   * Prepares a change to this secret: datagrams sealed with it can be opened from now on. Returns false if it is
   * already in use. Throws like makeSeal.
   */
  prepare(secret: Secret): boolean {
    this.prepared = undefined;
    if (isSame(secret, this.secret)) return false;
    this.prepared = { secret, seal: makeSeal(secret.cipher, secret.hash, secret.key) };
    return true;
  }

  /** Changes to the prepared secret. Datagrams sealed with the previous one can still be opened. */
  usePrepared(): void {
    if (this.prepared === undefined) return;
    this.previous = { secret: this.secret, seal: this.current };
    this.secret = this.prepared.secret;
    this.current = this.prepared.seal;
    this.prepared = undefined;
  }

  /** The key with which datagrams are sealed, and the one that is held. */
  get keys(): { readonly inUse: Uint8Array; readonly held: Uint8Array | undefined } {
    return { inUse: this.secret.key, held: this.held?.secret.key };
  }

  /** Holds this secret, or none, until `follow` finds that another node uses it. Throws like makeSeal. */
  hold(secret: Secret | undefined): void {
    const isOther = secret !== undefined && !isSame(secret, this.secret);
    this.held = isOther
      ? { secret, seal: makeSeal(secret.cipher, secret.hash, secret.key) }
      : undefined;
  }

  /** Changes to the secret that is held if it opens this datagram, and returns the packet. */
  follow(datagram: Uint8Array): Uint8Array | undefined {
    const packet = this.held?.seal.open(datagram);
    if (packet === undefined) return undefined;
    this.prepared = this.held;
    this.held = undefined;
    this.usePrepared();
    return packet;
  }

  forgetPrevious(): void {
    this.previous = undefined;
  }

  room(datagramBytes: number): number {
    return this.current.room(datagramBytes);
  }

  seal(packet: Uint8Array): Uint8Array {
    return this.current.seal(packet);
  }

  open(datagram: Uint8Array): Uint8Array | undefined {
    const { current, prepared, previous } = this;
    const other = prepared ?? previous;
    if (other === undefined) return current.open(datagram);
    // The seal that verifies less can accept the other's datagrams too, so it comes last.
    const isStricter = strictness(this.secret) >= strictness(other.secret);
    const [first, second] = isStricter ? [current, other.seal] : [other.seal, current];
    const packet = first.open(datagram);
    // If only the cipher changes, both HMACs match, and the wrong cipher finds a valid padding in
    // one of 256 datagrams.
    if (packet !== undefined && this.isPacket(packet)) return packet;
    return second.open(datagram) ?? packet;
  }
}
