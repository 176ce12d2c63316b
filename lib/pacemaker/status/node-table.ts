/**
 * The allowed nodes of a resource. By node index, the table says whether there is an entry, and has its score, its discovery
 * mode and the number of instances counted there. Each plan copies a table for each resource, so all are in one plain array, which is
 * quicker to create than a typed one.
 */
import { addScores, type Score } from "../../base/score.ts";

/** Discovery (probe) modes; they are only ever raised. 0 marks an absent entry. */
export const Discovery = { absent: 0, always: 1, never: 2, exclusive: 3 } as const;

export type Discovery = (typeof Discovery)[keyof typeof Discovery];

/** The positions in an entry. */
const [MODE, SCORE, COUNT] = [0, 1, 2];
const WIDTH = 3;

export class NodeTable {
  private cells: number[] = [];

  constructor(capacity: number) {
    this.grow(capacity);
  }

  copy(): NodeTable {
    const other = new NodeTable(0);
    other.cells = this.cells.slice();
    return other;
  }

  /** One more than the highest node index that can have an entry. */
  get capacity(): number {
    return this.cells.length / WIDTH;
  }

  has(node: number): boolean {
    return this.mode(node) !== Discovery.absent;
  }

  /** Returns the score of an entry. It is also 0 if there is no entry, so check `has` first. */
  score(node: number): Score {
    return this.cells[node * WIDTH + SCORE] ?? 0;
  }

  mode(node: number): Discovery {
    return (this.cells[node * WIDTH + MODE] ?? Discovery.absent) as Discovery;
  }

  count(node: number): number {
    return this.cells[node * WIDTH + COUNT] ?? 0;
  }

  /** Creates or overwrites an entry; an existing one keeps its count. */
  set(node: number, score: Score, mode: Discovery = Discovery.always): void {
    this.grow(node + 1);
    this.write(node, SCORE, score);
    this.write(node, MODE, mode);
  }

  setScore(node: number, score: Score): void {
    this.write(node, SCORE, score);
  }

  add(node: number, score: Score): void {
    this.write(node, SCORE, addScores(this.score(node), score));
  }

  raiseMode(node: number, mode: Discovery): void {
    if (mode > this.mode(node)) this.write(node, MODE, mode);
  }

  remove(node: number): void {
    this.write(node, MODE, Discovery.absent);
  }

  addCount(node: number, by: number): void {
    this.write(node, COUNT, this.count(node) + by);
  }

  clearCounts(): void {
    for (let node = 0; node < this.capacity; node++) this.write(node, COUNT, 0);
  }

  /** Number of entries. */
  get size(): number {
    let n = 0;
    for (let node = 0; node < this.capacity; node++) if (this.has(node)) n++;
    return n;
  }

  /** Stores a whole number, unless the node is beyond the capacity. */
  private write(node: number, position: number, value: number): void {
    const at = node * WIDTH + position;
    if (at < this.cells.length) this.cells[at] = value | 0;
  }

  private grow(capacity: number): void {
    while (this.cells.length < capacity * WIDTH) this.cells.push(0);
  }
}

/** A table that can only be read or copied. */
export type ReadonlyNodeTable = Pick<
  NodeTable,
  "copy" | "capacity" | "has" | "score" | "mode" | "count" | "size"
>;
