/** Tests the metrics: those of ha_cluster_exporter against what it has printed for the same cluster (exporter.txt), and our own. */
import { expect, test } from "bun:test";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parseXml } from "../../../../../lib/base/xml/parse.ts";
import {
  corosyncMetrics,
  pacemakerMetrics,
} from "../../../../../lib/features/web/metrics/exporter-metrics.ts";
import { type Metric, metricsText } from "../../../../../lib/features/web/metrics/exposition.ts";
import {
  fencingMetrics,
  historyMetrics,
} from "../../../../../lib/features/web/metrics/quorate-metrics.ts";
import { HistoryTally } from "../../../../../lib/features/web/metrics/tally.ts";
import type { RingFacts } from "../../../../../lib/features/web/ring.ts";
import { cibDoc } from "../../../../../lib/pacemaker/cib/document.ts";
import type { HistoryEntry } from "../../../../../lib/pacemaker/history/record.ts";
import { readStatus } from "../../../../../lib/pacemaker/status/status.ts";
import { clusterView } from "../../../../../lib/pacemaker/view/cluster-builder.ts";
import { seriesIn, seriesOf } from "./series.ts";

const file = (name: string) => readFileSync(join(import.meta.dir, name), "utf8");
/** When the cluster was in this state. */
const NOW = 1798053461;
const doc = cibDoc(parseXml(file("cib.xml"), "cib.xml"));
const view = clusterView(readStatus(doc, NOW));

test("every series of ha_cluster_exporter is there, with its value", () => {
  const ours = seriesOf(pacemakerMetrics(view, doc));
  const theirs = [...seriesIn(file("exporter.txt"))];
  expect(theirs.length).toBeGreaterThan(100);
  expect(theirs.filter(([series, value]) => ours.get(series) !== value)).toEqual([]);
});

test("what the exporter does not know: members of cloned groups, and maintenance of the whole cluster", () => {
  const theirs = seriesIn(file("exporter.txt"));
  const more = [...seriesOf(pacemakerMetrics(view, doc)).keys()].filter((key) => !theirs.has(key));
  const isKnown = (key: string) => /clone="cg-clone",group="cg"|maintenance_mode/.test(key);
  expect(more.filter((key) => !isKnown(key))).toEqual([]);
  expect(more.length).toBeGreaterThan(0);
});

test("values of attributes whose names are secret are masked", () => {
  const attributes = [{ name: "db-password", value: "hunter2", expected: undefined }];
  const text = metricsText(
    pacemakerMetrics({ ...view, attributes: [{ node: "server6", attributes }] }, doc),
    "text",
  );
  expect(text).toContain("db-password");
  expect(text).not.toContain("hunter2");
});

const ring: RingFacts = {
  at: 0,
  quorum: { isQuorate: true, ringId: "6.d", votes: 2, needed: 2, expected: 3, highestExpected: 3 },
  counters: { retransmits: 3, tokensLost: 1, tokenMs: 5 },
  nodes: [
    { id: 6, name: "server6", isMember: true, isLocal: true, votes: 1, links: [] },
    {
      id: 7,
      name: "server7",
      isMember: true,
      isLocal: false,
      votes: 1,
      links: [
        { number: 0, isConnected: true, address: "10.0.0.6", recentMs: [] },
        { number: 1, isConnected: false, address: "10.0.1.6", recentMs: [] },
      ],
    },
    { id: 8, name: "server8", isMember: false, isLocal: false, votes: 1, links: [] },
  ],
};

test("a broken network is a faulty ring, and only members have votes", () => {
  const series = seriesOf(corosyncMetrics(ring));
  const label = (number: number) => `address="10.0.${number}.6",node_id="6",number="${number}"`;
  expect(series.get(`ha_cluster_corosync_rings{${label(0)},ring_id="6.d"}`)).toBe(1);
  expect(series.get(`ha_cluster_corosync_rings{${label(1)},ring_id="6.d"}`)).toBe(0);
  expect(series.get("ha_cluster_corosync_ring_errors{}")).toBe(1);
  expect([...series.keys()].filter((key) => key.includes("member_votes"))).toHaveLength(2);
});

