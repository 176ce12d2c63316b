/** Gives each source of evidence a deadline, and remembers where the search has looked. */
import { inTime } from "../../runtime/clock.ts";
import type { KeptEvidence } from "../../wire/evidence.ts";

export const SOURCE_MS = 2000;
const MOST_NAMED = 10;

export class LogSearch {
  private readonly searched = new Set<string>();
  private readonly late = new Set<string>();

  /**
   * Returns what a source has; nothing if it fails or is late.
   * @param work resolves with undefined if it has given up waiting itself
   */
  async ask<Item>(
    source: string,
    work: Promise<readonly Item[] | undefined>,
  ): Promise<readonly Item[]> {
    const found = await inTime(
      work.catch(() => []),
      SOURCE_MS,
    );
    if (found === undefined) this.late.add(source);
    return found ?? [];
  }

  /** Like `ask`, for a place that can have lines. It counts as searched unless the work fails. */
  lookIn<Item>(
    place: string,
    work: Promise<readonly Item[] | undefined>,
  ): Promise<readonly Item[]> {
    const noted = work.then((found) => {
      this.searched.add(place);
      return found;
    });
    return this.ask(place, noted);
  }

  /** Returns the sources that were late, and if nothing was found, the places that were searched. */
  account(hasFound: boolean): Pick<KeptEvidence, "searched" | "late"> {
    const named = (places: ReadonlySet<string>): string[] =>
      [...places].sort().slice(0, MOST_NAMED);
    return {
      ...(!hasFound && { searched: named(this.searched.difference(this.late)) }),
      ...(this.late.size > 0 && { late: named(this.late) }),
    };
  }
}
