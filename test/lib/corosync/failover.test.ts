import { expect, test } from "bun:test";
import { otherSideMs } from "../../../lib/base/address-times.ts";
import { printLike } from "../../../lib/corosync/conf/edit.ts";
import { parseConf } from "../../../lib/corosync/conf/tree.ts";
import {
  defaultTimers,
  deviceEntries,
  failoverSteps,
  failoverTimers,
  gradualTimers,
  hasLongConsensus,
  lossTimersOf,
  survivedPauseMs,
  totalMs,
  withFailover,
} from "../../../lib/corosync/failover.ts";
import { patienceMs } from "../../../lib/corosync/ring-watch.ts";
import { timersOf } from "../../../lib/corosync/settings.ts";
import { parseFailover, timersKeeping } from "../../../lib/features/join/command/failover.ts";
import { configOf } from "../../../lib/host/conf-file.ts";
import { shortestWait } from "../../../lib/pacemaker/manager/node/fencer/self-fencing.ts";
import fc from "../../property.ts";

const DEVICE = "device {\nmodel: net\nvotes: 1\nnet {\nhost: q\n}\n}";
const read = (text: string) => configOf({ path: "corosync.conf", text });
function conf(nodes: number, quorum = "", totem = ""): string {
  const list = Array.from(
    { length: nodes },
    (_, at) => `node {\nnodeid: ${at + 1}\nring0_addr: 10.0.0.${at + 1}\n}`,
  );
  return `totem {\nversion: 2\n${totem}\n}\nnodelist {\n${list.join("\n")}\n}
quorum {\nprovider: corosync_votequorum\n${quorum}\n}\n`;
}

const TUNED = `token: 10000\nconsensus: 12000\nhold: 900\ntoken_retransmit: 2000\njoin: 60
token_retransmits_before_loss_const: 10\ninterface {\nknet_ping_interval: 2000\nknet_ping_timeout: 5000\n}`;
const files = [conf(1), conf(3), conf(16), conf(2, DEVICE), conf(2, DEVICE, TUNED)];

test.each([0, 2500, 3000, 4321, 10_000, 600_000])(
  "the written file keeps %d ms, or the least time",
  (ms) => {
    for (const text of files) {
      const timers = failoverTimers(read(text), ms);
      const config = read(printLike(text, withFailover(parseConf(text).children, timers)));
      const takesMs = totalMs(failoverSteps(lossTimersOf(config), timers.takeoverDelayMs));
      expect(config.totem.failover).toBe(Math.max(ms, failoverTimers(config, 0).failoverMs));
      expect(takesMs).toBeLessThanOrEqual(timers.failoverMs);
      expect(takesMs).toBeGreaterThan(timers.failoverMs - 50);
      expect(timers.takeoverDelayMs).toBe(otherSideMs(timersOf(config)));
      expect(survivedPauseMs(config)).toBeGreaterThan(timersOf(config).tokenMs);
    }
  },
);

test("the timers of 3 s are the same for any number of nodes, and with a device", () => {
  for (const text of files.slice(0, 4)) {
    const { config, takeoverDelayMs } = failoverTimers(read(text), 3000);
    expect([config.totem.token, config.totem.consensus, takeoverDelayMs]).toEqual([530, 1060, 970]);
  }
});

test("each further address of a group takes 0.7 s of the time", () => {
  const keeping = (ms: number) => timersKeeping(read(conf(3)), ms, undefined, 12);
  expect(() => keeping(3000)).toThrow("with 12 addresses in one group; the least time is 9.7s");
  const { config, takeoverDelayMs } = keeping(10_700);
  expect([config.totem.token, takeoverDelayMs]).toEqual([530, 970]);
});

test("the least times", () => {
  const least = (text: string, guard?) => failoverTimers(read(text), 1, guard).failoverMs;
  expect([least(conf(3)), least(conf(2, DEVICE)), least(conf(3), () => 10_000)]).toEqual([
    2000, 2600, 13_400,
  ]);
});

test("with its default timeout, a device takes 12 s, whatever the token timeout is", () => {
  expect(totalMs(failoverSteps(lossTimersOf(read(conf(2, DEVICE, "token: 700"))), 700))).toBe(
    13_100,
  );
});

const timeOf = (config) =>
  totalMs(failoverSteps(lossTimersOf(config), otherSideMs(timersOf(config))));
