/** The pause of a cluster, what is compared before it ends, and what speaks against beginning it. */
import { describe, expect, test } from "bun:test";
import { parseXml } from "../../../../lib/base/xml/parse.ts";
import { writeXml } from "../../../../lib/base/xml/write.ts";
import { keptAttributes } from "../../../../lib/control/kept-attributes.ts";
import {
  clusterObstacles,
  plannedChanges,
  statusOf,
} from "../../../../lib/features/adopt/checks.ts";
import { decodeAdoption, encodeAdoption } from "../../../../lib/features/adopt/messages.ts";
import type { NodeReport } from "../../../../lib/features/adopt/model.ts";
import { nextStep } from "../../../../lib/features/adopt/next-step.ts";
import { isPaused, pause, pauseRecord, resume } from "../../../../lib/features/adopt/pause.ts";
import { compareServices, runningServices } from "../../../../lib/features/adopt/running.ts";
import { hasRecord } from "../../../../lib/pacemaker/cib/adoption-mark.ts";
import { rawClusterOption, withClusterOption } from "../../../../lib/pacemaker/cib/properties.ts";
import { cluster } from "../../pacemaker/scheduler/notation.ts";

const NOW = 1_700_000_100;
const SERVICES = `
  nodes a b
  transient a master-S=10
  transient b #feature-set=3.16.1 #node-unfenced=5 #health-disk=red
  primitive A ocf:pacemaker:Dummy
  primitive S ocf:pacemaker:Stateful
  ms M S
  run A b
  run S a promoted
  run S b
`;
/** Real clusters always have this set, and its options come first. */
const text = writeXml(cluster(SERVICES).root).replaceAll('"options', '"cib-bootstrap-options');
const root = parseXml(text);
const record = {
  services: runningServices(statusOf(root, NOW)),
  attributes: keptAttributes(root),
};

describe("a pause", () => {
  test("leaves the services alone, and its end restores every setting", () => {
    for (const before of [
      root,
      withClusterOption(root, "stonith-enabled", "true"),
      withClusterOption(root, "fencing-enabled", "true"),
      withClusterOption(root, "fencing-enabled", "false"),
      withClusterOption(root, "maintenance-mode", "true"),
      withClusterOption(root, "maintenance-mode", "false"),
    ]) {
      const paused = pause(before, record);
      expect(isPaused(paused)).toBe(true);
      expect(statusOf(paused, NOW).options.fencingEnabled).toBe(false);
      expect(plannedChanges(paused, NOW)).toEqual([]);
      expect(writeXml(resume(paused))).toBe(writeXml(before));
    }
  });

  test("records the services and the attributes that the manager takes with it", () => {
    expect(pauseRecord(pause(root, record))).toEqual({
      services: [
        { resource: "A", node: "b", isPromoted: false },
        { resource: "S", node: "a", isPromoted: true },
        { resource: "S", node: "b", isPromoted: false },
      ],
      attributes: [
        { node: "a", name: "master-S", value: "10" },
        { node: "b", name: "#node-unfenced", value: "5" },
        { node: "b", name: "#health-disk", value: "red" },
      ],
    });
  });

  test("that somebody has ended by hand is not one, but its record remains", () => {
    const ended = withClusterOption(pause(root, record), "maintenance-mode", "false");
    expect([isPaused(ended), hasRecord(ended)]).toEqual([false, true]);
    // The cluster has acted since, so what counts is what runs now.
    const fresh = { services: [], attributes: [] };
    expect(pauseRecord(pause(ended, fresh))).toEqual(fresh);
  });

  test("keeps what was recorded at its beginning when it is repeated, and what somebody has set since", () => {
    const first = pause(withClusterOption(root, "stonith-enabled", "true"), record);
    expect(pause(first, { services: [], attributes: [] })).toEqual(first);
    const fencing = withClusterOption(pause(root, record), "stonith-enabled", "true");
    expect(isPaused(fencing)).toBe(false);
    const again = pause(fencing, { services: [], attributes: [] });
    expect(pauseRecord(again)).toEqual(record);
    expect(rawClusterOption(resume(again), "stonith-enabled")).toBe("true");
  });
});

