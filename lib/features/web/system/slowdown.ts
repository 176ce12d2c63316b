/**
 * Slows down those who guess passwords. Each failed login makes the next attempt wait longer, both for the client's address and for the
 * name of the user. A right password is not even looked at while it has to wait, so waiting tells nothing about it. Strangers cannot lock
 * out an administrator who needs to get in: for a user who has logged in from the same address before, only failures of this user from
 * there count.
 */

/** Failures that cost nothing, as people mistype. */
const FREE = 3;
const FIRST_WAIT_MS = 1000;
/** Many people can share an address, and anyone can name any user, so a user never waits for long. */
const LONGEST_MS = { address: 5 * 60_000, user: 15_000 } as const;
/** After this time without a failure, everything is forgotten. */
const MEMORY_MS = 15 * 60_000;
const MOST_ENTRIES = 10_000;
/** More failures do not make the wait longer. */
const MOST_COUNTED = 40;

interface Failures {
  count: number;
  last: number;
}

/** An IPv6 client has 2^64 addresses of its own, so they count as one. */
export function networkOf(address: string): string {
  if (!address.includes(":")) return address;
  const [head = "", tail] = address.split("::");
  const before = head === "" ? [] : head.split(":");
  const after = tail === undefined || tail === "" ? [] : tail.split(":");
  const zeros = tail === undefined ? 0 : Math.max(0, 8 - before.length - after.length);
  return [...before, ...Array<string>(zeros).fill("0"), ...after].slice(0, 4).join(":");
}

/** Forgets the oldest tenth of too many entries: one at a time would take long, as maps keep traces of what was deleted. */
function limit(entries: Map<string, unknown> | Set<string>): void {
  if (entries.size <= MOST_ENTRIES) return;
  for (const key of [...entries.keys()].slice(0, MOST_ENTRIES / 10)) entries.delete(key);
}

const pairOf = (address: string, user: string) => `${networkOf(address)} ${user.toLowerCase()}`;

class Memory {
  private readonly entries = new Map<string, Failures>();
  private readonly longestMs: number;

  constructor(longestMs: number) {
    this.longestMs = longestMs;
  }

  get size(): number {
    return this.entries.size;
  }

  wait(now: number, key: string): number {
    const known = this.entries.get(key);
    if (known === undefined || now - known.last > MEMORY_MS || known.count <= FREE) return 0;
    const wait = Math.min(FIRST_WAIT_MS * 2 ** (known.count - FREE - 1), this.longestMs);
    return Math.max(0, known.last + wait - now);
  }

  add(now: number, key: string): void {
    const known = this.entries.get(key);
    const count = known === undefined || now - known.last > MEMORY_MS ? 0 : known.count;
    // The entry moves to the end, so the first one is always the oldest.
    this.entries.delete(key);
    this.entries.set(key, { count: Math.min(count + 1, MOST_COUNTED), last: now });
    limit(this.entries);
  }

  takeBack(key: string): void {
    const known = this.entries.get(key);
    if (known !== undefined) known.count--;
  }

  forget(key: string): void {
    this.entries.delete(key);
  }
}

export class Slowdown {
  private readonly addresses = new Memory(LONGEST_MS.address);
  private readonly users = new Memory(LONGEST_MS.user);
  private readonly pairs = new Memory(LONGEST_MS.user);
  /** Users with the addresses from which they have logged in. */
  private readonly known = new Set<string>();

  /** How much it remembers. */
  get size(): number {
    return this.addresses.size + this.users.size + this.pairs.size + this.known.size;
  }

  /** Returns how many milliseconds this client has to wait before it can try again. */
  wait(now: number, address: string, user: string): number {
    const pair = pairOf(address, user);
    if (this.known.has(pair)) return this.pairs.wait(now, pair);
    const ofAddress = this.addresses.wait(now, networkOf(address));
    return Math.max(ofAddress, this.users.wait(now, user.toLowerCase()));
  }

  /** Counts an attempt as a failure, before its result is known: many at the same time must not be free. */
  attempt(now: number, address: string, user: string): void {
    this.addresses.add(now, networkOf(address));
    this.users.add(now, user.toLowerCase());
    this.pairs.add(now, pairOf(address, user));
  }

  /** After a login. Earlier failures of the address still count: an attacker could have an account of his own. */
  succeeded(address: string, user: string): void {
    const pair = pairOf(address, user);
    this.addresses.takeBack(networkOf(address));
    this.users.forget(user.toLowerCase());
    this.pairs.forget(pair);
    this.known.add(pair);
    limit(this.known);
  }
}
