/** Tests that lib's directories form no cycle. */
import { expect, test } from "bun:test";
import { modules } from "./layers.ts";

const topOf = (folder: string): string => folder.split("/")[0] ?? "";

// tidy.test.ts holds each import to its row, so the rows are enough.
test("the top-level directories of lib form no cycle", () => {
  const allowed = modules.flatMap(({ folder, mayImport }) =>
    mayImport.map((other) => [topOf(folder), topOf(other)]),
  );
  let left = allowed.filter(([from, to]) => from !== to);
  for (let before = 0; left.length !== before; ) {
    before = left.length;
    const importing = new Set(left.map(([from]) => from));
    const imported = new Set(left.map(([, to]) => to));
    left = left.filter(([from, to]) => imported.has(from) && importing.has(to));
  }
  expect([...new Set(left.map((pair) => pair.join(" imports ")))]).toEqual([]);
});
