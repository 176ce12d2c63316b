/** The board: what each resource does on each node, in the sequence of the configuration. */

import { expect, test } from "bun:test";
import type {
  CellCondition,
  Snapshot,
} from "../../../../../lib/features/web/now/snapshot-schema.ts";
import { isUnusual, trackParts, wayOf } from "../../../../../lib/features/web/tracks.ts";
import type { HistoryEntry } from "../../../../../lib/pacemaker/history/record.ts";
import { AT, snapshotWith } from "./clusters.ts";

const rowOf = ({ resources }: Snapshot, id: string) => {
  const row = resources.find((one) => one.id === id);
  if (row === undefined) throw new Error(`no line for ${id}`);
  return row;
};
const cellsOf = (snapshot: Snapshot, id: string) => rowOf(snapshot, id).cells.join(" ");

test("groups have their parts below them, clones and fence devices come last", () => {
  const { resources } = snapshotWith([]);
  const lines = resources.map(({ id, section, parent = "-" }) => `${section} ${parent} ${id}`);
  expect(lines).toEqual([
    "services - mail",
    "services - web",
    "services web ip",
    "services web www",
    "services - db",
    "everywhere - dns",
    "fencing - F",
  ]);
});

const cells: readonly (readonly [
  rule: string,
  lines: readonly string[],
  id: string,
  CellCondition[],
])[] = [
  ["a promoted instance and its replicas", [], "db", ["promoted", "unpromoted", "unpromoted"]],
  ["one could run on the other nodes", [], "mail", ["can-run", "can-run", "started"]],
  [
    "a ban leaves no stop",
    ["location L mail -inf: a"],
    "mail",
    ["cannot-run", "can-run", "started"],
  ],
  ["a node that is off is closed", ["state b offline"], "mail", ["can-run", "closed", "started"]],
  ["a node in standby is closed", ["state b standby"], "mail", ["can-run", "closed", "started"]],
  [
    "too many failures are marked where they happened",
    ["defaults migration-threshold=1", "failcount mail a 1"],
    "mail",
    ["failed", "can-run", "started"],
  ],
  [
    "one that was stopped by hand is marked once",
    ["-primitive mail", "-run mail", "primitive mail ocf:pacemaker:Dummy meta target-role=Stopped"],
    "mail",
    ["stopped-by-hand", "can-run", "can-run"],
  ],
  [
    "one that is not managed is left alone",
    ["-primitive mail", "primitive mail ocf:pacemaker:Dummy meta is-managed=false"],
    "mail",
    ["can-run", "can-run", "unmanaged"],
  ],
];

for (const [rule, lines, id, expected] of cells) {
  test(rule, () => expect(cellsOf(snapshotWith(lines), id)).toBe(expected.join(" ")));
}

test("a resource that is no longer configured is shown while it runs", () => {
  const row = rowOf(snapshotWith(["removed old ocf:pacemaker:Dummy b"]), "old");
  expect([row.about, ...row.cells]).toEqual([
    "no longer configured",
    "cannot-run",
    "started",
    "cannot-run",
  ]);
});

const plan = (steps: readonly string[], at = AT - 60_000): HistoryEntry => ({
  kind: "plan",
  id: "p",
  at,
  node: "a",
  number: 1,
  cause: "test",
  steps,
});

const result = (resource: string, node: string, operation: string, rc = 0): HistoryEntry => ({
  kind: "operation",
  id: "o",
  at: AT - 50_000,
  node,
  resource,
  operation,
  intervalMs: 0,
  rc,
  expectedRc: 0,
  status: 0,
});

test("what was planned to move, but has not started, has not moved", () => {
  const entries = [plan(["Recover    mail    ( a -> c )"]), result("mail", "c", "start", 1)];
  const snapshot = snapshotWith(["-run mail"], entries);
  expect(rowOf(snapshot, "mail").cameFrom).toBeUndefined();
  expect(snapshot.moments.map(({ text }) => text)).toEqual(["mail failed on c"]);
});

test("a recent move leads from the old node to the new one", () => {
  const steps = ["Move       mail    ( a -> c )  due to node availability"];
  const arrival = result("mail", "c", "start");
  const snapshot = snapshotWith([], [plan(steps), arrival]);
  const row = rowOf(snapshot, "mail");
  expect(row.cameFrom).toBe("a");
  expect(wayOf(row, snapshot.nodes)).toEqual({ to: 2, columns: 2 });
  expect([isUnusual(row, AT), isUnusual(row, AT + 3_600_000)]).toEqual([true, false]);
  expect(
    rowOf(snapshotWith([], [plan(steps, AT - 3_600_000), arrival]), "mail").cameFrom,
  ).toBeUndefined();
});

test("a clone moves when another instance is promoted", () => {
  const steps = [
    "Stop       db:1    (                Promoted c )  due to node availability",
    "Promote    db:0    ( Unpromoted -> Promoted a )",
  ];
  expect(rowOf(snapshotWith([], [plan(steps), result("db", "a", "promote")]), "db").cameFrom).toBe(
    "c",
  );
});

test("the line of a resource ends at the last nodes that it can use", () => {
  const snapshot = snapshotWith(["location L mail -inf: a"]);
  expect(trackParts(rowOf(snapshot, "mail"))).toEqual(["none", "first", "last"]);
  expect(trackParts(rowOf(snapshot, "db"))).toEqual(["first", "middle", "last"]);
  const alone = snapshotWith(["location L mail -inf: a", "location M mail -inf: b"]);
  expect(trackParts(rowOf(alone, "mail"))).toEqual(["none", "none", "alone"]);
});
