/** Searching a long history finds the same as reading all of it, but reads only what it needs. */
import { expect, test } from "bun:test";
import { parseEntry } from "../../../../lib/pacemaker/history/record.ts";
import {
  type HistoryQuestion,
  isAnswer,
  mergeEntries,
} from "../../../../lib/pacemaker/history/timeline.ts";
import { findVersion, search } from "../../../../lib/tools/history/search.ts";
import { generateHistory } from "./generated.ts";

const END = 1_000_000_000_000;
const MINUTE = 60_000;
const texts = generateHistory(3000, END, 100_000);
const all = mergeEntries([
  texts.flatMap((text) => text.split("\n").flatMap((line) => parseEntry(line) ?? [])),
]);

/** Returns the history, and counts the files that are read. */
function historyOf() {
  const read = new Set<number>();
  const files = texts.toReversed().map((text, i) => async () => {
    read.add(i);
    return Buffer.from(text);
  });
  return { files, read };
}

const questions: readonly HistoryQuestion[] = [
  {},
  { resources: ["web7"] },
  { resources: ["web1", "web11"], kinds: ["operation"] },
  { nodes: ["server6"] },
  { kinds: ["plan-end"] },
  { plan: 17 },
  { resources: ["nosuch"] },
  { from: END - 700 * MINUTE },
  { from: END - 2500 * MINUTE, to: END - 1200 * MINUTE, resources: ["web3"] },
  { to: END - 2990 * MINUTE },
];

test("each question has the same answers as in all lines", async () => {
  expect(texts.length).toBeGreaterThan(5);
  for (const question of questions) {
    const wanted = all.filter((entry) => isAnswer(entry, question)).map(({ id }) => id);
    for (const limit of [7, Number.POSITIVE_INFINITY]) {
      const { entries, damaged } = await search(historyOf(), question, limit);
      expect(damaged).toBe(0);
      expect([question, entries.map(({ id }) => id)]).toEqual([question, wanted.slice(-limit)]);
    }
  }
});

test("only as many files are read as an answer needs", async () => {
  const filesFor = async (question: HistoryQuestion, limit: number) => {
    const history = historyOf();
    await search(history, question, limit);
    return history.read.size;
  };
  expect(await filesFor({}, 50)).toBe(1);
  expect(await filesFor({ from: END - 60 * MINUTE }, Number.POSITIVE_INFINITY)).toBe(1);
  expect(await filesFor({ resources: ["nosuch"] }, 50)).toBe(texts.length);
});

test("every version can be restored, whichever file it is in", async () => {
  for (const [i, entry] of all.filter(({ kind }) => kind === "configuration").entries()) {
    if (i % 25 !== 0 || entry.kind !== "configuration") continue;
    const found = await findVersion(historyOf(), entry.version, ({ id }) => id === entry.id);
    expect(typeof found === "object" && found.doc.version.epoch).toBe(i + 1);
  }
});
