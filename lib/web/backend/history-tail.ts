/** The end of the history that the manager writes on this node: everything that follows the history reads only what is new here. */
import type { Session } from "../../cli/tool.ts";
import { search } from "../../history/command/search.ts";
import { openOwnHistory } from "../../history/command/sources.ts";
import type { HistoryEntry } from "../../pacemaker/history/record.ts";
import type { HistoryQuestion } from "../../pacemaker/history/timeline.ts";

/** How many entries are read at once. */
const MOST_ENTRIES = 5000;
/** Entries can reach the disk out of sequence, and clocks differ a little. */
const OVERLAP_MS = 5000;

export class HistoryTail {
  private readonly session: Session;
  private readonly kinds: HistoryQuestion["kinds"];
  private readonly overlapMs: number;
  /** When the last known entry was made; undefined as long as none is known. */
  private lastAt: number | undefined;
  /** Ids of the entries that would be read again. */
  private known: ReadonlySet<string> = new Set();

  /**
   * @param session of a user who can read the history
   * @param kinds of the entries that matter; undefined: all
   * @param overlapMs how much older than the last known entry a new one can be
   */
  constructor(session: Session, kinds?: HistoryQuestion["kinds"], overlapMs = OVERLAP_MS) {
    this.session = session;
    this.kinds = kinds;
    this.overlapMs = overlapMs;
  }

  /**
   * Returns what was recorded since the last call, the newest last; the first time, the newest entries.
   * @throws CrmError if there is no history
   */
  async news(): Promise<readonly HistoryEntry[]> {
    const { kinds, lastAt } = this;
    const from = lastAt === undefined ? undefined : lastAt - this.overlapMs;
    const history = await openOwnHistory(this.session);
    const { entries } = await search(history, { from, kinds }, MOST_ENTRIES);
    const news = entries.filter(({ id }) => !this.known.has(id));
    const last = entries.reduce((latest, { at }) => Math.max(latest, at), lastAt ?? 0);
    this.lastAt = entries.length === 0 ? lastAt : last;
    const again = entries.filter(({ at }) => at >= last - this.overlapMs);
    this.known = new Set(again.map(({ id }) => id));
    return news;
  }
}
