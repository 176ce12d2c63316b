/** How a new key gets to the managers of an in-memory ring. */
import { afterAll, expect } from "bun:test";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { askHosts } from "../../../../../lib/client/host-exchange.ts";
import { answerHosts } from "../../../../../lib/daemon/pacemakerd/host-answers.ts";
import { sealForNodes } from "../../../../../lib/features/join/command/rekey.ts";
import { TlsChannel } from "../../../../../lib/runtime/tls-channel.ts";
import { keyFingerprint } from "../../../../../lib/wire/ring-change.ts";
import { memorySession } from "../../../client/memory-ipc.ts";
import { MemoryRing } from "../../../client/memory-ring.ts";
import { tlsTest } from "../../../support/tls-test.ts";

const folder = mkdtempSync(join(tmpdir(), "rekey-"));
const managers = [];
afterAll(() => {
  for (const manager of managers) manager.close();
  rmSync(folder, { recursive: true });
});
const [old, next] = [3, 5].map((step) => Uint8Array.from({ length: 256 }, (_, at) => at * step));

/** Returns a ring with the manager of n1, and all that is sent on it. */
async function cluster(name, key) {
  const [ring, sent] = [new MemoryRing(), []];
  const tell = ring.tell.bind(ring);
  ring.tell = (event) => {
    if (event.data !== undefined) sent.push(Buffer.from(event.data).toString());
    tell(event);
  };
  mkdirSync(join(folder, name));
  const [confFile, keyFile] = ["corosync.conf", "authkey"].map((file) => join(folder, name, file));
  const text = `totem {\nversion: 2\nkeyfile: ${keyFile}\n}\nnodelist {\nnode {\nring0_addr: 10.0.0.1\nnodeid: 1\n}\n}\n`;
  writeFileSync(confFile, text);
  writeFileSync(keyFile, key);
  const options = { nodeId: 1, nodeName: "n1", processId: 101, confFile, say: () => {} };
  managers.push(await answerHosts(ring.from(1), options));
  const session = memorySession(ring.from(2), { hostName: "n2" });
  const ask = async (question) => (await askHosts(session, question, ["n1"]))[0];
  const change = { id: "1", what: "rekey", nodes: ["n1"], before: text, after: text };
  return { session, ask, sent, keyFile, change: { ...change, key: keyFingerprint(next) } };
}

tlsTest("the old key and a recording of the ring do not give the new one", async () => {
  const { session, ask, sent, keyFile, change } = await cluster("recorded", old);
  const records = await sealForNodes(session, ["n1"], { old, next });
  expect((await ask({ ask: "stage", change, records })).ok).toBe(true);
  expect(readFileSync(`${keyFile}.next`)).toEqual(Buffer.from(next));
  expect(readFileSync(keyFile)).toEqual(Buffer.from(old));
  expect(sent.join()).not.toContain(Buffer.from(next).toString("base64").slice(0, 40));
  const listener = new TlsChannel(old, "called", 4096);
  listener.receive(Buffer.from(JSON.parse(sent[0]).question.records.n1, "base64"));
  expect(listener.receive(Buffer.from(records.n1, "base64"))).toHaveProperty("broken");
  listener.close();
  await ask({ ask: "apply", change: "another" });
  expect(readFileSync(keyFile)).toEqual(Buffer.from(old));
  await ask({ ask: "apply", change: change.id });
  expect(readFileSync(keyFile)).toEqual(Buffer.from(next));
});

tlsTest("a node with another key gets no new one, nor does any without the exchange", async () => {
  const { session, ask, keyFile, change } = await cluster("other", old.toReversed());
  await expect(sealForNodes(session, ["n1"], { old, next })).rejects.toThrow("exchange of keys");
  expect((await ask({ ask: "stage", change })).ok).toBe(false);
  const plain = await ask({ ask: "key", key: Buffer.from(next).toString("base64") });
  expect(plain.text).toContain("Install the same version");
  expect(existsSync(`${keyFile}.next`)).toBe(false);
  expect(readFileSync(keyFile)).toEqual(Buffer.from(old.toReversed()));
});
