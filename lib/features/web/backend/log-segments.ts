/** The pieces of which a log consists: its files, and the journal for the time before them. All are read in the same way. */
import { lazy } from "../../../base/lazy.ts";
import { journalFrom, journalText } from "../../../host/evidence/journal.ts";
import { epochMs } from "../../../runtime/clock.ts";
import {
  blocksOf,
  type FileOfLog,
  type LogBlock,
  lastEntryIn,
} from "../../../runtime/log-blocks.ts";
import { zoneOffset } from "../../../runtime/zone.ts";
import type { Hint } from "../log/filter.ts";
import { isEntryAt, type ReadLine, readEntry, timeOfEntry } from "./log-lines.ts";

/** A place in a segment, and the line that a reading from there gets first. Without a line, it tells how far the reading has come. */
export interface ReadStep {
  readonly offset: number;
  readonly at: number;
  readonly line?: ReadLine;
}

export interface Segment {
  /** For messages. */
  readonly name: string;
  /** Returns what identifies it, and the time of its first line; undefined if it is empty. */
  head(): Promise<{ readonly id: string; readonly at: number } | undefined>;
  /** Returns the offset of the first line from a time on. Without a time, it is the end. */
  seek(at: number | undefined): Promise<number>;
  /** @param hint entries without it can be left out */
  read(
    offset: number,
    isBackward: boolean,
    hint: Hint,
  ): AsyncIterable<ReadStep> | Iterable<ReadStep>;
}

/** An offset after all lines. */
export const END = Number.MAX_SAFE_INTEGER;
const HEAD_LENGTH = 200;
/** Enough for the time at the beginning of an entry. */
const TIME_LENGTH = 200;
/** The search for a time reads on from a place that is at most so far before it. */
const NEAR_BYTES = 512 * 1024;
const HOUR = 3600;

/** Returns a function that finds the next match of a pattern from a position on, which must not decrease. */
function finder(text: string, pattern: RegExp): (from: number) => number {
  let found = -1;
  return (from) => {
    if (found >= from) return found;
    pattern.lastIndex = from;
    found = pattern.exec(text)?.index ?? END;
    return found;
  };
}

/** Yields the beginning and the end of each entry that has the hint. */
function* entriesWith(text: string, hint: Hint = []): Generator<readonly [number, number]> {
  // In a log without times, each line is an entry.
  const hasTimes = lazy(() => isEntryAt(text, 0) || isEntryAt(text, lastEntryIn(text, isEntryAt)));
  const isFirst = (at: number): boolean => isEntryAt(text, at) || !hasTimes();
  const lineAt = (at: number): number => (at === 0 ? 0 : text.lastIndexOf("\n", at - 1) + 1);
  const groups = hint.map((group) => group.map((pattern) => finder(text, pattern)));
  for (let from = 0; from < text.length;) {
    // No entry before that of the farthest match has all.
    let farthest = from;
    for (const group of groups) {
      farthest = Math.max(farthest, Math.min(...group.map((find) => find(from))));
      if (farthest === END) return;
    }
    let start = lineAt(farthest);
    while (start > from && !isFirst(start)) start = lineAt(start - 1);
    if (start > from) {
      from = start;
      continue;
    }
    do from = text.indexOf("\n", from) + 1 || text.length;
    while (from < text.length && !isFirst(from));
    yield [start, from];
  }
}

export class FileSegment implements Segment {
  readonly name: string;
  private readonly file: FileOfLog;
  private readonly offsets = new Map<number, number>();

  constructor(file: FileOfLog) {
    this.name = file.path;
    this.file = file;
  }

  /** Each line has the offset of its own season. Asking the system for each would take too long. */
  private readonly offsetAt = (epoch: number): number => {
    const hour = Math.floor(epoch / HOUR);
    const offset = this.offsets.get(hour) ?? zoneOffset(epoch);
    this.offsets.set(hour, offset);
    return offset;
  };

  /** Returns the time of the entry at a position. One without a time gets that of the file. */
  private timeAt(text: string, position: number): number {
    const latest = Math.floor(this.file.changedAt);
    return (
      timeOfEntry(text.slice(position, position + TIME_LENGTH), latest, this.offsetAt) ?? latest
    );
  }

  private lastTimeIn(text: string): number {
    const last = lastEntryIn(text, isEntryAt);
    return this.timeAt(text, last < text.length ? last : 0);
  }

  private async blockAt(offset: number, isBackward: boolean): Promise<LogBlock | undefined> {
    for await (const block of blocksOf(this.file, offset, isBackward, isEntryAt)) return block;
    return undefined;
  }

  readonly head: Segment["head"] = lazy(async () => {
    const text = (await this.blockAt(0, false))?.text;
    if (text === undefined) return undefined;
    const [first = ""] = text.slice(0, HEAD_LENGTH).split("\n");
    const timed = isEntryAt(text, 0) ? 0 : (entriesWith(text).next().value?.[1] ?? 0);
    return { id: Bun.hash(first).toString(36), at: this.timeAt(text, timed) };
  });

  async seek(at: number | undefined): Promise<number> {
    let [low, high] = [0, 0];
    if (!this.file.isCompressed) {
      const last = await this.blockAt(END, true);
      high = last === undefined ? 0 : last.start + last.text.length;
      if (at === undefined) return high;
    }
    while (at !== undefined && high - low > NEAR_BYTES) {
      const middle = Math.floor((low + high) / 2);
      const block = await this.blockAt(middle, true);
      if (block !== undefined && block.start > low && this.timeAt(block.text, 0) < at)
        low = block.start;
      else high = middle;
    }
    for await (const { text, start } of blocksOf(this.file, low, false, isEntryAt)) {
      low = start + text.length;
      if (at === undefined || this.lastTimeIn(text) < at) continue;
      const first = entriesWith(text).find(([from]) => this.timeAt(text, from) >= at);
      if (first !== undefined) return start + first[0];
    }
    return low;
  }

  async *read(offset: number, isBackward: boolean, hint: Hint): AsyncGenerator<ReadStep> {
    const isWanted = (text: string): boolean => !entriesWith(text, hint).next().done;
    for await (const { text, start } of blocksOf(
      this.file,
      offset,
      isBackward,
      isEntryAt,
      isWanted,
    )) {
      const entries = [...entriesWith(text, hint)];
      for (const [from, to] of isBackward ? entries.reverse() : entries) {
        const at = this.timeAt(text, from);
        const entry = Buffer.from(text.slice(from, to), "latin1").toString();
        yield { offset: start + (isBackward ? to : from), at, line: readEntry(entry, at) };
      }
      yield isBackward
        ? { offset: start, at: this.timeAt(text, 0) }
        : { offset: start + text.length, at: this.lastTimeIn(text) };
    }
  }
}

/**
 * Returns the entries of some units in the journal. Its offsets are microseconds.
 * @param until returns when the files begin, which have the same lines
 */
export function journalSegment(units: readonly string[], until: () => Promise<number>): Segment {
  return {
    name: "the journal",
    head: async () => ({ id: "journal", at: 0 }),
    seek: async (at) => (at ?? epochMs()) * 1000,
    async *read(offset, isBackward) {
      const end = Math.min((await until()) * 1000, END);
      const span = isBackward ? { from: 0, to: Math.min(offset, end) } : { from: offset, to: end };
      for await (const entry of journalFrom(units, span, isBackward)) {
        const { at, micros } = entry;
        const [before, after] = isBackward ? [micros + 1, micros] : [micros, micros + 1];
        yield { offset: before, at, line: readEntry(journalText([entry]), at) };
        yield { offset: after, at };
      }
    },
  };
}