test("texts in labels cannot end their line", () => {
  const samples = [{ labels: { text: 'a "b"\n\\' }, value: 1 }];
  const text = metricsText([{ name: "m", type: "gauge", help: "a\nb", samples }], "text");
  expect(text).toBe('# HELP m a\\nb\n# TYPE m gauge\nm{text="a \\"b\\"\\n\\\\"} 1\n');
});

test("in OpenMetrics, counters are named without their ending", () => {
  const metric: Metric = { name: "m_total", type: "counter", help: "", samples: [{ value: 1 }] };
  expect(metricsText([metric], "openmetrics")).toBe("# HELP m \n# TYPE m counter\nm_total 1\n");
});

const plan = (at: number, cause: string, ...steps: readonly string[]): HistoryEntry => {
  return { kind: "plan", id: `p${at}`, at, node: "server6", number: at, cause, steps };
};
const lost: HistoryEntry = {
  kind: "members",
  id: "m",
  at: 1,
  members: ["a"],
  joined: [],
  left: [],
  lost: ["b"],
  controller: "a",
};

test("a failover is what the cluster does by itself: not what a person has changed, and not the first start", () => {
  const failoverIn = (...entries: readonly HistoryEntry[]) => {
    const tally = new HistoryTally();
    tally.add(entries, true);
    return tally.lastFailoverAt;
  };
  expect(failoverIn(plan(5, "a new membership", "Move       web  ( b -> a )"))).toBe(5);
  expect(failoverIn(plan(5, "configuration 0.7", "Move       web  ( b -> a )"))).toBeUndefined();
  expect(failoverIn(plan(5, "a new membership", "Start      web  ( a )"))).toBeUndefined();
  expect(failoverIn(lost, plan(5, "a new membership", "Start      web  ( a )"))).toBe(5);
});

test("counters begin at zero and leave out what happened before; a disk is in trouble until it is repaired", () => {
  const tally = new HistoryTally();
  const end = { kind: "plan-end", node: "a", number: 1, isComplete: true } as const;
  const node = { kind: "node", node: "a" } as const;
  tally.add([{ ...end, id: "1", at: 1, durationMs: 700 }], false);
  tally.add([{ ...node, id: "2", at: 2, event: "disk-trouble" }], false);
  const before = seriesOf(historyMetrics(tally, ["a", "b"], 10_000));
  const bucket = (le: string) =>
    `quorate_transition_duration_seconds_bucket{le="${le}",result="complete"}`;
  expect(before.get(bucket("+Inf"))).toBe(0);
  expect(before.get("quorate_last_transition_duration_seconds{}")).toBe(0.7);
  expect(before.get('quorate_disk_trouble{node="a"}')).toBe(1);
  expect(before.get('quorate_disk_trouble{node="b"}')).toBe(0);
  tally.add([{ ...end, id: "3", at: 3, durationMs: 700 }], true);
  tally.add([{ ...node, id: "4", at: 4, event: "disk-repaired" }], true);
  const after = seriesOf(historyMetrics(tally, ["a", "b"], 10_000));
  expect([after.get(bucket("0.5")), after.get(bucket("1"))]).toEqual([0, 1]);
  expect(after.get('quorate_disk_trouble{node="a"}')).toBe(0);
});

test("the check of a fence device that goes on is as old as its interval, and ages when the device has stopped", () => {
  const age = (active: boolean) => {
    const resources = view.resources.map((r) => (r.id === "fence" ? { ...r, active } : r));
    const series = seriesOf(fencingMetrics({ ...view, resources }));
    return series.get('quorate_fence_device_check_age_seconds{device="fence"}');
  };
  expect(age(true)).toBe(20);
  expect(age(false)).toBeGreaterThan(100);
});
