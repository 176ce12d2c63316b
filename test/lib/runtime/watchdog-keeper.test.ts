/** The keeper feeds only during a lease. The device is a pipe; the machine's own is never opened. */
import { afterAll, expect, test } from "bun:test";
import { closeSync, constants, mkdtempSync, openSync, readSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { monotonicMs } from "../../../lib/runtime/clock.ts";
import { machineMs } from "../../../lib/runtime/ffi/machine-clock.ts";
import { WatchdogDevice } from "../../../lib/runtime/watchdog.ts";
import { WatchdogKeeper } from "../../../lib/runtime/watchdog-keeper.ts";

const folder = mkdtempSync(join(tmpdir(), "watchdog-keeper-"));
afterAll(() => rmSync(folder, { recursive: true }));
/** Without the priority of the real one. */
const module = join(import.meta.dir, "../../../lib/runtime/watchdog-keeper.ts");
const PROGRAM = [process.execPath, "-e", `await (await import("${module}")).serveLeases()`];

function pipe(name: string) {
  const path = join(folder, name);
  Bun.spawnSync(["mkfifo", path]);
  const end = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  const written = () => {
    const bytes = Buffer.alloc(100);
    try {
      return bytes.toString("latin1", 0, readSync(end, bytes));
    } catch {
      return "";
    }
  };
  return { device: new WatchdogDevice(path, 10, (_fd, seconds) => seconds), path, written };
}

test("a lease that has ended on its way feeds nothing, and the keeper ends with the manager, without disarming", async () => {
  const { path, written } = pipe("late");
  const fd = openSync(path, "w");
  const leases = [machineMs() - 1, machineMs() + 600_000, machineMs() - 1];
  const stdin = Buffer.from(`${leases.join("\n")}\n`);
  await Bun.spawn(PROGRAM, { stdio: [stdin, "ignore", "inherit", fd] }).exited;
  closeSync(fd);
  expect(written()).toBe("\0");
});

test("the first feed arms the watchdog at once, the keeper does the others, and a release disarms it", async () => {
  const { device, written } = pipe("whole");
  const warnings = [];
  const keeper = new WatchdogKeeper(device, (text) => warnings.push(text), PROGRAM);
  keeper.lease(undefined);
  expect(written()).toBe("\0");
  keeper.lease(monotonicMs() + 600_000);
  while (written() === "") await Bun.sleep(5);
  await keeper.release();
  expect([written(), warnings]).toEqual(["V", []]);
});

test("without a keeper the manager feeds the watchdog itself, but only during a lease", async () => {
  const { device, written } = pipe("lost");
  const warnings = [];
  const keeper = new WatchdogKeeper(device, (text) => warnings.push(text), [join(folder, "none")]);
  keeper.lease(monotonicMs() + 600_000);
  keeper.lease(monotonicMs() + 600_000);
  keeper.lease(monotonicMs() - 1);
  expect([written(), warnings.length]).toEqual(["\0\0", 1]);
  await keeper.release();
});
