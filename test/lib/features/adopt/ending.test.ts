/** What lets the pause of `quorate adopt` end after a reboot, and what does not. */
import { expect, test } from "bun:test";
import { parseXml } from "../../../../lib/base/xml/parse.ts";
import { writeXml } from "../../../../lib/base/xml/write.ts";
import { keptAttributes } from "../../../../lib/control/kept-attributes.ts";
import { statusOf } from "../../../../lib/features/adopt/checks.ts";
import {
  endObstacles,
  isOver,
  survivingAttributes,
} from "../../../../lib/features/adopt/ending.ts";
import { pause } from "../../../../lib/features/adopt/pause.ts";
import { runningServices } from "../../../../lib/features/adopt/running.ts";
import { cluster } from "../../pacemaker/scheduler/notation.ts";

const NOW = 1_700_000_100;
const CONFIGURATION = `
  nodes a b
  transient a master-S=5
  primitive A ocf:pacemaker:Dummy
  primitive B ocf:pacemaker:Dummy
  primitive S ocf:pacemaker:Stateful
  ms M S
  order first Mandatory: B A
`;
const cib = (...lines) =>
  parseXml(
    writeXml(cluster([CONFIGURATION, ...lines].join("\n")).root).replaceAll(
      '"options',
      '"cib-bootstrap-options',
    ),
  );
const ON_A = ["run A a", "run S a"];
const before = cib(...ON_A, "run B b", "run S b promoted", "transient b master-S=10");
const bootsAfter = (...rebooted) =>
  ["a", "b"].map((node) => ({ node, bootId: rebooted.includes(node) ? "new" : "old" }));
const record = {
  services: runningServices(statusOf(before, NOW)),
  attributes: keptAttributes(before),
  boots: bootsAfter(),
};
const obstacles = (lines, boots, kept = record, isRecovery = false) =>
  endObstacles(pause(cib(...lines), kept), NOW, kept, boots, { goal: "quorate", isRecovery });

test("what has ended with a reboot does not keep the pause, even if others depend on it", () => {
  expect(obstacles(ON_A, bootsAfter("b"))).toEqual([]);
  expect(obstacles([...ON_A, "run S b"], bootsAfter("b"))).toEqual([]);
  expect(obstacles([], bootsAfter("a", "b"))).toEqual([]);
});

test("a service that is not found on a node without a known reboot keeps it", () => {
  const missing = "B ran on b, and does not run there now";
  expect(obstacles(ON_A, bootsAfter())).toContain(missing);
  expect(obstacles(ON_A, bootsAfter("a"))).toContain(missing);
  // As with release 0.1.0, which reports and records no boots.
  expect(obstacles(ON_A, [])).toContain(missing);
  expect(obstacles(ON_A, bootsAfter("b"), { ...record, boots: undefined })).toContain(missing);
});

test("a second copy or a new promotion on a rebooted node keeps it, even with --recover", () => {
  const twice = [...ON_A, "run A b"];
  expect(obstacles(twice, bootsAfter("b"))[0]).toBe("A runs on b, where it did not run before");
  expect(obstacles(twice, bootsAfter("b"), record, true)[0]).toMatch(/the cluster would .*stop A/);
  expect(obstacles(["run S a promoted"], bootsAfter("a", "b"))[0]).toBe(
    "S on a was not promoted, and now it is",
  );
});

test("a rebooted node does not get its promotion score back", () => {
  expect(survivingAttributes(record, bootsAfter("b"), statusOf(before, NOW))).toEqual([
    { node: "a", name: "master-S", value: "5" },
  ]);
});

test("a change is only known to be over if all nodes are there and have no record", () => {
  const roots = [before, pause(before, record), cib("state b offline")];
  expect(roots.map((root) => isOver(root, NOW))).toEqual([true, false, false]);
});
