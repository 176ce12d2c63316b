/** The managers of three hosts on one in-memory ring, and a tool that sends them requests. */
import { afterAll, afterEach, beforeEach, expect, setSystemTime, test } from "bun:test";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { askHosts, askHostsIfPossible } from "../../../lib/client/host-exchange.ts";
import { answerHosts } from "../../../lib/daemon/pacemakerd/host-answers.ts";
import { inBackground } from "../../../lib/daemon/pacemakerd/host-files.ts";
import { readSecret, writeSecret } from "../../../lib/host/secrets.ts";
import { manageSecret, shareSecrets } from "../../../lib/tools/resource/cib-secret.ts";
import { decodeHostMessage, encodeHostMessage } from "../../../lib/wire/host-exchange.ts";
import { type HostHealth, readHealth } from "../../../lib/wire/host-health.ts";
import type { CpgEvent } from "../../../lib/wire/ipc/services-cpg.ts";
import { MemoryHost } from "../support/memory-session.ts";
import { memorySession } from "./memory-ipc.ts";
import { MemoryRing } from "./memory-ring.ts";

const folder = mkdtempSync(join(tmpdir(), "hosts-"));
afterAll(() => rmSync(folder, { recursive: true }));
afterEach(() => void setSystemTime());

const CONF =
  "totem {\n\tversion: 2\n}\nnodelist {\n\tnode {\n\t\tring0_addr: 10.0.0.1\n\t\tnodeid: 1\n\t}\n}\n";
const confOf = (name: string) => join(folder, name, "corosync.conf");

let ring: MemoryRing;
const session = () => memorySession(ring.from(1), { hostName: "n1" });

beforeEach(async () => {
  ring = new MemoryRing();
  for (const nodeId of [1, 2, 3]) {
    const nodeName = `n${nodeId}`;
    mkdirSync(join(folder, nodeName), { recursive: true });
    writeFileSync(confOf(nodeName), CONF);
    await answerHosts(ring.from(nodeId), {
      nodeId,
      nodeName,
      processId: 100 + nodeId,
      confFile: confOf(nodeName),
      secretsFolder: join(folder, nodeName, "secrets"),
      say: () => {},
    });
  }
});

test("a configuration is sent to all other hosts or only to the named ones; an invalid one is refused", async () => {
  // Too long for one message of the ring.
  const text = `${CONF}# ${"x".repeat(20_000)}\n`;
  const answers = await askHosts(session(), { ask: "configure", text });
  expect(answers.map((a) => [a.node, a.ok]).sort()).toEqual([
    ["n2", true],
    ["n3", true],
  ]);
  expect(readFileSync(confOf("n1"), "utf8")).toBe(CONF);
  expect(readFileSync(confOf("n3"), "utf8")).toBe(text);
  const [only, ...more] = await askHosts(session(), { ask: "configuration" }, ["n2"]);
  expect([only?.node, only?.text, more.length]).toEqual(["n2", text, 0]);
  const [refused] = await askHosts(session(), { ask: "configure", text: "totem {" }, ["n2"]);
  expect(refused?.ok).toBe(false);
  expect(readFileSync(confOf("n2"), "utf8")).toBe(text);
});

test("secrets are stored and deleted only inside their folder", async () => {
  const secret = { ask: "secret", resource: "f", parameter: "passwd" } as const;
  await askHosts(session(), { ...secret, value: "geheim" });
  const file = join(folder, "n3/secrets/f/passwd");
  expect(readFileSync(file, "utf8")).toBe("geheim\n");
  const [bad] = await askHosts(session(), { ...secret, resource: "..", value: "x" });
  const text = ".. passwd: a secret cannot be stored under these names";
  expect([bad?.ok, bad?.text]).toEqual([false, text]);
  await askHosts(session(), secret);
  expect(existsSync(file)).toBe(false);
});

