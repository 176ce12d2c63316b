/** Which hosts a search in the logs waits for. */
import { expect, test } from "bun:test";
import { searchHosts } from "../../../../../lib/features/web/backend/log-hosts.ts";
import { MemoryRing } from "../../../client/memory-ring.ts";
import { MemoryHost } from "../../../support/memory-session.ts";

const FOUND = { now: 0, parts: [], gaps: [] };
const ANSWER = { ok: true, text: JSON.stringify(FOUND) };

/** Searches the logs of this host and of some nodes. @param online the other hosts in the ring */
async function search(nodes: readonly string[], online: readonly string[]) {
  const ring = new MemoryRing();
  let sleptMs = 0;
  const sleep = async (ms: number) => {
    sleptMs += ms;
    await Bun.sleep(0);
  };
  const own = { ...new MemoryHost().session("web"), ipc: ring.from(1), sleep };
  ring.addHost(1, own.hostName, () => undefined);
  for (const [at, node] of online.entries()) ring.addHost(at + 2, node, () => ANSWER);
  const starts = Object.fromEntries([own.hostName, ...nodes].map((node) => [node, { places: {} }]));
  const question = { filter: {}, isBackward: true, isAdministrator: true, starts };
  const results = await searchHosts({ own, root: { run: async () => ANSWER } }, question, false);
  return { others: Object.fromEntries([...results].slice(1)), sleptMs };
}

test.each([
  [["b", "c"], ["b"]],
  [["c"], []],
])("of the nodes %j, only those in the ring are waited for", async (nodes, online) => {
  const { others, sleptMs } = await search(nodes, online);
  expect(others["c"]).toBe("it does not answer");
  expect(sleptMs).toBeLessThan(200);
});

test("a host that is not in the configuration adds no lines", async () => {
  expect((await search(["b"], ["b", "new"])).others).toEqual({ b: FOUND });
});
