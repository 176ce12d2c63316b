/** Tests that whoever follows the history gets every new entry once. */
import { expect, test } from "bun:test";
import { HistoryTail } from "../../../../../lib/features/web/backend/history-tail.ts";
import { RecentHistory } from "../../../../../lib/features/web/backend/recent-history.ts";
import { MemoryHost } from "../../../support/memory-session.ts";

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

test("later readings begin where the last one has ended, whatever the clock and the older files say", async () => {
  const host = new MemoryHost();
  const file = (number) => PATH.replace("1.", `${number}.`);
  for (const number of [1, 2, 3]) host.files.set(file(number), line(`old${number}`, 100_000));
  const session = host.session("web");
  const read = [];
  const readFile = (path) => read.push(path) && session.readFile(path);
  const tail = new HistoryTail({ ...session, readFile }, ["quorum"]);
  await tail.news();
  read.length = 0;
  host.files.set(file(3), `${line("old3", 100_000)}${line("a", 5)}`);
  host.files.set(file(4), `${line("b", 6)}${line("c", 7).slice(0, 20)}`);
  expect((await tail.news()).map(({ id }) => id)).toEqual(["a", "b"]);
  expect(read.sort()).toEqual([file(3), file(4)]);
  host.files.set(file(4), `${line("b", 6)}${line("c", 7)}`);
  expect((await tail.news()).map(({ id }) => id)).toEqual(["c"]);
});

test("the page knows as much of old events as one that has just started", async () => {
  const host = new MemoryHost();
  host.files.set(PATH, line("a", host.nowMs));
  const ids = async (history) => (await history.read()).map(({ id }) => id);
  const running = new RecentHistory(host.session("web"));
  await running.read();
  const facts = { target: "b", action: "off", isDone: true, delegate: "a", client: "crmd" };
  const fencing = JSON.stringify({ kind: "fencing", id: "off", at: host.nowMs, ...facts });
  host.files.set(PATH, `${host.files.get(PATH)}${fencing}\n`);
  expect(await ids(running)).toEqual(["a", "off"]);
  host.nowMs += 2 * 3_600_000;
  expect(await ids(running)).toEqual(["off"]);
  expect(await ids(new RecentHistory(host.session("web")))).toEqual(["off"]);
});
