/** Where `quorate service` says that a service works. */
import { expect, test } from "bun:test";
import { serviceParts, servingNode } from "../../../../lib/pacemaker/status/services.ts";
import { readStatus } from "../../../../lib/pacemaker/status/status.ts";
import { cluster } from "../../pacemaker/scheduler/notation.ts";
import { NOW } from "../../pacemaker/scheduler/support.ts";

const PARTS = ["ip", "unit"].map((id) => `primitive ${id} Dummy meta quorate-service=www`);

test.each([
  ["run ip b; run unit b", "b"],
  ["run ip b", undefined],
  ["run ip b; run unit a", undefined],
  ["run ip a; run ip b; run unit a; run unit b", undefined],
  ["run ip b; run unit b; op unit_monitor_10000@b=1", undefined],
  ["run ip b; op unit_start_0@b=193", undefined],
  ["run ip b; run unit b; op unit_stop_0@b=193", undefined],
  ["clone units unit; run ip b; run unit b", "b"],
  ["clone units unit; run ip b; run unit a", undefined],
  ["primitive other Dummy meta quorate-service=mail; run ip b; run unit b", "b"],
])("%s: %p", (lines, expected) => {
  const doc = cluster(["nodes a b", ...PARTS, ...lines.split(";")].join("\n"));
  expect(servingNode(serviceParts(readStatus(doc, NOW), "www"))).toBe(expected);
});