describe("services", () => {
  const [one, two] = record.services;
  test("that stopped, moved or changed their role are found", () => {
    expect(compareServices(record.services, record.services)).toEqual([]);
    const moved = { ...one!, node: "a" };
    const demoted = { ...two!, isPromoted: false };
    expect(compareServices([one!, two!], [moved, demoted])).toEqual([
      "A ran on b, and does not run there now",
      "A runs on a, where it did not run before",
      "S on a was promoted, and now it is not",
    ]);
  });
});

describe("a cluster is not changed", () => {
  const obstacles = (lines: string, isForced = false) =>
    clusterObstacles(
      cluster(`${SERVICES}\n${lines}`).root,
      NOW,
      { groups: [], isWatched: false },
      isForced,
    );
  const cases: readonly (readonly [string, string, RegExp])[] = [
    ["without quorum", "no-quorum", /^the cluster has no quorum$/],
    ["with a node that is offline", "nodes c\nstate c offline", /^not online: c; start Pacemaker/],
    ["with a failed resource", "op A_monitor_10000@b=7", /^failed: A; repair it/],
    ["that waits for an operation", "primitive B ocf:pacemaker:Dummy", /would .*start B on /],
    [
      "with DLM",
      "primitive D ocf:pacemaker:controld\nclone locks D\nrun D a\nrun D b",
      /^DLM cannot .* 1. run `crm resource stop locks` or `pcs resource disable locks`/,
    ],
    [
      "with a service that is never probed for",
      "location hidden A resource-discovery=never 100: b",
      /^A runs on b, where resource-discovery/,
    ],
  ];
  test("if it is settled, nothing speaks against it", () => expect(obstacles("")).toEqual([]));
  for (const [what, lines, text] of cases) {
    test(what, () => expect(obstacles(lines).join("; ")).toMatch(text));
  }
  test("with a class that the upgrade of its schema would drop", () => {
    const old = parseXml(text.replace('class="ocf"', 'class="nagios"'));
    expect(clusterObstacles(old, NOW, { groups: [], isWatched: false })[0]).toMatch(
      /^A has the class nagios/,
    );
  });
  test("with a DLM that the cluster does not manage", () => {
    const found = clusterObstacles(root, NOW, { groups: ["dlm:controld"], isWatched: false });
    expect(found.join()).toMatch(/systemctl stop dlm/);
  });
  test("--force accepts only what the cluster would do afterwards", () => {
    const isAccepted = (lines) => obstacles(lines, true).length === 0;
    expect(cases.flatMap(([what, lines]) => (isAccepted(lines) ? what : []))).toEqual([
      "that waits for an operation",
    ]);
  });
});

const report: NodeReport = {
  name: "a",
  goal: "quorate",
  ring: "original",
  manager: "original",
  hasBegun: true,
  isPaused: true,
  obstacles: [],
  answer: undefined,
  isRecovery: false,
  canAnswer: true,
  job: undefined,
  error: "it failed",
};

test("managers are stopped only in a pause, which begins again if somebody has ended it", () => {
  const step = (change: Partial<NodeReport>) =>
    nextStep(
      "quorate",
      new Map([
        [1, report],
        [2, { ...report, ...change }],
      ]),
      false,
    );
  expect(step({})).toEqual({ kind: "instruct", job: "stop-manager", to: [1, 2] });
  expect(step({ isPaused: false })).toEqual({ kind: "pause" });
  const held = { ...report, ring: "quorate", manager: "quorate", isPaused: false };
  const rebooted = new Map([
    [1, held],
    [2, { ...held, manager: undefined }],
  ]);
  expect(nextStep("quorate", rebooted, false)).toEqual({
    kind: "instruct",
    job: "start-manager",
    to: [2],
  });
  expect(nextStep("original", rebooted, false)).toEqual({ kind: "pause" });
});

test("messages arrive as they were sent, and anything else is ignored", () => {
  for (const message of [
    { kind: "report", report },
    { kind: "report", report: { ...report, isStandIn: true, givenAt: 5, bootId: "b" } },
    { kind: "instruct", job: "swap-ring", to: [1, 2] },
    { kind: "end", isDone: true, text: "done" },
  ] as const) {
    expect(decodeAdoption(encodeAdoption(message))).toEqual(message);
  }
  for (const other of [
    "",
    "null",
    "[]",
    '{"kind":"instruct","job":"rm","to":[1]}',
    '{"kind":"end"}',
  ]) {
    expect(decodeAdoption(new TextEncoder().encode(other))).toBeUndefined();
  }
});
