/** Measures for how long a service does not answer, as a client on this host would notice it. */
import { connect } from "node:net";
import { monotonicMs, sleepMs } from "../../../runtime/clock.ts";

const EVERY_MS = 10;
/** The kernel repeats a lost request after a second, which would be a late answer. */
const PATIENCE_MS = 500;

export type ConnectResult = "accepted" | "refused" | "silent";

export function tryConnecting(host: string, port: number): Promise<ConnectResult> {
  return new Promise((resolve) => {
    const socket = connect({ host, port });
    const end = (result: ConnectResult): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(result);
    };
    const timer = setTimeout(() => end("silent"), PATIENCE_MS);
    socket.on("connect", () => end("accepted"));
    socket.on("error", ({ code }: NodeJS.ErrnoException) =>
      end(code === "ECONNREFUSED" ? "refused" : "silent"),
    );
  });
}

/** Returns the longest time in ms without an answer during some work; undefined if none follows. */
export async function longestSilence(
  answers: () => Promise<boolean>,
  work: () => Promise<unknown>,
): Promise<number | undefined> {
  let last = monotonicMs();
  let longest = 0;
  const ask = async (): Promise<boolean> => {
    if (!(await answers().catch(() => false))) return false;
    longest = Math.max(longest, monotonicMs() - last);
    last = monotonicMs();
    return true;
  };
  const timer = setInterval(ask, EVERY_MS);
  try {
    await work();
    for (let tries = 0; tries < 10; tries++) {
      if (await ask()) return longest;
      await sleepMs(PATIENCE_MS);
    }
    return undefined;
  } finally {
    clearInterval(timer);
  }
}
