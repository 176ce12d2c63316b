/** Each entry of docs/reference/known-bugs.md has one failing test, and each failing test has one entry. */
import { expect, test } from "bun:test";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { filesByStage, ROOT } from "../suite/stages.ts";

/** The headings of the failing tests that stand beside the other tests of their code. */
const HEADINGS = new Map([]);

/** A declaration without a literal name matches too, and so cannot stay off the page. */
const FAILING = /^ *(?:knownBug|test\.failing)\b(?:\(\s*"([^"]+)")?/gm;

const textOf = (...path: readonly string[]) => readFileSync(join(ROOT, ...path), "utf8");

test("the known bugs and the failing tests match one to one", () => {
  const tested = [...filesByStage().values()]
    .flat()
    .flatMap((file) =>
      [...textOf("test", file).matchAll(FAILING)].map(
        ([, name = file]) => HEADINGS.get(name) ?? name,
      ),
    );
  const listed = textOf("docs/reference/known-bugs.md").match(/(?<=^### ).*/gm) ?? [];
  expect(tested.sort()).toEqual([...listed].sort());
  expect([...new Set([...listed, ...HEADINGS.values()])]).toEqual([...listed]);
});
