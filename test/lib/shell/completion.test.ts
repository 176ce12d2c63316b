/** Names from the cluster for completion. */
import { expect, test } from "bun:test";
import { findCandidates } from "../../../lib/shell/completion.ts";
import { MemoryHost } from "../support/memory-session.ts";

const session = new MemoryHost().session("quorate");
const nodes = { candidates: [{ word: "--all" }], names: "nodes", prefix: "" } as const;

test("without a cluster, only fixed words are offered", async () => {
  expect(await findCandidates(session, nodes, "")).toEqual([{ word: "--all" }]);
});

test("a cluster that does not answer in time holds up nobody", async () => {
  const silent = { ...session, ipc: { connect: () => new Promise<never>(() => {}) } };
  expect(await findCandidates(silent, nodes, "--")).toEqual([{ word: "--all" }]);
});
