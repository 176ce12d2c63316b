import { expect, test } from "bun:test";
import { unitState } from "../../../../lib/pacemaker/systemd/state.ts";
import { AFTER_JOB_MS, UnitWatch } from "../../../../lib/pacemaker/systemd/watch.ts";

const unit = (active: string, job = 0) =>
  unitState(new Map(Object.entries({ Id: "db.service", ActiveState: active, Job: [job, "/"] })));

const KILLED = new Map([["ExecMainCode", 2]]);
const EXITED = new Map([["ExecMainCode", 1]]);

function running() {
  const watch = new UnitWatch("up");
  watch.see(0, unit("active"));
  return watch;
}

test("a unit is reported once each time that it is down", () => {
  const watch = running();
  const states = ["deactivating", "failed", "inactive", "active", "inactive"];
  expect(states.map((active) => watch.see(0, unit(active))?.what)).toEqual([
    undefined,
    "db.service is failed",
    undefined,
    undefined,
    "db.service is inactive",
  ]);
});

test("a restart or a reload is not reported", () => {
  const watch = running();
  for (const state of [unit("reloading", 4), unit("inactive", 5), unit("activating")]) {
    expect(watch.see(0, state)).toBeUndefined();
  }
});

test.each([
  ["SIGKILL", KILLED, "failed", "accident"],
  ["SIGTERM", KILLED, "inactive", "leftover"],
  ["an error", EXITED, "failed", "accident"],
  ["its own stop command", EXITED, "inactive", "request"],
  ["umount", new Map(), "inactive", "request"],
])("the cause of an end by %s, with a job and without", (_, signal, active, cause) => {
  const [alone, stopped] = [running(), running()];
  for (const watch of [alone, stopped]) watch.changed(signal);
  expect(alone.see(9000, unit(active))?.cause).toBe(cause);
  stopped.jobEnded(100);
  // This answer was on its way when the job ended.
  stopped.see(90, unit("active"));
  expect(stopped.see(9000, unit(active))?.cause).toBe("request");
});

test.each([
  [EXITED, 10, "request"],
  [KILLED, 10, "accident"],
  [EXITED, AFTER_JOB_MS + 1, "accident"],
])("a unit that gives up right after a restart has not crashed: %#", (signal, afterMs, cause) => {
  const watch = running();
  watch.jobEnded(100);
  watch.see(101, unit("active"));
  watch.changed(signal);
  expect(watch.see(100 + afterMs, unit("failed"))?.cause).toBe(cause);
});

test("a unit that should be down is reported once it is up", () => {
  const watch = new UnitWatch("down");
  const states = [unit("inactive"), unit("activating", 3), unit("active"), unit("active")];
  expect(states.map((state) => watch.see(0, state)?.what)).toEqual([
    undefined,
    undefined,
    "db.service is active",
    undefined,
  ]);
});
