/** Each failing test has an entry of the same name in docs/reference/known-bugs.md. An entry needs no test, as some bugs cannot be provoked here. */
import { expect, test } from "bun:test";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { filesByStage, ROOT } from "../suite/stages.ts";

/** A declaration without a literal name matches too, and so cannot stay off the page. */
const FAILING = /^ *test\.failing\b(?:\(\s*"([^"]+)")?/gm;

const textOf = (...path: readonly string[]) => readFileSync(join(ROOT, ...path), "utf8");

test("each failing test is a known bug", () => {
  const tested = [...filesByStage().values()]
    .flat()
    .flatMap((file) => [...textOf("test", file).matchAll(FAILING)].map(([, name = file]) => name));
  const listed = textOf("docs/reference/known-bugs.md").match(/(?<=^### ).*/gm) ?? [];
  expect(tested.filter((name) => !listed.includes(name))).toEqual([]);
  expect([...new Set(listed)]).toEqual([...listed]);
});
