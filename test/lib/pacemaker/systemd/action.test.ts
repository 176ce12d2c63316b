/** Actions on a unit, against states that systemd reports in turn. test/long/systemd.test.ts has the real one. */
import { describe, expect, test } from "bun:test";
import { UnitAction } from "../../../../lib/pacemaker/systemd/action.ts";
import { unitState } from "../../../../lib/pacemaker/systemd/state.ts";

const FILE = "/run/systemd/system/db.service.d/50-pacemaker.conf";
const PLAIN = { Id: "db.service", LoadState: "loaded", Job: [0, "/"], Type: "notify" };
const JOB = { Job: [17, "/job/17"] };
const SILENCE = { kind: "unanswered", reason: "Connection refused" };
const TIMEOUT = { rc: 1, status: 2 };
const is = (ActiveState, more = {}) => ({ ActiveState, ...more });

/**
 * Runs an action. Looks get `before` in turn, and `after` once there is a job; the last one of each repeats. `answers` are those to other
 * questions, by their kind. Returns the result, what was changed, the override and the time.
 */
function play(action, before, after = [], { answers = {}, files = new Map(), ...request } = {}) {
  const core = new UnitAction({
    unit: "db.service",
    action,
    timeoutMs: 20_000,
    isUnmanaged: false,
    ...request,
  });
  const [timers, changes] = [new Map(), []];
  let [now, looks, override] = [0, [...before], files];
  const events = [{ kind: "begin" }];
  const look = () => {
    const next = looks.length > 1 ? looks.shift() : looks[0];
    if (next.kind !== undefined) return [next];
    const properties = { ...PLAIN, DropInPaths: [...override.keys()], ...next };
    const state = unitState(new Map(Object.entries(properties)));
    const seen = {
      kind: "seen",
      state,
      override,
      survivors: next.survivors ?? 0,
      skipped: next.skipped,
    };
    return [...(next.signals ?? []), seen];
  };
  for (;;) {
    if (events.length === 0) {
      const [name, due] = [...timers].sort((a, b) => a[1] - b[1])[0];
      timers.delete(name);
      now = due;
      events.push({ kind: "timer", name });
    }
    for (const effect of core.step(now, events.shift())) {
      const { kind } = effect;
      if (kind === "done") return { ...effect.result, ...effect, changes, override, now };
      if (kind === "set-timer") timers.set(effect.name, now + effect.delayMs);
      else if (kind === "queued") changes.push(kind);
      else if (kind === "look") events.push(...look());
      else {
        const answer = answers[kind]?.shift() ?? { kind: "accepted" };
        if (answer.kind === "accepted" && kind === "set-override") override = effect.files;
        if (answer !== SILENCE && kind === "queue-job") looks = [...after];
        changes.push(effect.method ?? (effect.files.size > 0 ? "set" : "lift"));
        if (answer.kind !== "never") events.push(answer);
      }
    }
  }
}

const overridden = () => ({ files: play("status", [is("active")]).override });

test("a restart after a crash needs no reload, but a stop of a running unit lifts at once", () => {
  const options = { ...overridden(), liftsLater: true };
  const left = { changes: [], overridden: "db.service" };
  expect(play("status", [is("failed")], [], options)).toMatchObject({ rc: 7, ...left });
  expect(play("stop", [is("failed")], [], options)).toMatchObject({ rc: 0, ...left });
  expect(play("start", [is("failed")], [is("active")], options).changes).toEqual(["StartUnit"]);
  const stopped = play("stop", [is("active")], [is("inactive")], options);
  expect([stopped.changes, stopped.overridden]).toEqual([["lift", "StopUnit"], undefined]);
});

