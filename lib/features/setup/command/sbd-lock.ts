/** Keeps the changes of sbd on one host apart. A second would take the maintenance mode of the first for the administrator's. */
import { CrmError } from "../../../base/error.ts";
import { Exit } from "../../../base/exit.ts";
import { pidOfDaemon } from "../../../runtime/pidfile.ts";
import { awaitLock } from "./follow.ts";
import type { Setup } from "./nodes.ts";

const LOCK = "/run/quorate-sbd-change.pid";
const OTHER_CHANGE_MS = 10 * 60_000;

/** Makes a change when no other is in progress. @throws CrmError */
export async function asOnlyChange(setup: Setup, change: () => Promise<void>): Promise<void> {
  if (pidOfDaemon(LOCK) !== undefined) setup.info("waiting for an earlier change of sbd to end");
  const lock = await awaitLock(setup.session, LOCK, OTHER_CHANGE_MS);
  if (lock === undefined) {
    const text = `nothing was changed: process ${pidOfDaemon(LOCK)} is still changing sbd. Run this command again when it has ended`;
    throw new CrmError(text, Exit.timeout);
  }
  try {
    await change();
  } finally {
    lock.drop();
  }
}
