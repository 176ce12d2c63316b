/** The server's lists of nodes on a real disk. */
import { afterAll, expect, test } from "bun:test";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { NodeListsStore } from "../../../../../lib/qdevice/server/system/node-lists-store.ts";

const folder = mkdtempSync(join(tmpdir(), "qnetd-"));
afterAll(() => rmSync(folder, { recursive: true }));

const LISTS = new Map([
  ["web", { nodes: [1, 2], version: 2n ** 64n - 1n, addedAfter: new Map([[2, 4n]]) }],
]);
const TEXT =
  '{"clusters":[{"name":"web","version":"18446744073709551615","nodes":[{"id":1},{"id":2,"addedAfter":"4"}]}]}\n';

function open(name: string) {
  const [path, errors] = [join(folder, name), [] as string[]];
  return { path, errors, store: new NodeListsStore(path, (text) => errors.push(text)) };
}

test("the first list makes the folder and the file", () => {
  const { path, errors, store } = open("new/clusters.json");
  expect(store.read().size).toBe(0);
  store.write(LISTS);
  expect([readFileSync(path, "utf8"), store.read(), errors]).toEqual([TEXT, LISTS, []]);
});

test.each([
  ["is damaged", '{"clusters":[{"name":1}]}', TEXT],
  ["from a newer version", '{"format":2}', '{"format":2}'],
])("a file that %s is reported, and the server goes on", (why, text, later) => {
  const { path, errors, store } = open("old.json");
  writeFileSync(path, text);
  expect(store.read().size).toBe(0);
  store.write(LISTS);
  expect([readFileSync(path, "utf8"), errors]).toEqual([later, [expect.stringContaining(why)]]);
});

test("a failed write is reported with its consequence", () => {
  const { errors, store } = open("file/clusters.json");
  writeFileSync(join(folder, "file"), "");
  store.write(LISTS);
  expect(errors).toEqual([expect.stringContaining("a removed host can get the vote")]);
});
