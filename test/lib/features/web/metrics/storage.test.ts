/** Tests the metrics of sbd and DRBD against what ha_cluster_exporter has printed for the same disks (storage.txt). */
import { expect, test } from "bun:test";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { StorageReading, StorageReadings } from "../../../../../lib/features/web/messages.ts";
import { storageMetrics } from "../../../../../lib/features/web/metrics/storage-metrics.ts";
import { seriesIn, seriesOf } from "./series.ts";

const file = (name: string) => readFileSync(join(import.meta.dir, name));
const done = (output: Uint8Array): StorageReading => {
  return { output: output.toBase64(), isDone: true, seconds: 0.01 };
};
const failed: StorageReading = { isDone: false, seconds: 0.01 };
/** A device that sbd has made with `-1 10 -4 20 create`: its first bytes, up to those that are 0. */
const header = new Uint8Array(4096);
header.set(Uint8Array.fromBase64("U0JEX1NCRF8C/wAAAAACAAAAAAoAAAACAAAAAQAAABQBn+jn"));
const readings = {
  sbd: [
    { device: "/dev/disk1", ...done(header) },
    { device: "/dev/disk2", ...done(new Uint8Array(4096)) },
    { device: "/nonexist", ...failed },
  ],
  drbd: {
    status: done(file("drbd.json")),
    splitBrains: [
      "drbd-split-brain-detected-split-0",
      "drbd-split-brain-detected-my-res-name-1",
      "other-file",
      "drbd-split-brain-detected-x",
    ],
  },
} satisfies StorageReadings;

test("every series of ha_cluster_exporter about sbd and DRBD is there, with its value, and no other", () => {
  const theirs = seriesIn(file("storage.txt").toString());
  expect(theirs.size).toBeGreaterThan(50);
  const ours = seriesOf(storageMetrics(readings).metrics);
  expect([...ours].sort()).toEqual([...theirs].sort());
});

test("without sbd and DRBD, there are no metrics about them", () => {
  expect(storageMetrics({})).toEqual({ metrics: [], parts: {} });
});

test("if DRBD does not answer, its last known state remains, and the scrape is marked as failed", () => {
  const late = { ...readings.drbd, status: { ...readings.drbd.status, isDone: false } };
  const { metrics, parts } = storageMetrics({ drbd: late });
  expect(seriesOf(metrics).size).toBeGreaterThan(50);
  expect(parts["drbd"]?.isDone).toBe(false);
});

test("a device of sbd that could be read once, but not now, is unhealthy", () => {
  const lost = { device: "/dev/disk1", ...done(header), isDone: false };
  const series = [...seriesOf(storageMetrics({ sbd: [lost] }).metrics).keys()];
  expect(series).toEqual(['ha_cluster_sbd_devices{device="/dev/disk1",status="unhealthy"}']);
});

test("output that is not a status has no metrics, and does no harm", () => {
  const texts = ["", "null", "{}", "[1]", '[{"devices":[null,{}],"connections":{}}]', "nonsense"];
  for (const text of texts) {
    const status = done(new TextEncoder().encode(text));
    const { metrics } = storageMetrics({ drbd: { status, splitBrains: [] } });
    expect(seriesOf(metrics).size).toBeLessThanOrEqual(1);
  }
});
