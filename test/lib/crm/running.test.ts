/** A text that takes the place of objects must not drop a running resource: under a new name, it would run twice. */
import { beforeEach, expect, test } from "bun:test";
import { MemoryCluster } from "./memory-ports.ts";

const rename = (text) => text.replaceAll("webip", "shopip");
const REPLACING = [
  "load push renamed",
  "load replace renamed",
  "load xml push renamed.xml",
  "load xml replace renamed.xml",
  "filter sed",
  "filter sed xml",
  "edit",
  "edit webip",
  "edit xml",
];

let cluster: MemoryCluster;

async function saveEdited(edit) {
  await cluster.run("configure save renamed", "configure save xml renamed.xml");
  for (const [name, text] of cluster.files) cluster.files.set(name, edit(text));
}

async function configure(line, { force = false, edit = rename } = {}) {
  await saveEdited(edit);
  cluster.answers = [false];
  const shell = cluster.shell({ force });
  shell.ports.host.pipe = async (_command, text) => edit(text);
  shell.ports.host.edit = async (text) => edit(text);
  await shell.runLine("configure");
  const isDone = await shell.runLine(line);
  await shell.runLine("commit");
  return isDone;
}

beforeEach(async () => {
  cluster = new MemoryCluster();
  await cluster.run("configure", "primitive webip IPaddr params ip=192.0.2.1");
  cluster.running = { webip: [{ node: "server6", promoted: false }] };
});

test.each(REPLACING)("%s changes nothing if it would drop a running resource", async (line) => {
  const before = cluster.xml();
  expect(await configure(line)).toBe(false);
  expect(cluster.err).toContain("resource webip is running, can't delete it; stop it first");
  expect(cluster.xml()).toBe(before);
});

test.each(REPLACING)("%s drops a stopped resource", async (line) => {
  cluster.running = {};
  expect(await configure(line), cluster.err).toBe(true);
  expect(cluster.xml()).not.toContain("webip");
});

test.each(REPLACING)("%s drops a running resource by force", async (line) => {
  expect(await configure(line, { force: true }), cluster.err).toBe(true);
  expect(cluster.xml()).not.toContain("webip");
});

test("a running resource can be changed, and taken out of its group", async () => {
  await cluster.run("configure group site webip");
  cluster.running.site = cluster.running.webip;
  const edit = (text) => text.replace(/^group .*\n/m, "").replace("192.0.2.1", "192.0.2.2");
  expect(await configure("load replace renamed", { edit }), cluster.err).toBe(true);
  expect(cluster.xml()).toContain("192.0.2.2");
  expect(cluster.xml()).not.toContain("site");
});

test.each(["edit", "edit site", "load push renamed"])(
  "%s renames a running group",
  async (line) => {
    await cluster.run("configure", "group site webip", "location home site 5: server6");
    const edit = (text) => text.replaceAll("site", "shop");
    expect(await configure(line, { edit }), cluster.err).toBe(true);
    expect(cluster.xml()).toMatch(/<group id="shop">\s*<primitive id="webip"/);
    expect(cluster.xml()).toMatch(/<rsc_location id="home"[^>]* rsc="shop"/);
    expect(cluster.xml()).not.toContain("site");
  },
);

test("it is only a warning as long as the cluster stays in maintenance mode", async () => {
  await cluster.run("configure property maintenance-mode=true");
  const edit = (text) => rename(text).replace(/(maintenance-mode="?)true/, "$1false");
  expect(await configure("load replace renamed", { edit })).toBe(false);
  expect(await configure("load replace renamed"), cluster.err).toBe(true);
  expect(cluster.err).toContain("WARNING: this deletes webip while it is running");
  expect(cluster.xml()).not.toContain("webip");
});

test.each([
  ["nothing starts", "property batch-limit=1", "the cluster stops it\n"],
  [
    "its address goes to another resource",
    "primitive shopip IPaddr params ip=192.0.2.1 nic=eth1",
    "the cluster stops it, and shopip starts only after that\n",
  ],
  [
    "something else starts",
    "primitive shopip IPaddr params ip=192.0.2.2",
    "the cluster stops it, but the start of shopip may not wait for that",
  ],
])("the warning of a forced load says what happens if %s", async (_, text, effect) => {
  cluster.files.set("other", text);
  expect(await configure("load replace other", { force: true, edit: (all) => all })).toBe(true);
  expect(cluster.err).toContain(`this deletes webip while it is running; ${effect}`);
});

test.each([
  ["another address", "primitive shopip IPaddr params ip=192.0.2.2", false],
  ["another agent", "primitive shop ocf:pacemaker:Dummy", false],
  ["nothing", "", true],
  ["something stopped", "primitive shop ocf:pacemaker:Dummy meta target-role=Stopped", true],
  ["a fence device", "primitive power stonith:fence_x", true],
])("in maintenance mode, a load puts %s in place of what runs", async (_, text, isDone) => {
  await cluster.run("configure property maintenance-mode=true");
  cluster.files.set("other", `property maintenance-mode=true\n${text}`);
  expect(await configure("load replace other", { edit: (all) => all }), cluster.err).toBe(isDone);
  expect(cluster.err.includes("can run twice. Give what is new target-role=Stopped")).toBe(!isDone);
});
