import { expect, test } from "bun:test";
import { limits } from "../../../lib/base/limits.ts";
import { Supervisor, type SupervisorEvent } from "../../../lib/corosync/supervisor.ts";

class Run {
  now = 0;
  waitsFor: string | undefined;
  readonly supervisor = new Supervisor({ QUORATE_LOGFORM: "legacy" }, () => this.waitsFor);

  /** Returns the effects in short form, without log lines. */
  step(event: SupervisorEvent, at = this.now): readonly string[] {
    this.now = at;
    return this.supervisor.step(at, event).flatMap((effect) => {
      if (effect.kind === "set-timer") return [`${effect.name} in ${effect.delayMs}`];
      if (effect.kind === "stop-process") return [effect.signal];
      if (effect.kind === "start-process" && effect.args[0] !== "-f") return effect.args;
      return effect.kind === "log" || effect.kind === "cancel-timer" ? [] : [effect.kind];
    });
  }

  exits(exit: number | undefined, at: number): readonly string[] {
    return this.step(
      { kind: "process-exited", pid: 5, exit, signal: exit === undefined ? "SIGKILL" : undefined },
      at,
    );
  }
}

test("a manager that fails is restarted at once, then after increasing pauses, and after a long run at once again", () => {
  const run = new Run();
  expect(run.step({ kind: "ready" })).toEqual(["start-process"]);
  run.step({ kind: "process-started", pid: 5 });
  expect(run.exits(undefined, 1000)).toEqual(["start-process"]);
  const pauses: string[] = [];
  for (let at = 2000; at < 8000; at += 1000) {
    pauses.push(...run.exits(1, at));
    run.step({ kind: "timer", name: "supervisor.respawn" }, at + 1);
  }
  expect(pauses).toEqual(
    [1000, 2000, 4000, 8000, 10_000, 10_000].map((ms) => `supervisor.respawn in ${ms}`),
  );
  expect(limits.managerBackoffMs).toBe(10_000);
  expect(run.exits(1, 500_000)).toEqual(["start-process"]);
});

test("a manager that hangs is killed, but not because the machine was paused", () => {
  const run = new Run();
  run.step({ kind: "ready" });
  expect(run.step({ kind: "process-started", pid: 5 })).toEqual(["supervisor.watch in 10000"]);
  const looks = (count: number, pid?: number) =>
    Array.from({ length: count }, () => {
      if (pid !== undefined) run.supervisor.heard(pid);
      return run.step({ kind: "timer", name: "supervisor.watch" }, run.now + 10_000);
    }).flat();
  expect(looks(20, 5)).not.toContain("SIGKILL");
  // A single look, however late, says nothing.
  run.now += 3_600_000;
  expect(looks(3)).not.toContain("SIGKILL");
  expect(looks(1, 5)).not.toContain("SIGKILL");
  expect(looks(4, 77)).toContain("SIGKILL");
  expect(run.exits(undefined, run.now)).toEqual(["start-process"]);
});

test.each([true, false])(
  "so is the manager of pacemaker.service; corosync has started it: %p",
  (isOurs) => {
    const run = new Run();
    if (isOurs) {
      run.step({ kind: "ready" });
      run.step({ kind: "process-started", pid: 5, isDelegated: true });
      run.exits(0, 10);
    }
    const look = () => run.supervisor.step(run.now, { kind: "timer", name: "supervisor.watch" });
    const kills = (looks) =>
      Array.from({ length: looks }, look)
        .flat()
        .filter(({ kind }) => kind === "stop-process");
    expect(run.step({ kind: "unit-connected", pid: 9, client: 3 })).toEqual([
      "supervisor.watch in 10000",
    ]);
    run.now += 3_600_000;
    expect(kills(3)).toEqual([]);
    run.supervisor.heard(9);
    run.step({ kind: "unit-connected", pid: 9, client: 4 });
    run.step({ kind: "client-gone", client: 4 });
    expect(kills(4)).toEqual([]);
    expect(kills(1)).toMatchObject([{ signal: "SIGKILL", pid: 9 }]);
    run.step({ kind: "client-gone", client: 3 });
    expect(kills(8)).toEqual([]);
  },
);

