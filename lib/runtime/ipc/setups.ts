/**
 * Connections that have not finished the setup exchange. Their number is limited. When it is exceeded, the user with
 * the most connections loses the oldest one, so that an unprivileged user cannot keep others from connecting.
 */
import { limits } from "../../base/limits.ts";

export class UnfinishedSetups<Connection> {
  /** In the order in which they arrived. */
  private readonly byUser = new Map<number, Set<Connection>>();
  private count = 0;

  /** Adds a connection. Returns the one that has to be closed for it, if any. */
  add(uid: number, connection: Connection): Connection | undefined {
    const own = this.byUser.get(uid) ?? new Set();
    this.byUser.set(uid, own.add(connection));
    this.count++;
    if (this.count <= limits.ipcPendingSetups) return undefined;
    // Root comes last: somebody who can flood us as root could just as well kill the daemon.
    const connectionCount = ([user, theirs]: [number, ReadonlySet<Connection>]) =>
      user === 0 ? 0 : theirs.size;
    const [, most] = [...this.byUser].reduce((a, b) =>
      connectionCount(b) > connectionCount(a) ? b : a,
    );
    const [oldest] = most;
    return oldest;
  }

  delete(uid: number, connection: Connection): void {
    const own = this.byUser.get(uid);
    if (own?.delete(connection) !== true) return;
    this.count--;
    if (own.size === 0) this.byUser.delete(uid);
  }

  get all(): readonly Connection[] {
    return [...this.byUser.values()].flatMap((own) => [...own]);
  }
}
