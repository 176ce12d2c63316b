/**
 * Puts a line of time together from what is known of single moments. An event tells what is true from then on, and some also tell
 * what was true before. Where a node was out of sight, what was found afterwards decides.
 */

/** A span of time, in epoch milliseconds. */
export interface TimeRange {
  readonly from: number;
  readonly to: number;
}

/** Each stretch begins where the one before it ends. */
export interface Stretch<State> extends TimeRange {
  readonly state: State;
}

export interface Clue<State> {
  readonly at: number;
  /** True from now on; undefined: nobody knows. */
  readonly after?: State;
  /** What must have been true just before, if nothing else tells. */
  readonly before?: State;
}

/** Returns the same with neighbours of one state joined, and without those that have no length. */
export function joined<State>(stretches: readonly Stretch<State>[]): readonly Stretch<State>[] {
  const result: Stretch<State>[] = [];
  for (const stretch of stretches) {
    const last = result.at(-1);
    if (stretch.to <= stretch.from) continue;
    if (last?.state === stretch.state && last.to === stretch.from) {
      result[result.length - 1] = { ...last, to: stretch.to };
    } else result.push(stretch);
  }
  return result;
}

/**
 * Returns what was true when, from `from` to `now`.
 * @param clues oldest first @param present what is true now
 */
export function stretchesFrom<State>(
  clues: readonly Clue<State>[],
  present: State,
  { from, now }: { readonly from: number; readonly now: number },
): readonly Stretch<State>[] {
  const stretches: Stretch<State>[] = [];
  let end = now;
  let unless = present;
  for (const clue of clues.toReversed()) {
    const state = clue.after ?? unless;
    // A clock can have been set back.
    const at = Math.max(from, Math.min(clue.at, end));
    stretches.push({ from: at, to: end, state });
    unless = clue.before ?? state;
    end = at;
  }
  stretches.push({ from, to: end, state: unless });
  return joined(stretches.reverse());
}

/** Returns a line of time that ended at a moment, continued until now. */
export function untilNow<State>(
  stretches: readonly Stretch<State>[],
  end: number,
  now: number,
): readonly Stretch<State>[] {
  const last = stretches.at(-1);
  return last === undefined || last.to < end
    ? stretches
    : [...stretches.slice(0, -1), { ...last, to: Math.max(now, last.to) }];
}

/** Returns the part of a line of time that is within a span. */
export function clipped<State>(
  stretches: readonly Stretch<State>[],
  { from, to }: TimeRange,
): readonly Stretch<State>[] {
  const inside = stretches.filter((stretch) => stretch.to > from && stretch.from < to);
  return inside.map((stretch) => ({
    ...stretch,
    from: Math.max(from, stretch.from),
    to: Math.min(to, stretch.to),
  }));
}

/** Returns one line of time from several. @param pick returns the state that stands for all */
export function combined<State>(
  lines: readonly (readonly Stretch<State>[])[],
  pick: (states: readonly State[]) => State,
): readonly Stretch<State>[] {
  const [only] = lines;
  if (lines.length === 1 && only !== undefined) return only;
  const cuts = [...new Set(lines.flat().flatMap(({ from, to }) => [from, to]))].sort(
    (a, b) => a - b,
  );
  const at = lines.map(() => 0);
  const parts = cuts.slice(1).map((to, i) => {
    const from = cuts[i]!;
    const states = lines.flatMap((line, n) => {
      while ((line[at[n]!]?.to ?? Number.POSITIVE_INFINITY) <= from) at[n]!++;
      const stretch = line[at[n]!];
      return stretch === undefined || stretch.from > from ? [] : [stretch.state];
    });
    return { from, to, state: pick(states) };
  });
  return joined(parts);
}

/**
 * Returns a line of time without details that nobody could see: stretches that are shorter than `shortest` are joined.
 * @param pick returns the state that stands for all of them
 */
export function coarser<State>(
  stretches: readonly Stretch<State>[],
  shortest: number,
  pick: (states: readonly State[]) => State,
): readonly Stretch<State>[] {
  const result: Stretch<State>[] = [];
  let short: Stretch<State>[] = [];
  const flush = () => {
    const [first, last] = [short[0], short.at(-1)];
    if (first === undefined || last === undefined) return;
    result.push({ from: first.from, to: last.to, state: pick(short.map(({ state }) => state)) });
    short = [];
  };
  for (const stretch of stretches) {
    const isShort = stretch.to - stretch.from < shortest;
    if (!isShort || stretch.to - (short[0]?.from ?? stretch.from) > shortest) flush();
    if (isShort) short.push(stretch);
    else result.push(stretch);
  }
  flush();
  return joined(result);
}