test("a manager that was stopped on purpose is not restarted, and one that took its place is stopped before corosync ends", () => {
  const run = new Run();
  run.step({ kind: "ready" });
  run.step({ kind: "process-started", pid: 5 });
  expect(run.exits(0, 1000)).toEqual([]);
  expect(run.step({ kind: "stop" })).toEqual([
    "--shutdown",
    `supervisor.escalate in ${limits.managerStopMs}`,
    "supervisor.remind in 30000",
  ]);
  expect(run.exits(0, 2000)).toEqual(["stopped"]);
});

test.each([
  ["still runs", false, ["--shutdown"]],
  ["has made way", true, ["stopped"]],
])("a stop after a start was refused because of a manager that %s", (_name, isHeard, next) => {
  const run = new Run();
  run.step({ kind: "ready" });
  run.exits(100, 1);
  run.step({ kind: "timer", name: "supervisor.respawn" });
  run.step({ kind: "process-started", pid: 5 });
  if (isHeard) run.supervisor.heard(5);
  expect(run.step({ kind: "stop" })[0]).toBe("SIGTERM");
  expect(run.exits(undefined, 2)).toEqual(next);
});

test("while an earlier manager still stops its resources, the start is tried again every second", () => {
  const run = new Run();
  run.step({ kind: "ready" });
  for (let at = 0; at < 5; at++) {
    expect(run.exits(100, at)).toEqual(["supervisor.respawn in 1000"]);
    expect(run.step({ kind: "timer", name: "supervisor.respawn" })).toEqual(["start-process"]);
  }
  expect(run.exits(1, 6)).toEqual(["start-process"]);
});

test("a stop sends SIGTERM to the manager, logs reminders, and finally kills it", () => {
  const run = new Run();
  run.step({ kind: "ready" });
  run.step({ kind: "process-started", pid: 5 });
  expect(run.step({ kind: "stop" })).toEqual([
    "SIGTERM",
    `supervisor.escalate in ${limits.managerStopMs}`,
    "supervisor.remind in 30000",
  ]);
  expect(run.step({ kind: "stop" })).toEqual([]);
  expect(run.step({ kind: "timer", name: "supervisor.remind" })).toEqual([
    "supervisor.remind in 30000",
  ]);
  expect(run.step({ kind: "timer", name: "supervisor.escalate" })).toEqual(["SIGKILL"]);
  expect(run.exits(undefined, 5)).toEqual(["stopped"]);
});

test("a manager that still works on its shutdown is not killed", () => {
  const run = new Run();
  run.step({ kind: "ready" });
  run.step({ kind: "process-started", pid: 5 });
  run.step({ kind: "stop" });
  const isSpared = () =>
    run.step({ kind: "timer", name: "supervisor.remind" }).join().includes("escalate");
  run.supervisor.heard(5);
  expect([isSpared(), isSpared()]).toEqual([true, false]);
  run.waitsFor = "operation db_stop_0 on server6, which has been running for 35 s";
  expect([isSpared(), isSpared()]).toEqual([true, false]);
});

test("the reminder names what the manager is waiting for", () => {
  const run = new Run();
  run.step({ kind: "ready" });
  run.step({ kind: "process-started", pid: 5 });
  run.step({ kind: "stop" });
  run.waitsFor = "r on server6: it failed";
  const effects = run.supervisor.step(5, { kind: "timer", name: "supervisor.remind" });
  const lines = effects.flatMap((e) => (e.kind === "log" ? [e.text] : []));
  expect(lines.join()).toContain(
    "(pid=5) to terminate... It is waiting for r on server6: it failed",
  );
});

test("a stop is complete at once if the manager is waiting for its restart", () => {
  const run = new Run();
  run.step({ kind: "ready" });
  run.exits(1, 1);
  run.exits(1, 2);
  expect(run.step({ kind: "stop" })).toEqual(["stopped"]);
  expect(run.step({ kind: "timer", name: "supervisor.respawn" })).toEqual([]);
});