describe("a monitor", () => {
  test.each([
    ["active", 0],
    ["reloading", 0],
    ["inactive", 7],
    ["failed", 7],
  ])("of a unit that is %s returns %d at once", (state, rc) => {
    expect(play("status", [is(state)])).toMatchObject({ rc, status: 0, now: 0 });
  });

  test.each([
    ["is activating", is("activating")],
    ["is deactivating", is("deactivating")],
    ["is in a state of a later systemd", is("hibernating")],
    ["waits for its start", is("inactive", JOB)],
    ["is reported without its job", is("inactive", { Job: undefined })],
    ["cannot be asked for", SILENCE],
    ["cannot be loaded", { kind: "refused", reason: "Out of memory" }],
  ])("waits while the unit %s, and never calls it stopped", (_, meanwhile) => {
    expect(play("status", [meanwhile, meanwhile, is("active")]).rc).toBe(0);
    expect(play("status", [meanwhile, meanwhile, is("inactive")]).rc).toBe(7);
    expect(play("status", [meanwhile])).toMatchObject({ ...TIMEOUT, now: 20_000 });
    expect(play("stop", [meanwhile], [meanwhile])).toMatchObject(TIMEOUT);
  });

  test("finds a unit running whose stop waits for the cluster, or whose file is gone", () => {
    expect(play("status", [is("active", JOB)]).rc).toBe(0);
    expect(play("status", [is("active", { LoadState: "not-found" })]).rc).toBe(0);
  });

  test("keeps the override exactly while the unit runs, and reloads only for a change", () => {
    expect([...overridden().files.keys()]).toEqual([FILE]);
    expect(play("status", [is("active")], [], overridden()).changes).toEqual([]);
    expect(play("status", [is("failed")], [], overridden()).changes).toEqual(["lift"]);
    expect(play("status", [is("inactive")]).changes).toEqual([]);
    const notLoaded = is("active", { DropInPaths: [] });
    expect(play("status", [notLoaded], [], overridden()).changes).toEqual(["set"]);
  });

  test("changes nothing about an unmanaged unit", () => {
    const unmanaged = { isUnmanaged: true };
    expect(play("status", [is("active")], [], unmanaged).changes).toEqual([]);
    expect(play("status", [is("failed")], [], { ...unmanaged, ...overridden() }).changes).toEqual(
      [],
    );
  });

  test("does not fail because of the override", () => {
    const withAnswer = (one) =>
      play("status", [is("active")], [], { answers: { "set-override": [one] } });
    expect(withAnswer({ kind: "never" }).rc).toBe(0);
    expect(withAnswer({ kind: "refused", reason: "No space" })).toMatchObject({
      rc: 0,
      complaint: "ERROR: could not change the override of db.service: No space",
    });
  });
});

describe("a start", () => {
  test("waits while a guard would let the unit run without its mount", () => {
    const without = is("inactive", { skipped: "srv.mount" });
    const late = play("start", [without, without, without, is("inactive")], [is("active")]);
    expect(late).toMatchObject({ rc: 0, changes: ["set", "StartUnit"] });
    const never = play("start", [without]);
    expect(never).toMatchObject({ ...TIMEOUT, changes: ["set"] });
    expect(never.exitReason).toContain("it requires srv.mount");
  });

  const down = [is("inactive")];

  test("sets the override first, and ends with its job", () => {
    const end = play("start", down, [is("inactive", JOB), is("activating", JOB), is("active")]);
    expect(end).toMatchObject({ rc: 0, changes: ["set", "StartUnit"] });
    expect(end.now).toBeLessThan(100);
  });

  test("of a running unit only sets the override", () => {
    expect(play("start", [is("active")])).toMatchObject({ rc: 0, changes: ["set"], now: 0 });
  });

  test.each([
    ["done", is("inactive"), "a condition is not met"],
    ["assert", is("inactive"), "one of its assertions failed"],
    ["dependency", is("inactive"), "a unit that it requires failed"],
    ["failed", is("failed", { Result: "exit-code" }), "failed with result 'exit-code'"],
  ])("fails if the unit is down after a job with the result %s", (result, state, reason) => {
    const signals = [
      { kind: "job-ended", unit: "db.service", result },
      { kind: "job-ended", unit: "other.service", result: "canceled" },
    ];
    const end = play("start", down, [{ ...state, signals }]);
    expect(end).toMatchObject({ rc: 1, status: 0, exitReason: expect.stringContaining(reason) });
  });

  test("of a service that never says that it is ready fails if it ends at once", () => {
    const up = is("active", { Type: "simple" });
    expect(play("start", down, [up, up, up, is("failed")]).rc).toBe(1);
    expect(play("start", down, [up], { timeoutMs: 100_000 })).toMatchObject({ rc: 0, now: 2000 });
    expect(play("start", down, [up], { timeoutMs: 3000 })).toMatchObject({ rc: 0, now: 300 });
  });

  test.each(["not-found", "masked"])("of a unit that is %s is not installed", (LoadState) => {
    const missing = [is("inactive", { LoadState })];
    expect(play("start", missing)).toMatchObject({ rc: 5, status: 7 });
    expect(play("status", missing).rc).toBe(7);
    expect(play("stop", missing)).toMatchObject({ rc: 0, changes: [] });
    expect(play("start", [...missing, ...down], [is("active")]).rc).toBe(0);
  });

  test("is asked for again if the answer was lost, but not if it was refused", () => {
    const withAnswer = (one) =>
      play("start", down, [is("active")], { answers: { "queue-job": [one] } });
    expect(withAnswer(SILENCE)).toMatchObject({
      rc: 0,
      changes: ["set", "StartUnit", "StartUnit"],
    });
    expect(withAnswer({ kind: "refused", reason: "No" })).toMatchObject({
      rc: 1,
      exitReason: "No",
    });
  });
});

