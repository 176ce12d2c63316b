import { expect, test } from "bun:test";
import { otherSideMs } from "../../../lib/base/address-times.ts";
import { configOf } from "../../../lib/control/command/conf-file.ts";
import { printLike } from "../../../lib/corosync/conf/edit.ts";
import { parseConf } from "../../../lib/corosync/conf/tree.ts";
import {
  failoverSteps,
  failoverTimers,
  lossTimersOf,
  survivedPauseMs,
  totalMs,
  withFailover,
} from "../../../lib/corosync/failover.ts";
import { timersOf } from "../../../lib/corosync/settings.ts";
import { parseFailover, timersKeeping } from "../../../lib/features/join/command/failover.ts";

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

test("a time can have a fraction", () => {
  expect(["3", "2.5s", "2500ms", "1min"].map(parseFailover)).toEqual([3000, 2500, 2500, 60_000]);
  for (const text of ["", "fast", "-3s", "3x", "3000", "1e3"]) {
    expect(() => parseFailover(text)).toThrow("is not a time");
  }
});
