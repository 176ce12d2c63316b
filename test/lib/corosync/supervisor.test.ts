import { expect, test } from "bun:test";
import { limits } from "../../../lib/base/limits.ts";
import { Supervisor, type SupervisorEvent } from "../../../lib/corosync/supervisor.ts";

class Run {
  now = 0;
  waitsFor: string | undefined;
  needsStop = false;
  readonly supervisor = new Supervisor(
    { QUORATE_LOGFORM: "legacy" },
    { needsStop: () => this.needsStop, waitsFor: () => this.waitsFor },
  );

  /** Returns the effects in short form, without log lines. */
  step(event: SupervisorEvent, at = this.now): readonly string[] {
    this.now = at;
    return this.supervisor.step(at, event).flatMap((effect) => {
      if (effect.kind === "set-timer") return [`${effect.name} in ${effect.delayMs}`];
      if (effect.kind === "stop-process") return ["SIGTERM"];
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

test("a manager that was stopped on purpose is not restarted", () => {
  const run = new Run();
  run.step({ kind: "ready" });
  expect(run.exits(0, 1000)).toEqual([]);
  expect(run.step({ kind: "stop" })).toEqual(["stopped"]);
});

test("a manager that is not corosync's child is stopped before corosync ends", () => {
  const run = new Run();
  run.needsStop = true;
  expect(run.step({ kind: "stop" })).toEqual(["--shutdown", "supervisor.remind in 30000"]);
  run.needsStop = false;
  expect(run.exits(0, 2000)).toEqual(["stopped"]);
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

test("a stop sends SIGTERM to the manager, and logs reminders until it has ended", () => {
  const run = new Run();
  run.step({ kind: "ready" });
  expect(run.step({ kind: "stop" })).toEqual(["SIGTERM", "supervisor.remind in 30000"]);
  expect(run.step({ kind: "stop" })).toEqual([]);
  expect(run.step({ kind: "timer", name: "supervisor.remind" })).toEqual([
    "supervisor.remind in 30000",
  ]);
  expect(run.exits(0, 5)).toEqual(["stopped"]);
});

test("a stop does not end while a manager that has died may have left resources running", () => {
  const run = new Run();
  run.step({ kind: "ready" });
  run.needsStop = true;
  run.step({ kind: "stop" });
  for (const ms of [0, 1000, 2000]) {
    expect(run.exits(undefined, 5)).toEqual([`supervisor.respawn in ${ms}`]);
    expect(run.step({ kind: "stop" })).toEqual([]);
    expect(run.step({ kind: "timer", name: "supervisor.respawn" })).toEqual(["--shutdown"]);
  }
  run.needsStop = false;
  expect(run.exits(0, 6)).toEqual(["stopped"]);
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

test.each([
  ["has run nothing", false, "stopped"],
  ["has left resources", true, "--shutdown"],
])("a stop while a manager that %s is waiting for its restart", (_what, needsStop, next) => {
  const run = new Run();
  run.step({ kind: "ready" });
  run.exits(1, 1);
  run.step({ kind: "timer", name: "supervisor.respawn" });
  run.exits(1, 2);
  run.needsStop = needsStop;
  expect(run.step({ kind: "stop" })[0]).toBe(next);
});