test("sync spreads no password that the cluster has replaced, but mends one that was set on one host", async () => {
  const host = new MemoryHost();
  host.env["CIB_file"] = "/cib.xml";
  host.files.set(
    "/cib.xml",
    `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/>
    <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/><node id="3" uname="n3"/></nodes>
    <resources><primitive id="db" class="ocf" provider="pacemaker" type="Dummy"/></resources>
    <constraints/></configuration><status/></cib>`,
  );
  const on = (id: number) => ({
    session: {
      ...host.session("cibsecret"),
      ipc: ring.from(id),
      hostName: `n${id}`,
      sleep: Bun.sleep,
    },
    folder: join(folder, `n${id}/secrets`),
  });
  const set = (id: number, value: string, localOnly = false) =>
    manageSecret({ ...on(id), resource: "db", parameter: "passwd", localOnly }, "set", value);
  const sync = (id: number) => shareSecrets(on(id).session, on(id).folder);
  const values = () => [1, 2, 3].map((id) => readSecret("db", "passwd", on(id).folder)).join(" ");

  await set(1, "new");
  writeSecret("db", "passwd", "old", on(3).folder, 1);
  expect(await sync(3)).toMatch(/out of date on n3.*run "cibsecret sync" on n[12]/);
  expect(values()).toBe("new new old");
  await set(1, "wrong", true);
  expect([await sync(2), values()]).toEqual(["", "new new new"]);
  writeSecret("db", "passwd", "ahead", on(3).folder, 2 * Date.now());
  await set(1, "newest");
  expect(values()).toBe("newest newest newest");
  // After a downgrade, the value changes while the file with its time stays.
  const timeFile = join(on(1).folder, "db/passwd@time");
  writeSecret("db", "passwd", "first", on(1).folder, 1);
  const time = await Bun.file(timeFile).text();
  for (const id of [2, 3]) writeSecret("db", "passwd", "second", on(id).folder, 2);
  await set(1, "third", true);
  await Bun.write(timeFile, time);
  expect([await sync(1), values()]).toEqual(["", "third third third"]);
  await manageSecret(
    { ...on(1), resource: "db", parameter: "passwd", localOnly: false },
    "delete",
    "",
  );
  expect(existsSync(join(on(2).folder, "db"))).toBe(false);
});

test.each([{ ask: "configuration" }, { ask: "health", at: 0, names: [], agents: [] }])(
  "a read that hangs holds up only the answer to $ask",
  async (question) => {
    const path = confOf("n2");
    rmSync(path);
    Bun.spawnSync(["mkfifo", path]);
    // Also if this thread is blocked, the read ends at some point.
    const script = 'timeout 3 cat; printf %s "$1" > "$2"';
    const writer = Bun.spawn(["sh", "-c", script, "sh", CONF, path], { stdin: "pipe" });
    const answers = askHosts(session(), question, ["n2"]);
    const early = await Promise.race([answers, Bun.sleep(50)]);
    writer.stdin.end();
    const [answer] = await answers;
    await writer.exited;
    rmSync(path);
    expect([early, answer.ok]).toEqual([undefined, true]);
  },
);

test("a host's part of a report includes the directory with the controller's inputs", async () => {
  const report = join(folder, "report");
  mkdirSync(join(report, "n2/pengine"), { recursive: true });
  for (const name of ["analysis.txt", "n2/cib.xml", "n2/pengine/1.xml"])
    writeFileSync(join(report, name), name);
  expect(JSON.parse(await inBackground("readReport", report))).toEqual({
    "cib.xml": "n2/cib.xml",
    "pengine/1.xml": "n2/pengine/1.xml",
  });
});

test("hosts report their health, but only to harmless questions", async () => {
  const agents = ["ocf:heartbeat:IPaddr2", "ocf:heartbeat:nonsense"];
  setSystemTime(1_700_000_060_000);
  const asked = { at: 1_700_000_000_000, names: ["localhost"], agents };
  const question = { ask: "health", ...asked } as const;
  const [answer] = await askHosts(session(), question, ["n2"]);
  const health = readHealth(answer?.text ?? "", asked);
  expect(health?.clockAheadMs).toBe(60_000);
  expect(health?.configuration).toBe(CONF);
  expect(health?.names["localhost"]).toContain("127.0.0.1");
  expect(health?.agents["ocf:heartbeat:IPaddr2"]).not.toBe("");
  expect(health?.agents["ocf:heartbeat:nonsense"]).toBe("");
  for (const harmful of ["ocf:heartbeat:../../../etc/shadow", "ocf:x y:z", "no-agent"]) {
    const message = encodeHostMessage({ id: "1", question: { ...question, agents: [harmful] } });
    expect(decodeHostMessage(message)).toBeUndefined();
  }
});

test("an answer about a host's health is ignored if a part is missing, too long, not printable or was not asked for", () => {
  const good = {
    version: "1",
    clockAheadMs: 0,
    configuration: "",
    agents: {},
    bootServices: ["ssh"],
    serviceTool: "systemctl",
    folders: [],
    names: { a: ["10.0.0.1"] },
    addresses: [],
  };
  const asked = { at: 0, names: ["a"], agents: [] };
  expect(readHealth(JSON.stringify(good), asked)).toEqual(good as HostHealth);
  for (const bad of [
    { version: undefined },
    { version: "1".repeat(2000) },
    { bootServices: ["\u001b[2J"] },
    { names: { a: "10.0.0.1" } },
    { serviceTool: "rm -rf /" },
    { folders: [{ path: "/var" }] },
    { ring: { notInUse: [] } },
    { names: { b: [] } },
  ]) {
    expect(readHealth(JSON.stringify({ ...good, ...bad }), asked)).toBeUndefined();
  }
  expect(readHealth("no JSON", asked)).toBeUndefined();
});

