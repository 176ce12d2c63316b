/** A script with a wrong line commits nothing, and one that is run twice still does its work. */
import { beforeEach, expect, test } from "bun:test";
import { MemorySession } from "../../reference/crm-runner.ts";
import { MemoryCluster } from "../crm/memory-ports.ts";

const CIB = "/memory/cib.xml";
const EMPTY = `<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"><configuration><crm_config/>
<nodes><node id="1" uname="n1"/></nodes><resources/><constraints/></configuration><status/></cib>`;
const primitive = (id: string): string => `primitive ${id} ocf:pacemaker:Dummy`;
const PARTS = [primitive("disk"), primitive("db")];

let host: MemorySession;
let before: string;
const cib = (): string => host.files.get(CIB)!;
const script = (lines: readonly string[], ...words: readonly string[]): Promise<number> => {
  return host.run([...words, "-f", "-"], `${lines.join("\n")}\n`);
};

beforeEach(async () => {
  host = new MemorySession();
  host.files.set(CIB, EMPTY);
  const setUp = ["configure", "property stonith-enabled=false", primitive("ip"), "group old ip"];
  expect(await script(setUp)).toBe(0);
  host.files.set("/cut", `${primitive("log")}\ngroup shop disk db \\\n`);
  host.files.set("/wrong", "gruop shop disk db\n");
  before = cib();
});

test.each([
  "gruop shop disk db",
  "colocation together inf db disk",
  'group shop disk db description="open',
  "group shop disk db meta a=“b”",
  "group shop",
  "group shop disks db",
  "group shop disk db ip",
  "group db disk db",
  "group old ip disk db",
  "clone all disks",
  "tag all disks db",
  "fencing_topology n1: ipmi",
  "colocation together inf: db disks",
  "order first Mandatory: ( disks ip ) db",
  "modgroup old add disks",
  "modgroup olds add disk",
  "modgroup old add disk after ips",
  "monitor disks 10s",
  "rename disks data",
  "set disks.size 1",
  "primitive log ocf:pacemaker:Dumy",
  "primitive log @missing",
  "op monitor interval=10s",
  "xml <group",
  "load update /missing",
  "load update /wrong",
  "load update /cut",
  "assist weak-bond disks db",
  "cib use missing",
  `${primitive("db")} params fake=other`,
  "rename db ip",
  "group shop disk db \\",
])("%s blocks the commit", async (line) => {
  const ends = line.endsWith("\\") ? [[]] : [[], ["commit"], ["up"], ["quit"], ["cd ../node"]];
  for (const end of ends) {
    expect(await script(["configure", ...PARTS, line, ...end])).toBe(1);
    expect(cib()).toBe(before);
    expect(host.err).toContain("nothing was committed");
    expect(host.err).toContain("line 4 has an error; correct it and run the script again");
  }
});

test("a single command commits no group without its member", async () => {
  await script(["configure", ...PARTS]);
  expect(await host.run(["configure", "group", "shop", "disks", "db"], undefined)).toBe(1);
  expect(await script(["configure group shop disks db"])).toBe(1);
  expect(cib()).not.toContain("shop");
});

test.each([
  [["-F"], []],
  [[], ["commit force"]],
])("%p %p commits the rest", async (words, end) => {
  expect(await script(["configure", ...PARTS, "gruop shop disk db", ...end], ...words)).toBe(1);
  expect(cib()).toContain('id="db"');
});

