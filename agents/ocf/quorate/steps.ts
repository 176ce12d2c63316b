/**
 * Actions that wait without promises. A promise goes on only when the engine is idle, so the simulator, which plays minutes in one call,
 * could not run an agent that awaits one.
 */

/** Begins something, and later calls one of the two functions. */
export type Wait<T> = (done: (value: T) => void, fail: (error: unknown) => void) => void;

/** Like an async function, with `yield*` for `await`. */
export type Steps<T> = Generator<Wait<unknown>, T, unknown>;

export function* waitOn<T>(wait: Wait<T>): Steps<T> {
  return (yield wait) as T;
}

export const promised = <T>(promise: Promise<T>): Steps<T> =>
  waitOn<T>((done, fail) => void promise.then(done, fail));

export function runSteps<T>(
  steps: Steps<T>,
  done: (value: T) => void,
  fail: (error: unknown) => void,
): void {
  const resume = (step: () => IteratorResult<Wait<unknown>, T>): void => {
    let next: IteratorResult<Wait<unknown>, T>;
    try {
      next = step();
    } catch (error) {
      fail(error);
      return;
    }
    if (next.done) done(next.value);
    else {
      next.value(
        (value) => resume(() => steps.next(value)),
        (error) => resume(() => steps.throw(error)),
      );
    }
  };
  resume(() => steps.next());
}
