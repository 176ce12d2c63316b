/** An original corosync keeps getting pongs on its last link, although some of its pings or our answers are lost. */
import { expect, test } from "bun:test";
import { KnetLink } from "../../../../../lib/corosync/totem/transport/knet-link.ts";
import { Reader } from "../../../../../lib/wire/reader.ts";
import { Writer } from "../../../../../lib/wire/writer.ts";

const timers = { pingIntervalMs: 375, pingTimeoutMs: 750, pongCount: 2 };
const ORIGINAL = new Writer(16).i64(5000).i64(900_000_000).finish();
const PINGED_AT = 2000;

/** The peer pings once, and answers our pings until `deadAt`. Returns when each further pong is sent, and the time that it carries. */
function pongs({ stamp = ORIGINAL, isLast = true, deadAt = Infinity, untilMs = 600 }) {
  const link = new KnetLink(1, 0, timers, "ipv4", (bytes) => bytes);
  const sent = [];
  const runUntil = (from, end) => {
    for (let now = from; now < end; now = Math.max(now + 1, link.due)) {
      const packets = [];
      link.tick(now, 0, (packet) => packets.push(packet), isLast);
      for (const packet of packets) {
        if (packet.kind === "ping" && now < deadAt) link.onPong(now, packet);
        if (packet.kind !== "pong") continue;
        const reader = new Reader(packet.stamp);
        sent.push([now - PINGED_AT, reader.u64(), reader.u64() / 1e6]);
      }
    }
  };
  runUntil(0, PINGED_AT);
  link.onPing(PINGED_AT, { kind: "ping", nodeId: 2, link: 0, stamp, seq: 1, timed: 1 });
  runUntil(PINGED_AT, PINGED_AT + untilMs);
  return sent;
}

test("a pong is repeated three times in an interval, with the time that the peer's clock shows by then", () => {
  expect(pongs({})).toEqual([
    [125, 5001, 25],
    [250, 5001, 150],
    [375, 5001, 275],
    [500, 5001, 400],
  ]);
});

test("the repetitions end when the link goes down, so that a peer that we no longer hear learns of it", () => {
  const [lastMs] = pongs({ deadAt: PINGED_AT, untilMs: 10_000 }).at(-1);
  expect(lastMs).toBeLessThan(timers.pingTimeoutMs + timers.pingIntervalMs / 2);
});

test("nothing is repeated while there is another link to take", () => {
  expect(pongs({ isLast: false })).toEqual([]);
});

test.each([
  ["Quorate", new Writer(16).f64(1234.5).zeros(8).finish()],
  ["a big-endian host", new Writer(16, "big").i64(5000).i64(900_000_000).finish()],
  ["a 32-bit host", new Writer(16).u32(5000).u32(900_000_000).zeros(8).finish()],
])("nothing is repeated for the timestamp of %s", (_, stamp) => {
  expect(pongs({ stamp })).toEqual([]);
});