test("a commit before the line stays, and all after it are blocked until a refresh", async () => {
  const lines = [primitive("a"), "commit", "gruop", "commit", primitive("b"), "commit"];
  expect(await script(["configure", ...lines, "refresh", primitive("c")])).toBe(1);
  expect(cib().match(/(?<=<primitive id=")\w\b/g)).toEqual(["a", "c"]);
  expect(host.err).toContain("nothing was committed since line 3, because line 4 has an error");
});

test("there is no plan for what cannot be committed", async () => {
  expect(await script(["configure", ...PARTS, "group shop disks db", "plan"])).toBe(2);
});

test.each([
  [["configure", ...PARTS, "gruop shop disk db", "commit", "up"]],
  [["configure", ...PARTS, "commit", "gruop shop disk db"]],
  [[...PARTS, "gruop shop disk db"].map((line) => `configure ${line}`)],
  [[...PARTS, 'group "shop disk db'].map((line) => `configure ${line}`)],
  [[...PARTS, "colocation c inf: db disks"].map((line) => `configure ${line}`)],
])("a shadow CIB with a failed line does not reach the cluster: %p", async (lines) => {
  expect(await script(["cib new next", ...lines, "cib commit next"])).toBe(1);
  expect(host.err).toContain("next: nothing was committed to the cluster, because line");
  expect(cib()).toBe(before);
});

test("changes for a shadow CIB that is missing do not go to the cluster", async () => {
  expect(await script(["cib use missing", `configure ${primitive("db")}`])).toBe(1);
  expect(cib()).toBe(before);
  await script(["cib use missing", "cib use live", `configure ${primitive("db")}`]);
  expect(cib()).toContain('id="db"');
});

test("a mistyped choice of a shadow CIB sends no changes to the cluster", async () => {
  expect(await script(["cib nwe next", "configure", ...PARTS, "commit"])).toBe(1);
  expect(cib()).toBe(before);
});

test("the corrected script does not commit the shadow CIB that its first run has left", async () => {
  const lines = (group: string): readonly string[] => [
    "cib new next",
    ...[...PARTS, `${group} shop disk db`].map((line) => `configure ${line}`),
    "cib commit next",
  ];
  await script(lines("gruop"));
  expect(await script(lines("group"))).toBe(1);
  expect(host.err).toContain("next: nothing was committed to the cluster, because line");
  expect(cib()).toBe(before);
});

test("two constraints with one id block the commit, but a repeated line does not", async () => {
  const lines = ["configure", ...PARTS, "colocation c inf: old db"];
  expect(await script([...lines, "colocation c inf: db disk"])).toBe(1);
  expect(cib()).toBe(before);
  await script([...lines, "colocation c inf: old db"]);
  expect(cib()).toContain('id="c"');
});

test.each([
  [["rename ip address", primitive("ip")]],
  [[...PARTS, "group shop disk db", "colocation c inf: shop old", "tag t disk db"]],
  [["tag t disk db # both", ...PARTS]],
  [[...PARTS, "ms m db", "clone c disk", "monitor db 10s"]],
  [[...PARTS, "modgroup old add db", "modgroup old remove ip"]],
  [["delete old", "modgroup old remove ip", "delete absent ip"]],
  [["rename old new", "show absent"]],
  [[...PARTS, "assist template disk db"]],
  [
    [
      "role r read xpath:/cib",
      "acl_target anna r",
      "user bob role:r",
      "node n1",
      "alert a /bin/true",
    ],
  ],
  [["primitive f stonith:fence_dummy", "fencing_topology n1: f"]],
  [[`xml '<primitive id="x" class="ocf" provider="pacemaker" type="Dummy"/>'`]],
])("the second run of %p commits what is new", async (lines) => {
  await script(["configure", ...lines], "-F");
  await script(["configure", ...lines, primitive("added")]);
  expect(host.err).not.toContain("nothing was committed");
  expect(cib()).toContain('id="added"');
});

test("a resource that does not get the template of the others blocks the commit", async () => {
  await script(["configure", ...PARTS, "assist template disk db"]);
  expect(await script(["configure", primitive("log"), "assist template disk db log"])).toBe(1);
  expect(cib()).not.toContain('id="log"');
});

test("at a prompt, the user decides", async () => {
  const cluster = new MemoryCluster();
  const shell = cluster.shell();
  shell.terminal = { ...shell.terminal, prompts: true };
  for (const line of [
    "configure",
    "primitive a IPaddr params ip=192.0.2.1",
    "gruop",
    "group g a b",
  ])
    await shell.runLine(line);
  expect(await shell.runLine("commit")).toBe(true);
  expect(cluster.xml()).toContain('<group id="g"');
});

test("a running resource that is not deleted blocks the commit of its successor", async () => {
  const cluster = new MemoryCluster();
  await cluster.run("configure", "primitive a IPaddr params ip=192.0.2.1");
  cluster.running = { a: [{ node: "server6", promoted: false }] };
  await cluster.run("configure", "delete a", "primitive b IPaddr params ip=192.0.2.1");
  expect(cluster.xml()).not.toContain('id="b"');
});
