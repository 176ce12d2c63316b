/**
 * Messages of one ring by sequence number, added in any order. A window of 16384 numbers moves up as messages are
 * released, that is, once every member is known to have them. Memory is allocated only for the part of the window in
 * use.
 */
import type { Mcast } from "../../wire/totem.ts";

/** Size of the window, a power of two; it is the same on every member. */
export const SORT_QUEUE_SLOTS = 16384;

const FIRST_SLOTS = 256;

/** A message with its datagram, which is what gets retransmitted. */
export interface Stored {
  readonly message: Mcast;
  readonly data: Uint8Array;
  /** True once this node has retransmitted it. */
  wasResent?: boolean;
}

export class SortQueue {
  /** Their number is a power of two, and at least `reach`. */
  private slots: (Stored | undefined)[] = emptySlots(FIRST_SLOTS);
  /** Number of token visits at which each message was missing. */
  private misses = new Uint8Array(FIRST_SLOTS);
  private lastReleased = 0;
  /** No slot further than this from `lastReleased` has been used. */
  private reach = 0;

  /** All messages up to here have been freed and will never be requested again. */
  get released(): number {
    return this.lastReleased;
  }

  /** Empties the queue; the next number that it accepts is `released` + 1. */
  reset(released: number): void {
    this.release((this.lastReleased + this.reach) >>> 0);
    this.lastReleased = released;
  }

  /** Returns whether the number is in the window, whether or not the message is there. */
  inWindow(seq: number): boolean {
    return (seq - this.lastReleased - 1) >>> 0 < SORT_QUEUE_SLOTS;
  }

  get(seq: number): Stored | undefined {
    const held = (seq - this.lastReleased - 1) >>> 0 < this.reach;
    return held ? this.slots[seq & (this.slots.length - 1)] : undefined;
  }

  /** Stores the message. Returns false if it is already there, has been released, or is beyond the window. */
  add(stored: Stored): boolean {
    const seq = stored.message.seq;
    if (!this.inWindow(seq)) return false;
    const slot = this.slotOf(seq);
    if (this.slots[slot] !== undefined) return false;
    this.slots[slot] = stored;
    return true;
  }

  /** Counts another visit without this number, which must be in the window, and returns the total. */
  countMiss(seq: number): number {
    const slot = this.slotOf(seq);
    const count = Math.min(255, (this.misses[slot] ?? 0) + 1);
    this.misses[slot] = count;
    return count;
  }

  /** Frees all messages up to and including `seq`; does nothing for earlier numbers and numbers beyond the window. */
  release(seq: number): void {
    if (!this.inWindow(seq)) return;
    const count = (seq - this.lastReleased) >>> 0;
    const mask = this.slots.length - 1;
    for (let step = Math.min(count, this.reach); step > 0; step--) {
      const slot = (this.lastReleased + step) & mask;
      this.slots[slot] = undefined;
      this.misses[slot] = 0;
    }
    this.reach = Math.max(0, this.reach - count);
    this.lastReleased = seq;
  }

  /** Returns the slot of a number in the window, allocating memory if necessary. */
  private slotOf(seq: number): number {
    const distance = (seq - this.lastReleased) >>> 0;
    if (distance > this.reach) {
      if (distance > this.slots.length) this.grow(distance);
      this.reach = distance;
    }
    return seq & (this.slots.length - 1);
  }

  private grow(needed: number): void {
    const { slots, misses, lastReleased, reach } = this;
    let size = slots.length;
    while (size < needed) size *= 2;
    this.slots = emptySlots(size);
    this.misses = new Uint8Array(size);
    for (let step = 1; step <= reach; step++) {
      const from = (lastReleased + step) & (slots.length - 1);
      const to = (lastReleased + step) & (size - 1);
      this.slots[to] = slots[from];
      this.misses[to] = misses[from] ?? 0;
    }
  }
}

function emptySlots(count: number): (Stored | undefined)[] {
  return new Array<undefined>(count).fill(undefined);
}
