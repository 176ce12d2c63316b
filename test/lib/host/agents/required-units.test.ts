/** For which guarded mounts a start waits. The test answers for systemd; long/related-units.test.ts has the real one. */
import { afterAll, expect, test } from "bun:test";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { UnitRunner } from "../../../../lib/host/agents/units.ts";
import { unitState } from "../../../../lib/pacemaker/systemd/state.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-guard-"));
const guard = join(folder, "40-quorate-guard.conf");
writeFileSync(guard, `[Unit]\nConditionPathExists=${folder}/%n\n`);
afterAll(() => rmSync(folder, { recursive: true }));

const CLOSED = { DropInPaths: [guard] };

/** Returns the unit for which the start of app.service waits. All units are down. */
async function awaited(units) {
  const seen = (Id) => {
    const properties = { Id, LoadState: "loaded", ActiveState: "inactive", Job: [0], ...units[Id] };
    const state = unitState(new Map(Object.entries(properties)));
    return { kind: "seen", state, override: new Map(), survivors: 0 };
  };
  const runner = Object.assign(new UnitRunner(), { lookAtOne: async (unit) => seen(unit) });
  return (await runner.withSkipped(seen("app.service"))).skipped;
}

test("a start waits for a guarded mount that it requires", async () => {
  const units = { "app.service": { Requires: ["srv.mount"] }, "srv.mount": CLOSED };
  expect(await awaited(units)).toBe("srv.mount");
});

test("it waits for a mount even if that requires it too", async () => {
  const mount = { ...CLOSED, BindsTo: ["app.service"] };
  const units = { "app.service": { Requires: ["srv.mount"] }, "srv.mount": mount };
  expect(await awaited(units)).toBe("srv.mount");
});

test("it does not wait for a guarded service, which may come later in its group", async () => {
  const units = { "app.service": { Requires: ["php.service"] }, "php.service": CLOSED };
  expect(await awaited(units)).toBeUndefined();
});

const whole = { Wants: ["db@one.service"], ConsistsOf: ["db@one.service"] };

test("it does not wait for a part that is only wanted, and that the cluster runs elsewhere", async () => {
  const parts = { "db@one.service": { ...CLOSED, Requires: ["srv.mount"] }, "srv.mount": CLOSED };
  expect(await awaited({ ...parts, "app.service": whole })).toBeUndefined();
  const app = { Requires: ["db.service"] };
  expect(await awaited({ ...parts, "app.service": app, "db.service": whole })).toBeUndefined();
});

test("it waits for the mount of a part that starts with it", async () => {
  const parts = { "db@one.service": { Requires: ["srv.mount"] }, "srv.mount": CLOSED };
  expect(await awaited({ ...parts, "app.service": whole })).toBe("srv.mount");
});
