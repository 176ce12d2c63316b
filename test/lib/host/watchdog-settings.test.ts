/** Whether sbd or the manager feeds the watchdog, depending on their settings. */

import { expect, test } from "bun:test";
import {
  sbdTimeoutMs,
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
  ["watch", { SBD_WATCHDOG_TIMEOUT: "2min" }, 120_000],
  ["watch", { SBD_WATCHDOG_TIMEOUT: "30x" }, undefined],
  ["-1 40s watch", {}, undefined],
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

// Debian 12's sbd has given its watchdog these timeouts.
test.each([
  ["30s", 30],
  ["25 s", 25],
  ["2m", 120],
  ["20min", 1200],
  ["1h", 3600],
  ["90000ms", 90],
  ["30.9", 30],
  ["040", 40],
])("SBD_WATCHDOG_TIMEOUT=%s means %i s", (text, seconds) => {
  const env = { SBD_WATCHDOG_DEV: "/dev/watchdog", SBD_WATCHDOG_TIMEOUT: text };
  const read = [
    watchdogSettings(env)?.timeoutMs,
    spareSettings({}, env)?.timeoutMs,
    sbdTimeoutMs(env),
    startingSbdMs(["watch"], env),
  ];
  expect(read).toEqual(Array(4).fill(1000 * seconds));
});

test.each([
  ["1e2", 100],
  ["30x", 10],
  ["500ms", 10],
  ["0", 10],
  ["-3", 10],
])(
  "SBD_WATCHDOG_TIMEOUT=%s, with which the original does not start, means %i s as in 0.6.0",
  (text, seconds) => {
    const env = { SBD_WATCHDOG_DEV: "/dev/watchdog", SBD_WATCHDOG_TIMEOUT: text };
    expect(watchdogSettings(env)?.timeoutMs).toBe(1000 * seconds);
  },
);
