/** A terminal shows each step of `init` and `join`. Elsewhere they are silent, unless a step takes so long that it looks like a hang. */

import type { Session } from "../../../cli/tool.ts";

const LONG_MS = 15_000;

/** Returns the result of `work`. The line goes to stderr, because scripts read the rest. */
export async function namingLongWait<Result>(
  session: Pick<Session, "progress" | "warn">,
  line: string,
  work: Promise<Result>,
): Promise<Result> {
  if (session.progress !== undefined) return await work;
  const timer = setTimeout(() => session.warn(`${line}\n`), LONG_MS);
  return await work.finally(() => clearTimeout(timer));
}
