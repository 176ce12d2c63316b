import { expect, test } from "bun:test";
import { unitState } from "../../../../lib/pacemaker/systemd/state.ts";
import { AFTER_JOB_MS, UnitWatch } from "../../../../lib/pacemaker/systemd/watch.ts";

const unit = (active: string, job = 0) =>
  unitState(new Map(Object.entries({ Id: "db.service", ActiveState: active, Job: [job, "/"] })));

test("a unit is reported once each time that it is down", () => {
  const watch = new UnitWatch();
  const states = ["active", "deactivating", "failed", "inactive", "active", "inactive"];
  expect(states.map((active) => watch.see(0, unit(active)).what)).toEqual([
    ...[undefined, undefined, "db.service is failed"],
    ...[undefined, undefined, "db.service is inactive"],
  ]);
});

test("a restart or a reload is not reported", () => {
  const watch = new UnitWatch();
  for (const state of [unit("reloading", 4), unit("inactive", 5), unit("activating")]) {
    expect(watch.see(0, state)).toEqual({ kind: "nothing" });
  }
});

test("after a job, a start may still follow", () => {
  const watch = new UnitWatch();
  watch.jobEnded(1000);
  const delayMs = AFTER_JOB_MS - 100;
  expect(watch.see(1100, unit("inactive"))).toEqual({ kind: "look-again", delayMs });
  expect(watch.see(1100 + delayMs, unit("inactive")).kind).toBe("down");
});

test("only a job that leaves the unit down counts as a request", () => {
  const [stopped, reloaded] = [new UnitWatch(), new UnitWatch()];
  stopped.jobEnded(0);
  expect(stopped.see(9000, unit("inactive"))).toMatchObject({ kind: "down", isOnRequest: true });
  reloaded.jobEnded(0);
  reloaded.see(1, unit("active"));
  expect(reloaded.see(2, unit("failed"))).toMatchObject({ kind: "down", isOnRequest: false });
});
