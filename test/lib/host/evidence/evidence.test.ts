/** What a host keeps of a failure, with real files and processes. */
import { afterAll, beforeEach, expect, test } from "bun:test";
import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Collector } from "../../../../lib/host/evidence/collector.ts";
import { EvidenceKeeper } from "../../../../lib/host/evidence/keeper.ts";
import { datedLines, stemsOf, watchedService } from "../../../../lib/host/evidence/lines.ts";
import { allProcesses } from "../../../../lib/host/evidence/processes.ts";
import { runProgram } from "../../../../lib/runtime/spawn.ts";

const top = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), "evidence-")));
afterAll(() => fs.rmSync(top, { recursive: true }));
let [home, store] = ["", ""];
beforeEach(() => {
  [home, store] = [fs.mkdtempSync(`${top}/home`), fs.mkdtempSync(`${top}/store`)];
  fs.mkdirSync(`${home}/logs`);
});

const stamp = (agoS = 0) => new Date(Date.now() - 1000 * agoS).toISOString().replace("T", " ");
const write = (name, text, agoS = 0) =>
  fs.appendFileSync(`${home}/${name}`, `${stamp(agoS)} ${text}\n`);
const serviceAt = (...paths) => ({ resource: "db", agent: "Zzz", paths, secrets: ["hunter22"] });
const perform = async (task) => (await new Collector(store).perform([task]))[0];

async function kept(service = serviceAt(home), more = {}) {
  const times = { since: Date.now() - 5000, until: Date.now() + 300 };
  const failure = { action: "start", cause: "", hanging: [], printed: [], ...times, ...more };
  await perform({ do: "keep", service, ...failure });
  const { found } = await perform({ do: "tell", wanted: [{ resource: "db", actions: ["start"] }] });
  return found[0].lines.map(({ source, text }) => `${source.replace(`${home}/`, "")}: ${text}`);
}

test("the errors in the service's own log during the action are kept, for root and without secrets", async () => {
  write("logs/db.log", "FATAL: last week", 60);
  write("logs/db.log", "LOG: starting");
  write("logs/db.log", "FATAL: hunter22 is wrong, and so is password=Sesame");
  write("logs/db.log", "ERROR: the agent has said so");
  write("settings.conf", "ERROR: no log");
  expect(await kept(serviceAt(home), { cause: "ERROR: the agent has said so" })).toEqual([
    "logs/db.log: FATAL: ****** is wrong, and so is password=******",
  ]);
  for (const name of fs.readdirSync(store))
    expect(fs.statSync(`${store}/${name}`).mode & 0o777).toBe(0o600);
});

test("a new error goes before those that the service writes all the time", async () => {
  const usual = ["a", "b", "c", "d", "e", "f"].map((word) => `ERROR: client ${word} has failed`);
  for (const ago of [30, 2]) for (const line of usual) write("db.log", line, ago);
  write("db.log", "ERROR: no space left");
  const lines = await kept();
  expect(lines).toHaveLength(5);
  expect(lines).toContain("db.log: ERROR: no space left");
});

test("access logs, links and pipes are not read", async () => {
  const secret = `${top}/secret`;
  fs.writeFileSync(secret, `${stamp()} ERROR: Sesame\n`);
  fs.symlinkSync(secret, `${home}/logs/soft.log`);
  fs.linkSync(secret, `${home}/logs/hard.log`);
  await runProgram({ argv: ["mkfifo", `${home}/pipe.log`] }).done;
  write("access.log", "error Sesame");
  write("mixed.log", '10.0.0.1 "GET /error?key=Sesame HTTP/1.1" 500 3');
  write("proxy.log", '10.0.0.1:5 web web/a 0/0/0/1/1 503 9 - - SC-- "GET /?key=Sesame HTTP/1.1"');
  expect(await kept(serviceAt(home, secret, `${home}/pipe.log`))).toEqual([]);
});

test("the log that a service had open is found after its crash, also under its next name", async () => {
  const env = { QUORATE_RESOURCE: "db", PATH: "/usr/bin:/bin" };
  const daemon = runProgram({ argv: ["sh", "-c", `exec sleep 30 3>> ${home}/out-01`], env });
  while (fs.readFileSync(`/proc/${daemon.pid}/comm`, "utf8") !== "sleep\n") await Bun.sleep(5);
  await perform({ do: "trace", service: serviceAt() });
  daemon.kill();
  write("out-02", "PANIC: could not write");
  expect(await kept(serviceAt())).toEqual(["out-02: PANIC: could not write"]);
});

