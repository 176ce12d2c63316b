/** Timers: each has an owner, which alone sets it and is called when it expires. */
import { expect, test } from "bun:test";
import type { PacemakerdConfig } from "../../../../lib/pacemaker/manager/api.ts";
import { Context } from "../../../../lib/pacemaker/manager/context.ts";
import { GroupPort } from "../../../../lib/pacemaker/manager/group-port.ts";

function newContext(): Context {
  const config = {
    nodeId: 1,
    ringTimers: {},
    stored: {},
    program: { lowest: 5 },
  } as unknown as PacemakerdConfig;
  const context = new Context(config, new GroupPort({ nodeId: 1, processId: 1 }));
  context.begin(0);
  return context;
}

test("an expired timer calls its owner, with its key if the owner has one timer per key", () => {
  const context = newContext();
  const expired: string[] = [];
  const one = context.timer("one", () => expired.push("one"));
  const many = context.timers("many", (key) => expired.push(`many ${key}`));
  one.set(5);
  many.set("a:b", 7);
  one.cancel();
  many.cancel("a:b");
  expect(context.end()).toEqual([
    { kind: "set-timer", name: "one", delayMs: 5 },
    { kind: "set-timer", name: "many:a:b", delayMs: 7 },
    { kind: "cancel-timer", name: "one" },
    { kind: "cancel-timer", name: "many:a:b" },
  ]);
  context.timerExpired("many:a:b");
  context.timerExpired("one");
  expect(expired).toEqual(["many a:b", "one"]);
});

test("a timer name has exactly one owner; none or a second one is an error", () => {
  const context = newContext();
  context.timer("one", () => {});
  expect(() => context.timers("one", () => {})).toThrow("two parts declare the timer one");
  expect(() => context.timerExpired("two:1")).toThrow("no part declares the timer two:1");
});
