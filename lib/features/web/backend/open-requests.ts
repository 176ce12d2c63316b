/** The backend has one thread, so work that nobody waits for lets the requests go first. */

import type { Session } from "../../../cli/tool.ts";

export type Pause = () => Promise<void>;

const POLL_MS = 5;
/** A request that is open for longer waits for the cluster, and needs no processor. */
const BUSY_MS = 5000;

export class OpenRequests {
  private readonly open = new Set<{ readonly at: number }>();

  constructor(private readonly session: Session) {}

  async during<Result>(answer: () => Promise<Result>): Promise<Result> {
    const request = { at: this.session.now() };
    this.open.add(request);
    try {
      return await answer();
    } finally {
      this.open.delete(request);
    }
  }

  /**
   * Returns a function that a piece of work calls between its steps. It lets new requests in, and waits until they are answered.
   * @param patienceMs all pauses together take no longer, so that the work ends on a busy server too
   * @param isAwaited tells whether a request waits for this very work
   */
  pauses(patienceMs: number, isAwaited: () => boolean): Pause {
    const { session } = this;
    const isBusy = (): boolean =>
      this.open.values().some(({ at }) => Math.abs(session.now() - at) < BUSY_MS);
    let leftMs = patienceMs;
    return async () => {
      while (leftMs > 0 && !isAwaited()) {
        const begun = session.now();
        await session.sleep(POLL_MS);
        leftMs -= Math.max(POLL_MS, session.now() - begun);
        if (!isBusy()) return;
      }
    };
  }
}
