/** The end of the history that the manager writes on this node: everything that follows the history reads only what is new here. */
import type { Session } from "../../../cli/tool.ts";
import type { HistoryEntry } from "../../../pacemaker/history/record.ts";
import type { HistoryQuestion } from "../../../pacemaker/history/timeline.ts";
import { type NodeHistory, search } from "../../../tools/history/search.ts";
import { openOwnHistory } from "../../../tools/history/sources.ts";

/** How many entries are read at once. */
export const MOST_NEWS = 5000;

/** The last line that was read. Its id stands for its position, which changes when a secret is removed from the file. */
interface Place {
  readonly file: string | undefined;
  readonly id: string;
}

async function endOf({ files, names }: NodeHistory): Promise<Place | undefined> {
  for (const [at, read] of files.entries()) {
    const [last] = (await search({ files: [read] }, {}, 1)).entries;
    if (last !== undefined) return { file: names?.[at], id: last.id };
  }
  return undefined;
}

/** Returns what follows a place; everything if that is no longer there. */
function after(history: NodeHistory, { file, id }: Place): NodeHistory {
  const at = file === undefined ? 0 : (history.names?.indexOf(file) ?? -1);
  const read = history.files[at];
  if (read === undefined) return history;
  const rest = async (): Promise<Buffer> => {
    const bytes = await read();
    const found = bytes.indexOf(`"id":${JSON.stringify(id)}`);
    if (found < 0) return bytes;
    const end = bytes.indexOf("\n", found);
    return bytes.subarray(end < 0 ? bytes.length : end + 1);
  };
  return { files: [...history.files.slice(0, at), rest] };
}

export class HistoryTail {
  private readonly session: Session;
  private readonly kinds: HistoryQuestion["kinds"];
  private place: Place | undefined;

  /**
   * @param session of a user who can read the history
   * @param kinds of the entries that matter; undefined: all
   */
  constructor(session: Session, kinds?: HistoryQuestion["kinds"]) {
    this.session = session;
    this.kinds = kinds;
  }

  /**
   * Returns what was recorded since the last call, the newest last; the first time, the newest entries. Each file begins with the last
   * configuration, so that entry can come twice.
   * @throws CrmError if there is no history
   */
  async news(): Promise<readonly HistoryEntry[]> {
    const { kinds, place } = this;
    const history = await openOwnHistory(this.session);
    const unread = place === undefined ? history : after(history, place);
    const { entries } = await search(unread, { kinds }, MOST_NEWS);
    this.place = await endOf(history);
    return entries;
  }
}
