/** What the screen "Why" says: each rule in words, what goes along, what would change it, and where it has been. */

import { describe, expect, test } from "bun:test";
import { INFINITY } from "../../../../lib/base/score.ts";
import { explain } from "../../../../lib/diagnosis/explain/explain.ts";
import type { Explanation, Reason } from "../../../../lib/diagnosis/explain/explanation.ts";
import { factorsOf } from "../../../../lib/features/web/why/factors.ts";
import { movesIn } from "../../../../lib/features/web/why/moves.ts";
import type { WhyView } from "../../../../lib/features/web/why/schema.ts";
import { changeText } from "../../../../lib/features/web/why/view.ts";
import { foresee, mainExplanation, whyView } from "../../../../lib/features/web/why/why-view.ts";
import type { HistoryEntry } from "../../../../lib/pacemaker/history/record.ts";
import { schedule } from "../../../../lib/pacemaker/scheduler/schedule.ts";
import { MemoryCluster } from "../../crm/memory-ports.ts";
import { cluster } from "../../pacemaker/scheduler/notation.ts";
import { gapsInPage } from "./why-gaps.ts";

const NOW = 1_700_000_600;

function viewOf(text: string, name: string): WhyView {
  const doc = cluster(text);
  const plan = schedule(doc, NOW, { traceCauses: true });
  const explanations = explain(plan, name);
  const main = mainExplanation(explanations);
  if (main === undefined) throw new Error(`no ${name}`);
  const view = whyView(foresee(main, plan, NOW), {
    status: plan.status,
    explanations,
    history: [],
    formatTime: String,
  });
  expect(gapsInPage(view)).toEqual([]);
  return view;
}

type Cause = Reason["cause"];
type Sample = readonly [cause: Cause, title: string, detail: string];

/** One for each kind; the compiler notices a missing one. The rule is against node b. */
const samples: { readonly [Kind in Cause["kind"]]: Sample } = {
  location: [{ kind: "location", constraint: "l" }, "It must not run on b", "location l (7)"],
  health: [
    { kind: "health", strategy: "only-green" },
    "b is not healthy",
    "node-health-strategy=only-green",
  ],
  stickiness: [{ kind: "stickiness" }, "It stays where it runs", "resource-stickiness"],
  failures: [
    { kind: "failures", failCount: 3, threshold: 3 },
    "It has failed on b",
    "fail count 3, migration-threshold 3",
  ],
  failed: [{ kind: "failed", on: "a" }, "It failed on a", ""],
  discovery: [
    { kind: "discovery", constraint: "l" },
    "It is only probed on other nodes",
    "resource-discovery=exclusive",
  ],
  "shutdown-lock": [{ kind: "shutdown-lock", lockedTo: "a" }, "It waits until a is back", ""],
  ticket: [
    { kind: "ticket", ticket: "T", standby: false },
    "It needs ticket T, which is not granted",
    "",
  ],
  "remote-node": [{ kind: "remote-node" }, "Its kind never runs on remote nodes", ""],
  unguarded: [
    { kind: "unguarded" },
    "It needs fencing, and the watchdog or sbd of this node is missing",
    "",
  ],
  "own-guest": [
    { kind: "own-guest", launcher: "vm" },
    "vm provides this node, and goes with it",
    "",
  ],
  launched: [{ kind: "launched", launcher: "vm" }, "It runs where vm is", ""],
  container: [{ kind: "container" }, "It runs only in its own container", ""],
  "promotion-score": [{ kind: "promotion-score" }, "Its agent recommends where to promote it", ""],
  colocation: [
    { kind: "colocation", constraint: "c", other: "db", score: INFINITY, as: "dependent" },
    "It goes where db is",
    "colocation c",
  ],
  "next-role": [{ kind: "next-role", role: "Stopped" }, "It has to be stopped", ""],
  instances: [
    { kind: "instances", of: "C", limit: "cluster" },
    "Enough instances of C have a node",
    "",
  ],
  collective: [{ kind: "collective", of: "C" }, "Scores of C as a whole", ""],
  unusable: [{ kind: "unusable" }, "b cannot be used", ""],
  utilization: [{ kind: "utilization" }, "There is no room for it on b", ""],
  "node-score": [{ kind: "node-score" }, "Nodes have scores of their own", ""],
  "too-active": [
    { kind: "too-active" },
    "It is running on several nodes",
    "multiple-active=stop_only",
  ],
  removed: [{ kind: "removed" }, "It is no longer configured", ""],
  unmanaged: [{ kind: "unmanaged" }, "The cluster leaves it where it is", ""],
};

