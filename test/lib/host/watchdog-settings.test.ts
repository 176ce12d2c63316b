/** Whether sbd or the manager feeds the watchdog, depending on their settings. */

import { expect, test } from "bun:test";
import {
  spareSettings,
  startingSbdMs,
  watchdogSettings,
} from "../../../lib/host/watchdog-settings.ts";

test("the manager opens a watchdog only if one is configured for it", () => {
  expect(watchdogSettings({})).toBeUndefined();
  expect(watchdogSettings({ SBD_WATCHDOG_TIMEOUT: "5" })).toBeUndefined();
  expect(watchdogSettings({ SBD_WATCHDOG_DEV: "/dev/null" })).toBeUndefined();
  const own = { keeper: "manager", timeoutMs: 10_000, device: "/dev/watchdog" } as const;
  expect(watchdogSettings({ SBD_WATCHDOG_DEV: "/dev/watchdog" })).toEqual(own);
  const env = { SBD_WATCHDOG_DEV: "/dev/watchdog", SBD_WATCHDOG_TIMEOUT: "15" };
  expect(watchdogSettings(env)).toEqual({ ...own, timeoutMs: 15_000 });
});

test("sbd has its own timeout; if it watches disks, it keeps nodes without quorum alive", () => {
  const env = { SBD_WATCHDOG_DEV: "/dev/watchdog" };
  expect(watchdogSettings(env, { mode: "watchdog", timeoutMs: 7000 })).toEqual({
    keeper: "sbd",
    timeoutMs: 7000,
    device: undefined,
  });
  expect(watchdogSettings(env, { mode: "watchdog", timeoutMs: undefined })).toBeUndefined();
  expect(watchdogSettings(env, { mode: "disks", timeoutMs: 7000 })).toBeUndefined();
});

test.each([
  ["watch", {}, 5000],
  ["-W -P -p /run/sbd.pid watch", { SBD_WATCHDOG_TIMEOUT: "90" }, 90_000],
  ["-1 70 watch", { SBD_WATCHDOG_TIMEOUT: "90" }, 70_000],
  ["-P170 watch", {}, 70_000],
  ["watch", { SBD_WATCHDOG_TIMEOUT: "2min" }, undefined],
  ["watch", { SBD_WATCHDOG_DEV: "/dev/null" }, undefined],
  ["-w /dev/null watch", {}, undefined],
  ["-WW watch", {}, undefined],
  ["-T watch", {}, undefined],
  ["-d /dev/sdb watch", {}, undefined],
  ["watch", { SBD_DEVICE: "/dev/sdb" }, undefined],
])("sbd %s with %j is going to set %p ms", (line, env, ms) => {
  expect(startingSbdMs(line.split(" "), env)).toBe(ms);
});

test("the settings of an sbd without disks name a spare watchdog", () => {
  const sbd = { SBD_WATCHDOG_DEV: "/dev/watchdog1", SBD_WATCHDOG_TIMEOUT: "7" };
  const spare = { keeper: "manager", timeoutMs: 7000, device: "/dev/watchdog1" };
  expect(spareSettings({}, sbd)).toEqual(spare);
  expect(spareSettings({}, { SBD_PACEMAKER: "yes" })?.device).toBe("/dev/watchdog");
  expect(spareSettings({}, {})).toBeUndefined();
  expect(spareSettings({}, { ...sbd, SBD_DEVICE: "/dev/sdb" })).toBeUndefined();
  expect(spareSettings({}, { SBD_WATCHDOG_DEV: "/dev/null" })).toBeUndefined();
  expect(spareSettings({ SBD_WATCHDOG_DEV: "/dev/null" }, sbd)).toBeUndefined();
});
