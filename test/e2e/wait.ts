/** The one way in which tests on hosts wait for something. */

/** Returns what it has found; undefined or false for "not yet". */
type Look<T> = () => T | undefined | false | Promise<T | undefined | false>;

/** Looks until something is found, and returns that; undefined if the time runs out. */
export async function within<T>(
  limitMs: number,
  look: Look<T>,
  pauseMs = 100,
): Promise<T | undefined> {
  const end = performance.now() + limitMs;
  for (;;) {
    // On a busy machine, a look that began in time can come back late with an old answer.
    const isLast = performance.now() >= end;
    const found = await look();
    if (found !== undefined && found !== false) return found;
    if (isLast) return undefined;
    await Bun.sleep(pauseMs);
  }
}

/** Like `within`, but throws if the time runs out. The error includes the text that `describe` returns. */
export async function until<T>(
  what: string,
  limitMs: number,
  look: Look<T>,
  describe?: () => string | Promise<string>,
  pauseMs?: number,
): Promise<T> {
  const found = await within(limitMs, look, pauseMs);
  if (found !== undefined) return found;
  const detail = describe === undefined ? "" : `\n${await describe()}`;
  throw new Error(`not within ${limitMs} ms: ${what}${detail}`);
}

/** Repeats an action until it throws no error, and returns its result. If the time runs out, the last error is thrown. */
export async function retried<T>(
  limitMs: number,
  action: () => T | Promise<T>,
  pauseMs?: number,
): Promise<T> {
  let last: unknown;
  const attempt = async () => {
    try {
      return { result: await action() };
    } catch (error) {
      last = error;
      return undefined;
    }
  };
  const done = await within(limitMs, attempt, pauseMs);
  if (done === undefined) throw last;
  return done.result;
}