test.each(Object.values(samples))("%j in words", (cause, title, detail) => {
  const node = { decision: { kind: "held" }, lastFailure: undefined, remedies: [] } as const;
  const explanation: Explanation = {
    resource: "A",
    condition: "stopped",
    current: [],
    chosen: undefined,
    next: undefined,
    promotion: undefined,
    obstacles: [],
    nodes: [
      { ...node, node: "a", score: 0, reasons: [] },
      { ...node, node: "b", score: -INFINITY, reasons: [{ cause, change: -INFINITY }] },
    ],
  };
  const wording = { scoreOf: () => "7", formatTime: String };
  expect(factorsOf(explanation, wording)).toEqual([{ title, detail, changes: [0, -INFINITY] }]);
});

const WEB = `nodes a b c
primitive ip Dummy
primitive web Dummy
group G ip web
primitive mail Dummy
location home G 9: a
colocation near inf: mail G
run ip b
run web b
run mail b
defaults resource-stickiness=1`;

describe("a resource away from home", () => {
  const view = viewOf(`${WEB}\nstate a standby`, "ip");

  test("the first sentence and the second say where it is, and where it would rather be", () => {
    expect(view.headline).toBe("ip runs on b, the best node that is available.");
    expect(view.detail).toBe(
      "It prefers a and will go back when that is available. c would be next.",
    );
  });

  test("the columns add up, and the node that is off has its reason", () => {
    expect(view.nodes.map(({ name, score, result }) => [name, score, result])).toEqual([
      ["a", 9, "not while it is in standby"],
      ["b", 3, "runs here"],
      ["c", 0, "next, 3 behind"],
    ]);
  });

  test("its group and what follows it go along, in the order in which they start", () => {
    expect(view.companions.map(({ id, text }) => `${id}: ${text}`)).toEqual([
      "ip: starts first, stops last",
      "web: starts last, stops first",
      "mail: follows it to its node",
    ]);
  });

  test("the option to keep it there holds when the better node returns", async () => {
    const [stay] = view.options;
    expect(stay?.title).toBe("Keep it on b for good");
    const console = new MemoryCluster();
    console.doc = cluster(WEB);
    const placed = () => schedule(console.doc, NOW).placements.get("ip");
    expect(placed()).toBe("a");
    for (const { command = "" } of stay?.advice ?? []) await console.run(command.slice(4));
    expect(placed()).toBe("b");
  });
});

test("a failed probe is the reason for a node only if the resource would go to the other one", () => {
  const probed = "nodes a b\nprimitive web Dummy\nrun web b\nop web_monitor_0@a=5";
  expect(viewOf(probed, "web").headline).toBe("web runs on b, the only node where it can run now.");
  expect(viewOf(`${probed}\nlocation home web 9: a`, "web").headline).toBe(
    "web runs on b, because it cannot run on a.",
  );
});

test("after a failover, the first sentence says where it has failed", () => {
  const failed = "nodes a b c\nprimitive web Dummy\nrun web b\nfailcount web a 1000000";
  expect(viewOf(failed, "web").headline).toBe("web runs on b, because it has failed on a.");
  // It would be there anyway.
  const preferred = viewOf(`${failed}\nlocation home web 9: b`, "web");
  expect(preferred.headline).toBe("web runs on b, the best node for it.");
});