test("the process in which an agent hangs is named with its state, and without its password", async () => {
  const script = `mkfifo ${home}/pipe; cat ${home}/pipe -- --password=Sesame; true`;
  const agent = runProgram({ argv: ["sh", "-c", script] });
  await Bun.sleep(400);
  const slow = { action: "monitor", runMs: 100, pid: agent.pid };
  const hanging = await perform({ do: "look", service: serviceAt(), ...slow });
  agent.kill();
  expect(await kept(serviceAt(), { hanging })).toEqual([
    expect.stringMatching(/^process \d+ \(state S, .*\): cat \S+\/pipe -- --password=\*{6}$/),
  ]);
});

test("an agent does not hang in what its process has started for another resource", async () => {
  const agent = runProgram({ argv: ["sh", "-c", "QUORATE_RESOURCE=web tail -f /dev/null & wait"] });
  while (!allProcesses().some(({ parent, resource }) => parent === agent.pid && resource === "web"))
    await Bun.sleep(5);
  const slow = { action: "start", runMs: 0, pid: agent.pid };
  const hanging = await perform({ do: "look", service: serviceAt(), ...slow });
  agent.kill();
  expect(hanging).toMatchObject([{ source: expect.stringContaining(`process ${agent.pid} `) }]);
});

test("a monitor looks back to the last good one, and only its first failure is kept", async () => {
  const tasks = [];
  const keeper = new EvidenceKeeper(async (task) => tasks.push(task));
  const about = { standard: "ocf", resource: "db", timeoutMs: 9000, isBuiltin: true };
  const run = (action, exit) =>
    keeper.began({ ...about, action, service: serviceAt })({ exit, timedOut: false, cause: "" });
  run("monitor", 7);
  run("start", 0);
  await Bun.sleep(20);
  const before = Date.now();
  run("monitor", 0);
  const after = Date.now();
  await Bun.sleep(20);
  run("monitor", 7);
  run("monitor", 7);
  while (tasks.length === 0) await Bun.sleep(50);
  expect(tasks).toMatchObject([{ do: "keep", action: "monitor" }]);
  expect(tasks[0].since).toBeWithin(before, after + 1);
});

test("a fence agent's last attempt keeps what the one before has said", async () => {
  const tasks = [];
  const keeper = new EvidenceKeeper(async (task) => tasks.push(task));
  const call = { standard: "stonith", resource: "bmc", action: "monitor", timeoutMs: 9000 };
  for (const end of [
    { exit: 1, cause: "no session" },
    { timedOut: true, cause: "" },
  ])
    keeper.began({ ...call, service: serviceAt })(end);
  while (tasks.length < 2) await Bun.sleep(50);
  expect(tasks[1].printed).toMatchObject([{ text: "no session" }]);
});

test.each([
  ["2027-01-02 09:59:50.1 UTC [7] old", "2027-01-02 10:00:00.2 UTC [7] new"],
  ["[Sat Jan 02 15:29:50.1 2027] old", "[Sat Jan 02 15:30:00.2 2027] new"],
  ["7:M 01 Jan 2027 23:59:50.1 # old", "7:M 02 Jan 2027 00:00:00.2 # new"],
  ["2027-01-02  4:59:50 0 old", "2027-01-02  5:00:00 0 new"],
])("the zone of a log does not matter: %s", (old, last) => {
  const end = Date.parse("2027-01-02T10:00:00.5Z");
  const lines = datedLines("", `${old}\n  detail\n${last}\n`, end);
  expect(lines.map(({ at }) => end - at)).toEqual([10_500, 10_500, 500]);
});

test("the same time of an earlier day is not taken for today's", () => {
  const log = "2027-01-01 09:59:58 old\n2027-01-02 10:00:00 new";
  expect(datedLines("", log, Date.parse("2027-01-02T10:00:00Z"))).toHaveLength(1);
});

test("a crash without times at the end of a log is new, and the error before it is not", async () => {
  write("db.log", "FATAL: three hours ago", 3 * 3600);
  fs.appendFileSync(`${home}/db.log`, "Traceback:\nOSError: No space left on device\n");
  expect(await kept()).toEqual(["db.log: OSError: No space left on device"]);
});

test("a service is known by its agent and its paths, and a file system by none of its files", () => {
  const paths = ["/etc/httpd/conf/httpd.conf", "/usr/bin/mysqld_safe", "/var/lib/pacemaker/x"];
  expect(stemsOf(["apache", "sh"], paths)).toEqual(["apache", "http", "mysql"]);
  const mount = new Map(Object.entries({ directory: "/var/lib/mysql", fstype: "xfs" }));
  expect(watchedService(serviceAt(), mount).paths).toEqual([]);
});
