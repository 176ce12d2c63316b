/** Counts what happens in the cluster, from the history that the manager writes on this node. Other hosts are not asked. */
import { CrmError } from "../../../base/error.ts";
import type { Session } from "../../../cli/tool.ts";
import { HistoryTally } from "../metrics/tally.ts";
import { HistoryTail } from "./history-tail.ts";

const KINDS = ["plan", "plan-end", "operation", "miss", "members", "node"] as const;

export class HistoryFollower {
  private readonly tail: HistoryTail;
  private readonly tally = new HistoryTally();
  /** The first reading only tells what was last. */
  private hasBegun = false;
  private pending: Promise<void> | undefined;
  /** The states of the cluster at the last two readings. */
  private readonly seen: unknown[] = [];

  /** @param session of a user who can read the history */
  constructor(session: Session) {
    this.tail = new HistoryTail(session, KINDS);
  }

  /**
   * Returns the counts up to now. Without a history, they are empty.
   * @param state of the cluster. Entries can be a little later than the change that they are about, so nothing is new only if it is the
   *   same for the third time
   */
  async read(state: unknown): Promise<HistoryTally> {
    if (this.seen.length === 2 && this.seen.every((one) => one === state)) return this.tally;
    this.seen.splice(0, this.seen.length - 1);
    this.seen.push(state);
    this.pending ??= this.update().finally(() => {
      this.pending = undefined;
    });
    await this.pending;
    return this.tally;
  }

  private async update(): Promise<void> {
    try {
      this.tally.add(await this.tail.news(), this.hasBegun);
      this.hasBegun = true;
    } catch (error) {
      if (!(error instanceof CrmError)) throw error;
    }
  }
}