test("a resource that follows another one says so", () => {
  const { headline, detail } = viewOf(WEB, "mail");
  expect(headline).toBe("mail is running on b, and will move to a.");
  expect(detail).toBe("");
  const settled = viewOf(WEB.replace("location home G 9: a\n", ""), "mail");
  expect(settled.headline).toBe("mail runs on b, where G is.");
  expect(settled.detail).toBe("It follows whenever G moves. a would be next.");
});

test("a later member of a group can go where the scheduler would take the group", () => {
  const lines = "nodes a b c\nprimitive ip Dummy\nprimitive web Dummy\ngroup G ip web";
  const view = viewOf(`${lines}\nrun ip b\nrun web b\nfailcount web a 1000000`, "web");
  expect(view.detail).toBe("c would be next.");
  expect(view.nodes.map(({ result, isHeld }) => [result, isHeld])).toEqual([
    ["not possible", false],
    ["runs here", false],
    ["next", true],
  ]);
});

test("a failure and a standby are told apart if they end differently", () => {
  const lines = "nodes a b\nprimitive ip Dummy\nprimitive web Dummy meta critical=false";
  const view = viewOf(`${lines}\ncolocation c inf: web ip\nrun ip a\nrun web a`, "web");
  expect(view.detail).toEndWith(
    "If it keeps failing on a, no node takes it over; if a goes into standby, b does.",
  );
});

test("what has failed is not shown as running", () => {
  const text = "nodes a b\nprimitive A Dummy\nprimitive B Dummy\ngroup G A B\nrun A a\nrun B a";
  const view = viewOf(`${text}\nop B_monitor_10000@a=1`, "B");
  expect(view.nodes[0]).toMatchObject({ isCurrent: true, hasFailed: true });
  expect(view.companions.map(({ nodes }) => nodes)).toEqual([["a"], []]);
});

test("of a clone, the instance that is held back is explained, and all are listed", () => {
  const text = "nodes a b\nstate b standby\nprimitive A Dummy\nclone C A\nrun A a";
  const { parts, within, headline } = viewOf(text, "C");
  expect(within).toEqual(["C"]);
  expect(parts.map(({ isRunning }) => isRunning)).toEqual([true, false]);
  expect(headline).toStartWith("A:1 is not running");
});

test("names keep their first letter at the beginning of a sentence", () => {
  const stopped = viewOf("nodes a\nprimitive A Dummy meta target-role=Stopped", "A");
  expect(stopped.obstacles.map(({ text }) => text)).toEqual(["target-role of A is Stopped."]);
  const maintained = viewOf("nodes a\nset maintenance-mode=true\nprimitive A Dummy", "A");
  expect(maintained.obstacles[0]?.text).toBe("The cluster is in maintenance mode.");
});

test("scores are words where they decide alone", () => {
  expect([INFINITY, 5, 0, -5, -INFINITY].map((change) => changeText(change))).toEqual([
    "always",
    "+5",
    "0",
    "−5",
    "never",
  ]);
});

test("the last moves come first, with what caused them; failed starts are none", () => {
  const start = (at: number, node: string, rc = 0): HistoryEntry => ({
    kind: "operation",
    id: `${at}`,
    at,
    node,
    resource: "ip",
    operation: "start",
    intervalMs: 0,
    rc,
    expectedRc: 0,
    status: rc === 0 ? 0 : 4,
  });
  const plan: HistoryEntry = {
    kind: "plan",
    id: "p",
    at: 2,
    node: "a",
    number: 1,
    cause: "a gone",
    steps: [],
  };
  expect(movesIn([start(1, "a"), plan, start(3, "b", 1), start(4, "c")], false)).toEqual([
    { at: 4, text: "a → c: a gone" },
    { at: 1, text: "started on a" },
  ]);
});