describe("a stop", () => {
  const up = [is("active")];

  test("lifts the override first, and accepts a unit that ends as failed", () => {
    const end = play("stop", up, [is("deactivating", JOB), SILENCE, is("failed")], overridden());
    expect(end).toMatchObject({ rc: 0, changes: ["lift", "StopUnit"] });
  });

  test.each([
    ["is slow", [is("deactivating", JOB), is("deactivating", JOB), is("inactive")], ["StopUnit"]],
    ["ends at once", [is("inactive")], []],
  ])("that a move waits for has its job before the reload, if the unit %s", (_, after, again) => {
    const options = { ...overridden(), isHurried: true, liftsLater: true };
    const { rc, changes } = play("stop", up, after, options);
    expect([rc, changes]).toEqual([0, ["StopUnit", "queued", "lift", ...again]]);
  });

  test("cancels a start that has not begun", () => {
    expect(play("stop", [is("inactive", JOB)], [is("inactive")]).changes).toEqual(["StopUnit"]);
  });

  test("fails if the unit is still up after its job", () => {
    expect(play("stop", up, [is("active", JOB), is("active")])).toMatchObject({ rc: 1, status: 0 });
  });

  test("that is refused fails only if the unit is still up", () => {
    const refused = () => ({ answers: { "queue-job": [{ kind: "refused", reason: "No" }] } });
    expect(play("stop", up, up, refused())).toMatchObject({ rc: 1, exitReason: "No" });
    expect(play("stop", up, [is("inactive")], refused()).rc).toBe(0);
  });

  test("waits for processes that systemd has given up on", () => {
    const left = is("failed", { survivors: 1 });
    expect(play("stop", up, [left])).toMatchObject(TIMEOUT);
    expect(play("stop", up, [left, left, is("failed")]).rc).toBe(0);
    expect(play("status", [left]).rc).toBe(1);
  });
});

test("an action that units lack returns OCF code 3", () => {
  expect(play("promote", [is("active")])).toMatchObject({ rc: 3, changes: [] });
});

describe("the override", () => {
  const of = (more) => play("status", [is("active", more)]).override;

  test.each([
    [[], "corosync.service pacemaker_remote.service"],
    [["corosync.service"], "pacemaker.service pacemaker_remote.service"],
    [["dlm.service"], "pacemaker.service pacemaker_remote.service"],
    [["pacemaker.service"], "pacemaker_remote.service"],
  ])("puts a unit that comes after %p before the cluster, without a cycle", (After, before) => {
    expect(of({ After }).get(FILE)).toContain(`\nBefore=${before}\n`);
  });

  test("forbids restarts of services, also against a later drop-in", () => {
    expect(of({}).get(FILE)).toContain("[Service]\nRestart=no\n");
    expect([...of({ Id: "db.timer" }).values()].join()).not.toContain("[Service]");
    const edited = of({ DropInPaths: ["/etc/systemd/system/db.service.d/override.conf"] });
    expect([...edited.keys()]).toEqual([FILE, FILE.replace("50-", "zz-")]);
  });
});