const written = (text: string, timers) =>
  printLike(text, withFailover(parseConf(text).children, timers));

test("the default timers take 8.6 s and survive a pause of 4.5 s, whatever the file had", () => {
  for (const former of [...files, conf(32)]) {
    const derived = written(former, failoverTimers(read(former), 30_000));
    for (const text of [former, derived]) {
      const config = read(written(text, defaultTimers(read(text))));
      expect(config.totem).toMatchObject({ token: 1500, token_coefficient: 0, consensus: 4500 });
      expect([config.totem.failover, config.totem.hold]).toEqual([undefined, undefined]);
      expect(timeOf(config)).toBeWithin(8300, 8601);
      expect(survivedPauseMs(config)).toBeWithin(4450, 4700);
    }
  }
});

test("no time survives a shorter pause than the default timers or a shorter time do", async () => {
  const times = fc.oneof(fc.integer({ min: 0, max: 12_000 }), fc.integer({ min: 0, max: 90_000 }));
  const guards = fc.constantFrom(
    undefined,
    () => 30_000,
    (lossMs) => 6000 + 1.25 * lossMs,
  );
  await fc.assert(
    fc.property(fc.constantFrom(...files), guards, times, times, (text, guard, ms, moreMs) => {
      const pauseWith = (wantedMs: number) =>
        survivedPauseMs(failoverTimers(read(text), wantedMs, guard).config);
      const { config, takeoverDelayMs } = defaultTimers(read(text));
      const waitMs = Math.max(takeoverDelayMs, guard?.(6000) ?? 0);
      const defaultMs = totalMs(failoverSteps(lossTimersOf(config), waitMs));
      expect(pauseWith(defaultMs)).toBeGreaterThanOrEqual(survivedPauseMs(config));
      expect(pauseWith(defaultMs + ms)).toBeGreaterThanOrEqual(survivedPauseMs(config));
      // The timers are rounded to whole milliseconds, each on its own.
      expect(pauseWith(ms + moreMs)).toBeGreaterThanOrEqual(pauseWith(ms) - 2);
    }),
  );
});

test.each([
  [7000, [1490, 2980], [1490, 2980]],
  [8600, [1510, 4530], [1870, 3740]],
  [30_000, [5630, 16_890], [6980, 13_960]],
])("%d ms give %j, and %j with a consensus of two token timeouts", (ms, patient, short) => {
  const waits = (keepsTwoTokens: boolean) => {
    const { totem } = failoverTimers(read(conf(3)), ms, undefined, 1, keepsTwoTokens).config;
    return [totem.token, totem.consensus];
  };
  expect([waits(false), waits(true)]).toEqual([patient, short]);
});

test("beside watchdogs, a node that misses a step gives up before the others have waited for it", () => {
  for (const former of [conf(3), conf(16), conf(32), conf(3, "", "token: 1000")].map(read)) {
    for (const target of [defaultTimers(former), failoverTimers(former, 90_000)]) {
      const steps = gradualTimers(lossTimersOf(former), target);
      const row = [former, ...steps.map(({ config }) => config)].map(timersOf);
      const pairs = row.slice(1).flatMap((next, at) => [
        [row[at], next],
        [next, row[at]],
      ]);
      for (const [cutOff, others] of pairs) {
        const lossMs = others.tokenMs + others.consensusMs;
        const waitedMs = lossMs + shortestWait({ timeoutMs: 0, lateMs: 0 }, lossMs);
        expect(cutOff.holdMs + patienceMs(cutOff)).toBeLessThan(waitedMs);
      }
      expect(steps.at(-1)).toBe(target);
      expect(steps.slice(0, -1).some(({ config }) => hasLongConsensus(config))).toBe(false);
    }
  }
});

test.each([
  ["", {}],
  ["consensus: 9000", {}],
  [
    "token: 1500\ntoken_coefficient: 0\nconsensus: 4500",
    { timeout: "5000", sync_timeout: "12000" },
  ],
])("a device that comes to %j gets %j", (totem, entries) => {
  expect(deviceEntries(read(conf(2, "", totem)))).toEqual(entries);
});

test("a time can have a fraction", () => {
  expect(["3", "2.5s", "2500ms", "1min"].map(parseFailover)).toEqual([3000, 2500, 2500, 60_000]);
  for (const text of ["", "fast", "-3s", "3x", "3000", "1e3"]) {
    expect(() => parseFailover(text)).toThrow("is not a time");
  }
});
