/** Takes over the address of a predecessor, which can still be ending, or has left its socket behind. */
import { lstatSync, unlinkSync } from "node:fs";
import { monotonicMs, sleepMs } from "../../../runtime/clock.ts";
import type { WebAddress } from "../messages.ts";

/** A predecessor needs a moment to end. */
const PATIENCE_MS = 3000;
const RETRY_MS = 100;

const codeOf = (error: unknown) =>
  error instanceof Error && "code" in error ? error.code : undefined;

/** Returns whether a process listens on a socket. */
async function isInUse(path: string): Promise<boolean> {
  try {
    const connection = await Bun.connect({ unix: path, socket: { data: () => {} } });
    connection.end();
    return true;
  } catch (error) {
    return codeOf(error) !== "ECONNREFUSED";
  }
}

/** Removes a socket on which nobody listens. Any other file stays. @throws Error if we have no right to do that */
async function removeDeadSocket(path: string): Promise<void> {
  const isSocket = lstatSync(path, { throwIfNoEntry: false })?.isSocket() === true;
  if (isSocket && !(await isInUse(path))) unlinkSync(path);
}

/** Returns what `listen` returns, as soon as the address is free. @throws Error if it stays in use */
export async function whenFree<Server>(
  place: WebAddress,
  listen: () => Server,
  patienceMs = PATIENCE_MS,
): Promise<Server> {
  const end = monotonicMs() + patienceMs;
  for (;;) {
    if ("socket" in place) await removeDeadSocket(place.socket);
    try {
      return listen();
    } catch (error) {
      if (codeOf(error) !== "EADDRINUSE" || monotonicMs() >= end) throw error;
    }
    await sleepMs(RETRY_MS);
  }
}
