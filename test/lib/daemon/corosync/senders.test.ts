/** What corosync keeps about other hosts for a diagnosis has a fixed bound. */
import { expect, test } from "bun:test";
import { LinkOutages } from "../../../../lib/daemon/corosync/link-outages.ts";
import { Senders } from "../../../../lib/daemon/corosync/senders.ts";
import { parseOutages, parseSender } from "../../../../lib/wire/ring-observations.ts";

const clock = { ms: 0 };
const now = () => clock.ms;
const NODES = [{ links: ["10.0.0.2", "fe80::2%eth0"] }];
const kept = (senders) =>
  new Map(
    senders
      .values()
      .flatMap(([key, { value }]) =>
        key.includes(".sender.") ? [[key.split(".sender.")[1], parseSender(value)]] : [],
      ),
  );
const forged = (count) => Array.from({ length: count }, (_, at) => `11.0.${at >> 8}.${at & 255}`);

test("a flood neither grows the table nor displaces a node", () => {
  const senders = new Senders(NODES, now);
  for (const address of forged(5000)) senders.refused(address, "sealed");
  expect(kept(senders).size).toBe(0);
  for (const address of forged(5000)) senders.called(address, 2);
  senders.refused("fe80::2", "sealed");
  expect(kept(senders).size).toBe(33);
  expect(kept(senders).get("fe80::2")).toEqual({ kind: "sealed", count: 1, agoMs: 0 });
});

test("without a nodelist, old senders give their places to new ones", () => {
  const senders = new Senders([], now);
  for (const address of forged(100)) senders.refused(address, "sealed");
  clock.ms += 31_000;
  senders.refused("10.0.0.2", "sealed");
  expect([...kept(senders).keys()]).toEqual(["10.0.0.2"]);
});

test("an answer is remembered beside later pings", () => {
  const senders = new Senders(NODES, now);
  senders.called("10.0.0.2", 2, 5405, true);
  clock.ms += 500;
  senders.called("10.0.0.2", 2, 5405);
  expect(kept(senders).get("10.0.0.2")).toEqual({
    kind: "call",
    nodeId: 2,
    port: 5405,
    count: 2,
    agoMs: 0,
    answeredAgoMs: 500,
  });
});

test("only the last outages are kept, and a restart of the other node is none", () => {
  const outages = new LinkOutages(now);
  const play = (meanwhile = () => {}) => {
    outages.changed(2, 0, false);
    clock.ms += 4000;
    meanwhile();
    outages.changed(2, 0, true);
  };
  play(() => outages.restarted(2));
  expect(outages.values()).toEqual([]);
  for (let turn = 0; turn < 500; turn++) play();
  const all = parseOutages(outages.values()[0][1].value);
  expect([all.length, all[0]]).toEqual([100, { nodeId: 2, link: 0, agoMs: 4000, ms: 4000 }]);
});