test("requests are neither sent nor accepted on a ring without encryption", async () => {
  ring.settings = {};
  const { answers, reason } = await askHostsIfPossible(session(), { ask: "configuration" });
  expect(answers).toEqual([]);
  expect(reason).toContain("not encrypted");
  // A foreign sender skips the tool's own check.
  const foreign = await ring.from(9).connect("cpg");
  const received: string[] = [];
  ring.members.push({ nodeId: 9, pid: 9, connection: foreign });
  ring.tell = new Proxy(ring.tell, {
    apply: (tell, self, [event]: [CpgEvent]) => {
      if (event.event === "deliver") received.push(new TextDecoder().decode(event.data));
      return Reflect.apply(tell, self, [event]);
    },
  });
  const question = { ask: "configure", text: `${CONF}# forged\n` } as const;
  const data = encodeHostMessage({ id: "x", question });
  ring.tell({ event: "deliver", group: "g", nodeId: 9, pid: 9, data });
  await Bun.sleep(50);
  expect(received.filter((text) => text.includes("its ring is not encrypted"))).toHaveLength(3);
  expect(readFileSync(confOf("n2"), "utf8")).toBe(CONF);
});

test("a host that does not answer is not waited for beyond the timeout", async () => {
  const { answers } = await askHostsIfPossible(session(), { ask: "configuration" }, ["nobody"], 60);
  expect(answers).toEqual([]);
});

test("two questions of one process take turns, since it can join the group only once", async () => {
  const members: number[] = [];
  ring.addHost(4, "n4", () => {
    members.push(ring.members.filter(({ pid }) => pid === session().pid).length);
    return { ok: true, text: "" };
  });
  const ask = () => askHosts(session(), { ask: "configuration" }, ["n4"]);
  expect((await Promise.all([ask(), ask()])).flat()).toHaveLength(2);
  expect(members).toEqual([1, 1]);
});

test("a question does not wait for ever for its turn", async () => {
  const { promise, resolve } = Promise.withResolvers<void>();
  const stuck = { ...session(), sleep: () => promise };
  const first = askHosts(stuck, { ask: "configuration" }, ["nobody"], 60);
  await Bun.sleep(10);
  const hurried = { ...session(), sleep: async () => {} };
  const { reason } = await askHostsIfPossible(hurried, { ask: "configuration" });
  resolve();
  await first;
  expect(reason).toBe("the hosts have not yet answered an earlier question");
});

test("after the first answer, a host that hangs holds nobody up for long", async () => {
  let waitedMs = 0;
  const sleep = (ms: number) => {
    waitedMs += ms;
    return Bun.sleep(0);
  };
  const counting = { ...session(), sleep };
  // This is refused at once, without the worker.
  const question = { ask: "configure", text: "totem {" } as const;
  const asked = askHosts(counting, question, ["n2", "nobody"], 4000, 60);
  expect((await asked).map(({ node }) => node)).toEqual(["n2"]);
  expect(waitedMs).toBe(60);
});

test.each([
  { to: ["gone"], answering: [] },
  { to: ["n2", "gone"], answering: ["n2"] },
  { to: ["n1", "gone"], answering: ["n1"] },
])("of $to, a listed node without a manager is not waited for", async ({ to, answering }) => {
  for (const [at, name] of ["n1", "n2", "n3", "gone"].entries()) ring.listed.set(at + 1, name);
  const patient = { ...session(), sleep: () => new Promise<void>(() => {}) };
  const answers = await askHosts(patient, { ask: "configuration" }, to);
  expect(answers.map(({ node }) => node)).toEqual(answering);
});

test("a manager is waited for also if the nodelist has another name for it by now", async () => {
  for (const [at, name] of ["n1", "renamed"].entries()) ring.listed.set(at + 1, name);
  expect(await askHosts(session(), { ask: "configuration" }, ["n2"])).toHaveLength(1);
});

test("invalid messages are not decoded", () => {
  const bad = [
    "x",
    "null",
    "{}",
    '{"id":"a"}',
    '{"id":"a","question":{"ask":1}}',
    '{"id":"a","question":{"ask":"configure"}}',
    '{"id":"a","to":"n1","question":{"ask":"configuration"}}',
    '{"id":"a","question":{"ask":"secret","resource":1,"parameter":"p"}}',
    '{"id":"a","question":{"ask":"history","spans":[{"from":0}],"limit":1}}',
  ];
  for (const text of bad) expect(decodeHostMessage(new TextEncoder().encode(text))).toBeUndefined();
});
