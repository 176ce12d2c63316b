/** Tests that whoever follows the history gets every new entry once. */
import { expect, test } from "bun:test";
import { HistoryTail } from "../../../../lib/web/backend/history-tail.ts";
import { MemoryHost } from "../../support/memory-session.ts";

const PATH = "/var/lib/pacemaker/history/000001.jsonl";
const line = (id: string, at: number) =>
  `${JSON.stringify({ kind: "quorum", id, at, node: "a", isQuorate: true })}\n`;

test("each entry is new once, also if it is written a little late", async () => {
  const host = new MemoryHost();
  const tail = new HistoryTail(host.session("web"));
  const write = (text: string) => host.files.set(PATH, (host.files.get(PATH) ?? "") + text);
  const news = async () => (await tail.news()).map(({ id }) => id);
  write(line("a", 100_000) + line("b", 101_000));
  expect(await news()).toEqual(["a", "b"]);
  expect(await news()).toEqual([]);
  write(line("c", 110_000) + line("late", 108_000));
  expect(await news()).toEqual(["c", "late"]);
  write(line("later", 107_000));
  expect(await news()).toEqual(["later"]);
  expect(await news()).toEqual([]);
});

test("entries of other kinds are left out", async () => {
  const host = new MemoryHost();
  host.files.set(PATH, line("a", 100_000));
  expect(await new HistoryTail(host.session("web"), ["plan"]).news()).toEqual([]);
});
