/** What `init` and `join` say while a step takes long. */
import { afterEach, expect, jest, test } from "bun:test";
import { namingLongWait } from "../../../../lib/features/join/system/long-wait.ts";

afterEach(() => jest.useRealTimers());

test.each([
  { seconds: 16, progress: undefined, expected: ["Waiting\n"] },
  { seconds: 14, progress: undefined, expected: [] },
  { seconds: 16, progress: () => {}, expected: [] },
])("a wait of $seconds s is named as $expected", async ({ seconds, progress, expected }) => {
  jest.useFakeTimers();
  const said = [];
  const { promise, resolve } = Promise.withResolvers();
  const result = namingLongWait({ progress, warn: (text) => said.push(text) }, "Waiting", promise);
  jest.advanceTimersByTime(seconds * 1000);
  resolve("done");
  expect(await result).toBe("done");
  jest.advanceTimersByTime(60_000);
  expect(said).toEqual(expected);
});
