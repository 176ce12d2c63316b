/** A real systemd cannot be held between its reload and the start job, so the test answers for it. */
import { expect, test } from "bun:test";
import { UnitRunner } from "../../../../lib/host/agents/units.ts";
import { unitState } from "../../../../lib/pacemaker/systemd/state.ts";

const UNIT = "mariadb.service";
const DOWN = { Id: UNIT, LoadState: "loaded", ActiveState: "inactive", Job: [0] };

test("a unit keeps its override while it is started under an alias", async () => {
  const state = unitState(new Map(Object.entries(DOWN)));
  const seen = { kind: "seen", state, override: new Map([["file", "text"]]), survivors: 0 };
  const reloading = Promise.withResolvers();
  const runner = Object.assign(new UnitRunner(), {
    look: async () => seen,
    async answer(_unit, { kind, files }) {
      if (kind === "look") return seen;
      if (files.size === 0) return { kind: "accepted" };
      reloading.resolve();
      return await Promise.withResolvers().promise;
    },
  });
  const start = runner.run({
    unit: "mysql.service",
    action: "start",
    timeoutMs: 60_000,
    isUnmanaged: false,
    liftsLater: false,
  });
  await reloading.promise;
  expect(await runner.liftUnused(UNIT)).toBe(false);
  start.kill();
  await start.done;
  expect(await runner.liftUnused(UNIT)).toBe(true);
});
