/** Pages get only what changed, and have the whole state nevertheless. */
import { expect, test } from "bun:test";
import { snapshotChange, withChange } from "../../../../lib/features/web/snapshot.ts";
import { snapshotWith } from "./now/clusters.ts";

const changed = [
  ["a resource moved", ["-run mail", "run mail a"]],
  ["a resource was added", ["primitive new ocf:pacemaker:Dummy"]],
  ["a resource was removed", ["-primitive mail", "-run mail"]],
  ["a node is in standby", ["state b standby"]],
] as const;

for (const [what, lines] of changed) {
  test(`${what}: the old state with the change is the new state`, () => {
    const [before, after] = [snapshotWith([]), snapshotWith(lines)];
    const change = snapshotChange(before, after);
    expect(change).toBeDefined();
    expect(withChange(before, change ?? {})).toEqual(after);
  });
}

test("without a change, there is nothing to tell", () => {
  expect(snapshotChange(snapshotWith([]), snapshotWith([]))).toBeUndefined();
});

test("a single move is told in one line", () => {
  const change = snapshotChange(snapshotWith([]), snapshotWith(["-run mail", "run mail a"]));
  expect(change?.resources?.rows.map(({ id }) => id)).toEqual(["mail"]);
  expect(change?.resources?.ids).toBeUndefined();
});
