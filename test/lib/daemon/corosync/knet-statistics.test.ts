/** Tests the counters of knet's links. */
import { expect, test } from "bun:test";
import { KnetStatistics } from "../../../../lib/daemon/corosync/knet-statistics.ts";

const PONG = 0x82;

/** Returns the answer of node 2 to a ping that was sent at `sentMs`. */
function pong(sentMs: number): Uint8Array {
  const data = new Uint8Array(64);
  data.set([1, PONG, 0, 2]);
  new DataView(data.buffer).setFloat64(7, sentMs, true);
  return data;
}

test.each([
  [32, 48],
  [2048, 3],
])(
  "with knet_ping_precision %d, 100 slow answers raise the average latency to %d ms",
  (precision, ms) => {
    const statistics = new KnetStatistics(() => false);
    const link = { link: 0, peers: new Map([[2, undefined]]) };
    statistics.use([link], 1, () => precision);
    for (let i = 0; i < 10_000; i++) statistics.received(1, 0, pong(0), 64);
    for (let i = 0; i < 100; i++) statistics.received(50, 0, pong(0), 64);
    const row = { nodeId: 2, link: 0, connected: true, mtu: 1400 };
    const found = statistics.values([row]).get("knet.node2.link0.latency_ave");
    expect(Math.round(Number(found?.value) / 1000)).toBe(ms);
  },
);
