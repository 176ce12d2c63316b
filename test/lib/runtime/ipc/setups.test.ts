import { expect, test } from "bun:test";
import { limits } from "../../../../lib/base/limits.ts";
import { UnfinishedSetups } from "../../../../lib/runtime/ipc/setups.ts";

test("a user who opens connections without end loses them; all others keep theirs", () => {
  const setups = new UnfinishedSetups<string>();
  const dropped: string[] = [];
  const add = (uid: number, name: string) => {
    const victim = setups.add(uid, name);
    if (victim === undefined) return;
    dropped.push(victim);
    setups.delete(Number(victim.split(" ")[0]), victim);
  };
  // Older than the flood.
  add(0, "0 tool");
  add(1000, "1000 crm_mon");
  for (let i = 0; i < 5000; i++) add(666, `666 ${i}`);
  for (let i = 0; i < 20; i++) add(1001, `1001 ${i}`);
  expect(dropped.every((name) => name.startsWith("666 "))).toBe(true);
  expect(dropped.slice(0, 3)).toEqual(["666 0", "666 1", "666 2"]);
  expect(setups.all.length).toBe(limits.ipcPendingSetups);
  expect(setups.all).toContain("0 tool");
  expect(setups.all).toContain("1000 crm_mon");
});

test("root has a limit too, but never loses connections to other users", () => {
  const setups = new UnfinishedSetups<number>();
  for (let i = 0; i < limits.ipcPendingSetups; i++) expect(setups.add(0, i)).toBeUndefined();
  expect(setups.add(0, -1)).toBe(0);
  setups.delete(0, 0);
  expect(setups.add(1000, 7)).toBe(7);
});
